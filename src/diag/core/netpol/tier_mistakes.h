/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_NETPOL_TIER_MISTAKES_H
#define DIAG_CORE_NETPOL_TIER_MISTAKES_H
/* The usual mistakes in ClusterNetworkPolicies, also in those that are only audited. */

#include "diag/core/netpol/mistakes.h"

/* `policy` is one of m->review->policies.cluster. */
void tier_mistakes_find(struct mistakes *m, const struct netpol_item *policy);
/* For a cluster that has `n` objects of one of the older kinds. */
struct finding tier_mistakes_admin_kind(const char *kind, const char *plural, size_t n,
					bool has_other_enforcer, struct arena *a);

#endif
