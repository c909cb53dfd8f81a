/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_STATUS_LOCAL_CAUSE_H
#define CORE_STATUS_LOCAL_CAUSE_H
/* Explains lost probes, or a silent lease source, by a fact about this node. Without such an outage
 * these facts are no faults. */

#include "core/planner/planner.h"

/* Adds the nearest cause, and returns it; NULL = none is known. */
struct condition *local_cause_add(const struct planner *pl, struct conditions *ret);

#endif
