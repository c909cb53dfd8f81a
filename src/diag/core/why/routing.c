/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/core/why/routing.h"

#include <errno.h>

#include "model/routing.h"
#include "model/wg_peer.h"

/* ---- ip rules ---- */

/* Returns the ip rule that rejected the packet or selected the route's table, or NULL. */
static const struct listed_rule *rule_of(const struct walk *w, const struct route_lookup *route,
					 const struct ip *to)
{
	/* Only the lookup route.to was made with a source address. */
	const struct ip from = route == &w->e.route.to ? w->q.from : (struct ip){{0}};

	FOR_EACH(r, w->e.ip_rules)
		if (route_lookup_is_by_rule(route, &r->rule, &from, to))
			return r;
	return NULL;
}

/* Returns the input for routing_blame(). The route is completed from other facts, because releases
 * up to 0.6.0 do not include these details in the route's own fact. */
static struct routed_packet packet_of(struct walk *w, const struct route_lookup *route,
				      const struct ip *to)
{
	const struct listed_rule *r = rule_of(w, route, to);
	const struct network_info *net = evidence_network(&w->e, to);
	struct routed_packet p = {.to = *to, .peer = w->q.peer, .route = *route};

	if (net->known && !ip_eq(to, &w->q.peer)) {
		cidr_parse(net->name, &p.network);
		p.subnet = evidence_address(w->e.leases, to)->subnet;
	}
	p.is_link_expected = ip_eq(to, &w->q.peer) ? !walk_is_off_uplink(w, route->dev)
						   : SAME(route->dev, w->q.overlay);
	p.route.tunnel = walk_is_tunnel(w, route->dev);
	if (r) {
		p.route.has_rule = true;
		p.route.rule_priority = r->rule.priority;
	}
	return p;
}

static const char *fix_of(struct walk *w, enum fault fault, const struct routed_packet *p)
{

	struct template_values values = {0};

	routing_fill(p, &values);
	return why_fix(w->a, fault, &values);
}

enum fault routing_blame_route(struct walk *node, const struct route_lookup *route,
			       const struct ip *to, const char **ret_fix)
{
	const struct routed_packet p = packet_of(node, route, to);

	*ret_fix = fix_of(node, routing_blame(&p), &p);
	return routing_blame(&p);
}

const char *routing_selective_rule(struct walk *w)
{
	FOR_EACH(r, w->e.ip_rules)
		if (r->rule.more_selectors &&
		    route_lookup_rule_selects(&r->rule, &w->q.from, &w->q.to))
			return FMT(w, ". ip rule %s has further selectors", r->name);
	return "";
}

const char *routing_rule_for(struct walk *w, const struct ip *from, const struct ip *to,
			     enum fault *fault, const char **fix)
{
	FOR_EACH(r, w->e.ip_rules) {
		const struct route_lookup route = {.table = r->rule.table,
						   .has_rule = true,
						   .rule_priority = r->rule.priority};

		if (!r->rule.table || !route_lookup_rule_selects(&r->rule, from, to))
			continue;
		*fault = routing_blame_route(w, &route, to, fix);
		return FMT(w, ". ip rule %s matches: %s", r->name, r->text);
	}
	return "";
}

/* ---- routes ---- */

static const char *name_for(struct walk *w, const struct route_lookup *route, const struct ip *to)
{
	const struct listed_rule *r = rule_of(w, route, to);

	return r ? FMT(w, "%s of table %u (ip rule %s)", ROUTE_LABEL(w, route), route->table,
		       r->name)
		 : ROUTE_LABEL(w, route);
}

const char *routing_name(struct walk *w, const struct route_lookup *route)
{
	return name_for(w, route, route == &w->e.route.from ? &w->q.from : &w->q.to);
}

/* Reports the rule or route that diverts or rejects the packets for `to`. */
static enum hop_flow report_route(struct walk *w, const struct route_lookup *route,
				  const struct ip *to)
{
	const struct listed_rule *r = rule_of(w, route, to);
	const char *fix;
	const enum fault fault = routing_blame_route(w, route, to, &fix);

	if (r)
		return hop_fault(w, fault, fix, "ip rule %s matches: %s", r->name, r->text);
	/* The rule's text is unknown, because only the rules of the pods' IP family are listed. */
	if (route->has_rule)
		return hop_fault(w, fault, fix, "ip rule %u matches %s", route->rule_priority,
				 ADDR(w, *to));
	if (route->none)
		return hop_fault(w, fault, fix, "a route of type %s matches %s",
				 route_lookup_reject_type(route), ADDR(w, *to));
	return hop_fault(w, fault, fix, "route %s dev %s takes precedence", ROUTE_LABEL(w, route),
			 route->dev);
}

/* Reports a missing default route. With IPv6 forwarding on, the kernel accepts an advertised route
 * only with accept_ra=2 (net/ipv6/ndisc.c, ndisc_router_discovery()). */
static enum hop_flow report_no_default_route(struct walk *w)
{
	const bool ignores_ra = WALK_SYSCTL(w, "net/ipv6/conf/%s/accept_ra", w->q.uplink) == 1 &&
				WALK_SYSCTL(w, "net/ipv6/conf/all/forwarding");

	if (w->q.v6 && ignores_ra)
		return hop_fault(w, FAULT_NO_DEFAULT_ROUTE,
				 FMT(w,
				     "# if a router advertises the default route:\n"
				     "sysctl -w net/ipv6/conf/%s/accept_ra=2",
				     phrase_shell(w, w->q.uplink)),
				 "no route to %s. Router advertisements are ignored: forwarding is "
				 "on, and accept_ra of %s is 1",
				 w->to, w->q.uplink);
	return hop_fault(w, FAULT_NO_DEFAULT_ROUTE, w->q.v6 ? "ip -6 route" : "ip route",
			 "no route to %s, and no IPv%d default route", w->to, w->q.v6 ? 6 : 4);
}

static enum hop_flow report_no_route(struct walk *w)
{
	const struct route_lookup *route = &w->e.route.to;
	const char *ingress = w->e.inlet[0] ? w->e.inlet : w->e.route.from.dev;

	if (rule_of(w, route, &w->q.to))
		return report_route(w, route, &w->q.to);
	if (route->error == EXDEV)
		return hop_fault(w, FAULT_RP_FILTER, phrase_fix_rp_filter(w, ingress),
				 "the route back to %s does not use %s", w->from, ingress);
	/* If the overlay route is missing, the leak guard's route rejects the packets. */
	if (w->q.encrypted && w->q.to_place == PLACE_PEER_POD && w->e.route.overlay.none)
		return hop_fault(w, FAULT_ROUTE_MISSING, FIX_BY_AGENT,
				 "without the route via %s, packets to %s are dropped rather than "
				 "sent unencrypted",
				 w->q.overlay, w->to);
	if (route_lookup_reject_type(route))
		return report_route(w, route, &w->q.to);
	if (w->q.unrouted && w->q.to_place == PLACE_PEER_POD)
		return hop_fault(w, FAULT_ROUTE_MISSING, "ip route",
				 "no route to %s; this backend leaves routing to other software",
				 CIDR(w, w->q.lease->subnet));
	if (w->q.service && w->q.from_place == PLACE_NODE)
		return hop_fault(w, FAULT_NO_DEFAULT_ROUTE,
				 FMT(w,
				     "# any route that covers the Service CIDR works:\n"
				     "ip route add %s dev %s",
				     w->to, phrase_shell(w, w->q.bridge)),
				 "connect() to %s fails before kube-proxy's rules apply", w->to);
	if (w->q.to_place == PLACE_EXTERNAL)
		return report_no_default_route(w);
	return hop_fault(w, FAULT_ROUTE_MISSING, FIX_BY_AGENT, "no route to %s",
			 cidr_is_set(&w->q.lease->subnet) ? CIDR(w, w->q.lease->subnet) : w->to);
}

/* Returns whether a VPN may carry pod traffic in place of the overlay. A VPN is assumed to work
 * unless probes show otherwise. */
static bool tunnel_may_carry_pods(const struct walk *w, const char *link)
{
	const bool has_lost_all = w->r.lost_via && SAME(w->r.lost_via, link);

	if (w->q.encrypted || !walk_is_tunnel(w, link) || has_lost_all)
		return false;
	return !w->r.probe->known || w->r.arrived || walk_link_works(w, link);
}

/* Checks whether an ip rule or a route rejects the overlay's outer packets. A trace would show only
 * that the packets vanish. */
static enum hop_flow check_outer_rejected(struct walk *w)
{
	const struct routed_packet p = packet_of(w, &w->e.route.peer, &w->q.peer);
	const bool is_lost = w->r.lossy && !w->e.probe.overlay.answered;

	if (is_lost && p.route.none && routing_fault(&p))
		return report_route(w, &w->e.route.peer, &w->q.peer);
	return CONTINUE;
}

enum hop_flow step_route(struct walk *w)
{
	const struct route_lookup *route = &w->e.route.to;
	const struct routed_packet p = packet_of(w, route, &w->q.to);

	if (route_lookup_reject_type(&w->e.route.from))
		return report_route(w, &w->e.route.from, &w->q.from);
	if (!route->known)
		return hop_note(w, FAULT_ROUTE_UNKNOWN, "", "the kernel gave no result");
	if (route->none)
		return report_no_route(w);
	w->r.dev = route->dev;
	w->r.via = route->via;
	if (w->q.to_place != PLACE_PEER_POD || w->q.unrouted)
		return CONTINUE;
	if (p.is_link_expected || ip_eq(&route->via, &w->q.peer))
		return check_outer_rejected(w);
	/* Another program's route for the whole subnet has replaced Loden's route. */
	if (routing_fault(&p) || cidr_eq(&route->dst, &w->q.lease->subnet))
		return tunnel_may_carry_pods(w, route->dev) ? CONTINUE
							    : report_route(w, route, &w->q.to);
	if (w->q.encrypted)
		return hop_fault(w, FAULT_ROUTE_MISSING, FIX_BY_AGENT,
				 "without the route via %s, packets to %s go to %s, where Loden "
				 "drops them as unencrypted",
				 w->q.overlay, w->to, route->dev);
	return hop_fault(w, FAULT_ROUTE_MISSING, FIX_BY_AGENT,
			 "packets to %s leave via %s (route %s)", CIDR(w, w->q.lease->subnet),
			 route->dev, ROUTE_LABEL(w, route));
}

enum hop_flow step_peer_route(struct walk *w)
{
	const struct route_lookup *route =
		w->q.to_place == PLACE_PEER ? &w->e.route.to : &w->e.route.peer;
	const struct routed_packet p = packet_of(w, route, &w->q.peer);
	const char *fix;
	const enum fault fault = routing_blame_route(w, route, &w->q.peer, &fix);

	if (route->none)
		return hop_loss(w, FAULT_ROUTE_MISSING, FMT(w, "ip route get %s", w->peer),
				"no route to node %s (%s)", phrase_peer(w),
				route_lookup_reject_type(route) ?: "none");
	if (!route->dev[0] || p.is_link_expected)
		return CONTINUE;
	/* Later steps find where a tunnel loses the packets. */
	if (p.route.tunnel && (!routing_fault(&p) || walk_link_works(w, route->dev)))
		return CONTINUE;
	return hop_loss(w, fault, fix,
			"route %s sends packets for node %s via %s instead of uplink %s",
			name_for(w, route, &w->q.peer), phrase_peer(w), route->dev, w->q.uplink);
}

/* ---- the next hop ---- */

static enum hop_flow check_next_hop(struct walk *w)
{
	const char *ip = ADDR(w, w->e.next_hop.ip), *route = routing_name(w, &w->e.route.to),
		   *dev = w->r.dev;

	/* If no probe was lost, a failed neighbour entry is out of date. For local pods, arp.c has
	 * better evidence. */
	if (!w->e.next_hop.failed || !w->r.lossy || w->q.to_place == PLACE_POD || w->e.inlet[0])
		return CONTINUE;
	if (text_begins(dev, "veth") && SAME(evidence_link(&w->e, dev)->master, w->q.bridge))
		return hop_fault(w, FAULT_ROUTE_CONFLICT,
				 "# make network managers (dhcpcd, connman) ignore veth*",
				 "route %s points to %s, a pod's veth", route, dev);
	if (w->e.probe.by_default_route.answered)
		return hop_fault(w, FAULT_NETWORK_OVERLAP,
				 FMT(w, WALK_OTHER_NETWORK, phrase_shell(w, dev)),
				 "%s replies via the default route, but route %s points to %s", ip,
				 route, dev);
	hop_fault(w, FAULT_NEXT_HOP_UNREACHABLE,
		  WHY_FIX(w->a, FAULT_NEXT_HOP_UNREACHABLE, "address", w->to),
		  "%s%s sends no ARP reply on %s (route %s)%s",
		  ip_is_set(&w->r.via) ? "gateway " : "", ip, dev, route,
		  phrase_off_uplink(w, dev));
	return hop_leave_open(w, "whether it is down or on another network");
}

enum hop_flow step_neighbour(struct walk *w)
{
	const struct neighbour_entry *n = &w->e.next_hop;
	const struct mac *vtep = &w->q.lease->mac;

	if (!n->known)
		return CONTINUE;
	if (!SAME(w->r.dev, w->q.overlay))
		return check_next_hop(w);
	if (w->q.has_peer && !mac_is_set(vtep)) /* a layer 3 overlay has no MAC addresses */
		return CONTINUE;
	if (!mac_is_set(&n->mac))
		return hop_fault(w, FAULT_VTEP_NEIGHBOUR, FIX_BY_AGENT,
				 "%s has no neighbour entry for %s", w->r.dev, ADDR(w, n->ip));
	if (mac_is_set(vtep) && !mac_eq(&n->mac, vtep))
		return hop_fault(w, FAULT_VTEP_NEIGHBOUR, FIX_BY_AGENT,
				 "%s maps to %s, but its lease has %s", ADDR(w, n->ip),
				 MAC(w, n->mac), MAC(w, *vtep));
	return CONTINUE;
}

enum hop_flow step_fdb(struct walk *w)
{
	if (!w->e.fdb.known)
		return CONTINUE;
	if (!ip_is_set(&w->e.fdb.ip))
		return hop_fault(w, FAULT_FDB_ENTRY, FIX_BY_AGENT, "%s has no entry for %s",
				 w->r.dev, MAC(w, w->e.next_hop.mac));
	if (w->q.has_peer && !ip_eq(&w->e.fdb.ip, &w->q.peer))
		return hop_fault(w, FAULT_FDB_ENTRY, FIX_BY_AGENT,
				 "%s sends to %s, but the pod is on %s", w->r.dev,
				 ADDR(w, w->e.fdb.ip), w->peer);
	return CONTINUE;
}

enum hop_flow step_wireguard(struct walk *w)
{
	if (w->q.encrypted && w->q.to_place == PLACE_PEER && w->r.probe->known)
		return hop_ok(w, "encryption", "traffic to node addresses is not encrypted");
	if (w->e.wg.no_peer)
		return hop_fault(w, FAULT_WIREGUARD_PEER_MISSING, FIX_BY_AGENT,
				 "%s has no peer for %s", w->q.overlay,
				 CIDR(w, w->q.lease->subnet));
	if (!w->e.wg.session)
		return CONTINUE;
	return hop_ok(w, "handshake", "with %s, %u s ago: packets are encrypted%s", w->peer,
		      w->e.wg.age_s,
		      wg_peer_is_relay_address(&w->e.wg.session_endpoint) ? " and relayed" : "");
}
