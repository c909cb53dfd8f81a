/* SPDX-License-Identifier: Apache-2.0 */
#include "core/reconcile/adopt.h"

#include <stdlib.h>

#include "core/netpol/netpol.h"

/* Route protocols from linux/rtnetlink.h. The kernel creates such routes for an address, or after a
 * router advertisement. */
#define RTPROT_KERNEL 2
#define RTPROT_RA     9

static bool covers(const struct cidr *network, const struct cidr *c)
{
	return cidr_is_set(network) && cidr_covers(network, c);
}

static bool in_network(const struct adopt *rule, const struct cidr *c)
{
	return covers(&rule->network[!ip_is_v4(&c->ip)], c);
}

static int by_subnet(const void *a, const void *b)
{
	return cidr_cmp(a, b);
}

void adopt_leak_guard(struct adopt *rule, const struct peer *peers, size_t n, struct arena *a)
{
	rule->n_sealed = 0;
	if (!n)
		return;
	rule->sealed = arena_array(a, struct cidr, IPV__COUNT * n);
	for (size_t i = 0; i < IPV__COUNT * n; i++) {
		const struct peer *p = &peers[i / IPV__COUNT];

		if (p->state[i % IPV__COUNT] == PEER_OK)
			rule->sealed[rule->n_sealed++] = p->lease.half[i % IPV__COUNT].subnet;
	}
	qsort(rule->sealed, rule->n_sealed, sizeof(*rule->sealed), by_subnet);
}

static bool is_sealed(const struct adopt *rule, const struct cidr *dst)
{
	return rule->n_sealed &&
	       bsearch(dst, rule->sealed, rule->n_sealed, sizeof(*dst), by_subnet);
}

static bool link_may_go(const struct adopt *rule, const struct link *l)
{
	if (l->dev == DEV_SPARE)
		return !l->has_ports;
	if (dev_is_overlay(l->dev))
		return rule->uninstall || dev_is_second(l->dev);
	return l->dev == DEV_BRIDGE && rule->uninstall_bridge;
}

static bool addr_may_go(const struct adopt *rule, const struct addr *a)
{
	struct cidr host = cidr_host(&a->cidr.ip);

	if (dev_is_overlay(a->dev))
		return ip_is_v4(&a->cidr.ip) || !ip_is_link_local(&a->cidr.ip);
	if (a->dev == DEV_BRIDGE)
		return in_network(rule, &host);
	return a->dev == DEV_LOOP && cidr_eq(&a->cidr, &host) &&
	       ip_eq(&host.ip, &rule->loop_address[!ip_is_v4(&host.ip)]);
}

static bool is_left_by_flannel(const struct adopt *rule, const struct route *r)
{
	return r->proto == ROUTE_PROTO_FLANNEL && ip_is_set(&r->via) && in_network(rule, &r->dst) &&
	       r->dst.len == rule->flannel_subnet_len[!ip_is_v4(&r->dst.ip)];
}

static bool route_may_go(const struct adopt *rule, const struct route *r)
{
	if (r->proto == RTPROT_KERNEL || r->proto == RTPROT_RA)
		return false;
	if (r->type == ROUTE_UNICAST && is_sealed(rule, &r->dst))
		return true;
	if (is_left_by_flannel(rule, r))
		return true;
	if (dev_is_overlay(r->dev))
		return r->proto == ROUTE_PROTO_LODEN || in_network(rule, &r->dst);
	if (r->type == ROUTE_UNREACHABLE && r->proto == ROUTE_PROTO_LODEN &&
	    cidr_eq(&r->dst, &rule->earlier[!ip_is_v4(&r->dst.ip)]))
		return true; /* the leak guard's route for the previous Network */
	/* On a foreign link, only the protocol number shows that a route is ours. Another Loden
	 * instance uses the same number, but another Network. */
	return r->proto == ROUTE_PROTO_LODEN && in_network(rule, &r->dst);
}

static bool neigh_may_go(const struct adopt *rule, const struct neigh *n)
{
	const struct cidr host = cidr_host(&n->ip);
	const bool v6 = !ip_is_v4(&n->ip);

	if (n->dev == DEV_BRIDGE)
		return n->ours;
	if (!dev_is_overlay(n->dev) || !n->permanent)
		return false;
	if (v6 && ip_is_link_local(&n->ip))
		return true;
	return in_network(rule, &host) || covers(&rule->earlier[v6], &host);
}

static bool wg_peer_may_go(const struct wg_peer *p)
{
	return cidr_is_set(&p->allowed[IPV4]) || cidr_is_set(&p->allowed[IPV6]) ||
	       (!p->more_allowed && !cidr_is_set(&p->relays));
}

static bool table_may_go(const struct adopt *rule, const struct nft_table *t)
{
	if (t->role != NFT_ROLE_OTHERS)
		return true;
	if (t->nats && !rule->masquerades)
		return false;
	if (t->filters && !rule->accepts)
		return false;
	return rule->masquerades || rule->accepts;
}

static bool fw_chain_may_go(const struct adopt *rule, const struct fw_chain *c)
{
	const struct fw_flannel_chain *f = fw_flannel_chain(c->table, c->chain);

	switch (c->owner) {
	case FW_OWNER_IPTABLES:
		return (c->n_ours > 0 || c->ours_extra) && !c->table_owned;
	case FW_OWNER_FLANNEL:
		return f && (f->masquerades ? rule->masquerades : rule->accepts);
	case FW_OWNER_NATIVE:
	case FW_OWNER_LEGACY:
	case FW_OWNER__COUNT:
		break;
	}
	return false;
}

bool adopt_is_flannel_firewall(const struct object *have)
{
	if (have->kind == OBJECT_NFT_TABLE)
		return have->nft_table->role == NFT_ROLE_OTHERS;
	return have->kind == OBJECT_FW_CHAIN &&
	       (have->fw_chain->owner == FW_OWNER_FLANNEL ||
		(have->fw_chain->owner == FW_OWNER_LEGACY &&
		 fw_flannel_chain(have->fw_chain->table, have->fw_chain->chain)));
}

/* Returns whether the object belongs to policies, or is a route that may make the lease source
 * unreachable. Such routes include those to all of Network, which Loden 0.3.0 and flanneld leave
 * behind. */
static bool is_urgent(const struct adopt *rule, const struct object *have)
{
	const struct cidr *dst;

	if (have->kind != OBJECT_ROUTE)
		return netpol_has(have);
	dst = &have->route->dst;
	return cidr_eq(dst, &rule->network[!ip_is_v4(&dst->ip)]) ||
	       cidr_contains(dst, &rule->source);
}

bool adopt_may_delete_fdb(const struct fdb *have)
{
	return dev_is_overlay(have->dev) && have->permanent;
}

bool adopt_may_delete(const struct adopt *rule, const struct object *have)
{
	if (rule->only_urgent && !is_urgent(rule, have))
		return false;
	if (hostports_has(have))
		return hostports_may_delete(rule->hostports, have);
	if (netpol_has(have) ? rule->keeps_policies : rule->hold[object_family(have)])
		return false;
	switch (have->kind) {
	case OBJECT_LINK:
		return link_may_go(rule, have->link);
	case OBJECT_SYSCTL:
	case OBJECT_PORT:
		return false;
	case OBJECT_ADDR:
		return addr_may_go(rule, have->addr);
	case OBJECT_NEIGH:
		return neigh_may_go(rule, have->neigh);
	case OBJECT_FDB:
		return adopt_may_delete_fdb(have->fdb);
	case OBJECT_WG_PEER:
		return wg_peer_may_go(have->wg_peer);
	case OBJECT_ROUTE:
		return route_may_go(rule, have->route);
	case OBJECT_NFT_TABLE:
		return table_may_go(rule, have->nft_table);
	case OBJECT_LIVENESS_ROUTE:
	case OBJECT_NFT_SET:
	case OBJECT_NFT_ELEMENT:
	case OBJECT_NFT_CHAIN:
		return true;
	case OBJECT_FW_CHAIN:
		return fw_chain_may_go(rule, have->fw_chain);
	case OBJECT_ENVFILE:
		return rule->uninstall && have->envfile->text[0];
	case OBJECT__COUNT:
		break;
	}
	return false;
}
