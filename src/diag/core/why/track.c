/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/core/why/track.h"

bool track_covers(const struct walk *w, bool numbered, unsigned which)
{
	return numbered ? which >> w->r.tracked & 1 : w->r.all_lost && !w->r.later;
}

/* Packets pass this node twice if DNAT on another host sends them back. */
enum visit {
	VISIT_ONLY,
	VISIT_FIRST,
	VISIT_SECOND,
};

/* One part of the packet's path: one network namespace, passed in one direction. */
struct leg {
	struct walk *node;
	enum netns_role netns;
	enum visit visit;
	enum traffic_kind traffic;
	struct sighting at;
	const char *text;
	bool hooked;
};

static void note_nat(struct walk *w, struct leg *l, const struct sighting *s)
{
	const bool new_port = !s->reply && l->at.port != s->port;

	if (!ip_eq(&l->at.from, &s->from)) {
		l->text = FMT(w, "%s (now from %s)", l->text, ADDR(w, s->from));
		if (!s->reply)
			w->r.snat = s->from;
	}
	if (ip_eq(&l->at.to, &s->to) && !new_port)
		return;
	l->text = FMT(w, "%s (now to %s)", l->text, ADDR(w, s->to));
	if (s->reply || w->r.dnat.known)
		return;
	/* A packet that passes a namespace twice shows its original destination again. */
	if (ip_eq(&s->to, &w->q.to) && s->port == w->q.port)
		return;
	w->r.dnat = *s;
	w->r.dnat.node = l->node;
}

static bool can_follow(const struct leg *l, const struct sighting *s)
{
	/* A sighting without packet numbers may belong to any probe, even to a probe of an earlier
	 * run. */
	if (!s->numbered)
		return l->at.encapsulated || SAME(l->at.link, l->node->q.overlay);
	if (l->at.point != AT_INGRESS || !(s->point & AT_INTERFACE))
		return true;
	/* Only a bridge forwards packets without a netfilter hook. In any other case, a tc filter
	 * redirected the packet. */
	if (l->hooked || !l->node->e.traced[l->netns].known || l->at.master[0])
		return true;
	return s->point == AT_INGRESS && !SAME(s->link, "lo");
}

static void advance(struct walk *w, struct leg *l, const struct sighting *s)
{
	if (!(s->point & AT_INTERFACE))
		l->hooked = true;
	else if (!SAME(l->at.link, "lo"))
		l->text = phrase_join(w, l->text, ", ",
				      s->encapsulated ? FMT(w, "%s (encapsulated)", s->link)
						      : s->link);
	if (s->point & AT_HOOK_END && !s->encapsulated)
		l->text = phrase_join(w, l->text, ", ", evidence_hook_name(s->point));
	if (l->at.known && !s->encapsulated && !l->at.encapsulated)
		note_nat(w, l, s);
	l->at = *s;
	l->at.node = l->node;
}

static bool visits_twice(const struct walk *w)
{
	bool left = false, returned = false;

	if (!(w->q.to_place & (PLACE_PEER | PLACE_EXTERNAL)))
		return false;
	FOR_EACH(s, w->e.sightings) {
		if (s->traffic != TRAFFIC_REQUEST || s->netns != NETNS_NODE || s->encapsulated)
			continue;
		if (ip_eq(&s->to, &w->q.to))
			left |= s->point == AT_EGRESS && !s->master[0];
		else
			returned |= s->point == AT_PREROUTING && !SAME(s->in, "lo");
	}
	return left && returned;
}

static bool is_on_leg(const struct walk *w, const struct leg *l, const struct sighting *s)
{
	const bool first = !s->encapsulated && ip_eq(s->reply ? &s->from : &s->to, &w->q.to);

	if (s->netns != l->netns || s->traffic != l->traffic || !s->point)
		return false;
	if (l->visit != VISIT_ONLY && first != (l->visit == VISIT_FIRST))
		return false;
	return track_covers(w, s->numbered, s->which);
}

/* Returns the trace point at which the leg begins. A leg over loopback begins at the output hook,
 * because there a packet passes egress before ingress. */
static unsigned first_order(const struct leg *l)
{
	FOR_EACH(s, l->node->e.sightings)
		if (s->netns == l->netns && s->traffic == l->traffic && s->point == AT_EGRESS &&
		    SAME(s->link, "lo"))
			return EVIDENCE_ORDER_OUTPUT;
	return 0;
}

static void follow_leg(struct walk *w, struct leg l, enum traffic_kind traffic)
{
	if (!l.node)
		return;
	l.traffic = traffic;
	l.at = evidence_unseen;
	l.text = "";
	for (unsigned i = 0, first = first_order(&l); i < EVIDENCE_ORDERS; i++)
		FOR_EACH(s, l.node->e.sightings)
			if (s->order == (first + i) % EVIDENCE_ORDERS && is_on_leg(w, &l, s) &&
			    can_follow(&l, s))
				advance(w, &l, s);
	if (!l.at.known)
		return;
	if (l.at.reply && l.at.reset && w->r.probe->known && !w->r.probe->silent) {
		w->r.reset = true;
		return;
	}
	w->r.last = l.at;
	w->r.hooked = l.hooked;
	if (l.text[0])
		hop_ok(w, l.at.reply ? "reply" : "request", "%s: %s",
		       phrase_where(w, l.node, l.netns), l.text);
}

bool track_ends_on_node(const struct walk *w, enum trace_point points)
{
	return w->r.last.netns == NETNS_NODE && w->r.last.point & points;
}

static bool has_left(const struct walk *w)
{
	const struct sighting *s = &w->r.last;
	const bool outbound = (s->node == w) != s->reply;

	if (!track_ends_on_node(w, AT_EGRESS) || w->r.at_pod_port || !outbound)
		return false;
	if (SAME(s->link, s->node->q.bridge) || SAME(s->link, "lo"))
		return false;
	return s->encapsulated || !SAME(s->link, w->q.overlay) || !w->q.overlay_visible;
}

enum hop_flow step_track(struct walk *w)
{
	const struct sighting *s = &w->r.last;
	const bool twice = visits_twice(w);
	const struct leg legs[] = {
		{w, NETNS_CLIENT, twice ? VISIT_FIRST : VISIT_ONLY},
		{w, NETNS_NODE, twice ? VISIT_FIRST : VISIT_ONLY},
		{w->far, NETNS_NODE},
		{twice ? w : NULL, NETNS_NODE, VISIT_SECOND},
		{w->far ? w->far : w, NETNS_SERVER},
	};

	for (size_t i = 0; i < ARRAY_SIZE(legs); i++)
		follow_leg(w, legs[i], TRAFFIC_REQUEST);
	for (size_t i = ARRAY_SIZE(legs); i-- > 0;)
		follow_leg(w, legs[i], TRAFFIC_REPLY);
	w->r.has_snat = ip_is_set(&w->r.snat);
	if (!s->encapsulated) {
		w->r.at_pod_port =
			track_ends_on_node(w, AT_EGRESS) && (SAME(s->master, s->node->q.bridge) ||
							     evidence_is_ptp(&s->node->e, s->link));
		w->r.delivered = s->point == AT_INPUT_END && !s->reply;
	}
	w->r.left = has_left(w);
	return CONTINUE;
}

const struct sighting *track_at_routing(const struct walk *w)
{
	const struct sighting *s = evidence_seen(&w->e, TRAFFIC_REQUEST, AT_PREROUTING_END, NULL);

	return s->known ? s : evidence_seen(&w->e, TRAFFIC_REQUEST, AT_OUTPUT_END, NULL);
}

bool track_is_dnat_here(const struct walk *w)
{
	const struct sighting *s = track_at_routing(w);

	if (!(w->q.to_place & (PLACE_EXTERNAL | PLACE_NODE)) || visits_twice(w))
		return false;
	return s->known && !ip_eq(&s->to, &w->q.to);
}

bool track_is_total_loss(const struct walk *w)
{
	return w->r.lossy && w->r.all_lost && !w->r.later && !w->r.reset;
}

bool track_is_unsent(const struct walk *w)
{
	const struct sighting *s = &w->r.last;

	if (!w->r.left || s->node != w || !track_is_total_loss(w) || SAME(s->link, w->q.overlay))
		return false;
	FOR_EACH(c, w->e.counters)
		if (SAME(c->counter, "unsent") && SAME(c->instance, s->link))
			return c->n >= MAX(w->r.n_lost, 1u);
	return false;
}

const char *track_other_link(const struct walk *w)
{
	const bool stays_in_pod = ip_eq(&w->q.from, &w->q.to) || w->r.dnat.netns == NETNS_CLIENT;
	const char *link = NULL;

	if (!w->e.client.link[0] || stays_in_pod ||
	    evidence_seen(&w->e, TRAFFIC_REQUEST, AT_PREROUTING, NULL)->known)
		return NULL;
	FOR_EACH(s, w->e.sightings) {
		if (s->netns != NETNS_CLIENT || s->traffic != TRAFFIC_REQUEST ||
		    s->point != AT_EGRESS)
			continue;
		if (SAME(s->link, w->e.client.link))
			return NULL;
		link = s->link;
	}
	return link;
}
