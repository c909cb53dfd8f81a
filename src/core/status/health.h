/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_STATUS_HEALTH_H
#define CORE_STATUS_HEALTH_H
/* Collects the planner's conditions (model/health/condition.h) that do not affect readiness. Some
 * take a pass over all peers, so they are collected on request, and not after each event. */

#include "core/planner/planner.h"

void health_conditions(const struct planner *pl, uint64_t now_ms, struct conditions *ret);

/* The declarations below provide the evidence for some conditions. core/status/facts.c also passes
 * that evidence to `loden doctor`. */

struct health_drops {
	uint64_t n;	/* dropped packets; 0 = none in the last ten minutes */
	uint64_t age_s; /* the time since the last drop */
};

/* Sums up a drop counter over the IP families in which it has grown recently. */
struct health_drops health_drops(const struct guard_count counts[IPV__COUNT], uint64_t now_ms);
/* Writes why the port guard is off (core/want/guard.h:guard_knows_senders), or nothing if it is on.
 * `sources` gets the reason if this node is behind NAT, and `unknowns` if the source addresses of
 * other nodes are unknown. */
void health_why_unguarded(const struct planner *pl, struct text *sources, struct text *unknowns);
bool health_lease_has_expired(const struct planner *pl, uint64_t now_ms);

#endif
