/* SPDX-License-Identifier: Apache-2.0 */
#include <string.h>

#include "story.h"

#include "backend/backend.h"

/* A network without a router, and a part of it that is behind one all the same. */
static bool read_segment(const struct words *w, struct segment *s)
{
	const char *routed = words_after(w, "but"), *near = words_after(w, "near");

	if (routed && !cidr_parse(routed, &s->routes[s->n++].dst))
		return false;
	if (near && !cidr_parse(near, &s->routes[s->n].dst))
		return false;
	if (near)
		s->routes[s->n++].on_link = true;
	return true;
}

/* The second family's, and what is about it. */
static const char *uplink6(struct story *s, const struct words *w, struct uplink *u)
{
	s->rig.lacks = NULL;
	if (words_after(w, "and") && !ip_parse(words_after(w, "and"), &u->ip[IPV6]))
		return "uplink NAME ADDRESS and ADDRESS …";
	u->public_ip[IPV6] = u->ip[IPV6];
	u->has_public[IPV6] = true;
	if (words_after(w, "advertised"))
		text_copy(u->advertised[0], LINK_NAME_SIZE, words_after(w, "advertised"));
	for (size_t i = 0; i < w->n && !s->rig.lacks; i++) {
		if (strcmp(w->word[i], "lacks4") == 0)
			u->ip[IPV4] = u->public_ip[IPV4] = (struct ip){0};
		if (strncmp(w->word[i], "lacks", 5) == 0) {
			story_join(w, i + 1, s->no_uplink, sizeof(s->no_uplink));
			s->rig.lacks = s->no_uplink;
		}
	}
	return NULL;
}

const char *story_uplink(struct story *s, const struct words *w)
{
	struct uplink *u = &s->rig.uplink;
	const char *wrong = NULL;

	if (w->n > 1 && strcmp(w->word[1], "none") == 0) {
		story_join(w, 2, s->no_uplink, sizeof(s->no_uplink));
		*u = (struct uplink){0};
		s->rig.no_uplink = s->no_uplink;
	} else if (w->n > 2) {
		*u = (struct uplink){
			.ifindex = words_number(w, "index", 2),
			.mtu_bytes = words_number(w, "mtu", 1500),
			.up = !words_has(w, "down"),
		};
		if (!text_copy(u->name, sizeof(u->name), w->word[1]) ||
		    !ip_parse(w->word[2], &u->ip[IPV4]))
			return "uplink NAME ADDRESS …";
		if (!ip_is_v4(&u->ip[IPV4])) { /* has IPv6 alone */
			u->ip[IPV6] = u->ip[IPV4];
			u->ip[IPV4] = (struct ip){0};
		}
		u->public_ip[IPV4] = u->ip[IPV4];
		if (words_after(w, "public") &&
		    !ip_parse(words_after(w, "public"), &u->public_ip[IPV4]))
			return "public ADDRESS";
		u->has_public[IPV4] = ip_eq(&u->public_ip[IPV4], &u->ip[IPV4]);
		if (!read_segment(w, &u->segment))
			return "near CIDR [but CIDR]";
		u->segment.cut = words_has(w, "cut");
		s->rig.n_unfiltered_ports = words_number(w, "shortcuts", 0);
		wrong = uplink6(s, w, u);
		sim_uplink(&s->kernel, u->name, u->mtu_bytes);
	} else {
		return "uplink NAME ADDRESS, or uplink none WHY";
	}
	rig_uplink(&s->rig);
	return wrong;
}

struct ip story_ip(const struct words *w, const char *word)
{
	struct ip ip = {0};

	if (words_after(w, word))
		ip_parse(words_after(w, word), &ip);
	return ip;
}

void story_on_choose(void *story)
{
	struct story *s = story;
	const struct iface eth0 = {.ifindex = 2,
				   .name = "eth0",
				   .mtu_bytes = 1500,
				   .up = true,
				   .running = true,
				   .n_addrs = s->n_addrs,
				   .addrs = s->addrs};
	const struct host_route routes[] = {
		{.dst.ip = ip_from_v4(0), .ifindex = 2, .unicast = true},
		{.dst = cidr_masked(&s->addrs[0].cidr),
		 .ifindex = 2,
		 .unicast = true,
		 .on_link = true},
	};
	const struct ifaces ifaces = {.ifaces = &eth0,
				      .n_ifaces = 1,
				      .tunnel = {s->tunnel},
				      .routes = routes,
				      .n_routes = 2};
	const struct uplink_flags flags = {.public_ip = {s->flag}};
	const struct planner *pl = s->rig.planner;
	struct err err = {0};

	if (!s->n_addrs)
		return;
	if (planner_choose_uplink(pl, planner_config(pl), &flags, &ifaces, &s->rig.uplink, &err) !=
	    0)
		fprintf(s->out, "  no uplink: %s\n", err.text);
	sim_uplink(&s->kernel, eth0.name, eth0.mtu_bytes);
}

const char *story_addresses(struct story *s, const struct words *w)
{
	struct cidr cidr;

	s->n_addrs = 0;
	while (s->n_addrs < MIN(ARRAY_SIZE(s->addrs), w->n - 1) &&
	       cidr_parse(w->word[s->n_addrs + 1], &cidr))
		s->addrs[s->n_addrs++] = (struct iface_addr){.cidr = cidr, .permanent = true};
	s->tunnel = story_ip(w, "tunnel");
	s->flag = story_ip(w, "flag");
	if (planner_config(s->rig.planner))
		rig_uplink(&s->rig);
	return s->n_addrs ? NULL : "addresses CIDR… [tunnel ADDRESS] [flag ADDRESS]";
}

const char *story_hints(struct story *s, const struct words *w)
{
	struct uplink_hints hints = {
		.published = {story_ip(w, "published")},
		.internal = {story_ip(w, "internal")},
		.given = {story_ip(w, "given")},
	};

	if (words_after(w, "pod-cidr"))
		cidr_parse(words_after(w, "pod-cidr"), &hints.pod_cidr[IPV4]);
	rig_feed(&s->rig, (struct event){.type = EVENT_HINTS, .hints = &hints});
	return NULL;
}

/* ---- probes ---- */

const char *story_needs(struct story *s, const struct words *w)
{
	struct reach_needs needs = {.measured = true,
				    .rest_mtu_bytes = {words_number(w, "rest", 0)},
				    .sums = words_has(w, "checksums") ? LINK_SUMS_SOFTWARE
					    : words_has(w, "offload") ? LINK_SUMS_CARD
								      : LINK_SUMS_ANY};

	for (size_t i = 1; i + 1 < w->n && cidr_parse(w->word[i], &needs.narrow[needs.n].subnet);
	     i += 2)
		needs.narrow[needs.n++].mtu_bytes = words_number(w, w->word[i], 0);
	rig_feed(&s->rig, (struct event){.type = EVENT_MEASURED, .measured.needs = &needs});
	return NULL;
}

const char *story_probes(struct story *s, const struct words *w)
{
	struct reach_peer peers[REACH_PEERS];
	const size_t n = MIN(w->n - 1, (size_t)REACH_PEERS);

	for (size_t i = 0; i < n; i++) {
		const char *word = w->word[i + 1];
		const bool card = strcmp(word, "card") == 0, flannel = strcmp(word, "flannel") == 0;

		peers[i] = (struct reach_peer){
			.id = i + 1,
			.node = ip_from_v4(0xc0a80101 + (uint32_t)i),
			.state = card || strcmp(word, "yes") == 0 ? REACH_ANSWERS : REACH_SILENT,
			.request_ms = !flannel,
			.lost_ms = 2,
			.n_offload_lost = card ? REACH_OFFLOAD_STILL_LOST : 0,
		};
	}
	rig_feed(&s->rig, (struct event){.type = EVENT_MEASURED,
					 .measured = {peers, n, &(struct reach_needs){0}}});
	return NULL;
}

void story_on_liveness_routes(void *story)
{
	const struct story *s = story;
	uint64_t nodes[REACH_PEERS];
	const size_t n = planner_reference_nodes(s->rig.planner, nodes);

	fprintf(s->out, "  ask whether ready:%s", n ? "" : " nobody");
	for (size_t i = 0; i < n; i++)
		fprintf(s->out, " %u", (unsigned)nodes[i]);
	fprintf(s->out, "\n");
}

const char *story_ready(struct story *s, const struct words *w)
{
	const bool is_negated = w->n > 1 && strcmp(w->word[1], "no") == 0;
	const enum reach_readiness readiness = is_negated ? REACH_NOT_READY : REACH_READY;

	for (size_t i = 1 + is_negated; i < w->n; i++)
		rig_feed(&s->rig, (struct event){.type = EVENT_NODE_READY,
						 .ready = {text_number(w->word[i]), readiness}});
	return NULL;
}

/* echo ADDRESS… [old] [request|receipt] */
const char *story_echo(struct story *s, const struct words *w)
{
	const uint16_t new = CHANGE_NUMBERS | backend_path(planner_config(s->rig.planner));
	struct change_echo e = {.number = words_has(w, "old") ? CHANGE_NUMBERS : new,
				.request = words_has(w, "request")};

	if (words_has(w, "receipt"))
		e = (struct change_echo){.number = new | CHANGE_RECEIPT, .request = true};
	for (size_t i = 1; i < w->n && ip_parse(w->word[i], &e.from); i++)
		rig_feed(&s->rig, (struct event){.type = EVENT_ECHO, .echo = &e});
	return NULL;
}
