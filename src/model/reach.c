/* SPDX-License-Identifier: Apache-2.0 */
#include "model/reach.h"

#include <stdio.h>
#include <stdlib.h>

#define REQUEST_RECENT_MS 30000 /* longer than the interval between a peer's echo requests */

const char *const reach_state_names[] = {"unknown", "yes", "small only", "NO"};
static_assert(ARRAY_SIZE(reach_state_names) == REACH__COUNT, "a state without a name");

bool reach_requests_arrive(const struct reach_peer *p, uint64_t now_ms)
{
	return p->request_ms > p->lost_ms && now_ms - p->request_ms < REQUEST_RECENT_MS;
}

enum reach_cause reach_cause(const struct reach_peer *p, uint64_t now_ms)
{
	const bool requests_arrive = reach_requests_arrive(p, now_ms);

	if (p->not_linux)
		return REACH_NOT_LINUX;
	switch (p->state) {
	case REACH_ANSWERS:
		if (p->n_offload_lost >= REACH_OFFLOAD_LOST)
			return p->n_offload_lost < REACH_OFFLOAD_STILL_LOST ? REACH_CHECKSUM
									    : REACH_NIC;
		if (p->n_ttl_lost == REACH_LOST)
			return REACH_PINGS;
		return p->mtu_bytes ? REACH_NARROW : REACH_FINE;
	case REACH_SMALL:
		return REACH_LARGE;
	case REACH_SILENT:
		if (p->is_blocked)
			return REACH_BLOCKED;
		if (requests_arrive)
			return REACH_ONE_WAY;
		return p->node_answers ? REACH_OVERLAY : REACH_NODE;
	case REACH_UNKNOWN:
	case REACH__COUNT:
		break;
	}
	return requests_arrive ? REACH_ONE_WAY : REACH_NEVER;
}

bool reach_is_lossy(const struct reach_peer *p, uint64_t now_ms)
{
	const enum reach_cause cause = reach_cause(p, now_ms);

	return p->state >= REACH_SMALL || cause == REACH_NIC || cause == REACH_PINGS;
}

void reach_explain(const struct reach_peer *p, uint64_t now_ms, struct text *t)
{
	static const char *const words[REACH_CAUSE__COUNT] = {
		[REACH_FINE] = "",
		[REACH_LARGE] =
			"large packets are lost. The path has a smaller MTU, or a firewall drops "
			"them",
		[REACH_CHECKSUM] = "packets are lost with checksum offload",
		[REACH_NIC] = "the NIC corrupts checksums, so only pings arrive",
		[REACH_PINGS] =
			"pings arrive, but UDP no longer does. Something between the nodes drops "
			"it, or that node does not forward",
		[REACH_ONE_WAY] = "its packets arrive here, but not the reverse",
		[REACH_OVERLAY] =
			"the node answers pings, its pod network does not. A firewall drops pod "
			"traffic, or that node's setup is broken",
		[REACH_BLOCKED] =
			"the node answers pings, its pod network never has. A firewall or a "
			"cloud's source/destination check drops pod traffic",
		[REACH_NODE] =
			"the node does not answer at all. It is down, or the network drops pings, "
			"too",
		[REACH_NEVER] = "no answer yet: the node may be down, or ignore pings",
		[REACH_NOT_LINUX] = "not measured: only Linux nodes are probed",
	};
	const enum reach_cause cause = reach_cause(p, now_ms);

	if (cause == REACH_NARROW)
		text_add(t,
			 "packets larger than %u bytes are lost, so Loden lowered the route's MTU",
			 p->mtu_bytes);
	else if (p->handshake.state == REACH_HANDSHAKE_NEVER && p->state != REACH_ANSWERS)
		text_add(t,
			 "no handshake. The node is down, a firewall drops the port, or both nodes "
			 "are behind NAT and need Backend.Relay");
	else
		text_add(t, "%s", words[cause]);
}

bool reach_needs_trace(const struct reach_peer *p, uint64_t now_ms)
{
	return !p->not_linux && (p->state != REACH_ANSWERS || reach_is_lossy(p, now_ms));
}

void reach_format_handshake(const struct reach_handshake *h, struct text *t)
{
	if (h->state == REACH_HANDSHAKE_MADE)
		text_add_duration(t, h->age_s * 1000ull);
	text_add(t, "%s", h->state == REACH_HANDSHAKE_MADE ? " ago" : h->state ? "never" : "-");
}

void reach_handshakes_add(struct reach_handshakes *all, const struct cidr *subnet,
			  struct reach_handshake last, struct arena *a)
{
	all->of = arena_room(a, all->of, all->n, &all->room, sizeof(*all->of));
	all->of[all->n++] = (struct reach_handshake_of){*subnet, last};
}

/* Compares subnets. This also works for struct reach_handshake_of, which begins with its subnet. */
static int by_subnet(const void *a, const void *b)
{
	return cidr_cmp(a, b);
}

void reach_handshakes_give(struct reach_handshakes *all, struct reach_peer *peers, size_t n)
{
	if (!all->n)
		return;
	qsort(all->of, all->n, sizeof(*all->of), by_subnet);
	for (size_t i = 0; i < n; i++) {
		const struct reach_handshake_of *found =
			bsearch(&peers[i].subnet, all->of, all->n, sizeof(*all->of), by_subnet);

		if (found)
			peers[i].handshake = found->last;
	}
}

#define NODE_COLUMN	  "%-18s "
#define COLUMNS		  "%-18s %-11s %-9s %-5s %-*s%-*s"
#define HANDSHAKE_COLUMNS 17

void reach_format_head(uint64_t now_ms, unsigned flags, struct text *t)
{
	const bool greets = flags & REACH_WITH_HANDSHAKE;

	text_add(t, NODE_COLUMN COLUMNS "%s\n", "NODE", "SUBNET", "ANSWERS", "RTT", "MTU",
		 greets ? HANDSHAKE_COLUMNS : 0, greets ? "HANDSHAKE" : "", now_ms ? 9 : 0,
		 "VERSION", now_ms ? "SINCE" : "");
}

void reach_format(const struct reach_peer *p, uint64_t now_ms, unsigned flags, struct text *t)
{
	const bool greets = flags & REACH_WITH_HANDSHAKE, for_status = flags & REACH_FOR_STATUS;
	char handshake[32] = "";
	char node[IP_STRLEN], subnet[CIDR_STRLEN], took[16] = "-", mtu[12] = "-", why[240] = "";

	reach_explain(p, now_ms, &TEXT(why));
	if (greets)
		reach_format_handshake(&p->handshake, &TEXT(handshake));
	if (p->took_us)
		snprintf(took, sizeof(took), "%u.%02u ms", p->took_us / 1000,
			 p->took_us % 1000 / 10);
	if (p->fits_bytes)
		snprintf(mtu, sizeof(mtu), "%u", p->fits_bytes);
	if (for_status && p->name[0])
		text_add(t, NODE_COLUMN, TEXT_ESCAPED(p->name));
	else
		text_add(t, NODE_COLUMN, ip_format(&p->node, node));
	text_add(t, COLUMNS, cidr_format(&p->subnet, subnet), reach_state_names[p->state], took,
		 mtu, greets ? HANDSHAKE_COLUMNS : 0, handshake, now_ms || why[0] ? 9 : 0,
		 p->version[0] ? p->version : "-");
	if (now_ms && p->since_ms)
		text_add_duration(t, now_ms - p->since_ms);
	else if (now_ms)
		text_add(t, "start");
	text_add(t, "%s%s", now_ms && why[0] ? "  " : "", why);
	if (reach_needs_trace(p, now_ms) && !for_status)
		text_add(t, "; try: loden why %s", ip_format(&p->to, node));
	else if (p->handshake.relayed)
		text_add(t, "%sthrough the relay", why[0] ? "; " : "  ");
	text_add(t, "\n");
}

bool reach_needs_eq(const struct reach_needs *a, const struct reach_needs *b)
{
	bool eq = a->n == b->n && a->sums == b->sums && a->measured == b->measured &&
		  a->rest_mtu_bytes[IPV4] == b->rest_mtu_bytes[IPV4] &&
		  a->rest_mtu_bytes[IPV6] == b->rest_mtu_bytes[IPV6];

	for (size_t i = 0; eq && i < a->n; i++)
		eq = cidr_eq(&a->narrow[i].subnet, &b->narrow[i].subnet) &&
		     a->narrow[i].mtu_bytes == b->narrow[i].mtu_bytes;
	return eq;
}

uint32_t reach_mtu(const struct reach_needs *n, const struct cidr *subnet, uint32_t link_bytes)
{
	const bool v6 = !ip_is_v4(&subnet->ip);
	uint32_t bytes = n->rest_mtu_bytes[v6];

	for (size_t i = 0; i < n->n; i++) {
		if (cidr_eq(&n->narrow[i].subnet, subnet))
			bytes = n->narrow[i].mtu_bytes;
	}
	return bytes && n->link_mtu_bytes[v6] ? bytes + link_bytes - n->link_mtu_bytes[v6] : bytes;
}
