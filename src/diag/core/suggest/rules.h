/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_SUGGEST_RULES_H
#define DIAG_CORE_SUGGEST_RULES_H
/* Groups permits into the rules of a policy. */

#include "diag/core/suggest/draft.h"

/* Adds the rules for `n` sorted permits of one subject. The policy must not yet have rules in any
 * direction that the permits use. */
void rules_add(struct draft *d, struct suggestion_policy *policy, const struct draft_permit *p,
	       size_t n);
/* Returns a policy name such as "allow-web". The name ends in a hash if the workload's name is too
 * long, or if a workload of another kind has the same name. */
const char *rules_policy_name(const struct draft *d, const struct draft_workload *w);

#endif
