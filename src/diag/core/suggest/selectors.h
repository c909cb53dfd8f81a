/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_SUGGEST_SELECTORS_H
#define DIAG_CORE_SUGGEST_SELECTORS_H
/* Finds a few stable labels that select a workload, and no other one of its namespace. */

#include "diag/core/suggest/draft.h"

/* Sets the workload's `selector` and `leader`, unless they are set. Each other workload whose pods
 * the selector always selects gets the same values. */
void selectors_choose(struct draft *d, struct draft_workload *w);
/* Warns about the other workloads whose pods the selector of this leader may select. */
void selectors_warn_of_twins(struct draft *d, struct draft_workload *w);
/* Calls selectors_warn_of_twins(). It also warns if the selector may stop matching, or may select
 * later workloads. */
void selectors_warn(struct draft *d, struct draft_workload *w);
/* Warns if a new policy with this selector may isolate pods that are not isolated now. */
void selectors_warn_of_isolation(struct draft *d, struct draft_workload *w,
				 enum netpol_direction at);

#endif
