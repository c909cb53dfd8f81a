/* SPDX-License-Identifier: Apache-2.0 */
#ifndef VIEW_REPORT_INPUT_H
#define VIEW_REPORT_INPUT_H
/* The nodes that were queried for the cluster report, and the paths between them. */

#include "base/err.h"
#include "model/reach.h"
#include "view/overview.h"

#define LIMIT_REPORT_NODES 100 /* the most nodes that a report queries */

/* The path from one node to another. With dual-stack, the struct holds the worse of the IPv4 and
 * IPv6 results. */
struct report_path {
	bool probed;
	enum reach_state state;
	uint32_t took_us; /* the probe's round-trip time; 0 = not known */
	const char *why;
};

struct report_input {
	struct overview nodes;
	struct report_path (*paths)[LIMIT_REPORT_NODES]; /* [from][to], in the order of `nodes` */
	size_t n_cluster;				 /* number of Linux nodes, queried or not */
};

/* Keeps a node's output of `loden status --json` and of `loden nodes --json`. If the first command
 * has failed, `status` may be its error message. */
void report_input_add(struct node_records *all, const char *name, const char *status,
		      const char *peers);
/* Reads the nodes' output in the format that the kubectl plugin of 0.4.0 sends. Modifies `text`.
 * Each tag begins a part:
 *
 *	@cluster	"NAME ADDRESS ADDRESS6" for each node, as `loden cluster order` prints it
 *	@status NAME	the output of `loden status --json` there, or why there is none
 *	@nodes NAME	the same of `loden nodes --json` */
void report_input_read(char *text, struct node_records *all);
/* Selects the nodes that were queried. Returns 0, -E2BIG if there are more than LIMIT_REPORT_NODES,
 * or -EINVAL if there are none. */
int report_input_select(const struct overview *all, struct arena *a, struct report_input *ret,
			struct err *err);

#endif
