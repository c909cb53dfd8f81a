/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_SUGGEST_SELECTORS_H
#define DIAG_CORE_SUGGEST_SELECTORS_H
/* Finds a few stable labels that select a workload, and no other one of its namespace. */

#include "diag/core/suggest/draft.h"

/* Sets `selector` and `leader` at the first call. All that it selects get them, too. */
void selectors_choose(struct draft *d, struct draft_workload *w);
/* Warns if the selector of this leader selects other workloads, too, or needs no label. */
void selectors_warn(struct draft *d, const struct draft_workload *w);

#endif
