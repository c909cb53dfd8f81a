/* SPDX-License-Identifier: Apache-2.0 */
/* Services: kube-proxy, the API server by its Service, the cluster's DNS. */
#include <string.h>

#include "diag/core/doctor/check.h"
#include "diag/core/doctor/cluster.h"

#define PROXY_START_S 30

static bool is_dead(const struct fact *f)
{
	return strcmp(f->value, "connected") != 0 && strcmp(f->value, "answered") != 0;
}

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
	    !ask_fact(a, "service/kubernetes/connect", &connect) || !is_dead(&connect))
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

static bool dns_is_dead(struct ask *a, bool refused)
{
	struct fact dns, f;

	if (!cluster_joined(a) || !ask_fact(a, "service/dns", &dns) ||
	    !ask_fact(a, "service/dns/answer", &f) || !is_dead(&f) ||
	    (strcmp(f.value, "refused") == 0) != refused)
		return false;
	ask_prove(a, &dns);
	ask_prove(a, &f);
	ask_word(a, "dns", dns.value);
	return true;
}

/* Returns whether a DNS query ends in a chain where kube-proxy rejects packets to a Service without
 * endpoints. All rules that drop the query become proofs. */
static bool proxy_rejects_dns(struct ask *a)
{
	bool found = false;
	struct fact f;

	for (const char *at = a->facts; facts_next(&at, "firewall/dns/", &f);) {
		if (!text_begins(f.value, "drops"))
			continue;
		ask_prove(a, &f);
		found |= fact_says(&f, "chain", "KUBE-SERVICES") ||
			 (strstr(f.name, "/kube-proxy/") && fact_says(&f, "chain", "reject-chain"));
	}
	return found;
}

static bool dns_has_no_pods(struct ask *a)
{
	return dns_is_dead(a, true) && proxy_rejects_dns(a);
}

static bool dns_is_refused(struct ask *a)
{
	return dns_is_dead(a, true) && !proxy_rejects_dns(a);
}

static bool dns_is_silent(struct ask *a)
{
	return dns_is_dead(a, false);
}

/* These cut this node off from pods on other nodes. */
#define CAUSES_OF_CUT_PODS                                                         \
	"forwarding-off port-held-by-link port-held-by-program vxlan-port-closed " \
	"vxlan-sending-closed ipip-closed ipip-sending-closed pods-not-forwarded " \
	"node-to-pods-closed no-handshake"
/* These keep kube-proxy from writing its rules. */
#define CAUSES_OF_NO_RULES \
	"kube-proxy-modules-missing kube-proxy-modules-forbidden kube-proxy-modules-locked"

static const struct check checks[] = {
	{
		.id = "kube-proxy-missing",
		.severity = SEVERITY_BROKEN,
		.after = "kubelet-not-running runtime-down "
			 "containerd-without-cri " CAUSES_OF_NO_RULES,
		.found = proxy_is_missing,
		.cause = "kube-proxy is not running on this node",
		.effect =
			"Pods on this node reach no Service that is new or has new endpoints, and perhaps none",
		.remedy = "# see why it exited:\n"
			  "crictl logs --tail 20 \"$(crictl ps -a -q --name kube-proxy | head -n "
			  "1)\"\n"
			  "# if there was none, on a control plane node:\n"
			  "kubeadm init phase addon kube-proxy --kubeconfig "
			  "/etc/kubernetes/admin.conf",
	},
	{
		.id = "service-address-dead",
		.severity = SEVERITY_BROKEN,
		.after = "kube-proxy-missing dnat-dropped " CAUSES_OF_NO_RULES,
		.found = service_is_dead,
		.cause = "The API server answers, but not at the Service address that pods use",
		.effect = "Pods on this node cannot reach the API server, and perhaps no Service",
		.remedy = "# see where the Service leads:\n"
			  "kubectl -n default get endpointslices kubernetes",
	},
	{
		.id = "cluster-dns-without-pods",
		.severity = SEVERITY_BROKEN,
		.after = "kubelet-not-running kube-proxy-missing dns-asks-itself dnat-dropped",
		.found = dns_has_no_pods,
		.cause = "The cluster DNS Service has no ready endpoints",
		.effect = "Pods cannot resolve any name",
		.remedy = "# on a machine with kubectl:\n"
			  "kubectl -n kube-system get pods -l k8s-app=kube-dns -o wide\n"
			  "kubectl -n kube-system logs -l k8s-app=kube-dns --tail 20",
	},
	{
		.id = "cluster-dns-refused",
		.severity = SEVERITY_BROKEN,
		.after = "kubelet-not-running kube-proxy-missing dns-asks-itself dnat-dropped",
		.found = dns_is_refused,
		.cause = "This node's queries to cluster DNS are refused",
		.effect = "Pods on this node may not resolve any name",
		.remedy = "# if a firewall or VPN client rejects port 53, allow it for the "
			  "Service and pod networks.\n"
			  "# Otherwise check that a DNS pod is ready:\n"
			  "kubectl -n kube-system get pods -l k8s-app=kube-dns -o wide",
	},
	{
		.id = "cluster-dns-silent",
		.severity = SEVERITY_BROKEN,
		.after = CAUSES_OF_NO_RULES " dnat-dropped " CAUSES_OF_CUT_PODS
					    " agent-not-ready kube-proxy-missing "
					    "service-address-dead services-unreachable "
					    "agent-partly-ready",
		.found = dns_is_silent,
		.cause = "Cluster DNS does not answer this node",
		.effect = "Pods on this node cannot resolve any name",
		.remedy = "# find the nodes of the DNS pods, and check those nodes, too:\n"
			  "kubectl -n kube-system get pods -l k8s-app=kube-dns -o wide",
	},
};

const struct check_group doctor_service_checks = {"Services", checks, ARRAY_SIZE(checks)};
