/* SPDX-License-Identifier: Apache-2.0 */
#include "core/netpol/judge.h"

#include <endian.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>

static int by_name(const void *a, const void *b)
{
	const struct netpol_item *x = *(const struct netpol_item *const *)a,
				 *y = *(const struct netpol_item *const *)b;
	const int d = strcmp(x->profile->namespace, y->profile->namespace);

	return d ? d : strcmp(x->name, y->name);
}

struct judge_policies judge_policies(const struct store *s, struct arena *a)
{
	struct judge_policies all = {
		arena_array(a, const struct netpol_item *, s->n_of[NETPOL_POLICY])};

	for (size_t at = 0; all.n < s->n_of[NETPOL_POLICY];)
		all.v[all.n++] = store_next(s, NETPOL_BIT(NETPOL_POLICY), &at);
	qsort(all.v, all.n, sizeof(const struct netpol_item *), by_name);
	return all;
}

static size_t first_of(const struct judge_policies *all, const char *namespace)
{
	size_t first = 0;

	for (size_t end = all->n; first < end;) {
		const size_t middle = first + (end - first) / 2;

		if (strcmp(all->v[middle]->profile->namespace, namespace) < 0)
			first = middle + 1;
		else
			end = middle;
	}
	return first;
}

static bool has_empty_rule(const struct netpol_side *side)
{
	for (size_t i = 0; i < side->n; i++) {
		if (!side->rules[i].n_peers && !side->rules[i].n_ports)
			return true;
	}
	return false;
}

static size_t weight(const struct netpol_item *item)
{
	return (size_t)item->policy->size.prefixes + item->policy->size.port_pieces;
}

static void check_limits(struct judge_pod *pod)
{
	uint64_t prefixes = 0, pieces = 0;

	for (size_t i = 0; i < pod->n_policies && !pod->over; i++) {
		const struct netpol_item *item = pod->policies[i];

		prefixes += item->policy->size.prefixes;
		pieces += item->policy->size.port_pieces;
		pod->over = item->policy->over;
		if (!pod->culprit || pod->over || weight(item) > weight(pod->culprit))
			pod->culprit = item;
		if (prefixes > LIMIT_NETPOL_PREFIXES)
			pod->over = NETPOL_OVER_PREFIXES;
		if (pieces > LIMIT_NETPOL_PORT_PIECES)
			pod->over = NETPOL_OVER_PORTS;
	}
}

struct judge_pod judge_pod(const struct judge_policies *all, const struct netpol_item *item,
			   struct arena *a)
{
	struct judge_pod pod = {.item = item, .isolated = {!item, !item}};
	size_t room = 0;

	for (size_t i = item ? first_of(all, item->profile->namespace) : all->n; i < all->n; i++) {
		const struct netpol_policy *p = all->v[i]->policy;

		if (strcmp(all->v[i]->profile->namespace, item->profile->namespace) != 0)
			break;
		if (p->pods[0] && store_is_flawed(item))
			pod.over = NETPOL_OVER_LABELS; /* the policy may select it */
		else if (!netpol_selects(p->pods, item->profile->labels))
			continue;
		pod.policies = arena_room(a, pod.policies, pod.n_policies, &room,
					  sizeof(const struct netpol_item *));
		pod.policies[pod.n_policies++] = all->v[i];
		for (size_t d = 0; d < NETPOL_DIRECTION__COUNT; d++) {
			pod.isolated[d] |= p->of[d].isolates;
			pod.has_empty_rule[d] |= has_empty_rule(&p->of[d]);
		}
	}
	check_limits(&pod);
	return pod;
}

struct judge_peer judge_peer(const struct store *s, const struct ip *ip,
			     const struct netpol_item *pod)
{
	return (struct judge_peer){*ip, pod ? pod->profile : NULL,
				   pod ? store_namespace(s, pod->profile->namespace) : NULL};
}

static uint64_t half_of(const struct ip *ip, size_t i)
{
	uint64_t half_be;

	memcpy(&half_be, ip->b + i * sizeof(half_be), sizeof(half_be));
	return be64toh(half_be);
}

/* Not cidr_contains(): ::/0 looks like a network that is not set, and a recheck calls this for
 * each block and connection. */
static bool is_within(const struct cidr *c, const struct ip *ip)
{
	const uint64_t high = half_of(&c->ip, 0) ^ half_of(ip, 0),
		       low = half_of(&c->ip, 1) ^ half_of(ip, 1);
	const int n_equal_bits = high  ? __builtin_clzll(high)
				 : low ? 64 + __builtin_clzll(low)
				       : 128;
	const bool v4 = !half_of(ip, 0) && half_of(ip, 1) >> 32 == 0xffff;

	return n_equal_bits >= c->len + (v4 ? 96 : 0) && ip_is_v4(&c->ip) == v4;
}

bool judge_matches(const struct netpol_peer *p, const char *namespace,
		   const struct judge_peer *peer)
{
	bool within;

	if (p->is_block) {
		within = is_within(&p->block, &peer->ip);
		for (size_t i = 0; within && i < p->n_except; i++)
			within = !is_within(&p->except[i], &peer->ip);
		return within;
	}
	if (!p->pods || !peer->profile)
		return false;
	if (!p->namespaces)
		within = strcmp(namespace, peer->profile->namespace) == 0;
	else if (!peer->namespace_labels)
		within = !p->namespaces[0];
	else
		within = netpol_selects(p->namespaces, peer->namespace_labels);
	return within && netpol_selects(p->pods, peer->profile->labels);
}

bool judge_port(const struct netpol_port *p, const struct netpol_profile *target,
		struct netpol_port *ret)
{
	*ret = *p;
	if (p->name)
		ret->first = ret->last = target ? netpol_resolve(target->ports, p->name) : 0;
	return p->protocol && (!p->name || ret->first);
}

static enum judge_verdict judge_rule(const struct netpol_rule *r, const char *namespace,
				     const struct judge_peer *peer,
				     const struct netpol_profile *target,
				     const struct netpol_flow *flow)
{
	bool has_peer = !r->n_peers, has_port = !r->n_ports;
	struct netpol_port p;

	for (size_t i = 0; !has_peer && i < r->n_peers; i++)
		has_peer = judge_matches(&r->peers[i], namespace, peer);
	for (size_t i = 0; !has_port && i < r->n_ports; i++)
		has_port = judge_port(&r->ports[i], target, &p) && p.protocol == flow->protocol &&
			   p.first <= flow->port && flow->port <= p.last;
	if (has_peer)
		return has_port ? JUDGE_ALLOWED : JUDGE_OTHER_PORT;
	return has_port ? JUDGE_OTHER_PEER : JUDGE_NO_RULE;
}

#define MISSED_MAX 9

/* How far a pod is from a rule's peers. */
struct gap {
	const struct netpol_peer
		*peer;	   /* the nearest; NULL = none is about pods, or it is no pod */
	unsigned n_missed; /* labels, and the namespace */
	bool alike;	   /* it has another label that the peer asks for */
};

static void add_terms(const char *selector, const char *labels, struct gap *g)
{
	const bool counts = !g->n_missed;

	for (struct netpol_term term; netpol_next_term(&selector, labels, &term);) {
		g->n_missed = MIN(g->n_missed + !term.holds, (unsigned)MISSED_MAX);
		g->alike |= counts && term.holds && !term.excludes;
	}
}

/* The right namespace does not make a pod with other labels alike. */
static struct gap gap_to(const struct netpol_rule *r, const char *namespace,
			 const struct judge_peer *peer)
{
	struct gap best = {NULL, MISSED_MAX};

	for (const struct netpol_peer *p = r->peers; peer->profile && p < r->peers + r->n_peers;
	     p++) {
		struct gap g = {p};

		if (!p->pods || (p->namespaces && p->namespaces[0] && !peer->namespace_labels))
			continue;
		add_terms(p->pods, peer->profile->labels, &g);
		if (p->namespaces)
			add_terms(p->namespaces, peer->namespace_labels, &g);
		else
			g.n_missed += strcmp(namespace, peer->profile->namespace) != 0;
		if (!best.peer || (g.alike != best.alike ? g.alike : g.n_missed < best.n_missed))
			best = g;
	}
	return best;
}

/* A rule that names the peer is nearest. Then comes one whose peer is alike, and then one that
 * names the port. Rules for all peers or all ports come last. */
static unsigned distance(enum judge_verdict v, const struct netpol_rule *r, const struct gap *g)
{
	const unsigned step = 2 * (MISSED_MAX + 2), within = 2 * g->n_missed + !r->n_ports;

	if (v == JUDGE_ALLOWED)
		return 0;
	if (v == JUDGE_OTHER_PORT)
		return r->n_peers ? 1 : 4 * step;
	if (v == JUDGE_NO_RULE)
		return g->alike && g->n_missed == 1 ? 2 * step : UINT_MAX;
	return (g->alike ? 1 : r->n_ports ? 3 : 5) * step + within;
}

static uint8_t other_protocol(const struct netpol_rule *r, const struct netpol_profile *target,
			      const struct netpol_flow *flow)
{
	struct netpol_port p;

	for (size_t i = 0; flow->port && i < r->n_ports; i++) {
		if (judge_port(&r->ports[i], target, &p) && p.first <= flow->port &&
		    flow->port <= p.last)
			return p.protocol;
	}
	return 0;
}

static bool is_other_family(const struct netpol_rule *r, const struct ip *ip)
{
	bool has[IPV__COUNT] = {false};

	for (size_t i = 0; i < r->n_peers && !has[!ip_is_v4(ip)]; i++)
		has[!ip_is_v4(&r->peers[i].block.ip)] |= r->peers[i].is_block;
	return !has[!ip_is_v4(ip)] && has[ip_is_v4(ip)];
}

struct judge_reason judge_flow(const struct judge_pod *pod, enum netpol_direction d,
			       const struct judge_peer *peer, const struct netpol_flow *flow)
{
	struct judge_reason best = {JUDGE_NO_RULE, .no_rules = true};
	const struct netpol_profile *target;
	unsigned nearest = UINT_MAX;

	if (!pod->isolated[d])
		return (struct judge_reason){JUDGE_OPEN};
	if (!pod->item)
		return (struct judge_reason){JUDGE_UNKNOWN_POD};
	if (pod->over)
		return (struct judge_reason){JUDGE_TOO_LARGE};
	target = d == NETPOL_IN ? pod->item->profile : peer->profile;
	for (size_t i = 0; i < pod->n_policies && best.verdict != JUDGE_ALLOWED; i++) {
		const struct netpol_side *side = &pod->policies[i]->policy->of[d];

		for (size_t k = 0; k < side->n; k++) {
			const struct netpol_rule *r = &side->rules[k];
			const enum judge_verdict v =
				judge_rule(r, pod->item->profile->namespace, peer, target, flow);
			const struct gap g =
				v < JUDGE_OTHER_PEER
					? (struct gap){0}
					: gap_to(r, pod->item->profile->namespace, peer);

			best.no_rules = false;
			if (distance(v, r, &g) >= nearest)
				continue;
			nearest = distance(v, r, &g);
			best = (struct judge_reason){
				v,
				pod->policies[i],
				k,
				g.peer,
				v == JUDGE_OTHER_PORT ? other_protocol(r, target, flow) : 0,
				v == JUDGE_OTHER_PEER && !peer->profile &&
					is_other_family(r, &peer->ip)};
		}
	}
	return best;
}
