/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/core/suggest/selectors.h"

#include <string.h>

/* The best first. NULL stands for all other keys. A Deployment whose pods differ from another's
 * only by "version", as with Istio, keeps that value. */
static const char *const ranked_keys[] = {
	"app.kubernetes.io/name",
	"app",
	"k8s-app",
	"app.kubernetes.io/component",
	"app.kubernetes.io/instance",
	"component",
	"name",
	NULL,
	"app.kubernetes.io/part-of",
	"app.kubernetes.io/managed-by",
	"heritage",
	"version",
};

/* Keys with these endings change their value with a release or a deployment. */
static const char *const unstable_endings[] = {"version", "chart",  "hash", "revision", "commit",
					       "uid",	  "run-id", "sha",  "timestamp"};

#define UNSTABLE ARRAY_SIZE(ranked_keys)

struct label {
	const char *key, *value;
	size_t rank;
};

static size_t rank_of(const char *key)
{
	size_t of_others = 0;

	for (size_t i = 0; i < ARRAY_SIZE(ranked_keys); i++) {
		if (!ranked_keys[i])
			of_others = i;
		else if (strcmp(key, ranked_keys[i]) == 0)
			return i;
	}
	for (size_t i = 0; i < ARRAY_SIZE(unstable_endings); i++) {
		if (text_ends(key, unstable_endings[i]))
			return UNSTABLE;
	}
	return of_others;
}

/* The stable ones, the best first. The list ends with a label without a key. */
static const struct label *stable_labels(const struct draft_workload *w, struct arena *a)
{
	struct label *all = NULL;
	size_t n = 0, room = 0;

	for (char *line = arena_strdup(a, w->labels), *end; (end = strchr(line, '\n'));
	     line = end + 1) {
		char *blank = line + strcspn(line, " \n");
		size_t at = n, rank;

		*end = *blank = '\0';
		rank = rank_of(line);
		if (rank == UNSTABLE)
			continue;
		all = arena_room(a, all, n++, &room, sizeof(*all));
		for (; at && all[at - 1].rank > rank; at--)
			all[at] = all[at - 1];
		all[at] = (struct label){line, MIN(blank + 1, end), rank};
	}
	all = arena_room(a, all, n, &room, sizeof(*all));
	all[n] = (struct label){0};
	return all;
}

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
		n += netpol_selects(selector, w->labels);
	return n;
}

/* The best label, and each further one that rules out another workload. */
static const char *by_own_labels(struct siblings s, const struct label *own, struct arena *a)
{
	const char *selector = "";
	size_t n_fewest = SIZE_MAX;

	for (; own->key && n_fewest > 1; own++) {
		const char *longer =
			arena_printf(a, "%s%s In %s\n", selector, own->key, own->value);
		const size_t n = n_selected(s, longer);

		if (n < n_fewest) {
			selector = longer;
			n_fewest = n;
		}
	}
	return selector;
}

/* Rules out `other` by a label that `w` lacks, such as that of a canary. */
static const char *without(const struct draft_workload *w, const struct draft_workload *other,
			   bool has_labels, struct arena *a)
{
	for (const struct label *l = stable_labels(other, a); l->key; l++) {
		const char *term = has_labels ? arena_printf(a, "%s NotIn %s\n", l->key, l->value)
					      : arena_printf(a, "%s DoesNotExist\n", l->key);

		if (netpol_selects(term, w->labels))
			return arena_printf(a, "%s%s", w->selector, term);
	}
	return w->selector;
}

void selectors_choose(struct draft *d, struct draft_workload *w)
{
	struct draft_workload *leader = NULL;
	const struct label *own;
	struct siblings s;

	if (w->leader)
		return;
	s = siblings_of(d, w);
	own = stable_labels(w, d->a);
	w->selector = by_own_labels(s, own, d->a);
	for (struct draft_workload *other = s.first; other < s.end; other++) {
		if (other != w && netpol_selects(w->selector, other->labels))
			w->selector = without(w, other, own->key, d->a);
	}
	/* All that it still selects have the same stable labels. */
	for (struct draft_workload *twin = s.first; twin < s.end; twin++) {
		if (twin != w && !netpol_selects(w->selector, twin->labels))
			continue;
		leader = leader ?: twin;
		twin->leader = leader;
		twin->selector = w->selector;
		leader->last_twin = twin;
		leader->n_selected++;
	}
}

void selectors_warn(struct draft *d, const struct draft_workload *w)
{
	const struct workload *it = w->of, *twin = w->last_twin->of;

	if (w->n_selected > 1)
		draft_note(d, SUGGESTION_WARNINGS,
			   "No stable label tells %zu workloads apart, among them %s %s/%s "
			   "and %s %s. Each gets the rules of all. Give them different labels.",
			   w->n_selected, it->kind, it->namespace, it->name, twin->kind,
			   twin->name);
	if (!strstr(w->selector, " In "))
		draft_note(
			d, SUGGESTION_WARNINGS,
			"The pods of %s %s/%s have no stable label. They are selected by the "
			"labels that they lack, and so is any other such pod. Give them a label.",
			it->kind, it->namespace, it->name);
}
