/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_SUGGEST_EXISTING_H
#define DIAG_CORE_SUGGEST_EXISTING_H
/* Compares the suggested policies with the existing NetworkPolicies of the namespace. */

#include "diag/core/suggest/closing.h"
#include "diag/core/suggest/draft.h"

/* Adds warnings about the existing policies that stay, and about the rules that replaced policies
 * lose. Returns the policies that the namespace will have after `kubectl apply`. In the result, the
 * suggested policies have only their selectors and ingress ports. */
struct closing_policies existing_compare(struct draft *d);

#endif
