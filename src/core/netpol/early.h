/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_NETPOL_EARLY_H
#define CORE_NETPOL_EARLY_H
/* Tells other nodes the address of a new pod before kubelet does. kubelet writes a Pod's status
 * only after its containers have started, and a Job would find its database closed until then.
 *
 * All agents watch the Nodes already, and tenants cannot write them. So the address goes into an
 * annotation of the Node, if an ingress rule selects the pod, or if other nodes may take it for
 * an earlier pod. An entry is not removed by a write of
 * its own, because it counts only for a Pod that has no address yet.
 */

#include "core/netpol/store.h"

#define EARLY_MAX 24 /* pods whose status is still to come; then the oldest goes */

/* All zero = none. */
struct early {
	struct arena arena;
	uint64_t ids[EARLY_MAX];
	size_t n;
	char *text; /* for the annotation (model/netpol.h); NULL = there never was one */
};

/* The pod has got its addresses. `reused`: another pod has had them lately. */
void early_add(struct early *e, const struct store *s, uint64_t id, bool reused);
/* For each item from the API server. */
void early_see(struct early *e, const struct netpol_item *item);
/* Does another node's word count for this pod? NULL is fine. */
bool early_is_news(const struct netpol_item *pod);

#endif
