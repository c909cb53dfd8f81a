/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_STATUS_ANNOUNCE_H
#define CORE_STATUS_ANNOUNCE_H
/* Which problems the cluster learns by an Event of this node, and when.
 *
 * A problem is worth an Event after ANNOUNCE_AFTER_MS: a restart of the agent takes less. Another
 * kind of problem replaces it after the same time, and its end is told at once. While it lasts, its
 * Event is counted up every ANNOUNCE_EVERY_MS.
 *
 * That pods are cut off is told at once: probes take most of a minute to prove it.
 */

#include "model/health/status.h"

#define ANNOUNCE_AFTER_MS 30000
#define ANNOUNCE_EVERY_MS 600000

struct announce_event {
	char problem[sizeof(((struct status *)0)->problem)]; /* "" = none */
	enum fault id, cause;
	bool unready, is_over;
	uint64_t first_ms, last_ms;
	unsigned count;
};

/* Zero is ready to use. */
struct announce {
	struct announce_event current, written;
};

void announce_update(struct announce *a, const struct status *s, uint64_t now_ms);
/* The cluster can be told from now on. A problem counts from now: without the API server all nodes
 * have one, which ends with this. */
void announce_begin(struct announce *a, uint64_t now_ms);
/* Assumes that an earlier agent has left an Event, whose end must be told. It may be repeated. */
void announce_adopt(struct announce *a);
/* The last Event was not written. */
void announce_retry(struct announce *a);
/* The Event to write now. NULL = none; ask again at *ret_wake_ms, or if that is 0 when something
 * new was learnt. */
const struct announce_event *announce_next(struct announce *a, uint64_t now_ms,
					   uint64_t *ret_wake_ms);

#endif
