/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/core/suggest/selectors.h"

#include <string.h>

#include "diag/core/suggest/labels.h"

#define TWINS_BYTES 600 /* bytes for the workload names in one warning; further names are counted */

/* The workloads of one namespace. */
struct siblings {
	struct draft_workload *first, *end;
};

static struct siblings siblings_of(const struct draft *d, struct draft_workload *w)
{
	struct siblings s = {w, w};

	while (s.first > d->workloads && strcmp(s.first[-1].of->namespace, w->of->namespace) == 0)
		s.first--;
	while (s.end < d->workloads + d->n_workloads &&
	       strcmp(s.end->of->namespace, w->of->namespace) == 0)
		s.end++;
	return s;
}

static size_t n_selected(struct siblings s, const char *selector)
{
	size_t n = 0;

	for (const struct draft_workload *w = s.first; w < s.end; w++)
		n += labels_may_match(selector, w);
	return n;
}

static void add_label(struct draft_workload *w, const struct labels_entry *l, struct arena *a)
{
	w->selector = arena_printf(a, "%s%s In %s\n", w->selector, l->key, l->value);
	if (l->class == LABELS_STATE || l->class == LABELS_OF_RUN)
		w->doubtful_label = arena_printf(a, "%s=%s", l->key, l->value);
}

/* Adds to the selector each label of `w` that makes the selector match fewer workloads. With
 * `of_state`, only labels of the class LABELS_STATE are tried. Without it, only the other labels
 * are tried. */
static void narrow_by_labels(struct siblings s, struct draft_workload *w, bool of_state,
			     struct arena *a)
{
	size_t n_fewest = n_selected(s, w->selector);

	for (const struct labels_entry *l = labels_ranked(w, a); l->key && n_fewest > 1; l++) {
		size_t n;

		if ((l->class == LABELS_STATE) != of_state)
			continue;
		n = n_selected(s, arena_printf(a, "%s%s In %s\n", w->selector, l->key, l->value));
		if (n < n_fewest)
			add_label(w, l, a);
		n_fewest = n;
	}
}

/* Returns a selector term that matches all pods of `w` and no pod of `other`, or "". The term may
 * use a label that `w` does not have, such as the label of a canary deployment. */
static const char *without(const struct draft_workload *w, const struct draft_workload *other,
			   struct arena *a)
{
	const bool has_labels = labels_ranked(w, a)->key;

	if (labels_are_of_job(w) != labels_are_of_job(other))
		return labels_are_of_job(w) ? LABELS_JOB_KEY " Exists\n"
					    : LABELS_JOB_KEY " DoesNotExist\n";
	for (const struct labels_entry *l = labels_ranked(other, a); l->key; l++) {
		const char *term = has_labels ? arena_printf(a, "%s NotIn %s\n", l->key, l->value)
					      : arena_printf(a, "%s DoesNotExist\n", l->key);
		const bool may_get_state =
			l->class == LABELS_STATE &&
			netpol_selects(arena_printf(a, "%s Exists\n", l->key), w->labels);

		if (netpol_selects(term, w->labels) && !labels_vary(w, l->key, a) && !may_get_state)
			return term;
	}
	return "";
}

/* Builds the workload's selector. It begins with the best label, and adds terms while the selector
 * matches other workloads, or would match a later installation. A label of the class LABELS_STATE
 * comes last, because a failover changes it. */
static void build_selector(struct siblings s, struct draft_workload *w, struct arena *a)
{
	const struct labels_entry *best = labels_ranked(w, a), *installation;

	w->selector = !best->key && labels_are_of_job(w) ? LABELS_JOB_KEY " Exists\n" : "";
	w->has_only_shared = best->key && best->class == LABELS_SHARED;
	if (best->key)
		add_label(w, best, a);
	narrow_by_labels(s, w, false, a);
	installation = labels_of_installation(w, a);
	if (installation)
		add_label(w, installation, a);
	for (struct draft_workload *other = s.first; other < s.end; other++) {
		if (other != w && labels_may_match(w->selector, other))
			w->selector = arena_printf(a, "%s%s", w->selector, without(w, other, a));
	}
	narrow_by_labels(s, w, true, a);
}

void selectors_choose(struct draft *d, struct draft_workload *w)
{
	struct draft_workload *leader = NULL;
	struct siblings s;

	if (w->leader)
		return;
	s = siblings_of(d, w);
	build_selector(s, w, d->a);
	/* If the selector selects every pod of another workload, both workloads share one
	 * policy. */
	for (struct draft_workload *twin = s.first; twin < s.end; twin++) {
		if (twin != w && !labels_must_match(w->selector, twin))
			continue;
		leader = leader ?: twin;
		twin->leader = leader;
		twin->selector = w->selector;
		twin->doubtful_label = w->doubtful_label;
		twin->has_only_shared = w->has_only_shared;
	}
}

void selectors_warn_of_twins(struct draft *d, struct draft_workload *w)
{
	const struct siblings s = siblings_of(d, w);
	const char *names = "";
	size_t n_more = 0;

	for (const struct draft_workload *twin = s.first; twin < s.end; twin++) {
		if (twin == w || !labels_may_match(w->selector, twin))
			continue;
		if (strlen(names) < TWINS_BYTES)
			names = arena_printf(d->a, "%s%s%s %s", names, names[0] ? ", " : "",
					     twin->of->kind, twin->of->name);
		else
			n_more++;
	}
	if (n_more)
		names = arena_printf(d->a, "%s, and %zu more", names, n_more);
	if (names[0])
		draft_list(d, DRAFT_TWINS, "%s %s/%s (and %s)", w->of->kind, w->of->namespace,
			   w->of->name, names);
}

void selectors_warn(struct draft *d, struct draft_workload *w)
{
	const struct workload *it = w->of;
	const bool selects_jobs = strstr(w->selector, LABELS_JOB_KEY " Exists\n");
	const char *general;

	if (w->is_warned_of)
		return;
	w->is_warned_of = true;
	selectors_warn_of_twins(d, w);
	if (w->doubtful_label)
		draft_list(d, DRAFT_DOUBTFUL_LABELS, "%s %s/%s (%s)", it->kind, it->namespace,
			   it->name, w->doubtful_label);
	if (w->has_only_shared)
		draft_list(d, DRAFT_SHARED_LABELS, "%s %s/%s", it->kind, it->namespace, it->name);
	general = w->has_only_shared ? NULL : labels_if_general(w, d->a);
	if (general)
		draft_list(d, DRAFT_GENERAL_LABELS, "%s %s/%s (%s)", it->kind, it->namespace,
			   it->name, general);
	if (!strstr(w->selector, " In "))
		draft_list(d, selects_jobs ? DRAFT_JOBS_WITHOUT_LABELS : DRAFT_NO_LABELS,
			   "%s %s/%s", it->kind, it->namespace, it->name);
}

/* Returns whether a NetworkPolicy isolates every pod of the workload in this direction. */
static bool is_isolated(const struct draft *d, const struct draft_workload *w,
			enum netpol_direction at)
{
	for (size_t i = 0; i < d->policies.n; i++) {
		const struct netpol_item *p = d->policies.v[i];

		if (strcmp(p->profile->namespace, w->of->namespace) == 0 &&
		    p->policy->of[at].isolates && labels_must_match(p->policy->pods, w))
			return true;
	}
	return false;
}

void selectors_warn_of_isolation(struct draft *d, struct draft_workload *w,
				 enum netpol_direction at)
{
	const struct siblings s = siblings_of(d, w);

	for (const struct draft_workload *other = s.first; other < s.end; other++) {
		if (labels_may_match(w->selector, other) && !is_isolated(d, other, at))
			draft_list(d, DRAFT_NEWLY_ISOLATED, "%s %s/%s (%s)", other->of->kind,
				   other->of->namespace, other->of->name,
				   netpol_direction_names[at]);
	}
}
