/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps peers on their old path when DirectRouting is switched on or off, until a probe has
 * confirmed the new path (core/change/change.h). */
#include "core/planner/planner.h"

static bool is_switched(const struct netconf *was, const struct netconf *is)
{
	return backend_path(was) == backend_path(is) &&
	       backend_transport(was).by_routes != backend_transport(is).by_routes;
}

void change_follow_direct(struct planner *pl, const struct netconf *net)
{
	struct learnt *l = &pl->learnt;
	const bool main_switched = is_switched(&l->net, net);
	const bool second_switched = is_switched(&l->change.second, net);

	if (!l->have_own || (!main_switched && !second_switched))
		return;
	leases_settle(&l->leases);
	for (struct peer *p = l->leases.peers; p < l->leases.peers + l->leases.n; p++) {
		const bool by_second = change_is_on(&l->change) && !p->lease.moved;

		/* Toggle `held`. A peer that was still held has kept its path from before the
		 * previous switch, and this switch makes that path correct again. */
		if (by_second ? second_switched : main_switched)
			p->lease.held = !p->lease.held;
		p->answered = p->probed = p->alive = p->small = 0;
		p->n_silent = 0;
	}
	l->any_held = true;
	l->direct_off_ms = backend_transport(net).by_routes ? 0 : pl->now_ms;
}

unsigned change_holds(const struct planner *pl, const struct peer *p)
{
	const struct learnt *l = &pl->learnt;
	unsigned families = 0;

	if (!p->lease.held || change_is_on(&l->change))
		return 0;
	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		const struct lease_half *half = &p->lease.half[v6];

		if (p->state[v6] == PEER_OK &&
		    segment_holds(&l->uplink.segment, &half->public_ip, &half->subnet))
			families |= 1u << v6;
	}
	return families;
}

size_t change_count_held(struct planner *pl)
{
	struct learnt *l = &pl->learnt;
	const bool can_prove = pl->conf.probes && backend_transport(&l->net).may_be_direct;
	const bool knows_segment =
		l->uplink.segment.n > 0; /* no segment while the uplink is down */
	size_t n = 0;

	if (!l->any_held)
		return 0;
	l->any_held = false;
	for (struct peer *p = l->leases.peers; p < l->leases.peers + l->leases.n; p++) {
		if (can_prove && change_holds(pl, p))
			n++;
		else if (!can_prove || knows_segment)
			p->lease.held = false;
		l->any_held |= p->lease.held;
	}
	return n;
}
