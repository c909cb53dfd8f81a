/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/core/suggest/verdicts.h"

/* Returns a flow's source or target as policies see it. FLOW_END_MANY gets a documentation address
 * (RFC 5737, RFC 3849), which only a wide ipBlock contains. A workload without a pod gets an
 * address of the pod network, which a Deny rule may cover. */
static struct judge_peer peer_of(struct draft *d, const struct flow_end *e, bool v6)
{
	struct draft_workload *w = draft_find(d, e);
	const struct netpol_item *pod = w ? draft_pod(d, w) : NULL;
	struct ip ip = pod ? pod->ip[v6] : e->ip;

	if (pod && !ip_is_set(&ip))
		ip = cidr_last(&d->cluster->network[v6]);
	if (e->kind == FLOW_END_MANY)
		ip_parse(v6 ? "2001:db8::1" : "203.0.113.1", &ip);
	return judge_peer(d->cluster->store, &ip, pod);
}

struct judge_reason verdicts_judge(struct draft *d, const struct flow_record *r,
				   enum netpol_direction at)
{
	const struct ip *known = ip_is_set(&r->from.ip) ? &r->from.ip : &r->to.ip;
	const bool v6 = ip_is_set(known) ? !ip_is_v4(known) : !cidr_is_set(d->cluster->network);
	const struct judge_peer from = peer_of(d, &r->from, v6), to = peer_of(d, &r->to, v6);
	const struct netpol_flow flow = {from.ip, to.ip, r->protocol, r->port};
	const struct draft_workload *own = draft_find(d, at == NETPOL_IN ? &r->to : &r->from);

	if (!own)
		return (struct judge_reason){JUDGE_OPEN};
	return judge_flow(&own->judged, at, at == NETPOL_IN ? &from : &to, &flow);
}

bool verdicts_lacks_rule(const struct judge_reason *r)
{
	return r->verdict == JUDGE_OTHER_PORT || r->verdict == JUDGE_OTHER_PEER ||
	       r->verdict == JUDGE_NO_RULE;
}

bool verdicts_is_cluster_deny(const struct judge_reason *r)
{
	if (r->verdict == JUDGE_AUDITED)
		return r->policy->policy->cluster.tier == NETPOL_TIER_ADMIN;
	return r->verdict == JUDGE_DENIED;
}

bool verdicts_deny(struct draft *d, const struct flow_record *r)
{
	for (enum netpol_direction at = 0; at < NETPOL_DIRECTION__COUNT; at++) {
		const struct judge_reason reason = verdicts_judge(d, r, at);

		if (judge_denies(&reason) || verdicts_is_cluster_deny(&reason))
			return true;
	}
	return false;
}

static bool is_specific(const struct judge_reason *r, enum netpol_direction at)
{
	const struct netpol_rule *rule;

	if (r->verdict != JUDGE_ALLOWED || r->policy->kind != NETPOL_POLICY)
		return false;
	rule = &r->policy->policy->of[at].rules[r->rule];
	return rule->n_peers && rule->n_ports;
}

bool verdicts_has_rule(struct draft *d, const struct flow_record *r)
{
	for (enum netpol_direction at = 0; at < NETPOL_DIRECTION__COUNT; at++) {
		const struct draft_workload *own =
			draft_find(d, at == NETPOL_IN ? &r->to : &r->from);
		const struct judge_reason reason = verdicts_judge(d, r, at);

		if (draft_covers(d, own) && is_specific(&reason, at))
			return !verdicts_deny(d, r);
	}
	return false;
}

bool verdicts_is_deleted(const struct store *s, const struct flow_end *e)
{
	return e->workload && !store_namespace(s, e->workload->namespace);
}

void verdicts_drop_deleted(const struct store *s, struct flow_history *h)
{
	size_t n_kept = 0;

	for (size_t i = 0; i < h->n_records; i++) {
		const struct flow_record *r = &h->records[i];

		if (!verdicts_is_deleted(s, &r->from) && !verdicts_is_deleted(s, &r->to))
			h->records[n_kept++] = *r;
	}
	h->n_records = n_kept;
}
