/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_CNI_QUARANTINE_H
#define CORE_CNI_QUARANTINE_H
/* Builds the rules that isolate a pod which starts while no agent runs. The node may need that pod
 * to get an agent, as with a registry that holds the agent's image. So root on the node can open
 * TCP connections to the pod, and nothing else passes but ARP and neighbour discovery.
 *
 * The chains are in the agent's policy table on the bridge. The next agent does not want them, and
 * deletes them after it has applied the pod's own rules. */

#include "model/cni.h"
#include "model/firewall/nft.h"

/* How long pods wait for a missing agent before they start in quarantine. A rollout takes less. */
#define QUARANTINE_AFTER_MS 60000

/* This file in the run directory has the monotonic time in ms at which a pod first found no agent.
 * A starting agent deletes it. */
#define QUARANTINE_WAITING_NAME "pods-waiting"

/* The chains for one direction. Each pod adds a rule to `hook`, and all pods share `node`. */
struct quarantine {
	struct nft_chain hook, node;
};

/* Returns the chains for the packets to or from the pod behind the bridge port `link`. */
struct quarantine quarantine_chains(const char *link, const struct cni_result *pod, bool to_pod,
				    struct arena *a);

#endif
