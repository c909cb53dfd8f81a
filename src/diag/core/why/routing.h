/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_WHY_ROUTING_H
#define DIAG_CORE_WHY_ROUTING_H
/* Checks routes and policy routing rules, and the neighbour and FDB entries that they lead to. */

#include "diag/core/why/step.h"

#define ROUTE_LABEL(w, route) route_lookup_label(route, arena_array((w)->a, char, CIDR_STRLEN))

/* Returns the fault of the ip rule or route by which the node sends packets for `to`. Sets
 * `ret_fix` to the fix. */
enum fault routing_blame_route(struct walk *node, const struct route_lookup *route,
			       const struct ip *to, const char **ret_fix);
/* Returns a name such as "default of table 51 (ip rule 10)". */
const char *routing_name(struct walk *w, const struct route_lookup *route);
/* Returns a sentence about an ip rule that matches on more than addresses, or "" if there is no
 * such rule. */
const char *routing_selective_rule(struct walk *w);
/* Returns a sentence about an ip rule that selects another table for these addresses, and sets
 * `fault` and `fix`. Returns "" if there is no such rule. */
const char *routing_rule_for(struct walk *w, const struct ip *from, const struct ip *to,
			     enum fault *fault, const char **fix);

#endif
