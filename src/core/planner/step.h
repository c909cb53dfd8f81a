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
	UPDATE_PLAN = 1 << 0, /* apply `plan`, then send EVENT_APPLIED */
	/* Dump the objects of `dump_kinds`. Send them as EVENT_DUMP_BEGIN, one EVENT_OBJECT each,
	 * and EVENT_DUMP_END. */
	UPDATE_DUMP = 1 << 1,
	UPDATE_PUBLISH = 1 << 2, /* acquire or update our lease with planner_claim() */
	UPDATE_RELIST = 1 << 3,	 /* request a complete list of leases from the lease source */
	UPDATE_UPLINK = 1 << 4,	 /* read the host's interfaces, then send EVENT_UPLINK */
	UPDATE_STATUS = 1 << 5,	 /* `ready` or `problem` of the status may have changed */
	UPDATE_REFERENCE_NODES = 1 << 6, /* query the readiness of planner_reference_nodes() */
	UPDATE_COMMAND = 1 << 7,	 /* run `command`, then send EVENT_COMMAND */
	/* Recreate the older conntrack entries without an interface (core/want/carry.h), then send
	 * EVENT_UNBOUND. */
	UPDATE_UNBIND = 1 << 8,
	UPDATE_SAVE = 1 << 9, /* write the saved state now, before publishing anything */
};

struct update {
	unsigned flags;
	/* The planner owns the ops. A long plan comes in slices: the next one follows each
	 * EVENT_APPLIED. */
	struct plan plan;
	unsigned dump_kinds;
	/* When to send EVENT_TIMER; UINT64_MAX = never. Every update sets this field. */
	uint64_t wake_ms;
	const struct command *command; /* owned by the planner; valid until EVENT_COMMAND */
	const struct change_ask *asks; /* echo requests to send; owned by the planner */
	size_t n_asks;
	/* The peers must be probed again. Some have changed their path or are down, so the measured
	 * losses may be outdated. */
	bool remeasure;
	/* For the log: the object that `plan` repairs, and the process that had changed it. NULL =
	 * the plan repairs nothing. */
	const struct repair *repair;
	/* For the log: why this step has dropped the saved state. NULL = it has not dropped the
	 * state. */
	const char *dropped;
	/* This node's lease in the saved state, if this step has dropped that state because it
	 * belongs to another cluster. Otherwise NULL. */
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
