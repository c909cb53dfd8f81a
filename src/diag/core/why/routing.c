/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/core/why/routing.h"

#include <errno.h>

#include "model/wg_peer.h"

#define TABLE_LOCAL 255

static const char *family_flag(const struct ip *ip)
{
	return ip_is_v4(ip) ? "" : "-6 ";
}

/* ---- ip rules ---- */

static bool selects(const struct routing_rule *r, const struct ip *from, const struct ip *to)
{
	if (cidr_is_set(&r->from) && !cidr_contains(&r->from, from))
		return false;
	return !cidr_is_set(&r->to) || cidr_contains(&r->to, to);
}

/* The rule that selected the route's table; NULL = a default rule. */
static const struct routing_rule *rule_of(const struct walk *w, const struct route_lookup *route)
{
	if (!route->table || route->table == ROUTING_TABLE_MAIN || route->table == TABLE_LOCAL)
		return NULL;
	FOR_EACH(r, w->e.ip_rules)
		if (r->table == route->table && selects(r, &w->q.from, &w->q.to))
			return r;
	return NULL;
}

/* The rule itself stays: this node's default route may depend on it. */
static const char *fix_exempt(struct walk *w, const struct routing_rule *r, const struct ip *to)
{
	const struct network_info *net = evidence_network(&w->e, to);

	if (!r->priority)
		return FMT(w, "ip %srule", family_flag(to));
	return FMT(w,
		   "# unless it is meant for these packets, leave them out of it:\n"
		   "ip %srule add to %s lookup main priority %u",
		   family_flag(to), net->known ? net->name : ADDR(w, *to), r->priority - 1);
}

static enum hop_flow report_rule(struct walk *w, const struct routing_rule *r)
{
	return hop_fault(w, CAUSE_IP_RULE, fix_exempt(w, r, &w->q.to),
			 "the ip rule with priority %s takes the packet away: %s", r->name,
			 r->text);
}

const char *routing_selective_rule(struct walk *w)
{
	FOR_EACH(r, w->e.ip_rules)
		if (r->more_selectors && selects(r, &w->q.from, &w->q.to))
			return FMT(w, ". The ip rule with priority %s picks packets out", r->name);
	return "";
}

const char *routing_rule_for(struct walk *w, const struct ip *from, const struct ip *to,
			     const char **fix)
{
	FOR_EACH(r, w->e.ip_rules) {
		if (!r->table || !selects(r, from, to))
			continue;
		*fix = fix_exempt(w, r, to);
		return FMT(w, ". The ip rule with priority %s is about them: %s", r->name, r->text);
	}
	return "";
}

/* ---- routes ---- */

const char *routing_name(struct walk *w, const struct route_lookup *route)
{
	const struct routing_rule *r = rule_of(w, route);

	return r ? FMT(w, "%s of table %u (ip rule %s)", route->label, route->table, r->name)
		 : route->label;
}

const char *routing_reject_type(const struct route_lookup *route)
{
	switch (route->error) {
	case EINVAL:
		return "blackhole";
	case EHOSTUNREACH:
		return "unreachable";
	case EACCES:
		return "prohibit";
	}
	return NULL;
}

static enum hop_flow report_reject_route(struct walk *w, const char *type, const struct ip *to)
{
	return hop_fault(w, CAUSE_REJECT_ROUTE,
			 FMT(w, ROUTING_REMOVE "ip %sroute show table all type %s match %s",
			     family_flag(to), type, ADDR(w, *to)),
			 "a route of the type \"%s\" drops all packets to %s", type, ADDR(w, *to));
}

/* net/ipv6/ndisc.c, ndisc_router_discovery(): a router needs accept_ra=2. */
static enum hop_flow report_no_default_route(struct walk *w)
{
	const bool ignores_ra = WALK_SYSCTL(w, "net/ipv6/conf/%s/accept_ra", w->q.uplink) == 1 &&
				WALK_SYSCTL(w, "net/ipv6/conf/all/forwarding");

	if (w->q.v6 && ignores_ra)
		return hop_fault(w, CAUSE_NO_DEFAULT_ROUTE,
				 FMT(w,
				     "# if a router advertises the default route:\n"
				     "sysctl -w net/ipv6/conf/%s/accept_ra=2",
				     phrase_shell(w, w->q.uplink)),
				 "there is no route to %s: this node has no default route of IPv6, "
				 "and ignores routers' advertisements, because forwarding is on "
				 "and accept_ra of %s is 1",
				 w->to, w->q.uplink);
	return hop_fault(w, CAUSE_NO_DEFAULT_ROUTE, FMT(w, "ip %sroute", family_flag(&w->q.to)),
			 "there is no route to %s: this node has no default route of IPv%d", w->to,
			 w->q.v6 ? 6 : 4);
}

static enum hop_flow report_no_route(struct walk *w)
{
	const char *type = routing_reject_type(&w->e.route.to);
	const char *ingress = w->e.inlet[0] ? w->e.inlet : w->e.route.from.dev;

	FOR_EACH(r, w->e.ip_rules)
		if (r->rejects && !r->more_selectors && selects(r, &w->q.from, &w->q.to))
			return report_rule(w, r);
	if (w->e.route.to.error == EXDEV)
		return hop_fault(w, CAUSE_RP_FILTER, phrase_fix_rp_filter(w, ingress),
				 "the kernel drops packets from %s, because it would not send "
				 "answers through %s",
				 w->from, ingress);
	/* The leak guard's route rejects what the overlay route should carry. */
	if (w->q.encrypted && w->q.to_place == PLACE_PEER_POD && w->e.route.overlay.none)
		return hop_fault(w, CAUSE_ROUTE_MISSING, FIX_BY_AGENT,
				 "the route through %s is missing, so packets to %s are held back: "
				 "they would leave in clear",
				 w->q.overlay, w->to);
	if (type)
		return report_reject_route(w, type, &w->q.to);
	if (w->q.unrouted && w->q.to_place == PLACE_PEER_POD)
		return hop_fault(w, CAUSE_ROUTE_MISSING, "ip route",
				 "there is no route to %s: with this backend, others than Loden "
				 "make it",
				 CIDR(w, w->q.lease->subnet));
	if (w->q.service && w->q.from_place == PLACE_NODE)
		return hop_fault(w, CAUSE_NO_DEFAULT_ROUTE,
				 FMT(w,
				     "# any route will do, also one for the Services' whole "
				     "network:\n"
				     "ip route add %s dev %s",
				     w->to, phrase_shell(w, w->q.bridge)),
				 "this node has no route to %s, not even a default route. So its "
				 "programs fail before kube-proxy's rules see the packet",
				 w->to);
	if (w->q.to_place == PLACE_EXTERNAL)
		return report_no_default_route(w);
	return hop_fault(w, CAUSE_ROUTE_MISSING, FIX_BY_AGENT, "there is no route to %s",
			 cidr_is_set(&w->q.lease->subnet) ? CIDR(w, w->q.lease->subnet) : w->to);
}

static const char *fix_remove(struct walk *w, const struct route_lookup *route, const struct ip *to)
{
	return FMT(w, ROUTING_REMOVE "ip %sroute show %s dev %s", family_flag(to), route->label,
		   phrase_shell(w, route->dev));
}

enum hop_flow step_route(struct walk *w)
{
	const struct route_lookup *route = &w->e.route.to;
	const struct routing_rule *rule = rule_of(w, route);

	if (routing_reject_type(&w->e.route.from))
		return report_reject_route(w, routing_reject_type(&w->e.route.from), &w->q.from);
	if (!route->known)
		return hop_note(w, CAUSE_ROUTE_UNKNOWN, "", "the kernel was not asked");
	if (route->none)
		return report_no_route(w);
	w->r.dev = route->dev;
	w->r.via = route->via;
	if (w->q.to_place != PLACE_PEER_POD || w->q.unrouted)
		return CONTINUE;
	if (SAME(route->dev, w->q.overlay) || ip_eq(&route->via, &w->q.peer))
		return CONTINUE;
	if (rule)
		return report_rule(w, rule);
	if (cidr_is_set(&route->dst) && cidr_covers(&w->q.lease->subnet, &route->dst))
		return hop_fault(w, CAUSE_ROUTE_CONFLICT, fix_remove(w, route, &w->q.to),
				 "another route takes the packet away: %s dev %s", route->label,
				 route->dev);
	if (w->q.encrypted)
		return hop_fault(w, CAUSE_ROUTE_MISSING, FIX_BY_AGENT,
				 "the route through %s is missing, so packets to %s go to %s, and "
				 "are held back as long as Loden's rules are in place",
				 w->q.overlay, w->to, route->dev);
	return hop_fault(w, CAUSE_ROUTE_MISSING, FIX_BY_AGENT,
			 "the route to %s is missing, so the packet leaves through %s (route %s)",
			 CIDR(w, w->q.lease->subnet), route->dev, route->label);
}

enum hop_flow step_peer_route(struct walk *w)
{
	const struct route_lookup *route =
		w->q.to_place == PLACE_PEER ? &w->e.route.to : &w->e.route.peer;
	const struct routing_rule *rule = rule_of(w, route);
	const char *type = routing_reject_type(route);

	if (route->none)
		return hop_loss(w, CAUSE_ROUTE_MISSING, FMT(w, "ip route get %s", w->peer),
				"there is no route to node %s (%s)", w->peer, type ? type : "none");
	if (!route->dev[0] || !walk_is_off_uplink(w, route->dev))
		return CONTINUE;
	return hop_loss(w, rule ? CAUSE_IP_RULE : CAUSE_ROUTE_CONFLICT,
			rule ? fix_exempt(w, rule, &w->q.peer) : fix_remove(w, route, &w->q.peer),
			"the route %s takes the packets for node %s to %s, and not to the uplink "
			"%s. No answer comes",
			routing_name(w, route), w->peer, route->dev, w->q.uplink);
}

/* ---- the next hop ---- */

static enum hop_flow check_next_hop(struct walk *w)
{
	const char *ip = ADDR(w, w->e.next_hop.ip), *route = routing_name(w, &w->e.route.to),
		   *dev = w->r.dev;

	/* Without a loss the entry is an old one. For local pods, arp.c has better evidence. */
	if (!w->e.next_hop.failed || !w->r.lossy || w->q.to_place == PLACE_POD || w->e.inlet[0])
		return CONTINUE;
	if (text_begins(dev, "veth") && SAME(evidence_link(&w->e, dev)->master, w->q.bridge))
		return hop_fault(w, CAUSE_ROUTE_CONFLICT,
				 "# keep network managers, such as dhcpcd and connman, away from "
				 "the links veth*",
				 "the route %s leads to %s, which is the link of a pod. No route "
				 "belongs there",
				 route, dev);
	if (w->e.probe.by_default_route.answered)
		return hop_fault(w, CAUSE_NETWORK_OVERLAP,
				 FMT(w, WALK_OTHER_NETWORK, phrase_shell(w, dev)),
				 "two networks overlap: a machine behind the default route answers "
				 "for %s. But the route %s leads to %s, where nobody does",
				 ip, route, dev);
	hop_fault(w, CAUSE_NEXT_HOP_UNREACHABLE,
		  FMT(w, "# is this route right?\nip route get %s", w->to),
		  "%s%s does not answer on %s, where the route %s leads%s",
		  ip_is_set(&w->r.via) ? "the gateway " : "", ip, dev, route,
		  phrase_off_uplink(w, dev));
	return hop_leave_open(w, "whether it is off, or in another network");
}

enum hop_flow step_neighbour(struct walk *w)
{
	const struct neighbour_entry *n = &w->e.next_hop;
	const struct mac *vtep = &w->q.lease->mac;

	if (!n->known)
		return CONTINUE;
	if (!SAME(w->r.dev, w->q.overlay))
		return check_next_hop(w);
	if (w->q.has_peer && !mac_is_set(vtep)) /* a layer 3 overlay */
		return CONTINUE;
	if (!mac_is_set(&n->mac))
		return hop_fault(w, CAUSE_VTEP_NEIGHBOUR, FIX_BY_AGENT,
				 "%s has no neighbour entry for %s", w->r.dev, ADDR(w, n->ip));
	if (mac_is_set(vtep) && !mac_eq(&n->mac, vtep))
		return hop_fault(w, CAUSE_VTEP_NEIGHBOUR, FIX_BY_AGENT,
				 "%s is at %s here, but the node has %s", ADDR(w, n->ip),
				 MAC(w, n->mac), MAC(w, *vtep));
	return CONTINUE;
}

enum hop_flow step_fdb(struct walk *w)
{
	if (!w->e.fdb.known)
		return CONTINUE;
	if (!ip_is_set(&w->e.fdb.ip))
		return hop_fault(w, CAUSE_FDB_ENTRY, FIX_BY_AGENT,
				 "%s does not know which node has %s", w->r.dev,
				 MAC(w, w->e.next_hop.mac));
	if (w->q.has_peer && !ip_eq(&w->e.fdb.ip, &w->q.peer))
		return hop_fault(w, CAUSE_FDB_ENTRY, FIX_BY_AGENT,
				 "%s sends the packet to %s, but the pod is on %s", w->r.dev,
				 ADDR(w, w->e.fdb.ip), w->peer);
	return CONTINUE;
}

enum hop_flow step_wireguard(struct walk *w)
{
	if (w->q.encrypted && w->q.to_place == PLACE_PEER && w->r.probe->known)
		return hop_ok(w, "clear", "packets to the addresses of nodes are not encrypted");
	if (w->e.wg.no_peer)
		return hop_fault(w, CAUSE_WIREGUARD_PEER_MISSING, FIX_BY_AGENT,
				 "%s has no peer for %s, so packets to it are dropped",
				 w->q.overlay, CIDR(w, w->q.lease->subnet));
	if (!w->e.wg.session)
		return CONTINUE;
	return hop_ok(w, "handshake", "with %s, %u s ago: packets are encrypted%s", w->peer,
		      w->e.wg.age_s,
		      wg_peer_is_relay_address(&w->e.wg.session_endpoint) ? ", and go through the "
									    "relay"
									  : "");
}
