/* SPDX-License-Identifier: Apache-2.0 */
#include "core/why/ask.h"

#include <netinet/in.h>
#include <string.h>

#include "backend/node_of.h"
#include "core/why/walk.h"

/* Nobody has said which port it is about, so rules about single ports must not decide. This one is
 * for tests of the network (RFC 863): no rule names it. */
#define PORT_PLAIN 9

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
	if (w->to_place == PLACE_PEER_POD && text_copy(ret->link, sizeof(ret->link), w->overlay))
		ret->port = w->port;
	ret->by_mac = w->mac[0];
}

static void link_of(const struct fact *route, char ret[LINK_NAME_SIZE])
{
	char dev[WALK_WORD_SIZE], whole[FACT_VALUE_SIZE];

	walk_word(route, "dev", dev);
	text_copy(ret, LINK_NAME_SIZE, fact_unescape(dev, strlen(dev), whole));
}

static struct ip address_of(const char *facts, const char *name)
{
	struct ip ip = {0};
	struct fact f;

	if (facts_find(facts, name, &f))
		ip_parse(f.value, &ip);
	return ip;
}

/* The packet itself, as the firewall of this node sees it. */
static struct fw_question plain_pass(const char *facts, const struct fact *in,
				     const struct fact *out)
{
	const unsigned port = walk_port(&(struct walk){.facts = facts});
	struct fw_question p = {
		.group = "forward",
		.packet = {.hook = FW_HOOK_FORWARD, .protocol = IPPROTO_TCP, .port = PORT_PLAIN},
	};
	char to[IP_STRLEN];
	struct fact node;

	if (port)
		p.packet.port = (uint16_t)port;
	p.packet.saddr = address_of(facts, "way/from");
	p.packet.daddr = address_of(facts, "way/to");
	p.packet.v6 = !ip_is_v4(&p.packet.daddr);
	p.packet.no_service =
		facts_find(facts, FACT_NAME("holder/%s", ip_format(&p.packet.daddr, to)), &node) &&
		fact_has(&node, "subnet");
	if (fact_has(in, "local")) {
		p.group = "output";
		p.packet.hook = FW_HOOK_OUTPUT;
	} else {
		link_of(in, p.packet.iif);
	}
	if (fact_has(out, "local")) {
		p.group = "input";
		p.packet.hook = FW_HOOK_INPUT;
	} else {
		link_of(out, p.packet.oif);
	}
	return p;
}

/* A packet in the other direction: `loden why` on the other node sends people here if it gets no
 * answer. */
static bool back_pass(const struct fw_question *there, struct fw_question *ret)
{
	if (there->packet.hook != FW_HOOK_FORWARD)
		return false;
	*ret = *there;
	ret->group = "back";
	ret->packet.no_service = true;
	ret->packet.saddr = there->packet.daddr;
	ret->packet.daddr = there->packet.saddr;
	ret->packet.port = PORT_PLAIN;
	text_copy(ret->packet.iif, sizeof(ret->packet.iif), there->packet.oif);
	text_copy(ret->packet.oif, sizeof(ret->packet.oif), there->packet.iif);
	return true;
}

/* A packet of the overlay. */
static struct fw_question outer_pass(const char *group, enum fw_hook hook, const struct ip *from,
				     const struct ip *to, uint16_t port)
{
	return (struct fw_question){
		.group = group,
		.packet = {.hook = hook,
			   .v6 = !ip_is_v4(to),
			   .no_service = true,
			   .saddr = *from,
			   .daddr = *to,
			   .protocol = IPPROTO_UDP,
			   .port = port},
	};
}

size_t why_ask_firewall(const char *facts, struct fw_question ret[WHY_ASK_PASSES])
{
	struct why_ask_peer peer;
	struct fact under, in, out;
	struct ip own;
	size_t n = 1;

	if (!facts_find(facts, "route/from", &in) || !facts_find(facts, "route/to", &out) ||
	    fact_has(&out, "none"))
		return 0;
	ret[0] = plain_pass(facts, &in, &out);
	n += back_pass(&ret[0], &ret[1]);
	why_ask_peer(facts, &peer);
	if (!peer.port || strcmp(ret[0].packet.oif, peer.link) != 0 ||
	    !facts_find(facts, "route/node", &under))
		return n;
	own = fact_ip(&under, "src");
	ret[n] = outer_pass("overlay-out", FW_HOOK_OUTPUT, &own, &peer.node, peer.port);
	link_of(&under, ret[n++].packet.oif);
	ret[n] = outer_pass("overlay-in", FW_HOOK_INPUT, &peer.node, &own, peer.port);
	link_of(&under, ret[n++].packet.iif);
	return n;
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
	ret[n++] = to;
	/* This node asks, too: then its table of neighbours says whether anybody is there. Outside,
	 * others may know the node, but not the pod. */
	if ((w->to_place == PLACE_POD || w->to_place == PLACE_ELSEWHERE) &&
	    w->from_place == PLACE_POD)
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
