/* SPDX-License-Identifier: Apache-2.0 */
#include "core/why/ask.h"

#include <netinet/in.h>
#include <string.h>

#include "backend/node_of.h"
#include "core/why/walk.h"

bool why_ask_is_here(const char *facts, const char *address)
{
	struct fact f;
	enum place place = walk_place(facts, address, &f);

	return place == PLACE_NODE || place == PLACE_POD;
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

static void begin(const char *facts, struct question *q)
{
	*q = (struct question){.w = {.facts = facts, .a = &q->arena, .ret = &q->why}};
	arena_init(&q->arena, 0);
	walk_places(&q->w);
}

void why_ask_peer(const char *facts, struct why_ask_peer *ret)
{
	_cleanup_(end) struct question q;
	struct walk *w = &q.w;

	*ret = (struct why_ask_peer){0};
	begin(facts, &q);
	if (w->to_place == PLACE_PEER_POD || w->to_place == PLACE_PEER)
		ip_parse(w->node, &ret->node);
	if (w->to_place == PLACE_PEER_POD)
		text_copy(ret->link, sizeof(ret->link), w->overlay);
	ret->by_mac = w->mac[0];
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
			      .protocol = IPPROTO_TCP,
			      .port = walk_port(w) ? (uint16_t)walk_port(w) : FW_FATE_PLAIN_PORT};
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

/* Asks about a ping and its answer if none came. Returns how many questions that are. */
static size_t add_ping(struct walk *w, const char *probe, const char *there, const char *back,
		       struct fw_packet p, struct fw_question *ret)
{
	struct fact f;

	p.protocol = p.v6 ? IPPROTO_ICMPV6 : IPPROTO_ICMP;
	p.port = FW_FATE_PLAIN_PORT;
	p.nat = false;
	ret[0] = (struct fw_question){there, p};
	ret[1] = (struct fw_question){back, turned(p, true)};
	return walk_fact(w, probe, &f) && !fact_has(&f, "answer") ? 2 : 0;
}

/* The overlay's packets are new ones in both directions. Then this node's own pings. */
static size_t add_peer(struct walk *w, const struct fw_packet *plain, const struct fact *in,
		       const struct fact *out, struct fw_question *ret)
{
	struct cidr own = {0}, there = {0};
	char subnet[WALK_WORD_SIZE];
	struct fw_packet p;
	struct fact f;
	struct ip node;
	size_t n = 0;

	if (w->to_place != PLACE_PEER_POD || !ip_parse(w->node, &node))
		return 0;
	p = own_pass(walk_fact(w, "route/node", &f) ? &f : out, node, w->port);
	if (w->protocol && f.name[0] && strcmp(plain->oif, w->overlay) == 0) {
		p.protocol = w->protocol;
		ret[n++] = (struct fw_question){"overlay-out", p};
		ret[n++] = (struct fw_question){"overlay-in", turned(p, false)};
	}
	n += add_ping(w, "probe/node", "ping-node", "ping-node-answer", p, ret + n);
	cidr_parse(w->subnet, &there);
	p = own_pass(out, node_of_gateway(&there, w->overlay[0]), 0);
	walk_place(w->facts, w->from, &f);
	walk_word(&f, "subnet", subnet);
	if (w->overlay[0] && cidr_parse(subnet, &own))
		p.saddr = node_of_gateway(&own, true);
	/* If small ones get no answer, large ones get none. */
	n += add_ping(w, "probe/full", "ping-overlay", "ping-overlay-answer", p, ret + n);
	p = own_pass(in, plain->saddr, 0);
	memcpy(p.out_port, plain->in_port, sizeof(p.out_port));
	return n + add_ping(w, "probe/own", "ping-own", "ping-own-answer", p, ret + n);
}

size_t why_ask_firewall(const char *facts, struct fw_question ret[WHY_ASK_PASSES])
{
	_cleanup_(end) struct question q;
	struct walk *w = &q.w;
	struct fw_packet p;
	struct fact in, out;
	size_t n = 0;

	begin(facts, &q);
	if (!facts_find(facts, "route/from", &in) || !facts_find(facts, "route/to", &out) ||
	    fact_has(&out, "none"))
		return 0;
	p = plain_pass(w, &in, &out);
	ret[n++] = (struct fw_question){!p.iif[0] ? "output" : p.oif[0] ? "forward" : "input", p};
	/* `loden why` on the other node sends people here if it gets no answer. What this node
	 * sends to itself comes in again. */
	if (p.hook == FW_HOOK_FORWARD || strcmp(p.oif, "lo") == 0) {
		ret[n] = (struct fw_question){p.iif[0] ? "back" : "input", turned(p, false)};
		ret[n].packet.nat = false;
		ret[n++].packet.port = p.iif[0] ? FW_FATE_PLAIN_PORT : p.port;
	}
	if (p.iif[0] && (w->to_place == PLACE_PEER || w->to_place == PLACE_ELSEWHERE))
		p.saddr = (struct ip){{0}}; /* it may be masqueraded */
	if (!walk_arrived(w))
		ret[n++] = (struct fw_question){"answer", turned(p, true)};
	n += add_ping(w, "probe/to", "ping", "ping-answer", p, ret + n);
	return n + add_peer(w, &p, &in, &out, ret + n);
}

size_t why_ask_probes(const char *facts, struct probe ret[WHY_ASK_PROBES])
{
	struct probe to = {.name = "probe/to", .inside = true};
	struct ip node = {0}, gateway;
	struct cidr subnet = {0};
	_cleanup_(end) struct question q;
	struct walk *w = &q.w;
	struct why so_far;
	size_t n = 0;

	begin(facts, &q);
	why(facts, &q.arena, &so_far);
	if (so_far.result == HOP_ENDS || !ip_parse(w->to, &to.to))
		return n;
	/* First, because hosts limit how often they say that a port is closed. */
	if (w->to_place == PLACE_PEER_POD && w->port && ip_parse(w->node, &node))
		ret[n++] = (struct probe){.name = "probe/port", .to = node, .port = w->port};
	if (walk_is_foreign_source(w))
		ip_parse(w->from, &to.from);
	ret[n++] = to;
	/* This node asks, too: then its table of neighbours says whether anybody is there. Outside,
	 * others may know the node, but not the pod. */
	if (walk_is_foreign_source(w) ||
	    (w->from_place == PLACE_POD &&
	     (w->to_place == PLACE_POD || w->to_place == PLACE_ELSEWHERE ||
	      (w->to_place == PLACE_PEER && w->encrypted))))
		ret[n++] = (struct probe){.name = "probe/near", .to = to.to};
	if (w->to_place != PLACE_PEER_POD || !ip_parse(w->node, &node))
		return n;
	/* Else each of two nodes could say that the other one's pod is silent. */
	if (w->from_place == PLACE_POD && ip_parse(w->from, &to.to))
		ret[n++] = (struct probe){.name = "probe/own", .to = to.to};
	cidr_parse(w->subnet, &subnet);
	gateway = node_of_gateway(&subnet, w->overlay[0]);
	ret[n++] = (struct probe){.name = "probe/node", .to = node};
	ret[n++] = (struct probe){.name = "probe/overlay", .to = gateway};
	walk_route(w); /* finds the link */
	if (walk_mtu_of(w, w->dev))
		ret[n++] = (struct probe){
			.name = "probe/full", .to = gateway, .size_bytes = walk_mtu_of(w, w->dev)};
	return n;
}

bool why_ask_port(const char *facts, struct why_ask_tcp *ret)
{
	_cleanup_(end) struct question q;
	struct walk *w = &q.w;

	begin(facts, &q);
	*ret = (struct why_ask_tcp){.port = (uint16_t)walk_port(w)};
	/* Others may not want connections from here. */
	return ret->port && ip_parse(w->to, &ret->to) &&
	       (w->to_place == PLACE_NODE || w->to_place == PLACE_POD ||
		w->to_place == PLACE_PEER || w->to_place == PLACE_PEER_POD);
}

bool why_ask_kubelet(const char *facts, struct why_ask_tcp *ret)
{
	_cleanup_(end) struct question q;
	struct walk *w = &q.w;

	begin(facts, &q);
	*ret = (struct why_ask_tcp){.port = 10250}; /* k8s.io/kubernetes, pkg/cluster/ports */
	return ip_parse(w->node, &ret->to) &&
	       (w->to_place == PLACE_PEER || (w->to_place == PLACE_PEER_POD && !walk_arrived(w)));
}

bool why_ask_arp(const char *facts, struct ip *ret_node, char ret_link[LINK_NAME_SIZE])
{
	struct fact under = {0};
	_cleanup_(end) struct question q;
	struct walk *w = &q.w;
	bool asks;

	begin(facts, &q);
	asks = !walk_arrived(w) && walk_was_probed(w) && ip_parse(w->node, ret_node) &&
	       ip_is_v4(ret_node) &&
	       walk_fact(w, w->to_place == PLACE_PEER ? "route/to" : "route/node", &under) &&
	       fact_has(&under, "dev") && !fact_has(&under, "via");
	link_of(&under, ret_link);
	return asks;
}
