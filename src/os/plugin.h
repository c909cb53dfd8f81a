/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_PLUGIN_H
#define OS_PLUGIN_H
/* Runs programs of other projects: a credential plugin, which writes a token to standard output; or
 * the commands of the configuration (agent/extension.h).
 *
 * The program needs system calls that the agent's sandbox refuses, and would inherit the sandbox.
 * So a child process, the keeper, starts it. The keeper is forked before the agent enters the
 * sandbox, and the program and its arguments are fixed at that time. An attacker who controls the
 * agent can only run the same program again. The keeper, and so the program, has at most
 * CAP_DAC_READ_SEARCH. Both end together with the agent. struct plugin_menu says how commands
 * differ.
 *
 *	plugin_new ─▶ (sandbox, loop) ─▶ plugin_run ─▶ done ─▶ plugin_run … ─▶ plugin_free
 *
 * The output and the running time are limited. After the deadline the program and its process group
 * are killed.
 */

#include "base/arena.h"
#include "base/err.h"
#include "os/loop.h"

struct plugin;

struct plugin_program {
	const char *const *argv;  /* ends with NULL; the first is searched in PATH */
	char *const *environment; /* "NAME=value"; ends with NULL */
	const char *input;	  /* at most 4096 bytes; NULL = none */
};

/* Describes the commands of the configuration, which are not yet known when the keeper is forked.
 * The agent sends all commands once (the menu), and later only selects one of them (an order). A
 * command has all capabilities that the agent started with. If it succeeds, it may leave processes
 * running. Its standard error is part of its output, and excess output is truncated. */
struct plugin_menu {
	size_t menu_bytes, order_bytes;
	/* Selects the program for an order. It runs in the keeper, and must not trust the order. An
	 * empty argv means that there is nothing to run. */
	void (*choose)(void *menu, void *order, struct arena *a, struct plugin_program *ret);
};

/* Needed only during plugin_new(): the keeper has its own copy. */
struct plugin_conf {
	struct plugin_program program;
	uint32_t deadline_ms;
	size_t output_bytes;		/* at most PLUGIN_OUTPUT_MAX */
	const struct plugin_menu *menu; /* in place of `program`; NULL = none */
};

#define PLUGIN_OUTPUT_MAX (1 << 20)

/* Receives the result of a run. `output` is valid only during the call. `problem` is NULL if the
 * program has exited with 0. Otherwise it is one line, which quotes the first line of a credential
 * plugin's standard error, or the last line of a command's output. */
typedef void plugin_done_fn(void *arg, const char *output, size_t n, const char *problem);

/* Forks the keeper. Call it before there are threads, locks or a sandbox. */
int plugin_new(const struct plugin_conf *conf, struct plugin **ret, struct err *err);
/* Sends data to a keeper that has a menu: the menu once, and then an order before each
 * plugin_run(). */
void plugin_send(struct plugin *p, const void *bytes, size_t n);
/* Runs the program; `done` is called once, from the loop. Only one run at a time. If the
 * keeper has ended, it also stops the loop: see child_restart_for(). */
void plugin_run(struct plugin *p, struct loop *loop, plugin_done_fn *done, void *arg);
/* Returns whether the last run has exited with 127, which means that the program does not exist. */
bool plugin_was_not_found(const struct plugin *p);
bool plugin_is_running(const struct plugin *p);
/* Ends the keeper, and frees `p`. `done` is not called any more. Accepts NULL. */
void plugin_free(struct plugin *p);

#endif
