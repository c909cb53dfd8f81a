/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_SUGGEST_SELECTORS_H
#define DIAG_CORE_SUGGEST_SELECTORS_H
/* Finds a few stable labels that select a workload, and no other workload of its namespace. */

#include "diag/core/suggest/draft.h"

/* Sets the workload's `selector` and `leader`, unless they are already set. If the selector selects
 * all pods of another workload, the other workload gets the same `selector` and `leader`. */
void selectors_choose(struct draft *d, struct draft_workload *w);
/* Warns if the selector of `w`, which must be a leader, may select pods of other workloads. */
void selectors_warn_of_twins(struct draft *d, struct draft_workload *w);
/* Warns if the workload's selector may stop matching, or may select future workloads. Includes the
 * warnings of selectors_warn_of_twins(). */
void selectors_warn(struct draft *d, struct draft_workload *w);
/* Warns if a new policy with the selector of `w` may isolate pods that are not isolated now. */
void selectors_warn_of_isolation(struct draft *d, struct draft_workload *w,
				 enum netpol_direction at);

#endif
