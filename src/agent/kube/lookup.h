/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_KUBE_LOOKUP_H
#define AGENT_KUBE_LOOKUP_H
/* Finds the name of a pod that is not watched, by its address. The name is only displayed, and no
 * verdict depends on it. Requests are rate-limited and sent one at a time. Answers are cached. */

#include "agent/kube/client.h"

struct kube_lookup;

/* The arguments are borrowed. Never returns NULL. */
struct kube_lookup *kube_lookup_new(struct loop *loop, struct kube_client *client);
/* Frees `l`. Call it before the Kubernetes client is freed. */
void kube_lookup_free(struct kube_lookup *l);

/* Returns the name of the pod with this address, such as "shop/web", borrowed until the next call.
 * Returns "" if the pod is unknown, and NULL while the lookup is under way. `node` names the Node
 * whose podCIDR has the address; "" = unknown. */
const char *kube_lookup_pod(struct kube_lookup *l, const struct ip *ip, const char *node,
			    size_t n_nodes);

#endif
