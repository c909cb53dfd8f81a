/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CLI_FLOW_INPUT_H
#define CLI_FLOW_INPUT_H
/* Reads flow history for commands. In each function, `c` selects the records, and the result is
 * allocated in the arena of `c`. Node names come from the API server. If the server does not
 * answer, nodes are shown by address, and a warning goes to standard error. */

#include <stdio.h>

#include "agent/options/opts.h"
#include "view/flow_query.h"

/* Reads the flow histories that the kubectl plugin has collected, up to the line "@end". For each
 * node, the input has a line "@node NAME", and then that node's output of `loden flows --export`.
 * Returns 0 or -errno. */
int flow_input_read(FILE *in, struct combine *c, struct flow_history *ret, struct err *err);
/* Reads this node's flow history from the local agent. Returns 0 or -errno. */
int flow_input_ask_agent(const struct opts *o, struct combine *c, struct flow_history *ret,
			 struct err *err);
/* Prints this node's flow history (wire/flow_lines.h). If `since_s`, a Unix time, is not 0, only
 * the entries seen since then and their workloads are printed. Returns 0 or -errno. */
int flow_input_export(const struct opts *o, uint32_t since_s, struct err *err);

#endif
