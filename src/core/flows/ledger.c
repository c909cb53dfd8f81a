/* SPDX-License-Identifier: Apache-2.0 */
#include "core/flows/ledger.h"

#include <stdlib.h>
#include <string.h>

#include "core/flows/apps.h"
#include "core/flows/one_offs.h"

#define EVICTED_SHARE 10 /* one in this many entries is evicted at once */
/* Two gaps with the same reason are merged if they are at most this far apart. */
#define GAP_JOIN_S    120
/* Workloads are over their limit only from this percentage on, because the last one that was
 * admitted may take them beyond 100 %. */
#define OVER_PERCENT  105
#define LINE_BYTES    100 /* the approximate size of an entry's line in the file */
#define DAY_MS	      86400000

/* ---- quotas ---- */

struct quota_key {
	union flow_id id;
	uint64_t kind;
};

struct quota_use {
	struct quota_key key;
	uint32_t n_from, n_unanswered, n_addresses;
};

static struct quota_key source_of(const struct flow_key *k)
{
	return (struct quota_key){k->from, k->from_kind};
}

static bool is_address(enum flow_end_kind kind)
{
	return kind == FLOW_END_OUTSIDE || kind == FLOW_END_POD || kind == FLOW_END_MANY;
}

/* Returns the workload whose FLOW_QUOTA_ADDRESSES the entry counts against. Unidentified pods share
 * one quota. */
static struct quota_key workload_of(const struct flow_key *k)
{
	if (k->from_kind == FLOW_END_WORKLOAD)
		return source_of(k);
	if (k->to_kind == FLOW_END_WORKLOAD)
		return (struct quota_key){k->to, k->to_kind};
	return (struct quota_key){.kind = FLOW_END_POD};
}

static struct quota_use use_of(const struct ledger *l, struct quota_key key)
{
	const struct quota_use *use = map_find(&l->quotas, &key);

	return use ? *use : (struct quota_use){0};
}

static bool goes_to_one_off(const struct ledger *l, const struct flow_key *k)
{
	const struct known_workload *to = map_find(&l->workloads.by_id, &k->to.workload);

	return k->to_kind == FLOW_END_WORKLOAD && to && to->is_one_off;
}

static void charge(struct ledger *l, const struct flow_entry *e)
{
	const struct quota_key source = source_of(&e->key), workload = workload_of(&e->key);
	struct quota_use *use = MAP_GET(&l->quotas, struct quota_use, &source);

	use->n_from++;
	use->n_unanswered += !e->answered;
	if (is_address(e->key.from_kind) || is_address(e->key.to_kind))
		MAP_GET(&l->quotas, struct quota_use, &workload)->n_addresses++;
}

static void make_many(enum flow_end_kind *kind, union flow_id *id)
{
	*kind = FLOW_END_MANY;
	memset(id, 0, sizeof(*id));
}

/* Returns the key for a new entry. Beyond a quota, several addresses or ports share one key. */
static struct flow_key within_quota(const struct ledger *l, const struct flow_entry *e)
{
	struct flow_key k = e->key;
	const bool has_address = is_address(k.from_kind) || is_address(k.to_kind);
	const uint32_t n_addresses = has_address ? use_of(l, workload_of(&k)).n_addresses : 0;
	const struct quota_use source = use_of(l, source_of(&k));
	const bool is_scan = !e->answered && source.n_unanswered >= FLOW_QUOTA_UNANSWERED;
	const bool is_over = is_scan || source.n_from >= FLOW_QUOTA_SOURCE;

	if (n_addresses >= FLOW_QUOTA_ADDRESSES && is_address(k.from_kind))
		make_many(&k.from_kind, &k.from);
	if (n_addresses >= FLOW_QUOTA_ADDRESSES && is_address(k.to_kind))
		make_many(&k.to_kind, &k.to);
	if (map_find(&l->entries, &k) || (!is_over && n_addresses < 2 * FLOW_QUOTA_ADDRESSES))
		return k;
	k.port = 0;
	k.many_ports = true;
	if (is_scan && k.from_kind != FLOW_END_MANY)
		make_many(&k.to_kind, &k.to);
	return k;
}

/* ---- entries ---- */

static void mark_workload(struct ledger *l, enum flow_end_kind kind, const union flow_id *id)
{
	struct known_workload *known =
		kind == FLOW_END_WORKLOAD ? map_find(&l->workloads.by_id, &id->workload) : NULL;

	if (known)
		known->has_entries = true;
}

static void recount(struct ledger *l)
{
	struct known_workload *known;
	const struct flow_entry *e;

	map_fini(&l->quotas);
	one_offs_mark(&l->workloads, &l->entries);
	for (size_t at = MAP_END; (known = map_previous(&l->workloads.by_id, &at));)
		known->has_entries = false;
	for (size_t at = MAP_END; (e = map_previous(&l->entries, &at));) {
		/* Entries to one-off workloads, such as finished Jobs, count against no quota. They
		 * would use up that of kubelet, or of a metrics scraper. */
		if (!goes_to_one_off(l, &e->key))
			charge(l, e);
		mark_workload(l, e->key.from_kind, &e->key.from);
		mark_workload(l, e->key.to_kind, &e->key.to);
	}
}

static bool lacks_workload(const struct ledger *l, const struct flow_key *k)
{
	const struct map *known = &l->workloads.by_id;

	return (k->from_kind == FLOW_END_WORKLOAD && !map_find(known, &k->from.workload)) ||
	       (k->to_kind == FLOW_END_WORKLOAD && !map_find(known, &k->to.workload));
}

/* Removes the entries of forgotten workloads. */
static void remove_orphans(struct ledger *l)
{
	uint32_t from_s = UINT32_MAX, to_s = 0;
	struct flow_entry *e;

	for (size_t at = MAP_END; (e = map_previous(&l->entries, &at));) {
		if (!lacks_workload(l, &e->key))
			continue;
		from_s = MIN(from_s, e->first_s);
		to_s = MAX(to_s, e->last_s);
		map_remove(&l->entries, e);
	}
	if (from_s <= to_s)
		ledger_add_gap(l, FLOW_GAP_EVICTED, from_s, to_s);
	recount(l);
}

/* Evicts one-off workloads (core/flows/one_offs.h) while there are at least `n_entries` entries, or
 * the workloads reach this percentage of their limit. */
static void evict_one_offs(struct ledger *l, size_t n_entries, unsigned percent)
{
	struct workloads *w = &l->workloads;
	const size_t n_at_once = w->by_id.n / EVICTED_SHARE + 1;

	while (w->n_one_offs && (l->entries.n >= n_entries || workloads_are_many(w, percent))) {
		one_offs_forget(w, &l->entries, n_at_once);
		remove_orphans(l);
	}
}

/* Ranks an entry for eviction: unanswered entries go first, and then the oldest. */
static uint64_t worth_of(const struct flow_entry *e)
{
	return (uint64_t)e->answered << 32 | e->last_s;
}

static int by_number(const void *a, const void *b)
{
	const uint64_t *x = a, *y = b;

	return (*x > *y) - (*x < *y);
}

static size_t most_entries(const struct ledger *l)
{
	return l->most_entries ?: LIMIT_FLOW_ENTRIES;
}

/* Returns how many entries are left after an eviction. */
static size_t kept_entries(const struct ledger *l)
{
	return most_entries(l) - most_entries(l) / EVICTED_SHARE;
}

static void evict(struct ledger *l)
{
	const size_t n_evicted = l->entries.n - kept_entries(l);
	_cleanup_(arena_fini) struct arena a = {0};
	uint64_t *worths = arena_array(&a, uint64_t, l->entries.n);
	uint32_t from_s = UINT32_MAX, to_s = 0;
	size_t n_left = n_evicted;
	struct flow_entry *e;

	for (size_t i = 0; i < l->entries.n; i++)
		worths[i] = worth_of(map_at(&l->entries, i));
	qsort(worths, l->entries.n, sizeof(*worths), by_number);
	for (size_t at = MAP_END; n_left && (e = map_previous(&l->entries, &at));) {
		if (worth_of(e) > worths[n_evicted - 1])
			continue;
		from_s = MIN(from_s, e->first_s);
		to_s = MAX(to_s, e->last_s);
		map_remove(&l->entries, e);
		n_left--;
	}
	ledger_add_gap(l, FLOW_GAP_EVICTED, from_s, to_s);
	recount(l);
}

static void put(struct ledger *l, const struct flow_key *key, const struct flow_entry *e)
{
	struct flow_entry *sum = map_find(&l->entries, key);

	if (sum) {
		flow_entry_add(sum, e);
		return;
	}
	evict_one_offs(l, e->answered ? most_entries(l) : kept_entries(l), OVER_PERCENT);
	/* The last tenth of the ledger is reserved for answered connections. So a port scan can
	 * evict only one-off workloads. */
	if (!e->answered && l->entries.n >= kept_entries(l)) {
		ledger_add_gap(l, FLOW_GAP_EVICTED, e->first_s, e->last_s);
		return;
	}
	if (l->entries.n >= most_entries(l))
		evict(l);
	sum = MAP_GET(&l->entries, struct flow_entry, key);
	flow_entry_add(sum, e);
	charge(l, sum);
}

void ledger_add(struct ledger *l, const struct flow_entry *e)
{
	const struct flow_key key = map_find(&l->entries, &e->key) ? e->key : within_quota(l, e);

	put(l, &key, e);
}

void ledger_put_pod(struct ledger *l, const struct flow_pod *pod, uint32_t now_s)
{
	evict_one_offs(l, SIZE_MAX, 100);
	workloads_put_pod(&l->workloads, pod, now_s);
}

static void shrink_workloads(struct ledger *l)
{
	recount(l);
	workloads_shrink(&l->workloads);
	remove_orphans(l);
}

bool ledger_limit(struct ledger *l, size_t workload_bytes, size_t entry_bytes)
{
	const size_t n = l->entries.n + l->workloads.by_id.n + l->workloads.by_address.n;

	l->workloads.most_bytes = workload_bytes;
	l->most_entries = MIN(entry_bytes / LEDGER_ENTRY_BYTES, (size_t)LIMIT_FLOW_ENTRIES);
	evict_one_offs(l, most_entries(l) + 1, OVER_PERCENT);
	if (l->entries.n > most_entries(l))
		evict(l);
	if (workloads_exceed(&l->workloads, OVER_PERCENT))
		shrink_workloads(l);
	return l->entries.n + l->workloads.by_id.n + l->workloads.by_address.n < n;
}

bool ledger_refresh(struct ledger *l, const struct flow_key *key, uint32_t now_s)
{
	struct flow_entry *e = map_find(&l->entries, key);

	if (e) {
		e->last_s = MAX(e->last_s, now_s);
		e->answered = true;
	}
	return e;
}

void ledger_move(struct ledger *l, const struct flow_key *from, const struct flow_key *to,
		 uint32_t since_s)
{
	struct flow_entry *e = map_find(&l->entries, from), moved;

	if (!e || e->first_s < since_s)
		return;
	moved = *e;
	moved.key = *to;
	map_remove(&l->entries, e);
	ledger_add(l, &moved);
}

/* ---- gaps ---- */

/* Returns one gap that covers both. */
static struct flow_gap joined(const struct flow_gap *a, const struct flow_gap *b)
{
	const uint32_t between_s = b->from_s - MIN(a->to_s, b->from_s);
	const uint64_t recorded_s = (uint64_t)a->recorded_s + between_s + b->recorded_s;
	struct flow_gap sum = {NULL, a->reason, MIN(a->from_s, b->from_s), MAX(a->to_s, b->to_s)};

	sum.recorded_s = (uint32_t)MIN(recorded_s, (uint64_t)(sum.to_s - sum.from_s));
	return sum;
}

/* Merges two successive gaps with the same reason. It chooses the pair whose merged gap covers the
 * least recorded time. */
static void join_closest_gaps(struct ledger *l)
{
	struct flow_gap *last[FLOW_GAP_REASON__COUNT] = {0}, *first = l->gaps, *second = l->gaps;
	uint32_t least_s = UINT32_MAX;

	for (struct flow_gap *g = l->gaps; g < l->gaps + l->n_gaps; g++) {
		struct flow_gap *before = last[g->reason];

		if (before && joined(before, g).recorded_s <= least_s) {
			least_s = joined(before, g).recorded_s;
			first = before;
			second = g;
		}
		last[g->reason] = g;
	}
	*first = joined(first, second);
	ledger_remove_gap(l, second);
}

static void add_gap(struct ledger *l, struct flow_gap gap)
{
	struct flow_gap *last = NULL;

	gap.to_s = MAX(gap.to_s, gap.from_s); /* a damaged file may have any times */
	gap.recorded_s = MIN(gap.recorded_s, gap.to_s - gap.from_s);
	for (struct flow_gap *g = l->gaps; g < l->gaps + l->n_gaps; g++)
		last = g->reason == gap.reason ? g : last;
	if (last && gap.from_s <= (uint64_t)last->to_s + GAP_JOIN_S) {
		*last = joined(last, &gap);
		return;
	}
	l->gaps[l->n_gaps++] = gap;
	if (l->n_gaps == LIMIT_FLOW_GAPS)
		join_closest_gaps(l);
}

void ledger_add_gap(struct ledger *l, enum flow_gap_reason reason, uint32_t from_s, uint32_t to_s)
{
	add_gap(l, (struct flow_gap){NULL, reason, from_s, to_s});
}

void ledger_remove_gap(struct ledger *l, struct flow_gap *gap)
{
	l->n_gaps--;
	memmove(gap, gap + 1, (size_t)(l->gaps + l->n_gaps - gap) * sizeof(*gap));
}

/* Merges the ended pods of each app. Running pods stay separate, so that commands can select them
 * by name. */
static void merge_apps(struct ledger *l)
{
	_cleanup_(arena_fini) struct arena a = {0};
	struct flow_entry *merged = NULL;
	size_t n;

	workloads_keep_running_names(&l->workloads);
	n = apps_merge(&l->workloads, &l->entries, &a, &merged);
	if (n)
		recount(l);
	for (size_t i = 0; i < n; i++) {
		/* Adding an earlier entry may have evicted this entry's workload. */
		if (!lacks_workload(l, &merged[i].key))
			ledger_add(l, &merged[i]);
	}
}

void ledger_sweep(struct ledger *l, const struct workloads_sweep *s)
{
	struct flow_entry *e;
	size_t n = 0;

	l->from_s = MAX(l->from_s, s->oldest_wall_s);
	for (size_t at = MAP_END; (e = map_previous(&l->entries, &at));) {
		if (e->last_s < s->oldest_wall_s)
			map_remove(&l->entries, e);
	}
	for (size_t i = 0; i < l->n_gaps; i++) {
		struct flow_gap g = l->gaps[i];
		const uint32_t expired_s = l->from_s - MIN(g.from_s, l->from_s);

		g.from_s += expired_s;
		g.recorded_s -= MIN(g.recorded_s, expired_s); /* as timeline_oldest_s() assumes */
		if (g.to_s >= l->from_s)
			l->gaps[n++] = g;
	}
	l->n_gaps = n;
	merge_apps(l);
	recount(l);
	workloads_sweep(&l->workloads, s);
}

/* ---- lines ---- */

static void count_bytes(void *arg, const struct flow_line *line)
{
	const struct workload *w = &line->workload;
	uint64_t *bytes = arg;

	if (line->type == FLOW_LINE_WORKLOAD)
		*bytes += sizeof("workload    1234567890 ") + strlen(w->namespace) +
			  strlen(w->kind) + strlen(w->name) + strlen(w->labels);
	else
		*bytes += LINE_BYTES;
}

uint64_t ledger_save_interval_ms(const struct ledger *l)
{
	uint64_t bytes = 0;

	ledger_export(l, count_bytes, &bytes);
	return bytes * DAY_MS / LEDGER_DAILY_BYTES;
}

void ledger_export(const struct ledger *l, flow_line_fn *fn, void *arg)
{
	fn(arg, &(struct flow_line){FLOW_LINE_PERIOD, l->from_s, l->to_s});
	for (size_t i = 0; i < l->workloads.by_id.n; i++) {
		const struct known_workload *known = map_at(&l->workloads.by_id, i);

		if (known->has_entries || known->local_s)
			fn(arg, &(struct flow_line){FLOW_LINE_WORKLOAD, .to_s = known->local_s,
						    .workload = *known->workload});
	}
	for (size_t i = 0; i < l->entries.n; i++) {
		const struct flow_entry *e = map_at(&l->entries, i);

		fn(arg, &(struct flow_line){FLOW_LINE_ENTRY, .entry = *e});
	}
	for (const struct flow_gap *g = l->gaps; g < l->gaps + l->n_gaps; g++)
		fn(arg, &(struct flow_line){.type = FLOW_LINE_GAP,
					    .from_s = g->from_s,
					    .to_s = g->to_s,
					    .reason = g->reason,
					    .recorded_s = g->recorded_s});
	fn(arg, &(struct flow_line){FLOW_LINE_END});
}

void ledger_import(struct ledger *l, const struct flow_line *line)
{
	struct known_workload *known;

	switch (line->type) {
	case FLOW_LINE_PERIOD:
		l->from_s = line->from_s;
		l->to_s = line->to_s;
		break;
	case FLOW_LINE_WORKLOAD:
		known = workloads_put(&l->workloads, &line->workload);
		if (known)
			known->local_s = line->to_s;
		break;
	case FLOW_LINE_ENTRY:
		if (l->entries.n >= most_entries(l) ||
		    (l->workloads.is_full && lacks_workload(l, &line->entry.key)))
			ledger_add_gap(l, FLOW_GAP_EVICTED, line->entry.first_s,
				       line->entry.last_s);
		else
			flow_entry_add(MAP_GET(&l->entries, struct flow_entry, &line->entry.key),
				       &line->entry);
		break;
	case FLOW_LINE_GAP:
		add_gap(l, (struct flow_gap){.reason = line->reason,
					     .from_s = line->from_s,
					     .to_s = line->to_s,
					     .recorded_s = line->recorded_s});
		break;
	case FLOW_LINE_END:
		recount(l);
		break;
	}
}

void ledger_fini(struct ledger *l)
{
	workloads_fini(&l->workloads);
	map_fini(&l->entries);
	map_fini(&l->quotas);
	*l = (struct ledger){0};
}
