/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_RECONCILE_REPAIRS_H
#define CORE_RECONCILE_REPAIRS_H
/* Counts repairs by the kind of object and by the process that had changed it, for metrics.
 *
 * A process can give itself any name, so the table is bounded: the first REPAIRS_NAMED pairs of
 * kind and name have a counter of their own. All others count as repairs after an unknown process.
 */

#include "model/health/status.h"

#define REPAIRS_NAMED (STATUS_HEALS_MAX - OBJECT_LABELS)

struct repairs {
	size_t n;
	/* The first OBJECT_LABELS entries, one for each label, count the repairs after changes by
	 * unknown processes. */
	struct status_heals of[STATUS_HEALS_MAX];
};

void repairs_init(struct repairs *r);
/* Counts one repair. `labels` has a bit for each of object_labels in which an object differed. */
void repairs_add(struct repairs *r, unsigned labels, const struct culprit *who);

#endif
