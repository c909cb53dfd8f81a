/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_STATE_PROTECTION_FILE_H
#define AGENT_STATE_PROTECTION_FILE_H
/* Keeps the record of this node's protections (core/status/protections.h) up to date, and saves it
 * in <state-dir>/protections. */

#include "agent/options/opts.h"
#include "core/planner/step.h"
#include "core/status/protections.h"

#define PROTECTION_FILE_NAME "protections"

/* Reads the record. Call it before the policy modes are read, because that replaces the saved
 * modes. */
struct protections protection_file_load(const struct opts *o, uint64_t now_ms);
/* Updates the record from the planner's settings. Saves and logs a change, and returns whether the
 * status has changed. */
bool protection_file_follow(struct protections *p, const struct opts *o, struct planner *pl,
			    uint64_t now_ms);

#endif
