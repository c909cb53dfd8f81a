/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_PREVIEW_H
#define CORE_PREVIEW_H
/* Shows what an agent would want if the network had another configuration, and all agents had
 * restarted with it. For `loden plan FILE`. */

#include "core/step.h"

/* Returns a new brain with the configuration `net` and the leases that `now` knows; `now` NULL =
 * none. `uplink` is the one that an agent would choose for `net`. Compare brain_want() and
 * brain_sweep() of the result with the kernel, read the notes in its status, and release it with
 * brain_free(). */
struct brain *preview_new(struct brain *now, const struct brain_conf *conf,
			  const struct netconf *net, const struct uplink *uplink, uint64_t now_ms);
/* Adds a line for each family in which `net` no longer covers subnets that nodes use now. */
void preview_lost_subnets(struct brain *now, const struct netconf *net, struct text *t);

#endif
