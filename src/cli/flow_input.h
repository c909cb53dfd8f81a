/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CLI_FLOW_INPUT_H
#define CLI_FLOW_INPUT_H
/* Reads flow history for commands. The result is in `a`. `since_s` is a Unix time: what was last
 * seen earlier is left out. Nodes get their names from the API server; if it does not answer, they
 * keep their addresses, and a warning goes to standard error. */

#include <stdio.h>

#include "agent/options/opts.h"
#include "base/arena.h"
#include "model/flow_history.h"

#define FLOW_INPUT_OFF "off\n" /* `loden flows --export` prints this if there is no history */

/* The start of the period that --since=`text` means; 0 for NULL. 0 or -EINVAL. */
int flow_input_since(const char *text, uint32_t *ret_s, struct err *err);
/* Reads what the plugin has collected, up to the line "@end": for each node a line "@node NAME",
 * and then whatever `loden flows --export` has printed there. 0 or -errno. */
int flow_input_read(FILE *in, uint32_t since_s, struct arena *a, struct flow_history *ret,
		    struct err *err);
/* The same for this node alone. */
int flow_input_ask_agent(const struct opts *o, uint32_t since_s, struct arena *a,
			 struct flow_history *ret, struct err *err);
/* -ENODATA if no node has a history; `err` says why, and what to do. */
int flow_input_check(const struct flow_history *h, struct err *err);

#endif
