/* SPDX-License-Identifier: Apache-2.0 */
/* Runs the steps of the path analysis in order. */
#include <errno.h>

#include "diag/core/why/track.h"

static enum hop_flow check_tables(struct walk *w)
{
	/* After DNAT, the routes and neighbours of the original destination do not matter. */
	if (track_is_dnat_here(w))
		return STEPS(w, step_addressing, step_interfaces);
	return STEPS(w, step_addressing, step_lease, step_interfaces, step_route, step_neighbour,
		     step_fdb, step_wireguard);
}

/* Checks the tables of the other node, which decide the return path. */
static enum hop_flow check_peer_tables(struct walk *w)
{
	const struct hop *h;

	if (!w->far || !w->r.lossy || track_is_dnat_here(w))
		return CONTINUE;
	if (w->r.last.node == w && !w->r.left)
		return CONTINUE;
	w->far->here = FMT(w, "node %s", phrase_peer(w));
	if (w->r.last.node == w->far && track_is_total_loss(w))
		w->far->r.lost_via = w->r.last.link;
	w->far->e.names = w->e.names;
	w->far->e.node_names = w->e.node_names;
	if (STEPS(w->far, step_addressing, step_lease, step_interfaces, step_route, step_neighbour,
		  step_fdb, step_wireguard) == CONTINUE)
		return CONTINUE;
	h = hop_last(w->far);
	hop_loss(w, h->cause, h->remedy, "on node %s: %s", phrase_peer(w), h->text);
	hop_last(w)->root = h->root;
	hop_last(w)->unexplained = h->unexplained;
	hop_last(w)->headline = h->headline;
	hop_last(w)->node = phrase_peer(w);
	hop_last(w)->node_ip = h->node_ip;
	return STOP;
}

/* Adds notes about what the probes cannot show. */
static enum hop_flow note_limits(struct walk *w)
{
	const char *untraced = w->e.traced[NETNS_NODE].unreadable;
	const char *reason = w->e.pod_unreachable ? "it cannot be entered"
						  : "no pod with this address was found";
	const bool is_ptp = evidence_is_ptp(&w->e, w->e.client.veth);

	if (!w->r.probe->known)
		return CONTINUE;
	if (untraced)
		hop_note(w, FAULT_TRACE_UNAVAILABLE, "", "Not known: which rules match (%s)",
			 untraced);
	if (w->e.sender == SENDER_VETH) {
		w->ret->blind = FMT(
			w,
			"probes were sent with the pod's address from %s. Not known: the routes "
			"and rules in the pod",
			is_ptp ? "the node's end of its veth" : "a temporary bridge port");
		w->ret->has_second_interface = w->e.client.other_links != NULL;
		hop_add_note(w, FAULT_POD_NOT_ENTERED, "", w->ret->blind);
	}
	if (w->e.probe.veth.unreadable)
		reason = FMT(w, "no %s can be added (%s)",
			     is_ptp ? "temporary veth" : "bridge port", w->e.probe.veth.unreadable);
	if (!w->r.on_path) {
		w->r.unsure = true;
		w->ret->caveat = FMT(w, "The probes were sent from this node, not from pod %s: %s",
				     w->from, reason);
	}
	if (w->e.fast_flows)
		hop_ok(w, "fast",
		       "the flow cache on this node carries %llu of their connections (%llu "
		       "packets). New ones, and the probes, take the normal path",
		       (unsigned long long)w->e.fast_flows, (unsigned long long)w->e.fast_packets);
	return CONTINUE;
}

/* Ends the analysis if the client pod's packets leave through another interface than its veth,
 * because the node's routes and rules then do not apply. */
static enum hop_flow check_client_link(struct walk *w)
{
	const char *link = track_other_link(w);

	if (!link)
		return CONTINUE;
	if (step_pod_routes(w) == STOP)
		return STOP;
	hop_doubt(w, FAULT_POD_PATH_UNTRACED, phrase_run_in_pod(w, &w->e.client, WALK_ROUTES),
		  "pod %s sends %s via %s instead of %s, and %s. Not known: what happens beyond "
		  "that interface",
		  w->from, phrase_traffic(w), link, w->e.client.link,
		  w->r.lossy ? "they fail" : "gets replies");
	hop_last(w)->judged = true;
	return STOP;
}

static enum hop_flow check_outcome(struct walk *w)
{
	const char *no_veth = w->e.probe.veth.unreadable;
	enum hop_flow flow;

	if (!w->r.probe->known)
		return hop_note(w, FAULT_NOT_PROBED, "", "nothing could be sent to %s%s", w->to,
				no_veth ? FMT(w, ": no veth can be created (%s)", no_veth) : "");
	if (w->e.probe.socket.answered && !w->r.probe->answered)
		return hop_ok(w, "arrives", "%s accepts %s in %s", w->to, phrase_traffic(w),
			      phrase_rtt(w, &w->e.probe.socket));
	if (w->r.later)
		return step_later_loss(w);
	if (w->r.lossy && !w->r.reset && !ip_is_set(&w->r.probe->error_from))
		return step_timeout(w);
	flow = w->r.lossy ? step_refusal(w) : step_reply(w);
	hop_last(w)->refused = w->r.reset || w->r.probe->error == ECONNREFUSED;
	hop_last(w)->judged = !w->r.lossy;
	return flow;
}

static bool is_peer_trace_usable(const struct walk *w)
{
	/* If the other node answered probes but its trace saw none, the trace was not running at
	 * the time. */
	if (w->far->e.saw_nothing && w->e.probe.overlay.answered)
		return false;
	return !track_is_dnat_here(w) || evidence_saw_any(&w->far->e, TRAFFIC_REQUEST);
}

/* Returns the packet as NetworkPolicies see it. A pod's packets are masqueraded only after its own
 * node has applied the policies. */
static struct why_packet as_policies_see(const struct walk *w)
{
	const struct ip from =
		w->r.has_snat && w->q.from_place == PLACE_NODE ? w->r.snat : w->q.from;

	if (w->r.dnat.known)
		return (struct why_packet){from, w->r.dnat.to, (uint16_t)w->r.dnat.port};
	return (struct why_packet){from, w->q.to, (uint16_t)w->q.port};
}

static void summarise(const struct walk *w, struct why *ret)
{
	const struct sighting *egress = evidence_seen(&w->e, TRAFFIC_REQUEST, AT_EGRESS, w->r.dev);
	const bool untranslated = !w->r.dnat.known && ip_eq(&egress->to, &w->q.to);
	const bool leaves_cluster =
		w->q.to_place == PLACE_EXTERNAL && untranslated && !track_other_link(w);

	if (!ip_is_set(&ret->judged.to))
		ret->judged = as_policies_see(w);
	ret->nat = w->r.dnat.to;
	ret->snat = w->r.snat;
	ret->answered = w->r.arrived;
	ret->lossy = w->r.lossy;
	ret->unchanged = w->r.arrived && !w->r.lossy && leaves_cluster;
	ret->unheld = w->e.server.api.no_service && leaves_cluster && track_is_total_loss(w) &&
		      why_verdict(ret)->open;
	ret->peer_traced = w->far;
	ret->peer_is_talos = w->far && w->far->e.talos;
	ret->only_pinged = w->e.probe.ping.known && !w->q.port && !w->e.reversed &&
			   w->q.to_place & PLACE_ANY_POD;
}

void why(const char *facts, struct arena *a, struct why *ret)
{
	struct walk *w = walk_new(facts, a);
	enum hop_flow flow;

	*ret = (struct why){.head = phrase_ends(w)};
	w->ret = ret;
	if (w->far && !is_peer_trace_usable(w))
		w->far = NULL;
	if (w->far && track_is_dnat_here(w) && ip_is_set(&w->far->q.own)) {
		w->q.peer = w->far->q.own;
		w->q.has_peer = true;
		w->peer = ADDR(w, w->q.peer);
	}
	flow = STEPS(w, check_tables, step_duplicate_pod_ip, note_limits, step_track, step_rules,
		     check_client_link, step_duplicate_host_ip, step_service_nat, step_loss_pattern,
		     step_compare_nodes, check_peer_tables, step_pod_routes, step_ndp_rules,
		     step_arp, step_local_loss, step_between_nodes, step_inbound, check_outcome);
	/* What could not be observed does not matter if the packets arrive. */
	if (flow == CONTINUE && (w->r.arrived || w->r.reached))
		ret->result = HOP_OK;
	summarise(w, ret);
	if (w->far)
		why_add_peer_findings(ret, evidence_of_peer(facts, a), a);
}
