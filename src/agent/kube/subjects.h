/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_KUBE_SUBJECTS_H
#define AGENT_KUBE_SUBJECTS_H
/* Queries the API server whether a policy selects any pod. A watch would send all Pods of the
 * policy's namespace to each agent. */

#include "agent/kube/client.h"
#include "model/netpol/netpol.h"

#define KUBE_SUBJECTS_MAX 16 /* further policies are assumed to select pods */

/* All zero = nothing is known. */
struct kube_subjects {
	struct kube_subject {
		uint64_t key; /* a hash of the namespace and the selector */
		uint64_t asked_ms;
		struct kube_request *request;
		bool has_pods; /* by the last answer */
		bool has_item; /* in the answer under way */
	} v[KUBE_SUBJECTS_MAX];
};

/* To be called before the client is freed. */
void kube_subjects_fini(struct kube_subjects *s);
/* Returns 0 if the subject may select a pod, which is also assumed if the server fails or is slow.
 * Otherwise no selected pod is known so far, and it returns the time at which to call again. */
uint64_t kube_subjects_ask(struct kube_subjects *s, struct kube_client *client,
			   const struct netpol_subject *subject, uint64_t now_ms);

#endif
