/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CNI_ADMIT_H
#define CNI_ADMIT_H
/* Waits until the agent enforces a new pod's NetworkPolicies. The runtime starts no container
 * before ADD has ended, so the pod is isolated from its first packet. */

#include "cni/call.h"

#define ADMIT_MS 5000

struct admit {
	const struct call *c;
	const struct flannel_env *env;
	char request[800]; /* the pending request to the agent; "" = none */
	uint64_t id;	   /* the pod's netpol_id(); 0 = the agent finds the Pod by its address */
	/* The node's network namespace, because a built-in delegate may end in the pod's. */
	int host_fd;
	int fd; /* the socket for the agent's response, or -errno */
};

/* Sends the admission request to the agent without waiting, so that the agent and the plugin work
 * in parallel. Call it when the node's end of the pod's veth is configured. `a` may be NULL. */
void admit_ask(struct admit *a, const char *link, const struct cni_result *result);

/* Waits until the agent allows the pod to start. Returns 0, or a negative number with c->error set.
 * A container that is not a Kubernetes pod needs no approval. In audit mode this only notifies the
 * agent, and neither waits nor fails. */
int admit_pod(struct call *c, const struct cni_result *result);

#endif
