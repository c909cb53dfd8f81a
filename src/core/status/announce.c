/* SPDX-License-Identifier: Apache-2.0 */
#include "core/status/announce.h"

static bool has_open_event(const struct announce *a)
{
	return a->written.count && !a->written.is_over;
}

/* Returns whether the open Event already reports the current problem. */
static bool is_repeat(const struct announce *a)
{
	const bool is_same_fault =
		a->current.id == a->written.id && a->current.cause == a->written.cause;

	return has_open_event(a) && is_same_fault && a->current.unready == a->written.unready;
}

/* Returns the time at which the current problem must be written as an Event. */
static uint64_t due_ms(const struct announce *a)
{
	if (is_repeat(a))
		return a->written.last_ms + ANNOUNCE_EVERY_MS;
	if (a->current.id == FAULT_PODS_CUT_OFF && a->written.id != FAULT_PODS_CUT_OFF)
		return 0;
	if (a->current.id == FAULT_PODS_CUT_OFF)
		return a->written.last_ms + ANNOUNCE_AFTER_MS;
	return MAX(a->current.first_ms, a->written.last_ms) + ANNOUNCE_AFTER_MS;
}

void announce_update(struct announce *a, const struct status *s, uint64_t now_ms)
{
	struct announce_event *current = &a->current;

	if (!current->problem[0] || current->unready != !s->ready)
		current->first_ms = now_ms;
	current->unready = !s->ready;
	current->id = s->problem_id;
	current->cause = s->cause;
	text_add(&TEXT(current->problem), "%s", s->problem);
}

void announce_begin(struct announce *a, uint64_t now_ms)
{
	a->current.first_ms = now_ms;
}

void announce_adopt(struct announce *a)
{
	a->written.count = MAX(a->written.count, 1u);
}

void announce_retry(struct announce *a)
{
	a->written = (struct announce_event){.last_ms = a->written.last_ms, .count = 1};
}

const struct announce_event *announce_next(struct announce *a, uint64_t now_ms,
					   uint64_t *ret_wake_ms)
{
	*ret_wake_ms = 0;
	if (!a->current.problem[0]) {
		if (!has_open_event(a))
			return NULL;
		a->written.is_over = true;
		return &a->written;
	}
	if (now_ms < due_ms(a)) {
		*ret_wake_ms = due_ms(a);
		return NULL;
	}
	a->current.count = is_repeat(a) ? a->written.count + 1 : 1;
	a->current.last_ms = now_ms;
	a->written = a->current;
	return &a->written;
}
