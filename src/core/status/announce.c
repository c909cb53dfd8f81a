/* SPDX-License-Identifier: Apache-2.0 */
#include "core/status/announce.h"

#include <string.h>

static bool is_same(const struct announce_event *a, const struct announce_event *b)
{
	return a->unready == b->unready && strcmp(a->problem, b->problem) == 0;
}

static bool is_urgent(const struct announce *a, uint64_t now_ms)
{
	return a->now.id == CONDITION_PODS_CUT_OFF && (a->written.id != CONDITION_PODS_CUT_OFF ||
						       now_ms - a->written_ms >= ANNOUNCE_EVERY_MS);
}

/* The present problem has lasted until now. */
static void settle(struct announce *a, uint64_t now_ms)
{
	if (!is_urgent(a, now_ms) &&
	    (!a->now.problem[0] || now_ms - a->now.first_ms < ANNOUNCE_AFTER_MS ||
	     a->now.unready < a->worst.unready))
		return;
	a->worst = a->now;
	a->worst.last_ms = now_ms;
}

void announce_learn(struct announce *a, const struct status *s, uint64_t now_ms)
{
	struct announce_event *now = &a->now;

	settle(a, now_ms);
	if (!now->problem[0] || now->unready != !s->ready)
		now->first_ms = now_ms;
	now->unready = !s->ready;
	now->id = s->problem_id;
	text_add(&TEXT(now->problem), "%s", s->problem);
	if (!s->problem[0] && is_same(&a->worst, &a->written))
		a->worst = (struct announce_event){0}; /* the last Event says it */
}

void announce_begin(struct announce *a, uint64_t now_ms)
{
	a->now.first_ms = now_ms;
	a->worst = (struct announce_event){0};
}

const struct announce_event *announce_next(struct announce *a, uint64_t now_ms,
					   uint64_t *ret_wake_ms)
{
	settle(a, now_ms);
	*ret_wake_ms = 0;
	if (!a->worst.problem[0]) {
		if (a->now.problem[0])
			*ret_wake_ms = a->now.first_ms + ANNOUNCE_AFTER_MS;
		return NULL;
	}
	if (!is_urgent(a, now_ms) && a->written_ms && now_ms - a->written_ms < ANNOUNCE_EVERY_MS) {
		*ret_wake_ms = a->written_ms + ANNOUNCE_EVERY_MS;
		return NULL;
	}
	if (is_same(&a->worst, &a->written)) {
		a->written.last_ms = a->worst.last_ms;
	} else {
		a->written = a->worst;
		a->written.count = 0;
	}
	a->written.count++;
	a->written_ms = now_ms;
	a->worst = (struct announce_event){0};
	return &a->written;
}
