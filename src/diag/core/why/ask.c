/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/core/why/ask.h"

#include <netinet/in.h>
#include <string.h>

#include "backend/node_of.h"
#include "diag/core/why/walk.h"

bool why_ask_is_here(const char *facts, const char *address)
{
	struct fact f;
	enum place place = walk_place(facts, address, &f);

	return place == PLACE_NODE || place == PLACE_POD;
}

bool why_ask_is_inside(const char *facts, const char *address)
{
	return walk_place(facts, address, &(struct fact){0}) != PLACE_ELSEWHERE;
}

bool why_ask_is_outside(const char *facts, const struct ip *from, const struct ip *to)
{
	char buf[IP_STRLEN];
	struct fact f;

	return walk_place(facts, ip_format(from, buf), &f) == PLACE_ELSEWHERE &&
	       !facts_find(facts, "named/from", &f) &&
	       (why_ask_is_here(facts, ip_format(to, buf)) ||
		walk_place(facts, buf, &f) == PLACE_ELSEWHERE);
}

/* The walk so far, for one question about it. */
struct question {
	struct arena arena;
	struct why why;
	struct walk w;
};

static void end(struct question *q)
{
	arena_fini(&q->arena);
}

static struct walk *begin(const char *facts, struct question *q)
{
	*q = (struct question){.w = {.facts = facts, .a = &q->arena, .ret = &q->why}};
	arena_init(&q->arena, 0);
	walk_places(&q->w);
	return &q->w;
}

void why_ask_peer(const char *facts, struct why_ask_peer *ret)
{
	_cleanup_(end) struct question q;
	struct walk *w = begin(facts, &q);

	*ret = (struct why_ask_peer){0};
	if (w->to_place == PLACE_PEER_POD || w->to_place == PLACE_PEER)
		ip_parse(w->node, &ret->node);
	if (w->to_place == PLACE_PEER_POD)
		text_copy(ret->link, sizeof(ret->link), w->overlay);
	ret->by_mac = w->mac[0];
	ret->sealed_port = w->encrypted && ret->link[0] ? w->port : 0;
}

static void link_of(const struct fact *route, char ret[LINK_NAME_SIZE])
{
	char dev[WALK_WORD_SIZE], whole[FACT_VALUE_SIZE];

	walk_word(route, "dev", dev);
	text_copy(ret, LINK_NAME_SIZE, fact_unescape(dev, strlen(dev), whole));
}

/* The packet itself, as the firewall of this node sees it. */
static struct fw_packet plain_pass(struct walk *w, const struct fact *in, const struct fact *out)
{
	const bool sent = fact_has(in, "local"), taken = fact_has(out, "local");
	struct fw_packet p = {.hook = sent    ? FW_HOOK_OUTPUT
				      : taken ? FW_HOOK_INPUT
					      : FW_HOOK_FORWARD,
			      .v6 = strchr(w->to, ':'),
			      .no_service = w->subnet[0],
			      .nat = w->to_place != PLACE_ELSEWHERE,
			      .protocol = walk_is_udp(w) ? IPPROTO_UDP : IPPROTO_TCP,
			      .port = walk_port(w) ? (uint16_t)walk_port(w)
						   : FW_VERDICT_PLAIN_PORT};
	struct fact f;

	ip_parse(w->from, &p.saddr);
	ip_parse(w->to, &p.daddr);
	if (!sent)
		link_of(in, p.iif);
	if (!taken)
		link_of(out, p.oif);
	else if (sent)
		text_copy(p.oif, sizeof(p.oif), "lo");
	/* The links of all pods begin so. */
	if (w->from_place == PLACE_POD)
		text_copy(p.in_port, sizeof(p.in_port),
			  walk_fact(w, "port/from", &f) ? f.value : "veth");
	if (w->to_place == PLACE_POD)
		text_copy(p.out_port, sizeof(p.out_port),
			  walk_fact(w, "port/to", &f) ? f.value : "veth");
	return p;
}

/* A packet in the other direction: the answer, or a new one. */
static struct fw_packet turned(struct fw_packet there, bool answer)
{
	struct fw_packet p = there;

	if (p.hook != FW_HOOK_FORWARD)
		p.hook = p.hook == FW_HOOK_INPUT ? FW_HOOK_OUTPUT : FW_HOOK_INPUT;
	p.no_service = true;
	p.later = p.answer = answer;
	p.notes[FW_NOTE_CT_MARK].unknown = answer ? UINT32_MAX : 0;
	p.saddr = there.daddr;
	p.daddr = there.saddr;
	memcpy(p.iif, there.oif, sizeof(p.iif));
	memcpy(p.oif, there.iif, sizeof(p.oif));
	memcpy(p.in_port, there.out_port, sizeof(p.in_port));
	memcpy(p.out_port, there.in_port, sizeof(p.out_port));
	return p;
}

/* One that this node sends along `route`. */
static struct fw_packet own_pass(const struct fact *route, struct ip to, uint16_t port)
{
	struct fw_packet p = {.hook = FW_HOOK_OUTPUT,
			      .v6 = !ip_is_v4(&to),
			      .no_service = true,
			      .nat = true,
			      .saddr = fact_ip(route, "src"),
			      .daddr = to,
			      .protocol = IPPROTO_UDP,
			      .port = port};

	link_of(route, p.oif);
	return p;
}

/* The overlay's packets are new ones in both directions. */
static size_t add_overlay(struct walk *w, struct fw_question *ret)
{
	struct fw_packet p;
	struct fact f;
	struct ip node;

	if (w->to_place != PLACE_PEER_POD || !ip_parse(w->node, &node) || !w->protocol ||
	    !walk_fact(w, "route/node", &f))
		return 0;
	p = own_pass(&f, node, w->port);
	p.protocol = w->protocol;
	ret[0] = (struct fw_question){"overlay-out", p};
	ret[1] = (struct fw_question){"overlay-in", turned(p, false)};
	return 2;
}

size_t why_ask_sealed(const char *facts, struct fw_question ret[WHY_ASK_PASSES])
{
	_cleanup_(end) struct question q;

	return begin(facts, &q)->encrypted && !strstr(facts, "\nseen/there/")
		       ? add_overlay(&q.w, ret)
		       : 0;
}

size_t why_ask_firewall(const char *facts, struct fw_question ret[WHY_ASK_PASSES])
{
	_cleanup_(end) struct question q;
	struct walk *w = begin(facts, &q);
	struct fw_packet p;
	struct fact in, out, f;

	size_t n = 0;
	bool blind;

	if (!walk_was_probed(w) || w->later || !facts_find(facts, "route/from", &in) ||
	    !facts_find(facts, "route/to", &out) || fact_has(&out, "none"))
		return 0;
	p = plain_pass(w, &in, &out);
	if (!walk_has_loss(w)) {
		if (!walk_fact(w, "way/turned", &f))
			return 0;
		ret[0] = (struct fw_question){"inbound", turned(p, false)};
		ret[0].packet.nat = false;
		ret[0].packet.protocol = fact_has(&f, "udp") ? IPPROTO_UDP : IPPROTO_TCP;
		ret[0].packet.port = fact_has(&f, "port") ? (uint16_t)fact_number(&f, "port")
							  : FW_VERDICT_PLAIN_PORT;
		return 1;
	}
	blind = !walk_is(w, "traced/node", "yes");
	walk_seen(w);
	/* A pod keeps its packets if a rule of the bridge drops its ARP. */
	if (blind || (w->last.node && !w->last.back && strcmp(w->last.place, "pod") == 0))
		ret[n++] = (struct fw_question){"packet", p};
	/* A tunnel's outer packets: their addresses, ports and mark are open. */
	if (walk_is_unsent(w) && !blind) {
		ret[n] = (struct fw_question){
			"tunnel",
			{FW_HOOK_OUTPUT, .v6 = p.v6, .no_service = true, .protocol = IPPROTO_UDP}};
		ret[n].packet.notes[FW_NOTE_MARK].unknown = UINT32_MAX;

		text_copy(ret[n++].packet.oif, LINK_NAME_SIZE, w->uplink);
	}
	if (blind)
		ret[n++] = (struct fw_question){"answer", turned(p, true)};
	if (blind ||
	    (walk_has_left(w) && !walk_sees_wrapped(w) && !walk_answers(w, "probe/overlay")))
		n += add_overlay(w, ret + n);
	return n;
}

void why_ask_path(const char *facts, struct probe_path *ret)
{
	_cleanup_(end) struct question q;
	struct walk *w = begin(facts, &q);

	*ret = (struct probe_path){.port = (uint16_t)walk_port(w)};
	ip_parse(w->from, &ret->from);
	ip_parse(w->to, &ret->to);
	if (ret->port)
		ret->protocol = walk_is_udp(w) ? IPPROTO_UDP : IPPROTO_TCP;
	if (!walk_sees_wrapped(w))
		return;
	ret->wrap.protocol = w->protocol;
	ret->wrap.bytes = (uint8_t)w->overhead_bytes;
	ret->wrap.port = w->port;
}

#define SOME 12 /* masquerading chooses their ports, and some may be closed */
#define SSH  22 /* many hosts lock out whoever opens six connections to it */
#define FEW  3	/* one can get lost; more would run into the limits of hosts */

/* What tells how far packets get towards a pod on another node. */
static size_t add_peer(struct walk *w, const struct probe *asked, struct probe *ret)
{
	struct cidr subnet = {0};
	struct ip node, gateway;
	size_t n = 0;

	if (w->to_place != PLACE_PEER_POD || !ip_parse(w->node, &node))
		return 0;
	cidr_parse(w->subnet, &subnet);
	gateway = node_of_gateway(&subnet, w->overlay[0]);
	walk_route(w); /* finds the link */
	ret[n++] = (struct probe){"probe/full", gateway, .size_bytes = walk_mtu_there(w)};
	ret[n++] = (struct probe){"probe/overlay", gateway};
	ret[n++] = (struct probe){"probe/node", node};
	if (asked->protocol == IPPROTO_TCP)
		ret[n++] = (struct probe){"probe/like", gateway, .protocol = IPPROTO_TCP,
					  .port = FW_VERDICT_PLAIN_PORT};
	/* Else an error would show which of our packets it is about. */
	if (w->port && !walk_sees_wrapped(w))
		ret[n++] = (struct probe){"probe/port", node, .protocol = IPPROTO_UDP,
					  .port = w->port, .mute = true};
	return n;
}

/* Hosts outside may ignore large pings. */
static void add_pairs(struct walk *w, struct probe *asked)
{
	const char *link =
		walk_get(w, w->from_place == PLACE_POD ? "route/from" : "route/to", "dev");
	struct fact f;

	asked->size_bytes = walk_fact(w, "pod/from", &f) ? (uint32_t)fact_number(&f, "mtu")
							 : walk_mtu_of(w, link);
	if (asked->protocol == IPPROTO_TCP)
		asked->pairs = PROBE_SEGMENTS;
	if (asked->protocol != IPPROTO_UDP && asked->size_bytes &&
	    (w->to_place == PLACE_POD || w->to_place == PLACE_PEER_POD))
		asked->pairs |= PROBE_PINGS;
}

size_t why_ask_probes(const char *facts, struct probe ret[PROBES_MAX])
{
	_cleanup_(end) struct question q;
	struct walk *w = begin(facts, &q);
	struct probe_path path;
	struct why so_far;
	struct fact f;
	struct ip gateway, own;
	size_t n = 1;
	bool outside, unrouted;

	why(facts, &q.arena, &so_far);
	why_ask_path(facts, &path);
	outside = w->to_place == PLACE_ELSEWHERE && !walk_is(w, "way/service", "yes");
	/* Forwarded packets meet NAT before their route is chosen. */
	unrouted = w->to_place == PLACE_ELSEWHERE && w->from_place != PLACE_NODE && path.port &&
		   walk_has(w, "route/to", "none");
	if ((so_far.result == HOP_ENDS && !unrouted) || !ip_is_set(&path.to))
		return 0;
	ret[0] = (struct probe){path.port ? "connect/to" : "probe/to", path.to,
				.protocol = path.protocol, .port = path.port, .inside = true};
	if (w->from_place == PLACE_NODE)
		ret[0].from = path.from;
	/* A NodePort need not be on all addresses of a node. */
	if (w->to_place == PLACE_NODE && path.port && path.port != SSH && ip_parse(w->own, &own) &&
	    !ip_eq(&own, &path.to))
		ret[n++] = (struct probe){"probe/published",
					  own,
					  .protocol = path.protocol,
					  .port = path.port,
					  .n_packets = 1,
					  .mute = true};
	/* The answers go to a machine that has not asked for them. */
	if (w->from_place == PLACE_ELSEWHERE) {
		ret[0].n_packets = path.port == SSH ? FEW : 2 * FEW;

		ret[n++] = (struct probe){"probe/client", path.from, .n_packets = FEW};
		ret[n++] = (struct probe){"probe/client-full", path.from,
					  .size_bytes =
						  walk_mtu_of(w, walk_get(w, "route/from", "dev")),
					  .n_packets = FEW};
		if (w->to_place == PLACE_POD)
			ret[n++] = (struct probe){"probe/client-pod", path.from, path.to,
						  .n_packets = FEW, .bare = true};
		return n;
	}
	static_assert(WALK_PROBE_FULL == 1, "the first of these");
	n += add_peer(w, ret, ret + n);
	/* Outside, others may know the node, but not the pod. And this node's table of neighbours
	 * says whether a pod is there. */
	if (walk_is_foreign_source(w) ||
	    (w->from_place == PLACE_POD && !walk_is(w, "way/service", "yes") &&
	     (w->to_place == PLACE_POD || w->to_place == PLACE_ELSEWHERE ||
	      w->to_place == PLACE_NOBODY || (w->to_place == PLACE_PEER_POD && !w->port) ||
	      (w->to_place == PLACE_PEER && w->encrypted))))
		ret[n++] = (struct probe){"probe/near", path.to, .protocol = path.protocol,
					  .port = path.port, .mute = path.protocol == IPPROTO_UDP};
	if (path.port && (w->to_place == PLACE_PEER_POD || w->to_place == PLACE_PEER || outside))
		ret[n++] = (struct probe){"probe/to", path.to, ret[0].from, .inside = true,
					  .mute = true};
	/* Firewalls often let pings pass. */
	if (!path.port && (w->to_place == PLACE_POD || w->to_place == PLACE_PEER_POD) &&
	    !walk_has(w, "way/turned", NULL))
		ret[n++] = (struct probe){"probe/tcp",
					  path.to,
					  ret[0].from,
					  .protocol = IPPROTO_TCP,
					  .port = FW_VERDICT_PLAIN_PORT,
					  .inside = true};
	if (outside && walk_route(w) && ip_parse(w->via, &gateway) &&
	    ip_is_global_unicast(&gateway))
		ret[n++] = (struct probe){"probe/gateway", gateway, .mute = true};
	/* No pod has it, or it is in the network of docker0 or the like. Is it outside? */
	if (ip_is_v4(&path.to) &&
	    (outside ? !w->via[0] && w->dev[0] && walk_off_uplink(w, w->dev)[0]
		     : w->to_place == PLACE_POD && !walk_fact(w, "pod/to", &f) && !w->encrypted &&
			       !walk_is(w, "way/service", "yes")))
		ret[n++] =
			(struct probe){"probe/beside",	  path.to,	  .protocol = path.protocol,
				       .port = path.port, .beside = true, .mute = true};
	if (walk_fact(w, "way/turned", &f) && fact_has(&f, "port") && !fact_has(&f, "udp"))
		ret[n++] = (struct probe){"probe/own", path.from, .protocol = IPPROTO_TCP,
					  .port = (uint16_t)fact_number(&f, "port")};
	else if (walk_is(w, "pod/unseen", "yes"))
		ret[n++] = (struct probe){"probe/own", path.from, .mute = path.port};
	for (size_t i = 0; i < n; i++)
		ret[i].n_packets = FEW;
	if ((w->to_place == PLACE_POD || w->to_place == PLACE_PEER_POD ||
	     walk_is(w, "way/service", "yes")) &&
	    (path.protocol != IPPROTO_UDP || path.port == 53))
		ret[0].n_packets = PROBE_LATER;
	else if (w->from_place == PLACE_POD && w->to_place == PLACE_ELSEWHERE && path.port != SSH &&
		 (path.protocol == IPPROTO_TCP || path.port == 53))
		ret[0].n_packets = SOME;
	if (path.port != SSH)
		add_pairs(w, ret);
	return n;
}

struct why_ask_next why_ask_next(const char *facts)
{
	_cleanup_(end) struct question q;
	struct walk *w = begin(facts, &q);
	const bool service = walk_is(w, "way/service", "yes"),
		   whole = walk_arrived(w) && !w->n_lost;
	struct why_ask_next next = {.resolves = walk_port(w) == 53 && walk_is_udp(w) && service &&
						whole};
	struct fact f;

	walk_seen(w);
	if (walk_has_loss(w) && walk_is_handed_over(w) && !w->last.back &&
	    !fact_says(&w->diverted.fact, "to", w->from))
		next.target = fact_ip(&w->diverted.fact, "to");
	if (walk_fact(w, "seen/there/node/prerouting-end", &f) ||
	    walk_fact(w, "seen/there/node/output-end", &f))
		next.mark = (uint32_t)fact_number(&f, "mark");
	/* BPF programs can lead a program's socket to a Service's endpoint. */
	next.connects = walk_port(w) && !walk_is_udp(w) && !walk_is(w, "probe/from", "link") &&
			w->from_place != PLACE_ELSEWHERE &&
			(walk_arrived(w) ? whole : service && !w->diverted.node);
	if (!walk_is(w, "arp/node", "silent") && (!walk_has_loss(w) || walk_has_left(w)) &&
	    (w->to_place == PLACE_PEER
		     ? !walk_port(w) || !walk_has_loss(w)
		     : w->to_place == PLACE_PEER_POD && !walk_arrived(w) &&
			       !walk_answers(w, "probe/node") && !walk_answers(w, "probe/overlay")))
		ip_parse(w->node, &next.kubelet);
	return next;
}
