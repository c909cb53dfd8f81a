/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_PLANNER_MASS_DELETE_H
#define CORE_PLANNER_MASS_DELETE_H
/* The mass-deletion check: it keeps the peers' kernel objects when many leases disappear at once.
 *
 * The cause may be a wrong backup, a wrong cluster or a typing error, and a node without peers cuts
 * off all its pods. The check applies if more than half of the leases disappear, in one list or one
 * by one within MASS_DELETE_CONFIRM_MS. Then no object is deleted until a second list,
 * MASS_DELETE_CONFIRM_MS later, confirms the loss.
 *
 * Leases that are deleted one by one come in a burst. Only its end shows whether more than half are
 * gone, so no object is deleted during a burst. With few leases there is no such wait, because one
 * message holds all deletions. A late deletion does no harm: if a subnet gets a new owner, its
 * objects are replaced at once. */

#include "base/base.h"

#define MASS_DELETE_CONFIRM_MS	 10000
#define MASS_DELETE_BURST_LEASES 10 /* with at most this many, one message holds all deletions */
/* A burst is over when no lease has disappeared for so long. etcd revokes expired leases twice a
 * second, a thousand at once (server/lease/lessor.go). */
#define MASS_DELETE_BURST_MS	 1000
#define MASS_DELETE_BURST_MAX_MS 5000
#define MASS_DELETE_NEVER	 UINT64_MAX

struct mass_delete {
	size_t from, to;     /* the number of leases before and now; from 0 = no loss is pending */
	uint64_t confirm_ms; /* a list after this time confirms the loss */
	uint64_t relist_ms;  /* when to request a list; MASS_DELETE_NEVER = not at all */

	/* Leases that were deleted one by one. */
	uint64_t window_ms;	    /* when the counting began */
	size_t window_from, n_gone; /* the leases at that time, and those deleted since */
	uint64_t burst_ms,
		pause_ms; /* the start and the end of a burst; MASS_DELETE_NEVER = none */
};

void mass_delete_init(struct mass_delete *s);
/* Records a complete list with `n` leases. `before` is the number of leases before the list. */
void mass_delete_listed(struct mass_delete *s, size_t before, size_t n, uint64_t now_ms);
/* Returns whether the next mass_delete_gone() begins a new count, and so needs `before`. */
bool mass_delete_counts(const struct mass_delete *s, uint64_t now_ms);
/* Records that one lease was deleted. `before` is the number of leases before that. */
void mass_delete_gone(struct mass_delete *s, size_t before, uint64_t now_ms);
/* Records that one lease was added or changed. */
void mass_delete_put(struct mass_delete *s);
/* Returns whether the deletion of kernel objects must wait now. */
bool mass_delete_holds(const struct mass_delete *s);
/* Returns whether a burst has ended since the last call. Deletions that waited for it may then
 * run. */
bool mass_delete_burst_over(struct mass_delete *s, uint64_t now_ms);
/* Returns whether to request a list now. It repeats every MASS_DELETE_CONFIRM_MS until one
 * arrives. */
bool mass_delete_wants_list(struct mass_delete *s, uint64_t now_ms);
uint64_t mass_delete_next_ms(const struct mass_delete *s);

#endif
