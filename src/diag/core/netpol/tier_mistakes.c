/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/core/netpol/tier_mistakes.h"

#include <netinet/in.h>
#include <string.h>

#define PODS NETPOL_BIT(NETPOL_POD)

/* A named port is stored as three entries, for TCP, UDP and SCTP
 * (wire/kube/netpol_cluster.c:read_protocol). */
#define ENTRIES_OF_NAME 3

struct place {
	struct mistakes *m;
	const struct netpol_item *item;
	const struct netpol_policy *policy;
	struct arena *a;
};

/* Returns the next packet that the policy has denied, or NULL. Start with `e` NULL. */
static const struct policy_evidence *next_drop(const struct place *p,
					       const struct policy_evidence *e)
{
	for (e = e ? e + 1 : p->m->drops; e < p->m->drops + p->m->n_drops; e++) {
		for (enum netpol_direction d = 0; d < NETPOL_DIRECTION__COUNT; d++) {
			const struct judge_reason *r = &e->verdict.reason[d];

			if (r->policy == p->item && r->verdict != JUDGE_ALLOWED)
				return e;
		}
	}
	return NULL;
}

/* Adds a finding about the policy. `drop` is a packet that shows the mistake, or NULL. */
static void report(const struct place *p, enum fault what, enum ranking_rank rank,
		   const char *cause, const struct policy_evidence *drop)
{
	struct finding *f = ranking_add(&p->m->found, what, drop ? RANKING_DROPPING : rank, p->a);

	if (!f)
		return;
	f->cause = arena_printf(p->a, "ClusterNetworkPolicy %s: %s", p->item->name, cause);
	f->proof = arena_printf(p->a,
				"%sthe policies, and the Pods, Namespaces and Services as the API "
				"server lists them now\n",
				drop ? policy_evidence_proof(drop, p->a) : "");
	f->remedy = arena_printf(p->a, "%skubectl edit clusternetworkpolicy %s\n", f->remedy,
				 p->item->name);
}

static void find(const struct place *p, enum fault what, bool hint, const char *cause)
{
	if (next_drop(p, NULL))
		report(p, what, hint ? RANKING_HINT_WITH_DROPS : RANKING_RISK_WITH_DROPS, cause,
		       NULL);
	else
		report(p, what, hint ? RANKING_HINT : RANKING_RISK, cause, NULL);
}

/* ---- rules that never decide ---- */

/* Returns whether the selector `wide` selects everything that `narrow` selects. The terms are
 * compared as text, so the result may be wrongly false, but is never wrongly true. */
static bool covers_selector(const char *wide, const char *narrow)
{
	for (const char *end; (end = strchr(wide, '\n')); wide = end + 1) {
		if (!text_has_line(narrow, wide, (size_t)(end - wide)))
			return false;
	}
	return true;
}

static bool covers_peer(const struct netpol_peer *wide, const struct netpol_peer *narrow)
{
	if (wide->is_block && narrow->is_block)
		return ip_is_v4(&wide->block.ip) == ip_is_v4(&narrow->block.ip) &&
		       (!wide->block.len || cidr_covers(&wide->block, &narrow->block));
	if (!wide->pods || !narrow->pods || wide->of_nodes != narrow->of_nodes)
		return false;
	return covers_selector(wide->pods, narrow->pods) &&
	       (wide->of_nodes || covers_selector(wide->namespaces, narrow->namespaces));
}

static bool covers_port(const struct netpol_port *wide, const struct netpol_port *narrow)
{
	if (wide->name)
		return narrow->name && strcmp(wide->name, narrow->name) == 0;
	return wide->protocol == narrow->protocol && wide->first <= narrow->first &&
	       narrow->last <= wide->last;
}

static bool covers_rule(const struct netpol_rule *wide, const struct netpol_rule *narrow)
{
	bool all = (!wide->n_peers || narrow->n_peers) && (!wide->n_ports || narrow->n_ports);

	for (size_t i = 0; all && wide->n_peers && i < narrow->n_peers; i++) {
		all = false;
		for (size_t k = 0; !all && k < wide->n_peers; k++)
			all = covers_peer(&wide->peers[k], &narrow->peers[i]);
	}
	for (size_t i = 0; all && wide->n_ports && i < narrow->n_ports; i++) {
		all = false;
		for (size_t k = 0; !all && k < wide->n_ports; k++)
			all = covers_port(&wide->ports[k], &narrow->ports[i]);
	}
	return all;
}

/* Returns whether `other` is in the same tier, and selects all pods that `policy` selects. */
static bool covers_subject(const struct netpol_policy *other, const struct netpol_policy *policy)
{
	return other->cluster.tier == policy->cluster.tier &&
	       covers_selector(other->cluster.namespaces, policy->cluster.namespaces) &&
	       covers_selector(other->pods, policy->pods);
}

static bool check_shadowed(const struct place *p, enum netpol_direction d, size_t rule)
{
	const struct netpol_item *const *other = p->m->review->policies.cluster;
	const struct netpol_rule *own = &p->policy->of[d].rules[rule];

	for (bool is_last = false; !is_last; other++) {
		const struct netpol_side *side = &(*other)->policy->of[d];
		const bool applies = covers_subject((*other)->policy, p->policy);

		is_last = *other == p->item;
		for (size_t k = 0; applies && k < (is_last ? rule : side->n); k++) {
			if (!covers_rule(&side->rules[k], own))
				continue;
			find(p, FAULT_CLUSTER_POLICY_SHADOWED, side->rules[k].action == own->action,
			     arena_printf(p->a,
					  "%s rule %zu is shadowed by rule %zu of %s, "
					  "which comes first",
					  netpol_direction_names[d], rule + 1, k + 1,
					  (*other)->name));
			return true;
		}
	}
	return false;
}

/* ---- equal priorities ---- */

static bool selects(const struct place *p, const struct netpol_item *policy,
		    const struct netpol_item *pod)
{
	const struct judge_pod *judged = review_pod(p->m->review, pod);

	for (size_t i = 0; i < judged->n_policies; i++) {
		if (judged->policies[i] == policy)
			return true;
	}
	return false;
}

static bool has_other_actions(const struct netpol_policy *a, const struct netpol_policy *b)
{
	for (size_t d = 0; d < NETPOL_DIRECTION__COUNT; d++) {
		for (size_t i = 0; i < a->of[d].n * b->of[d].n; i++) {
			if (a->of[d].rules[i / b->of[d].n].action !=
			    b->of[d].rules[i % b->of[d].n].action)
				return true;
		}
	}
	return false;
}

static bool check_priority(const struct place *p, const struct netpol_item *earlier)
{
	const struct netpol_cluster_policy *own = &p->policy->cluster;
	const struct netpol_item *pod;

	if (earlier->policy->cluster.tier != own->tier ||
	    earlier->policy->cluster.priority != own->priority ||
	    !has_other_actions(earlier->policy, p->policy))
		return false;
	for (size_t at = 0; (pod = store_next(p->m->review->store, PODS, &at));) {
		if (!selects(p, earlier, pod) || !selects(p, p->item, pod))
			continue;
		find(p, FAULT_CLUSTER_POLICY_SAME_PRIORITY, false,
		     arena_printf(p->a,
				  "it has the same tier and priority as %s, and both "
				  "select pod %s/%s",
				  earlier->name, pod->profile->namespace, NETPOL_NAME(pod)));
		return true;
	}
	return false;
}

/* ---- access to DNS and the API server ---- */

/* Returns the name of this policy's rule that blocks the pod from the targets, or NULL. All targets
 * in the pod's IP families must be denied. */
static const char *denying_rule(const struct place *p, const struct netpol_item *pod,
				const struct netpol_flow *targets, size_t n)
{
	enum netpol_direction d = NETPOL_OUT;
	struct judge_reason reason = {0};

	for (size_t i = 0; i < n; i++) {
		struct review_flow f = {targets[i]};
		struct review_verdict v;

		f.flow.from = pod->ip[!ip_is_v4(&f.flow.to)];
		if (!ip_is_set(&f.flow.from) || !ip_is_set(&f.flow.to))
			continue;
		v = review_judge(p->m->review, &f);
		if (ip_eq(&f.flow.from, &f.flow.to) || !(v.denied || v.audited))
			return NULL;
		for (enum netpol_direction at = 0; at < NETPOL_DIRECTION__COUNT; at++) {
			if (v.reason[at].policy != p->item || v.reason[at].verdict == JUDGE_ALLOWED)
				continue;
			reason = v.reason[at];
			d = at;
		}
	}
	if (!reason.policy)
		return NULL;
	return arena_printf(p->a, "%s rule %zu", netpol_direction_names[d], reason.rule + 1);
}

static const struct policy_evidence *drop_to(const struct place *p,
					     const struct netpol_flow *targets, size_t n)
{
	for (const struct policy_evidence *e = NULL; (e = next_drop(p, e));) {
		for (size_t i = 0; i < n; i++) {
			if (ip_eq(&e->flow.to, &targets[i].to) && e->flow.port == targets[i].port)
				return e;
		}
	}
	return NULL;
}

static void check_targets(const struct place *p, const struct netpol_flow *targets, size_t n,
			  enum fault what, const char *name)
{
	const struct netpol_item *pod;

	for (size_t at = 0; n && (pod = store_next(p->m->review->store, PODS, &at));) {
		const char *rule = denying_rule(p, pod, targets, n);

		if (!rule)
			continue;
		report(p, what, RANKING_RISK,
		       arena_printf(p->a, "%s denies pods such as %s/%s %s", rule,
				    pod->profile->namespace, NETPOL_NAME(pod), name),
		       drop_to(p, targets, n));
		return;
	}
}

/* Reports a rule that blocks the cluster DNS. It does nothing if the node has a DNS cache: the
 * queries then come from nodes, so the verdict for pods proves nothing. */
static void check_dns(const struct place *p)
{
	struct netpol_flow targets[LIMIT_MISTAKES_DNS * IPV__COUNT];
	size_t n = 0;

	for (; !p->m->dns_cache && n < p->m->n_dns * IPV__COUNT; n++) {
		const struct mistakes_dns *dns = &p->m->dns[n / IPV__COUNT];

		targets[n] = (struct netpol_flow){.to = dns->pod->ip[n % IPV__COUNT],
						  .protocol = IPPROTO_UDP,
						  .port = dns->port};
	}
	check_targets(p, targets, n, FAULT_CLUSTER_POLICY_BLOCKS_DNS, "the cluster DNS");
}

/* ---- networks ---- */

static bool check_families(const struct place *p, size_t rule)
{
	const struct cidr *network = p->m->review->store->network;
	const struct netpol_side *side = &p->policy->of[NETPOL_OUT];
	bool has[IPV__COUNT] = {false};

	if (!cidr_is_set(&network[IPV4]) || !cidr_is_set(&network[IPV6]) ||
	    side->rules[rule].action != NETPOL_DENY || !side->rules[rule].blocks_hash)
		return false;
	for (const struct netpol_rule *r = side->rules; r < side->rules + side->n; r++) {
		for (size_t i = 0; r->action == NETPOL_DENY && i < r->n_peers; i++)
			has[!ip_is_v4(&r->peers[i].block.ip)] |= r->peers[i].is_block;
	}
	if (has[IPV4] == has[IPV6])
		return false;
	find(p, FAULT_CLUSTER_POLICY_ONE_FAMILY, true,
	     arena_printf(p->a,
			  "egress rule %zu denies only IPv%d networks in a "
			  "dual-stack cluster",
			  rule + 1, has[IPV4] ? 4 : 6));
	return true;
}

/* ---- ingress from outside ---- */

static bool denies_all_pods(const struct netpol_rule *r)
{
	for (size_t i = 0; r->action == NETPOL_DENY && i < r->n_peers; i++) {
		const struct netpol_peer *peer = &r->peers[i];

		if (peer->namespaces && !peer->namespaces[0] && !peer->pods[0])
			return true;
	}
	return false;
}

static bool has_ingress_policy(const struct place *p, const struct netpol_item *pod)
{
	const struct judge_pod *judged = review_pod(p->m->review, pod);

	for (size_t i = 0; i < judged->n_policies; i++) {
		const struct netpol_item *item = judged->policies[i];

		if (item->kind == NETPOL_POLICY && item->policy->of[NETPOL_IN].isolates)
			return true;
	}
	return false;
}

static void check_outside(const struct place *p)
{
	const struct netpol_side *side = &p->policy->of[NETPOL_IN];
	const struct netpol_item *pod;
	size_t rule = 0;

	while (rule < side->n && !denies_all_pods(&side->rules[rule]))
		rule++;
	for (size_t at = 0; rule < side->n && (pod = store_next(p->m->review->store, PODS, &at));) {
		if (!selects(p, p->item, pod) || has_ingress_policy(p, pod))
			continue;
		find(p, FAULT_CLUSTER_POLICY_PODS_ONLY, true,
		     arena_printf(p->a,
				  "ingress rule %zu denies all pods, but no other clients of pods "
				  "such as %s/%s",
				  rule + 1, pod->profile->namespace, NETPOL_NAME(pod)));
		return;
	}
}

/* ---- parts that match nothing ---- */

static bool selects_no_namespace(const struct place *p, const char *selector)
{
	const struct netpol_item *item;

	if (!selector || !selector[0])
		return false;
	for (size_t at = 0;
	     (item = store_next(p->m->review->store, NETPOL_BIT(NETPOL_NAMESPACE), &at));) {
		if (netpol_selects(selector, item->profile->labels))
			return false;
	}
	return true;
}

/* Returns the port's name if no pod has a port of that name, or else NULL. A named port is stored
 * as ENTRIES_OF_NAME consecutive entries, one for each protocol. */
static const char *unnamed_port(const struct place *p, const struct netpol_port *port)
{
	const struct netpol_item *pod;

	if (!port->name || port->protocol != IPPROTO_TCP)
		return NULL;
	for (size_t at = 0; (pod = store_next(p->m->review->store, PODS, &at));) {
		for (size_t i = 0; i < ENTRIES_OF_NAME; i++) {
			if (netpol_resolve(pod->profile->ports, port[i].name))
				return NULL;
		}
	}
	return arena_printf(p->a, "%.*s", (int)strcspn(port->name, "/"), port->name);
}

static bool check_matches(const struct place *p, const struct netpol_rule *r, const char *name)
{
	for (const struct netpol_peer *peer = r->peers; peer < r->peers + r->n_peers; peer++) {
		const struct netpol_service *s = mistakes_service_at(p->m, p->item, r, peer);

		/* Only a hint if the rule has other peers, because the address is then often a
		 * precaution. */
		if (s) {
			find(p, FAULT_CLUSTER_POLICY_SERVICE_ADDRESS, r->n_peers > 1,
			     arena_printf(p->a, "%s has an address of Service %s/%s", name,
					  s->namespace, s->name));
			return true;
		}
		if (selects_no_namespace(p, peer->namespaces)) {
			find(p, FAULT_CLUSTER_POLICY_NAMESPACE_UNMATCHED, true,
			     arena_printf(p->a, "a peer of %s (%s) matches no namespace", name,
					  policy_evidence_selectors(peer, p->a)));
			return true;
		}
	}
	for (size_t i = 0; i < r->n_ports; i++) {
		const char *port = unnamed_port(p, &r->ports[i]);

		if (port) {
			find(p, FAULT_CLUSTER_POLICY_PORT_UNNAMED, true,
			     arena_printf(p->a, "%s names the port %s, which no container has",
					  name, port));
			return true;
		}
	}
	return false;
}

/* Reports the first part of the policy that matches nothing. */
static void check_parts(const struct place *p)
{
	if (!p->policy->flaw && selects_no_namespace(p, p->policy->cluster.namespaces)) {
		find(p, FAULT_CLUSTER_POLICY_NAMESPACE_UNMATCHED, true,
		     "its subject matches no namespace");
		return;
	}
	for (enum netpol_direction d = 0; d < NETPOL_DIRECTION__COUNT; d++) {
		for (size_t i = 0; i < p->policy->of[d].n; i++) {
			if (check_matches(p, &p->policy->of[d].rules[i],
					  arena_printf(p->a, "%s rule %zu",
						       netpol_direction_names[d], i + 1)))
				return;
		}
	}
}

void tier_mistakes_find(struct mistakes *m, const struct netpol_item *policy)
{
	const struct place p = {m, policy, policy->policy, m->review->a};
	const struct netpol_item *const *earlier = m->review->policies.cluster;
	bool is_shadowed = false;

	mistakes_prepare(m);
	for (enum netpol_direction d = 0; d < NETPOL_DIRECTION__COUNT; d++) {
		for (size_t i = 0; !is_shadowed && i < p.policy->of[d].n; i++)
			is_shadowed = check_shadowed(&p, d, i);
	}
	while (*earlier != policy && !check_priority(&p, *earlier))
		earlier++;
	check_parts(&p);
	if (!p.policy->cluster.restricts)
		return;
	check_dns(&p);
	check_outside(&p);
	check_targets(&p, m->api_servers, m->n_api_servers, FAULT_CLUSTER_POLICY_BLOCKS_API_SERVER,
		      "the API server");
	for (size_t i = 0; i < p.policy->of[NETPOL_OUT].n && !check_families(&p, i); i++)
		;
}

struct finding tier_mistakes_admin_kind(const char *kind, const char *plural, size_t n,
					bool has_other_enforcer, struct arena *a)
{
	struct finding f = ranking_finding(FAULT_ADMIN_POLICY_IGNORED, has_other_enforcer, a);

	f.cause = arena_printf(a, "Loden does not enforce the kind %s, and the cluster has %zu",
			       kind, n);
	f.proof = arena_printf(a, "the API server's list of %s\n", plural);
	f.remedy = arena_printf(a, "%skubectl get %s -o yaml\n", f.remedy, plural);
	return f;
}
