/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_KUBE_OWN_PODS_H
#define AGENT_KUBE_OWN_PODS_H
/* Watches the Pods of this node, and keeps source_conf.own_pods current. */

#include "agent/kube/client.h"
#include "agent/kube/own_node.h"
#include "agent/source.h"

struct kube_own_pods;

/* Returns NULL if the agent needs no Pods; the other functions accept NULL. `node` is told about
 * each change of the Pods. The arguments are borrowed. */
struct kube_own_pods *kube_own_pods_new(const struct source_conf *conf, struct kube_client *client,
					struct own_node *node);
/* Frees `p`. Call it before the Kubernetes client is freed. */
void kube_own_pods_free(struct kube_own_pods *p);

void kube_own_pods_up(struct kube_own_pods *p, const char *node);
/* Records our Node's current state. */
void kube_own_pods_set_node(struct kube_own_pods *p, const struct kube_node *node);
void kube_own_pods_lost(struct kube_own_pods *p);

#endif
