/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/core/suggest/screen.h"

#include <netinet/in.h>
#include <stdlib.h>
#include <string.h>

#include "diag/core/suggest/permits.h"
#include "diag/core/suggest/selectors.h"
#include "diag/model/flow_words.h"

#define SCAN_TARGETS 20 /* that did not answer one source */
#define SCAN_HITS    5	/* a scan opens at most so many connections to a port that answers */
#define SCAN_SLACK_S 60

/* What one source has tried in vain. */
struct scan {
	bool suspected;
	size_t n_targets;
	uint32_t first_s, last_s;
};

static struct scan scan_of(const struct flow_record *r, const struct flow_record *end)
{
	struct scan s = {.first_s = UINT32_MAX};

	for (; r < end; r++) {
		if (r->answered && !r->many_ports)
			continue;
		s.n_targets++;
		s.suspected |= r->many_ports || s.n_targets >= SCAN_TARGETS;
		s.first_s = MIN(s.first_s, r->first_s);
		s.last_s = MAX(s.last_s, r->last_s);
	}
	return s;
}

static bool is_found_by(const struct scan *s, const struct flow_record *r)
{
	return s->suspected && r->count <= SCAN_HITS && r->first_s + SCAN_SLACK_S >= s->first_s &&
	       r->last_s <= s->last_s + SCAN_SLACK_S;
}

/* For FLOW_END_MANY it is one for documentation (RFC 5737, RFC 3849), which only a wide ipBlock
 * has. A workload without a pod gets one of the pod network, which a Deny may cover. */
static struct ip address_of(const struct draft *d, const struct flow_end *e,
			    const struct draft_workload *w, bool v6)
{
	struct ip ip = w ? w->pod->ip[v6] : e->ip;

	if (w && !ip_is_set(&ip))
		ip = cidr_last(&d->cluster->network[v6]);
	if (e->kind == FLOW_END_MANY)
		ip_parse(v6 ? "2001:db8::1" : "203.0.113.1", &ip);
	return ip;
}

/* An audited Baseline Deny does not count: namespaces are expected to override it with
 * NetworkPolicies before it is enforced. */
static bool is_audited_admin_deny(const struct judge_reason *r)
{
	return r->verdict == JUDGE_AUDITED && r->policy->policy->cluster.tier == NETPOL_TIER_ADMIN;
}

/* Policies add up, so a new rule would reopen what they have closed since the record was made. */
static bool is_denied_now(struct draft *d, const struct flow_record *r)
{
	const struct flow_end *ends[] = {[NETPOL_OUT] = &r->from, [NETPOL_IN] = &r->to};
	const struct ip *known = ip_is_set(&r->from.ip) ? &r->from.ip : &r->to.ip;
	const bool v6 = ip_is_set(known) ? !ip_is_v4(known) : !cidr_is_set(d->cluster->network);
	struct draft_workload *w[NETPOL_DIRECTION__COUNT];
	struct judge_peer peers[NETPOL_DIRECTION__COUNT];
	struct netpol_flow flow;

	for (enum netpol_direction at = 0; at < NETPOL_DIRECTION__COUNT; at++) {
		const struct netpol_item *pod;
		struct ip ip;

		w[at] = draft_find(d, ends[at]);
		pod = w[at] ? draft_pod(d, w[at]) : NULL;
		ip = address_of(d, ends[at], w[at], v6);
		peers[at] = judge_peer(d->cluster->store, &ip, pod);
	}
	flow = (struct netpol_flow){peers[NETPOL_OUT].ip, peers[NETPOL_IN].ip, r->protocol,
				    r->port};
	for (enum netpol_direction at = 0; at < NETPOL_DIRECTION__COUNT; at++) {
		struct judge_reason reason = {JUDGE_OPEN};

		if (w[at])
			reason = judge_flow(&w[at]->judged, at, &peers[!at], &flow);
		if (judge_denies(&reason) || is_audited_admin_deny(&reason))
			return true;
	}
	return false;
}

/* NULL = there is no reason against a rule. */
static const char *objection(struct draft *d, const struct flow_record *r, const struct scan *scan)
{
	if (r->verdict != FLOW_ALLOWED)
		return r->verdict == FLOW_DROPPED ? "a policy dropped it"
						  : "a policy would drop it";
	if (!r->answered)
		return r->protocol == IPPROTO_UDP ? "no reply; one-way UDP needs a rule of your own"
						  : "no reply";
	if (is_found_by(scan, r))
		return "seen only while its source was scanning";
	if (!netpol_protocol_name(r->protocol) || !r->port)
		return "a NetworkPolicy can name only ports of TCP, UDP and SCTP";
	if (r->from.kind == FLOW_END_POD || r->to.kind == FLOW_END_POD)
		return "the Pod with this address is not known";
	return is_denied_now(d, r) ? "a policy of the cluster denies it now" : NULL;
}

static void mark_seen(struct draft *d, struct draft_workload *w)
{
	if (w) {
		w->seen = true;
		selectors_choose(d, w);
	}
}

static void screen(struct draft *d, const struct flow_record *r, const struct scan *scan)
{
	struct draft_workload *from = draft_find(d, &r->from), *to = draft_find(d, &r->to);
	_cleanup_(arena_fini) struct arena words = {0};
	const char *why;

	if (!draft_covers(d, from) && !draft_covers(d, to))
		return;
	if (scan->suspected)
		draft_note(d, SUGGESTION_SCANS,
			   "%s got no reply from %zu or more targets, from %s to %s.",
			   flow_words_end(&r->from, &words), scan->n_targets,
			   TEXT_TIME(scan->first_s), TEXT_TIME(scan->last_s));
	mark_seen(d, from);
	mark_seen(d, to);
	if (r->from_own_node) {
		draft_note(d, SUGGESTION_OWN_NODE, "%s %s", flow_words_end(&r->to, &words),
			   flow_words_port(r, &words));
		return;
	}
	why = objection(d, r, scan);
	if (!why)
		permits_add_record(d, r);
	else if (!is_found_by(scan, r) || r->answered) /* a scan must not crowd out the others */
		draft_note(d, SUGGESTION_LEFT_OUT, "%s -> %s %s (%llux, last %s): %s.",
			   flow_words_end(&r->from, &words), flow_words_end(&r->to, &words),
			   flow_words_port(r, &words), (unsigned long long)r->count,
			   TEXT_TIME(r->last_s), why);
}

void screen_records(struct draft *d, const struct flow_history *h)
{
	struct flow_record *r = arena_array(d->a, struct flow_record, h->n_records);
	const struct flow_record *end = r + h->n_records;

	for (size_t i = 0; i < h->n_records; i++)
		r[i] = h->records[i];
	qsort(r, h->n_records, sizeof(*r), flow_words_compare);
	while (r < end) {
		const struct flow_record *next = r;
		struct scan scan;

		while (next < end && flow_words_compare_ends(&next->from, &r->from) == 0)
			next++;
		scan = scan_of(r, next);
		for (; r < next; r++)
			screen(d, r, &scan);
	}
}
