/* SPDX-License-Identifier: Apache-2.0 */
/* Explains the loss of packets that have left this node. Control probes test whether packets reach
 * the other node, pass through the overlay, and pass at full size. */
#include <errno.h>
#include <string.h>

#include "diag/core/why/netfilter.h"
#include "diag/core/why/obstacle.h"

static bool uses_overlay(const struct walk *w)
{
	return SAME(w->r.dev, w->q.overlay);
}

static const char *fix_mtu(struct walk *w, unsigned mtu)
{
	return WHY_FIX(w->a, FAULT_PATH_MTU_LOW, "mtu", FMT(w, "%u", mtu));
}

/* ---- which packets were lost ---- */

static enum hop_flow check_source_ports(struct walk *w)
{
	const bool encapsulated = w->r.last.encapsulated;
	const unsigned n_smaller_group = MIN(w->r.n_lost, w->r.n_sent - w->r.n_lost);

	struct port_range {
		unsigned min, max;
	} lost = {UINT16_MAX, 0}, passed = lost;

	if (!w->r.left || (encapsulated ? w->r.last.reply : !w->r.has_snat))
		return CONTINUE;
	/* With so few packets, the split could be chance. */
	if (n_smaller_group < (encapsulated ? 4 : 2))
		return CONTINUE;
	for (unsigned i = 0; i < w->r.n_sent; i++) {
		struct port_range *range = w->r.lost >> i & 1 ? &lost : &passed;

		range->min = MIN(range->min, w->e.source_ports[i]);
		range->max = MAX(range->max, w->e.source_ports[i]);
	}
	if (!lost.min || (lost.max > passed.min && lost.min < passed.max))
		return CONTINUE;
	/* If the source ports are consecutive, the split into lost and passed ports shows only when
	 * a rate limit began. */
	if (MAX(lost.max, passed.max) - MIN(lost.min, passed.min) < PROBE_PACKETS_MAX)
		return CONTINUE;
	if (encapsulated)
		return hop_loss(w, FAULT_OVERLAY_PORTS_FILTERED,
				WHY_FIX(w->a, FAULT_OVERLAY_PORTS_FILTERED, "port",
					FMT(w, "%u", w->q.overlay_port)),
				"source ports %u-%u time out, while %u-%u work", lost.min, lost.max,
				passed.min, passed.max);
	return hop_loss(w, FAULT_SNAT_PORTS_FILTERED, FIX_OF_FAULT,
			"SNAT ports %u-%u time out, while %u-%u work", lost.min, lost.max,
			passed.min, passed.max);
}

enum hop_flow step_loss_pattern(struct walk *w)
{
	const uint32_t offloaded = PROBE_BY_CARD & (uint32_t)((1ull << w->r.n_sent) - 1);

	if (w->r.later || w->r.n_lost < 2)
		return CONTINUE;
	if (!w->e.offload_tested || w->r.lost != offloaded)
		return check_source_ports(w);
	return hop_loss(w, FAULT_CHECKSUM_OFFLOAD, phrase_fix_offload(w),
			"exactly those with an offloaded checksum");
}

/* ---- the two nodes' settings ---- */

static const char *describe_overlay(struct walk *w)
{
	if (!w->q.overlay[0])
		return "no overlay";
	return w->q.overlay_port ? FMT(w, "%s with UDP port %u", w->q.overlay, w->q.overlay_port)
				 : w->q.overlay;
}

static const struct interface_state *underlay_link(const struct walk *w)
{
	return evidence_link(&w->e, w->q.overlay[0] ? w->e.route.peer.dev : w->e.route.to.dev);
}

static bool loses_only_large(const struct walk *w)
{
	if (w->r.later)
		return w->r.large_bytes && w->r.left;
	return w->e.probe.overlay.answered && w->e.probe.overlay_full.silent && !w->r.lossy;
}

static bool overlays_differ(const struct walk_question *a, const struct walk_question *b)
{
	return b->bridge[0] &&
	       (strcmp(a->overlay, b->overlay) != 0 || a->overlay_port != b->overlay_port);
}

enum hop_flow step_compare_nodes(struct walk *w)
{
	const struct interface_state *here, *there;

	if (!w->far || w->q.to_place != PLACE_PEER_POD)
		return CONTINUE;
	if (w->r.lossy && w->r.left && overlays_differ(&w->q, &w->far->q))
		return hop_loss(w, FAULT_BACKEND_MISMATCH, FIX_OF_FAULT,
				"this node uses %s, and node %s uses %s", describe_overlay(w),
				phrase_peer(w), describe_overlay(w->far));
	here = underlay_link(w);
	there = underlay_link(w->far);
	if (!here->mtu || !there->mtu || here->mtu == there->mtu || !loses_only_large(w))
		return CONTINUE;
	return hop_loss(
		w, FAULT_UPLINK_MTU_MISMATCH,
		FMT(w, "# use one MTU on both, or:\n%s", fix_mtu(w, MIN(here->mtu, there->mtu))),
		"%s has MTU %u on this node, and %s has %u on node %s", here->name, here->mtu,
		there->name, there->mtu, phrase_peer(w));
}

/* ---- the next hop to the other node ---- */

/* Returns the source address of the other node's packets. Returns NULL if the address is unknown,
 * or is that node's public IP. */
static const struct ip *peer_source(const struct walk *w)
{
	const struct ip *src;

	if (!w->far)
		return NULL;
	src = w->far->q.overlay[0] ? &w->far->e.route.peer.src : &w->far->e.route.own.src;
	return ip_is_set(src) && !ip_eq(src, &w->q.peer) ? src : NULL;
}

static enum hop_flow report_peer_arp(struct walk *w, const char *dev)
{
	const struct ip *source = peer_source(w);

	if (source)
		return hop_loss(
			w, FAULT_PUBLIC_IP_WRONG, hop_at(w, w->far, NETNS_NODE, FIX_OF_FAULT),
			"node %s publishes %s, which sends no ARP reply on %s. It sends from %s",
			phrase_peer(w), w->peer, dev, ADDR(w, *source));
	if (w->far)
		return hop_open(w, FAULT_PEER_UNREACHABLE,
				"# compare the VLANs and netmasks of both nodes:\nip -brief "
				"address",
				FMT(w, "node %s is up, but ARP for %s gets no reply on %s",
				    phrase_peer(w), w->peer, dev),
				"whether they are on different segments, or ARP is filtered");
	return hop_open(w, FAULT_PEER_UNREACHABLE, "",
			FMT(w, "node %s does not reply to ARP on %s", phrase_peer(w), dev),
			"whether it is down or on another network");
}

static enum hop_flow report_no_carrier(struct walk *w, const char *dev)
{
	hop_loss(w, FAULT_PEER_UNREACHABLE, fault_rows[FAULT_UPLINK_NO_CARRIER].fix,
		 "the uplink %s has no carrier", dev);
	hop_last(w)->root = FAULT_UPLINK_NO_CARRIER;
	return STOP;
}

enum hop_flow step_next_hop(struct walk *w)
{
	const struct sighting *s = &w->r.last;
	const struct neighbour_entry *n = uses_overlay(w) ? &w->e.peer_next_hop : &w->e.next_hop;
	const struct mac *actual = &w->e.next_hop_arp.mac[0];
	const char *dev = w->e.route.peer.dev;
	const struct interface_state *uplink = evidence_link(&w->e, dev);
	const bool outbound = s->node == w && !s->reply && (w->r.left || s->encapsulated);
	const bool direct = ip_eq(&n->ip, &w->q.peer);
	const bool stale = mac_is_set(actual) && mac_is_set(&n->mac) && !mac_eq(actual, &n->mac);

	if (!w->q.has_peer || !outbound || w->e.probe.peer.answered || w->e.probe.overlay.answered)
		return CONTINUE;
	if (uplink->up && !uplink->running && SAME(dev, w->q.uplink))
		return report_no_carrier(w, dev);
	if (w->e.route.from_peer.error == EXDEV)
		return hop_loss(w, FAULT_RP_FILTER, phrase_fix_rp_filter(w, "all"),
				"packets from node %s to %s do not arrive on %s, which the return "
				"route uses",
				phrase_peer(w), ADDR(w, w->e.route.peer.src), dev);
	if (n->failed && !direct)
		return hop_loss(
			w, FAULT_PEER_UNREACHABLE,
			FMT(w, "# check the route:\nip route get %s", w->peer),
			"the route to node %s uses gateway %s, which sends no ARP reply on %s",
			phrase_peer(w), ADDR(w, n->ip), dev);
	if (step_peer_route(w) == STOP)
		return STOP;
	if (n->failed)
		return report_peer_arp(w, dev);
	if (!direct || !stale || !dev[0])
		return CONTINUE;
	return hop_loss(w, FAULT_NEIGHBOUR_STALE,
			WHY_FIX(w->a, FAULT_NEIGHBOUR_STALE, "address", w->peer, "link", dev),
			"packets for node %s go to %s on %s instead of %s", phrase_peer(w),
			MAC(w, n->mac), dev, MAC(w, *actual));
}

/* ---- between the nodes ---- */

static bool is_lost_between(const struct walk *w)
{
	if (!w->q.has_peer || !w->r.lossy || !w->r.left || w->r.reset)
		return false;
	return w->q.to_place == PLACE_PEER_POD || (w->far && w->q.to_place == PLACE_PEER);
}

static bool peer_is_up(const struct walk *w)
{
	return w->e.probe.peer.answered || walk_reaches_kubelet(w);
}

/* Describes the packets as the underlay sees them. */
static const char *outer_traffic(struct walk *w)
{
	if (w->q.to_place == PLACE_PEER)
		return phrase_traffic(w);
	if (!uses_overlay(w))
		return "packets with pod IPs";
	if (w->q.overlay_port)
		return FMT(w, "UDP port %u", w->q.overlay_port);
	return w->q.overlay_protocol ? FMT(w, "IP protocol %u", w->q.overlay_protocol)
				     : "the overlay";
}

static const char *fix_allow(struct walk *w)
{
	if (w->q.to_place != PLACE_PEER && !uses_overlay(w))
		return phrase_fix_unless_tunnel(
			w, w->r.dev,
			"# in a cloud, allow the pod network in the security group, and disable "
			"the source/destination check.\n"
			"# Otherwise use vxlan without DirectRouting");
	return FMT(w, "# allow %s between the nodes (firewall, security group)",
		   w->q.to_place == PLACE_PEER ? "this traffic" : outer_traffic(w));
}

static const char *fix_public_ip(struct walk *w)
{
	const struct api_pod *pod = &w->e.server.api;
	const struct ip *source = peer_source(w), *better = &pod->external;

	/* The InternalIP does not help if the node already sends from it, as behind NAT. */
	if (!ip_is_set(better) && !(source && ip_eq(source, &pod->internal)))
		better = &pod->internal;
	if (!pod->node[0] || !ip_is_set(better))
		return FMT(w,
			   "# if it is behind NAT or has another interface, publish that address "
			   "with the Node annotation flannel.alpha.coreos.com/public-ip-overwrite\n"
			   "# otherwise:\n%s",
			   fix_allow(w));
	return FMT(w,
		   "# if it is behind NAT or has another interface, publish that address:\n"
		   "kubectl annotate node %s flannel.alpha.coreos.com/public-ip-overwrite=%s\n"
		   "# otherwise:\n"
		   "%s",
		   phrase_shell(w, pod->node), ADDR(w, *better), fix_allow(w));
}

struct diagnosis {
	enum fault cause;
	const char *fix, *detail;
};

static struct diagnosis diagnose_underlay(struct walk *w, bool has_xdp)
{
	const bool pings_pass =
		uses_overlay(w) ? w->e.probe.overlay.answered : w->e.probe.ping.answered;
	const char *inspection = "# look for a device that does deep packet inspection";
	const struct ip *source = peer_source(w);
	struct diagnosis d = {FAULT_UNDERLAY_DROP, fix_allow(w), ""};

	if (!w->r.all_lost)
		d.fix = "# check the NICs and the switch for errors:\nip -s link";
	else if (w->r.large_bytes)
		d = (struct diagnosis){FAULT_PATH_MTU_LOW, phrase_fix_mtu(w, &w->q.peer),
				       ". Small ones pass"};
	else if (w->r.later)
		d.fix = inspection;
	else if (pings_pass && w->q.port)
		d = (struct diagnosis){d.cause,
				       uses_overlay(w) ? inspection
						       : "# allow that port between the nodes",
				       ". Pings pass"};
	else if (w->e.probe.peer.answered)
		d.detail = FMT(w, ". Pings pass, so %s drops %s",
			       has_xdp ? "something" : "the network", outer_traffic(w));
	else if (has_xdp)
		return d;
	else if (!peer_is_up(w) && !w->r.last.reply)
		d = (struct diagnosis){
			FAULT_PUBLIC_IP_UNREACHABLE, fix_public_ip(w),
			FMT(w, ". Nothing replies at %s%s", w->peer,
			    source ? FMT(w, "; it sends from %s", ADDR(w, *source)) : "")};
	else if (w->r.last.encapsulated)
		d.detail = FMT(w, ". %s the network drops %s",
			       peer_is_up(w) ? "TCP passes, so" : "So", outer_traffic(w));
	return d;
}

/* Reports a loss between the nodes. Both nodes were traced, so the place of the loss is proven. */
static enum hop_flow check_both_traces(struct walk *w)
{
	const struct sighting *s = &w->r.last;
	const char *nodes[] = {"this node", FMT(w, "node %s", phrase_peer(w))},
		   *directions[] = {"forward", "return"};
	const char *xdp = obstacle_xdp(w, s->reply ? w : w->far);
	struct diagnosis d = diagnose_underlay(w, xdp[0]);

	/* Encrypted packets can only be counted. The other node counted for a longer time, so its
	 * count of sent packets is used only if the trace shows that it replied. */
	for (int back = 0; back <= s->reply; back++) {
		const struct walk *sender = back ? w->far : w, *receiver = back ? w : w->far;

		if (!sender->e.wg.sent.value || !SAME(receiver->e.wg.received.text, "0"))
			continue;
		return hop_loss(
			w, FAULT_UNDERLAY_DROP,
			w->e.probe.peer.answered ? fix_allow(w)
						 : phrase_fix_unless_tunnel(w, w->e.probe.peer.via,
									    fix_public_ip(w)),
			"on the %s path, overlay packets leave %s, and none reaches %s%s",
			directions[back], nodes[back], nodes[!back],
			w->e.probe.peer.answered
				? FMT(w, ". Pings pass, so the network drops %s", outer_traffic(w))
				: "");
	}
	if (uses_overlay(w) && !w->q.overlay_visible)
		return CONTINUE;
	if (track_is_total_loss(w))
		d.fix = phrase_fix_unless_tunnel(s->node, s->link, d.fix);
	if (track_is_total_loss(w) && walk_is_tunnel(s->node, s->link))
		d.detail = FMT(w, ". %s is a tunnel, and the trace ends there", s->link);
	return hop_loss(w, d.cause, xdp[0] ? "ip link" : d.fix,
			"%s are lost on the %s path: they leave %s via %s, and do not reach "
			"%s%s%s%s",
			phrase_packets(w, s->reply, s->encapsulated), directions[s->reply],
			nodes[s->reply], s->link, nodes[!s->reply], d.detail,
			xdp[0] ? ". Ahead of the trace runs " : "", xdp);
}

static enum hop_flow check_kubelet(struct walk *w)
{
	const struct probe_result *p = &w->e.probe.kubelet;

	if (p->answered)
		return hop_ok(w, "TCP", "%s: kubelet (port 10250) replies in %s", w->peer,
			      phrase_rtt(w, p));
	/* No fault: the node may have no kubelet, or a firewall may restrict the port. */
	if (!p->stuck)
		return CONTINUE;
	return hop_open(w, FAULT_KUBELET_TLS_STALLS,
			p->large_missing ? phrase_fix_mtu(w, &w->q.peer) : "",
			FMT(w, "%s: port 10250 accepts connections, but %s", w->peer,
			    p->large_missing ? "large packets are lost" : "TLS times out"),
			p->large_missing ? "which hop has a smaller MTU"
					 : "whether an MTU or a firewall causes it");
}

static enum hop_flow check_underlay(struct walk *w)
{
	const bool overlay_works =
		w->e.probe.overlay.answered || w->e.probe.ping.answered || w->r.arrived;
	const char *via = w->e.probe.peer.via;

	if (w->r.lossy && w->r.left && step_next_hop(w) == STOP)
		return STOP;
	if (w->e.probe.peer.answered)
		hop_ok(w, "underlay", "%s replies in %s", w->peer, phrase_rtt(w, &w->e.probe.peer));
	if (!is_lost_between(w))
		return CONTINUE;
	if (w->far)
		return check_both_traces(w);
	if (!w->e.probe.peer.silent || overlay_works || peer_is_up(w))
		return CONTINUE;
	if (w->e.probe.kubelet.stuck)
		return check_kubelet(w);
	return hop_open(
		w, FAULT_PEER_UNREACHABLE, phrase_trace_both(w),
		FMT(w, "node %s replies neither to pings nor over the overlay", phrase_peer(w)),
		walk_is_tunnel(w, via)
			? FMT(w, "whether it is down, or tunnel %s does not lead there", via)
			: "whether it is down, or a firewall drops everything");
}

/* ---- the overlay ---- */

static enum hop_flow report_overlay(struct walk *w)
{
	const struct probe_result *port = &w->e.probe.overlay_port;
	const char *seen = FMT(w, "node %s is up, but does not reply %s", phrase_peer(w),
			       uses_overlay(w) ? FMT(w, "via %s", w->r.dev) : "at its pod gateway");

	if (ip_is_set(&port->error_from) && uses_overlay(w))
		return hop_open(w, FAULT_OVERLAY_REJECTED, phrase_trace_both(w),
				FMT(w, "%s rejects %s of node %s (ICMP %s)",
				    ADDR(w, port->error_from), outer_traffic(w), phrase_peer(w),
				    phrase_icmp(w, port)),
				"whether its firewall does that, or it has no overlay interface");
	if (w->far && !w->r.last.reply && w->far->e.wg.received.value)
		return hop_open(
			w, FAULT_WIREGUARD_NOT_DECRYPTED, FIX_OF_FAULT,
			FMT(w, "encrypted packets reach node %s, but no probe does",
			    phrase_peer(w)),
			"whether its firewall drops them, the keys differ, or its handshake reply "
			"is lost");
	if (!peer_is_up(w))
		seen = FMT(w, "node %s does not reply via %s", phrase_peer(w), w->r.dev);
	if (w->e.peer_probe_age_s[0])
		seen = FMT(w, "%s. Its own probes arrived %s s ago, so the forward path fails",
			   seen, w->e.peer_probe_age_s);
	hop_open(w, FAULT_OVERLAY_NO_REPLY, phrase_trace_both(w), seen,
		 FMT(w, "whether the network drops %s, or %s", outer_traffic(w),
		     hop_lacks_handshake(w) ? "that node does, or has another key or PSK"
					    : "that node does"));
	/* rp_filter on this node would drop the other node's ARP requests, so that the other node
	 * sends no reply at all. */
	if (!hop_last(w)->doctor.fault && walk_is_off_uplink(w, w->e.route.peer.dev))
		hop_last(w)->doctor.fault = FAULT_OTHER_WAY_BACK;
	return STOP;
}

static enum hop_flow check_overlay(struct walk *w)
{
	const bool others_pass = w->e.probe.ping.answered || w->e.probe.overlay_tcp.answered ||
				 w->e.probe.from_node.answered || w->r.arrived;

	if (w->e.probe.overlay.outer_only && w->r.lossy)
		return hop_open(w, FAULT_OVERLAY_INPUT_DROPPED,
				FMT(w, "# check that the firewall of this node allows incoming %s",
				    outer_traffic(w)),
				FMT(w, "replies from node %s arrive, but never reach %s",
				    phrase_peer(w), w->r.dev),
				"which rule or setting drops them");
	if (w->e.probe.overlay.answered)
		return hop_ok(w, "overlay", "%s replies in %s",
			      uses_overlay(w) ? FMT(w, "the remote end of %s", w->r.dev)
					      : "its pod gateway",
			      phrase_rtt(w, &w->e.probe.overlay));
	if (!w->e.probe.overlay.known || !is_lost_between(w) || w->q.unrouted || others_pass)
		return CONTINUE;
	return report_overlay(w);
}

static enum hop_flow check_overlay_mtu(struct walk *w)
{
	const struct route_lookup *route = &w->e.route.peer;
	const unsigned inner = walk_route_mtu(w), needed = inner + w->q.overhead_bytes;
	const unsigned outer = route->mtu ? route->mtu : evidence_link(&w->e, route->dev)->mtu;

	if (!outer || !inner || !w->q.overhead_bytes || needed <= outer)
		return CONTINUE;
	/* Relayed packets pass the overlay twice, so their fragmentation is expected. */
	if (SAME(route->dev, w->r.dev))
		return CONTINUE;
	return hop_note(w, FAULT_OVERLAY_FRAGMENTS,
			w->e.agent_down ? FIX_BY_AGENT : fix_mtu(w, outer),
			"%u bytes become %u when encapsulated, but %s has MTU %u", inner, needed,
			route->dev, outer);
}

static enum hop_flow check_full_size(struct walk *w)
{
	const struct probe_result *full = &w->e.probe.overlay_full;
	const unsigned mtu = walk_route_mtu(w);

	if (!w->e.probe.overlay.answered)
		return CONTINUE;
	if (step_size_rules(w) == STOP)
		return STOP;
	if (full->answered)
		return hop_ok(w, "size", "packets of %u bytes arrive, too", mtu);
	if (full->unreadable)
		return hop_note(w, FAULT_MTU_UNTESTED, "",
				"Not known: whether packets of %u bytes arrive (%s)", mtu,
				full->unreadable);
	if (!full->known)
		return CONTINUE;
	return hop_open(w, FAULT_MTU_BLACK_HOLE, phrase_fix_mtu(w, &w->q.peer),
			FMT(w, "small packets arrive, those of %u bytes do not", mtu),
			"which hop has a smaller MTU");
}

enum hop_flow step_between_nodes(struct walk *w)
{
	return STEPS(w, check_underlay, check_overlay, check_overlay_mtu, check_full_size,
		     check_kubelet);
}
