/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_RECONCILE_DIFF_H
#define CORE_RECONCILE_DIFF_H
/* Compares the wanted state with the kernel's objects. No other module decides what counts as a
 * difference.
 *
 *	diff_begin(want)	once
 *	diff_feed(have)		for each object of a dump
 *	diff_next()		until no op is left: the plan
 *
 * The kernel's state is never in memory as a whole. A diff needs one byte for each wanted object
 * (nine for neighbours and FDB entries) and a copy of each object that differs. A plan comes in
 * slices, because 20,000 ops would take 800 kB.
 *
 * The agent applies the plan, `loden plan` prints it, `loden uninstall` compares with an empty
 * state. tests/quick/model checks these invariants: diff(x, x) is empty; apply(diff(w, h), h) = w;
 * and if only the first k ops of a plan are applied, for any k, the next plan still leads to w.
 */

#include "base/arena.h"
#include "core/reconcile/macs.h"
#include "core/reconcile/order.h"
#include "model/plan.h"

/* The rule for which unwanted objects may be deleted (core/reconcile/adopt.h). */
struct adopt;

enum diff_seen {
	DIFF_ABSENT,
	DIFF_EQUAL,
	DIFF_DIFFERENT,
};

/* An unwanted object to delete, or a bridge port to reattach or correct. */
struct diff_extra {
	struct diff_extra *next;
	const void *have;
	const void *want; /* NULL = delete `have` */
	bool in_the_way;  /* `have` is foreign, and has the same key as a wanted object */
};

struct diff {
	const struct netstate *want; /* not owned by this struct */
	unsigned kinds;		     /* OBJECT_BIT()s to compare; others are ignored */
	/* Decides which unwanted objects are deleted; NULL = none. Not owned by this struct. */
	const struct adopt *sweep;
	struct arena *arena; /* not owned by this struct */

	/* Both arrays have an entry for each wanted object. `seen` holds its enum diff_seen, and
	 * `differs` the different object that the kernel has in its place. */
	uint8_t *seen[OBJECT__COUNT];
	const void **differs[OBJECT__COUNT]; /* NULL until the first difference */
	struct diff_extra *extra[OBJECT__COUNT], **extra_end[OBJECT__COUNT];

	/* `cursor` and `packed` speed up the search for a wanted object. `cursor` is the position
	 * after the last match. `packed` holds the wanted keys in eight bytes each. */
	size_t cursor[OBJECT__COUNT];
	uint64_t *packed[OBJECT__COUNT]; /* NULL = the keys of this kind are not packed */
	unsigned pack_tried;		 /* kinds whose keys diff.c has already tried to pack */

	/* The MAC addresses of deleted or changed neighbours. Their FDB entries may be deleted. */
	struct macs stale;
	/* The MAC addresses of neighbours that stay although they are not wanted. */
	struct macs kept;
	unsigned lost_devs; /* the links that will be recreated, as bits of enum dev */

	/* The position of diff_next(). */
	size_t stage, index;
	const struct diff_extra *stage_extra;
};

/* Begins a comparison. If `sweep` is NULL, no object is deleted just because it is not wanted. Pass
 * NULL while the list of peers may be incomplete. */
void diff_begin(struct diff *d, const struct netstate *want, unsigned kinds,
		const struct adopt *sweep, struct arena *a);
/* Compares one object of a dump, in O(log n). Feed neighbours before FDB entries. */
void diff_feed(struct diff *d, const struct object *have);
/* Writes the next ops, in the order of core/reconcile/order.h, and returns their number. A number
 * below `room` means that no more follow. */
size_t diff_next(struct diff *d, struct op *ops, size_t room);
/* Returns whether diff_feed() has seen every wanted object of this kind, and each was correct.
 * Objects that we cannot create, such as foreign chains and sysctls, may also be absent. Returns
 * false if the kind is not compared. */
bool diff_stands(const struct diff *d, enum object_kind kind);
/* Makes diff_next() start again with the first op. */
void diff_rewind(struct diff *d);

#endif
