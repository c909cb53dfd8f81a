/* SPDX-License-Identifier: Apache-2.0 */
#include "core/planner/mass_delete.h"

void mass_delete_init(struct mass_delete *s)
{
	*s = (struct mass_delete){.relist_ms = MASS_DELETE_NEVER,
				  .burst_ms = MASS_DELETE_NEVER,
				  .pause_ms = MASS_DELETE_NEVER};
}

/* Returns whether more than half of the leases, and at least two, have disappeared. */
static bool is_shrunk(size_t from, size_t to)
{
	return to + 2 <= from && to * 2 < from;
}

static void hold(struct mass_delete *s, size_t from, size_t to, uint64_t now_ms)
{
	if (!s->from) {
		s->from = from;
		s->confirm_ms = s->relist_ms = now_ms + MASS_DELETE_CONFIRM_MS;
	}
	s->to = to;
}

void mass_delete_listed(struct mass_delete *s, size_t before, size_t n, uint64_t now_ms)
{
	size_t from = s->from ? s->from : before;

	if (is_shrunk(from, n) && (!s->from || now_ms < s->confirm_ms)) {
		hold(s, from, n, now_ms);
		return;
	}
	mass_delete_init(s);
}

bool mass_delete_counts(const struct mass_delete *s, uint64_t now_ms)
{
	return !s->n_gone || now_ms - s->window_ms > MASS_DELETE_CONFIRM_MS;
}

void mass_delete_put(struct mass_delete *s)
{
	s->n_gone -= MIN(s->n_gone, 1u);
	s->to += s->from > 0;
}

void mass_delete_gone(struct mass_delete *s, size_t before, uint64_t now_ms)
{
	if (mass_delete_counts(s, now_ms)) {
		s->window_ms = now_ms;
		s->window_from = before;
		s->n_gone = 0;
	}
	s->n_gone++;
	if (s->window_from > MASS_DELETE_BURST_LEASES) {
		if (s->burst_ms == MASS_DELETE_NEVER)
			s->burst_ms = now_ms;
		s->pause_ms =
			MIN(s->burst_ms + MASS_DELETE_BURST_MAX_MS, now_ms + MASS_DELETE_BURST_MS);
	}
	if (s->from)
		s->to -= MIN(s->to, 1u);
	else if (is_shrunk(s->window_from, s->window_from - MIN(s->n_gone, s->window_from)))
		hold(s, s->window_from, s->window_from - MIN(s->n_gone, s->window_from), now_ms);
}

bool mass_delete_holds(const struct mass_delete *s)
{
	return s->from > 0 || s->pause_ms != MASS_DELETE_NEVER;
}

bool mass_delete_burst_over(struct mass_delete *s, uint64_t now_ms)
{
	if (s->pause_ms > now_ms)
		return false;
	s->burst_ms = s->pause_ms = MASS_DELETE_NEVER;
	return true;
}

bool mass_delete_wants_list(struct mass_delete *s, uint64_t now_ms)
{
	if (s->relist_ms > now_ms)
		return false;
	s->relist_ms = now_ms + MASS_DELETE_CONFIRM_MS;
	return true;
}

uint64_t mass_delete_next_ms(const struct mass_delete *s)
{
	return MIN(s->relist_ms, s->pause_ms);
}
