/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_KUBE_CRD_H
#define AGENT_KUBE_CRD_H
/* Finds out whether the API server has the group of a custom resource. Every account may ask that,
 * so the answer does not depend on the agent's ClusterRole. While the group is missing, it asks
 * again from time to time. */

#include "agent/kube/client.h"

#define KUBE_CRD_POLL_MS 60000

/* The caller sets the members before `timer`. They are borrowed. */
struct kube_crd {
	struct loop *loop;
	struct kube_client *client;
	const char *path; /* "/apis/GROUP" */
	/* False: the answer was 404. True: any other one. */
	void (*answer)(void *arg, bool may_exist);
	void *arg;
	uint64_t max_wait_ms;

	struct loop_watch *timer;
	struct kube_request *request;
	uint64_t wait_ms;
};

/* Asks after `ms`. After each 404 it asks again; the waits double up to `max_wait_ms`. */
void kube_crd_ask(struct kube_crd *c, uint64_t ms);
/* The same, with the next wait. */
void kube_crd_ask_later(struct kube_crd *c);
/* To be called before the client is freed. */
void kube_crd_fini(struct kube_crd *c);

#endif
