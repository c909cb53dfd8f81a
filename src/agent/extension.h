/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_EXTENSION_H
#define AGENT_EXTENSION_H
/* Runs the commands of the configuration when the planner says so (core/planner/commands.h).
 *
 * The agent's sandbox lets it start no program. With --allow-extension a keeper does (os/plugin.h),
 * which is forked before the sandbox is entered. With etcd the configuration is not known then. So
 * the keeper takes the commands once, from the first configuration, and ends if that has another
 * backend. After that the agent can only choose a command, addresses for its variables, and its
 * standard input.
 */

#include "agent/options/opts.h"
#include "core/planner/event.h"
#include "model/command.h"
#include "os/loop.h"

struct extension;

/* To be called before the sandbox is entered. *ret NULL = the flag is not set. */
int extension_new(const struct opts *o, struct extension **ret, struct err *err);
/* Kills a command that runs. NULL is fine. */
void extension_free(struct extension *e);
/* Once, with the first configuration that is used. Returns `e`, or frees it and returns NULL. */
struct extension *extension_fix(struct extension *e, const struct netconf *net);

typedef void extension_done_fn(void *arg, const struct event *ev);

/* Calls `done` with EVENT_COMMAND, from the loop. One at a time. */
void extension_run(struct extension *e, const struct command *c, struct loop *loop,
		   extension_done_fn *done, void *arg);

#endif
