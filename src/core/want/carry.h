/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_WANT_CARRY_H
#define CORE_WANT_CARRY_H
/* Keeps connections alive when the route to a peer moves to another link.
 *
 * The kernel binds a masqueraded connection to its outgoing interface, and ends the connection when
 * a packet leaves through another one (nf_nat_oif_changed). That affects NodePorts, and connections
 * from nodes to pods. So the change of such a route is postponed, and goes through these states:
 *
 *	CARRY_RULES	Two kinds of rules are being installed. An SNAT rule replaces masquerading
 *			for new connections, because SNAT binds them to no interface. Drop rules
 *			discard TCP packets of pods that match no conntrack entry, so that no
 *			connection is reset in the next state.
 *	CARRY_UNBINDS	The older conntrack entries are being recreated without an interface.
 *	CARRY_READY	Routes may move. Only the SNAT rule stays, for CARRY_MS after the last move.
 */

#include "model/plan.h"

#define CARRY_MS 30000

struct want_input;

enum carry_state {
	CARRY_OFF,
	CARRY_RULES,
	CARRY_UNBINDS,
	CARRY_READY,
};

struct carry {
	enum carry_state state;
	uint64_t end_ms; /* when the state CARRY_READY ends */
	/* The number of connections whose source is outside the pod network, in the last conntrack
	 * dump. */
	size_t n_outside;
	/* Why the conntrack entries could not be recreated; "" = there was no error. */
	char problem[160];
};

static inline bool carry_is_busy(const struct carry *c)
{
	return c->state == CARRY_RULES || c->state == CARRY_UNBINDS;
}

/* Returns whether this operation must be postponed. Call it for each operation in the plan's order.
 * The first route that moves to another interface sets the state CARRY_RULES. */
bool carry_holds(struct carry *c, const struct op *op, uint64_t now_ms);
/* Appends the SNAT and drop chains that the current state needs, for the IP family of `table`. */
void carry_want(const struct want_input *in, const struct nft_table *table, struct arena *a,
		struct netstate *ret);

#endif
