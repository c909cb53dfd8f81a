/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_SUGGEST_DNS_H
#define DIAG_CORE_SUGGEST_DNS_H
/* Finds the cluster DNS. Suggested policies allow DNS queries even if no query was recorded. */

#include "diag/core/suggest/draft.h"

/* Sets the draft's dns_* fields from the cluster's DNS Service. If no DNS Service is found, sets
 * the usual values and returns false. */
bool dns_find(struct draft *d);
/* Returns whether an enforced Deny rule of the Admin tier blocks `client` from all DNS pods. If so,
 * it adds a warning that names the rule, because no NetworkPolicy can override the rule. A NULL
 * `client` means a pod without labels. */
bool dns_is_denied(struct draft *d, struct draft_workload *client, uint8_t protocol);

#endif
