/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_PLANNER_COMMANDS_H
#define CORE_PLANNER_COMMANDS_H
/* Decides when the commands of a backend run (model/command.h). One runs at a time, as in flannel.
 *
 *	PRE ─▶ publish its output ─▶ lease ─▶ POST ─▶ for each peer: ADD … REMOVE
 *
 * - The commands come from the first configuration that the source sends. Commands in the saved
 *   state never run.
 * - POST runs again when this node's subnets or addresses change.
 * - If a peer changes, REMOVE runs with its old values, and then ADD with its new ones.
 * - A command that fails is tried again after 0.5 to 30 s, and other peers do not wait for it.
 *   REMOVE is given up after COMMANDS_REMOVE_TRIES, or at once if the subnet is wanted again,
 *   because a later retry would undo the ADD.
 */

#include "base/arena.h"
#include "core/planner/leases.h"
#include "model/command.h"
#include "model/health/condition.h"

#define COMMANDS_REMOVE_TRIES 10

struct commands;

/* Creates the state of the backend's commands in the arena `a`. commands_fini() accepts NULL. */
struct commands *commands_new(const struct netconf *net, struct arena *a);
void commands_fini(struct commands *c);

/* Replaces the commands in `net`, a later configuration, with the commands in use. Records whether
 * they differed, for the status. */
void commands_keep(struct commands *c, struct netconf *net);

struct commands_input {
	const struct netconf *net;
	const struct uplink *uplink; /* NULL = there is no uplink */
	const struct lease *own;     /* NULL = the lease source has not sent our lease yet */
	/* The leases after leases_judge(). NULL = the leases are about to change. */
	const struct leases *leases;
	uint64_t generation; /* changes when the leases do */
	/* The list of leases is complete, so REMOVE may run for peers that are missing from it. */
	bool may_remove;
	uint64_t now_ms;
};

/* Returns the command to run now, or NULL. The result is valid until commands_done(). */
const struct command *commands_next(struct commands *c, const struct commands_input *in);
/* Records that the running command has ended. `problem` is NULL if the command has succeeded. */
void commands_done(struct commands *c, const char *problem, uint64_t now_ms, uint64_t random);
/* Returns the time at which to call commands_next() again; UINT64_MAX = no timer is needed. */
uint64_t commands_wake_ms(const struct commands *c);

/* commands_may_publish() returns whether the PRE command has succeeded. commands_have_started()
 * returns whether both PRE and POST have. */
bool commands_may_publish(const struct commands *c);
bool commands_have_started(const struct commands *c);
/* Writes why PRE or POST has not succeeded yet. */
void commands_say_start(const struct commands *c, struct text *t);
/* Writes the failure of an ADD or REMOVE command, if there is one. */
void commands_say_peers(const struct commands *c, struct text *t);
void commands_conditions(const struct commands *c, struct conditions *ret);
/* Returns the number of peers for which ADD has succeeded. */
size_t commands_count_added(const struct commands *c);

#endif
