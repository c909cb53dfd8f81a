/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_SUGGEST_SCREEN_H
#define DIAG_CORE_SUGGEST_SCREEN_H
/* Decides which flow records get a rule in the suggested policies. */

#include "diag/core/suggest/draft.h"

/* Adds the permits for the flow records of the namespace, and notes about the records that get no
 * permit. */
void screen_records(struct draft *d, const struct flow_history *h);

/* Returns a copy of the records, sorted by source. A client on 127.0.0.1 is replaced by a node. */
const struct flow_record *screen_sorted_records(struct draft *d, const struct flow_history *h);

#endif
