/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_AGENT_H
#define AGENT_AGENT_H
/* The agent: connects the lease source and the kernel with the planner, in one loop.
 *
 * It decides nothing itself. It passes events to the planner, and carries out the updates:
 *
 *	source, probes ──CONFIG, LIST…, LEASE…, OWN, HINTS, MEASURED…──▶ ┐
 *	kernel         ──NOTICE────────────────────────────────────────▶ ├─ step() ─▶ update
 *	timer          ──TIMER─────────────────────────────────────────▶ ┘
 *
 *	PLAN ─▶ kernel_apply ─▶ APPLIED		DUMP ─▶ kernel_dump ─▶ OBJECT…
 *	UPLINK ─▶ kernel_ifaces ─▶ UPLINK	PUBLISH, RELIST, REFERENCE_NODES ─▶ source
 *	STATUS ─▶ front (log, systemd)		wake_ms ─▶ timer
 */

#include "agent/options/opts.h"

enum agent_result {
	AGENT_STOPPED = 0,    /* by a signal */
	AGENT_LOCKED = 1,     /* another agent uses the run directory: `err` names it */
	AGENT_BAD_OPTION = 2, /* `err` names the option */
};

/* Runs until a signal stops it, and leaves the kernel's state as it is. Returns enum agent_result,
 * or -errno if the agent cannot run on this host. */
int agent_run(const struct opts *o, struct err *err);

#endif
