/* SPDX-License-Identifier: Apache-2.0 */
/* Address planning: the two ends against the Kubernetes API and the leases. */
#include "diag/core/why/track.h"

#define OWN_CIDRS                                                                            \
	"# each Node needs a podCIDR of its own, and only a new Node can get another one:\n" \
	"kubectl get nodes -o custom-columns=NAME:.metadata.name,CIDR:.spec.podCIDR"

static bool is_node_address(const struct api_pod *pod, const struct ip *ip)
{
	if (!ip_is_set(ip))
		return false;
	return ip_eq(ip, &pod->node_ip[!ip_is_v4(ip)]) || ip_eq(ip, &pod->external) ||
	       ip_eq(ip, &pod->internal);
}

/* The podCIDR that should contain the pod's address; NULL = none. */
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

/* Only doctor on the pod's node can tell where the address came from. */
static enum hop_flow report_wrong_address(struct walk *w, const struct api_pod *pod,
					  const struct ip *ip, const struct cidr *cidr)
{
	const bool foreign = walk_place(w, ip) == PLACE_EXTERNAL;
	struct hop *h;

	hop_fault(w, CAUSE_POD_IP_OUTSIDE_CIDR,
		  "# mend the cause, and delete the pod, so that a new one starts",
		  "%s has the address %s, which is not in the subnet %s of its Node %s. %s",
		  pod->ref, ADDR(w, *ip), CIDR(w, *cidr), pod->node,
		  foreign ? "It is not even in the pods' network, so Loden has not given it"
			  : "No route leads there");
	h = hop_last(w);
	h->unexplained = foreign ? "whether the first file in /etc/cni/net.d is Loden's, and the "
				   "runtime uses CNI"
				 : "whether the address is of an earlier subnet, or from another "
				   "file in /etc/cni/net.d";
	if (runs_here(w, pod)) {
		h->doctor = "cni-conf-of-others\ncrio-uses-other-network\ncni-conf-"
			    "elsewhere\nbridge-of-other-subnet\nsubnet-on-two-bridges";
		return STOP;
	}
	h->node = pod->node;
	if (ip_is_set(&w->q.from) && !w->far)
		h->remedy = FMT(w, "%s\n" WALK_BOTH, h->remedy, w->from, phrase_shell(w, pod->ref));
	return STOP;
}

static enum hop_flow check_pod_address(struct walk *w, const struct api_pod *pod,
				       const struct ip *ip)
{
	const struct address_info *lease = evidence_address(w->e.leases, ip);
	const struct cidr *cidr = pod_cidr(pod, ip);
	const enum place place = walk_place(w, ip);

	if (!cidr)
		return CONTINUE;
	if (!cidr_contains(cidr, ip))
		return report_wrong_address(w, pod, ip, cidr);
	if (place == PLACE_EXTERNAL)
		return hop_fault(w, CAUSE_POD_CIDR_OUTSIDE_NETWORK,
				 "# make Network in net-conf.json the same as the cluster's "
				 "--cluster-cidr:\n"
				 "kubectl -n kube-flannel edit configmap kube-flannel-cfg",
				 "the subnet %s of the Node %s, where %s runs, is not in Loden's "
				 "Network",
				 CIDR(w, *cidr), pod->node, pod->ref);
	/* Of two Nodes with one podCIDR, the older one gets the packets. */
	if (place == PLACE_PEER_POD && pod->published && !is_node_address(pod, &lease->node))
		return hop_fault(w, CAUSE_POD_CIDR_OVERLAP, OWN_CIDRS,
				 "%s runs on the Node %s with the podCIDR %s. But %s belongs to "
				 "the node %s here, which is no address of %s",
				 pod->ref, pod->node, CIDR(w, *cidr), CIDR(w, lease->subnet),
				 ADDR(w, lease->node), pod->node);
	if (place != PLACE_UNALLOCATED || pod->published)
		return CONTINUE;
	return hop_fault(w, CAUSE_PEER_AGENT_MISSING,
			 FMT(w,
			     "kubectl -n kube-flannel get pods --field-selector spec.nodeName=%s",
			     phrase_shell(w, pod->node)),
			 "%s runs on the Node %s, where no agent has published the subnet %s",
			 pod->ref, pod->node, CIDR(w, *cidr));
}

bool why_is_misplaced(const char *facts, const char *from, struct arena *a, struct why *ret)
{
	struct walk *w = walk_new(facts, a);
	struct ip ip;

	*ret = (struct why){.head = FMT(w, "no packet can be sent for %s", from)};
	w->ret = ret;
	return ip_parse(from, &ip) && check_pod_address(w, &w->e.client.api, &ip) == STOP;
}

static enum hop_flow check_cidr_overlap(struct walk *w)
{
	const struct api_pod *client = &w->e.client.api, *server = &w->e.server.api;
	const struct cidr *a = pod_cidr(client, &w->q.from), *b = pod_cidr(server, &w->q.to);

	if (!a || !b || SAME(client->node, server->node) || !cidr_overlaps(a, b))
		return CONTINUE;
	return hop_fault(w, CAUSE_POD_CIDR_OVERLAP, OWN_CIDRS,
			 "the podCIDRs of the Nodes %s (%s) and %s (%s) overlap, so each takes the "
			 "other's pods for its own",
			 client->node, CIDR(w, *a), server->node, CIDR(w, *b));
}

/* As with Vagrant, where every machine has 10.0.2.15 on its default interface. */
static enum hop_flow check_public_ip(struct walk *w)
{
	if (!w->q.has_peer || ip_eq(&w->q.peer, &w->q.to))
		return CONTINUE;
	FOR_EACH(net, w->e.networks)
		if (ip_eq(&net->node, &w->q.peer) && cidr_is_set(&net->subnet) &&
		    !cidr_eq(&net->subnet, &w->q.lease->subnet))
			return hop_fault(w, CAUSE_DUPLICATE_PUBLIC_IP,
					 "# give each agent --iface with the link between the "
					 "nodes. Which is it?\n"
					 "ip -brief address",
					 "two nodes publish the address %s: this node, and the one "
					 "with the subnet %s",
					 w->peer, CIDR(w, w->q.lease->subnet));
	return CONTINUE;
}

static enum hop_flow check_macvlan(struct walk *w)
{
	if (!w->r.lossy || w->q.from_place != PLACE_NODE)
		return CONTINUE;
	FOR_EACH(l, w->e.server.other_links)
		if (l->has_address && l->sub_interface)
			return hop_fault(w, CAUSE_MACVLAN_PARENT,
					 "# use the pod's address in the pods' network, or give "
					 "this node such a link, too",
					 "%s is on the %s link %s of a pod on this node. Such a "
					 "link and its parent do not reach each other",
					 w->to, l->kind, l->name);
	return CONTINUE;
}

static enum hop_flow check_server_address(struct walk *w)
{
	const struct api_pod *pod = &w->e.server.api;
	const bool stale_host_ip = pod->host_network && !is_node_address(pod, &w->q.to);

	if (w->r.lossy && w->q.to_place == PLACE_EXTERNAL && stale_host_ip)
		w->ret->caveat = FMT(w,
				     "%s has hostNetwork, but its address %s is none of those of "
				     "its Node %s. If that node's address has changed, delete the "
				     "pod",
				     pod->ref, w->to, pod->node);
	/* Another network plugin may provide a working path to such a pod. */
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
		return hop_fault(w, CAUSE_PEER_IP_IS_LOCAL,
				 FMT(w,
				     "# if it is on kube-ipvs0, a Service has it as an external "
				     "IP:\n"
				     "ip -brief address show to %s",
				     w->peer),
				 "the address %s of the other node is a local one on this node, "
				 "too, so the overlay's packets stay here",
				 w->peer);
	if (w->q.service && w->q.to_place == PLACE_POD && w->q.from_place == PLACE_POD)
		return hop_fault(w, CAUSE_CLUSTER_IP_IN_POD_SUBNET,
				 "# the cluster needs a --service-cluster-ip-range outside of the "
				 "pods' Network",
				 "the networks of Services and of pods overlap: %s is in this "
				 "node's subnet %s, so pods look for it on their bridge",
				 w->to, CIDR(w, w->q.lease->subnet));
	return STEPS(w, check_macvlan, check_server_address);
}

/* ---- the destination's lease ---- */

static enum hop_flow report_rejected_lease(struct walk *w)
{
	const char *reason = evidence_setting(w->e.notes, w->to)->text;
	const bool overlaps = cidr_contains(&w->q.lease->subnet, &w->q.lease->node);

	/* Older agents only number their notes. */
	FOR_EACH(note, w->e.notes)
		if (!reason[0] && cidr_eq(&note->peer, &w->q.lease->subnet))
			reason = note->text;
	hop_fault(w, CAUSE_LEASE_REJECTED,
		  overlaps ? "# the pods' network overlaps with that of the nodes: give the pods "
			     "another Network"
			   : "",
		  "node %s has the subnet %s, but Loden leaves it out%s", w->peer,
		  CIDR(w, w->q.lease->subnet), reason[0] ? FMT(w, ": %s", reason) : "");
	return reason[0] ? STOP : hop_ask_doctor(w, "why. The agent gives no reason");
}

static enum hop_flow check_unallocated(struct walk *w)
{
	if (w->e.agent_down)
		return hop_fault(w, CAUSE_AGENT_DOWN, FIX_BY_AGENT,
				 "the agent of this node does not run, so this node does not know "
				 "where %s is",
				 w->to);
	if (w->e.source_problem[0]) {
		hop_fault(w, CAUSE_DATASTORE_UNREACHABLE, "",
			  "this node does not know where %s is, because it does not learn of "
			  "changes in the cluster: %s",
			  w->to, w->e.source_problem);
		return hop_ask_doctor(w, "what is in the way");
	}
	if (w->r.lossy && w->e.probe.from_node.answered)
		return hop_fault(w, CAUSE_NETWORK_OVERLAP,
				 "# give that machine another address, or the pods another Network",
				 "two networks overlap: %s is in the pods' network, and no node "
				 "has it, but another machine answers this node for it",
				 w->to);
	/* Let the probes show first whether anything answers. */
	if (!w->r.lossy && w->e.route.to.known && !w->e.route.to.none)
		return CONTINUE;
	hop_fault(
		w, CAUSE_ADDRESS_UNALLOCATED,
		FMT(w, "# is the address right?\nkubectl get pods -A -o wide | grep -wF %s", w->to),
		"%s is in the pods' network, but no node has a subnet with it", w->to);
	return hop_ask_doctor(w, "if it is, why this node has not learnt of it");
}

/* Link-local addresses are not routed, but clouds serve DNS in 169.254.169.0/24. */
static bool is_node_local_dns(const struct walk *w)
{
	const uint32_t address = ip_to_v4(&w->q.to);

	return w->q.port == 53 && address >> 16 == 0xa9fe && address >> 8 != 0xa9fea9;
}

enum hop_flow step_lease(struct walk *w)
{
	if (w->q.to_place == PLACE_EXTERNAL && is_node_local_dns(w) && track_is_total_loss(w))
		return hop_fault(w, CAUSE_NODE_LOCAL_DNS_MISSING,
				 "# run NodeLocal DNSCache on this node, also if that has a "
				 "taint.\n"
				 "# Else correct kubelet's clusterDNS. Where it "
				 "runs:\n" WALK_DNS_CACHE,
				 "no DNS cache has the link-local address %s on this node, and "
				 "nobody else answers for it. NodeLocal DNSCache adds its address "
				 "on each node where its pod runs",
				 w->to);
	if (w->q.to_place == PLACE_UNALLOCATED)
		return check_unallocated(w);
	if (w->q.to_place == PLACE_REJECTED)
		return report_rejected_lease(w);
	if (w->q.to_place == PLACE_UNKNOWN)
		return hop_note(w, CAUSE_LEASES_UNKNOWN, "systemctl restart loden",
				"no agent answers, and there is no saved state: nobody here knows "
				"which node has %s",
				w->to);
	return CONTINUE;
}
