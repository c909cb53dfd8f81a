/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CLI_SUGGEST_H
#define CLI_SUGGEST_H
/* `loden suggest-policies --namespace=NAME [--since=TIME] [--internet] [--ranges] [--json]`.
 * `kubectl loden policy suggest` runs this command in one pod. The command reads the input of
 * cli/flow_input.h, and queries the API server. Warnings also go to standard error. Exit code 2: no
 * policies could be suggested. */

int suggest_main(int argc, char *argv[]);
/* `loden allow-drops`, for `kubectl loden policy allow`. It takes the same input and flags as
 * `loden suggest-policies`, and also --from, --to and --port of `loden flows`. */
int suggest_allow_main(int argc, char *argv[]);

#endif
