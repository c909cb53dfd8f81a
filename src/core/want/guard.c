/* SPDX-License-Identifier: Apache-2.0 */
#include "core/want/guard.h"

#include <netinet/in.h>

#include "core/want/names.h"

#define SET	 "peers"
#define PRIORITY (-10) /* before filters (0) and masquerading, after connection tracking (-200) */

bool guard_is_possible(const struct brain_conf *conf, const struct uplink *uplink, bool v6)
{
	return conf->vxlan_guard && ip_eq(uplink_source(uplink, v6), &uplink->public_ip[v6]);
}

/* Also nodes with another backend: one that changes to ours sends packets before we know
 * of the change. */
static bool is_wanted(const struct peer *p, bool v6)
{
	bool changes = p->state[v6] == PEER_OTHER && p->lease.backend != BACKEND_NONE;

	return (p->state[v6] == PEER_OK || changes) && ip_is_set(&p->lease.half[v6].public_ip);
}

static void want_peers(const struct want_input *in, const struct nft_table *table, struct arena *a,
		       struct netstate *ret)
{
	const bool v6 = table->family == FW_IP6;
	struct nft_set *set = arena_new(a, struct nft_set);
	struct nft_element *e;
	uint8_t *bytes;
	size_t n = 0;

	*set = (struct nft_set){*table, SET, {v6 ? NFT_TYPE_IP6 : NFT_TYPE_IP4}};
	*(struct nft_set *)netstate_append(ret, OBJECT_NFT_SET, 1, a) = *set;
	for (size_t i = 0; i < in->n_peers; i++)
		n += is_wanted(&in->peers[i], v6);
	e = netstate_append(ret, OBJECT_NFT_ELEMENT, n, a);
	bytes = arena_calloc(a, n, nft_set_bytes(set->key) + 1);
	for (size_t i = 0; i < in->n_peers; i++) {
		const struct nft_value ip = nft_value_ip(&in->peers[i].lease.half[v6].public_ip);

		if (!is_wanted(&in->peers[i], v6))
			continue;
		*e++ = (struct nft_element){set, bytes};
		bytes += nft_element_write(set, &ip, "", bytes);
	}
}

const char *const guard_chain_names[GUARD__COUNT] = {
	[GUARD_INPUT] = "input", [GUARD_PODS] = "pods"};

static struct nft_chain *add_chain(const struct nft_table *table, enum guard_chain which,
				   struct arena *a, struct netstate *ret)
{
	struct nft_chain *c = netstate_append(ret, OBJECT_NFT_CHAIN, 1, a);

	*c = (struct nft_chain){*table, guard_chain_names[which], NFT_CHAIN_FILTER,
				which == GUARD_INPUT ? FW_HOOK_INPUT : FW_HOOK_POSTROUTING,
				PRIORITY};
	return c;
}

/* Other VXLAN networks may share the port, so a rule accepts their packets. It is a rule of its own
 * because fragments of IPv6 can pass here one by one. If a first fragment ends before the VNI, that
 * rule does not match, and the next one drops the fragment. */
static void want_chains(const struct want_input *in, const struct nft_table *table, struct arena *a,
			struct netstate *ret)
{
	const bool v6 = table->family == FW_IP6;
	const struct transport t = backend_transport(in->net);
	const struct cidr *pods = &in->net->network[v6],
			  self = cidr_host(uplink_source(in->uplink, v6));
	const struct nft_match peer = NFT_MATCH_IN(SET, NFT_FIELD_SADDR(v6));
	const struct nft_match udp = nft_match_is(NFT_FIELD_PROTO, nft_value_byte(IPPROTO_UDP));
	const struct nft_match port = nft_match_is(NFT_FIELD_DPORT, nft_value_port(t.port[v6]));
	const struct nft_match other_vni =
		nft_match_not(nft_match_is(NFT_FIELD_VNI, nft_value_vni(t.vni)));
	/* Release 0.2.0 knows its rules by this comment, and leaves them as they are. */
	const char *comment = arena_printf(a, "loden guard %u vni %u 3", t.port[v6], t.vni);
	const struct nft_rule input[] = {
		{NFT_MATCHES(peer), .action = NFT_DO_ACCEPT, .comment = comment}, /* for speed */
		{NFT_MATCHES(udp, port, other_vni), .action = NFT_DO_ACCEPT, .comment = comment},
		{NFT_MATCHES(udp, port, nft_match_not(peer)), .counter = true,
		 .action = NFT_DO_DROP, .comment = comment},
	};
	const struct nft_rule leaving[] = {
		{NFT_MATCHES(nft_match_saddr(&self)), .action = NFT_DO_ACCEPT},
		{NFT_MATCHES(nft_match_daddr(pods)), .action = NFT_DO_ACCEPT},
		{NFT_MATCHES(udp, port, other_vni), .action = NFT_DO_ACCEPT},
		{NFT_MATCHES(udp, port, nft_match_saddr(pods)), .counter = true,
		 .action = NFT_DO_DROP,
		 .comment = "pods may not send with the port and VNI of the cluster"},
	};
	struct nft_chain *c = add_chain(table, GUARD_INPUT, a, ret);

	for (size_t i = 0; i < ARRAY_SIZE(input); i++)
		nft_chain_add(c, a, &input[i]);
	c = add_chain(table, GUARD_PODS, a, ret);
	for (size_t i = 0; i < ARRAY_SIZE(leaving); i++)
		nft_chain_add(c, a, &leaving[i]);
}

void guard_want(const struct want_input *in, struct arena *a, struct netstate *ret)
{
	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		struct nft_table table = {.family = v6 ? FW_IP6 : FW_IP, .role = NFT_ROLE_GUARD};

		if (!in->net->enabled[v6] || !backend_transport(in->net).guarded ||
		    in->unknown_senders[v6] || !guard_is_possible(in->conf, in->uplink, v6))
			continue;
		names_table(in->conf, table.role, table.name);
		*(struct nft_table *)netstate_append(ret, OBJECT_NFT_TABLE, 1, a) = table;
		want_peers(in, &table, a, ret);
		want_chains(in, &table, a, ret);
	}
}
