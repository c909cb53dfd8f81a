/* SPDX-License-Identifier: Apache-2.0 */
#ifndef KUBECTL_EXPORTS_H
#define KUBECTL_EXPORTS_H
/* Collects the flow history of all nodes. */

#include "kubectl/targets.h"
#include "view/flow_query.h"

typedef void exports_node_fn(void *arg, const char *node, const char *lines);

/* Calls `on_node` with each target's exported flow history (wire/flow_lines.h), in order. A target
 * that already has a result is not queried again. `flags`, if set, has a --since flag or NULL for
 * each target. A target fails if its export is incomplete. A target whose history is off fails only
 * if another target has a history. */
void exports_read(struct session *s, struct targets *t, const char *const flags[],
		  exports_node_fn *on_node, void *arg);
/* Adds a node's export to the struct combine at `combine`. Use this as an exports_node_fn. */
void exports_combine(void *combine, const char *node, const char *lines);

/* Parses the command's flags into a flow query. The query's strings are allocated in s->lasting. */
int exports_parse_query(struct session *s, struct flow_query *ret);
/* Replaces node addresses in a history with node names. If the Nodes are unknown, warns once that
 * nodes are shown by address. */
void exports_name_nodes(struct session *s, struct census *census, struct flow_history *h);

/* The cache of one node for --watch. It holds the exported entries that match the query, and their
 * workloads. The limits of core/flows/combine.h bound its size. A zeroed struct is empty. */
struct exports_cache {
	struct map workloads, entries;
	struct arena a;
};

void exports_cache_fini(struct exports_cache *cache);
/* Updates the cache with the newer `lines`, and adds the whole cache to the current node of `c`. */
void exports_cache_combine(struct exports_cache *cache, const char *lines, struct combine *c);

#endif
