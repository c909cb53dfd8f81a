/* SPDX-License-Identifier: Apache-2.0 */
#include "core/want/border_layout.h"

#include <string.h>

#include "core/want/input.h"

/* ---- leases ---- */

bool border_layout_has_subnet(const struct want_input *in, const struct peer *p, bool v6)
{
	const struct cidr *subnet = &p->lease.half[v6].subnet, *own = &in->own->half[v6].subnet;

	if (p->state[v6] == PEER_OK)
		return true;
	return cidr_is_set(subnet) && cidr_covers(&in->net->network[v6], subnet) &&
	       subnet->len >= own->len && !cidr_overlaps(subnet, own) &&
	       !cidr_contains(subnet, &in->uplink->ip[v6]);
}

/* Returns whether the peer's public address lies in the pod network, and so must be exempt from the
 * rules. An address in a pod subnet is never exempt, because a node can publish any address. */
static bool is_node_in_network(const struct want_input *in, const struct peer *p, bool v6)
{
	const struct ip *ip = &p->lease.half[v6].public_ip;
	const bool is_of_pod = p->in_pods >> v6 & 1 || cidr_contains(&in->own->half[v6].subnet, ip);

	return p->state[v6] != PEER_OURS && !is_of_pod && cidr_contains(&in->net->network[v6], ip);
}

static void survey_leases(const struct want_input *in, bool v6, struct border_layout *layout)
{
	if (!in->net->enabled[v6])
		return;
	layout->lengths[v6][in->own->half[v6].subnet.len] = true;
	for (const struct peer *p = in->peers; p < in->peers + in->n_peers; p++) {
		if (border_layout_has_subnet(in, p, v6))
			layout->lengths[v6][p->lease.half[v6].subnet.len] = true;
		layout->has_nodes[v6] |= is_node_in_network(in, p, v6);
	}
}

/* ---- gaps ---- */

static void add_gap(struct border_layout *layout, struct cidr gap)
{
	for (size_t i = 0; i < layout->n_gaps; i++) {
		if (cidr_covers(&layout->gaps[i], &gap))
			return;
	}
	if (layout->n_gaps < LIMIT_BORDER_GAPS)
		layout->gaps[layout->n_gaps++] = gap;
	else
		layout->n_left_out++;
}

static bool overlaps_lease(const struct cidr *dst, const struct lease *l)
{
	const struct cidr *subnet = &l->half[!ip_is_v4(&dst->ip)].subnet;

	return cidr_is_set(subnet) && cidr_overlaps(subnet, dst);
}

static bool has_pods(const struct want_input *in, const struct cidr *dst)
{
	bool found = overlaps_lease(dst, in->own);

	for (size_t i = 0; i < in->n_peers && !found; i++)
		found = overlaps_lease(dst, &in->peers[i].lease);
	return found;
}

static void find_gaps(const struct want_input *in, const struct host *host,
		      struct border_layout *layout)
{
	for (const struct host_inner *r = host->inner; r < host->inner + host->n_inner; r++) {
		const struct cidr *own = &in->own->half[!ip_is_v4(&r->dst.ip)].subnet;

		if (cidr_is_set(own) && cidr_covers(own, &r->dst))
			continue;
		if (r->connected || !has_pods(in, &r->dst))
			add_gap(layout, r->dst);
	}
}

static void add_servers(const struct want_input *in, const struct ip servers[BORDER_SERVERS],
			struct border_layout *layout)
{
	for (const struct ip *ip = servers; ip < servers + BORDER_SERVERS; ip++) {
		const struct cidr server = cidr_host(ip),
				  *network = &in->net->network[!ip_is_v4(ip)];

		if (ip_is_set(ip) && cidr_is_set(network) && cidr_contains(network, ip) &&
		    !has_pods(in, &server))
			add_gap(layout, server);
	}
}

/* ---- interfaces ---- */

static bool has_link(const struct border_links *links, const char *name)
{
	for (size_t i = 0; i < links->n; i++) {
		if (strcmp(links->names[i], name) == 0)
			return true;
	}
	return false;
}

static void add_link(struct border_links *links, const char *name)
{
	if (name[0] && links->n < LIMIT_BORDER_LINKS && !has_link(links, name))
		text_copy(links->names[links->n++], LINK_NAME_SIZE, name);
}

/* Returns whether this address shows that its interface leads to other hosts. A veth of a pod, also
 * one of another pod network, has no network around its address. */
static bool leads_to_hosts(const struct host_addr *a)
{
	if (a->is_closed)
		return false;
	if (!a->on_veth && !a->on_bridge)
		return true;
	return !ip_is_link_local(&a->cidr.ip) && a->cidr.len < cidr_max_len(&a->cidr);
}

static void find_links(const struct want_input *in, const struct host *host,
		       struct border_layout *layout)
{
	const struct host_addr *end = host->addrs + host->n;
	struct border_links inside = {0};

	/* Containers with addresses of this node's subnet may be behind a bridge or a veth of
	 * another program. */
	for (const struct host_addr *a = host->addrs; a < end; a++) {
		const struct cidr *own = &in->own->half[!ip_is_v4(&a->cidr.ip)].subnet;
		const char *name = host->links[a->link];
		const bool is_uplink = strcmp(name, in->uplink->name) == 0;
		const bool may_have_containers = a->on_bridge || (a->on_veth && !is_uplink);

		if ((may_have_containers && cidr_is_set(own) && cidr_contains(own, &a->cidr.ip)) ||
		    (a->is_closed && is_uplink))
			add_link(&inside, name);
	}
	if (!has_link(&inside, in->uplink->name))
		add_link(&layout->outside, in->uplink->name);
	for (const struct host_addr *a = host->addrs; a < end; a++) {
		if (leads_to_hosts(a) && !has_link(&inside, host->links[a->link]))
			add_link(&layout->outside, host->links[a->link]);
	}
	add_link(&layout->exits, in->uplink->name);
	for (size_t i = 0; i < host->n_outer; i++)
		add_link(&layout->exits, host->outer[i]);
	memcpy(layout->is_on_link, host->is_on_link, sizeof(layout->is_on_link));
}

/* ---- the layout ---- */

#define SAME_FIELD(a, b, field) (memcmp(&(a)->field, &(b)->field, sizeof((a)->field)) == 0)

static bool layout_eq(const struct border_layout *a, const struct border_layout *b)
{
	if (a->n_gaps != b->n_gaps || !a->n_left_out != !b->n_left_out ||
	    a->is_direct != b->is_direct)
		return false;
	for (size_t i = 0; i < a->n_gaps; i++) {
		if (!cidr_eq(&a->gaps[i], &b->gaps[i]))
			return false;
	}
	return SAME_FIELD(a, b, lengths) && SAME_FIELD(a, b, has_nodes) &&
	       SAME_FIELD(a, b, is_on_link) && SAME_FIELD(a, b, outside) && SAME_FIELD(a, b, exits);
}

bool border_layout_update(const struct want_input *in, const struct host *host,
			  const struct ip *source, const struct ip servers[BORDER_SERVERS],
			  struct border_layout *layout)
{
	const struct border_layout old = *layout;
	const struct transport t = backend_transport(in->net);

	*layout = (struct border_layout){0};
	if (in->own && (in->conf->vxlan_guard || t.encrypted)) {
		layout->is_direct = in->is_direct;
		if (ip_is_set(source))
			add_gap(layout, cidr_host(source));
		add_servers(in, servers, layout);
		find_gaps(in, host, layout);
		find_links(in, host, layout);
		survey_leases(in, IPV4, layout);
		survey_leases(in, IPV6, layout);
	}
	return !layout_eq(&old, layout);
}

/* ---- sets ---- */

static const struct nft_set *add_set(const struct nft_table *table, const char *name,
				     struct arena *a, struct netstate *ret)
{
	struct nft_set *set = arena_new(a, struct nft_set);

	*set = (struct nft_set){
		*table, name, {table->family == FW_IP6 ? NFT_TYPE_IP6 : NFT_TYPE_IP4}};
	*(struct nft_set *)netstate_append(ret, OBJECT_NFT_SET, 1, a) = *set;
	return set;
}

static struct nft_element element(const struct nft_set *set, const struct ip *ip, struct arena *a)
{
	const struct nft_value value = nft_value_ip(ip);

	return nft_element_make(set, &value, "", a);
}

void border_layout_want_sets(const struct want_input *in, const struct nft_table *table,
			     bool with_subnets, struct arena *a, struct netstate *ret,
			     struct border_sets *ret_sets)
{
	const bool v6 = table->family == FW_IP6;
	const struct peer *end = in->peers + in->n_peers;
	struct border_sets sets = {0};
	struct nft_element *e;
	size_t n = 0;

	for (unsigned len = 0; with_subnets && len < BORDER_LENGTHS; len++) {
		if (in->border->lengths[v6][len])
			sets.subnets[len] =
				add_set(table, arena_printf(a, "subnets%u", len), a, ret);
	}
	if (in->border->has_nodes[v6])
		sets.nodes = add_set(table, "nodes", a, ret);
	for (const struct peer *p = in->peers; p < end; p++) {
		n += with_subnets && border_layout_has_subnet(in, p, v6);
		n += is_node_in_network(in, p, v6);
	}
	e = netstate_append(ret, OBJECT_NFT_ELEMENT, n, a);
	for (const struct peer *p = in->peers; p < end; p++) {
		const struct lease_half *half = &p->lease.half[v6];

		if (with_subnets && border_layout_has_subnet(in, p, v6))
			*e++ = element(sets.subnets[half->subnet.len], &half->subnet.ip, a);
		if (is_node_in_network(in, p, v6))
			*e++ = element(sets.nodes, &half->public_ip, a);
	}
	*ret_sets = sets;
}

struct nft_match border_layout_match(bool source, const struct cidr *net)
{
	return source ? nft_match_saddr(net) : nft_match_daddr(net);
}

struct nft_match border_layout_match_set(bool source, const struct cidr *network,
					 const struct nft_set *set, unsigned len)
{
	const struct nft_match prefix =
		border_layout_match(source, &(struct cidr){network->ip, (uint8_t)len});
	struct nft_match m = NFT_MATCH_IN(set->name, prefix.key[0]);

	m.other = prefix.other;
	return m;
}
