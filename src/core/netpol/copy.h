/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_NETPOL_COPY_H
#define CORE_NETPOL_COPY_H
/* Copies a policy, with everything that it points to, into one allocation of base/shared.h. */

#include "model/netpol/netpol.h"

/* Returns the size in bytes that a copy of the policy would have. Stores in `ret` the policy's
 * sizes that have a limit, such as its number of prefixes. */
size_t copy_measure(const struct netpol_policy *p, struct netpol_size *ret);
/* Returns a copy of a policy for the store. It fills in the copy's derived fields, which are marked
 * "in a store" in model/netpol/netpol.h. */
const struct netpol_policy *copy_policy(const struct netpol_policy *p, const char *namespace);
/* Returns a copy of a rule's peers. */
const struct netpol_peer *copy_peers(const struct netpol_rule *r);

#endif
