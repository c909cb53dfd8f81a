/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_WHY_ROUTING_H
#define DIAG_CORE_WHY_ROUTING_H
/* Routes and policy routing rules, and the neighbour and FDB entries that they lead to. */

#include "diag/core/why/step.h"

#define ROUTING_TABLE_MAIN 254 /* linux/rtnetlink.h */
/* Nothing proves that a route is unused, so no fix deletes one. */
#define ROUTING_REMOVE	   "# unless this route is needed, remove it where it is configured:\n"

const char *routing_reject_type(const struct route_lookup *route); /* "blackhole"; NULL = none */
const char *routing_name(struct walk *w,
			 const struct route_lookup *route); /* "default of table 51 (ip rule 10)" */
/* A sentence about an ip rule that selects by more than addresses; "" = there is none. */
const char *routing_selective_rule(struct walk *w);
/* The same for one that selects another table for these addresses. Then it sets the fix. */
const char *routing_rule_for(struct walk *w, const struct ip *from, const struct ip *to,
			     const char **fix);

#endif
