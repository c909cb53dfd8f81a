/* SPDX-License-Identifier: Apache-2.0 */
#include "core/flows/one_offs.h"

#include <stdlib.h>

#include "base/hash.h"

#define RUN_MAX_S 86400

/* The times of a workload's first and last connection; 0 = it had none. */
struct activity {
	uint64_t id;
	uint32_t first_s, last_s;
	uint32_t n_newer; /* newer one-offs in its namespace */
};

struct namespace_count {
	uint64_t hash; /* the hash of the namespace's name */
	uint32_t n;
};

static void extend(struct activity *all, const struct workloads *w, uint64_t id,
		   const struct flow_entry *e)
{
	const struct known_workload *known = map_find(&w->by_id, &id);
	struct activity *of;

	if (!known)
		return;
	of = &all[map_place(&w->by_id, known)];
	of->first_s = of->last_s ? MIN(of->first_s, e->first_s) : e->first_s;
	of->last_s = MAX(of->last_s, e->last_s);
}

/* Marks the one-off workloads, and returns an array of their activities, with w->n_one_offs
 * elements. */
static struct activity *find(struct workloads *w, const struct map *entries, struct arena *a)
{
	struct activity *all = arena_array(a, struct activity, w->by_id.n + 1);
	const struct flow_entry *e;

	for (size_t at = MAP_END; (e = map_previous(entries, &at));) {
		if (e->key.from_kind == FLOW_END_WORKLOAD)
			extend(all, w, e->key.from.workload, e);
		if (e->key.to_kind == FLOW_END_WORKLOAD)
			extend(all, w, e->key.to.workload, e);
	}
	workloads_mark_pods(w);
	w->n_one_offs = 0;
	for (size_t i = 0; i < w->by_id.n; i++) {
		struct known_workload *known = map_at(&w->by_id, i);

		known->is_one_off = !known->has_pods && !workloads_is_lasting(known->workload) &&
				    all[i].last_s - all[i].first_s < RUN_MAX_S;
		all[i].id = known->id;
		if (known->is_one_off)
			all[w->n_one_offs++] = all[i];
	}
	return all;
}

void one_offs_mark(struct workloads *w, const struct map *entries)
{
	_cleanup_(arena_fini) struct arena a = {0};

	find(w, entries, &a);
}

static int by_age(const void *a, const void *b)
{
	const struct activity *x = a, *y = b;

	return (x->last_s > y->last_s) - (x->last_s < y->last_s);
}

static int most_outnumbered_first(const void *a, const void *b)
{
	const struct activity *x = a, *y = b;

	return (x->n_newer < y->n_newer) - (x->n_newer > y->n_newer) ?: by_age(a, b);
}

/* Sets `n_newer`. The one-offs must be sorted by age. */
static void count_newer(const struct workloads *w, struct activity *found)
{
	_cleanup_(map_fini) struct map counts = {0};

	for (size_t i = w->n_one_offs; i-- > 0;) {
		const struct known_workload *known = map_find(&w->by_id, &found[i].id);
		const uint64_t hash = hash_text(HASH_SEED, known->workload->namespace);

		found[i].n_newer = MAP_GET(&counts, struct namespace_count, &hash)->n++;
	}
}

void one_offs_forget(struct workloads *w, const struct map *entries, size_t n)
{
	_cleanup_(arena_fini) struct arena a = {0};
	struct activity *found = find(w, entries, &a);

	qsort(found, w->n_one_offs, sizeof(*found), by_age);
	count_newer(w, found);
	qsort(found, w->n_one_offs, sizeof(*found), most_outnumbered_first);
	for (size_t i = 0; i < n && w->n_one_offs; i++)
		workloads_forget(w, map_find(&w->by_id, &found[i].id));
}
