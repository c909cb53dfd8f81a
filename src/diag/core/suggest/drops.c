/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/core/suggest/drops.h"

#include <string.h>

#include "core/netpol/say.h"
#include "diag/core/suggest/backends.h"
#include "diag/core/suggest/dns.h"
#include "diag/core/suggest/labels.h"
#include "diag/core/suggest/permits.h"
#include "diag/core/suggest/rules.h"
#include "diag/core/suggest/screen.h"
#include "diag/core/suggest/selectors.h"
#include "diag/core/suggest/verdicts.h"

#define REASON_SIZE 800 /* bytes for a reason with a namespace and policy name of maximum length */

/* ---- permits ---- */

static const char *reason_in_words(const struct judge_reason *r, enum netpol_direction at,
				   struct arena *a)
{
	struct text t = {arena_array(a, char, REASON_SIZE), REASON_SIZE};

	say_reason(r, at, &t);
	return t.buf;
}

/* Returns the reason why no new rule would allow the recorded connection, or NULL if a rule
 * would. */
static const char *objection(struct draft *d, const struct flow_record *r)
{
	if (permits_obstacle(d, r))
		return permits_obstacle(d, r);
	for (enum netpol_direction at = 0; at < NETPOL_DIRECTION__COUNT; at++) {
		const struct judge_reason reason = verdicts_judge(d, r, at);

		if (verdicts_is_cluster_deny(&reason))
			return arena_printf(d->a, "the ClusterNetworkPolicy %s denies it",
					    reason.policy->name);
		if (judge_denies(&reason) && !verdicts_lacks_rule(&reason))
			return reason_in_words(&reason, at, d->a);
	}
	return verdicts_deny(d, r) ? NULL : "the policies allow it now";
}

/* Adds a permit at each end whose policies deny the recorded connection. Returns false if no such
 * end is in the draft's namespace. */
static bool permit_denying_ends(struct draft *d, const struct flow_record *r,
				enum draft_evidence evidence)
{
	struct draft_workload *ends[] = {
		[NETPOL_OUT] = draft_find(d, &r->from), [NETPOL_IN] = draft_find(d, &r->to)};
	bool any = false;

	for (enum netpol_direction at = 0; at < NETPOL_DIRECTION__COUNT; at++) {
		if (ends[at])
			selectors_choose(d, ends[at]);
	}
	for (enum netpol_direction at = 0; at < NETPOL_DIRECTION__COUNT; at++) {
		const struct judge_reason reason = verdicts_judge(d, r, at);

		if (!ends[at] || !verdicts_lacks_rule(&reason))
			continue;
		if (draft_covers(d, ends[at])) {
			permits_add_side(d, r, at, evidence);
			any = true;
		} else {
			draft_list(d, DRAFT_OTHER_NAMESPACES, "%s", ends[at]->of->namespace);
		}
	}
	return any;
}

static void allow_backend(struct draft *d, const struct flow_record *r)
{
	if (!objection(d, r))
		permit_denying_ends(d, r, DRAFT_SAME_SERVICE);
}

static void allow(struct draft *d, const struct flow_record *r)
{
	const char *why = objection(d, r);

	if (!why && !permit_denying_ends(d, r, DRAFT_SEEN))
		why = "only the other end's namespace denies it, so choose that with -n";
	draft_note_record(d, why ? SUGGESTION_LEFT_OUT : SUGGESTION_ALLOWED, r, why);
	if (!why)
		backends_visit_others(d, r, allow_backend);
}

/* ---- the policy that gets the new rules ---- */

static bool is_in_namespace(const struct draft *d, const struct netpol_item *policy)
{
	return strcmp(policy->profile->namespace, d->result->namespace) == 0;
}

/* Returns whether rules for the workload `leader` may be added to this policy. The new rules must
 * apply to no other workload, and a new policy type must not activate rules that are ignored
 * now. */
static bool can_extend(const struct draft *d, const struct netpol_item *policy,
		       const struct draft_workload *leader)
{
	const struct netpol_policy *p = policy->policy;

	if (text_has_line(d->managed, policy->name, strlen(policy->name)))
		return false;
	if (!p->pods[0] || p->flaw || p->over)
		return false;
	if (p->of[NETPOL_IN].ignored || p->of[NETPOL_OUT].ignored)
		return false;
	for (const struct draft_workload *w = d->workloads; w < d->workloads + d->n_workloads;
	     w++) {
		const bool must_select = w->leader == leader;

		if (!draft_covers(d, w))
			continue;
		if (must_select ? !labels_must_match(p->pods, w) : labels_may_match(p->pods, w))
			return false;
	}
	return true;
}

/* Returns the namespace's policy of this name, or NULL. */
static const struct netpol_item *existing_named(const struct draft *d, const char *name)
{
	for (size_t i = 0; i < d->policies.n; i++) {
		const struct netpol_item *policy = d->policies.v[i];

		if (is_in_namespace(d, policy) && strcmp(policy->name, name) == 0)
			return policy;
	}
	return NULL;
}

/* Returns the name of the policy that gets the workload's rules. This is the workload's first
 * policy for this direction that can be extended. Otherwise the name is "allow-NAME", with a number
 * appended if a policy for other pods already has that name. */
static const char *choose_name(const struct draft *d, const struct draft_workload *leader,
			       enum netpol_direction at)
{
	const char *usual = rules_policy_name(d, leader), *name = usual;
	const struct netpol_item *old;

	for (size_t i = 0; i < d->policies.n; i++) {
		old = d->policies.v[i];
		if (is_in_namespace(d, old) && old->policy->of[at].isolates &&
		    can_extend(d, old, leader))
			return old->name;
	}
	for (unsigned n = 2; (old = existing_named(d, name)); n++) {
		if (can_extend(d, old, leader))
			break;
		name = arena_printf(d->a, "%s.%u", usual, n);
	}
	return name;
}

/* Adds the `n` permits of one subject and direction to a new or existing policy. */
static void add_rules(struct draft *d, const struct draft_permit *p, size_t n)
{
	struct suggestion *s = d->result;
	struct draft_workload *w = p->subject;
	const char *name = choose_name(d, w, p->direction);
	struct suggestion_policy *policy;

	if (!s->n_policies || strcmp(s->policies[s->n_policies - 1].name, name) != 0)
		s->policies[s->n_policies++] = (struct suggestion_policy){
			.name = name,
			.comment = arena_printf(d->a, "%s %s\n", w->of->kind, w->of->name),
			.pods = w->selector,
			.extends = existing_named(d, name),
		};
	policy = &s->policies[s->n_policies - 1];
	if (policy->extends)
		selectors_warn_of_twins(d, w);
	else
		selectors_warn(d, w);
	selectors_warn_of_isolation(d, w, p->direction);
	policy->isolates[p->direction] = true;
	rules_add(d, policy, p, n);
}

struct suggestion *drops_allow(const struct flow_history *h, const struct suggest_cluster *c,
			       const struct view_filter *chosen, const char *managed,
			       struct arena *a)
{
	struct draft d = {
		.cluster = c,
		.a = a,
		.result = arena_new(a, struct suggestion),
		.policies = judge_policies(c->store, a),
		.managed = managed,
	};
	const struct flow_record *records = screen_sorted_records(&d, h);

	d.result->namespace = chosen->namespace;
	draft_add_workloads(&d, h);
	dns_find(&d);
	for (const struct flow_record *r = records; r < records + h->n_records; r++) {
		if (r->verdict != FLOW_ALLOWED && view_selects(chosen, r))
			allow(&d, r);
	}
	permits_finish(&d);
	d.result->policies = arena_array(a, struct suggestion_policy, 2 * d.n_workloads);
	for (size_t first = 0, i = 1; i <= d.n_permits; i++) {
		if (i < d.n_permits && permits_share_side(&d.permits[first], &d.permits[i]))
			continue;
		add_rules(&d, &d.permits[first], i - first);
		first = i;
	}
	draft_warn_of_lists(&d);
	return d.result;
}
