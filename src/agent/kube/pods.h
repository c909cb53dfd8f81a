/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_KUBE_PODS_H
#define AGENT_KUBE_PODS_H
/* Lists and watches all Pods for flow history. Unlike the watches for NetworkPolicies, this watch
 * includes Pods that have ended. The address of a short-lived pod may appear only in its last
 * status. */

#include "agent/kube/client.h"
#include "agent/source.h"

struct kube_pods;

/* `calls` is copied. Never returns NULL. */
struct kube_pods *kube_pods_new(const struct source_conf *conf, struct kube_client *client,
				const struct source_pods *calls);
/* These three functions accept NULL. Call kube_pods_free() before the client is freed. */
void kube_pods_free(struct kube_pods *p);
void kube_pods_up(struct kube_pods *p, size_t n_nodes);
void kube_pods_lost(struct kube_pods *p);

#endif
