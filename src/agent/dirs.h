/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_DIRS_H
#define AGENT_DIRS_H
/* Watches the directories that the agent writes to, which are mounts in its pod. If such a
 * directory is removed on the node, its mount stays unusable. Only a new container gets a working
 * mount. */

#include "agent/options/opts.h"
#include "os/loop.h"

struct dirs;

/* `removed` is a mounted directory that has been removed since the start; NULL = there is none. */
typedef void dirs_fn(void *arg, const char *removed);

/* Calls `fn` soon after files have changed in a directory, and at each resync. */
struct dirs *dirs_new(struct loop *loop, const struct opts *o, dirs_fn *fn, void *arg);
void dirs_free(struct dirs *d);

#endif
