/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_KUBE_AGENTLESS_H
#define AGENT_KUBE_AGENTLESS_H
/* The set of Nodes on which neither Loden nor flannel has ever published a lease. Most clusters
 * have none. A zeroed struct is an empty set. */

#include "base/text.h"
#include "model/health/condition.h"

#define LIMIT_KUBE_AGENTLESS 8192 /* further Nodes are not counted */

struct kube_agentless {
	struct kube_agentless_node {
		uint64_t id; /* kube_uid_id() */
		char *name;  /* owned */
	} *v;

	size_t n;
};

/* Adds a Node to the set. If `name` is NULL, removes the Node, which has an agent now, or is gone.
 * O(n). */
void kube_agentless_put(struct kube_agentless *t, uint64_t id, const char *name);
/* Forgets all Nodes, and frees the memory. */
void kube_agentless_clear(struct kube_agentless *t);
/* Adds one condition if there are Nodes without an agent. */
void kube_agentless_report(const struct kube_agentless *t, struct conditions *ret);

#endif
