/* SPDX-License-Identifier: Apache-2.0 */
#include "core/want/carry.h"

#include "core/want/fw.h"
#include "core/want/input.h"

#define PRIORITY 90 /* before kube-proxy's masquerading, which has priority 100 */
#define COMMENT	 "routes are moving"

#define PROTO_TCP 6
#define CT_DNAT	  0x20 /* IPS_DST_NAT */
#define CT_KNOWN  0x46 /* established, related, untracked */

static bool moves(const struct op *op)
{
	const struct route *old = op->old.route, *new = op->object.route;

	return op->object.kind == OBJECT_ROUTE && op->verb == OP_SET &&
	       old->proto == ROUTE_PROTO_LODEN && old->dev && new->dev &&
	       old->dev != new->dev &&new->metric != ROUTE_METRIC_STANDBY;
}

bool carry_holds(struct carry *c, const struct op *op, uint64_t now_ms)
{
	/* While a route change is postponed, postpone deletions, too, except in nftables. The old
	 * route is still in use, and needs its interface and its neighbour and FDB entries. */
	if (!moves(op))
		return carry_is_busy(c) && op->verb == OP_DEL &&
		       !(OBJECT_BIT(op->object.kind) & OBJECT_NFT_KINDS);
	c->state = c->state ?: CARRY_RULES;
	c->end_ms = now_ms + CARRY_MS;
	return carry_is_busy(c);
}

static struct nft_chain *add_chain(struct nft_chain chain, struct arena *a, struct netstate *ret)
{
	struct nft_chain *c = netstate_append(ret, OBJECT_NFT_CHAIN, 1, a);

	*c = chain;
	c->optional = true;
	return c;
}

#define ADD(c, a, ...) nft_chain_add(c, a, &(struct nft_rule){__VA_ARGS__, .comment = COMMENT})

static void want_snat(const struct want_input *in, const struct nft_table *table, struct arena *a,
		      struct netstate *ret)
{
	const bool v6 = table->family == FW_IP6;
	const struct cidr *network = &in->net->network[v6], *subnet = &in->own->half[v6].subnet;
	const struct nft_match marked = nft_match_bits(NFT_FIELD_MARK, FW_KUBE_MARK, FW_KUBE_MARK),
			       unmarked = nft_match_bits(NFT_FIELD_MARK, 0, FW_KUBE_MARK);
	struct nft_chain *c = add_chain(
		(struct nft_chain){
			.table = *table,
			.name = "carry",
			.type = NFT_CHAIN_NAT,
			.hook = FW_HOOK_POSTROUTING,
			.priority = PRIORITY,
		},
		a, ret);

	ADD(c, a, NFT_MATCHES(nft_match_not(nft_match_daddr(network))), .action = NFT_DO_RETURN);
	ADD(c, a, NFT_MATCHES(nft_match_daddr(subnet)), .action = NFT_DO_RETURN);
	for (size_t i = 0; i < in->border->n_gaps; i++) { /* hosts inside Network */
		if (ip_is_v4(&in->border->gaps[i].ip) != v6)
			ADD(c, a, NFT_MATCHES(nft_match_daddr(&in->border->gaps[i])),
			    .action = NFT_DO_RETURN);
	}
	/* Leave hosts that route through this node to the border (core/want/border.h). */
	ADD(c, a,
	    NFT_MATCHES(unmarked, nft_match_is(NFT_FIELD_IIF, nft_value_name(in->uplink->name)),
			nft_match_bits(NFT_FIELD_CT_STATUS, 0, CT_DNAT)),
	    .action = NFT_DO_RETURN);
	if (in->conf->masq[v6])
		ADD(c, a, NFT_MATCHES(unmarked, nft_match_saddr(network)), .action = NFT_DO_RETURN);
	else
		ADD(c, a, NFT_MATCHES(unmarked), .action = NFT_DO_RETURN);
	/* Clear the mark, as kube-proxy does. Otherwise kube-proxy would also masquerade the
	 * overlay's outer packet. */
	ADD(c, a, NFT_MATCHES(marked), .action = NFT_DO_CLEAR, .field = NFT_FIELD_MARK,
	    .value = nft_value_number(FW_KUBE_MARK));
	ADD(c, a, .action = NFT_DO_SNAT, .field = NFT_FIELD_SADDR(v6),
	    .value = nft_value_ip(&subnet->ip));
}

static void want_hold(struct nft_chain chain, struct nft_match of_pods, struct arena *a,
		      struct netstate *ret)
{
	ADD(add_chain(chain, a, ret), a,
	    NFT_MATCHES(of_pods, nft_match_bits(NFT_FIELD_CT_STATE, 0, CT_KNOWN),
			nft_match_protocol(PROTO_TCP), nft_match_syn(false)),
	    .action = NFT_DO_DROP);
}

void carry_want(const struct want_input *in, const struct nft_table *table, struct arena *a,
		struct netstate *ret)
{
	const struct cidr *network = &in->net->network[table->family == FW_IP6];

	if (in->carry == CARRY_OFF || in->conf->no_nf_tables)
		return;
	want_snat(in, table, a, ret);
	if (in->carry == CARRY_READY)
		return;
	want_hold((struct nft_chain){*table, "hold_in", NFT_CHAIN_FILTER, FW_HOOK_INPUT},
		  nft_match_saddr(network), a, ret);
	want_hold((struct nft_chain){*table, "hold_out", NFT_CHAIN_FILTER, FW_HOOK_POSTROUTING},
		  nft_match_daddr(network), a, ret);
}
