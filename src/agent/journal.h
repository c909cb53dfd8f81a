/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_JOURNAL_H
#define AGENT_JOURNAL_H
/* Logs plans. A plan can have thousands of operations, and comes in slices. So the log gets only
 * one line for each finished plan, the first failures of each slice, and one line for each repair,
 * with the process that caused the repair, if known. Single ops are logged only with --v=1. */

#include "model/health/status.h"
#include "model/plan.h"

struct journal {
	struct culprit who;	      /* the process that caused the last repair */
	size_t n_restored, n_removed; /* numbers of restored and removed host ports */
	uint16_t removed_port;	      /* the first removed host port */
	bool verbose;
	size_t n_ops;	       /* the number of operations in the current plan; 0 = no plan */
	size_t n_repairs;      /* how many operations of the current plan are repairs */
	char first[OP_STRLEN]; /* the first operation of the current plan, as text */
};

/* Logs a repair. Call it when the plan that contains the repair begins. */
void journal_repair(struct journal *j, const struct repair *r);
/* Counts the ops of a slice, and logs them with --v=1. Call it before the slice is applied. */
void journal_slice(struct journal *j, const struct plan *slice, const struct devmap *devs);
void journal_failures(const struct plan *slice, const struct devmap *devs,
		      const struct op_failure *failures, size_t n);
/* Logs the summary of the finished plan. A plan that has only repairs gets no summary. */
void journal_end(struct journal *j);

#endif
