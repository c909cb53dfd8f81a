/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_NETPOL_WORK_H
#define CORE_NETPOL_WORK_H
/* Long computations run in slices, so that the event loop stays responsive. A function that takes a
 * struct work returns false when the slice is used up, and resumes at the next call. */

#include "base/base.h"

#define WORK_SLICE 10000 /* units; one is about a lookup in a map */

struct work {
	uint64_t done, until;
};

static inline bool work_is_over(const struct work *w)
{
	return w->done >= w->until;
}

/* For matching a selector, or reading a text. */
static inline uint64_t work_of_text(size_t bytes)
{
	return 1 + bytes / 32;
}

#endif
