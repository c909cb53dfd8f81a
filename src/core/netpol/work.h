/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_NETPOL_WORK_H
#define CORE_NETPOL_WORK_H
/* Splits long computations into slices, so that the agent's event loop stays responsive. This is
 * the contract for all sliced work in core/netpol.
 *
 * Counting. A function that takes a struct work adds its cost to `done`. Three functions also stop
 * when the slice is used up: matchers_index(), members_update() and cells_write(). They check that
 * between steps, so a slice can run over by one step. engine_compute() calls them.
 *
 * Resuming. A sliced function returns true when it has finished, and false when it has stopped
 * early. It keeps its position in cursor fields of its own struct: struct matchers, struct members
 * or struct cells. After false, call it again with the same arguments, and it continues there. Its
 * static helpers return false in the same way, and each loop runs on a cursor field instead of a
 * local variable. A finished loop resets its field for the next pod or matcher. To abandon the
 * work, reset the whole struct with matchers_fini(), members_fini() or cells_reset().
 *
 * These do not change between two slices, so cursors may point into them:
 *
 *   - The snapshots of the local pods. They hold references to their Pods and policies, which stay
 *     valid even if the store deletes them.
 *   - The matchers, the classes and the wanted elements. Only the running update changes them.
 *   - The record of the kernel's elements. Nothing is listed or applied during a computation, so
 *     the kernel never sees a partial result.
 *
 * These may change between two slices:
 *
 *   - The store. Remote Pods, Namespaces and Nodes are not in the snapshot, so no cursor may point
 *     to them. They are walked by position from the end (store_previous()), which may visit an
 *     item twice, but misses none that stays. An update may thus see either version of an item.
 *     Every change is also recorded for the next update, which corrects the result.
 *   - The watched namespaces (core/netpol/scope.h) and the memory budget.
 *   - The engine as a whole: its owner may free it, as when the last policy is deleted.
 */

#include "base/base.h"

/* Units of work in one slice. One unit is about one hash lookup. */
#define WORK_SLICE 10000

struct work {
	uint64_t done, until;
};

static inline bool work_is_over(const struct work *w)
{
	return w->done >= w->until;
}

/* Returns the units of work for matching a selector or reading a text of this length. */
static inline uint64_t work_of_text(size_t bytes)
{
	return 1 + bytes / 32;
}

#endif
