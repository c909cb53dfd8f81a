/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/core/why/ask.h"

#include <netinet/in.h>
#include <string.h>

#include "backend/node_of.h"
#include "diag/core/why/track.h"

static enum place place_of(const char *facts, const char *address)
{
	_cleanup_(arena_fini) struct arena a = {0};
	struct ip ip;

	return ip_parse(address, &ip) ? walk_place(walk_new(facts, &a), &ip) : PLACE_UNKNOWN;
}

bool why_ask_is_here(const char *facts, const char *address)
{
	return place_of(facts, address) & (PLACE_NODE | PLACE_POD);
}

bool why_ask_is_inside(const char *facts, const char *address)
{
	return place_of(facts, address) != PLACE_EXTERNAL;
}

bool why_ask_is_outside(const char *facts, const struct ip *from, const struct ip *to)
{
	_cleanup_(arena_fini) struct arena a = {0};
	struct walk *w = walk_new(facts, &a);

	if (walk_place(w, from) != PLACE_EXTERNAL || w->e.client.api.known)
		return false;
	return walk_place(w, to) & (PLACE_NODE | PLACE_POD | PLACE_EXTERNAL);
}

void why_ask_peer(const char *facts, struct why_ask_peer *ret)
{
	_cleanup_(arena_fini) struct arena a = {0};
	struct walk *w = walk_new(facts, &a);

	*ret = (struct why_ask_peer){.by_mac = mac_is_set(&w->q.lease->mac)};
	if (w->q.to_place & (PLACE_PEER_POD | PLACE_PEER))
		ret->node = w->q.peer;
	if (w->q.to_place == PLACE_PEER_POD)
		text_copy(ret->link, sizeof(ret->link), w->q.overlay);
	if (w->q.encrypted && ret->link[0])
		ret->sealed_port = (uint16_t)w->q.overlay_port;
}

/* ---- packets to evaluate against the ruleset ---- */

static void copy_link(char ret[LINK_NAME_SIZE], const char *name)
{
	char whole[FACT_VALUE_SIZE];

	text_copy(ret, LINK_NAME_SIZE, fact_unescape(name, strlen(name), whole));
}

static void set_port(struct fw_packet *p, unsigned port, bool udp)
{
	p->protocol = udp ? IPPROTO_UDP : IPPROTO_TCP;
	p->port = port ? (uint16_t)port : FW_VERDICT_PLAIN_PORT;
}

static struct fw_packet request_packet(const struct walk *w)
{
	const struct route_lookup *in = &w->e.route.from, *out = &w->e.route.to;
	struct fw_packet p = {.hook = out->local ? FW_HOOK_INPUT : FW_HOOK_FORWARD,
			      .v6 = w->q.v6,
			      .no_service = cidr_is_set(&w->q.lease->subnet),
			      .nat = w->q.to_place != PLACE_EXTERNAL,
			      .saddr = w->q.from,
			      .daddr = w->q.to};

	set_port(&p, w->q.port, w->q.udp);
	if (in->local)
		p.hook = FW_HOOK_OUTPUT;
	else
		copy_link(p.iif, in->dev);
	if (p.hook != FW_HOOK_INPUT)
		copy_link(p.oif, out->local ? "lo" : out->dev);
	if (w->q.from_place == PLACE_POD)
		copy_link(p.in_port, w->e.client.veth[0] ? w->e.client.veth : "veth");
	if (w->q.to_place == PLACE_POD)
		copy_link(p.out_port, w->e.server.veth[0] ? w->e.server.veth : "veth");
	return p;
}

/* Returns a packet in the opposite direction of `request`. With `answer` it is the reply, and
 * otherwise the start of a new connection. */
static struct fw_packet reverse(struct fw_packet request, bool answer)
{
	struct fw_packet p = request;

	if (p.hook != FW_HOOK_FORWARD)
		p.hook = p.hook == FW_HOOK_INPUT ? FW_HOOK_OUTPUT : FW_HOOK_INPUT;
	p.no_service = true;
	p.later = p.answer = answer;
	p.notes[FW_NOTE_CT_MARK].unknown = answer ? UINT32_MAX : 0;
	p.saddr = request.daddr;
	p.daddr = request.saddr;
	memcpy(p.iif, request.oif, sizeof(p.iif));
	memcpy(p.oif, request.iif, sizeof(p.oif));
	memcpy(p.in_port, request.out_port, sizeof(p.in_port));
	memcpy(p.out_port, request.in_port, sizeof(p.out_port));
	return p;
}

/* Adds an overlay packet for each direction, and returns the number of packets. Both packets have
 * the conntrack state NEW. */
static size_t add_overlay(const struct walk *w, struct fw_question *ret)
{
	struct fw_packet p = {.hook = FW_HOOK_OUTPUT,
			      .v6 = !ip_is_v4(&w->q.peer),
			      .no_service = true,
			      .nat = true,
			      .saddr = w->e.route.peer.src,
			      .daddr = w->q.peer,
			      .protocol = (uint8_t)w->q.overlay_protocol,
			      .port = (uint16_t)w->q.overlay_port};

	if (w->q.to_place != PLACE_PEER_POD || !w->q.has_peer || !p.protocol ||
	    !w->e.route.peer.known)
		return 0;
	copy_link(p.oif, w->e.route.peer.dev);
	ret[0] = (struct fw_question){"overlay-out", p};
	ret[1] = (struct fw_question){"overlay-in", reverse(p, false)};
	return 2;
}

size_t why_ask_sealed(const char *facts, struct fw_question ret[WHY_ASK_PASSES])
{
	_cleanup_(arena_fini) struct arena a = {0};
	struct walk *w = walk_new(facts, &a);

	return w->q.encrypted && !evidence_saw_any(&w->e, TRAFFIC_REQUEST) ? add_overlay(w, ret)
									   : 0;
}

/* Returns the client's packet as it arrives on the server's node. */
static struct fw_packet inbound_packet(const struct walk *w)
{
	const bool pod_to_node = w->q.to_place == PLACE_PEER_POD && w->q.from_place == PLACE_NODE &&
				 !evidence_network(&w->e, &w->q.from)->known;
	struct fw_packet p = reverse(request_packet(w), false);

	p.nat = false;
	set_port(&p, w->e.reverse_port, w->e.reverse_udp);
	/* Assume that the client's node masquerades pod packets as this node does, and sends them
	 * outside the overlay. */
	if (pod_to_node && w->e.masquerade_on && !w->e.no_masq_flag[0] && w->e.route.peer.known) {
		p.saddr = w->q.peer;
		copy_link(p.iif, w->e.route.peer.dev);
	}
	return p;
}

size_t why_ask_firewall(const char *facts, struct fw_question ret[WHY_ASK_PASSES])
{
	_cleanup_(arena_fini) struct arena a = {0};
	struct walk *w = walk_new(facts, &a);
	const struct fw_packet p = request_packet(w);
	const bool routed = w->e.route.from.known && w->e.route.to.known && !w->e.route.to.none;
	size_t n = 0;

	if (!w->r.probe->known || w->r.later || !routed)
		return 0;
	if (!w->r.lossy) {
		ret[0] = (struct fw_question){"inbound", inbound_packet(w)};
		return w->e.reversed ? 1 : 0;
	}
	if (!w->e.traced[NETNS_NODE].known) {
		ret[n++] = (struct fw_question){"packet", p};
		ret[n++] = (struct fw_question){"answer", reverse(p, true)};
		return n + add_overlay(w, ret + n);
	}
	step_track(w);
	/* A pod queues its packets if a bridge rule drops its ARP requests. */
	if (w->r.last.netns == NETNS_CLIENT && !w->r.last.reply)
		ret[n++] = (struct fw_question){"packet", p};
	/* The addresses, ports and mark of a tunnel's outer packets are unknown. */
	if (track_is_unsent(w)) {
		ret[n] = (struct fw_question){
			"tunnel",
			{FW_HOOK_OUTPUT, .v6 = p.v6, .no_service = true, .protocol = IPPROTO_UDP}};
		ret[n].packet.notes[FW_NOTE_MARK].unknown = UINT32_MAX;
		copy_link(ret[n++].packet.oif, w->q.uplink);
	}
	/* If both nodes drop overlay packets, no reply arrives, so no trace shows the rule. */
	if (w->e.probe.overlay.outer_only || (w->r.left && !w->e.probe.overlay.answered))
		n += add_overlay(w, ret + n);
	return n;
}

/* ---- probes ---- */

/* The number of probes from a pod to an external host. Masquerading picks their source ports, and
 * some ports may be filtered. */
#define SOME 12
#define SSH  22 /* gets few probes, because many hosts lock out a client after six connections */
#define FEW  3	/* the usual number of probes; one may be lost, and more would hit rate limits */

static uint8_t protocol_of(const struct walk *w)
{
	if (!w->q.port)
		return 0;
	return w->q.udp ? IPPROTO_UDP : IPPROTO_TCP;
}

void why_ask_path(const char *facts, struct probe_path *ret)
{
	_cleanup_(arena_fini) struct arena a = {0};
	struct walk *w = walk_new(facts, &a);

	*ret = (struct probe_path){w->q.from, w->q.to, protocol_of(w), (uint16_t)w->q.port};
	if (!w->q.overlay_visible)
		return;
	ret->wrap.protocol = (uint8_t)w->q.overlay_protocol;
	ret->wrap.bytes = (uint8_t)w->q.overhead_bytes;
	ret->wrap.port = (uint16_t)w->q.overlay_port;
}

static unsigned count_packets(const struct walk *w)
{
	const bool expects_reply = !w->q.udp || w->q.port == 53;

	/* Send few probes for an external client, because the replies go to a host that did not
	 * request them. */
	if (w->q.from_place == PLACE_EXTERNAL)
		return w->q.port == SSH ? FEW : 2 * FEW;
	if (!expects_reply)
		return FEW;
	if (w->q.to_place & PLACE_ANY_POD || w->q.service)
		return PROBE_LATER;
	if (!w->q.port || w->q.port == SSH)
		return FEW;
	return w->q.from_place == PLACE_POD && w->q.to_place == PLACE_EXTERNAL ? SOME : FEW;
}

static struct probe main_probe(const struct walk *w)
{
	const char *link = w->q.from_place == PLACE_POD ? w->e.route.from.dev : w->e.route.to.dev;
	struct probe p = {
		.name = w->q.port ? "connect/to" : "probe/to",
		.to = w->q.to,
		.protocol = protocol_of(w),
		.port = (uint16_t)w->q.port,
		.n_packets = count_packets(w),
		.inside = true,
	};

	if (w->q.from_place == PLACE_NODE)
		p.from = w->q.from;
	if (w->q.from_place == PLACE_EXTERNAL || w->q.port == SSH)
		return p;
	p.size_bytes = w->e.client.mtu ? w->e.client.mtu : evidence_link(&w->e, link)->mtu;
	if (w->q.tcp)
		p.pairs = PROBE_SEGMENTS;
	/* External hosts may ignore large pings. */
	if (!w->q.udp && p.size_bytes && w->q.to_place & PLACE_ANY_POD)
		p.pairs |= PROBE_PINGS;
	return p;
}

/* Writes the control probes towards the client at `p`, and returns the position after the last
 * probe. The other add_ functions use `p` in the same way. */
static struct probe *add_client_probes(const struct walk *w, struct probe *p)
{
	*p++ = (struct probe){"probe/client", w->q.from};
	*p++ = (struct probe){"probe/client-full", w->q.from,
			      .size_bytes = evidence_link(&w->e, w->e.route.from.dev)->mtu};
	if (w->q.to_place == PLACE_POD)
		*p++ = (struct probe){"probe/client-pod", w->q.from, w->q.to, .bare = true};
	return p;
}

/* Adds the probes that show how far packets get towards a pod on another node. */
static struct probe *add_peer_probes(const struct walk *w, struct probe *p)
{
	const struct ip gateway = node_of_gateway(&w->q.lease->subnet, w->q.overlay[0]);

	static_assert(WALK_PROBE_FULL == 1, "the first of these");
	*p++ = (struct probe){"probe/full", gateway, .size_bytes = walk_route_mtu(w)};
	*p++ = (struct probe){"probe/overlay", gateway};
	*p++ = (struct probe){"probe/node", w->q.peer};
	if (w->q.tcp)
		*p++ = (struct probe){"probe/like", gateway, .protocol = IPPROTO_TCP,
				      .port = FW_VERDICT_PLAIN_PORT};
	/* Probe the overlay's UDP port directly. This probe is not needed if the encapsulation is
	 * visible, because an ICMP error would then quote one of the other probes. */
	if (w->q.overlay_port && !w->q.overlay_visible)
		*p++ = (struct probe){
			.name = "probe/port",
			.to = w->q.peer,
			.protocol = IPPROTO_UDP,
			.port = (uint16_t)w->q.overlay_port,
			.mute = true,
		};
	return p;
}

/* Returns whether the destination might accept the node's address, but not the client's. */
static bool source_may_matter(const struct walk *w)
{
	if (w->q.from_place != PLACE_POD || w->q.service)
		return walk_is_foreign_source(w);
	if (w->q.to_place == PLACE_PEER_POD)
		return !w->q.overlay_port;
	if (w->q.to_place == PLACE_PEER)
		return w->q.encrypted;
	return w->q.to_place & (PLACE_POD | PLACE_EXTERNAL | PLACE_UNALLOCATED);
}

/* Returns whether a local subnet, such as the pods' or docker0's, may hide a host that is behind
 * the default route. */
static bool may_be_shadowed(const struct walk *w)
{
	if (w->q.v6 || w->q.service)
		return false;
	if (w->q.to_place == PLACE_EXTERNAL)
		return !ip_is_set(&w->r.via) && w->r.dev[0] && walk_is_off_uplink(w, w->r.dev);
	return w->q.to_place == PLACE_POD && !w->e.server.mtu && !w->q.encrypted;
}

static struct probe *add_control_probes(const struct walk *w, const struct probe *first,
					bool compares, struct probe *p)
{
	const bool external = w->q.to_place == PLACE_EXTERNAL && !w->q.service;

	if (w->q.to_place == PLACE_PEER_POD && w->q.has_peer)
		p = add_peer_probes(w, p);
	if (compares && source_may_matter(w))
		*p++ = (struct probe){
			.name = "probe/near",
			.to = w->q.to,
			.protocol = first->protocol,
			.port = first->port,
			.mute = w->q.udp,
		};
	if (w->q.port && (w->q.to_place & (PLACE_PEER_POD | PLACE_PEER) || external))
		*p++ = (struct probe){
			.name = "probe/to",
			.to = w->q.to,
			.from = first->from,
			.inside = true,
			.mute = true,
		};
	if (external && ip_is_global_unicast(&w->r.via))
		*p++ = (struct probe){"probe/gateway", w->r.via, .mute = true};
	if (compares && may_be_shadowed(w))
		*p++ = (struct probe){
			.name = "probe/beside",
			.to = w->q.to,
			.protocol = first->protocol,
			.port = first->port,
			.beside = true,
			.mute = true,
		};
	if (w->e.reverse_port && !w->e.reverse_udp)
		*p++ = (struct probe){"probe/own", w->q.from, .protocol = IPPROTO_TCP,
				      .port = (uint16_t)w->e.reverse_port};
	else if (w->e.pod_unreachable)
		*p++ = (struct probe){"probe/own", w->q.from, .mute = w->q.port};
	return p;
}

size_t why_ask_probes(const char *facts, bool compares, struct probe ret[PROBES_MAX])
{
	_cleanup_(arena_fini) struct arena a = {0};
	struct walk *w = walk_new(facts, &a);
	/* Forwarded packets pass DNAT before the route lookup. */
	const bool dnat_may_help = w->q.to_place == PLACE_EXTERNAL &&
				   w->q.from_place != PLACE_NODE && w->q.port && w->e.route.to.none;
	const bool secondary_ip =
		w->q.to_place == PLACE_NODE && ip_is_set(&w->q.own) && !ip_eq(&w->q.own, &w->q.to);
	struct probe *end = ret;
	struct why so_far;

	why(facts, &a, &so_far);
	if ((so_far.result == HOP_ENDS && !dnat_may_help) || !ip_is_set(&w->q.to))
		return 0;
	step_route(w);
	*end++ = main_probe(w);
	/* A NodePort need not be open on all addresses of a node. */
	if (compares && secondary_ip && w->q.port && w->q.port != SSH)
		*end++ = (struct probe){
			.name = "probe/published",
			.to = w->q.own,
			.protocol = ret->protocol,
			.port = ret->port,
			.mute = true,
		};
	end = w->q.from_place == PLACE_EXTERNAL ? add_client_probes(w, end)
						: add_control_probes(w, ret, compares, end);
	for (struct probe *p = ret + 1; p < end; p++)
		p->n_packets = FEW;
	return (size_t)(end - ret);
}

/* ---- after the probes ---- */

static bool should_connect(const struct walk *w)
{
	if (!w->q.tcp || w->e.sender == SENDER_VETH || w->q.from_place == PLACE_EXTERNAL)
		return false;
	/* Test connect() for a Service without DNAT, because BPF programs can connect a socket
	 * straight to an endpoint. */
	return w->r.arrived ? !w->r.n_lost : w->q.service && !w->r.dnat.known;
}

static bool should_try_kubelet(const struct walk *w)
{
	if (w->e.next_hop_arp.silent || (w->r.lossy && !w->r.left))
		return false;
	if (w->q.to_place == PLACE_PEER)
		return !w->q.port || !w->r.lossy;
	return w->q.to_place == PLACE_PEER_POD && !w->r.arrived && !w->e.probe.peer.answered &&
	       !w->e.probe.overlay.answered;
}

static bool is_closed_on_node(const struct walk *w)
{
	FOR_EACH(s, w->e.sockets)
		if (s->netns == NETNS_NODE && s->port == w->q.port)
			return false;
	return w->e.sockets && evidence_seen(&w->e, TRAFFIC_REQUEST, AT_INPUT_END, NULL)->known;
}

static bool is_lost_outside(const struct walk *w)
{
	const struct sighting *passed =
		evidence_seen(&w->e, TRAFFIC_REQUEST, AT_POSTROUTING_END, NULL);

	return w->q.to_place == PLACE_EXTERNAL && w->r.lossy && ip_eq(&passed->to, &w->q.to);
}

struct why_ask_next why_ask_next(const char *facts)
{
	_cleanup_(arena_fini) struct arena a = {0};
	struct walk *w = walk_new(facts, &a);
	const bool dns_service = w->q.service && w->q.udp && w->q.port == 53;
	struct why_ask_next next = {.mark = track_at_routing(w)->mark};

	step_track(w);
	next.resolves = dns_service && w->r.arrived && !w->r.n_lost;
	next.unanswered =
		evidence_saw_any(&w->e, TRAFFIC_REQUEST) && !evidence_saw_any(&w->e, TRAFFIC_REPLY);
	next.closed_on_node = is_closed_on_node(w);
	next.lost_outside = is_lost_outside(w);
	next.connects = should_connect(w);
	if (w->r.lossy && w->r.at_pod_port && !w->r.last.reply && !ip_eq(&w->r.dnat.to, &w->q.from))
		next.target = w->r.dnat.to;
	if (should_try_kubelet(w))
		next.kubelet = w->q.peer;
	return next;
}
