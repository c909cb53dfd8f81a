/* SPDX-License-Identifier: Apache-2.0 */
#ifndef KUBECTL_EXPORTS_H
#define KUBECTL_EXPORTS_H
/* Collects the flow history of all nodes. */

#include "kubectl/targets.h"
#include "view/flow_query.h"

typedef void exports_node_fn(void *arg, const char *node, const char *lines);

/* Calls `on_node` with each target's export (wire/flow_lines.h), in order. A target that already
 * has a result is not queried again. `flags`, if set, has a --since flag or NULL for each target. A
 * target fails if its export is incomplete, or if its history is off while another target's is
 * on. */
void exports_read(struct session *s, struct targets *t, const char *const flags[],
		  exports_node_fn *on_node, void *arg);
/* An exports_node_fn whose `arg` is a struct combine. */
void exports_combine(void *combine, const char *node, const char *lines);

/* Reads the flags of the command as a query. Its texts are in the session's lasting arena. */
int exports_parse_query(struct session *s, struct flow_query *ret);
/* Replaces node addresses in a history with node names. If the Nodes are unknown, it warns once
 * that they are shown by address. */
void exports_name_nodes(struct session *s, struct census *census, struct flow_history *h);

/* For --watch: the entries that a node has exported so far and that match the query, and their
 * workloads. The limits of core/flows/combine.h bound its size. All zero = empty. */
struct exports_cache {
	struct map workloads, entries;
	struct arena a;
};

void exports_cache_fini(struct exports_cache *cache);
/* Updates the cache with the newer lines, and adds all of it to the current node of `c`. */
void exports_cache_combine(struct exports_cache *cache, const char *lines, struct combine *c);

#endif
