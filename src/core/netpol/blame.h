/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_NETPOL_BLAME_H
#define CORE_NETPOL_BLAME_H
/* Finds the policy to suspend when the node exceeds its budget.
 *
 * Classes are shared, so the rules of one namespace can multiply the cells of another. Therefore
 * each namespace is ranked by what it would need if it were alone on the node. */

#include "core/netpol/classes.h"
#include "core/netpol/local_pods.h"

/* The resource that exceeds the budget. */
enum blame_resource {
	BLAME_MEMBERS, /* members of classes, prefixes and matchers */
	BLAME_CELLS,   /* cells and classes */
	BLAME_MATCHING,
};

/* Returns the policy that uses the most of `resource`, within the namespace that uses the most.
 * Returns NULL if no pod has a policy left to suspend. */
const struct netpol_item *blame_policy(const struct local_pods *own, const struct matchers *ms,
				       const struct classes *classes, enum blame_resource resource);

#endif
