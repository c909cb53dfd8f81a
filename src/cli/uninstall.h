/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CLI_UNINSTALL_H
#define CLI_UNINSTALL_H
/* `loden uninstall`: removes everything that the agent has set up on this node.
 *
 * The command uses the same dump, diff and apply as the agent, with an empty desired state.
 * core/reconcile/adopt.h lists what may be deleted. Then the command removes the agent's files. It
 * refuses to work while an agent runs, and is safe to repeat.
 *
 * Our objects are found by their marks: links by their alias; addresses, neighbours, FDB entries
 * and routes through these links; firewall rules by the name of our table and by our comment; CNI
 * plugins, with --cni, by the mark in their program. */

int uninstall_main(int argc, char *argv[]);

#endif
