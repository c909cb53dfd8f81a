/* SPDX-License-Identifier: Apache-2.0 */
#include "core/flows/timeline.h"

#define STEP_S 60 /* a change of the clock counts as a jump only above this size */

static uint32_t downtime_s(const struct flow_gap *g)
{
	return g->reason == FLOW_GAP_NOT_RUNNING ? g->to_s - g->from_s - g->recorded_s : 0;
}

/* Returns the gap that an earlier forward jump of the clock has caused, if the step back to `now_s`
 * undoes that jump. Returns NULL otherwise. */
static struct flow_gap *find_jump(struct ledger *l, uint32_t now_s)
{
	const uint32_t step_s = l->to_s - now_s;

	for (struct flow_gap *g = l->gaps; g < l->gaps + l->n_gaps; g++) {
		if (now_s < g->to_s && step_s - STEP_S <= downtime_s(g))
			return g;
	}
	return NULL;
}

/* Shortens the gap by `step_s`. Removes the gap if no more than STEP_S would remain, which is only
 * the time between two rounds. */
static void undo_jump(struct ledger *l, struct flow_gap *jump, uint32_t step_s)
{
	if (jump->to_s - jump->from_s > (uint64_t)step_s + STEP_S)
		jump->to_s -= step_s;
	else
		ledger_remove_gap(l, jump);
}

/* Lowers all times in the ledger that are after `now_s` to `now_s`. */
static void set_back(struct ledger *l, uint32_t now_s)
{
	struct known_workload *known;
	struct flow_entry *e;

	for (size_t at = MAP_END; (e = map_previous(&l->entries, &at));) {
		e->first_s = MIN(e->first_s, now_s);
		e->last_s = MIN(e->last_s, now_s);
	}
	for (size_t at = MAP_END; (known = map_previous(&l->workloads.by_id, &at));)
		known->local_s = MIN(known->local_s, now_s);
	for (struct flow_gap *g = l->gaps; g < l->gaps + l->n_gaps; g++) {
		g->from_s = MIN(g->from_s, now_s);
		g->to_s = MIN(g->to_s, now_s);
		g->recorded_s = MIN(g->recorded_s, g->to_s - g->from_s);
	}
	l->from_s = MIN(l->from_s, now_s);
	l->to_s = now_s;
}

uint32_t timeline_follow(struct ledger *l, uint32_t wall_s, uint32_t elapsed_s)
{
	struct flow_gap *jump;

	if ((uint64_t)wall_s + STEP_S >= l->to_s) {
		l->doubted_s = 0;
		return wall_s;
	}
	jump = find_jump(l, wall_s);
	l->doubted_s = l->doubted_s ?: l->to_s;
	if (jump)
		undo_jump(l, jump, l->to_s - wall_s);
	else if (l->to_s - l->doubted_s < TIMELINE_DOUBT_S)
		return l->to_s + elapsed_s;
	set_back(l, wall_s);
	l->doubted_s = 0;
	return wall_s;
}

uint32_t timeline_oldest_s(const struct ledger *l, uint32_t retention_s)
{
	uint32_t oldest_s = l->to_s - MIN(retention_s, l->to_s);

	for (size_t i = l->n_gaps; i-- > 0;) {
		const struct flow_gap *g = &l->gaps[i];

		if (g->to_s > oldest_s)
			oldest_s -= MIN(downtime_s(g), oldest_s);
	}
	return oldest_s;
}
