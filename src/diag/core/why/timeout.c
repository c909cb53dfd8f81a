/* SPDX-License-Identifier: Apache-2.0 */
/* No reply came, and nothing on the traced path explains it. Control probes narrow it down. */
#include "diag/core/why/netfilter.h"
#include "diag/core/why/routing.h"

enum hop_flow step_later_loss(struct walk *w)
{
	const char *seen =
		FMT(w, "%s answers the first packets. But %s %s through %s, and get no answer",
		    w->to, phrase_packets(w, false, false),
		    w->r.left ? "leave this node" : "reach it", w->r.last.link);
	const bool only_large = w->r.large_bytes && walk_pair(w, PROBE_LATER) == PAIR_PASSES;

	if (only_large && w->r.left && !w->q.has_peer)
		return hop_open(w, CAUSE_MTU_BLACK_HOLE, phrase_fix_mtu(w, &w->q.to),
				FMT(w,
				    "%s. Small ones get answers, and no router says that these are "
				    "too large",
				    seen),
				"which link on the way has a smaller MTU");
	/* Pods run Linux. Other hosts and their firewalls need not answer such segments. */
	if (!walk_in_cluster(w, &w->q.to) && !w->r.nat_text)
		return hop_note(w, CAUSE_ESTABLISHED_UNTESTED, "",
				"%s. Not known: whether those of a program do", seen);
	if (!w->r.left)
		return hop_open(w, CAUSE_FOLLOW_UP_LOST, "", seen, "the rules in the pod");
	return hop_open(w, CAUSE_FOLLOW_UP_LOST, phrase_trace_both(w), seen,
			"whether they get lost between the nodes, or on the other one");
}

static enum hop_flow report_delivered(struct walk *w)
{
	const struct sighting *s = &w->r.last;
	const char *where = phrase_where(w, s->node, s->netns);

	FOR_EACH(socket, s->node->e.sockets)
		if (socket->netns == s->netns && socket->ignores_ping)
			return hop_loss(w, CAUSE_PING_IGNORED, "# ask for a port: B:PORT",
					"pings arrive %s, where the setting echo_ignore_all keeps "
					"the kernel from answering",
					where);
	return hop_open(
		w, CAUSE_DELIVERED_NO_REPLY, "",
		FMT(w, "%s pass all rules %s, and no answer is sent", phrase_traffic(w), where),
		"whether the program ignores them, or there is no route back");
}

static enum hop_flow report_at_pod(struct walk *w)
{
	const struct sighting *s = &w->r.last;
	const struct evidence *e = &s->node->e;
	const char *pod = ADDR(w, s->to), *show = phrase_run_in_pod(w, &w->e.server, WALK_ROUTES);

	if (e->probe.from_server_node.answered || e->probe.from_node.answered)
		return hop_open(w, CAUSE_POD_NO_REPLY, show,
				FMT(w,
				    "the pod %s answers its own node. It gets the %s from %s, too, "
				    "and its routes or rules let no answer come back%s",
				    pod, phrase_traffic(w), phrase_source(w),
				    phrase_other_links(w, s->node == w ? &e->server : &e->client)),
				"which of them");
	return hop_open(w, CAUSE_POD_NO_REPLY,
			mac_is_set(&e->server.arp.mac[0]) ? show : phrase_find_pod(w, pod),
			FMT(w, "%s reach the pod %s through %s, and it does not answer",
			    phrase_traffic(w), pod, s->link),
			"the routes, rules and programs in the pod");
}

static bool answers_only_pings(const struct walk *w)
{
	return w->q.port && w->e.probe.ping.answered;
}

static const char *describe_silence(struct walk *w)
{
	return FMT(w,
		   answers_only_pings(w) ? "%s answers pings, but not %s" : "%s does not answer %s",
		   w->to, phrase_traffic(w));
}

static enum hop_flow report_remote_pod(struct walk *w)
{
	const char *fix = phrase_trace_both(w);

	if (w->e.probe.from_node.answered) {
		w->r.unsure = false;
		return hop_open(w, CAUSE_POD_SOURCE_FILTERED, fix,
				FMT(w, "%s answers this node, but not its pod %s", w->to, w->from),
				"whether something between the nodes drops packets whose source is "
				"a pod, or a NetworkPolicy does");
	}
	if (w->q.unrouted && !w->e.probe.overlay.answered)
		return hop_note(w, CAUSE_NO_REPLY, fix,
				"nothing in %s answers through %s. With this backend, others than "
				"Loden make the routes there and back",
				CIDR(w, w->q.lease->subnet), w->r.dev);
	if (w->e.probe.overlay_tcp.silent && w->e.probe.overlay.answered)
		return hop_open(
			w, CAUSE_TCP_FILTERED, fix,
			FMT(w, "%s, and its node answers only pings, too", describe_silence(w)),
			"whether something between the nodes drops TCP, or a firewall on that "
			"node");
	if (answers_only_pings(w))
		return hop_open(w, CAUSE_PORT_FILTERED, fix, describe_silence(w),
				"whether a NetworkPolicy, a rule on its node or the pod itself "
				"drops them");
	return hop_open(w, CAUSE_NO_REPLY, fix, describe_silence(w),
			"whether the pod is gone, or a NetworkPolicy, a rule on its node or the "
			"pod itself drops them");
}

/* The destination belongs to the other node, but is not its public IP. */
static enum hop_flow report_secondary_address(struct walk *w, const char *seen)
{
	const char *node = ADDR(w, w->far->q.own);

	if (w->r.last.reply)
		return hop_loss(w, CAUSE_NODE_IP_UNROUTED,
				"# ask the address that it publishes, or give the network a route "
				"back",
				"%s is an address of node %s. Its answers leave there through %s, "
				"and do not reach this node",
				w->to, node, w->r.last.link);
	return hop_loss(w, CAUSE_NODE_IP_UNROUTED,
			"# ask the address that it publishes, give the network a route, or change "
			"kubelet's --node-ip",
			"%s. %s is an address of node %s, and the network does not bring them "
			"there. That node publishes another one, %s",
			seen, w->to, node, node);
}

/* Each control probe differs from the main one in one thing: protocol, source or distance. */
static enum hop_flow report_external(struct walk *w)
{
	const char *link = w->r.last.link, *fix = "", *unknown = "what happens beyond this node";
	const char *seen = FMT(w,
			       "%s to %s leave this node through %s by the route %s, and no answer "
			       "comes in%s",
			       w->q.port ? "the packets" : "pings", w->to, link,
			       routing_name(w, &w->e.route.to), phrase_off_uplink(w, link));

	if (w->far && w->far->q.from_place == PLACE_NODE && ip_is_set(&w->far->q.own))
		return report_secondary_address(w, seen);
	if (w->e.probe.from_node.known)
		seen = FMT(w,
			   w->e.probe.from_node.answered ? "%s. This node's own packets get answers"
							 : "%s. This node's own packets get none, "
							   "either",
			   seen);
	if (answers_only_pings(w))
		return hop_open(
			w, CAUSE_PORT_FILTERED,
			FMT(w, "# let %s port %u pass the firewalls from this node to %s",
			    w->q.udp ? "UDP" : "TCP", w->q.port, w->to),
			FMT(w, "%s. Pings get answers, so the way is there, and only %s get none",
			    seen, phrase_traffic(w)),
			"whether a firewall beyond this node drops them, or that machine does");
	if (w->e.probe.gateway.answered)
		seen = FMT(w, "%s. The gateway %s answers", seen, ADDR(w, w->r.via));
	if (!w->e.server.api.no_service)
		return hop_open(w, CAUSE_EXTERNAL_NO_REPLY,
				FMT(w,
				    "# if it is a Service, ask for its name and port:\n"
				    "kubectl get services -A -o wide | grep -wF %s",
				    w->to),
				seen,
				"what happens beyond this node, and whether it is a Service that "
				"no rule here knows");
	if (w->e.probe.gateway.answered && w->e.probe.from_node.silent &&
	    !walk_is_off_uplink(w, link)) {
		w->ret->unheld = true;
		unknown = "whether that machine is off, or the network behind the gateway drops "
			  "all packets to it";
		seen = FMT(w, "nothing answers at %s, outside of the cluster: %s", w->to, seen);
	}
	if (w->q.port == 53)
		fix = "# if it should be the cluster's DNS, compare kubelet's clusterDNS with "
		      "this:\n" WALK_DNS_SERVICE;
	return hop_open(w, CAUSE_EXTERNAL_NO_REPLY, fix,
			FMT(w,
			    "%s"
			    ". It is not the cluster IP of a Service",
			    seen),
			unknown);
}

enum hop_flow step_timeout(struct walk *w)
{
	const char *left = FMT(w, "leave this node through %s", w->r.last.link);
	const bool node_pings_node =
		w->q.from_place == PLACE_NODE && w->q.to_place == PLACE_PEER && !w->q.port;

	if (!w->r.all_lost && w->r.left)
		return hop_open(w, CAUSE_PACKET_LOSS, phrase_trace_both(w),
				FMT(w, "they %s, and their answers do not come in", left),
				"whether they get lost on the way there or back");
	if (step_masquerade(w) == STOP)
		return STOP;
	/* No host has to answer a ping, or UDP that it does not understand. */
	w->r.unsure |= w->r.all_lost && !w->q.tcp && w->q.port != 53;
	if (!w->r.left)
		return w->r.delivered ? report_delivered(w) : report_at_pod(w);
	if (w->q.to_place == PLACE_PEER_POD)
		return report_remote_pod(w);
	if (node_pings_node && walk_reaches_kubelet(w)) {
		w->r.reached = true;
		return hop_ok(w, "arrives", "%s answers, though not to pings", w->to);
	}
	if (w->q.to_place == PLACE_EXTERNAL && !w->r.nat_text)
		return report_external(w);
	if (w->r.dnat.node == w && !w->r.last.encapsulated && w->ret->nat_rule.for_api)
		return hop_open(w, CAUSE_API_SERVER_UNREACHABLE,
				"# can nodes reach that address? Else correct the API server's "
				"--advertise-address",
				FMT(w,
				    "that is the address which the API server advertises. The "
				    "packets %s, and no answer comes in",
				    left),
				"whether the network has a way there, or a firewall drops them");
	return hop_open(w, answers_only_pings(w) ? CAUSE_PORT_FILTERED : CAUSE_NO_REPLY,
			phrase_trace_both(w),
			FMT(w, "%s: they %s, and no answer comes in", describe_silence(w), left),
			"whether a firewall on the way drops them, or that machine does");
}
