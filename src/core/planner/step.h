/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_PLANNER_STEP_H
#define CORE_PLANNER_STEP_H
/* The planner's entry point, and the updates that it returns. core/planner/event.h has its input.
 *
 * step(planner, event) → update is a pure function: it opens nothing, reads no clock, and keeps its
 * memory in the planner's arenas. The agent (agent/reconcile.c) turns what happens into events, and
 * updates into actions. Tests do the same with text (tests/quick/trace) and with a simulated kernel
 * (tests/quick/model).
 *
 * The reconcile pass:
 *
 *	lease events ─▶ want ──────────────┐
 *	NOTICE, TIMER ─▶ UPDATE_DUMP ─▶ DUMP_BEGIN, OBJECT…, DUMP_END
 *	                                   ├─▶ no difference: verified, ready
 *	                                   └─▶ UPDATE_PLAN ─▶ APPLIED ─▶ UPDATE_DUMP (verify) …
 *
 * A notice only triggers a dump, and names the process behind a change. The planner takes the
 * kernel's state only from dumps.
 */

#include "core/planner/conf.h"
#include "core/planner/event.h"
#include "core/planner/questions.h"
#include "model/command.h"

enum {
	UPDATE_PLAN = 1 << 0,	 /* apply `plan`, then send EVENT_APPLIED */
	UPDATE_DUMP = 1 << 1,	 /* list `dump_kinds`, as DUMP_BEGIN, OBJECT… and DUMP_END */
	UPDATE_PUBLISH = 1 << 2, /* acquire our lease, or update it: planner_claim() */
	UPDATE_RELIST = 1 << 3,	 /* ask the source for a complete list */
	UPDATE_UPLINK = 1 << 4,	 /* read the host's interfaces, then send EVENT_UPLINK */
	UPDATE_STATUS = 1 << 5,	 /* `ready` or `problem` of the status may have changed */
	UPDATE_REFERENCE_NODES =
		1 << 6,		 /* ask the source which of planner_reference_nodes() are Ready */
	UPDATE_COMMAND = 1 << 7, /* run `command`, then send EVENT_COMMAND */
	UPDATE_UNBIND = 1 << 8,	 /* see core/want/carry.h; then send EVENT_UNBOUND */
	UPDATE_SAVE = 1 << 9,	 /* write the saved state now, and publish only after that */
};

struct update {
	unsigned flags;
	struct plan plan; /* borrowed; a long plan comes in slices, one after each APPLIED */
	unsigned dump_kinds;
	uint64_t wake_ms; /* when to send EVENT_TIMER; UINT64_MAX = never. Always set */
	const struct command *command; /* borrowed until EVENT_COMMAND */
	const struct change_ask *asks; /* echo requests to send; borrowed */
	size_t n_asks;
	/* Probe again: peers have moved or are down, so the losses may be outdated. */
	bool remeasure;
	/* What this plan repairs, and who changed it, for the log; NULL = it repairs nothing. */
	const struct repair *repair;
	/* Why the saved state is dropped in this step, for the log; NULL = it is not. */
	const char *dropped;
	/* The saved state's lease, if that state is dropped as another cluster's; else NULL. */
	const struct lease *other_store;
};

/* Creates a planner, and never returns NULL. planner_free() accepts NULL. */
struct planner *planner_new(const struct planner_conf *conf);
void planner_free(struct planner *pl);

/* Learns from `ev` and decides what to do. `ret` points to memory that is valid until the next
 * step().
 *
 * After UPDATE_DUMP or UPDATE_PLAN other events may come before the answer. There is never a second
 * dump or plan at the same time. */
void step(struct planner *pl, const struct event *ev, struct update *ret);

#endif
