/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_STATUS_LOCAL_CAUSE_H
#define CORE_STATUS_LOCAL_CAUSE_H
/* Explains lost probes, a silent lease source or a runtime without network by a fact about this
 * node. Without such an outage these facts are no faults. */

#include "core/planner/planner.h"

/* Finds the packet for this peer or its pods that a rule or route of this node diverts or rejects.
 * Leaves *ret alone if there is none. */
void local_cause_find_misrouted(const struct planner *pl, const struct reach_peer *p,
				struct routed_packet *ret);
/* Records the table that was nearly full at the end of a round of probes, or that none was. */
void local_cause_record_shortage(struct planner *pl, const struct shortage *shortage);
/* Adds the nearest cause, and returns it; NULL = none is known. */
struct condition *local_cause_add(const struct planner *pl, struct conditions *ret);
/* Adds the cause of a runtime that has had no network since `unready_ms`, if that followed the
 * removal of its configuration directory. Only for an agent that has restarted because of that. */
void local_cause_add_runtime(const char *conf_dir, uint64_t unready_ms, struct status *s);

#endif
