/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_OUTCOME_PROBE_DENIAL_H
#define CORE_OUTCOME_PROBE_DENIAL_H
/* Decides whether a policy may have dropped a probe. The loss is then no fault, because the policy
 * may allow other pods. */

#include "core/netpol/store.h"

/* Returns whether a policy may deny the probe. `sender` is the canary's Pod, or NULL for the node.
 * `flow` has the destination after DNAT. DNS pods may run on other nodes, where their labels are
 * unknown, so a pod with only the label of the DNS Service represents them. */
bool probe_denial_is_possible(const struct store *s, const struct netpol_item *sender,
			      const struct netpol_flow *flow, bool is_to_dns_pod);

#endif
