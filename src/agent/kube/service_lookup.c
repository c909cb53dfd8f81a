/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/kube/service_lookup.h"

#include <stdlib.h>

#include "wire/kube/service.h"

#define REUSED_MS_PER_NODE  20
/* How long the answer of a routine lookup is reused, for each node. All agents together then make
 * one such lookup a second. */
#define ROUTINE_MS_PER_NODE 1000

static void add_services_path(const struct service_query *query, struct text *path)
{
	char ip[IP_STRLEN];

	switch (query->id) {
	case SERVICE_API:
		text_add(path, "/api/v1/namespaces/default/services"
			       "?fieldSelector=metadata.name%%3Dkubernetes");
		break;
	case SERVICE_DNS:
		/* Find the DNS Service by its label. kubeadm, k3s, RKE2 and Kubespray use the same
		 * label, but different names. */
		text_add(path, "/api/v1/namespaces/" SERVICE_DNS_NAMESPACE "/services"
			       "?labelSelector=" SERVICE_DNS_LABEL "%%3D" SERVICE_DNS_APP);
		break;
	case SERVICE_SUSPECT:
		/* The field selector needs Kubernetes 1.31. The label selector excludes the
		 * Services that kube-proxy skips. */
		text_add(path,
			 "/api/v1/services?fieldSelector=spec.clusterIP%%3D%s"
			 "&labelSelector=%%21service.kubernetes.io%%2Fservice-proxy-name",
			 ip_format(&query->suspect.ip, ip));
		break;
	case SERVICE__COUNT:
		abort();
	}
	text_add(path, "&resourceVersion=0");
}

static void list(struct kube_service_lookup *l, struct kube_request_conf conf)
{
	conf.method = "GET";
	conf.accept = KUBE_ACCEPT;
	conf.arg = l;
	l->request = kube_client_send(l->client, &conf);
}

static void on_slice(void *arg, enum kube_read_type type, const struct kube_read *r,
		     const struct err *err)
{
	struct kube_service_lookup *l = arg;

	(void)err;
	if (type == KUBE_READ_ITEM)
		kube_service_decode_slice(r->bytes, &l->service);
}

static void on_slices_listed(void *arg, const struct kube_answer *answer)
{
	struct kube_service_lookup *l = arg;

	l->request = NULL;
	l->service.knows_endpoints = answer->ok;
	if (!answer->ok && answer->status.code != 403)
		l->service.state = SERVICE_UNANSWERED;
	l->fn(l->arg, &l->service);
}

static void on_service(void *arg, enum kube_read_type type, const struct kube_read *r,
		       const struct err *err)
{
	struct kube_service_lookup *l = arg;

	(void)err;
	if (type == KUBE_READ_ITEM && l->service.state != SERVICE_FOUND &&
	    kube_service_decode(r->bytes, &l->query, &l->service))
		l->service.state = SERVICE_FOUND;
}

static void on_services_listed(void *arg, const struct kube_answer *answer)
{
	struct kube_service_lookup *l = arg;
	char path[KUBE_PATH_SIZE];

	l->request = NULL;
	if (!answer->ok || !kube_client_is_up(l->client))
		l->service.state =
			answer->status.code == 403 ? SERVICE_FORBIDDEN : SERVICE_UNANSWERED;
	if (l->service.state != SERVICE_FOUND) {
		l->fn(l->arg, &l->service);
		return;
	}
	text_add(&TEXT(path),
		 "/apis/discovery.k8s.io/v1/namespaces/%s/endpointslices?resourceVersion=0"
		 "&labelSelector=kubernetes.io%%2Fservice-name%%3D%s",
		 l->service.namespace, l->service.name);
	list(l, (struct kube_request_conf){.path = path,
					   .whole = "EndpointSlice",
					   .item = on_slice,
					   .done = on_slices_listed});
}

void kube_service_lookup_start(struct kube_service_lookup *l, const struct service_query *query,
			       size_t n_nodes, uint64_t now_ms)
{
	const bool is_same = service_address_cmp(&query->suspect, &l->query.suspect) == 0;
	const uint64_t ms_per_node = query->is_routine ? ROUTINE_MS_PER_NODE : REUSED_MS_PER_NODE;
	const bool is_fresh = l->asked_ms && now_ms < l->asked_ms + n_nodes * ms_per_node;
	char path[KUBE_PATH_SIZE];

	if (l->request)
		return;
	if (!kube_client_is_up(l->client) || (is_fresh && !is_same)) {
		l->fn(l->arg, &(struct probed_service){.state = SERVICE_UNANSWERED});
		return;
	}
	if (is_fresh) {
		l->fn(l->arg, &l->service);
		return;
	}
	l->asked_ms = now_ms;
	l->service = (struct probed_service){.state = SERVICE_ABSENT};
	l->query = *query;
	add_services_path(query, &TEXT(path));
	list(l, (struct kube_request_conf){.path = path,
					   .whole = "Service",
					   .item = on_service,
					   .done = on_services_listed});
}

void kube_service_lookup_cancel(struct kube_service_lookup *l)
{
	kube_client_cancel(TAKE_PTR(l->request));
}
