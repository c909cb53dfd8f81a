/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_KUBE_SUBJECTS_H
#define AGENT_KUBE_SUBJECTS_H
/* Queries the API server whether a policy selects any pod. A watch would send all Pods of the
 * policy's namespace to each agent. */

#include "agent/kube/client.h"
#include "model/netpol/netpol.h"

/* The most policies that are tracked. Further policies are assumed to select pods. */
#define KUBE_SUBJECTS_MAX 16

/* A cache of the server's answers. A zeroed struct is an empty cache. */
struct kube_subjects {
	struct kube_subject {
		uint64_t key; /* a hash of the namespace and the selector */
		uint64_t asked_ms;
		struct kube_request *request;
		bool has_pods; /* the last answer contained a pod */
		bool has_item; /* the answer that is being read contains a pod */
	} v[KUBE_SUBJECTS_MAX];
};

/* Cancels the requests. Call it before the Kubernetes client is freed. */
void kube_subjects_fini(struct kube_subjects *s);
/* Returns 0 if the policy's selector `subject` may select a pod. That is also assumed if the server
 * fails or is slow. If no selected pod is known so far, returns the time at which to call again. */
uint64_t kube_subjects_ask(struct kube_subjects *s, struct kube_client *client,
			   const struct netpol_subject *subject, uint64_t now_ms);

#endif
