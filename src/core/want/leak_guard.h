/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_WANT_LEAK_GUARD_H
#define CORE_WANT_LEAK_GUARD_H
/* The leak guard: with a backend that encrypts, pod traffic between nodes never travels
 * unencrypted.
 *
 * Without it, that traffic takes the default route whenever the overlay's link is down or gone.
 * Each family has a table. Its chains drop these packets unless they use the overlay's link:
 *
 *	in	from a leased subnet, before conntrack sees them
 *	out	to a leased subnet, and from this node's subnet to Network. It sees them after DNAT
 *	routed	forwarded to Network: the lease of the destination may not be known yet
 *
 * Nodes, the lease source and other machines can have addresses in Network. So no route covers all
 * of Network, and the node's own traffic to other subnets is left to core/want/border.h.
 *
 * Only a kernel without nf_tables gets routes instead: one of the type unreachable for each leased
 * subnet. After a rollback they override flanneld's single route to Network.
 *
 * The rules and routes depend on neither the agent nor the overlay's interface, so they still work
 * while those are gone. */

#include "core/want/border_layout.h"

#define LEAK_GUARD_KINDS (OBJECT_NFT_KINDS | OBJECT_BIT(OBJECT_ROUTE))

/* The chains of the leak guard. Their rules count the packets that they drop. */
enum leak_guard_chain {
	LEAK_GUARD_OUT,
	LEAK_GUARD_IN,
	LEAK_GUARD_ROUTED,
	LEAK_GUARD__COUNT,
};

extern const char *const leak_guard_chain_names[LEAK_GUARD__COUNT];

/* Returns whether the backend encrypts, and no backend change is running. */
bool leak_guard_is_wanted(const struct want_input *in);
/* Appends the leak guard's objects to `ret`, unsorted, if the leak guard is wanted. */
void leak_guard_want(const struct want_input *in, struct arena *a, struct netstate *ret);
/* Returns whether this wanted object is part of the leak guard. */
bool leak_guard_needs(const struct object *o);

#endif
