/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_STATUS_ANNOUNCE_H
#define CORE_STATUS_ANNOUNCE_H
/* Decides when this node's problem is written as a Kubernetes Event. Each node has one such Event,
 * and is in one of these states:
 *
 * quiet     The node has no problem, and nothing is written.
 *
 * pending   The node has a problem that is not written yet. It is written after ANNOUNCE_AFTER_MS,
 *           which is longer than a restart of the agent takes. A problem that ends earlier is never
 *           written.
 *
 * open      The problem is written. While it lasts, the Event's count grows every
 *           ANNOUNCE_EVERY_MS. Another kind of problem replaces it, but at the earliest
 *           ANNOUNCE_AFTER_MS after the last write.
 *
 * over      The problem of an open Event has ended. That is written at once, and the node is quiet
 *           again.
 *
 * FAULT_PODS_CUT_OFF does not wait in the pending state, because the probes have already taken most
 * of a minute to prove it.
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

/* A zeroed struct is a valid initial state. */
struct announce {
	struct announce_event current, written;
};

/* Records the node's current problem, or that it has none. */
void announce_update(struct announce *a, const struct status *s, uint64_t now_ms);
/* Restarts the delay before a pending problem is written. Call it when the API server is reachable
 * again. Its outage is a problem on every node, which ends a moment later and needs no Event. */
void announce_begin(struct announce *a, uint64_t now_ms);
/* Assumes that an earlier agent has left an open Event, whose end must be written. Further calls
 * have no effect. */
void announce_adopt(struct announce *a);
/* Records that the last write has failed, so that it is repeated. */
void announce_retry(struct announce *a);
/* Returns the Event to write now, or NULL. After NULL, call it again at *ret_wake_ms, or if that is
 * 0, after the next announce_update(). */
const struct announce_event *announce_next(struct announce *a, uint64_t now_ms,
					   uint64_t *ret_wake_ms);

#endif
