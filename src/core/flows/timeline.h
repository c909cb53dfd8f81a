/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_FLOWS_TIMELINE_H
#define CORE_FLOWS_TIMELINE_H
/* Keeps a ledger's records when the wall clock jumps. A jump forward looks like a time in which the
 * node was off: it is a gap FLOW_GAP_NOT_RUNNING, and records do not age during such a gap. */

#include "core/flows/ledger.h"

#define TIMELINE_DOUBT_S 86400 /* a backward jump of the clock is ignored for this long */

/* Returns the time for new records. `elapsed_s` is the monotonic time since the ledger's `to_s`.
 * When it accepts a backward jump of the clock, it lowers all later times in the ledger. */
uint32_t timeline_follow(struct ledger *l, uint32_t wall_s, uint32_t elapsed_s);
/* Returns the time before which records have expired. A merged gap includes both downtime and
 * recorded time. Its downtime is assumed to come last, so that no record expires early. */
uint32_t timeline_oldest_s(const struct ledger *l, uint32_t retention_s);

#endif
