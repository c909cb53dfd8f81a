/* SPDX-License-Identifier: Apache-2.0 */
#ifndef VIEW_REPORT_INPUT_H
#define VIEW_REPORT_INPUT_H
/* The nodes that were queried for the cluster report, and the paths between them. */

#include "base/err.h"
#include "model/reach.h"
#include "view/overview.h"

#define LIMIT_REPORT_NODES 100 /* queried nodes */

/* The path from one node to another. With dual-stack, it has the result of the worse family. */
struct report_path {
	bool probed;
	enum reach_state state;
	uint32_t took_us; /* 0 = not known */
	const char *why;
};

struct report_input {
	struct overview nodes;
	struct report_path (*paths)[LIMIT_REPORT_NODES]; /* [from][to], in the order of `nodes` */
	size_t n_cluster;				 /* all Linux nodes, queried or not */
};

/* Keeps a node's output of `loden status --json` and of `loden nodes --json`. If the first command
 * has failed, `status` may be its error message. */
void report_input_add(struct node_records *all, const char *name, const char *status,
		      const char *peers);
/* Reads the same data as the plugin of 0.4.0 sends it, and modifies `text`. Each tag begins a part:
 *
 *	@cluster	"NAME ADDRESS ADDRESS6" for each node, as `loden cluster order` prints it
 *	@status NAME	the output of `loden status --json` there, or why there is none
 *	@nodes NAME	the same of `loden nodes --json` */
void report_input_read(char *text, struct node_records *all);
/* Selects the nodes that were queried. Returns 0, -E2BIG, or -EINVAL if there are none. */
int report_input_select(const struct overview *all, struct arena *a, struct report_input *ret,
			struct err *err);

#endif
