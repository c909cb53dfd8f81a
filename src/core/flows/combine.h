/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_FLOWS_COMBINE_H
#define CORE_FLOWS_COMBINE_H
/* Combines the exported histories of nodes, so that each connection counts once. For each node
 * call combine_node(), and then combine_line() for its lines. */

#include "base/arena.h"
#include "core/flows/view.h"
#include "core/flows/workloads.h"

#define LIMIT_COMBINED_ENTRIES 100000

struct combined_node;

/* The caller sets `a` and the four members after it. Records that these members exclude do not
 * count towards any limit. */
struct combine {
	struct arena *a;
	/* Entries and gaps that ended before this Unix time are left out. */
	uint32_t since_s;
	const struct view_filter *filter; /* NULL = all records */
	/* In addition to what the filter selects, keep what suggested policies depend on: all
	 * workloads with pods, and the unanswered entries, which reveal a scan. */
	bool keeps_context;
	/* Do not merge running pods into apps, so that policies can be evaluated for each pod. */
	bool keeps_pods;

	struct workloads of_node; /* all workloads that the current node has listed */
	struct workloads workloads;
	struct map entries;
	struct combined_node *nodes;
	size_t n_nodes, room_nodes, room_gaps;
	struct flow_history result;
	bool is_full; /* entries were left out */
};

void combine_node(struct combine *c, const char *name);
/* Records the current node's answer that flow history is off. */
void combine_off(struct combine *c);
void combine_line(struct combine *c, const struct flow_line *line);
/* Adds an entry of the current node. Returns false if `since_s` or the filter excludes it. */
bool combine_entry(struct combine *c, const struct flow_entry *e);
/* Returns the combined history, which is allocated in `a`, and frees all other memory. A source or
 * destination that is a node has only its address, and no name yet. */
struct flow_history combine_finish(struct combine *c);

#endif
