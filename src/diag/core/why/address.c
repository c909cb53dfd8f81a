/* SPDX-License-Identifier: Apache-2.0 */
/* Checks the addresses of the two ends against the Kubernetes API and the leases. */
#include "diag/core/why/netfilter.h"
#include "diag/core/why/track.h"
#include "model/firewall/border_chains.h"

static bool is_node_address(const struct api_pod *pod, const struct ip *ip)
{
	if (!ip_is_set(ip))
		return false;
	return ip_eq(ip, &pod->node_ip[!ip_is_v4(ip)]) || ip_eq(ip, &pod->external) ||
	       ip_eq(ip, &pod->internal);
}

/* Returns the podCIDR that should contain the pod's address, or NULL. */
static const struct cidr *pod_cidr(const struct api_pod *pod, const struct ip *ip)
{
	const struct cidr *cidr = &pod->pod_cidr[!ip_is_v4(ip)];

	if (pod->host_network || is_node_address(pod, ip))
		return NULL;
	return cidr_is_set(cidr) ? cidr : NULL;
}

static bool runs_here(const struct walk *w, const struct api_pod *pod)
{
	FOR_EACH(net, w->e.networks)
		if (is_node_address(pod, &net->node))
			return true;
	return false;
}

/* Reports a pod address outside the podCIDR. Only doctor on the pod's node can find where the
 * address came from. */
static enum hop_flow report_wrong_address(struct walk *w, const struct api_pod *pod,
					  const struct ip *ip, const struct cidr *cidr)
{
	const bool foreign = walk_place(w, ip) == PLACE_EXTERNAL;
	struct hop *h;

	hop_fault(w, FAULT_POD_IP_OUTSIDE_CIDR, FIX_OF_FAULT,
		  "%s has %s, outside podCIDR %s of Node %s. %s", pod->ref, ADDR(w, *ip),
		  CIDR(w, *cidr), pod->node,
		  foreign ? "Loden did not assign it" : "No route leads there");
	h = hop_last(w);
	h->unexplained = foreign ? "whether the runtime uses Loden's file in /etc/cni/net.d"
				 : "whether it comes from an earlier subnet or another CNI file";
	if (runs_here(w, pod)) {
		h->doctor.fault = FAULT_POD_IP_OUTSIDE_CIDR;
		return STOP;
	}
	h->node = pod->node;
	h->node_ip = pod->node_ip[!ip_is_set(&pod->node_ip[IPV4])];
	if (ip_is_set(&w->q.from) && !w->far && !w->e.by_plugin)
		h->remedy = FMT(w, "%s\n" WALK_BOTH, h->remedy, w->from, phrase_shell(w, pod->ref));
	return STOP;
}

static enum hop_flow check_pod_address(struct walk *w, const struct api_pod *pod,
				       const struct ip *ip)
{
	const struct address_info *lease = evidence_address(w->e.leases, ip);
	const struct cidr *cidr = pod_cidr(pod, ip);
	const enum place place = walk_place(w, ip);

	w->r.subject = pod->ref;
	if (!cidr)
		return CONTINUE;
	if (!cidr_contains(cidr, ip))
		return report_wrong_address(w, pod, ip, cidr);
	if (place == PLACE_EXTERNAL)
		return hop_fault(w, FAULT_POD_CIDR_OUTSIDE_NETWORK, FIX_OF_FAULT,
				 "podCIDR %s of Node %s, where %s runs, is not routed",
				 CIDR(w, *cidr), pod->node, pod->ref);
	/* If two Nodes have the same podCIDR, the older Node gets the packets. */
	if (place == PLACE_PEER_POD && pod->published && !is_node_address(pod, &lease->node))
		return hop_fault(w, FAULT_POD_CIDR_OVERLAP, FIX_OF_FAULT,
				 "%s runs on Node %s with podCIDR %s, but %s is routed to %s, "
				 "which is not %s",
				 pod->ref, pod->node, CIDR(w, *cidr), CIDR(w, lease->subnet),
				 ADDR(w, lease->node), pod->node);
	if (place != PLACE_UNALLOCATED || pod->published)
		return CONTINUE;
	return hop_fault(w, FAULT_PEER_WITHOUT_AGENT,
			 WHY_FIX(w->a, FAULT_PEER_WITHOUT_AGENT, "node", pod->node),
			 "%s runs on Node %s, which has no lease for %s", pod->ref, pod->node,
			 CIDR(w, *cidr));
}

bool why_is_misplaced(const char *facts, const char *from, struct arena *a, struct why *ret)
{
	struct walk *w = walk_new(facts, a);
	struct ip ip;

	*ret = (struct why){.head = FMT(w, "no probe can be sent from %s", from)};
	w->ret = ret;
	return ip_parse(from, &ip) && check_pod_address(w, &w->e.client.api, &ip) == STOP;
}

static enum hop_flow check_cidr_overlap(struct walk *w)
{
	const struct api_pod *client = &w->e.client.api, *server = &w->e.server.api;
	const struct cidr *a = pod_cidr(client, &w->q.from), *b = pod_cidr(server, &w->q.to);

	if (!a || !b || SAME(client->node, server->node) || !cidr_overlaps(a, b))
		return CONTINUE;
	return hop_fault(w, FAULT_POD_CIDR_OVERLAP, FIX_OF_FAULT,
			 "Node %s has %s, and Node %s has %s", client->node, CIDR(w, *a),
			 server->node, CIDR(w, *b));
}

/* Checks whether another node publishes this node's public IP. That happens with Vagrant, where
 * every machine has 10.0.2.15 on its default interface. */
static enum hop_flow check_public_ip(struct walk *w)
{
	if (!w->q.has_peer || ip_eq(&w->q.peer, &w->q.to))
		return CONTINUE;
	FOR_EACH(net, w->e.networks)
		if (ip_eq(&net->node, &w->q.peer) && cidr_is_set(&net->subnet) &&
		    !cidr_eq(&net->subnet, &w->q.lease->subnet))
			return hop_fault(w, FAULT_DUPLICATE_PUBLIC_IP, FIX_OF_FAULT,
					 "%s is published by this node and by the owner of %s",
					 w->peer, CIDR(w, w->q.lease->subnet));
	return CONTINUE;
}

static enum hop_flow check_macvlan(struct walk *w)
{
	if (!w->r.lossy || w->q.from_place != PLACE_NODE)
		return CONTINUE;
	FOR_EACH(l, w->e.server.other_links)
		if (l->has_address && l->sub_interface)
			return hop_fault(w, FAULT_MACVLAN_PARENT, FIX_OF_FAULT,
					 "%s is on %s interface %s of a local pod", w->to, l->kind,
					 l->name);
	return CONTINUE;
}

static enum hop_flow check_server_address(struct walk *w)
{
	const struct api_pod *pod = &w->e.server.api;
	const bool stale_host_ip = pod->host_network && !is_node_address(pod, &w->q.to);

	if (w->r.lossy && w->q.to_place == PLACE_EXTERNAL && stale_host_ip)
		w->ret->caveat = FMT(w,
				     "%s uses hostNetwork, but %s is not an address of Node %s. If "
				     "that has changed, recreate the pod",
				     pod->ref, w->to, pod->node);
	/* Skip the check unless the path fails, because another network plugin may provide a
	 * working path to a pod outside the podCIDR. */
	if (!w->r.lossy && (w->q.to_place != PLACE_UNALLOCATED || w->r.probe->known))
		return CONTINUE;
	return check_pod_address(w, pod, &w->q.to);
}

enum hop_flow step_addressing(struct walk *w)
{
	if (STEPS(w, check_cidr_overlap, check_public_ip) == STOP) {
		w->ret->head = FMT(w, "this node cannot tell where %s is", w->to);
		return STOP;
	}
	if (w->q.to_place == PLACE_PEER_POD && w->e.route.peer.local)
		return hop_fault(w, FAULT_PEER_IP_IS_LOCAL, FIX_OF_FAULT,
				 "overlay packets to %s are delivered locally", w->peer);
	if (w->q.service && w->q.to_place == PLACE_POD && w->q.from_place == PLACE_POD)
		return hop_fault(w, FAULT_CLUSTER_IP_IN_POD_SUBNET, FIX_OF_FAULT,
				 "%s is in %s, so pods look for it on their bridge", w->to,
				 CIDR(w, w->q.lease->subnet));
	return STEPS(w, check_macvlan, check_server_address);
}

/* ---- the destination's lease ---- */

static enum hop_flow report_rejected_lease(struct walk *w)
{
	const char *reason = evidence_setting(w->e.notes, w->to)->text;

	/* Older agents name their notes by number, not by address, so search by subnet. */
	FOR_EACH(note, w->e.notes)
		if (!reason[0] && cidr_eq(&note->peer, &w->q.lease->subnet))
			reason = note->text;
	hop_fault(w, FAULT_LEASE_REJECTED, reason[0] ? FIX_OF_FAULT : "", "node %s has subnet %s%s",
		  phrase_peer(w), CIDR(w, w->q.lease->subnet),
		  reason[0] ? FMT(w, ": %s", reason) : "");
	if (!reason[0])
		return hop_ask_doctor(w, "the agent's reason");
	hop_last(w)->doctor =
		(struct hop_query){.fault = FAULT_PEER_BACKEND_DIFFERS, .peer = w->q.lease->node};
	return STOP;
}

/* Adds to the hop that the border has dropped the probes, because a host may have the address. */
static void note_border(struct walk *w, struct hop *h)
{
	const struct rule_hit *r = netfilter_find(w, RULE_DROP);

	if (!r || !text_begins(r->in.table, "loden") || !SAME(r->chain, BORDER_CHAIN_TO_UNASSIGNED))
		return;
	h->text = FMT(w, "%s, so Loden keeps the packets off the default route", h->text);
	h->remedy = FMT(w, "%s\n# if a host outside the cluster has it, add a route to that host",
			h->remedy);
}

static enum hop_flow check_unallocated(struct walk *w)
{
	if (w->e.agent_down)
		return hop_fault(w, FAULT_AGENT_DOWN, FIX_BY_AGENT,
				 "the saved leases do not cover %s", w->to);
	if (w->e.source_problem[0]) {
		hop_fault(w, FAULT_SOURCE_UNAVAILABLE, "", "no known lease covers %s: %s", w->to,
			  w->e.source_problem);
		return hop_ask_doctor(w, "what blocks the connection");
	}
	if (w->r.lossy && w->e.probe.from_node.answered)
		return hop_fault(w, FAULT_NETWORK_OVERLAP,
				 "# renumber that host, or change Network",
				 "no node owns %s, but another host replies from it", w->to);
	/* While a route exists, report the fault only after probes were lost, because some host may
	 * answer. */
	if (!w->r.lossy && w->e.route.to.known && !w->e.route.to.none)
		return CONTINUE;
	hop_fault(w, FAULT_ADDRESS_UNALLOCATED,
		  WHY_FIX(w->a, FAULT_ADDRESS_UNALLOCATED, "address", w->to), "no lease covers %s",
		  w->to);
	note_border(w, hop_last(w));
	return hop_ask_doctor(w, "if it is correct, why this node has not learned its lease");
}

/* Returns whether the destination is port 53 of a link-local address, as for NodeLocal DNSCache.
 * 169.254.169.0/24 does not count, because clouds serve DNS there. */
static bool is_node_local_dns(const struct walk *w)
{
	const uint32_t address = ip_to_v4(&w->q.to);

	return w->q.port == 53 && address >> 16 == 0xa9fe && address >> 8 != 0xa9fea9;
}

enum hop_flow step_lease(struct walk *w)
{
	if (w->q.to_place == PLACE_EXTERNAL && is_node_local_dns(w) && track_is_total_loss(w))
		return hop_fault(w, FAULT_NODE_LOCAL_DNS_MISSING, FIX_OF_FAULT,
				 "link-local %s is not configured, and nothing replies", w->to);
	if (w->q.to_place == PLACE_UNALLOCATED)
		return check_unallocated(w);
	if (w->q.to_place == PLACE_REJECTED)
		return report_rejected_lease(w);
	if (w->q.to_place == PLACE_UNKNOWN)
		return hop_note(w, FAULT_LEASES_UNKNOWN,
				WHY_FIX(w->a, FAULT_AGENT_DOWN, "agent", "usual"),
				"no lease is known for %s", w->to);
	return CONTINUE;
}
