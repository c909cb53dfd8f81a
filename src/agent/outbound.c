/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/outbound.h"

#include "base/log.h"

#define READ_MAX 1024 /* SYNs of others, in one go */

static void look(struct outbound_agent *a)
{
	struct reach_syn left;
	uint32_t link;

	for (int i = 0; i < READ_MAX && (link = standin_read(a->standin, &left)); i++) {
		struct outbound_side *s = &a->of[!ip_is_v4(&left.to)];
		const enum outbound_seen seen = outbound_sort(&left, &s->own, &s->peer);

		if (link == s->link)
			s->seen = MAX(s->seen, seen);
	}
}

static void try_side(struct outbound_agent *a, struct outbound_side *s)
{
	size_t last = 0;

	for (size_t i = 0; i < outbound_count(&s->is) && s->seen != OUTBOUND_OURS; i++) {
		const struct reach_syn syn = outbound_packet(&s->is, i, &s->own, &s->peer);

		if (!standin_send(a->standin, &syn)) {
			*s = (struct outbound_side){0};
			return;
		}
		look(a);
		last = i;
	}
	if (!outbound_end(&s->is, s->seen, last))
		s->link = 0;
	s->seen = OUTBOUND_NOTHING;
}

/* `news`: the tries of a round have ended. */
static void tell(struct outbound_agent *a, bool news)
{
	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		const enum reach_outbound was = a->pods.outbound[v6], is = a->of[v6].is.state;

		if (is == REACH_OUTBOUND_LOST && was != is)
			log_warn("pods.cut_off", "family=%s link=%s", v6 ? "ipv6" : "ipv4",
				 TEXT_VALUE(a->pods.link[v6]));
		else if (is == REACH_OUTBOUND_PASSES && was == REACH_OUTBOUND_LOST)
			log_info("pods.forwarded", "family=%s", v6 ? "ipv6" : "ipv4");
		news |= was != is;
		a->pods.outbound[v6] = is;
	}
	if (news)
		a->fn(a->arg, &(struct event){.type = EVENT_OUTBOUND, .outbound = &a->pods});
}

/* No try goes on while the planner sets something up: it would show nothing about others. */
static bool can_try(struct outbound_agent *a)
{
	const char *bridge = NULL;
	bool any = false;

	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		const char *name = brain_pods_bridge(a->brain, v6);

		bridge = name ? name : bridge;
		if (!name || !brain_is_verified(a->brain))
			a->of[v6].link = 0;
		if (!name)
			a->of[v6].is = (struct outbound){0};
		any |= a->of[v6].link;
	}
	return any && standin_attach(a->standin, bridge) && standin_watch(a->standin);
}

static void on_time(void *arg)
{
	struct outbound_agent *a = arg;
	bool tries;

	look(a);
	tries = can_try(a);
	if (tries) {
		for (int v6 = 0; v6 < IPV__COUNT; v6++) {
			if (a->of[v6].link)
				try_side(a, &a->of[v6]);
		}
	} else if (a->has_waited || !a->standin->ifindex) {
		a->of[IPV4].link = a->of[IPV6].link = 0;
	}
	a->has_waited = true; /* a new link needs a moment */
	if (a->of[IPV4].link || a->of[IPV6].link)
		loop_timer_at(a->timer, loop_now_ms(a->loop) + OUTBOUND_AGAIN_MS);
	else
		standin_rest(a->standin);
	tell(a, tries && !a->of[IPV4].link && !a->of[IPV6].link);
}

void outbound_agent_round(struct outbound_agent *a, const struct reach *r)
{
	const struct lease *own = brain_own(a->brain);

	if (a->standin->fd < 0 || a->of[IPV4].link || a->of[IPV6].link)
		return;
	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		const struct reach_peer *peer = outbound_peer(r->peers, r->n, v6, r->apart);
		struct outbound_side *s = &a->of[v6];

		if (peer && brain_pods_bridge(a->brain, v6))
			s->link = standin_link_to(&peer->to, a->pods.link[v6]);
		if (!peer || !s->link) {
			*s = (struct outbound_side){0};
			continue;
		}
		s->is.n_lost = 0;
		s->seen = OUTBOUND_NOTHING;
		s->peer = *peer;
		s->own = own->half[v6].subnet;
	}
	a->has_waited = false;
	on_time(a);
}

void outbound_agent_open(struct outbound_agent *a)
{
	a->timer = loop_timer(a->loop, on_time, a);
}

void outbound_agent_close(struct outbound_agent *a)
{
	loop_watch_free(a->timer);
}
