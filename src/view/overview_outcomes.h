/* SPDX-License-Identifier: Apache-2.0 */
#ifndef VIEW_OVERVIEW_OUTCOMES_H
#define VIEW_OVERVIEW_OUTCOMES_H
/* Sums up the outcomes of all Linux nodes. An outcome that an agent has not reported counts as
 * unknown. */

#include "view/overview.h"

size_t overview_outcomes_count(const struct overview *o, enum outcome_id id,
			       enum outcome_state state);
/* Appends to the overview's first line the outcomes that are unknown on nodes with pods, and the
 * command that can check them. */
void overview_outcomes_add_unknown(const struct overview *o, struct text *t);
/* Writes a line for each outcome, unless no agent has reported any. */
void overview_outcomes_add_table(const struct overview *o, struct text *t);
/* Returns false if all nodes omit the outcome. */
bool overview_outcomes_is_listed(const struct overview *o, enum outcome_id id);

#endif
