/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CLI_FLOWS_H
#define CLI_FLOWS_H
/* `loden flows` lists this node's connections with the verdicts of the cluster's policies. `loden
 * policy try` evaluates the connections against policies from files. */

int flows_main(int argc, char *argv[]);
int flows_policy_main(int argc, char *argv[]);

#endif
