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
	AGENT_STOPPED = 0,    /* a signal stopped the agent */
	AGENT_LOCKED = 1,     /* the run directory is in use: `err` has the other agent's pid */
	AGENT_BAD_OPTION = 2, /* `err` names the option */
};

/* Runs the agent until a signal arrives, and leaves the kernel's state as it is. Returns enum
 * agent_result, or -errno if the agent cannot run on this host. */
int agent_run(const struct opts *o, struct err *err);

#endif
