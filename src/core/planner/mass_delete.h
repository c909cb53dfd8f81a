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
/* With at most this many leases, one message holds all deletions, so the agent does not wait for a
 * burst to end. */
#define MASS_DELETE_BURST_LEASES 10
/* A burst of deletions is over when no lease has disappeared for this long. etcd revokes expired
 * leases twice a second, up to a thousand at once (server/lease/lessor.go). */
#define MASS_DELETE_BURST_MS	 1000
#define MASS_DELETE_BURST_MAX_MS 5000
#define MASS_DELETE_NEVER	 UINT64_MAX

struct mass_delete {
	/* The number of leases before the loss, and now. `from` is 0 if no loss waits for
	 * confirmation. */
	size_t from, to;
	uint64_t confirm_ms; /* a list after this time confirms the loss */
	uint64_t relist_ms;  /* when to request a list of leases; MASS_DELETE_NEVER = never */

	/* The remaining fields count leases that are deleted one by one, and not by a list. */
	uint64_t window_ms; /* when the current count of deleted leases began */
	/* The number of leases at `window_ms`, and the number deleted since then. */
	size_t window_from, n_gone;
	uint64_t burst_ms, pause_ms; /* start and end of a burst; MASS_DELETE_NEVER = no burst */
};

void mass_delete_init(struct mass_delete *s);
/* Records a complete list with `n` leases. `before` is the number of leases before the list. */
void mass_delete_listed(struct mass_delete *s, size_t before, size_t n, uint64_t now_ms);
/* Returns whether the next mass_delete_gone() begins a new count of deletions. Only then does that
 * function read its argument `before`. */
bool mass_delete_counts(const struct mass_delete *s, uint64_t now_ms);
/* Records that one lease was deleted. `before` is the number of leases before the deletion. */
void mass_delete_gone(struct mass_delete *s, size_t before, uint64_t now_ms);
/* Records that one lease was added or changed. */
void mass_delete_put(struct mass_delete *s);
/* Returns whether the deletion of kernel objects must wait now. */
bool mass_delete_holds(const struct mass_delete *s);
/* Returns whether a burst of lease deletions has ended since the last call. The kernel objects of
 * these leases may then be deleted. */
bool mass_delete_burst_over(struct mass_delete *s, uint64_t now_ms);
/* Returns whether to request a list of leases now. It returns true every MASS_DELETE_CONFIRM_MS
 * until a list arrives. */
bool mass_delete_wants_list(struct mass_delete *s, uint64_t now_ms);
uint64_t mass_delete_next_ms(const struct mass_delete *s);

#endif
