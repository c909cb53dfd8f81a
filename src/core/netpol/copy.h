/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_NETPOL_COPY_H
#define CORE_NETPOL_COPY_H
/* Copies a policy with all that it points to into one block of base/shared.h. */

#include "model/netpol.h"

/* Returns the bytes of the copy, before they are spent. */
size_t copy_measure(const struct netpol_policy *p, struct netpol_size *ret);
/* Also sets the fields that are valid "in a store". */
const struct netpol_policy *copy_policy(const struct netpol_policy *p, const char *namespace);
const struct netpol_peer *copy_peers(const struct netpol_rule *r);

#endif
