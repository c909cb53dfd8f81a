/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_SUGGEST_EXISTING_H
#define DIAG_CORE_SUGGEST_EXISTING_H
/* Compares the finished policies with the NetworkPolicies that the namespace has. */

#include "diag/core/suggest/closing.h"
#include "diag/core/suggest/draft.h"

/* Adds warnings about the existing policies that stay, and about what the replaced ones lose.
 * Returns the policies that the namespace has after `kubectl apply`. The suggested ones have only
 * their selectors and ingress ports there. */
struct closing_policies existing_compare(struct draft *d);

#endif
