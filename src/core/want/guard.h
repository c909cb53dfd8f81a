/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_WANT_GUARD_H
#define CORE_WANT_GUARD_H
/* The port guard: the overlay accepts packets only from known nodes.
 *
 * An overlay that does not encrypt has no authentication: whoever can send to its UDP port, or with
 * its protocol, can send packets to pods. With the guard such packets must come from the published
 * address of a node, or pretend to. For each family there is a table with a set of these addresses,
 * and a chain that drops and counts all other packets.
 *
 * A pod's packet gets its node's address when it is masqueraded, and would then pass the guard of
 * any peer. So a second chain drops packets of pods that a peer would treat as overlay packets.
 *
 * The second transport (core/change/change.h) has the same chains, with a "2" at the end of their
 * names.
 *
 * Order: a peer's address enters the set before we send anything to the peer, and before the rules
 * are added. Removal uses the reverse order. */

#include "core/want/input.h"

/* The chains of the port guard. The last rule of each chain counts its drops. */
enum guard_chain {
	GUARD_INPUT,
	GUARD_PODS,
	GUARD__COUNT,
};

extern const char *const guard_chain_names[GUARD__COUNT];

/* Returns whether this node can have a port guard. It cannot if it publishes another address than
 * the one it sends from (--public-ip behind NAT). The source addresses of overlay packets then do
 * not identify the nodes. */
bool guard_is_possible(const struct planner_conf *conf, const struct uplink *uplink, bool v6);

/* Appends the port guard's objects to `ret`, unsorted. It skips a family in which some node sends
 * from an unknown address. */
void guard_want(const struct want_input *in, struct arena *a, struct netstate *ret);

#endif
