/* SPDX-License-Identifier: Apache-2.0 */
#include "core/flows/apps.h"

#include <string.h>

#include "model/netpol/netpol.h"

static const char app_keys[] = "app\napp.kubernetes.io/name\n";
/* Label keys with these endings name a pod's role. Pods with different roles need different
 * connections. */
static const char *const role_endings[] = {"component", "role", "tier", "instance"};

struct app_size {
	uint64_t id;
	size_t n_workloads;
};

bool apps_is_app(const struct workload *w)
{
	return strcmp(w->kind, "Pod") == 0 && w->name[workloads_stem_length(w)];
}

static bool is_role_key(const char *key, size_t n)
{
	for (size_t i = 0; i < ARRAY_SIZE(role_endings); i++) {
		const size_t n_ending = strlen(role_endings[i]);

		if (n >= n_ending &&
		    strncasecmp(key + n - n_ending, role_endings[i], n_ending) == 0)
			return true;
	}
	return false;
}

bool apps_of(const struct workload *w, struct arena *a, struct workload *ret)
{
	const char *app = NULL;
	uint64_t hash = 0;

	if (strcmp(w->kind, "Pod") != 0)
		return false;
	if (apps_is_app(w)) {
		*ret = *w;
		return true;
	}
	for (const char *line = w->labels, *end; (end = strchr(line, '\n')); line = end + 1) {
		const size_t n_key = strcspn(line, " \n");
		const char *value = MIN(line + n_key + 1, end);
		const bool is_app_key = text_has_line(app_keys, line, n_key);

		if (is_app_key || is_role_key(line, n_key))
			hash = netpol_hash(hash, line, (size_t)(end - line));
		if (is_app_key && !app && value < end && *value != *WORKLOAD_LABEL_VARIES)
			app = value;
	}
	if (!app)
		return false;
	*ret = *w;
	ret->name = arena_printf(a, "%.*s_%08x", (int)strcspn(app, "\n"), app, (uint32_t)hash);
	return true;
}

static void count_workloads(const struct workloads *w, struct map *sizes)
{
	_cleanup_(arena_fini) struct arena a = {0};
	const struct known_workload *known;
	struct workload app;

	for (size_t at = MAP_END; (known = map_previous(&w->by_id, &at)); arena_reset(&a)) {
		if (apps_of(known->workload, &a, &app))
			MAP_GET(sizes, struct app_size, &(uint64_t){flow_id_of_workload(&app)})
				->n_workloads++;
	}
}

/* Merges the workloads, and fills `moves` with a struct workloads_move for each pod. */
static void merge_workloads(struct workloads *w, struct map *moves)
{
	_cleanup_(arena_fini) struct arena a = {0};
	_cleanup_(map_fini) struct map sizes = {0};
	const struct known_workload *known;

	count_workloads(w, &sizes);
	for (size_t at = MAP_END; (known = map_previous(&w->by_id, &at)); arena_reset(&a)) {
		const struct known_workload pod = *known;
		const struct app_size *size;
		struct known_workload *merged;
		struct workload app;

		if (pod.keeps_name || apps_is_app(pod.workload) || !apps_of(pod.workload, &a, &app))
			continue;
		size = map_find(&sizes, &(uint64_t){flow_id_of_workload(&app)});
		merged = size->n_workloads > 1 ? workloads_put(w, &app) : NULL;
		if (!merged)
			continue;
		merged->local_s = MAX(merged->local_s, pod.local_s);
		merged->has_pods |= pod.has_pods;
		MAP_GET(moves, struct workloads_move, &pod.id)->to = merged->id;
		workloads_forget(w, map_find(&w->by_id, &pod.id));
	}
}

/* Replaces the workload at one end of a key with its app, if `moves` lists it. Returns whether it
 * did. */
static bool move_end(const struct map *moves, enum flow_end_kind kind, union flow_id *id)
{
	const struct workloads_move *move =
		kind == FLOW_END_WORKLOAD ? map_find(moves, &id->workload) : NULL;

	if (move)
		id->workload = move->to;
	return move;
}

size_t apps_merge(struct workloads *w, struct map *entries, struct arena *a,
		  struct flow_entry **ret)
{
	_cleanup_(map_fini) struct map moves = {0}, sums = {0};
	struct flow_entry *e;

	merge_workloads(w, &moves);
	if (!moves.n)
		return 0;
	workloads_move_addresses(w, &moves);
	for (size_t at = MAP_END; (e = map_previous(entries, &at));) {
		struct flow_key key = e->key;
		bool has_moved = move_end(&moves, key.from_kind, &key.from);

		has_moved |= move_end(&moves, key.to_kind, &key.to);
		if (!has_moved)
			continue;
		flow_entry_add(MAP_GET(&sums, struct flow_entry, &key), e);
		map_remove(entries, e);
	}
	*ret = arena_array(a, struct flow_entry, sums.n + 1);
	for (size_t i = 0; i < sums.n; i++)
		(*ret)[i] = *(const struct flow_entry *)map_at(&sums, i);
	return sums.n;
}
