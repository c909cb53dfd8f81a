/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CMD_TARGET_H
#define DIAG_CMD_TARGET_H
/* Where `loden doctor`, `why` and `bundle` look: at which machine, and at which of its agents. */

#include "agent/options/opts.h"
#include "model/kube.h"

/* Enters the node, if this is a pod of `kubectl debug`. Then chooses the agent by --run-dir or
 * --instance. Its directories and its --probe-name count unless flags or variables name others; `o`
 * gets them, and so does diag/os/node/agent.h. */
void target_choose(struct opts *o);

/* The flags and variables of the agent that runs; false = it does not run, or is not seen. Its
 * texts live as long as the command. */
bool target_agent(struct opts *ret, char *const **ret_environment, int *ret_pid);

/* Asks the agent for the name of the node with this address; "" = not known. Returns `ret`. */
const char *target_name_node(const struct opts *o, const struct ip *ip, char ret[KUBE_NAME_SIZE]);

/* Prints, for the shell of somebody who has kubectl, how to run `loden ARGUMENTS` on this node with
 * all rights. */
void target_print_debug(const char *arguments);

#endif
