/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_KUBE_POLICIES_H
#define AGENT_KUBE_POLICIES_H
/* Lists and watches the objects that NetworkPolicies need, and reports them by EVENT_NETPOL. A
 * refusal of one of these lists affects neither the connection nor the leases.
 *
 * Pods of other nodes have a watch for each namespace, or one for the cluster. Watches of single
 * namespaces run only until the cluster-wide list begins.
 *
 * After its first list, a cluster-wide watch leaves out the namespaces that are evicted, so that
 * their objects do not delay other namespaces. Each evicted namespace gets its own watch, a side
 * watch, until a cluster-wide list includes it again.
 *
 * After a lost connection each watch resumes, and a list confirms it a little later. */

#include "agent/kube/client.h"
#include "agent/source.h"

struct kube_policies;

/* The arguments are borrowed. `node` is read only when the client is up. Never returns NULL. */
struct kube_policies *kube_policies_new(const struct source_conf *conf, struct kube_client *client,
					const char *node);
/* Frees `p`, which may be NULL. Call it before the Kubernetes client is freed. */
void kube_policies_free(struct kube_policies *p);

/* Watches these objects from now on, and no others. May be called while an event is reported. */
void kube_policies_want(struct kube_policies *p, const struct netpol_watches *w);
void kube_policies_up(struct kube_policies *p);
void kube_policies_lost(struct kube_policies *p);
/* Lists everything again, because the resource versions are no longer valid. */
void kube_policies_restart(struct kube_policies *p);
void kube_policies_conditions(const struct kube_policies *p, struct conditions *ret);

/* Sets whether policies are enforced. If so, a forbidden list is retried more often, because pods
 * may wait for it. */
void kube_policies_set_enforced(struct kube_policies *p, bool enforced);

#endif
