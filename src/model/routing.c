/* SPDX-License-Identifier: Apache-2.0 */
#include "model/routing.h"

#include <string.h>

#include "model/netstate.h"

/* The range of routing tables that NetworkManager's nm-cloud-setup uses. */
#define CLOUD_FIRST 30200
#define CLOUD_LAST  30799

#define PROTO_KERNEL	 2 /* linux/rtnetlink.h: the route of an interface's address */
/* The priority that a fix gives to an exemption rule, if the priority of the offending rule is
 * unknown. */
#define GUESSED_PRIORITY 10

static bool is_for_node(const struct routed_packet *p)
{
	return ip_eq(&p->to, &p->peer);
}

static bool is_tailscale(const struct route_lookup *r)
{
	return route_lookup_is_policy_routed(r) && text_begins(r->dev, "tailscale");
}

static bool is_inside_subnet(const struct routed_packet *p, const struct cidr *dst)
{
	return cidr_is_set(&p->subnet) && dst->len > p->subnet.len;
}

/* Returns whether somebody has added a route for a part of the pod's subnet, and the node does not
 * need that route to reach its peer. Only such a route may be deleted. */
static bool hides_pods(const struct routed_packet *p)
{
	const struct main_route *m = &p->route.main;

	return is_inside_subnet(p, &m->dst) && !cidr_contains(&m->dst, &p->peer) &&
	       m->protocol != PROTO_KERNEL && m->protocol != ROUTE_PROTO_LODEN;
}

enum fault routing_blame(const struct routed_packet *p)
{
	const struct route_lookup *r = &p->route;

	if (is_tailscale(r))
		return FAULT_TAILSCALE_TAKES_PACKETS;
	if (r->table >= CLOUD_FIRST && r->table <= CLOUD_LAST)
		return FAULT_CLOUD_SETUP_TAKES_PACKETS;
	if (r->has_rule || route_lookup_is_policy_routed(r))
		return FAULT_IP_RULE;
	if (r->none)
		return r->main.rejects && hides_pods(p) ? FAULT_ROUTE_REJECTS_PODS
							: FAULT_REJECT_ROUTE;
	return hides_pods(p) ? FAULT_ROUTE_HIDES_PODS : FAULT_ROUTE_CONFLICT;
}

static bool is_rejected(const struct routed_packet *p)
{
	const struct main_route *m = &p->route.main;
	/* A wider route, such as the leak guard's, matches only while Loden's route is missing. */
	const bool is_fallback =
		cidr_is_set(&p->subnet) && m->rejects && !is_inside_subnet(p, &m->dst);

	return p->route.has_rule || (route_lookup_reject_type(&p->route) && !is_fallback);
}

/* Returns whether another table takes the packets for an on-link node. Other cases may be intended:
 * the main table may use a second NIC, a tunnel may lead to a node behind a router, and a VPN may
 * encrypt the traffic between nodes. Tailscale encrypts only traffic to its own addresses. */
static bool is_node_diverted(const struct routed_packet *p)
{
	const struct route_lookup *r = &p->route;
	const bool may_be_underlay = r->tunnel && !is_tailscale(r) && !p->is_lost;

	return route_lookup_is_policy_routed(r) && r->main.on_link && !may_be_underlay;
}

static bool is_pod_diverted(const struct routed_packet *p)
{
	const struct route_lookup *r = &p->route;
	const bool leads_to_peer = ip_is_set(&p->peer) && ip_eq(&r->via, &p->peer);

	return !leads_to_peer && (route_lookup_is_policy_routed(r) || is_inside_subnet(p, &r->dst));
}

static bool is_diverted(const struct routed_packet *p)
{
	if (!p->route.dev[0] || p->route.local || p->is_link_expected)
		return false;
	return is_for_node(p) ? is_node_diverted(p) : is_pod_diverted(p);
}

enum fault routing_fault(const struct routed_packet *p)
{
	return (p->route.none ? is_rejected(p) : is_diverted(p)) ? routing_blame(p) : FAULT_NONE;
}

/* Returns the destinations to exempt from a rule. That is the whole pod network or node network
 * where possible, because the other pods or nodes in that network have the same problem. */
static const char *exempt_network(const struct routed_packet *p, char buf[CIDR_STRLEN])
{
	if (cidr_is_set(&p->network))
		return cidr_format(&p->network, buf);
	if (is_for_node(p) && p->route.main.on_link)
		return cidr_format(&p->route.main.dst, buf);
	return ip_format(&p->to, buf);
}

/* Returns which lines of the fix apply (model/faults/routing.def). */
static const char *fix_kind(const struct route_lookup *r)
{
	if (r->tunnel && !is_tailscale(r))
		return "tunnel";
	return r->has_rule && !r->rule_priority ? "first-rule" : "commands";
}

void routing_fill(const struct routed_packet *p, struct template_values *ret)
{
	const struct route_lookup *r = &p->route;
	const char *kind = fix_kind(r);
	char buf[CIDR_STRLEN];

	template_set(ret, "fix", kind);
	if (strcmp(kind, "commands") == 0)
		template_set(ret, "family", ip_is_v4(&p->to) ? "4" : "6");
	template_set(ret, "to", ip_format(&p->to, buf));
	template_set(ret, "network", exempt_network(p, buf));
	template_set(ret, "priority",
		     FACT_NAME("%u", r->has_rule ? r->rule_priority - 1 : GUESSED_PRIORITY));
	template_set(ret, "link", r->dev);
	template_set(ret, "type", route_lookup_reject_type(r) ?: "");
	template_set(ret, "prefix",
		     r->none ? cidr_format(&r->main.dst, buf) : route_lookup_label(r, buf));
	template_set(ret, "proto", FACT_NAME("%u", r->main.protocol));
}
