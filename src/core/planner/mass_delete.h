/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_PLANNER_MASS_DELETE_H
#define CORE_PLANNER_MASS_DELETE_H
/* The mass-deletion check: nothing is deleted when many leases disappear at once.
 *
 * The reason may be a wrong backup, a wrong cluster or a typing error, and without its peers a node
 * cuts off all its pods. If more than half of the leases disappear, in one list or one by one
 * within MASS_DELETE_CONFIRM_MS, nothing is deleted until a second list, MASS_DELETE_CONFIRM_MS
 * later, confirms it.
 *
 * Leases that are deleted one by one come in a burst. The first half must not be deleted before it
 * is known to be a half, so nothing is deleted until the burst is over. With few leases there is no
 * wait, because one message holds all deletions. A late deletion does no harm: if a subnet gets a
 * new owner, its objects are replaced at once. */

#include "base/base.h"

#define MASS_DELETE_CONFIRM_MS	 10000
#define MASS_DELETE_BURST_LEASES 10 /* up to so many, one message holds all deletions */
/* A burst is over when no lease has disappeared for so long. etcd revokes expired leases twice a
 * second, a thousand at once (server/lease/lessor.go). */
#define MASS_DELETE_BURST_MS	 1000
#define MASS_DELETE_BURST_MAX_MS 5000
#define MASS_DELETE_NEVER	 UINT64_MAX

struct mass_delete {
	size_t from, to;     /* how many leases there were, and are; from 0 = nothing is held */
	uint64_t confirm_ms; /* a list after that time confirms it */
	uint64_t relist_ms;  /* when to ask for a list; MASS_DELETE_NEVER */

	/* Leases that were deleted one by one. */
	uint64_t window_ms;	    /* since then … */
	size_t window_from, n_gone; /* … of window_from leases n_gone were deleted */
	uint64_t burst_ms,
		pause_ms; /* begin and end of a burst; MASS_DELETE_NEVER = there is none */
};

void mass_delete_init(struct mass_delete *s);
/* A complete list has `n` leases, where `before` were known. */
void mass_delete_listed(struct mass_delete *s, size_t before, size_t n, uint64_t now_ms);
/* Does the next mass_delete_gone() need `before`? */
bool mass_delete_counts(const struct mass_delete *s, uint64_t now_ms);
/* One lease was deleted; `before`: how many were known. */
void mass_delete_gone(struct mass_delete *s, size_t before, uint64_t now_ms);
/* One lease was added or changed. */
void mass_delete_put(struct mass_delete *s);
/* Must nothing be deleted now? */
bool mass_delete_holds(const struct mass_delete *s);
/* Has a burst ended since the last call? Then deletions that waited for it may go on. */
bool mass_delete_burst_over(struct mass_delete *s, uint64_t now_ms);
/* Is it time to ask for a list? Again every MASS_DELETE_CONFIRM_MS until one comes. */
bool mass_delete_wants_list(struct mass_delete *s, uint64_t now_ms);
uint64_t mass_delete_next_ms(const struct mass_delete *s);

#endif
