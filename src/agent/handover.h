/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_HANDOVER_H
#define AGENT_HANDOVER_H
/* When the agent stops, removes the tables that would drop packets once no agent maintains them.
 *
 * Policy rules, the WireGuard leak guard and the port guard normally outlive the agent, so that
 * they also protect the node during a restart. flannel does not maintain them. These tables are
 * removed if the lease source proves a rollback or an uninstall (agent/kube/successor.h). With
 * --vxlan-guard-stays=false the port guard is always removed.
 *
 * Interfaces and routes stay: pod traffic flows, and remains encrypted, until flannel takes over. A
 * rollback also replaces WireGuard's IPv6 routes by an unreachable one, and restores the CNI files
 * that the agent has replaced. */

#include "agent/cni/installer.h"
#include "agent/netpol/netpol.h"
#include "agent/source.h"
#include "os/kernel/ops.h"

struct handover {
	struct loop *loop;
	struct os *os; /* kernel_set_names() must have set the names of our tables */
	struct arena *arena;
	struct netpol_agent *netpol;
	struct cni_installer *cni;
	const struct source_ops *source_ops;
	struct source *source;
	struct cidr network6; /* the IPv6 pod network; unset = no IPv6 route is changed */
	bool guard_stays;
	enum successor successor; /* set by handover_run(): what runs after this agent */
};

/* Performs the handover, and logs failures. May run the loop for up to two seconds. */
void handover_run(struct handover *h);

#endif
