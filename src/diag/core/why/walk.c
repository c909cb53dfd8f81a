/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/core/why/walk.h"

#include "backend/backend.h"
#include "diag/core/why/phrase.h"

enum place walk_place(const struct walk *w, const struct ip *ip)
{
	const struct address_info *lease = evidence_address(w->e.leases, ip);

	if (evidence_address(w->e.local, ip)->yes)
		return PLACE_NODE;
	if (!lease->known)
		return PLACE_UNKNOWN;
	if (lease->none)
		return evidence_network(&w->e, ip)->known ? PLACE_UNALLOCATED : PLACE_EXTERNAL;
	if (lease->ours)
		return PLACE_POD;
	if (ip_eq(&lease->node, ip))
		return PLACE_PEER;
	return lease->ok ? PLACE_PEER_POD : PLACE_REJECTED;
}

static void derive_question(struct walk *w)
{
	const struct evidence *e = &w->e;
	const struct network_info *net = &e->transport, *own;
	struct walk_question *q = &w->q;

	if (!net->known)
		net = evidence_network(e, &e->to);
	if (!net->known)
		net = evidence_network(e, &e->from);
	own = e->networks ? e->networks : net;
	*q = (struct walk_question){
		.from = e->from,
		.to = e->to,
		.port = e->port,
		.tcp = e->port && !e->udp,
		.udp = e->udp,
		.v6 = !ip_is_v4(&e->to),
		.service = e->service,
		.from_place = walk_place(w, &e->from),
		.to_place = walk_place(w, &e->to),
		.lease = evidence_address(e->leases, &e->to),
		.own = own->node,
		.uplink = own->uplink,
		.bridge = own->bridge,
		.overlay = net->link,
		.overlay_port = net->port,
		.overlay_protocol = net->port ? TRANSPORT_UDP : net->protocol,
		.overhead_bytes = net->overhead,
		.encrypted = own->encrypted,
		.unrouted = own->unrouted,
	};
	q->overlay_visible = q->overlay_protocol && q->overhead_bytes && !q->encrypted;
	/* Prefer WireGuard's current endpoint to the lease, because WireGuard sends to the source
	 * of the peer's latest packet. */
	q->peer = ip_is_set(&e->wg.endpoint) ? e->wg.endpoint : q->lease->node;
	q->has_peer = ip_is_set(&q->peer);
	w->from = ADDR(w, q->from);
	w->to = ADDR(w, q->to);
	w->peer = ADDR(w, q->peer);
	w->here = evidence_address(e->node_names, &q->own)->known
			  ? FMT(w, "node %s", phrase_node(w, &q->own))
			  : "this node";
}

/* ---- which packets were lost ---- */

enum pair_verdict walk_pair(const struct walk *w, unsigned number)
{
	const uint32_t pair = PROBE_PAIR(number);

	if (w->e.pairs.answered & pair)
		return PAIR_PASSES;
	if ((w->e.pairs.sent & pair) != pair)
		return PAIR_UNKNOWN;
	return w->e.pairs.reset & pair ? PAIR_RESET : PAIR_LOST;
}

bool walk_rule_dropped(const struct walk *w, unsigned number)
{
	for (; w; w = w->far)
		FOR_EACH(r, w->e.hits)
			if (r->traffic == TRAFFIC_REQUEST && r->action == RULE_DROP &&
			    r->which >> number & 1)
				return true;
	return false;
}

static bool saw_reply(const struct walk *w, unsigned number)
{
	for (; w; w = w->far)
		FOR_EACH(s, w->e.sightings)
			if (s->reply && s->which >> number & 1)
				return true;
	return false;
}

static bool has_synproxy(const struct walk *w)
{
	for (; w; w = w->far)
		FOR_EACH(r, w->e.hits)
			if (r->synproxy)
				return true;
	return false;
}

static bool is_pair_lost(const struct walk *w, unsigned number)
{
	const enum pair_verdict verdict = walk_pair(w, number);

	/* A reset alone proves no drop, because SYN cookies can cause resets. */
	if (verdict == PAIR_RESET)
		return number != PROBE_PING_FULL && walk_rule_dropped(w, number);
	if (verdict != PAIR_LOST)
		return false;
	if (number != PROBE_PING_FULL)
		return !has_synproxy(w);
	/* When a TCP port is tested, large pings only check that large replies reach the client.
	 * So they count as lost only if the trace saw a reply that then did not arrive. */
	return walk_pair(w, PROBE_PING_SMALL) == PAIR_PASSES &&
	       (!w->q.port || saw_reply(w, number));
}

static void count_pairs(struct walk *w)
{
	const unsigned segment_bytes = w->e.pairs.resent_bytes ?: w->e.pairs.segment_bytes;
	unsigned number = PROBE_LATER;

	while (number < PROBE_PING_SMALL && !is_pair_lost(w, number))
		number += 2;
	if (number == PROBE_PING_SMALL)
		return;
	w->r.later = true;
	w->r.n_sent = w->r.n_lost = 2;
	w->r.tracked = number;
	w->r.lost = PROBE_PAIR(number);
	if (number != PROBE_LATER)
		w->r.large_bytes =
			number == PROBE_PING_FULL ? w->e.pairs.ping_bytes : segment_bytes;
}

/* Returns whether the main probe lost enough packets to indicate a fault. A single lost packet
 * counts only if a rule dropped it. */
static bool is_lossy(const struct walk *w)
{
	if (!w->r.probe->known || (w->e.probe.socket.answered && !w->r.later))
		return false;
	FOR_EACH(r, w->e.hits)
		if (r->action == RULE_DROP && !r->probe && r->which & w->r.lost &&
		    r->traffic != TRAFFIC_REACTION)
			return true;
	return !w->r.probe->answered || w->r.n_lost > 1;
}

static void count_losses(struct walk *w)
{
	struct walk_result *r = &w->r;

	*r = (struct walk_result){.dev = "", .last = evidence_unseen, .dnat = evidence_unseen};
	r->probe = w->q.port ? &w->e.probe.port : &w->e.probe.ping;
	r->on_path = w->q.from_place != PLACE_POD || w->e.sender != SENDER_NONE;
	r->arrived =
		r->probe->known && r->on_path && (r->probe->answered || w->e.probe.socket.answered);
	r->pod_reacts = w->q.port ? r->probe->n_reactions > 0 : w->e.probe.own_pod.answered;
	r->n_sent = MIN(r->probe->n_packets, (unsigned)PROBE_PACKETS_MAX);
	for (unsigned i = r->n_sent; i-- > 0;) {
		if (r->probe->which >> i & 1)
			continue;
		r->n_lost++;
		r->tracked = i;
		r->lost |= 1u << i;
	}
	if (r->n_sent && !r->n_lost && r->on_path)
		count_pairs(w);
	r->all_lost = r->n_lost == r->n_sent;
	r->lossy = is_lossy(w);
}

static struct walk *new_view(const char *facts, struct walk *far, struct arena *a)
{
	struct walk *w = arena_new(a, struct walk);

	w->a = a;
	w->far = far;
	w->ret = arena_new(a, struct why);
	evidence_parse(facts, a, &w->e);
	derive_question(w);
	count_losses(w);
	return w;
}

struct walk *walk_new(const char *facts, struct arena *a)
{
	const char *far = evidence_of_peer(facts, a);

	return new_view(facts, far ? new_view(far, NULL, a) : NULL, a);
}

/* ---- predicates ---- */

bool walk_in_cluster(const struct walk *w, const struct ip *ip)
{
	const struct network_info *net = evidence_network(&w->e, &w->q.to);

	return evidence_network(&w->e, ip)->known || (net->known && ip_eq(&net->node, ip));
}

bool walk_is_foreign_source(const struct walk *w)
{
	return w->q.encrypted && w->q.from_place == PLACE_NODE && w->q.to_place == PLACE_PEER_POD &&
	       !evidence_network(&w->e, &w->q.from)->known;
}

bool walk_is_dns_cache(const struct walk *w)
{
	return w->q.port == 53 && !w->r.dnat.known &&
	       SAME(evidence_address(w->e.local, &w->q.to)->dev, "nodelocaldns");
}

bool walk_is_off_uplink(const struct walk *w, const char *link)
{
	return w->q.uplink[0] && !SAME(w->q.uplink, link);
}

bool walk_is_tunnel(const struct walk *w, const char *link)
{
	return evidence_link(&w->e, link)->tunnel;
}

bool walk_link_works(const struct walk *w, const char *link)
{
	const struct probe_result *controls[] = {&w->e.probe.overlay, &w->e.probe.ping};

	for (size_t i = 0; i < ARRAY_SIZE(controls); i++)
		if (controls[i]->answered && SAME(controls[i]->via, link))
			return true;
	FOR_EACH(s, w->e.sightings)
		if (s->netns == NETNS_NODE && s->point == AT_INGRESS && SAME(s->link, link) &&
		    (s->encapsulated || ip_eq(&s->from, &w->q.to)))
			return true;
	return false;
}

bool walk_reaches_kubelet(const struct walk *w)
{
	return w->e.probe.kubelet.answered || w->e.probe.kubelet.refused;
}

unsigned walk_route_mtu(const struct walk *w)
{
	const unsigned route = w->e.route.to.configured_mtu,
		       link = evidence_link(&w->e, w->r.dev)->mtu;

	return route ? MIN(route, link) : link;
}
