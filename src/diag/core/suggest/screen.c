/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/core/suggest/screen.h"

#include <netinet/in.h>
#include <stdlib.h>

#include "diag/core/suggest/backends.h"
#include "diag/core/suggest/own_node.h"
#include "diag/core/suggest/permits.h"
#include "diag/core/suggest/selectors.h"
#include "diag/core/suggest/verdicts.h"
#include "diag/model/flow_words.h"

#define SCAN_TARGETS 20
#define SCAN_S	     60

/* ---- scans ---- */

/* The flow records of one source that never got a reply, and that the source has stopped retrying.
 * A scan stops trying, whereas a monitoring system keeps trying targets that are down. */
struct failures {
	const struct flow_record **v;
	size_t n;
};

static bool is_brief(const struct flow_record *r)
{
	return r->last_s < (uint64_t)r->first_s + SCAN_S;
}

static struct failures failures_of(const struct flow_record *r, size_t n, uint32_t now_s,
				   struct arena *a)
{
	struct failures f = {arena_array(a, const struct flow_record *, n)};

	for (; n > 0; n--, r++) {
		const bool has_failed = !r->answered && r->verdict != FLOW_DROPPED;
		const bool is_given_up = (uint64_t)r->last_s + SCAN_S < now_s;

		if (has_failed && is_given_up && (is_brief(r) || r->many_ports))
			f.v[f.n++] = r;
	}
	return f;
}

static bool is_part_of_scan(const struct flow_record *r, const struct failures *f)
{
	size_t n_targets = 0;

	for (size_t i = 0; is_brief(r) && i < f->n && n_targets < SCAN_TARGETS; i++) {
		const struct flow_record *failure = f->v[i];

		if ((uint64_t)r->last_s + SCAN_S >= failure->first_s &&
		    r->first_s <= (uint64_t)failure->last_s + SCAN_S)
			n_targets += failure->many_ports ? SCAN_TARGETS : 1;
	}
	return n_targets >= SCAN_TARGETS;
}

/* ---- records ---- */

static bool is_one_way_udp(struct draft *d, const struct flow_record *r)
{
	struct draft_workload *to = draft_find(d, &r->to);

	return !r->answered && r->protocol == IPPROTO_UDP && to &&
	       backends_declares(d, to, r->protocol, r->port);
}

/* Returns the reason why the flow record gets no rule, or NULL if the record gets a rule. */
static const char *objection(struct draft *d, const struct flow_record *r, bool is_scan)
{
	/* Accept a dropped connection that a rule now allows. The client may not have retried since
	 * the rule was added. */
	if (r->verdict != FLOW_ALLOWED && !permits_obstacle(d, r) && verdicts_has_rule(d, r))
		return NULL;
	if (r->verdict != FLOW_ALLOWED)
		return r->verdict == FLOW_DROPPED ? "a policy dropped it"
						  : "a policy would drop it";
	if (is_scan)
		return "seen only while its source was scanning";
	if (!r->answered && !is_one_way_udp(d, r))
		return r->protocol == IPPROTO_UDP
			       ? "no reply; one-way UDP needs a declared port, or a rule of "
				 "your own"
			       : "no reply";
	if (permits_obstacle(d, r))
		return permits_obstacle(d, r);
	/* Policies are additive, so a new rule would reopen a connection that the policies have
	 * closed since it was recorded. */
	return verdicts_deny(d, r) ? "a policy of the cluster denies it now" : NULL;
}

static void allow_backend(struct draft *d, const struct flow_record *r)
{
	if (verdicts_deny(d, r))
		return;
	selectors_choose(d, draft_find(d, &r->to));
	permits_add_record(d, r, DRAFT_SAME_SERVICE);
}

static void allow(struct draft *d, const struct flow_record *r, struct arena *words)
{
	d->last_allowed = r;
	permits_add_record(d, r, DRAFT_SEEN);
	backends_visit_others(d, r, allow_backend);
	if (r->verdict == FLOW_ALLOWED && !r->answered && r->port != d->dns_port)
		draft_list(d, DRAFT_ONE_WAY, "%s -> %s %s", flow_words_end(&r->from, words),
			   flow_words_end(&r->to, words), flow_words_port(r, words));
}

static void mark_seen(struct draft *d, struct draft_workload *w)
{
	if (w) {
		w->seen = true;
		selectors_choose(d, w);
	}
}

/* Returns whether another flow record of the same connection, with a different verdict, has just
 * got a rule. Records of one connection are adjacent, and the allowed record comes first. */
static bool is_last_allowed(const struct draft *d, const struct flow_record *r)
{
	struct flow_record same = *r;

	same.verdict = d->last_allowed ? d->last_allowed->verdict : FLOW_ALLOWED;
	return d->last_allowed && flow_words_compare(d->last_allowed, &same) == 0;
}

static void screen(struct draft *d, const struct flow_record *r, const struct failures *failures)
{
	struct draft_workload *from = draft_find(d, &r->from), *to = draft_find(d, &r->to);
	_cleanup_(arena_fini) struct arena words = {0};
	const char *why;
	bool is_scan;

	if (!draft_covers(d, from) && !draft_covers(d, to))
		return;
	if (r->from_own_node && !own_node_needs_rule(d, r))
		return;
	is_scan = is_part_of_scan(r, failures);
	if (is_scan)
		draft_note(d, SUGGESTION_SCANS,
			   "%s briefly tried %d or more targets that never replied.",
			   flow_words_end(&r->from, &words), SCAN_TARGETS);
	mark_seen(d, from);
	mark_seen(d, to);
	why = objection(d, r, is_scan);
	if (!why)
		allow(d, r, &words);
	else if (!is_last_allowed(d, r) && (!is_scan || r->answered)) /* omit unanswered scans */
		draft_note_record(d, SUGGESTION_LEFT_OUT, r, why);
}

/* Replaces the source 127.0.0.1 by a node. Such a connection is not a kubelet probe. It comes from
 * the client of a NodePort, which has the node's address when the pod runs on another node. */
static void replace_loopback(const struct suggest_cluster *c, struct flow_record *r)
{
	const bool v6 = !ip_is_v4(&r->from.ip);

	if (!ip_is_loopback(&r->from.ip) || !c->n_nodes || !cidr_is_set(&c->nodes[0].subnet[v6]))
		return;
	r->from = (struct flow_end){FLOW_END_NODE, .ip = c->nodes[0].subnet[v6].ip,
				    .node = "localhost"};
	r->from_own_node = false;
}

const struct flow_record *screen_sorted_records(struct draft *d, const struct flow_history *h)
{
	struct flow_record *r = arena_array(d->a, struct flow_record, h->n_records);

	for (size_t i = 0; i < h->n_records; i++) {
		r[i] = h->records[i];
		replace_loopback(d->cluster, &r[i]);
	}
	qsort(r, h->n_records, sizeof(*r), flow_words_compare);
	return r;
}

void screen_records(struct draft *d, const struct flow_history *h)
{
	const struct flow_record *r = screen_sorted_records(d, h), *end = r + h->n_records;

	d->records = r;
	d->n_records = h->n_records;
	while (r < end) {
		const struct flow_record *next = r;
		struct failures failures;

		while (next < end && flow_words_compare_ends(&next->from, &r->from) == 0)
			next++;
		failures = failures_of(r, (size_t)(next - r), h->to_s, d->a);
		for (; r < next; r++)
			screen(d, r, &failures);
	}
}
