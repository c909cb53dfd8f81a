/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CLI_DENIERS_H
#define CLI_DENIERS_H
/* Finds the policies that currently deny the dropped flows in a flow history
 * (core/flows/replay.h). */

#include "agent/options/opts.h"
#include "base/arena.h"
#include "model/flows/flow_history.h"

/* Stores the policy names in the records, allocated from `a`. Does nothing if the NetworkPolicy
 * mode is off. Returns 0 or -errno. */
int deniers_name(struct flow_history *h, struct opts *o, struct arena *a, struct err *err);
/* `loden cluster deniers`: reads dropped records (cli/flow_input.h), and prints a line for each:
 * the policies, FLOW_QUERY_ALLOWED, or nothing if it is not judged. Returns the exit code. */
int deniers_main(struct opts *o);

#endif
