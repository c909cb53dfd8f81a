/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_CHANGE_PREVIEW_H
#define CORE_CHANGE_PREVIEW_H
/* Computes the wanted state that an agent would have if all agents had restarted with another
 * configuration. `loden plan FILE` uses it. */

#include "core/planner/step.h"

/* Returns a new planner with the configuration `net` and the leases of the planner `now`, which may
 * be NULL. `uplink` is the uplink that an agent would choose for `net`. The caller compares the new
 * planner's planner_want() and planner_sweep() with the kernel, reads its status, and releases it
 * with planner_free(). */
struct planner *preview_new(struct planner *now, const struct planner_conf *conf,
			    const struct netconf *net, const struct uplink *uplink,
			    uint64_t now_ms);
/* Adds a line for each family in which `net` no longer covers subnets that nodes use now. */
void preview_lost_subnets(struct planner *now, const struct netconf *net, struct text *t);

#endif
