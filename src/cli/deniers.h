/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CLI_DENIERS_H
#define CLI_DENIERS_H
/* Finds the policies that currently deny the dropped flows in a flow history
 * (core/flows/replay.h). */

#include "agent/options/opts.h"
#include "base/arena.h"
#include "model/flows/flow_history.h"

/* Stores in each dropped record of `h` the names of the policies that deny its flow. The names are
 * allocated from `a`. Does nothing if the NetworkPolicy mode is off. Returns 0 or -errno. */
int deniers_name(struct flow_history *h, struct opts *o, struct arena *a, struct err *err);
/* `loden cluster deniers`: reads records of dropped flows (cli/flow_input.h), and prints a line for
 * each. The line has the denying policies, or FLOW_QUERY_ALLOWED. It is empty if the flow was not
 * evaluated. Returns the exit code. */
int deniers_main(struct opts *o);

#endif
