/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_WANT_CARRY_H
#define CORE_WANT_CARRY_H
/* Keeps connections alive when the route to a peer moves to another link.
 *
 * The kernel binds a masqueraded connection to its link, and ends it when a packet leaves by
 * another one (nf_nat_oif_changed). That affects NodePorts, and connections from nodes to pods. So
 * the change of such a route waits, in these states:
 *
 *	CARRY_RULES	until two sorts of rules are in force. One gives new connections an address
 *			by SNAT, which binds them to no link. The other drops TCP packets of pods
 *			that belong to no connection, so that none gets a reset in the next step
 *	CARRY_UNBINDS	until the older connections are recreated in conntrack, without a link
 *	CARRY_READY	routes move now. Only the SNAT stays, for CARRY_MS after the last move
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
	uint64_t end_ms;   /* of CARRY_READY */
	size_t n_outside;  /* connections whose source lies outside Network, as last listed */
	char problem[160]; /* why they could not be recreated; "" = they were */
};

static inline bool carry_is_busy(const struct carry *c)
{
	return c->state == CARRY_RULES || c->state == CARRY_UNBINDS;
}

/* Returns whether this op must wait. Call it in the order of the plan. It may set CARRY_RULES. */
bool carry_holds(struct carry *c, const struct op *op, uint64_t now_ms);
/* Appends the chains of one family. */
void carry_want(const struct want_input *in, const struct nft_table *table, struct arena *a,
		struct netstate *ret);

#endif
