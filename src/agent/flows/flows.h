/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_FLOWS_FLOWS_H
#define AGENT_FLOWS_FLOWS_H
/* Records flow history: reads the kernel's counters and conntrack in slices, watches Pods, and
 * saves the result (docs/design/flow-history.md). It exists only while flow history is on, and all
 * functions except flows_agent_new() accept NULL. */

#include <stdio.h>

#include "agent/source.h"

struct flows_agent;
struct netpol;

struct flows_agent_conf {
	struct loop *loop;
	const struct planner *planner;
	const struct netpol *netpol; /* flow history gets the memory that policies leave */
	const char *state_dir;
	const struct source_ops *source_ops; /* must have watch_pods() */
	struct source *source;
};

/* Starts recording, and loads the saved history. `conf` is copied, and what it points to is
 * borrowed. Never returns NULL. */
struct flows_agent *flows_agent_new(const struct flows_agent_conf *conf);
/* Saves the history, and frees `f`. Call it before the source is closed. */
void flows_agent_free(struct flows_agent *f);

/* Shrinks the history if policies need its memory. Call it after each event. */
void flows_agent_follow(struct flows_agent *f);
/* Records a packet that policies have dropped, or would have. */
void flows_agent_denied(struct flows_agent *f, const struct netpol_packet *packet, bool enforced);
/* Prints the lines of wire/flow_lines.h; for NULL, nothing. */
void flows_agent_export(struct flows_agent *f, FILE *out);
void flows_agent_conditions(const struct flows_agent *f, struct conditions *ret);

#endif
