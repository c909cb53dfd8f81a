/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_KUBE_CRD_H
#define AGENT_KUBE_CRD_H
/* Finds out in which API version the server serves ClusterNetworkPolicies. It reads the discovery
 * documents of the API group and of the group's versions, so the answer does not depend on the
 * agent's ClusterRole. It retries after a failure. */

#include "agent/kube/client.h"
#include "wire/kube/netpol_discovery.h"

#define KUBE_CRD_POLL_MS 60000

enum kube_crd_answer {
	KUBE_CRD_MISSING,
	KUBE_CRD_SERVED, /* served in an API version that Loden knows */
	/* Served only in unknown API versions. kube_crd.other_version names one of them. */
	KUBE_CRD_OTHER_VERSION,
	KUBE_CRD_FORBIDDEN, /* the agent may not read the discovery documents */
	KUBE_CRD_WEBHOOK,   /* kube_crd_ask_webhook() has updated kube_crd.webhook */
};

/* The caller sets the members before `other_version`. Those members are borrowed. */
struct kube_crd {
	struct loop *loop;
	struct kube_client *client;
	void (*answer)(void *arg, enum kube_crd_answer answer);
	void *arg;
	uint64_t max_wait_ms;

	char other_version[KUBE_NETPOL_DISCOVERY_VERSION_SIZE];
	/* The namespace of the CRD's conversion webhook; "" = none is known. */
	char webhook[KUBE_NETPOL_DISCOVERY_VERSION_SIZE];
	bool reads_crd; /* `request` is that of kube_crd_ask_webhook() */
	struct loop_watch *timer;
	struct kube_request *request;
	uint64_t wait_ms;
	/* The versions that are still to be requested, from last to first. If there are none, the
	 * group's document is requested. */
	struct kube_netpol_discovery_versions left;
	struct arena arena;
	char *body; /* the document that is being read, allocated from `arena` */
	size_t n_body, room;
};

/* Starts the discovery after `ms`. */
void kube_crd_ask(struct kube_crd *c, uint64_t ms);
/* Starts the discovery after a wait that is twice as long as the last one. The wait is at least 1
 * s, and at most `max_wait_ms`. */
void kube_crd_ask_later(struct kube_crd *c);
/* Reads the CRD itself, unless a request is running. It does not retry after a failure. */
void kube_crd_ask_webhook(struct kube_crd *c);
/* Stops the discovery. Call it before the Kubernetes client is freed. */
void kube_crd_fini(struct kube_crd *c);

#endif
