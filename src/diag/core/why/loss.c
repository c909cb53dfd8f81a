/* SPDX-License-Identifier: Apache-2.0 */
/* Explains a packet that was misrouted or lost in a traced network namespace, although no netfilter
 * rule dropped it. */
#include "diag/core/why/netfilter.h"
#include "diag/core/why/obstacle.h"
#include "diag/core/why/routing.h"

/* ---- the wrong interface ---- */

/* Checks whether the request left through another interface than the route lookup returned. */
static enum hop_flow check_egress(struct walk *w)
{
	const struct sighting *s = &w->r.last;
	const struct neighbour_entry *gateway = &w->e.pod_gateway;

	if (s->reply || s->node != w || !track_ends_on_node(w, AT_EGRESS))
		return CONTINUE;
	if (w->r.dnat.known || !w->r.dev[0] || w->q.to_place == PLACE_POD)
		return CONTINUE;
	if (evidence_seen(&w->e, TRAFFIC_REQUEST, AT_EGRESS, w->r.dev)->known)
		return CONTINUE;
	if (w->r.at_pod_port)
		return hop_loss(
			w, FAULT_POD_GATEWAY_MAC, hop_at(w, w, NETNS_CLIENT, "ip neigh; ip route"),
			"frames from pod %s are not addressed to %s%s", w->from, w->q.bridge,
			gateway->permanent
				? FMT(w, ". It has a permanent neighbour entry: %s at %s",
				      ADDR(w, gateway->ip), MAC(w, gateway->mac))
				: "");
	if (w->q.to_place != PLACE_PEER_POD)
		return CONTINUE;
	return hop_loss(w, FAULT_IP_RULE, "ip rule", "%s leave via %s instead of %s%s",
			phrase_packets(w, false, false), s->link, w->r.dev,
			routing_selective_rule(w));
}

static bool is_pod_link(const struct walk *node, const char *link)
{
	return SAME(link, node->q.bridge) || text_begins(link, "veth");
}

/* Checks whether packets for a pod leave its node instead of going to the bridge. */
static enum hop_flow check_bridge_route(struct walk *w)
{
	const struct sighting *s = &w->r.last;
	struct walk *node = s->node;
	/* Whether the packet goes to node->q.from, as `node` sees the path. */
	const bool to_source = s->reply == (node == w);
	const struct route_lookup *route = to_source ? &node->e.route.from : &node->e.route.to;
	const struct ip *pod = to_source ? &node->q.from : &node->q.to;
	enum fault fault = FAULT_ROUTE_CONFLICT;
	const char *fix = "ip rule; ip route show table all", *cause;

	if (!track_ends_on_node(w, AT_EGRESS) || s->encapsulated || s->master[0])
		return CONTINUE;
	if (node == w && w->r.dnat.known)
		return CONTINUE;
	if (!ip_eq(&s->to, pod) || walk_place(node, pod) != PLACE_POD)
		return CONTINUE;
	if (!route->known || !node->q.bridge[0] || is_pod_link(node, s->link))
		return CONTINUE;
	if (SAME(route->dev, s->link)) {
		fault = routing_blame_route(node, route, pod, &fix);
		cause = FMT(w, ": route %s points there", routing_name(node, route));
	} else {
		cause = routing_rule_for(node, &s->from, pod, &fault, &fix);
		fix = phrase_fix_unless_tunnel(node, s->link, fix);
	}
	return hop_loss(w, fault, hop_at(w, node, NETNS_NODE, fix),
			"%s leave via %s %s instead of bridge %s%s",
			phrase_packets(w, s->reply, false), s->link,
			phrase_where(w, node, NETNS_NODE), node->q.bridge, cause);
}

static bool carries_pod_traffic(const struct walk *node, const char *link)
{
	const bool overlay = SAME(link, node->q.overlay) || text_begins(link, "flannel");

	return overlay || is_pod_link(node, link) || SAME(link, "lo") ||
	       !walk_is_off_uplink(node, link);
}

/* Returns whether `link` carries the traffic to the other node in place of the uplink. A tunnel
 * that gets all packets for the other node counts even while that node is silent. */
static bool is_underlay(const struct walk *node, const struct sighting *s, const char *link)
{
	const bool takes_all = s->encapsulated && SAME(node->e.probe.peer.via, link);

	return walk_link_works(node, link) || (takes_all && walk_is_tunnel(node, link));
}

/* Checks whether the packets were routed out of the pod network. The route lookup can miss this
 * fault, because NAT or a mark may have changed the packets. */
static enum hop_flow check_foreign_interface(struct walk *w)
{
	const struct sighting *s = &w->r.last;
	struct walk *node = s->node;
	const struct route_lookup *expected =
		s->encapsulated ? &node->e.route.peer : &node->e.route.to;
	const char *link = s->out[0] ? s->out : s->link, *fix = "ip rule; ip route show table all",
		   *cause;
	const struct route_lookup *back = &node->e.route.from;
	const bool is_route_back = ip_eq(&s->to, &node->q.from) && SAME(back->dev, link);
	enum fault fault = FAULT_ROUTE_CONFLICT, suspect = FAULT_NONE;

	if (!track_ends_on_node(w, AT_TRANSMIT) || s->master[0] || carries_pod_traffic(node, link))
		return CONTINUE;
	if (w->q.unrouted || !w->r.all_lost || (SAME(expected->dev, link) && !w->r.dnat.known))
		return CONTINUE;
	if ((!s->encapsulated && !walk_in_cluster(w, &s->to)) || is_underlay(node, s, link))
		return CONTINUE;
	cause = routing_rule_for(node, &s->from, &s->to, &fault, &fix);
	fix = phrase_fix_unless_tunnel(node, link, fix);
	if (is_route_back && route_lookup_is_policy_routed(back)) {
		fault = routing_blame_route(node, back, &s->to, &fix);
	} else if (is_route_back && !cause[0]) {
		cause = FMT(w, ": its route %s takes precedence over that of %s",
			    ROUTE_LABEL(w, back), node->q.bridge);
		fix = FMT(w, WALK_OTHER_NETWORK, phrase_shell(w, link));
		suspect = FAULT_SUBNET_ON_TWO_BRIDGES;
	}
	hop_loss(w, fault, hop_at(w, node, NETNS_NODE, fix),
		 "%s are routed to %s %s, outside the pod network%s%s",
		 phrase_packets(w, s->reply, s->encapsulated), link,
		 phrase_where(w, node, NETNS_NODE),
		 s->mark ? FMT(w, ". They have mark %#x", s->mark) : "", cause);
	hop_last(w)->doctor.fault = suspect;
	return STOP;
}

/* Checks for hairpin mode if a Service sent a pod's packets back to that pod. */
static enum hop_flow check_hairpin(struct walk *w)
{
	if (w->r.last.node != w || !track_ends_on_node(w, AT_PREROUTING_END) ||
	    !ip_eq(&w->r.dnat.to, &w->q.from))
		return CONTINUE;
	FOR_EACH(o, w->e.obstacles)
		FOR_EACH(s, w->e.sightings)
			if (o->attach == ATTACH_HAIRPIN && s->point == AT_INGRESS &&
			    SAME(s->link, o->link))
				return hop_loss(w, FAULT_HAIRPIN_OFF,
						FMT(w,
						    "bridge link set dev %s hairpin on\n"
						    "# for new pods, set \"hairpinMode\": true in "
						    "/etc/cni/net.d",
						    phrase_shell(w, o->link)),
						"hairpin mode is off on %s", o->link);
	return CONTINUE;
}

/* Checks whether the node that should decapsulate the packets forwards them. */
static enum hop_flow check_tunnel_address(struct walk *w)
{
	const struct sighting *last = &w->r.last;

	if (!last->encapsulated)
		return CONTINUE;
	FOR_EACH(s, last->node->e.sightings)
		if (s->encapsulated && s->point == AT_FORWARD && s->traffic == last->traffic)
			return hop_loss(w, FAULT_PUBLIC_IP_NOT_LOCAL,
					hop_at(w, last->node, NETNS_NODE,
					       "# restore the address, or restart the agent to "
					       "publish the new one:\n"
					       "ip -brief address"),
					"%s arrive %s, and are forwarded: %s is not local",
					phrase_packets(w, s->reply, true),
					phrase_where(w, last->node, NETNS_NODE), ADDR(w, s->to));
	return CONTINUE;
}

static enum hop_flow check_tx_errors(struct walk *w)
{
	const struct sighting *s = &w->r.last;

	if (!track_is_unsent(w))
		return CONTINUE;
	return hop_open(w, FAULT_TX_ERRORS, WHY_FIX(w->a, FAULT_TX_ERRORS, "link", s->link),
			FMT(w, "%s count as TX errors on %s",
			    phrase_packets(w, false, s->encapsulated), s->link),
			"whether the tunnel lacks a peer, or a rule drops its outer packets");
}

/* ---- between two trace points ---- */

static const char *describe_gap(struct walk *w, const struct sighting *s)
{
	if (!s->point)
		return "before netfilter";
	if (s->point == AT_INGRESS)
		return FMT(w, "on ingress of %s", s->link);
	if (s->point == AT_EGRESS)
		return FMT(w, "on egress of %s", s->link);
	if (s->point & AT_HOOK)
		return FMT(w, "in the %s hook, outside nf_tables", evidence_hook_name(s->point));
	if (s->point == AT_PREROUTING_END)
		return "at the routing decision";
	if (s->point == AT_POSTROUTING_END)
		return FMT(w, "between postrouting and %s", s->out);
	if (s->point == AT_INPUT_END && s->encapsulated)
		return FMT(w, "before %s decapsulates them", w->q.overlay);
	return FMT(w, "after the %s hook", evidence_hook_name(s->point));
}

static const char *describe_unknown(const struct sighting *s)
{
	const char *bridge = s->node->q.bridge;
	const bool bridged = s->master[0] || SAME(s->in, bridge) || SAME(s->link, bridge);

	if (s->point & AT_HOOK)
		return "whether IPVS, conntrack or BPF drops them";
	if (s->point & (AT_INTERFACE | AT_PREROUTING_END) && bridged)
		return "whether a bridge port is down, isolated or in another VLAN, or BPF drops "
		       "them";
	if (s->point == AT_POSTROUTING_END)
		return "whether the next hop resolves, or BPF drops them";
	if (s->point == AT_INPUT_END && s->encapsulated)
		return "whether both nodes agree on the overlay settings and MAC addresses";
	return "what drops them";
}

static bool reply_reached_client(const struct walk *w)
{
	const struct sighting *s = &w->r.last;

	if (!s->reply || s->node != w || s->encapsulated)
		return false;
	return s->point == AT_INPUT_END || (w->r.at_pod_port && w->e.sender == SENDER_VETH);
}

/* Returns whether the place of the loss is uncertain. Sightings may be missing, or the temporary
 * veth that sent the probes may have lost them. */
static bool is_place_uncertain(const struct walk *w)
{
	const struct sighting *s = &w->r.last;

	if (!s->node->e.traced[s->netns].known)
		return true;
	return w->e.sender == SENDER_VETH && s->node == w && !s->reply && !w->r.hooked;
}

static enum hop_flow report_gap(struct walk *w, const struct obstacle_list *list)
{
	const struct sighting *s = &w->r.last;
	const char *seen =
		FMT(w, "%s are lost %s, %s", phrase_packets(w, s->reply, s->encapsulated),
		    phrase_where(w, s->node, s->netns), describe_gap(w, s));

	if (s->other_host && !s->master[0])
		return hop_loss(w, FAULT_WRONG_DESTINATION_MAC, "", "%s", seen);
	if (!list->proven) {
		if (list->reason)
			seen = FMT(w, "%s, with drop reason %s", seen, list->reason);
		else if (!list->n && reply_reached_client(w))
			return hop_doubt(w, FAULT_SLOW_REPLY, "", "replies from %s came late",
					 w->to);
		w->r.unsure |= is_place_uncertain(w);
	}
	if (list->n)
		return obstacle_report(w, list->proven ? FAULT_KERNEL_DROP : FAULT_LOST_IN_HOST,
				       (struct obstacle_site){s->node, s->netns}, seen, list);
	return hop_open(w, FAULT_LOST_IN_HOST, "", seen,
			list->reason ? "what triggers it" : describe_unknown(s));
}

static enum hop_flow check_gap(struct walk *w)
{
	const struct sighting *s = &w->r.last;
	const bool refused = w->r.reset || ip_is_set(&w->r.probe->error_from);
	struct obstacle_list list = {0};

	if (w->r.left || (w->r.at_pod_port && !s->reply && !s->node->e.traced[NETNS_SERVER].known))
		return CONTINUE;
	obstacle_find(w, &list);
	if (list.proven)
		return report_gap(w, &list);
	if (w->r.delivered && (refused || (!list.reason && !list.at_socket)))
		return CONTINUE;
	if (s->netns == NETNS_NODE && step_next_hop(w) == STOP)
		return STOP;
	return report_gap(w, &list);
}

enum hop_flow step_local_loss(struct walk *w)
{
	if (!w->r.lossy)
		return CONTINUE;
	if (!w->r.last.known) {
		w->r.last.node = w;
		w->r.last.netns = w->e.sender == SENDER_POD ? NETNS_CLIENT : NETNS_NODE;
	}
	return STEPS(w, step_reverse_nat, check_egress, check_bridge_route, check_foreign_interface,
		     check_hairpin, step_overlay_dnat, check_tunnel_address, check_tx_errors,
		     check_gap);
}
