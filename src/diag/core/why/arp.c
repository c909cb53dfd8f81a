/* SPDX-License-Identifier: Apache-2.0 */
/* Checks ARP and IPv6 neighbour discovery for duplicate addresses, and for lost requests or
 * replies. */
#include "backend/node_of.h"
#include "diag/core/why/netfilter.h"
#include "diag/core/why/obstacle.h"

/* ---- duplicate addresses ---- */

static enum hop_flow check_unique(struct walk *w, struct walk *node, const struct arp_replies *arp,
				  const struct ip *ip)
{
	const char *local = evidence_address(node->e.local, ip)->dev;
	const char *where = phrase_where(w, node, NETNS_NODE), *address = ADDR(w, *ip);

	if (!mac_is_set(&arp->mac[0]))
		return CONTINUE;
	w->r.subject = phrase_name(w, ip);
	if (local[0])
		return hop_fault(w, FAULT_DUPLICATE_POD_IP,
				 hop_at(w, node, NETNS_NODE,
					FMT(w,
					    "# remove the address from one of them:\nip -brief "
					    "address show to %s",
					    address)),
				 "%s of the pod behind %s is also on %s %s", address, arp->link[0],
				 local, where);
	if (!mac_is_set(&arp->mac[1]))
		return CONTINUE;
	return hop_fault(w, FAULT_DUPLICATE_POD_IP,
			 WHY_FIX(w->a, FAULT_DUPLICATE_POD_IP, "address", address),
			 "two pods claim %s %s: %s on %s, and %s on %s", address, where,
			 MAC(w, arp->mac[0]), arp->link[0], MAC(w, arp->mac[1]), arp->link[1]);
}

enum hop_flow step_duplicate_pod_ip(struct walk *w)
{
	struct walk *node = w->far ? w->far : w;
	const struct mac *cached = &node->e.cached_server_mac, *actual = &node->e.server.arp.mac[0];

	if (check_unique(w, w, &w->e.client.arp, &w->q.from) == STOP)
		return STOP;
	for (struct walk *n = w; n; n = n->far)
		if (check_unique(w, n, &n->e.server.arp, &w->q.to) == STOP)
			return STOP;
	if (w->r.lossy || !mac_is_set(cached) || !mac_is_set(actual) || mac_eq(cached, actual))
		return CONTINUE;
	/* The neighbour entry was stale, as when a new pod reuses an address. */
	return hop_doubt(w, FAULT_NEIGHBOUR_WAS_STALE, "",
			 "the entry for %s %s was %s. Not known: whether that was the only fault",
			 w->to, phrase_where(w, node, NETNS_NODE), MAC(w, *cached));
}

static const struct ip *next_host(const struct walk *w)
{
	if (w->q.from_place == PLACE_EXTERNAL)
		return &w->q.to;
	if (w->q.has_peer)
		return &w->q.peer;
	return ip_is_set(&w->r.via) ? &w->r.via : &w->q.to;
}

/* Checks whether two hosts answer ARP for the next hop. The kernel sends to the host that replied
 * last, so packets may arrive for a while. */
enum hop_flow step_duplicate_host_ip(struct walk *w)
{
	const struct mac *macs = w->e.next_hop_arp.mac;
	const struct ip *ip = next_host(w);
	const bool own = w->q.to_place == PLACE_NODE &&
			 !SAME(evidence_address(w->e.local, ip)->dev, "kube-ipvs0");
	const char *seen;

	if (!mac_is_set(&macs[own ? 0 : 1]))
		return CONTINUE;
	if (w->r.lossy && (!w->r.left || w->e.probe.overlay.answered))
		return CONTINUE;
	seen = FMT(w, "%s is claimed by %s and %s", ADDR(w, *ip), MAC(w, macs[0]),
		   own ? "this node" : MAC(w, macs[1]));
	if (w->r.lossy && w->q.has_peer && ip_eq(ip, &w->q.peer))
		return hop_fault(w, FAULT_NODE_IP_DUPLICATE,
				 hop_at(w, w->far, NETNS_NODE, FIX_OF_FAULT), "%s", seen);
	if (w->r.lossy)
		return hop_fault(w, FAULT_DUPLICATE_HOST_IP, FIX_OF_FAULT, "%s", seen);
	hop_doubt(w, FAULT_DUPLICATE_HOST_IP, FIX_OF_FAULT,
		  "%s. Not known: whether both are NICs of one host", seen);
	hop_last(w)->judged = true;
	return STOP;
}

/* ---- unanswered requests ---- */

enum progress {
	REQUEST_SENT,
	REQUEST_FROM_PORT,
	REQUEST_AT_NODE,
	REQUEST_TO_PORT,
	REQUEST_AT_POD,
	REPLY_FROM_POD,
	REPLY_FROM_PORT,
	REPLY_FROM_NODE,
	REPLY_TO_PORT,
	REPLY_RECEIVED,
};

static enum progress progress_of(const struct arp_sighting *s)
{
	/* These tables are indexed by [is a reply][is outgoing]. */
	static const enum progress in_pod[2][2] = {{REQUEST_AT_POD, REQUEST_SENT},
						   {REPLY_RECEIVED, REPLY_FROM_POD}};

	static const enum progress on_port[2][2] = {{REQUEST_FROM_PORT, REQUEST_TO_PORT},
						    {REPLY_FROM_PORT, REPLY_TO_PORT}};

	static const enum progress on_bridge[2][2] = {{REQUEST_AT_NODE, REQUEST_SENT},
						      {REPLY_RECEIVED, REPLY_FROM_NODE}};

	const bool outgoing = s->out[0];

	if (s->netns != NETNS_NODE)
		return in_pod[s->reply][outgoing];
	/* A ptp pod's veth counts as a bridge port for packets that the node sends, and as the
	 * bridge for packets that it receives. */
	if (s->master[0] || (s->on_ptp && outgoing))
		return on_port[s->reply][outgoing];
	return on_bridge[s->reply][outgoing];
}

static const char *link_of(const struct arp_sighting *s)
{
	return s->out[0] ? s->out : s->in;
}

/* Returns whether the ARP sighting is on the path between requester and target. A broadcast request
 * is seen at unrelated hosts as well. */
static bool is_on_path(const struct walk *node, const struct arp_sighting *s)
{
	const char *port = obstacle_port_of(node, &s->target), *bridge = node->q.bridge;
	const bool faces_pods = SAME(link_of(s), bridge) || SAME(s->master, bridge) || s->on_ptp;

	if (s->netns == NETNS_NODE && !faces_pods)
		return false;
	if (progress_of(s) == REQUEST_TO_PORT)
		return port && SAME(port, s->out);
	return progress_of(s) != REQUEST_AT_POD || s->local[0];
}

/* Returns the furthest sighting of a failed address resolution, or NULL if none failed. A NULL
 * `requester` matches any. */
static const struct arp_sighting *find_failure(const struct walk *node, const struct ip *requester,
					       const struct ip *target)
{
	const struct arp_sighting *last = NULL;
	enum progress success = REPLY_TO_PORT;

	FOR_EACH(s, node->e.arp) {
		if (s->netns != NETNS_NODE)
			success = REPLY_RECEIVED;
		if (!ip_eq(&s->target, target) || !is_on_path(node, s))
			continue;
		if (requester && !ip_eq(&s->requester, requester))
			continue;
		if (!last || progress_of(s) > progress_of(last))
			last = s;
	}
	return last && progress_of(last) < success ? last : NULL;
}

/* Returns whether the address is a pod gateway or an end of the path. A pod may also send ARP
 * requests for unrelated neighbours that are gone. */
static bool path_needs(const struct walk *node, const struct ip *ip)
{
	FOR_EACH(net, node->e.networks) {
		const struct ip gateway = node_of_gateway(&net->subnet, false);

		if (ip_eq(&gateway, ip))
			return true;
	}
	return ip_eq(ip, &node->q.from) || ip_eq(ip, &node->q.to);
}

static const struct arp_sighting *find_pod_failure(const struct walk *node, const struct ip *pod,
						   bool any_target)
{
	const struct arp_sighting *failure = NULL;

	FOR_EACH(s, node->e.arp) {
		if (failure || !ip_eq(&s->requester, pod) || ip_eq(&s->target, pod))
			continue;
		if (any_target || path_needs(node, &s->target))
			failure = find_failure(node, pod, &s->target);
	}
	return failure;
}

static const char *locate(struct walk *w, struct obstacle_site site, const struct arp_sighting *s,
			  const char *port, struct obstacle_list *list)
{
	const char *what = s->reply ? "the reply" : "the request";

	if (progress_of(s) == REQUEST_AT_NODE || progress_of(s) == REQUEST_AT_POD) {
		if (!s->local[0])
			return FMT(w, "the request arrives on %s, which lacks that address", s->in);
		obstacle_add(w, site, ATTACH_ARP_SETTING, s->in, list);
		obstacle_add(w, site, ATTACH_ARP_TABLE, NULL, list);
		obstacle_add(w, site, ATTACH_INGRESS, s->in, list);
		return FMT(w, "the request arrives on %s %s, and is ignored", s->in,
			   phrase_where(w, site.node, s->netns));
	}
	if (s->in[0]) {
		obstacle_add_bridge(w, site.node, s->in, list);
		obstacle_add(w, site, ATTACH_INGRESS, s->in, list);
		return FMT(w, "%s arrives on %s, and the bridge does not forward it", what, s->in);
	}
	if (s->netns != NETNS_NODE) {
		obstacle_add(w, ON_NODE(site.node), ATTACH_XDP, port, list);
	} else if (!s->master[0]) {
		obstacle_add_bridge(w, site.node, port, list);
		obstacle_add(w, site, ATTACH_EGRESS, port, list);
	}
	return FMT(w, "%s is last seen leaving via %s", what, s->out);
}

/* Explains why a pod sends no ARP reply. The explanation covers the bridge ports, because a bridge
 * whose ports are all blocked does not even send the request. */
static enum hop_flow check_absent_pod(struct walk *w, struct walk *node, const struct ip *ip,
				      bool lost)
{
	const char *port = obstacle_port_of(node, ip), *pod = ADDR(w, *ip);
	const char *link = port && evidence_is_ptp(&node->e, port) ? port : node->q.bridge;
	const char *seen = FMT(w, "%s sends no ARP reply on %s %s", pod, link,
			       phrase_where(w, node, NETNS_NODE));
	struct obstacle_list list = {0};

	if (lost && node == w && w->e.probe.by_default_route.answered)
		return hop_loss(w, FAULT_NETWORK_OVERLAP, "# renumber that host, or change Network",
				"%s replies via the default route, but pod subnet %s is routed to "
				"%s",
				pod, CIDR(w, w->q.lease->subnet), w->q.bridge);
	obstacle_add_bridge(w, node, port, &list);
	if (list.n) {
		w->r.unsure = false;
		return obstacle_report(w, FAULT_ARP_FAILED, ON_NODE(node), seen, &list);
	}
	if (port || !lost)
		return CONTINUE;
	if (text_begins(w->e.server.api.ref, "pod/"))
		return hop_loss(w, FAULT_POD_IP_NOT_CONFIGURED, FIX_OF_FAULT,
				"%s, although the API assigns it to %s", seen, w->e.server.api.ref);
	return hop_open(w, FAULT_NO_SUCH_POD, phrase_find_pod(w, pod), seen,
			"whether the pod is gone, or you mean a host in an overlapping network");
}

/* Reports a failed address resolution whose last sighting is `s`, unless `s` is NULL. `pod` is the
 * requester or the target. */
static enum hop_flow check_failure(struct walk *w, struct walk *node, const struct arp_sighting *s,
				   const struct ip *pod)
{
	const char *protocol = ip_is_v4(pod) ? "ARP" : "NDP";
	const char *port = obstacle_port_of(node, pod), *seen;
	struct obstacle_list list = {0};
	struct obstacle_site site;

	if (!s || node->e.arp_overflow.unreadable)
		return CONTINUE;
	if (progress_of(s) == REQUEST_AT_NODE && w->q.to_place == PLACE_POD &&
	    ip_eq(&s->target, &w->q.to))
		return check_absent_pod(w, w, &s->target, true);
	site = (struct obstacle_site){node, s->netns, s->local};
	seen = locate(w, site, s, port, &list);
	if (ip_eq(pod, &s->target))
		seen = FMT(w, "pod %s does not reply to %s: %s", ADDR(w, *pod), protocol, seen);
	else
		seen = FMT(w, "pod %s cannot resolve %s by %s: %s", ADDR(w, *pod),
			   ADDR(w, s->target), protocol, seen);
	if (list.n)
		return obstacle_report(w, FAULT_ARP_FAILED, site, seen, &list);
	if (progress_of(s) == REQUEST_AT_NODE && !s->local[0])
		return hop_add_loss(w, FAULT_ARP_FAILED,
				    hop_at(w, node, NETNS_NODE,
					   FMT(w,
					       "# compare the pod's routes with this:\nip "
					       "address show dev %s",
					       phrase_shell(w, s->in))),
				    seen);
	if (ip_eq(pod, &s->target) && progress_of(s) <= REQUEST_TO_PORT && !port)
		return CONTINUE; /* there may be no such pod */
	return hop_open(w, FAULT_ARP_FAILED, "", seen, "what drops it there");
}

/* Checks for a failed address resolution by a pod that received packets but sent no reply. The
 * pod's own network namespace cannot be traced. */
static enum hop_flow check_mute_pod(struct walk *w, struct walk *node, const struct ip *pod)
{
	const struct arp_sighting *s = find_pod_failure(node, pod, false);

	if (!s) {
		s = find_pod_failure(node, pod, true);
		w->r.unsure |= s != NULL;
	}
	return check_failure(w, node, s, pod);
}

static enum hop_flow check_bridge(struct walk *w)
{
	const struct sighting *s = &w->r.last;
	struct walk *node = s->node;
	const bool routed_to_pod =
		SAME(s->out, node->q.bridge) || evidence_is_ptp(&node->e, s->out);

	if (!w->r.at_pod_port && !routed_to_pod && !SAME(s->link, node->q.bridge))
		return CONTINUE;
	if (!s->reply && evidence_address(node->e.gone, &s->to)->yes)
		return hop_loss(w, FAULT_STALE_DNAT_RULE, FIX_OF_FAULT, "no pod on %s %s has %s",
				node->q.bridge, phrase_where(w, node, NETNS_NODE), ADDR(w, s->to));
	if (w->r.at_pod_port && check_mute_pod(w, node, &s->to) == STOP)
		return STOP;
	if (s->point == AT_POSTROUTING_END &&
	    check_failure(w, node, find_failure(node, NULL, &s->to), &s->to) == STOP)
		return STOP;
	if (s->reply || !(s->point & AT_TRANSMIT) || w->r.dnat.known)
		return CONTINUE;
	return node->e.server.arp.silent ? check_absent_pod(w, node, &w->q.to, true) : CONTINUE;
}

enum hop_flow step_arp(struct walk *w)
{
	const struct sighting *s = &w->r.last;
	struct obstacle_list others = {0};

	if (!w->r.on_path && w->e.client.arp.silent)
		return check_absent_pod(w, w, &w->q.from, false);
	if (w->e.sender == SENDER_VETH && w->r.arrived && !w->r.pod_reacts)
		return check_mute_pod(w, w, &w->q.from);
	if (!s->known || s->encapsulated || !track_is_total_loss(w))
		return CONTINUE;
	if (s->netns == NETNS_NODE)
		return check_bridge(w);
	if (s->point != AT_POSTROUTING_END)
		return CONTINUE;
	obstacle_find(w, &others);
	return check_failure(w, s->node, find_pod_failure(s->node, &s->from, !others.n), &s->from);
}
