/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_STATUS_LOCAL_CAUSE_H
#define CORE_STATUS_LOCAL_CAUSE_H
/* Finds the cause of an outage on this node itself, such as an uplink without carrier or a route
 * that diverts pod traffic. The outage is a loss of probes, a lease source that does not answer, or
 * a container runtime without a network. Without an outage, these findings are not reported, except
 * for a full conntrack or ARP table. */

#include "core/planner/planner.h"

/* Checks whether a route or routing rule of this node diverts or rejects the packets for this peer
 * or its pods. If so, it describes such a packet in *ret. Otherwise it leaves *ret alone. */
void local_cause_find_misrouted(const struct planner *pl, const struct reach_peer *p,
				struct routed_packet *ret);
/* Records which kernel table was nearly full at the end of a round of probes, or that none was. */
void local_cause_record_shortage(struct planner *pl, const struct shortage *shortage);
/* Adds the condition for the most direct cause, and returns it; NULL = no cause is known. */
struct condition *local_cause_add(const struct planner *pl, struct conditions *ret);
/* Reports that the container runtime needs a restart, because it has not read its CNI configuration
 * directory again. `unready_ms` is since when the runtime has had no network. Call it only in an
 * agent that has restarted because that directory was removed. */
void local_cause_add_runtime(const char *conf_dir, uint64_t unready_ms, struct status *s);

#endif
