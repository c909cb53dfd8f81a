/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_KUBE_SERVICE_LOOKUP_H
#define AGENT_KUBE_SERVICE_LOOKUP_H
/* Lists one of the Services of model/service.h, and then its EndpointSlices. */

#include "agent/kube/client.h"
#include "agent/source.h"

/* The caller sets the members before "Private". */
struct kube_service_lookup {
	struct kube_client *client;
	source_service_fn *fn;
	void *arg;
	/* Private. */
	struct kube_request *request;
	struct service_query query;
	struct probed_service service;
	uint64_t asked_ms; /* when `service` was requested; 0 = never */
};

/* Looks up a Service, and calls `fn` once, perhaps before it returns. Does nothing if a lookup is
 * under way. The answer is reused for a time that grows with the cluster, because one outage makes
 * all agents send this request. */
void kube_service_lookup_start(struct kube_service_lookup *l, const struct service_query *query,
			       size_t n_nodes, uint64_t now_ms);
void kube_service_lookup_cancel(struct kube_service_lookup *l);

#endif
