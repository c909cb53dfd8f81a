/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CMD_TARGET_H
#define DIAG_CMD_TARGET_H
/* Chooses the machine and the agent that `loden doctor`, `why` and `bundle` examine. */

#include "agent/options/opts.h"
#include "model/kube.h"

/* Chooses the agent to examine, by --run-dir or --instance. In a pod of `kubectl debug`, it first
 * enters the node. The agent's directories and --probe-name are copied into `o` and into
 * agent_place (diag/os/node/agent.h), unless flags or environment variables give other values. */
void target_choose(struct opts *o);

/* Reads the flags, environment and PID of the running agent. Returns false if no agent process is
 * visible. The strings stay valid until the command exits. */
bool target_agent(struct opts *ret, char *const **ret_environment, int *ret_pid);

/* Queries the agent for the name of the node with this address. Returns `ret`, which is "" if the
 * name is not known. */
const char *target_name_node(const struct opts *o, const struct ip *ip, char ret[KUBE_NAME_SIZE]);

/* Prints the kubectl commands that run `loden ARGUMENTS` on this node in a privileged pod. */
void target_print_debug(const char *arguments);

#endif
