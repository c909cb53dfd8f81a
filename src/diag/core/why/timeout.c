/* SPDX-License-Identifier: Apache-2.0 */
/* Handles probes that got no reply, if nothing on the traced path explains the loss. Control probes
 * narrow down the cause. */
#include "diag/core/why/netfilter.h"
#include "diag/core/why/routing.h"

enum hop_flow step_later_loss(struct walk *w)
{
	const char *seen = FMT(w, "%s replies at first, but %s %s via %s and time out", w->to,
			       phrase_packets(w, false, false),
			       w->r.left ? "leave this node" : "reach it", w->r.last.link);
	const bool only_large = w->r.large_bytes && walk_pair(w, PROBE_LATER) == PAIR_PASSES;

	if (only_large && w->r.left && !w->q.has_peer)
		return hop_open(w, FAULT_MTU_BLACK_HOLE, phrase_fix_mtu(w, &w->q.to),
				FMT(w, "%s. Small ones work, and no ICMP error comes", seen),
				"which hop has a smaller MTU");
	/* Pods run Linux, which answers the follow-up TCP segments. External hosts and their
	 * firewalls need not answer them. */
	if (!walk_in_cluster(w, &w->q.to) && !w->r.nat_text)
		return hop_note(w, FAULT_ESTABLISHED_UNTESTED, "",
				"%s. Not known: whether real traffic does", seen);
	if (!w->r.left)
		return hop_open(w, FAULT_FOLLOW_UP_LOST, "", seen, "the rules in the pod");
	return hop_open(w, FAULT_FOLLOW_UP_LOST, phrase_trace_both(w), seen,
			"whether the network or the other node drops them");
}

static enum hop_flow report_delivered(struct walk *w)
{
	const struct sighting *s = &w->r.last;
	const char *where = phrase_where(w, s->node, s->netns);

	FOR_EACH(socket, s->node->e.sockets)
		if (socket->netns == s->netns && socket->ignores_ping)
			return hop_loss(w, FAULT_PING_IGNORED, FIX_OF_FAULT,
					"echo_ignore_all is set %s", where);
	return hop_open(w, FAULT_DELIVERED_NO_REPLY, "",
			FMT(w, "%s pass all rules %s", phrase_traffic(w), where),
			"whether the server ignores them, or has no return route");
}

static enum hop_flow report_at_pod(struct walk *w)
{
	const struct sighting *s = &w->r.last;
	const struct evidence *e = &s->node->e;
	const char *pod = ADDR(w, s->to), *show = phrase_run_in_pod(w, &w->e.server, WALK_ROUTES);

	if (e->probe.from_server_node.answered || e->probe.from_node.answered)
		return hop_open(w, FAULT_POD_NO_REPLY, show,
				FMT(w, "pod %s replies to its own node, but not to %s from %s%s",
				    pod, phrase_traffic(w), phrase_source(w),
				    phrase_other_links(w, s->node == w ? &e->server : &e->client)),
				"which route or rule in the pod causes it");
	return hop_open(w, FAULT_POD_NO_REPLY,
			mac_is_set(&e->server.arp.mac[0]) ? show : phrase_find_pod(w, pod),
			FMT(w, "%s reach pod %s via %s", phrase_traffic(w), pod, s->link),
			"the routes, rules and processes in the pod");
}

static bool answers_only_pings(const struct walk *w)
{
	return w->q.port && w->e.probe.ping.answered;
}

static const char *describe_silence(struct walk *w)
{
	return FMT(w,
		   answers_only_pings(w) ? "%s replies to pings, but not to %s"
					 : "%s does not reply to %s",
		   w->to, phrase_traffic(w));
}

static enum hop_flow report_remote_pod(struct walk *w)
{
	const char *fix = phrase_trace_both(w);

	if (w->e.probe.from_node.answered) {
		w->r.unsure = false;
		return hop_open(
			w, FAULT_POD_SOURCE_FILTERED, fix,
			FMT(w, "%s replies to this node, but not to pod %s", w->to, w->from),
			"whether the network drops pod IPs, or a NetworkPolicy applies");
	}
	if (w->q.unrouted && !w->e.probe.overlay.answered)
		return hop_note(w, FAULT_NO_REPLY, fix,
				"nothing in %s replies via %s; this backend leaves routing to "
				"other software",
				CIDR(w, w->q.lease->subnet), w->r.dev);
	if (w->e.probe.overlay_tcp.silent && w->e.probe.overlay.answered)
		return hop_open(
			w, FAULT_TCP_FILTERED, fix,
			FMT(w, "%s, and its node replies only to pings", describe_silence(w)),
			"whether the network or that node's firewall drops TCP");
	if (answers_only_pings(w))
		return hop_open(w, FAULT_PORT_FILTERED, fix, describe_silence(w),
				"whether a NetworkPolicy, its node or the pod drops them");
	return hop_open(w, FAULT_NO_REPLY, fix, describe_silence(w),
			"whether the pod is gone, or a NetworkPolicy or firewall drops them");
}

/* Reports a loss for a destination address that belongs to the other node, but is not that node's
 * public IP. */
static enum hop_flow report_secondary_address(struct walk *w, const char *seen)
{
	const char *node = phrase_node(w, &w->far->q.own);

	if (w->r.last.reply)
		return hop_loss(w, FAULT_NODE_IP_UNROUTED,
				"# use the node's public IP, or add a return route",
				"%s belongs to node %s, whose replies leave via %s and are lost",
				w->to, node, w->r.last.link);
	return hop_loss(w, FAULT_NODE_IP_UNROUTED,
			"# use the node's public IP, add a route, or change kubelet's --node-ip",
			"%s. %s belongs to node %s, whose public IP is %s", seen, w->to, node,
			ADDR(w, w->far->q.own));
}

/* Reports a timeout of an external destination. Each control probe differs from the main probe in
 * one respect: protocol, source or distance. */
static enum hop_flow report_external(struct walk *w)
{
	const char *link = w->r.last.link, *fix = "", *unknown = "what happens beyond this node";
	const char *seen = FMT(w, "%s to %s leave this node via %s (route %s)%s",
			       w->q.port ? "the packets" : "pings", w->to, link,
			       routing_name(w, &w->e.route.to), phrase_off_uplink(w, link));

	if (w->far && w->far->q.from_place == PLACE_NODE && ip_is_set(&w->far->q.own))
		return report_secondary_address(w, seen);
	if (w->e.probe.from_node.known)
		seen = FMT(w,
			   w->e.probe.from_node.answered ? "%s. The node itself gets replies"
							 : "%s. The node itself gets no reply",
			   seen);
	if (answers_only_pings(w))
		return hop_open(w, FAULT_PORT_FILTERED,
				FMT(w, "# check that %s port %u is open on %s",
				    w->q.udp ? "UDP" : "TCP", w->q.port, w->to),
				FMT(w, "%s. Only %s time out", seen, phrase_traffic(w)),
				"whether that host or a firewall before it drops them");
	if (w->e.probe.gateway.answered)
		seen = FMT(w, "%s. Gateway %s replies", seen, ADDR(w, w->r.via));
	if (!w->e.server.api.no_service)
		return hop_open(w, FAULT_EXTERNAL_NO_REPLY,
				FMT(w,
				    "# if it is a Service, test its name and port:\n"
				    "kubectl get services -A -o wide | grep -wF %s",
				    w->to),
				seen, "what happens beyond this node, and whether it is a Service");
	if (w->e.probe.gateway.answered && w->e.probe.from_node.silent &&
	    !walk_is_off_uplink(w, link)) {
		unknown = "whether that host is down or unreachable from the gateway";
		seen = FMT(w, "nothing replies at %s: %s", w->to, seen);
	}
	if (w->q.port == 53)
		fix = "# for cluster DNS, compare kubelet's clusterDNS with:\n" WALK_DNS_SERVICE;
	return hop_open(w, FAULT_EXTERNAL_NO_REPLY, fix, FMT(w, "%s. No Service has this IP", seen),
			unknown);
}

enum hop_flow step_timeout(struct walk *w)
{
	const char *left = FMT(w, "leave this node via %s", w->r.last.link);
	const bool node_pings_node =
		w->q.from_place == PLACE_NODE && w->q.to_place == PLACE_PEER && !w->q.port;

	if (!w->r.all_lost && w->r.left)
		return hop_open(w, FAULT_PACKET_LOSS, phrase_trace_both(w), FMT(w, "they %s", left),
				"whether the requests or the replies are lost");
	if (step_masquerade(w) == STOP)
		return STOP;
	/* A total loss proves no fault for pings or for UDP other than DNS, because no host has to
	 * answer them. */
	w->r.unsure |= w->r.all_lost && !w->q.tcp && w->q.port != 53;
	if (!w->r.left)
		return w->r.delivered ? report_delivered(w) : report_at_pod(w);
	if (w->q.to_place == PLACE_PEER_POD)
		return report_remote_pod(w);
	if (node_pings_node && walk_reaches_kubelet(w)) {
		w->r.reached = true;
		return hop_ok(w, "arrives", "%s is reachable, but ignores pings", w->to);
	}
	if (w->q.to_place == PLACE_EXTERNAL && !w->r.nat_text)
		return report_external(w);
	if (w->r.dnat.node == w && !w->r.last.encapsulated && w->ret->nat_rule.for_api)
		return hop_open(w, FAULT_API_UNREACHABLE, FIX_OF_FAULT,
				FMT(w, "they %s, and time out", left),
				"whether a route is missing, or a firewall drops them");
	return hop_open(w, answers_only_pings(w) ? FAULT_PORT_FILTERED : FAULT_NO_REPLY,
			phrase_trace_both(w), FMT(w, "%s, which %s", describe_silence(w), left),
			"whether that host or a firewall before it drops them");
}
