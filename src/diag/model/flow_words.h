/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_MODEL_FLOW_WORDS_H
#define DIAG_MODEL_FLOW_WORDS_H
/* Formats the parts of a flow history as text. The results are in the arena. */

#include "base/arena.h"
#include "model/flows/flow_history.h"

/* Returns a flow's source or target as text, such as "shop/web", "node/a" or "203.0.113.7". */
const char *flow_words_end(const struct flow_end *e, struct arena *a);
/* Returns a flow's port as text, such as "80/tcp", "icmp" or "many ports". */
const char *flow_words_port(const struct flow_record *r, struct arena *a);
/* Returns a sentence that describes a gap in the flow history. */
const char *flow_words_gap(const struct flow_gap *g, struct arena *a);

/* Compares two struct flow_record by source, target, port and verdict, for qsort(). */
int flow_words_compare(const void *a, const void *b);
/* Compares two ends. Workloads sort first, by namespace, name and kind. */
int flow_words_compare_ends(const struct flow_end *a, const struct flow_end *b);
int flow_words_compare_workloads(const struct workload *a, const struct workload *b);

#endif
