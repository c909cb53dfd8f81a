/* SPDX-License-Identifier: Apache-2.0 */
#include "core/netpol/own.h"

#include <string.h>

void own_fini(struct own *own)
{
	arena_fini(&own->arena);
	index_fini(&own->by_address);
	*own = (struct own){0};
}

const struct own_pod *own_at(const struct own *own, const struct ip *ip)
{
	size_t i;

	for (struct index_walk w = index_walk(&own->by_address, store_hash_ip(ip));
	     index_next(&w, &i);) {
		if (ip_eq(&own->v[i].ip[!ip_is_v4(ip)], ip))
			return &own->v[i];
	}
	return NULL;
}

static bool is_ours(const struct own *own, const struct ip *ip)
{
	const struct cidr *subnet = &own->subnet[!ip_is_v4(ip)];

	return ip_is_set(ip) && cidr_is_set(subnet) && cidr_contains(subnet, ip);
}

const struct netpol_item *own_item_at(const struct own *own, const struct ip *ip)
{
	const struct own_pod *pod = own_at(own, ip);
	const struct netpol_item *item;

	if (pod || is_ours(own, ip))
		return pod ? pod->pod.item : NULL;
	item = store_pod_at(own->store, ip);
	return item && item->kind == NETPOL_POD ? item : NULL;
}

/* It gets those addresses that no other pod has yet. */
static struct own_pod *add(struct own *own, const struct judge_policies *all,
			   const struct netpol_item *item, const struct ip ip[IPV__COUNT])
{
	struct own_pod *pod = &own->v[own->n];

	pod->pod = judge_pod(all, item, &own->arena);
	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		if (!is_ours(own, &ip[v6]) || own_at(own, &ip[v6]))
			continue;
		pod->ip[v6] = ip[v6];
		index_add(&own->by_address, store_hash_ip(&ip[v6]), own->n);
	}
	own->n++;
	return pod;
}

static bool has_link(const struct own_input *in, uint64_t id)
{
	for (size_t i = 0; i < in->n_ports; i++) {
		if (in->ports[i].owner == id)
			return true;
	}
	return false;
}

void own_pod_attach(struct own_pod *p, const struct port *port)
{
	p->ifindex = port->ifindex;
	memcpy(p->port_name, port->name, sizeof(p->port_name));
}

void own_build(struct own *own, const struct own_input *in)
{
	const struct netpol_item *item;
	struct judge_policies all;

	own_fini(own);
	own->store = in->store;
	own->all_links = in->all_links;
	memcpy(own->subnet, in->subnet, sizeof(own->subnet));
	own->v = arena_array(&own->arena, struct own_pod,
			     in->n_ports + in->store->n_of[NETPOL_OWN_POD]);
	all = judge_policies(in->store, &own->arena);
	/* The newest link first: an old one may have lost its address. */
	for (size_t i = in->n_ports; i-- > 0;) {
		const struct port *port = &in->ports[i];

		if (!port->owner)
			continue;
		item = store_find(in->store, port->owner);
		item = item ? item : store_find(in->left, port->owner);
		own_pod_attach(add(own, &all, item, port->ip), port);
	}
	for (size_t at = 0; (item = store_next(in->store, NETPOL_BIT(NETPOL_OWN_POD), &at));) {
		struct ip ip[IPV__COUNT] = {0};

		for (int v6 = 0; v6 < IPV__COUNT; v6++) {
			if (ip_is_set(&item->ip[v6]) &&
			    store_pod_at(in->store, &item->ip[v6]) == item)
				ip[v6] = item->ip[v6];
		}
		if (!has_link(in, item->id))
			add(own, &all, item, ip);
	}
	for (struct own_pod *p = own->v; p < own->v + own->n; p++) {
		item = p->pod.item;
		p->routes = item && item->routes &&
			    text_has_line(in->routers, item->profile->namespace,
					  strlen(item->profile->namespace));
	}
}

static bool rule_needs_pods(const struct netpol_rule *r, enum netpol_direction d)
{
	bool needs = false;

	for (size_t i = 0; i < r->n_peers; i++)
		needs |= r->peers[i].pods != NULL;
	for (size_t i = 0; d == NETPOL_OUT && i < r->n_ports; i++)
		needs |= r->ports[i].name != NULL;
	return needs;
}

static bool policy_needs_pods(const struct netpol_policy *p)
{
	for (enum netpol_direction d = 0; d < NETPOL_DIRECTION__COUNT; d++) {
		for (size_t i = 0; i < p->of[d].n; i++) {
			if (rule_needs_pods(&p->of[d].rules[i], d))
				return true;
		}
	}
	return false;
}

bool own_needs_pods(const struct own *own)
{
	for (size_t i = 0; i < own->n; i++) {
		for (size_t k = 0; k < own->v[i].pod.n_policies; k++) {
			if (policy_needs_pods(own->v[i].pod.policies[k]->policy))
				return true;
		}
	}
	return false;
}

struct own_verdict own_judge(const struct own *own, const struct netpol_flow *flow)
{
	static const enum netpol_direction order[] = {NETPOL_OUT, NETPOL_IN};

	for (size_t i = 0; i < ARRAY_SIZE(order); i++) {
		const enum netpol_direction d = order[i];
		const struct ip *other = d == NETPOL_OUT ? &flow->to : &flow->from;
		struct own_verdict v = {true, d,
					own_at(own, d == NETPOL_OUT ? &flow->from : &flow->to)};
		struct judge_peer peer;

		if (!v.pod || !v.pod->pod.isolated[d])
			continue;
		peer = judge_peer(own->store, other, own_item_at(own, other));
		v.reason = judge_flow(&v.pod->pod, d, &peer, flow);
		if (judge_denies(&v.reason))
			return v;
	}
	return (struct own_verdict){0};
}

bool own_is_answer(const struct own *own, const struct netpol_flow *flow, uint16_t from_port)
{
	return from_port < NETPOL_CLIENT_PORTS && flow->port >= NETPOL_CLIENT_PORTS &&
	       own_at(own, &flow->from) && own_at(own, &flow->to);
}
