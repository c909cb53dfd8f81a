/* SPDX-License-Identifier: Apache-2.0 */
#include "kubectl/other_kinds.h"

#include <string.h>

#include "base/text.h"
#include "kubectl/words.h"
#include "wire/kube/netpol_cluster.h"

#define NAME_SIZE    64 /* the size of a resource's plural name, which is a DNS label */
#define POLICY_GROUP "policy.networking.k8s.io"

#define CALICO_INTERNAL                                                                          \
	"bgpconfigurations\nbgpfilters\nblockaffinities\ncaliconodestatuses\n"                   \
	"clusterinformations\nfelixconfigurations\nglobalnetworksets\nipamblocks\nipamconfigs\n" \
	"ipamconfigurations\nipamhandles\nippools\nipreservations\n"                             \
	"kubecontrollersconfigurations\nnetworksets\nprofiles\ntiers"

/* The API groups of pod networks. */
static const struct vendor {
	enum other_network_id network;
	const char *group;
	/* The prefix of the vendor's plural names. It excludes Tetragon, which shares Cilium's API
	 * group. */
	const char *prefix;
	/* The plural names of the vendor's harmless internal kinds, one on each line. */
	const char *internal;
} vendors[] = {
	{OTHER_NETWORK_CILIUM, "cilium.io", "cilium",
	 "bgpadvertisements\nbgpnodeconfigoverrides\nbgpnodeconfigs\nbgppeerconfigs\ncidrgroups\n"
	 "endpoints\nendpointslices\nidentities\nnodes\npodippools"},
	{OTHER_NETWORK_CALICO, "crd.projectcalico.org", "", CALICO_INTERNAL},
	{OTHER_NETWORK_CALICO, "projectcalico.org", "", CALICO_INTERNAL},
	{OTHER_NETWORK_ANTREA, "crd.antrea.io", "",
	 "antreaagentinfos\nantreacontrollerinfos\nclustergroups\ngroups\ntiers\ntraceflows"},
};

/* Resources that turn on a feature that Loden lacks. The plural names apply to all vendors, and
 * omit the vendor's prefix. */
static const struct {
	const char *plurals, *feature;
} features[] = {
	{"bgpclusterconfigs\nbgppeeringpolicies\nbgppeers\nbgppolicies", "BGP"},
	{"l2announcementpolicies", "L2 announcements"},
	{"loadbalancerippools", "LoadBalancer addresses"},
	{"egressgatewaypolicies\negresses", "egress gateways"},
	{"localredirectpolicies", "local redirects"},
	{"envoyconfigs\nclusterwideenvoyconfigs", "L7 proxies"},
	{"hostendpoints", "a host firewall"},
	{"stagednetworkpolicies\nstagedglobalnetworkpolicies\nstagedkubernetesnetworkpolicies",
	 "staged policies"},
};

/* Parts of the names of API groups whose policies do not depend on the pod network. */
static const char *const unrelated_groups[] = {
	/* Admission, certificates and compliance. */
	"admission", "kyverno.io", "gatekeeper.sh", "kubewarden.io", "jspolicy.com", "sigstore.dev",
	"cert-manager.io", "wgpolicyk8s.io", "open-cluster-management.io",
	/* Workloads. */
	"autoscal", "metrics", "fluxcd.io", "karmada.io", "kasten.io", "nvidia.com",
	/* Policies that proxies enforce. */
	"gateway", "istio.io", "linkerd.io", "kuma.io", "nginx.org",
	/* Resources of cloud providers. */
	"crossplane.io", "upbound.io", "cnrm.cloud.google.com", "services.k8s.aws",
	/* Read-only views of objects that belong to another group. */
	"controlplane.antrea.io", "stats.antrea.io", NULL};

/* Substrings by which a resource is classified from its plural name. */
static const char *const network_policy_words[] = {
	"networkpolic", "network-polic", "netpol",	   "networkrule",  "networksecurity",
	"firewall",	"securitygroup", "security-group", "microsegment", NULL};
static const char *const unrelated_words[] = {
	"admission", "validat", "mutat",    "podsecurity", "scal",    "schedul",
	"placement", "backup",	"snapshot", "retention",   "cleanup", "image",
	"upgrade",   "alert",	"tracing",  "report",	   NULL};
static const char *const policy_words[] = {"polic", "acls", "segment", "isolation", "egress", NULL};

static bool has_any(const char *name, const char *const *parts)
{
	for (; *parts; parts++) {
		if (strstr(name, *parts))
			return true;
	}
	return false;
}

bool other_kinds_is_unrelated_group(const char *group)
{
	return has_any(group, unrelated_groups);
}

static struct other_kinds_meaning classify_of_vendor(const struct vendor *v, const char *plural)
{
	struct other_kinds_meaning m = {OTHER_KINDS_UNRECOGNIZED, &other_network_table[v->network]};

	for (size_t i = 0; i < ARRAY_SIZE(features); i++) {
		if (words_is_one_of(plural, features[i].plurals))
			m.feature = features[i].feature;
	}
	if (m.feature)
		m.class = OTHER_KINDS_FEATURE;
	else if (text_ends(plural, "networkpolicies"))
		m.class = OTHER_KINDS_POLICY;
	else if (words_is_one_of(plural, v->internal))
		m.class = OTHER_KINDS_HARMLESS;
	return m;
}

static enum other_kinds_class classify_standard(const char *plural)
{
	for (size_t i = 0; i < KUBE_NETPOL_ADMIN_KINDS; i++) {
		if (strcmp(plural, kube_netpol_cluster_old_kinds[i].plural) == 0)
			return OTHER_KINDS_ADMIN_POLICY;
	}
	return strcmp(plural, "clusternetworkpolicies") == 0 ? OTHER_KINDS_HARMLESS
							     : OTHER_KINDS_UNRECOGNIZED;
}

static enum other_kinds_class classify_by_words(const char *plural, const char *group)
{
	if (other_kinds_is_unrelated_group(group))
		return OTHER_KINDS_HARMLESS;
	if (has_any(plural, network_policy_words))
		return OTHER_KINDS_UNRECOGNIZED;
	if (has_any(plural, policy_words) && !has_any(plural, unrelated_words))
		return OTHER_KINDS_SOME_POLICY;
	return OTHER_KINDS_HARMLESS;
}

struct other_kinds_meaning other_kinds_classify(const char *resource)
{
	const char *dot = strchr(resource, '.');
	char plural[NAME_SIZE];

	if (!dot || strcmp(resource, "networkpolicies.networking.k8s.io") == 0)
		return (struct other_kinds_meaning){OTHER_KINDS_HARMLESS};
	text_add(&TEXT(plural), "%.*s", (int)(dot - resource), resource);
	for (const struct vendor *v = vendors; v < vendors + ARRAY_SIZE(vendors); v++) {
		if (strcmp(dot + 1, v->group) == 0 && text_begins(plural, v->prefix))
			return classify_of_vendor(v, plural + strlen(v->prefix));
	}
	if (strcmp(dot + 1, POLICY_GROUP) == 0)
		return (struct other_kinds_meaning){classify_standard(plural)};
	return (struct other_kinds_meaning){classify_by_words(plural, dot + 1)};
}
