/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_NETPOL_TIER_MISTAKES_H
#define DIAG_CORE_NETPOL_TIER_MISTAKES_H
/* Finds the usual mistakes in ClusterNetworkPolicies, including policies that are only audited. */

#include "diag/core/netpol/mistakes.h"

/* Adds the mistakes of one ClusterNetworkPolicy to m->found. `policy` must be in
 * m->review->policies.cluster. */
void tier_mistakes_find(struct mistakes *m, const struct netpol_item *policy);
/* Returns the finding for a cluster that has `n` objects of an older kind that Loden does not
 * enforce, such as AdminNetworkPolicy. */
struct finding tier_mistakes_admin_kind(const char *kind, const char *plural, size_t n,
					bool has_other_enforcer, struct arena *a);

#endif
