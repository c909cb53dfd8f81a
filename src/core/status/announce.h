/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_STATUS_ANNOUNCE_H
#define CORE_STATUS_ANNOUNCE_H
/* Which problems the cluster learns by an Event of this node, and when.
 *
 * A problem is worth an Event after ANNOUNCE_AFTER_MS: a restart of the agent takes less. There is
 * one Event in ANNOUNCE_EVERY_MS at most. It has the worst problem since the last one: one without
 * which the node would be ready wins, then the latest. While the same problem lasts, its Event is
 * counted up.
 *
 * That pods are cut off is told at once, unless an Event has just said so: probes take most of a
 * minute to prove it.
 */

#include "model/status.h"

#define ANNOUNCE_AFTER_MS 30000
#define ANNOUNCE_EVERY_MS 600000

struct announce_event {
	char problem[sizeof(((struct status *)0)->problem)]; /* "" = none */
	enum condition_id id;
	bool unready;
	uint64_t first_ms, last_ms;
	unsigned count;
};

/* Zero is ready to use. */
struct announce {
	struct announce_event now, worst, written;
	uint64_t written_ms; /* 0 = never */
};

void announce_learn(struct announce *a, const struct status *s, uint64_t now_ms);
/* The cluster can be told from now on. A problem counts from now: without the API server all nodes
 * have one, which ends with this. */
void announce_begin(struct announce *a, uint64_t now_ms);
/* The Event to write now. NULL = none; ask again at *ret_wake_ms, or if that is 0 when something
 * new was learnt. */
const struct announce_event *announce_next(struct announce *a, uint64_t now_ms,
					   uint64_t *ret_wake_ms);

#endif
