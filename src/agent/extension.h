/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_EXTENSION_H
#define AGENT_EXTENSION_H
/* Runs the commands of the configuration when the planner requests them (core/planner/commands.h).
 *
 * The sandbox forbids the agent to start programs. So with --allow-extension, the agent first forks
 * a child process that starts them, the keeper (os/plugin.h). With etcd, the configuration is not
 * yet known at that time. So the keeper receives the commands later, and only once, from the first
 * configuration. The keeper exits if that configuration has another backend. After that, the agent
 * can only choose a command, addresses for its variables, and its standard input. */

#include "agent/options/opts.h"
#include "core/planner/event.h"
#include "model/command.h"
#include "os/loop.h"

struct extension;

/* Forks the keeper, so call it before the agent enters its sandbox. Without --allow-extension, it
 * only sets *ret to NULL. */
int extension_new(const struct opts *o, struct extension **ret, struct err *err);
/* Frees `e`, which may be NULL, and kills the running command. */
void extension_free(struct extension *e);
/* Sends the commands to the keeper, and returns `e`. Call it once, with the first configuration
 * that is used. If the configuration's backend has no commands, the function frees `e` and returns
 * NULL. */
struct extension *extension_fix(struct extension *e, const struct netconf *net);

typedef void extension_done_fn(void *arg, const struct event *ev);

/* Starts a command. The loop later calls `done` with EVENT_COMMAND. Only one command may run at a
 * time. */
void extension_run(struct extension *e, const struct command *c, struct loop *loop,
		   extension_done_fn *done, void *arg);

#endif
