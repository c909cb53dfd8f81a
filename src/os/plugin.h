/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_PLUGIN_H
#define OS_PLUGIN_H
/* Runs programs of other projects: a credential plugin, which writes a token to standard output; or
 * the commands of the configuration (agent/extension.h).
 *
 * The program needs system calls that the agent's sandbox refuses, and would inherit the sandbox.
 * So a child process, the keeper, starts the program. The keeper is forked before the agent enters
 * the sandbox, and the program and its arguments are fixed at that time. An attacker who controls
 * the agent can only run the same program again. The keeper, and so the program, has at most
 * CAP_DAC_READ_SEARCH. The keeper and the program end together with the agent. struct plugin_menu
 * describes what differs for commands.
 *
 * plugin_new ─▶ (sandbox, loop) ─▶ plugin_run ─▶ done ─▶ plugin_run … ─▶ plugin_free
 *
 * The output and the running time are limited. After the deadline the program and its process group
 * are killed. */

#include "base/arena.h"
#include "base/err.h"
#include "os/loop.h"

struct plugin;

struct plugin_program {
	const char *const *argv;  /* ends with NULL; argv[0] is searched in PATH */
	char *const *environment; /* "NAME=value"; ends with NULL */
	const char *input; /* the program's standard input, at most 4096 bytes; NULL = none */
};

/* Describes the commands of the configuration, which are not yet known when the keeper is forked.
 * The agent sends all commands once (the menu), and later only selects one of them (an order). A
 * command has all capabilities that the agent started with. A command that succeeds may leave
 * processes running. Its standard error is part of its output, and excess output is truncated. */
struct plugin_menu {
	size_t menu_bytes, order_bytes;
	/* Selects the command that `order` refers to in `menu`. This callback runs in the keeper
	 * process, and must not trust the order. An empty ret->argv means that there is nothing to
	 * run. */
	void (*choose)(void *menu, void *order, struct arena *a, struct plugin_program *ret);
};

/* The settings for plugin_new(). They need not outlive that call, because the forked keeper process
 * has its own copy. */
struct plugin_conf {
	struct plugin_program program;
	uint32_t deadline_ms;
	size_t output_bytes; /* the size limit of the output, at most PLUGIN_OUTPUT_MAX */
	const struct plugin_menu *menu; /* if not NULL, the menu is used instead of `program` */
};

#define PLUGIN_OUTPUT_MAX (1 << 20)

/* Receives the result of a run. `output` is valid only during the call. `problem` is NULL if the
 * program has exited with 0. Otherwise `problem` is a one-line message, which quotes the first line
 * of a credential plugin's standard error, or the last line of a command's output. */
typedef void plugin_done_fn(void *arg, const char *output, size_t n, const char *problem);

/* Forks the keeper, the child process that will start the program. Call it before there are
 * threads, locks or a sandbox. */
int plugin_new(const struct plugin_conf *conf, struct plugin **ret, struct err *err);
/* Sends data to a keeper process that has a struct plugin_menu. First send the list of commands,
 * once. Then send the selection of a command before each plugin_run(). */
void plugin_send(struct plugin *p, const void *bytes, size_t n);
/* Runs the program. `done` is called once, from the loop. Only one run may be in progress at a
 * time. If the keeper process has exited after an earlier answer, the loop is stopped, so that the
 * agent restarts (child_restart_for()). */
void plugin_run(struct plugin *p, struct loop *loop, plugin_done_fn *done, void *arg);
/* Returns whether the last run has exited with 127, which means that the program does not exist. */
bool plugin_was_not_found(const struct plugin *p);
bool plugin_is_running(const struct plugin *p);
/* Ends the keeper, and frees `p`. `done` is not called any more. Accepts NULL. */
void plugin_free(struct plugin *p);

#endif
