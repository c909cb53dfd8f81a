/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_REACH_H
#define AGENT_REACH_H
/* Measures the ways to a few other nodes (core/reach/reach.h), for `loden nodes` and `loden
 * status`, logs changes, and says what the kernel's objects need because of them. It wakes up three
 * times a minute. */

#include "core/step.h"
#include "model/reach.h"
#include "os/loop.h"
#include "os/net/ping.h"

struct reach_agent;

/* Called after each round. `needs` is NULL unless they have changed. */
typedef void reach_agent_fn(void *arg, const struct reach_needs *needs);

/* Takes over `ping`, whose sockets were opened before the sandbox. NULL if they are closed. */
struct reach_agent *reach_agent_new(struct loop *loop, struct ping *ping, struct brain *brain,
				    reach_agent_fn *fn, void *arg);
/* NULL is fine. */
void reach_agent_free(struct reach_agent *p);
/* Adds a line for each thing that was changed because of what was measured. */
void reach_agent_notes(const struct reach_agent *p, struct text *t);
/* Writes how many nodes have stopped answering, and returns it; nothing if all is well. */
size_t reach_agent_problem(const struct reach_agent *p, struct text *t);
/* As cut_off_witnesses(). */
size_t reach_agent_witnesses(const struct reach_agent *p, uint64_t ret[REACH_PEERS]);
/* Copies what was measured, and returns the number of peers; 0 if `p` is NULL. */
size_t reach_agent_peers(const struct reach_agent *p, struct reach_peer ret[REACH_PEERS]);

#endif
