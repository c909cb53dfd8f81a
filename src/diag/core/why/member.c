/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/core/why/member.h"

#include <string.h>

#include "diag/core/why/lookup.h"

#define SAY(m, ...) arena_printf((m)->a, __VA_ARGS__)

struct member {
	struct arena *a;
	const struct kube_ref *pod, *service;
	const struct kube_object *of_pod, *of_service;
};

static const char *describe_pod(struct member *m, const char *name)
{
	return SAY(m, "kubectl -n %s describe pod %s", m->pod->space, name);
}

/* Returns the hop for an endpoint that is not ready. With publishNotReadyAddresses, all endpoints
 * would be ready. */
static struct hop not_ready(struct member *m, const char *pod)
{
	if (!pod[0])
		return lookup_broken(FAULT_DNS_POD_NOT_READY, "its endpoint is not ready",
				     "DNS lists only ready endpoints",
				     "# mark it ready in the EndpointSlice");
	return lookup_broken(FAULT_DNS_POD_NOT_READY, SAY(m, "pod %s is not Ready", pod),
			     SAY(m, "Service %s lacks publishNotReadyAddresses", m->service->name),
			     SAY(m, "# set it if the pods must find each other to become Ready\n%s",
				 describe_pod(m, pod)));
}

/* Explains why no endpoint has the hostname, although the pod exists. */
static struct hop no_endpoint(struct member *m, bool unselected)
{
	const char *pod = m->pod->name, *service = m->service->name;
	const char *subdomain = m->of_pod->subdomain, *hostname = m->of_pod->hostname;

	if (m->of_service->missing && !subdomain[0]) /* the name may be an external one */
		return (struct hop){0};
	if (m->of_service->missing && strcmp(subdomain, service) == 0)
		return lookup_broken(FAULT_DNS_POD_NO_SERVICE,
				     SAY(m, "there is no Service %s/%s", m->pod->space, service),
				     SAY(m, "pod %s has that subdomain", pod), FIX_OF_FAULT);
	if (!subdomain[0])
		return lookup_broken(
			FAULT_DNS_POD_SUBDOMAIN, SAY(m, "pod %s has no subdomain", pod),
			"a pod gets this DNS name only if its spec.subdomain names the Service",
			SAY(m,
			    "# set the StatefulSet's serviceName to %s, or the pod's "
			    "hostname and subdomain",
			    service));
	if (strcmp(subdomain, service) != 0)
		return lookup_broken(FAULT_DNS_POD_SUBDOMAIN,
				     SAY(m, "pod %s has the subdomain %s", pod, subdomain),
				     "a StatefulSet sets its pods' subdomain to its serviceName",
				     SAY(m, "# use %s.%s, which needs a headless Service %s",
					 hostname[0] ? hostname : pod, subdomain, subdomain));
	if (strcmp(hostname, pod) != 0)
		return lookup_broken(FAULT_DNS_POD_HOSTNAME,
				     SAY(m, "pod %s has %s%s", pod,
					 hostname[0] ? "the hostname " : "no hostname", hostname),
				     "DNS uses spec.hostname, not the pod name",
				     SAY(m, "# set spec.hostname to %s", pod));
	if (unselected)
		return lookup_broken(
			FAULT_DNS_POD_UNSELECTED,
			SAY(m, "Service %s does not select pod %s", service, pod),
			SAY(m, "the pod lacks the labels %s", m->of_service->selector),
			SAY(m, "kubectl -n %s get pods %s --show-labels", m->pod->space, pod));
	if (!kube_object_has_ip(m->of_pod))
		return lookup_broken(FAULT_DNS_POD_NOT_READY,
				     SAY(m, "pod %s has no IP address", pod),
				     SAY(m, "it is %s", m->of_pod->state), describe_pod(m, pod));
	return (struct hop){0};
}

struct hop member_explain(const struct kube_facts *api, const struct kube_ref *pod,
			  const struct kube_ref *service, struct arena *a)
{
	struct member *m = &(struct member){
		.a = a,
		.pod = pod,
		.service = service,
		.of_pod = kube_facts_find(api, pod),
		.of_service = kube_facts_find(api, service),
	};
	const bool knows_pod = m->of_pod->exists || m->of_pod->missing;
	const bool knows_service = m->of_service->exists || m->of_service->missing;
	const struct kube_slice_entry *unready = NULL;

	if (!knows_pod || !knows_service)
		return (struct hop){0};
	for (const struct kube_slice_entry *e = api->endpoints; e; e = e->next) {
		if (strcmp(e->hostname, pod->name) != 0)
			continue;
		if (e->state == KUBE_ENDPOINT_READY)
			return (struct hop){0};
		unready = e;
	}
	if (unready)
		return not_ready(m, unready->pod);
	if (m->of_pod->exists)
		return no_endpoint(m, api->unselected);
	if (m->of_service->missing || kube_object_has_ip(m->of_service))
		return (struct hop){0};
	return lookup_broken(FAULT_DNS_POD_MISSING,
			     SAY(m, "there is no pod %s/%s", pod->space, pod->name),
			     SAY(m, "no endpoint of Service %s has that hostname", service->name),
			     SAY(m, "kubectl -n %s get pods -o wide", pod->space));
}
