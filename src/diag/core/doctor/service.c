/* SPDX-License-Identifier: Apache-2.0 */
/* Checks kube-proxy, and whether the API server is reachable through its Service. */
#include <string.h>

#include "diag/core/doctor/check.h"
#include "diag/core/doctor/cluster.h"

#define PROXY_START_S 30

/* Returns whether kube-proxy is so new that it may not have written its rules yet. */
static bool proxy_has_just_started(struct ask *a)
{
	struct fact f;

	return facts_find(a->facts, "process/kube-proxy", &f) &&
	       fact_number(&f, "for") < PROXY_START_S;
}

/* Returns whether the API server answers, but not at the Service address that pods use. */
static bool service_is_dead(struct ask *a)
{
	struct fact service, connect;

	if (!cluster_joined(a) || proxy_has_just_started(a) || !ask_is(a, "api/tls", "answered"))
		return false;
	if (!ask_fact(a, "service/kubernetes", &service) ||
	    !ask_fact(a, "service/kubernetes/connect", &connect) ||
	    strcmp(connect.value, "connected") == 0)
		return false;
	ask_prove(a, &service);
	ask_prove(a, &connect);
	return true;
}

/* Returns whether kube-proxy is gone although this node needs it. Its old rules may still work. */
static bool proxy_is_missing(struct ask *a)
{
	struct fact pod;
	const bool has_pod = facts_find(a->facts, "kube-proxy/pod", &pod);

	if (has_pod)
		ask_prove(a, &pod);
	else if (!service_is_dead(a))
		return false;
	return cluster_begins(a, "kube-proxy/healthz", "refused") && cluster_lacks(a, "kube-proxy");
}

static const struct check checks[] = {
	{FAULT_KUBE_PROXY_MISSING, proxy_is_missing},
	{FAULT_SERVICE_ADDRESS_DEAD, service_is_dead},
};

const struct check_group doctor_service_checks = {checks, ARRAY_SIZE(checks)};
