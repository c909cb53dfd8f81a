/* SPDX-License-Identifier: Apache-2.0 */
#include "core/netpol/judge.h"

#include <endian.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>

static const struct netpol_item **sorted(const struct store *s, enum netpol_kind kind,
					 struct arena *a)
{
	const struct netpol_item **v = arena_array(a, const struct netpol_item *, s->n_of[kind]);

	for (size_t at = 0, n = 0; n < s->n_of[kind];)
		v[n++] = store_next(s, NETPOL_BIT(kind), &at);
	qsort(v, s->n_of[kind], sizeof(const struct netpol_item *), store_compare_policies);
	return v;
}

struct judge_policies judge_policies(const struct store *s, struct arena *a)
{
	return (struct judge_policies){.v = sorted(s, NETPOL_POLICY, a),
				       .n = s->n_of[NETPOL_POLICY],
				       .cluster = sorted(s, NETPOL_CLUSTER_POLICY, a),
				       .n_cluster = s->n_of[NETPOL_CLUSTER_POLICY],
				       .store = s};
}

/* Returns the position of the namespace's first policy, by binary search. */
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

/* Sets pod->over if the pod's enforced policies exceed a size limit, and pod->culprit to the
 * largest of these policies. */
static void check_limits(struct judge_pod *pod)
{
	uint64_t prefixes = 0, pieces = 0;

	for (size_t i = 0; i < pod->n_policies && !pod->over; i++) {
		const struct netpol_item *item = pod->policies[i];

		if (!judge_enforces(pod, item))
			break;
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

static void add_policy(struct judge_pod *pod, const struct netpol_item *policy, size_t *room,
		       struct arena *a)
{
	pod->policies = arena_room(a, pod->policies, pod->n_policies, room,
				   sizeof(const struct netpol_item *));
	pod->policies[pod->n_policies++] = policy;
}

static bool are_known(const char *labels)
{
	return labels && strcmp(labels, NETPOL_LABELS_UNKNOWN) != 0;
}

enum judge_match judge_match_labels(const char *selector, const char *labels)
{
	if (selector[0] && !are_known(labels))
		return strcmp(selector, NETPOL_SELECT_NONE) == 0 ? JUDGE_MISSES : JUDGE_MAY_MATCH;
	return netpol_selects(selector, labels) ? JUDGE_MATCHES : JUDGE_MISSES;
}

/* Tests whether a ClusterNetworkPolicy selects the pod. A pod with unknown labels gets
 * JUDGE_MAY_MATCH even for an empty selector, because its named ports are unknown as well. */
static enum judge_match match_subject(const struct netpol_policy *p, const struct netpol_item *pod,
				      const char *namespace_labels)
{
	const enum judge_match space = judge_match_labels(p->cluster.namespaces, namespace_labels);
	const enum judge_match own = store_is_flawed(pod)
					     ? JUDGE_MAY_MATCH
					     : judge_match_labels(p->pods, pod->profile->labels);

	return MIN(space, own);
}

/* Returns whether the policy is evaluated for the pod. The tier Baseline is skipped if a
 * NetworkPolicy isolates the pod. */
static bool is_reached(const struct judge_pod *pod, const struct netpol_policy *p,
		       enum netpol_direction d)
{
	return p->cluster.tier != NETPOL_TIER_BASELINE || !pod->by_namespace[d];
}

bool judge_uses(const struct judge_pod *pod, const struct netpol_item *policy,
		enum netpol_direction d)
{
	return policy->kind == NETPOL_POLICY ||
	       (pod->tiered[d] && is_reached(pod, policy->policy, d));
}

static void enforce(struct judge_pod *pod, const struct netpol_policy *p)
{
	for (enum netpol_direction d = 0; d < NETPOL_DIRECTION__COUNT; d++) {
		if (!is_reached(pod, p, d))
			continue;
		pod->tiered[d] |= p->of[d].n > 0;
		pod->isolated[d] |= p->of[d].denies;
		pod->has_empty_rule[d] &= !p->of[d].denies;
	}
}

/* Adds the ClusterNetworkPolicies that select the pod. If it is unknown whether a policy with a
 * Deny or a Pass selects the pod, the pod is marked as over a limit, and gets no allow rules. */
static void add_tiers(struct judge_pod *pod, const struct judge_policies *all, size_t *room,
		      struct arena *a)
{
	const char *labels = store_namespace(all->store, pod->item->profile->namespace);
	const bool audits = all->store->audits_tiers;

	for (size_t i = 0; i < all->n_cluster; i++) {
		const struct netpol_policy *p = all->cluster[i]->policy;
		const enum judge_match match = match_subject(p, pod->item, labels);

		if (match < (p->cluster.restricts && !audits ? JUDGE_MAY_MATCH : JUDGE_MATCHES))
			continue;
		if (match == JUDGE_MAY_MATCH)
			pod->over = labels ? NETPOL_OVER_LABELS : NETPOL_NO_NAMESPACE;
		add_policy(pod, all->cluster[i], room, a);
		pod->audits = audits;
		if (!audits)
			enforce(pod, p);
	}
	for (size_t d = 0; d < NETPOL_DIRECTION__COUNT; d++)
		pod->tiered[d] &= pod->isolated[d];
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
			pod.over = NETPOL_OVER_LABELS; /* the policy may select the pod */
		else if (!netpol_selects(p->pods, item->profile->labels))
			continue;
		add_policy(&pod, all->v[i], &room, a);
		for (size_t d = 0; d < NETPOL_DIRECTION__COUNT; d++) {
			pod.isolated[d] |= p->of[d].isolates;
			pod.by_namespace[d] = pod.isolated[d];
			pod.has_empty_rule[d] |= has_empty_rule(&p->of[d]);
		}
	}
	if (item && all->n_cluster)
		add_tiers(&pod, all, &room, a);
	check_limits(&pod);
	return pod;
}

static uint64_t half_of(const struct ip *ip, size_t i)
{
	uint64_t half_be;

	memcpy(&half_be, ip->b + i * sizeof(half_be), sizeof(half_be));
	return be64toh(half_be);
}

/* Returns whether the prefix contains the address. cidr_contains() is not used, because it treats
 * ::/0 as an unset prefix. It is also too slow: a recheck needs this test for each pair of an
 * ipBlock and a connection. */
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

struct judge_peer judge_peer(const struct store *s, const struct ip *ip,
			     const struct netpol_item *pod)
{
	const struct netpol_item *node = pod ? NULL : store_node_at(s, ip);
	const struct cidr *network = &s->network[!ip_is_v4(ip)];
	struct judge_peer peer = {*ip, .node = node ? node->profile : NULL};
	bool is_known = node;

	if (pod) {
		peer.profile = pod->profile;
		peer.namespace_labels = store_namespace(s, pod->profile->namespace);
		is_known = are_known(peer.namespace_labels) && are_known(pod->profile->labels);
	}
	peer.unknown = !is_known && cidr_is_set(network) && is_within(network, ip);
	return peer;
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
	if (p->of_nodes)
		return peer->node && netpol_selects(p->pods, peer->node->labels);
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

/* Tests a connection against one NetworkPolicy rule. A denying verdict shows whether the peer, the
 * port or both did not match. */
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

/* How far a pod is from matching a rule's selectors. It is used only to explain a denial. */
struct gap {
	/* The entry of the rule's `from` or `to` that comes closest to matching. NULL = the rule
	 * selects no pods, or the other end is not a pod. */
	const struct netpol_peer *peer;
	unsigned n_missed; /* the number of failing selector terms, plus 1 for a wrong namespace */
	bool alike;	   /* the pod has at least one label that the selectors require */
};

/* Adds the number of the selector's failing terms to g->n_missed. A matching term sets g->alike,
 * but only if no term of an earlier selector has failed. */
static void add_terms(const char *selector, const char *labels, struct gap *g)
{
	const bool counts = !g->n_missed;

	for (struct netpol_term term; netpol_next_term(&selector, labels, &term);) {
		g->n_missed = MIN(g->n_missed + !term.holds, (unsigned)MISSED_MAX);
		g->alike |= counts && term.holds && !term.excludes;
	}
}

/* Finds the entry of the rule's `from` or `to` that the peer comes closest to matching. Matching
 * namespace labels set `alike` only if the pod's own labels match. */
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

/* Ranks a rule by how close it comes to allowing the connection, so that a denial can name the rule
 * that was probably meant. From the lowest result to the highest, the rule:
 *
 *   - allows the connection;
 *   - selects the peer, but for other ports;
 *   - allows the port, and the peer has some of the labels that it requires;
 *   - allows other ports, and the peer has all required labels but one;
 *   - lists the port, but for unrelated peers;
 *   - is for all peers, but other ports;
 *   - is for all ports, but unrelated peers.
 *
 * Any other rule gets UINT_MAX, and is not named. */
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

/* Returns the protocol for which the rule allows the connection's port number, or 0 if there is
 * none. */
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

/* Returns whether the rule has ipBlocks, but none in the IP family of `ip`. */
static bool is_other_family(const struct netpol_rule *r, const struct ip *ip)
{
	bool has[IPV__COUNT] = {false};

	for (size_t i = 0; i < r->n_peers && !has[!ip_is_v4(ip)]; i++)
		has[!ip_is_v4(&r->peers[i].block.ip)] |= r->peers[i].is_block;
	return !has[!ip_is_v4(ip)] && has[ip_is_v4(ip)];
}

/* Judges a connection by the pod's NetworkPolicies. A denial names the closest rule. */
static struct judge_reason judge_namespace(const struct judge_pod *pod, enum netpol_direction d,
					   const struct judge_peer *peer,
					   const struct netpol_flow *flow)
{
	struct judge_reason best = {JUDGE_NO_RULE, .no_rules = true};
	const struct netpol_profile *target = d == NETPOL_IN ? pod->item->profile : peer->profile;
	unsigned nearest = UINT_MAX;

	for (size_t i = 0; i < pod->n_policies && best.verdict != JUDGE_ALLOWED; i++) {
		const struct netpol_side *side = &pod->policies[i]->policy->of[d];

		for (size_t k = 0; side->isolates && k < side->n; k++) {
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
			best = (struct judge_reason){.verdict = v,
						     .policy = pod->policies[i],
						     .rule = k,
						     .near = g.peer};
			if (v == JUDGE_OTHER_PORT)
				best.other_protocol = other_protocol(r, target, flow);
			if (v == JUDGE_OTHER_PEER && !peer->profile)
				best.other_family = is_other_family(r, &peer->ip);
		}
	}
	return best;
}

/* ---- tiers ---- */

/* The input for judging a connection at one of its ends. */
struct question {
	const struct judge_pod *pod;
	enum netpol_direction d;
	const struct judge_peer *peer;
	const struct netpol_flow *flow;
};

static enum judge_match match_peers(const struct netpol_rule *r, const struct judge_peer *peer)
{
	for (size_t i = 0; i < r->n_peers; i++) {
		if (judge_matches(&r->peers[i], NETPOL_CLUSTER, peer))
			return JUDGE_MATCHES;
	}
	if (!r->n_peers)
		return JUDGE_MATCHES;
	return peer->unknown && r->selects_pods ? JUDGE_MAY_MATCH : JUDGE_MISSES;
}

static enum judge_match match_ports(const struct netpol_rule *r, const struct question *q)
{
	const bool is_egress = q->d == NETPOL_OUT;
	const struct netpol_profile *target = is_egress ? q->peer->profile : q->pod->item->profile;
	enum judge_match best = r->n_ports ? JUDGE_MISSES : JUDGE_MATCHES;
	struct netpol_port p;

	for (size_t i = 0; i < r->n_ports && best != JUDGE_MATCHES; i++) {
		const bool has_number = judge_port(&r->ports[i], target, &p);

		if (!p.protocol || p.protocol != q->flow->protocol)
			continue;
		if (has_number && p.first <= q->flow->port && q->flow->port <= p.last)
			best = JUDGE_MATCHES;
		else if (!has_number && is_egress && q->peer->unknown)
			best = JUDGE_MAY_MATCH;
	}
	return best;
}

static enum judge_match match_rule(const struct netpol_rule *r, const struct question *q)
{
	const enum judge_match ports = match_ports(r, q);
	const enum judge_match peers = ports ? match_peers(r, q->peer) : JUDGE_MISSES;

	return MIN(ports, peers);
}

/* Returns the verdict of the first matching rule in one tier. After a Pass, or if no rule matches,
 * it returns `next`, the verdict of the later tiers. */
static struct judge_reason judge_tier(const struct question *q, enum netpol_tier tier,
				      struct judge_reason next)
{
	for (size_t i = 0; i < q->pod->n_policies; i++) {
		const struct netpol_item *policy = q->pod->policies[i];
		const struct netpol_side *side = &policy->policy->of[q->d];

		for (size_t k = 0; policy->policy->cluster.tier == tier && k < side->n; k++) {
			const enum netpol_action action = side->rules[k].action;
			const enum judge_match match = match_rule(&side->rules[k], q);
			const bool denies =
				action == NETPOL_PASS ? judge_denies(&next) : action == NETPOL_DENY;

			if (match < (denies ? JUDGE_MAY_MATCH : JUDGE_MATCHES))
				continue;
			if (action != NETPOL_PASS)
				return (struct judge_reason){
					denies ? JUDGE_DENIED : JUDGE_ALLOWED, policy, k,
					.unknown_peer = match != JUDGE_MATCHES};
			next.passed_by = tier == NETPOL_TIER_ADMIN ? policy : NULL;
			next.pass_rule = k;
			return next;
		}
	}
	return next;
}

/* Combines the tiers Admin and Baseline with `namespaced`, the verdict of the NetworkPolicies. */
static struct judge_reason judge_tiers(const struct question *q, struct judge_reason namespaced)
{
	const struct judge_reason next = q->pod->by_namespace[q->d]
						 ? namespaced
						 : judge_tier(q, NETPOL_TIER_BASELINE, namespaced);

	return judge_tier(q, NETPOL_TIER_ADMIN, next);
}

struct judge_reason judge_flow(const struct judge_pod *pod, enum netpol_direction d,
			       const struct judge_peer *peer, const struct netpol_flow *flow)
{
	const struct question q = {pod, d, peer, flow};
	struct judge_reason reason = {JUDGE_OPEN}, audited;

	if (!pod->item && pod->isolated[d])
		return (struct judge_reason){JUDGE_UNKNOWN_POD};
	if (pod->over && pod->isolated[d])
		return (struct judge_reason){pod->over == NETPOL_NO_NAMESPACE ? JUDGE_NO_NAMESPACE
									      : JUDGE_TOO_LARGE};
	if (pod->by_namespace[d])
		reason = judge_namespace(pod, d, peer, flow);
	if (pod->tiered[d])
		return judge_tiers(&q, reason);
	if (!pod->audits || judge_denies(&reason))
		return reason;
	audited = judge_tiers(&q, reason);
	if (!judge_denies(&audited))
		return reason;
	audited.verdict = JUDGE_AUDITED;
	return audited;
}
