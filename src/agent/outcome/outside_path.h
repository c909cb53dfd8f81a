/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_OUTCOME_OUTSIDE_PATH_H
#define AGENT_OUTCOME_OUTSIDE_PATH_H
/* Reads from the node what core/outcome/outside_hosts.h needs. Nothing is sent. */

#include "core/outcome/outside_hosts.h"
#include "core/planner/questions.h"

/* Returns the route to the internet for a packet of the pod at `from`. If `from` is unset, or the
 * node has no route to that address, returns the route of the node's own packets. */
struct outside_route outside_path_route(const struct planner *planner, const struct ip *from,
					bool v6);
/* Returns the node's first name server of this family that is on another host, outside the pod
 * network; unset = none. */
struct ip outside_path_name_server(const struct planner *planner, bool v6);

#endif
