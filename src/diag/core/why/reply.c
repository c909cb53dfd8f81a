/* SPDX-License-Identifier: Apache-2.0 */
/* Checks whether the client's own packets would get replies, once the probes have got replies. */
#include "diag/core/why/netfilter.h"
#include "diag/core/why/obstacle.h"
#include "diag/core/why/routing.h"

/* ---- a client pod that could not be entered ---- */

/* Checks the client pod's own bridge port, because the probes have entered the bridge at a
 * temporary port. */
static enum hop_flow check_client_port(struct walk *w)
{
	const struct sighting *in = evidence_seen(&w->e, TRAFFIC_REACTION, AT_INGRESS, NULL);
	const struct sighting *up = evidence_seen(&w->e, TRAFFIC_REACTION, AT_INGRESS, w->q.bridge);
	const char *seen = FMT(w, "packets from pod %s arrive on %s, but not on %s", w->from,
			       in->link, w->q.bridge);
	struct obstacle_list list = {0};

	if (w->q.to_place == PLACE_POD || !in->known || (up->known && !up->other_host))
		return CONTINUE;
	/* With ptp, the probes have already passed the pod's own veth. */
	if (evidence_is_ptp(&w->e, w->e.client.veth))
		return CONTINUE;
	if (w->r.nat_text && !evidence_seen(&w->e, TRAFFIC_REQUEST, AT_INGRESS, w->q.bridge)->known)
		return CONTINUE;
	if (in->other_host && evidence_seen(&w->e, TRAFFIC_REACTION, AT_EGRESS, NULL)->known)
		return hop_open(w, FAULT_POD_GATEWAY_MAC,
				hop_at(w, w, NETNS_CLIENT, "ip neigh; ip route"), seen,
				"whether its neighbour entry or its gateway is wrong");
	obstacle_add_bridge(w, w, in->link, &list);
	obstacle_add(w, ON_NODE(w), ATTACH_INGRESS, in->link, &list);
	if (list.n)
		return obstacle_report(w, list.proven ? FAULT_KERNEL_DROP : FAULT_LOST_IN_HOST,
				       ON_NODE(w), seen, &list);
	return hop_open(w, FAULT_LOST_IN_HOST, "", seen, "what drops them");
}

/* Checks that the client pod reacts to the replies. Only a reaction shows that the pod received
 * them. */
static enum hop_flow check_client_reacts(struct walk *w)
{
	const char *xdp = obstacle_xdp(w, w);
	const bool alive = w->e.probe.own_pod.answered;

	if (w->e.sender != SENDER_VETH)
		return CONTINUE;
	if (w->r.pod_reacts)
		return STEPS(w, step_reaction_rules, check_client_port);
	return hop_doubt(w, FAULT_CLIENT_SILENT,
			 alive ? phrase_run_in_pod(w, &w->e.client, WALK_ROUTES)
			       : phrase_find_pod(w, w->from),
			 "replies from %s are delivered to pod %s%s%s. Not known: its routes and "
			 "rules%s",
			 w->to, w->from,
			 alive ? FMT(w, ", which is up, but sends nothing to %s", w->to) : "",
			 phrase_other_links(w, &w->e.client),
			 xdp[0] ? FMT(w, "; what %s does", xdp) : "");
}

/* ---- an external client: nothing shows what happens before this node ---- */

static enum hop_flow check_return_path(struct walk *w)
{
	const bool symmetric = SAME(w->e.inlet, w->r.last.link), reacts = w->r.probe->n_reactions;
	const bool ignores_pod = w->e.probe.client.answered && w->e.probe.client_from_pod.silent;

	if (ignores_pod && !reacts && symmetric)
		return hop_loss(w, FAULT_CLIENT_ROUTE_MISSING,
				FMT(w,
				    "# on that host or its router, route %s via %s and allow it, "
				    "or run the agent there",
				    CIDR(w, w->q.lease->subnet), ADDR(w, w->q.own)),
				"%s replies to this node's address, but not to %s", w->from, w->to);
	w->r.unsure = true;
	if (!symmetric && !reacts)
		return hop_open(w, FAULT_ASYMMETRIC_ROUTING,
				FMT(w,
				    "# check whether policy routing should send replies via %s:\n"
				    "ip rule; ip route show table all",
				    phrase_shell(w, w->e.inlet)),
				FMT(w,
				    "requests from %s arrive on %s, but replies leave via %s, and "
				    "%s does not react",
				    w->from, w->e.inlet, w->r.last.link, w->from),
				"whether a router drops them as spoofed");
	if (w->q.to_place == PLACE_EXTERNAL && ip_is_set(&w->e.route.own.via) &&
	    !ip_is_set(&w->e.route.from.via))
		return hop_open(w, FAULT_ASYMMETRIC_ROUTING,
				"# check whether the router drops these connections as invalid",
				FMT(w,
				    "%s is on-link and %s is not, so only requests pass a router",
				    w->from, w->to),
				"whether that router's stateful firewall drops them");
	if (w->q.to_place == PLACE_POD)
		return hop_open(w, FAULT_UPSTREAM_UNTESTED,
				FMT(w, "# check that the router routes %s via this node",
				    CIDR(w, w->q.lease->subnet)),
				FMT(w, "%s from %s get the pod's reply directly via %s",
				    phrase_traffic(w), w->from, w->r.last.link),
				"whether that subnet is routed to this node. Via another node, "
				"kube-proxy drops the traffic as INVALID");
	if (w->e.probe.client.answered && w->e.probe.client_full.silent)
		return hop_open(w, FAULT_MTU_BLACK_HOLE, phrase_fix_mtu(w, &w->q.from),
				FMT(w,
				    "this node accepts %s. %s replies to small pings, but not to "
				    "full-size ones, and no ICMP error comes",
				    phrase_traffic(w), w->from),
				"which hop has a smaller MTU");
	if (w->q.to_place != PLACE_NODE && w->e.next_hop_arp.silent && !reacts)
		return hop_open(w, FAULT_ADDRESS_NOT_ANNOUNCED, FIX_OF_FAULT,
				FMT(w, "this node accepts the traffic, but on %s no host claims %s",
				    w->e.inlet, w->to),
				"whether this node announces it, or a router has a route");
	return CONTINUE;
}

static enum hop_flow check_external_client(struct walk *w)
{
	const struct why_rule rule = netfilter_rule(w, RULE_SNAT);
	const char *dnat = "", *snat = "";

	if (w->q.from_place != PLACE_EXTERNAL)
		return CONTINUE;
	if (w->r.shadows_listener && step_responder(w) == STOP)
		return STOP;
	if (w->r.nat_text && !phrase_frontend(w))
		dnat = FMT(w, ": %s", w->r.nat_text);
	w->r.nat_text = NULL; /* the NAT has worked, so it explains no loss */
	if (check_return_path(w) == STOP)
		return STOP;
	if (w->r.has_snat)
		snat = FMT(w, ". The server sees source %s, set by %s%s", ADDR(w, w->r.snat),
			   rule.name,
			   rule.foreign ? "" : ", as externalTrafficPolicy is not Local");
	return hop_doubt(w, FAULT_UPSTREAM_UNTESTED,
			 FMT(w,
			     "# capture while the client connects:\n"
			     "tcpdump -ni any host %s and port %u",
			     w->from, w->q.port),
			 "this node accepts %s from %s to %s%s%s%s. Not known: whether a security "
			 "group, router or load balancer drops them first",
			 phrase_traffic(w), w->from, w->to,
			 w->r.probe->n_reactions ? ", and replies get there" : "", dnat, snat);
}

/* ---- how real traffic differs from probes ---- */

/* Checks for a busy UDP flow that has kept its old NAT. service.c checks the flows of Services. */
static enum hop_flow check_conntrack(struct walk *w)
{
	const bool host_port = w->ret->nat_rule.foreign && w->q.to_place == PLACE_NODE;

	if (w->r.dnat.node != w || phrase_frontend(w) || w->q.service)
		return CONTINUE;
	FOR_EACH(flow, w->e.flows)
		if (!ip_eq(&flow->ip, &w->r.dnat.to) && (host_port || ip_eq(&flow->ip, &w->q.to)))
			return hop_loss(w, FAULT_CONNTRACK_STALE,
					WHY_FIX(w->a, FAULT_CONNTRACK_STALE, "address", w->to,
						"old", ADDR(w, flow->ip)),
					"new flows work, but the one from port %u goes to %s",
					flow->source_port, ADDR(w, flow->ip));
	return CONTINUE;
}

/* Checks that connect() works like the probes. A socket differs from them: it picks its own source
 * address, and offloads checksums. */
static enum hop_flow check_socket(struct walk *w)
{
	const struct ip *src = &w->e.route.own.src;
	const bool other_source =
		w->q.from_place == PLACE_NODE && ip_is_set(src) && !ip_eq(src, &w->q.from);
	const char *seen =
		FMT(w, "%s replies to probes, but connect() to port %u fails", w->to, w->q.port);

	if (!w->e.probe.socket.known || w->e.probe.socket.answered)
		return CONTINUE;
	if (other_source && w->e.probe.bound_socket.answered)
		return hop_loss(w, FAULT_ROUTE_SOURCE_FILTERED,
				FMT(w, "# allow %s, or change the route's src", ADDR(w, *src)),
				"%s: route %s selects source %s, while %s works", seen,
				routing_name(w, &w->e.route.own), ADDR(w, *src), w->from);
	FOR_EACH(c, w->far ? w->far->e.counters : NULL)
		if (text_ends(c->counter, "InCsumErrors"))
			return hop_loss(w, FAULT_CHECKSUM_OFFLOAD, phrase_fix_offload(w),
					"%s, and node %s counts checksum errors", seen,
					phrase_peer(w));
	return hop_open(w, FAULT_CONNECT_FAILS, phrase_trace_both(w), seen,
			"whether offload, a rate limit or an owner match causes it");
}

static enum hop_flow check_follow_ups(struct walk *w)
{
	/* The server may have learned the path MTU from the large pings, and lowered its MSS. */
	if (w->q.tcp && w->e.pairs.fragmented)
		return hop_doubt(
			w, FAULT_MTU_UNTESTED, phrase_fix_mtu(w, &w->q.to),
			"%s replies in fragments, so it has a smaller path MTU for this client. "
			"Not known: whether other pods work",
			w->to);
	if (!w->q.tcp) {
		if (walk_pair(w, PROBE_PING_FULL) == PAIR_PASSES)
			hop_ok(w, "later", "pings of %u bytes work, too", w->e.pairs.ping_bytes);
	} else if (walk_pair(w, PROBE_LATER) != PAIR_PASSES) {
		hop_note(w, FAULT_ESTABLISHED_UNTESTED, "",
			 "Not known: whether packets pass after the handshake");
	} else if (walk_pair(w, PROBE_LATER_FULL) == PAIR_PASSES) {
		hop_ok(w, "later", "established connections pass packets of %u bytes",
		       w->e.pairs.resent_bytes ?: w->e.pairs.segment_bytes);
	} else if (walk_pair(w, PROBE_LATER_FULL) == PAIR_UNKNOWN) {
		hop_note(w, FAULT_ESTABLISHED_UNTESTED, "",
			 "Not known: whether full-size packets pass");
	}
	return CONTINUE;
}

/* Checks whether MTU-sized replies reach the client. Only the MTU-sized ping causes such
 * replies. */
static enum hop_flow check_large_replies(struct walk *w)
{
	const enum pair_verdict large_pings = walk_pair(w, PROBE_PING_FULL);

	if (walk_pair(w, PROBE_PING_SMALL) != PAIR_PASSES)
		return CONTINUE;
	if (large_pings == PAIR_UNKNOWN)
		return hop_note(w, FAULT_LARGE_PINGS_UNTESTED, "",
				"Not known: whether large replies reach the client");
	if (large_pings != PAIR_LOST)
		return CONTINUE;
	if (w->far || w->q.to_place != PLACE_PEER_POD || walk_rule_dropped(w, PROBE_PING_FULL))
		return CONTINUE;
	return hop_doubt(w, FAULT_LARGE_PINGS_LOST, phrase_trace_both(w),
			 "%s ignores pings of %u bytes. Not known: whether large replies arrive",
			 w->to, w->e.pairs.ping_bytes);
}

static enum hop_flow check_traffic_control(struct walk *w)
{
	const char *program = obstacle_untested_program(w);
	struct obstacle_list egress = {0};

	if (program)
		return hop_doubt(w, FAULT_CGROUP_PROGRAM, FIX_OF_FAULT,
				 "%s replies. Not known: what %s does", w->to, program);
	obstacle_add(w, ON_NODE(w), ATTACH_EGRESS, NULL, &egress);
	if (egress.n)
		hop_note(w, FAULT_TRAFFIC_SHAPED, obstacle_fix(w, &egress),
			 "Not known: whether traffic is slowed by %s", obstacle_text(w, &egress));
	if (w->r.n_lost)
		hop_note(w, FAULT_PACKET_LOSS, "", "1 of %u probes was lost", w->r.n_sent);
	return CONTINUE;
}

enum hop_flow step_reply(struct walk *w)
{
	if (!w->r.on_path)
		return hop_note(w, FAULT_NOT_PROBED, "",
				"%s replies to this node. Not known: whether it does to %s", w->to,
				w->from);
	return STEPS(w, check_conntrack, check_external_client, check_client_reacts, check_socket,
		     check_follow_ups, check_large_replies, check_traffic_control,
		     step_application);
}
