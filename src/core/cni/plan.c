/* SPDX-License-Identifier: Apache-2.0 */
#include "core/cni/plan.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "base/hash.h"

const char *const cni_op_names[] = {
	[CNI_OP_BRIDGE_ADD] = "bridge.add",
	[CNI_OP_BRIDGE_SET] = "bridge.set",
	[CNI_OP_ADDR_DEL] = "addr.del",
	[CNI_OP_ADDR_ADD] = "addr.add",
	[CNI_OP_SYSCTL] = "sysctl",
	[CNI_OP_VETH] = "veth.add",
	[CNI_OP_PORT] = "port.set",
	[CNI_OP_GATEWAY] = "gateway.add",
	[CNI_OP_VLAN_DEL] = "vlan.del",
	[CNI_OP_VLAN_ADD] = "vlan.add",
	[CNI_OP_MAC_CHECK] = "mac.check",
	[CNI_OP_ARP_NOTIFY] = "arp_notify",
	[CNI_OP_UP] = "link.up",
	[CNI_OP_ROUTE] = "route.add",
};
static_assert(ARRAY_SIZE(cni_op_names) == CNI_OP__COUNT, "a name for each");

static const char *const link_names[] = {
	[CNI_PLAN_BRIDGE] = "bridge",
	[CNI_PLAN_HOST] = "host",
	[CNI_PLAN_POD] = "pod",
	[CNI_PLAN_GATEWAY] = "gateway",
	[CNI_PLAN_GATEWAY_PORT] = "gateway-port",
};
static_assert(ARRAY_SIZE(link_names) == CNI_PLAN_LINK__COUNT, "a name for each");

/* ---- owners ---- */

void cni_plan_veth_name(const struct cni_plan_owner *o, unsigned attempt, char ret[LINK_NAME_SIZE])
{
	uint64_t h = HASH_SEED + attempt;

	h = hash_text(h, o->network);
	h = hash_text(h, o->container_id);
	h = hash_text(h, o->ifname);
	/* NetworkManager ignores links whose name begins with veth. */
	snprintf(ret, LINK_NAME_SIZE, "veth%08x", (unsigned)(h ^ h >> 32));
}

void cni_plan_alias(const struct cni_plan_owner *o, char ret[CNI_PLAN_ALIAS_SIZE])
{
	snprintf(ret, CNI_PLAN_ALIAS_SIZE, "loden:%s/%s/%s", o->network, o->container_id,
		 o->ifname);
}

bool cni_plan_owns(const char *alias, const char *have)
{
	const size_t n = strlen(alias);

	return strncmp(have, alias, n) == 0 && (have[n] == '\0' || have[n] == ' ');
}

bool cni_plan_is_of(const char *network, const char *alias)
{
	const char *mark = "loden:";
	const size_t n = strlen(network);

	return strncmp(alias, mark, strlen(mark)) == 0 &&
	       strncmp(alias + strlen(mark), network, n) == 0 && alias[strlen(mark) + n] == '/';
}

struct mac cni_plan_mark_mac(const char *network, const char *name, struct mac mac)
{
	const uint64_t h = hash_text(hash_text(HASH_SEED, network), name);

	for (size_t i = 2; i < sizeof(mac.b); i++)
		mac.b[i] = (uint8_t)(h >> 8 * i);
	return mac;
}

/* ---- planning ---- */

#define SCOPE_LINK 253 /* linux/rtnetlink.h: RT_SCOPE_LINK */

void cni_plan_begin(struct cni_plan *p, struct arena *a, const struct cni_result *ipam,
		    size_t n_ifaces, const char *sandbox)
{
	static const struct cni_result none;
	struct cni_result *r = &p->result;

	if (!ipam)
		ipam = &none;
	*p = (struct cni_plan){.a = a};
	r->ifaces = arena_array(a, struct cni_iface, n_ifaces + 1);
	r->n_ifaces = n_ifaces;
	r->ifaces[n_ifaces - 1].sandbox = sandbox;
	r->ips = arena_array(a, struct cni_ip, ipam->n_ips);
	r->n_ips = ipam->n_ips;
	r->routes = arena_array(a, struct cni_route, ipam->n_routes + 2);
	r->n_routes = ipam->n_routes;
	r->dns = ipam->dns;
	for (size_t i = 0; i < r->n_ips; i++) {
		r->ips[i] = ipam->ips[i];
		r->ips[i].iface = (int32_t)n_ifaces - 1;
		p->v4 |= ip_is_v4(&r->ips[i].address.ip);
		p->v6 |= !ip_is_v4(&r->ips[i].address.ip);
	}
	for (size_t i = 0; i < r->n_routes; i++)
		r->routes[i] = ipam->routes[i];
}

struct cni_op *cni_plan_add(struct cni_plan *p, enum cni_op_type type, enum cni_plan_link link)
{
	struct cni_op *op;

	p->ops = arena_room(p->a, p->ops, p->n, &p->room, sizeof(*p->ops));
	op = &p->ops[p->n++];
	*op = (struct cni_op){.type = type, .link = link};
	return op;
}

const struct cni_op *cni_plan_find(const struct cni_plan *p, enum cni_op_type type)
{
	for (size_t i = 0; i < p->n; i++) {
		if (p->ops[i].type == type)
			return &p->ops[i];
	}
	return NULL;
}

void cni_plan_sysctl(struct cni_plan *p, enum cni_plan_link link, enum cni_op_must must,
		     const char *value, const char *path, ...)
{
	struct cni_op *op = cni_plan_add(p, CNI_OP_SYSCTL, link);
	va_list args;

	op->must = must;
	op->value = value;
	va_start(args, path);
	vsnprintf(op->path, sizeof(op->path), path, args);
	va_end(args);
}

void cni_plan_forwarding(struct cni_plan *p, enum cni_plan_link link)
{
	if (p->v4)
		cni_plan_sysctl(p, link, CNI_OP_MUST, "1", "net/ipv4/ip_forward");
	if (p->v6)
		cni_plan_sysctl(p, link, CNI_OP_MUST, "1", "net/ipv6/conf/all/forwarding");
}

/* Returns the route's gateway. A route without a gateway uses the first gateway of its family. */
static struct ip route_gateway(const struct cni_result *r, const struct cni_route *route)
{
	if (ip_is_set(&route->gw))
		return route->gw;
	for (size_t i = 0; i < r->n_ips; i++) {
		if (ip_is_set(&r->ips[i].gateway) &&
		    ip_is_v4(&r->ips[i].gateway) == ip_is_v4(&route->dst.ip))
			return r->ips[i].gateway;
	}
	return (struct ip){0};
}

static bool same_route(const struct cni_route *a, const struct cni_route *b)
{
	const struct cidr x = cidr_masked(&a->dst), y = cidr_masked(&b->dst);

	return cidr_eq(&x, &y) && ip_eq(&a->gw, &b->gw) && a->priority == b->priority &&
	       a->has_table == b->has_table && a->table == b->table;
}

/* Returns whether the plan has this route already. The default route can occur twice: from the IPAM
 * plugin without a gateway, and from isDefaultGateway. */
static bool is_planned(const struct cni_plan *plan, const struct cni_route *route)
{
	for (size_t i = 0; i < plan->n; i++) {
		if (plan->ops[i].type == CNI_OP_ROUTE && same_route(&plan->ops[i].route, route))
			return true;
	}
	return false;
}

static void plan_route(struct cni_plan *p, const struct cni_route *route)
{
	if (!is_planned(p, route))
		cni_plan_add(p, CNI_OP_ROUTE, CNI_PLAN_POD)->route = *route;
}

/* Adds an on-link route to a gateway. A gateway is on the link even if the rest of its subnet is
 * not. */
static void plan_gateway(struct cni_plan *p, const struct ip *gw)
{
	const bool v4 = ip_is_v4(gw); /* IPv6 routes have no scope */

	plan_route(p, &(struct cni_route){
			      .dst = cidr_host(gw),
			      .has_scope = v4,
			      .scope = v4 ? SCOPE_LINK : 0,
		      });
}

/* Adds a route to the gateway, and a route through the gateway to the rest of the subnet. */
static void plan_local_routes(struct cni_plan *p, const struct cni_ip *ip)
{
	const struct cidr gateway = cidr_host(&ip->gateway), subnet = cidr_masked(&ip->address);

	plan_gateway(p, &ip->gateway);
	if (!cidr_contains(&gateway, &subnet.ip))
		plan_route(p, &(struct cni_route){.dst = subnet, .gw = ip->gateway});
}

static bool in_subnet(const struct cni_result *r, const struct ip *ip)
{
	for (size_t i = 0; i < r->n_ips; i++) {
		if (cidr_contains(&r->ips[i].address, ip))
			return true;
	}
	return false;
}

static bool is_gateway(const struct cni_result *r, const struct ip *ip)
{
	for (size_t i = 0; i < r->n_ips; i++) {
		if (ip_eq(&r->ips[i].gateway, ip))
			return true;
	}
	return false;
}

bool cni_plan_needs_neighbour(const struct cni_result *r)
{
	for (size_t i = 0; i < r->n_routes; i++) {
		if (in_subnet(r, &r->routes[i].gw) && !is_gateway(r, &r->routes[i].gw))
			return true;
	}
	return false;
}

/* Adds the sysctls that must be set before the link has addresses. */
static void plan_sysctls(struct cni_plan *p, const struct cni_plan_pod *how)
{
	const enum cni_plan_link pod = CNI_PLAN_POD;
	const char *ifname = how->ifname;

	if (how->no_dad)
		cni_plan_sysctl(p, pod, CNI_OP_TRY, "0", "net/ipv6/conf/%s/accept_dad", ifname);
	if (how->dad) {
		cni_plan_sysctl(p, pod, CNI_OP_TRY, "1", "net/ipv6/conf/%s/enhanced_dad", ifname);
		cni_plan_sysctl(p, pod, CNI_OP_TRY, "1", "net/ipv6/conf/%s/accept_dad", ifname);
	}
	/* The pod ignores IPv4 redirects only if both conf/all and its interface turn them off. */
	if (how->no_redirects && p->v4) {
		cni_plan_sysctl(p, pod, CNI_OP_IF_READABLE, "0",
				"net/ipv4/conf/all/accept_redirects");
		cni_plan_sysctl(p, pod, CNI_OP_IF_READABLE, "0",
				"net/ipv4/conf/%s/accept_redirects", ifname);
	}
	if (how->no_redirects && p->v6)
		cni_plan_sysctl(p, pod, CNI_OP_IF_READABLE, "0",
				"net/ipv6/conf/%s/accept_redirects", ifname);
	if (how->ndisc_notify)
		cni_plan_sysctl(p, pod, CNI_OP_TRY, "1", "net/ipv6/conf/%s/ndisc_notify", ifname);
	if (!p->v6)
		return;
	cni_plan_sysctl(p, pod, CNI_OP_IF_READABLE, "0", "net/ipv6/conf/lo/disable_ipv6");
	cni_plan_sysctl(p, pod, CNI_OP_IF_READABLE, "0", "net/ipv6/conf/%s/disable_ipv6", ifname);
	cni_plan_sysctl(p, pod, CNI_OP_MUST, "1", "net/ipv6/conf/%s/keep_addr_on_down", ifname);
}

void cni_plan_pod(struct cni_plan *p, const struct cni_plan_pod *how)
{
	const struct cni_result *r = &p->result;

	plan_sysctls(p, how);
	if (how->arp_notify)
		cni_plan_add(p, CNI_OP_ARP_NOTIFY, CNI_PLAN_POD);
	for (size_t i = 0; i < r->n_ips; i++) {
		struct cni_op *op = cni_plan_add(p, CNI_OP_ADDR_ADD, CNI_PLAN_POD);

		op->cidr = r->ips[i].address;
		op->no_prefix_route = how->via_gateway;
		op->dad = how->dad && !ip_is_v4(&op->cidr.ip);
	}
	cni_plan_add(p, CNI_OP_UP, CNI_PLAN_POD);
	for (size_t i = 0; how->via_gateway && i < r->n_ips; i++)
		plan_local_routes(p, &r->ips[i]);
	for (size_t i = 0; i < r->n_routes; i++) {
		struct cni_route route = r->routes[i];

		route.gw = route_gateway(r, &route);
		if (how->via_gateway && in_subnet(r, &route.gw))
			plan_gateway(p, &route.gw);
		plan_route(p, &route);
	}
}

/* ---- text ---- */

static void format_mac(const struct mac *m, const char *what, struct text *t)
{
	char buf[MAC_STRLEN];

	if (mac_is_set(m))
		text_add(t, " %s %s", what, mac_format(m, buf));
}

static void format_route(const struct cni_route *r, struct text *t)
{
	char dst[CIDR_STRLEN], gw[IP_STRLEN];

	text_add(t, " %s", cidr_is_set(&r->dst) ? cidr_format(&r->dst, dst) : "::/0");
	if (ip_is_set(&r->gw))
		text_add(t, " via %s", ip_format(&r->gw, gw));
	if (r->priority)
		text_add(t, " metric %d", r->priority);
	if (r->has_table)
		text_add(t, " table %d", r->table);
	if (r->has_scope)
		text_add(t, " scope %d", r->scope);
}

void cni_op_format(const struct cni_op *op, struct text *t)
{
	char buf[CIDR_STRLEN];

	text_add(t, "%s", cni_op_names[op->type]);
	if (op->type == CNI_OP_ADDR_ADD || op->type == CNI_OP_ADDR_DEL)
		text_add(t, " %s", cidr_format(&op->cidr, buf));
	if (op->type == CNI_OP_ROUTE)
		format_route(&op->route, t);
	if (op->type == CNI_OP_SYSCTL)
		text_add(t, " %s=%s", op->path, op->value);
	text_add(t, " %s", link_names[op->link]);
	if (op->mtu_bytes)
		text_add(t, " mtu %u", op->mtu_bytes);
	if (op->vlans.first)
		text_add(t, " %u-%u%s", op->vlans.first, op->vlans.last,
			 op->vlans.native ? " native" : "");
	format_mac(&op->mac, "mac", t);
	format_mac(&op->peer_mac, "peer", t);
	text_add(t, "%s%s%s%s%s%s%s", op->promisc ? " promisc" : "", op->hairpin ? " hairpin" : "",
		 op->isolated ? " isolated" : "", op->no_prefix_route ? " noprefixroute" : "",
		 op->dad ? " dad" : "", op->filter_vlans ? " vlans" : "",
		 op->has_vlans ? " vlans" : "");
}
