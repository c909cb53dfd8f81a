/* SPDX-License-Identifier: Apache-2.0 */
#include "core/want/leak_guard.h"

#include <string.h>

#include "core/want/input.h"
#include "core/want/names.h"

/* The metric of the unreachable routes. It is high, so that routes of administrators and other
 * programs take precedence. */
#define METRIC	8192
#define COMMENT "never in clear"
#define NODES	"nodes"

#define PRIORITY_RAW	(-300) /* before conntrack (-200) */
#define PRIORITY_FILTER (-10)
#define PRIORITY_SNAT	110  /* after kube-proxy */
#define CT_DNAT		0x20 /* IPS_DST_NAT */
#define CT_REPLY	1    /* IP_CT_DIR_REPLY */

const char *const leak_guard_chain_names[LEAK_GUARD__COUNT] = {
	[LEAK_GUARD_OUT] = "out", [LEAK_GUARD_IN] = "in", [LEAK_GUARD_ROUTED] = "routed"};

/* ---- leases ---- */

/* Returns whether the leak guard covers this peer's subnet. A peer that gets no route may still
 * have pods, so its subnet is covered, too, but only if it is plausible. Otherwise a bad lease
 * could cut this node off. */
static bool is_sealed(const struct want_input *in, const struct peer *p, bool v6)
{
	const struct cidr *subnet = &p->lease.half[v6].subnet, *own = &in->own->half[v6].subnet;

	if (p->state[v6] == PEER_OK)
		return true;
	return cidr_is_set(subnet) && cidr_covers(&in->net->network[v6], subnet) &&
	       subnet->len >= own->len && !cidr_overlaps(subnet, own) &&
	       !cidr_contains(subnet, &in->uplink->ip[v6]);
}

/* Returns whether the peer's public address lies in the pod network, and so must be exempt from the
 * leak guard. An address in a pod subnet is never exempt, because a node can publish any
 * address. */
static bool is_node_in_network(const struct want_input *in, const struct peer *p, bool v6)
{
	const struct ip *ip = &p->lease.half[v6].public_ip;
	const bool is_of_pod = p->in_pods >> v6 & 1 || cidr_contains(&in->own->half[v6].subnet, ip);

	return p->state[v6] != PEER_OURS && !is_of_pod && cidr_contains(&in->net->network[v6], ip);
}

/* ---- layout ---- */

static void add_gap(struct leak_guard_layout *layout, struct cidr gap)
{
	for (size_t i = 0; i < layout->n_gaps; i++) {
		if (cidr_covers(&layout->gaps[i], &gap))
			return;
	}
	if (layout->n_gaps < LIMIT_LEAK_GUARD_GAPS)
		layout->gaps[layout->n_gaps++] = gap;
	else
		layout->n_left_out++;
}

static bool has_pods(const struct cidr *dst, const struct lease *l)
{
	const struct cidr *subnet = &l->half[!ip_is_v4(&dst->ip)].subnet;

	return cidr_is_set(subnet) && cidr_overlaps(subnet, dst);
}

static void find_gaps(const struct want_input *in, const struct host *host,
		      struct leak_guard_layout *layout)
{
	for (const struct host_inner *r = host->inner; r < host->inner + host->n_inner; r++) {
		const bool v6 = !ip_is_v4(&r->dst.ip);
		bool stray = has_pods(&r->dst, in->own);

		if (stray && cidr_covers(&in->own->half[v6].subnet, &r->dst))
			continue;
		for (size_t i = 0; i < in->n_peers && !stray; i++)
			stray = has_pods(&r->dst, &in->peers[i].lease);
		if (r->connected || !stray)
			add_gap(layout, r->dst);
	}
}

static void survey_leases(const struct want_input *in, bool v6, struct leak_guard_layout *layout)
{
	if (!in->net->enabled[v6])
		return;
	layout->lengths[v6][in->own->half[v6].subnet.len] = true;
	for (const struct peer *p = in->peers; p < in->peers + in->n_peers; p++) {
		if (is_sealed(in, p, v6))
			layout->lengths[v6][p->lease.half[v6].subnet.len] = true;
		layout->has_nodes[v6] |= is_node_in_network(in, p, v6);
	}
}

static bool is_wanted(const struct want_input *in)
{
	return in->own && backend_transport(in->net).encrypted && !in->second;
}

bool leak_guard_update_layout(const struct want_input *in, const struct host *host,
			      const struct ip *source, struct leak_guard_layout *layout)
{
	const struct leak_guard_layout old = *layout;
	bool same;

	*layout = (struct leak_guard_layout){0};
	if (is_wanted(in)) {
		if (ip_is_set(source))
			add_gap(layout, cidr_host(source));
		find_gaps(in, host, layout);
		survey_leases(in, IPV4, layout);
		survey_leases(in, IPV6, layout);
	}
	same = old.n_gaps == layout->n_gaps &&
	       memcmp(old.lengths, layout->lengths, sizeof(old.lengths)) == 0 &&
	       memcmp(old.has_nodes, layout->has_nodes, sizeof(old.has_nodes)) == 0;
	for (size_t i = 0; i < old.n_gaps; i++)
		same = same && cidr_eq(&old.gaps[i], &layout->gaps[i]);
	return !same;
}

/* ---- objects ---- */

struct side {
	const struct want_input *in;
	struct nft_table table;
	const struct cidr *network, *subnet;
	bool v6;
	/* The sets of pod subnets, by prefix length; NULL = no subnet has this length. */
	const struct nft_set *subnets[LEAK_GUARD_LENGTHS];
	/* The set of node addresses that lie in the pod network; NULL = there are none. */
	const struct nft_set *nodes;
	struct arena *a;
	struct netstate *ret;
};

static const struct nft_set *add_set(const struct side *s, const char *name)
{
	struct nft_set *set = arena_new(s->a, struct nft_set);

	*set = (struct nft_set){s->table, name, {s->v6 ? NFT_TYPE_IP6 : NFT_TYPE_IP4}};
	*(struct nft_set *)netstate_append(s->ret, OBJECT_NFT_SET, 1, s->a) = *set;
	return set;
}

static struct nft_element element(const struct side *s, const struct nft_set *set,
				  const struct ip *ip)
{
	const struct nft_value value = nft_value_ip(ip);

	return nft_element_make(set, &value, "", s->a);
}

static void want_sets(struct side *s)
{
	const struct want_input *in = s->in;
	const struct peer *end = in->peers + in->n_peers;
	struct nft_element *e;
	size_t n = 0;

	for (unsigned len = 0; len < LEAK_GUARD_LENGTHS; len++) {
		if (in->leak_guard->lengths[s->v6][len])
			s->subnets[len] = add_set(s, arena_printf(s->a, "subnets%u", len));
	}
	if (in->leak_guard->has_nodes[s->v6])
		s->nodes = add_set(s, NODES);
	for (const struct peer *p = in->peers; p < end; p++)
		n += is_sealed(in, p, s->v6) + is_node_in_network(in, p, s->v6);
	e = netstate_append(s->ret, OBJECT_NFT_ELEMENT, n, s->a);
	for (const struct peer *p = in->peers; p < end; p++) {
		const struct lease_half *half = &p->lease.half[s->v6];

		if (is_sealed(in, p, s->v6))
			*e++ = element(s, s->subnets[half->subnet.len], &half->subnet.ip);
		if (is_node_in_network(in, p, s->v6))
			*e++ = element(s, s->nodes, &half->public_ip);
	}
}

static struct nft_chain *add_chain(const struct side *s, const char *name, enum fw_hook hook,
				   int32_t priority)
{
	struct nft_chain *c = netstate_append(s->ret, OBJECT_NFT_CHAIN, 1, s->a);

	*c = (struct nft_chain){
		.table = s->table,
		.name = name,
		.type = NFT_CHAIN_FILTER,
		.hook = hook,
		.priority = priority,
	};
	return c;
}

#define ACCEPT(c, s, ...)        \
	nft_chain_add(c, (s)->a, \
		      &(struct nft_rule){NFT_MATCHES(__VA_ARGS__), .action = NFT_DO_ACCEPT})

static void add_drop(const struct side *s, struct nft_chain *c, struct nft_match match)
{
	nft_chain_add(c, s->a,
		      &(struct nft_rule){NFT_MATCHES(match), .counter = true, .action = NFT_DO_DROP,
					 .comment = COMMENT});
}

/* Matches the remote end of the packets that this chain sees. */
static struct nft_match remote(const struct nft_chain *c, const struct cidr *net)
{
	return c->hook == FW_HOOK_PREROUTING ? nft_match_saddr(net) : nft_match_daddr(net);
}

/* Matches packets whose remote address, cut to its first `len` bits, is in the set. */
static struct nft_match remote_in(const struct side *s, const struct nft_chain *c,
				  const struct nft_set *set, unsigned len)
{
	const struct nft_match prefix = remote(c, &(struct cidr){s->network->ip, (uint8_t)len});
	struct nft_match m = NFT_MATCH_IN(set->name, prefix.key[0]);

	m.other = prefix.other;
	return m;
}

/* Accepts the packets that the leak guard must not drop. Traffic of local pods is accepted on every
 * interface except the uplink. */
static void add_exemptions(const struct side *s, struct nft_chain *c)
{
	const enum nft_field link = c->hook == FW_HOOK_PREROUTING ? NFT_FIELD_IIF : NFT_FIELD_OIF;
	const struct want_input *in = s->in;
	const struct transport t = backend_transport(in->net);

	ACCEPT(c, s, nft_match_not(remote(c, s->network)));
	ACCEPT(c, s, nft_match_is(link, nft_value_name(t.link[s->v6])));
	ACCEPT(c, s, remote(c, s->subnet),
	       nft_match_not(nft_match_is(link, nft_value_name(in->uplink->name))));
	ACCEPT(c, s, nft_match_is(link, nft_value_name("lo")));
	for (size_t i = 0; i < in->leak_guard->n_gaps; i++) {
		if (ip_is_v4(&in->leak_guard->gaps[i].ip) != s->v6)
			ACCEPT(c, s, remote(c, &in->leak_guard->gaps[i]));
	}
	if (s->nodes)
		ACCEPT(c, s, remote_in(s, c, s->nodes, cidr_max_len(s->network)));
}

static void drop_leased(const struct side *s, struct nft_chain *c)
{
	add_drop(s, c, remote(c, s->subnet));
	for (unsigned len = 0; len < LEAK_GUARD_LENGTHS; len++) {
		if (s->subnets[len])
			add_drop(s, c, remote_in(s, c, s->subnets[len], len));
	}
}

/* Accepts replies to the client of a NodePort or host port. They leave with the node's address. */
static void accept_replies(const struct side *s, struct nft_chain *c)
{
	ACCEPT(c, s, nft_match_not(nft_match_bits(NFT_FIELD_CT_STATUS, 0, CT_DNAT)),
	       nft_match_is(NFT_FIELD_CT_DIRECTION, nft_value_byte(CT_REPLY)));
}

static void want_filters(const struct side *s)
{
	struct nft_chain *c;

	c = add_chain(s, leak_guard_chain_names[LEAK_GUARD_IN], FW_HOOK_PREROUTING, PRIORITY_RAW);
	add_exemptions(s, c);
	drop_leased(s, c);

	c = add_chain(s, leak_guard_chain_names[LEAK_GUARD_OUT], FW_HOOK_POSTROUTING,
		      PRIORITY_FILTER);
	add_exemptions(s, c);
	drop_leased(s, c);
	accept_replies(s, c);
	add_drop(s, c, nft_match_saddr(s->subnet));

	c = add_chain(s, leak_guard_chain_names[LEAK_GUARD_ROUTED], FW_HOOK_FORWARD,
		      PRIORITY_FILTER);
	add_exemptions(s, c);
	accept_replies(s, c);
	add_drop(s, c, nft_match_daddr(s->network));
}

/* Masquerades packets from pods to nodes whose address lies in the pod network. flannel's rules do
 * not masquerade these packets, so the other node's leak guard would drop them. */
static void want_masquerade(const struct side *s)
{
	const struct planner_conf *conf = s->in->conf;
	const struct nft_rule masquerade = {
		NFT_MATCHES(nft_match_saddr(s->subnet),
			    NFT_MATCH_IN(NODES, NFT_FIELD_DADDR(s->v6))),
		.action = conf->masq_fully_random ? NFT_DO_MASQUERADE_RANDOM : NFT_DO_MASQUERADE};
	struct nft_chain *c = add_chain(s, "to_nodes", FW_HOOK_POSTROUTING, PRIORITY_SNAT);

	c->type = NFT_CHAIN_NAT;
	nft_chain_add(c, s->a, &masquerade);
}

static void want_routes(const struct side *s)
{
	const struct want_input *in = s->in;
	struct route *route;
	size_t n = 0;

	for (size_t i = 0; i < in->n_peers; i++)
		n += is_sealed(in, &in->peers[i], s->v6);
	route = netstate_append(s->ret, OBJECT_ROUTE, n, s->a);
	for (size_t i = 0; i < in->n_peers; i++) {
		if (is_sealed(in, &in->peers[i], s->v6))
			*route++ = (struct route){.dst = in->peers[i].lease.half[s->v6].subnet,
						  .type = ROUTE_UNREACHABLE,
						  .proto = ROUTE_PROTO_LODEN,
						  .metric = METRIC};
	}
}

void leak_guard_want(const struct want_input *in, struct arena *a, struct netstate *ret)
{
	if (!is_wanted(in))
		return;
	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		struct side s = {
			.in = in,
			.table = {.family = v6 ? FW_IP6 : FW_IP, .role = NFT_ROLE_LEAK_GUARD},
			.network = &in->net->network[v6],
			.subnet = &in->own->half[v6].subnet,
			.v6 = v6,
			.a = a,
			.ret = ret,
		};

		if (!in->net->enabled[v6])
			continue;
		if (in->conf->no_nf_tables) {
			want_routes(&s);
			continue;
		}
		names_table(in->conf, s.table.role, s.table.name);
		*(struct nft_table *)netstate_append(ret, OBJECT_NFT_TABLE, 1, a) = s.table;
		want_sets(&s);
		want_filters(&s);
		if (s.nodes && in->conf->masq[v6])
			want_masquerade(&s);
	}
}

bool leak_guard_needs(const struct object *o)
{
	const struct nft_table *table = object_nft_table(o);

	if (o->kind == OBJECT_ROUTE)
		return o->route->metric == METRIC;
	return table && table->role == NFT_ROLE_LEAK_GUARD;
}
