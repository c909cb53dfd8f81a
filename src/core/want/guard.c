/* SPDX-License-Identifier: Apache-2.0 */
#include "core/want/guard.h"

#include "core/want/names.h"

#define SET	     "peers"
#define PRIORITY     (-10)  /* before filters (0) and masquerading */
#define PRIORITY_RAW (-300) /* before connection tracking (-200) and DNAT */

bool guard_is_possible(const struct planner_conf *conf, const struct uplink *uplink, bool v6)
{
	return conf->vxlan_guard && ip_eq(uplink_source(uplink, v6), &uplink->public_ip[v6]);
}

/* Returns whether the peer's address belongs in the set of allowed senders. That includes nodes
 * with another backend, because a node that changes to our backend sends packets before we see its
 * new lease. */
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

/* What the rules of one family depend on. */
struct side {
	struct nft_table table;
	struct transport transport;
	bool v6, second;
	struct cidr pods, self;
	struct nft_match from_peer, protocol, port;
	struct arena *a;
	struct netstate *ret;
};

static void add_chain(const struct side *s, const char *name, enum fw_hook hook,
		      const struct nft_rule *rules, size_t n)
{
	struct nft_chain *c = netstate_append(s->ret, OBJECT_NFT_CHAIN, 1, s->a);

	if (s->second)
		name = arena_printf(s->a, "%s2", name);
	*c = (struct nft_chain){
		.table = s->table,
		.name = name,
		.type = NFT_CHAIN_FILTER,
		.hook = hook,
		.priority = hook == FW_HOOK_PREROUTING ? PRIORITY_RAW : PRIORITY,
	};
	for (size_t i = 0; i < n; i++)
		nft_chain_add(c, s->a, &rules[i]);
}

#define ADD_CHAIN(s, which, hook, rules) \
	add_chain(s, guard_chain_names[which], hook, rules, ARRAY_SIZE(rules))

/* Adds the chains for VXLAN. Other VXLAN networks may share the port, so packets with another VNI
 * are accepted. The accept rule is separate from the drop rule because IPv6 fragments can pass here
 * one by one. A first fragment that ends before the VNI then misses the accept rule, and is
 * dropped. */
static void want_by_vni(const struct side *s)
{
	const struct nft_match udp = s->protocol, port = s->port, peer = s->from_peer;
	const struct nft_match other_vni =
		nft_match_not(nft_match_is(NFT_FIELD_VNI, nft_value_vni(s->transport.vni)));
	/* Release 0.2.0 recognizes its rules by this comment, and then leaves them unchanged. */
	const char *comment = arena_printf(s->a, "loden guard %u vni %u 3",
					   s->transport.port[s->v6], s->transport.vni);
	const struct nft_rule input[] = {
		/* The first rule is only an optimization: it accepts packets of known nodes
		 * early. */
		{NFT_MATCHES(peer), .action = NFT_DO_ACCEPT, .comment = comment},
		{NFT_MATCHES(udp, port, other_vni), .action = NFT_DO_ACCEPT, .comment = comment},
		{NFT_MATCHES(udp, port, nft_match_not(peer)), .counter = true,
		 .action = NFT_DO_DROP, .comment = comment},
	};
	const struct nft_rule leaving[] = {
		{NFT_MATCHES(nft_match_daddr(&s->pods)),
		 .action = NFT_DO_ACCEPT}, /* most packets match this rule */
		{NFT_MATCHES(nft_match_saddr(&s->self)), .action = NFT_DO_ACCEPT},
		{NFT_MATCHES(udp, port, other_vni), .action = NFT_DO_ACCEPT},
		{NFT_MATCHES(udp, port, nft_match_saddr(&s->pods)), .counter = true,
		 .action = NFT_DO_DROP,
		 .comment = "pods may not send with the port and VNI of the cluster"},
	};

	ADD_CHAIN(s, GUARD_INPUT, FW_HOOK_INPUT, input);
	ADD_CHAIN(s, GUARD_PODS, FW_HOOK_POSTROUTING, leaving);
}

/* The tag for packets from unknown senders. It is stored in the packet's priority, which survives
 * decapsulation. The mark survives, too, but other programs use all its bits, whereas only transmit
 * queues read the priority. */
#define TAG 0x4c440004

#define STRANGERS "only nodes may send through the overlay"

/* Adds the chain that drops pods' packets to a node with the overlay's protocol and port. Pods may
 * send such packets to all other addresses, because the overlay receives only at a node's
 * address. */
static void want_pods(const struct side *s)
{
	const struct nft_match all[] = {s->protocol, nft_match_not(nft_match_saddr(&s->self)),
					nft_match_saddr(&s->pods),
					NFT_MATCH_IN(SET, NFT_FIELD_DADDR(s->v6)), s->port};
	const struct nft_rule leaving[] = {
		{all, ARRAY_SIZE(all) - !s->transport.port[s->v6], .counter = true,
		 .action = NFT_DO_DROP, .comment = STRANGERS},
	};

	ADD_CHAIN(s, GUARD_PODS, FW_HOOK_POSTROUTING, leaving);
}

static void want_by_port(const struct side *s)
{
	const struct nft_rule input[] = {
		{NFT_MATCHES(s->protocol, s->port, nft_match_not(s->from_peer)), .counter = true,
		 .action = NFT_DO_DROP, .comment = STRANGERS},
	};

	ADD_CHAIN(s, GUARD_INPUT, FW_HOOK_INPUT, input);
	want_pods(s);
}

/* Adds the chains for a protocol without ports, such as IPIP. All tunnels of the host share that
 * protocol, and only the kernel can assign a packet to a tunnel. So packets from unknown senders
 * get a tag, and are dropped if they come out of our tunnel interface. That interface also receives
 * the packets of load balancers, and of tunnels without a fixed local or remote address, such as
 * Calico's tunl0. Such packets pass unless their source or destination before DNAT is a pod
 * address. */
static void want_by_link(const struct side *s)
{
	const struct nft_rule tag[] = {
		{NFT_MATCHES(s->protocol, nft_match_not(s->from_peer)), .action = NFT_DO_SET,
		 .field = NFT_FIELD_PRIORITY, .value = nft_value_number(TAG)},
	};
	const struct nft_rule input[] = {
		{NFT_MATCHES(nft_match_not(
			 nft_match_is(NFT_FIELD_IIF, nft_value_name(s->transport.link[s->v6])))),
		 .action = NFT_DO_ACCEPT},
		{NFT_MATCHES(nft_match_not(nft_match_saddr(&s->pods)),
			     nft_match_not(nft_match_daddr(&s->pods))),
		 .action = NFT_DO_ACCEPT},
		{NFT_MATCHES(nft_match_is(NFT_FIELD_PRIORITY, nft_value_number(TAG))),
		 .counter = true, .action = NFT_DO_DROP, .comment = STRANGERS},
	};

	add_chain(s, "tag", FW_HOOK_INPUT, tag, ARRAY_SIZE(tag));
	ADD_CHAIN(s, GUARD_INPUT, FW_HOOK_PREROUTING, input);
	want_pods(s);
}

static void want_chains(const struct want_input *in, const struct netconf *net,
			const struct nft_table *table, struct arena *a, struct netstate *ret)
{
	const bool v6 = table->family == FW_IP6;
	const struct transport t = backend_transport(net);
	const struct side s = {
		.table = *table,
		.transport = t,
		.v6 = v6,
		.second = net->second,
		.pods = in->net->network[v6],
		.self = cidr_host(uplink_source(in->uplink, v6)),
		.from_peer = NFT_MATCH_IN(SET, NFT_FIELD_SADDR(v6)),
		.protocol = nft_match_is(NFT_FIELD_PROTO, nft_value_byte(t.protocol)),
		.port = nft_match_is(NFT_FIELD_DPORT, nft_value_port(t.port[v6])),
		.a = a,
		.ret = ret,
	};

	if (t.kind == LINK_VXLAN)
		want_by_vni(&s);
	else if (t.port[v6])
		want_by_port(&s);
	else
		want_by_link(&s);
}

static bool is_guarded(const struct netconf *net, bool v6)
{
	return net && net->enabled[v6] && backend_transport(net).guarded;
}

void guard_want(const struct want_input *in, struct arena *a, struct netstate *ret)
{
	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		struct nft_table table = {.family = v6 ? FW_IP6 : FW_IP, .role = NFT_ROLE_GUARD};

		if ((!is_guarded(in->net, v6) && !is_guarded(in->second, v6)) ||
		    in->unknown_senders[v6] || !guard_is_possible(in->conf, in->uplink, v6))
			continue;
		names_table(in->conf, table.role, table.name);
		*(struct nft_table *)netstate_append(ret, OBJECT_NFT_TABLE, 1, a) = table;
		want_peers(in, &table, a, ret);
		if (is_guarded(in->net, v6))
			want_chains(in, in->net, &table, a, ret);
		if (is_guarded(in->second, v6))
			want_chains(in, in->second, &table, a, ret);
	}
}
