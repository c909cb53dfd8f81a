/* SPDX-License-Identifier: Apache-2.0 */
/* Decides when a running agent moves to another interface or address.
 *
 * The agent follows the routes to another interface only if its uplink has lost its carrier or
 * address, or if all peers are silent. If the peers are silent after the move, the agent moves
 * back, and does not try that interface again. */
#include <string.h>

#include "core/planner/planner.h"

/* How long a new uplink must stay the choice before it is used. A restarted link is up again within
 * this time. */
#define UPLINK_STABLE_MS 3000
/* How long after a move the probes begin to judge the new uplink. In this time, peers learn the new
 * address, and two rounds of probes run. */
#define MOVE_JUDGED_MS	 45000

static void adopt_uplink(struct planner *pl, const struct uplink *u)
{
	struct learnt *l = &pl->learnt;

	l->have_uplink = true;
	l->uplink = *u;
	if (strcmp(l->move.failed, u->routed) != 0)
		l->move.failed[0] = '\0';
	l->uplink_problem[0] = l->uplink_lacks[0] = '\0';
	l->next_ms = RESYNC_NEVER;
	planner_change_now(pl, OBJECT_ALL);
	saved_check_node(pl);
}

/* Keeps the last address of an IP family that has none now, so that its objects do not change.
 *
 * It also keeps each link in `advertised`. A link's advertised route disappears if another program
 * enables IPv6 forwarding before we do, and that link still needs its accept_ra setting. */
static void keep_what_is_gone(const struct learnt *l, struct uplink *u)
{
	const struct uplink *old = &l->uplink;
	struct uplink new = *u;
	size_t n = 0;

	if (strcmp(old->name, u->name) != 0)
		return;
	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		if (!l->net.enabled[v6] || ip_is_set(&u->public_ip[v6]))
			continue;
		u->ip[v6] = old->ip[v6];
		u->public_ip[v6] = old->public_ip[v6];
	}
	memcpy(u->advertised, old->advertised, sizeof(u->advertised));
	while (n < UPLINK_ADVERTISED_MAX && u->advertised[n][0])
		n++;
	for (size_t i = 0; i < UPLINK_ADVERTISED_MAX && n < UPLINK_ADVERTISED_MAX; i++) {
		bool have = !new.advertised[i][0];

		for (size_t j = 0; j < n; j++)
			have = have || strcmp(u->advertised[j], new.advertised[i]) == 0;
		if (!have)
			memcpy(u->advertised[n++], new.advertised[i], LINK_NAME_SIZE);
	}
}

static bool keeps_address(const struct ip *old, const struct ip *ip)
{
	return !ip_is_set(old) || ip_eq(old, ip);
}

/* Returns whether the new uplink `u` has the same addresses in this IP family as the current one,
 * or the current one has none. */
static bool keeps_family(const struct learnt *l, const struct uplink *u, bool v6)
{
	return !l->net.enabled[v6] || (keeps_address(&l->uplink.ip[v6], &u->ip[v6]) &&
				       keeps_address(&l->uplink.public_ip[v6], &u->public_ip[v6]));
}

/* Returns whether this node has not published an address yet, and has no lease. */
static bool is_unpublished(const struct planner *pl)
{
	return !ip_is_set(&pl->published.lease.half[IPV4].public_ip) &&
	       !ip_is_set(&pl->published.lease.half[IPV6].public_ip) && !pl->learnt.have_own;
}

/* Returns whether the new uplink can be used at once, because other nodes reach this node as
 * before. The new uplink may differ in MTU, carrier or index, or have one more IP family. */
static bool can_follow(const struct planner *pl, const struct uplink *u)
{
	const struct learnt *l = &pl->learnt;
	bool is_first = !l->uplink.ifindex;
	bool same_link = strcmp(l->uplink.name, u->name) == 0;

	return is_first || is_unpublished(pl) ||
	       (same_link && keeps_family(l, u, false) && keeps_family(l, u, true));
}

/* Starts the wait before another interface or address is used, because the change may last only a
 * moment. If only the IPv6 address has changed, IPv4 keeps working during the wait. */
static void wait_for_uplink(struct planner *pl, const struct uplink *u)
{
	struct learnt *l = &pl->learnt;
	char from[IP_STRLEN], to[IP_STRLEN];
	bool same_link = strcmp(l->uplink.name, u->name) == 0;
	bool only6 = same_link && l->net.enabled[IPV4] && keeps_family(l, u, false);
	struct text t = only6 ? TEXT(l->uplink_lacks) : TEXT(l->uplink_problem);

	l->next = *u;
	l->next_ms = pl->now_ms + UPLINK_STABLE_MS;
	l->have_uplink = only6;
	if (only6)
		text_add(&t, "the IPv6 address of %s has changed from %s to %s", u->name,
			 ip_format(&l->uplink.public_ip[IPV6], from),
			 ip_format(&u->public_ip[IPV6], to));
	else
		text_add(&t, "the uplink has changed from %s %s to %s %s", l->uplink.name,
			 ip_format(planner_leading_ip(pl, &l->uplink), from), u->name,
			 ip_format(planner_leading_ip(pl, u), to));
	text_add(&t, ": waiting %d s, in case it changes back", UPLINK_STABLE_MS / 1000);
}

void uplink_follow_choice(struct planner *pl, const struct event *ev)
{
	struct learnt *l = &pl->learnt;
	struct uplink u;
	bool is_same, is_awaited;

	if (!ev->uplink.uplink) {
		l->have_uplink = false;
		l->next_ms = RESYNC_NEVER;
		SAY(l->uplink_problem, ev->uplink.problem, "no uplink");
		return;
	}
	u = *ev->uplink.uplink;
	l->lacks[FAMILY_V4] = !ip_is_set(&u.public_ip[IPV4]);
	l->lacks[FAMILY_V6] = !ip_is_set(&u.public_ip[IPV6]);
	keep_what_is_gone(l, &u);
	is_same = l->have_uplink && uplink_eq(&l->uplink, &u);
	is_awaited = l->next_ms != RESYNC_NEVER && uplink_eq(&l->next, &u);
	if (is_same) {
		l->next_ms = RESYNC_NEVER;
		l->uplink_lacks[0] = '\0';
	} else if (can_follow(pl, &u)) {
		adopt_uplink(pl, &u);
	} else if (!is_awaited) {
		wait_for_uplink(pl, &u);
	}
	if (ev->uplink.problem)
		SAY(l->uplink_lacks, ev->uplink.problem, "");
}

static bool are_peers_silent(const struct planner *pl)
{
	return pl->learnt.losses.all_silent && pl->now_ms >= pl->learnt.move.judged_ms;
}

const struct uplink *uplink_follow_stay(const struct planner *pl)
{
	const struct learnt *l = &pl->learnt;

	if (is_unpublished(pl))
		return NULL;
	if (!are_peers_silent(pl) || l->move.failed[0])
		return &l->uplink;
	return l->move.from.ifindex ? &l->move.from : NULL;
}

void uplink_follow_probes(struct planner *pl, struct update *ret)
{
	struct learnt *l = &pl->learnt;
	const bool has_alternative = l->move.from.ifindex || l->uplink.routed[0];

	if (l->losses.n_answering && pl->now_ms >= l->move.judged_ms)
		l->move.from.ifindex = 0;
	if (has_alternative && are_peers_silent(pl))
		ret->flags |= UPDATE_UPLINK;
}

static void note_move(struct planner *pl)
{
	struct learnt *l = &pl->learnt;
	const bool is_back = l->move.from.ifindex && strcmp(l->move.from.name, l->next.name) == 0;

	l->move = (struct uplink_move){.judged_ms = pl->now_ms + MOVE_JUDGED_MS};
	if (is_back)
		memcpy(l->move.failed, l->uplink.name, LINK_NAME_SIZE);
	else
		l->move.from = l->uplink;
}

void uplink_follow_timer(struct planner *pl)
{
	struct learnt *l = &pl->learnt;

	if (l->next_ms > pl->now_ms)
		return;
	if (strcmp(l->uplink.name, l->next.name) != 0)
		note_move(pl);
	adopt_uplink(pl, &l->next);
	pl->n_uplinks++;
}
