/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_RECONCILE_RESYNC_H
#define CORE_RECONCILE_RESYNC_H
/* Decides when to dump the kernel's state next, and which kinds of objects. Remembers which process
 * changed them.
 *
 * A notice requests a dump 1 ms later. If more notices come meanwhile, the dump waits for them, but
 * at most 5 ms after the first. A kind can also be due at a later time, such as when a refused
 * object is tried again. And at each periodic resync (audit_ms) all kinds are due, because the
 * kernel does not announce every change. The resync interval varies by ± 20 %.
 *
 * A dump of RESYNC_ANNOUNCED_KINDS reads the objects of all peers, and a notice follows any
 * damage to them (wire/nl/watch.h). So in a large cluster, the resync skips these kinds
 * after a dump: for one interval per RESYNC_PEERS peers, and for RESYNC_INTERVALS_MAX at most.
 */

#include "model/health/status.h"

#define RESYNC_SOON_MS	1
#define RESYNC_BURST_MS 5
#define RESYNC_NEVER	UINT64_MAX

#define RESYNC_PEERS	     100
#define RESYNC_INTERVALS_MAX 60
#define RESYNC_ANNOUNCED_KINDS                                                          \
	(OBJECT_BIT(OBJECT_NEIGH) | OBJECT_BIT(OBJECT_FDB) | OBJECT_BIT(OBJECT_ROUTE) | \
	 OBJECT_BIT(OBJECT_LIVENESS_ROUTE))

struct resync {
	unsigned soon_kinds; /* the kinds that notices have requested */
	uint64_t soon_ms, burst_ms;
	uint64_t later_ms[OBJECT__COUNT];
	uint64_t audit_ms;
	uint64_t dumped_ms[OBJECT__COUNT]; /* when each kind was last dumped; 0 = never */
	/* For each kind, the last process that changed it since its last dump, and when. `who_ms`
	 * is 0 if no process is known. */
	struct culprit who[OBJECT__COUNT];
	uint64_t who_ms[OBJECT__COUNT];
};

void resync_init(struct resync *l);
/* Schedules a dump of the kinds of objects that may have changed. `who` is the process that changed
 * them, or NULL if unknown. If `kinds` is 0, the call only records `who` for the kinds of earlier
 * notices. */
void resync_notice(struct resync *l, unsigned kinds, const struct culprit *who, uint64_t now_ms);
void resync_now(struct resync *l, unsigned kinds, uint64_t now_ms);
/* Schedules a dump of these kinds for `at_ms` at the latest. */
void resync_later(struct resync *l, unsigned kinds, uint64_t at_ms);
/* Schedules a dump of these kinds for `at_ms`, and cancels the earlier dump that notices have
 * requested for them. */
void resync_put_off(struct resync *l, unsigned kinds, uint64_t at_ms);
/* Returns the kinds that are due, and unschedules them. It ignores the periodic resync. */
unsigned resync_take(struct resync *l, uint64_t now_ms);
/* Returns the time at which the next kind of object or the periodic resync is due. */
uint64_t resync_next_ms(const struct resync *l);
/* Records a complete dump of these kinds. */
void resync_dumped(struct resync *l, unsigned kinds, uint64_t now_ms);
/* Returns the kinds that a periodic resync may leave out now. */
unsigned resync_recent(const struct resync *l, size_t n_peers, uint64_t interval_ms,
		       uint64_t now_ms);
/* Returns the last process that changed one of these kinds; all zero if not known. */
struct culprit resync_who(const struct resync *l, unsigned kinds);
/* Forgets which process changed these kinds. Call it after a dump, because later differences have
 * other causes. */
void resync_forget_who(struct resync *l, unsigned kinds);

#endif
