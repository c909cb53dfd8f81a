/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_SUGGEST_RULES_H
#define DIAG_CORE_SUGGEST_RULES_H
/* Groups permits into the rules of a policy. */

#include "diag/core/suggest/draft.h"

/* Adds the rules for `n` sorted permits of one subject. The policy must have no rules in their
 * directions yet. */
void rules_add(struct draft *d, struct suggestion_policy *policy, const struct draft_permit *p,
	       size_t n);
/* Returns a name such as "allow-web". It ends in a hash if the workload's name does not fit, or if
 * a workload of another kind has it, too. */
const char *rules_policy_name(const struct draft *d, const struct draft_workload *w);

#endif
