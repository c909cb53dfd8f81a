/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_CONTROL_PLAN_H
#define AGENT_CONTROL_PLAN_H
/* Prints the output of `loden plan`. */

#include <stdio.h>

#include "core/planner/step.h"
#include "os/kernel/ops.h"

/* Reads the kernel's state and prints the ops that `pl` would apply, but applies none.
 * reconcile_names() must have been called for `os` and `pl`. Returns the number of ops, or -1 if
 * the kernel's state cannot be read. */
int plan_print(struct os *os, struct planner *pl, FILE *out);

/* Prints the lines of `then` that `now` does not have. */
void plan_print_lines(const char *label, const char *now, const char *then, FILE *out);

#endif
