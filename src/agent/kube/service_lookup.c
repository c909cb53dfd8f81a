/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/kube/service_lookup.h"

#include "wire/kube/service.h"

#define REUSED_MS_PER_NODE 20

/* The label is the same with kubeadm, k3s, RKE2 and Kubespray, and the name is not. */
static const struct {
	const char *namespace, *selector;
} places[SERVICE__COUNT] = {
	[SERVICE_API] = {"default", "fieldSelector=metadata.name%3Dkubernetes"},
	[SERVICE_DNS] = {SERVICE_DNS_NAMESPACE, "labelSelector=k8s-app%3Dkube-dns"},
};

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
	if (type == KUBE_READ_NODE)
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
	if (type != KUBE_READ_NODE || l->service.state == SERVICE_FOUND ||
	    !kube_is_name(r->node.name) || !kube_service_decode(r->bytes, l->id, &l->service))
		return;
	l->service.state = SERVICE_FOUND;
	text_copy(l->name, sizeof(l->name), r->node.name);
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
		 places[l->id].namespace, l->name);
	list(l, (struct kube_request_conf){.path = path,
					   .whole = "EndpointSlice",
					   .item = on_slice,
					   .done = on_slices_listed});
}

void kube_service_lookup_start(struct kube_service_lookup *l, size_t n_nodes, uint64_t now_ms)
{
	char path[KUBE_PATH_SIZE];

	if (l->request)
		return;
	if (!kube_client_is_up(l->client)) {
		l->fn(l->arg, &(struct probed_service){.state = SERVICE_UNANSWERED});
		return;
	}
	if (now_ms < l->expires_ms) {
		l->fn(l->arg, &l->service);
		return;
	}
	l->expires_ms = now_ms + (uint64_t)n_nodes * REUSED_MS_PER_NODE;
	l->service = (struct probed_service){.state = SERVICE_ABSENT};
	text_add(&TEXT(path), "/api/v1/namespaces/%s/services?resourceVersion=0&%s",
		 places[l->id].namespace, places[l->id].selector);
	list(l, (struct kube_request_conf){.path = path,
					   .whole = "Service",
					   .item = on_service,
					   .done = on_services_listed});
}

void kube_service_lookup_cancel(struct kube_service_lookup *l)
{
	kube_client_cancel(TAKE_PTR(l->request));
}
