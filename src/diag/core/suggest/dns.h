/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_SUGGEST_DNS_H
#define DIAG_CORE_SUGGEST_DNS_H
/* The cluster DNS, which each policy allows even if no query was recorded. */

#include "diag/core/suggest/draft.h"

/* Sets the draft's fields about DNS. Returns false if it finds no DNS Service, and uses the usual
 * values instead. */
bool dns_find(struct draft *d);
/* Returns whether an enforced Deny of the tier Admin blocks `client` from all DNS pods. No
 * NetworkPolicy can override that, so it adds a warning that names the rule. A NULL `client` means
 * a pod without labels. */
bool dns_is_denied(struct draft *d, struct draft_workload *client, uint8_t protocol);

#endif
