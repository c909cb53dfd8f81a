/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CLI_REPORT_H
#define CLI_REPORT_H
/* The commands that `kubectl loden report` runs in agent pods. Each function returns the exit
 * code. */

#include "agent/options/opts.h"

/* `loden cluster records`: prints the JSON of `status` and of `nodes`, and the flow history, after
 * the lines "@status", "@nodes" and "@flows". */
int report_records(const struct opts *o);

/* `loden report-page [--cluster=NAME] [--namespace=NAME] [--since=TIME]`, for the kubectl plugin of
 * release 0.4.0. Standard input has the parts of view/report_input.h, a line "@flows", and the
 * input of cli/flow_input.h. Exit code 2 means that no page could be written. */
int report_main(int argc, char *argv[]);

#endif
