/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CLI_FLOW_INPUT_H
#define CLI_FLOW_INPUT_H
/* Reads flow history for commands. `c` selects the records, and the result is in its arena. Nodes
 * get their names from the API server. If it does not answer, they keep their addresses, and a
 * warning goes to standard error. */

#include <stdio.h>

#include "agent/options/opts.h"
#include "view/flow_query.h"

/* Reads what the plugin has collected, up to the line "@end": for each node a line "@node NAME",
 * and then whatever `loden flows --export` has printed there. 0 or -errno. */
int flow_input_read(FILE *in, struct combine *c, struct flow_history *ret, struct err *err);
/* Reads this node's history from its agent. Returns 0 or -errno. */
int flow_input_ask_agent(const struct opts *o, struct combine *c, struct flow_history *ret,
			 struct err *err);
/* Prints this node's history (wire/flow_lines.h). With `since_s`, a Unix time, only the entries
 * that were seen since then, and their workloads. 0 or -errno. */
int flow_input_export(const struct opts *o, uint32_t since_s, struct err *err);

#endif
