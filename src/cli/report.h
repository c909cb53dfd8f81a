/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CLI_REPORT_H
#define CLI_REPORT_H
/* `loden report-page [--cluster=NAME] [--namespace=NAME] [--since=TIME]`: what
 * `kubectl loden report` runs in one pod. It reads the parts of diag/wire/report/report_input.h, a
 * line "@flows", and the input of cli/flow_input.h. Exit code 2: there is no page. */

int report_main(int argc, char *argv[]);

#endif
