/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CLI_SUMMARY_H
#define CLI_SUMMARY_H
/* `loden cluster overview` and `loden cluster order` (cli/cluster.h). Both return the exit code. */

#include "agent/options/opts.h"

int summary_status(const struct opts *o, int argc, char *argv[]);
int summary_order(const struct opts *o);

#endif
