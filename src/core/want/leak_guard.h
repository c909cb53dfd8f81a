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
 * Nodes, the lease source and other machines can have addresses in Network. So the node's own
 * traffic passes unless its other end is in a leased subnet, and no route covers all of Network.
 *
 * Only a kernel without nf_tables gets routes instead: one of the type unreachable for each leased
 * subnet. After a rollback they override flanneld's single route to Network.
 *
 * The rules and routes depend on neither the agent nor the overlay's interface, so they still work
 * while those are gone. */

#include "core/planner/host.h"
#include "model/netstate.h"

struct want_input;

#define LEAK_GUARD_KINDS (OBJECT_NFT_KINDS | OBJECT_BIT(OBJECT_ROUTE))

/* The chains of the leak guard. Their rules count the packets that they drop. */
enum leak_guard_chain {
	LEAK_GUARD_OUT,
	LEAK_GUARD_IN,
	LEAK_GUARD_ROUTED,
	LEAK_GUARD__COUNT,
};

extern const char *const leak_guard_chain_names[LEAK_GUARD__COUNT];

#define LIMIT_LEAK_GUARD_GAPS 32

#define LEAK_GUARD_LENGTHS 129 /* the number of possible prefix lengths, 0 to 128 */

/* All that the leak guard's rules depend on. A change of a lease that leaves this struct unchanged
 * affects only set elements. */
struct leak_guard_layout {
	/* Gaps are parts of Network that belong to the host's networks. The leak guard exempts
	 * them, also for pods. */
	struct cidr gaps[LIMIT_LEAK_GUARD_GAPS];
	uint32_t n_gaps, n_left_out;
	/* The prefix lengths of the pod subnets. Each length has its own nftables set. */
	bool lengths[IPV__COUNT][LEAK_GUARD_LENGTHS];
	bool has_nodes[IPV__COUNT]; /* another node's address is in Network */
};

/* Updates `layout`, and returns whether it has changed. A route of the host into the pod network
 * becomes a gap if it is directly connected, or if it overlaps no pod subnet. `source` is the lease
 * source's address, or unset if that is unknown. It becomes a gap, too. */
bool leak_guard_update_layout(const struct want_input *in, const struct host *host,
			      const struct ip *source, struct leak_guard_layout *layout);

/* Appends the leak guard's objects to `ret`, unsorted. It appends nothing if the backend does not
 * encrypt, or during a backend change. */
void leak_guard_want(const struct want_input *in, struct arena *a, struct netstate *ret);
/* Returns whether this wanted object is part of the leak guard. */
bool leak_guard_needs(const struct object *o);

#endif
