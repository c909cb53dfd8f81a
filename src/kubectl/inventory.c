/* SPDX-License-Identifier: Apache-2.0 */
#include "kubectl/inventory.h"

#include <stdlib.h>
#include <string.h>

#include "base/text.h"
#include "kubectl/messages.h"

#define CILIUM(kind, plural) OTHER_NETWORK_CILIUM, "Cilium" kind, "cilium" plural ".cilium.io"
#define CALICO(kind, plural) OTHER_NETWORK_CALICO, kind, plural ".crd.projectcalico.org"
#define ANTREA(kind, plural) OTHER_NETWORK_ANTREA, kind, plural ".crd.antrea.io"

static const struct inventory_kind known_kinds[] = {
	{CILIUM("NetworkPolicy", "networkpolicies")},
	{CILIUM("ClusterwideNetworkPolicy", "clusterwidenetworkpolicies")},
	{CILIUM("BGPClusterConfig", "bgpclusterconfigs"), "BGP"},
	{CILIUM("BGPPeeringPolicy", "bgppeeringpolicies"), "BGP"},
	{CILIUM("L2AnnouncementPolicy", "l2announcementpolicies"), "L2 announcements"},
	{CILIUM("LoadBalancerIPPool", "loadbalancerippools"), "LoadBalancer addresses"},
	{CILIUM("EgressGatewayPolicy", "egressgatewaypolicies"), "egress gateways"},
	{CILIUM("LocalRedirectPolicy", "localredirectpolicies"), "local redirects"},
	{CILIUM("EnvoyConfig", "envoyconfigs"), "L7 proxies"},
	{CALICO("NetworkPolicy", "networkpolicies")},
	{CALICO("GlobalNetworkPolicy", "globalnetworkpolicies")},
	{CALICO("BGPPeer", "bgppeers"), "BGP"},
	{CALICO("HostEndpoint", "hostendpoints"), "a host firewall"},
	{ANTREA("NetworkPolicy", "networkpolicies")},
	{ANTREA("ClusterNetworkPolicy", "clusternetworkpolicies")},
};

/* NAME ,PODCIDR, ,TAINT, ADDRESS… */
static const char node_format[] =
	"go-template={{range .items}}{{.metadata.name}} ,{{range .spec.podCIDRs}}{{.}},{{end}} ,"
	"{{range .spec.taints}}{{.key}},{{end}}{{range .status.addresses}}"
	"{{if eq .type `InternalIP`}} {{urlquery .address}}{{end}}{{end}}{{println}}{{end}}";

/* NAMESPACE/NAME NODE ADDRESS */
static const char pod_format[] =
	"go-template={{range .items}}{{if not .spec.hostNetwork}}{{if .status.podIP}}"
	"{{.metadata.namespace}}/{{.metadata.name}} {{.spec.nodeName}} {{.status.podIP}}"
	"{{println}}{{end}}{{end}}{{end}}";

/* NAMESPACE CONTAINER. A tenant can create such a DaemonSet, but Pod Security rejects its pods. */
static const char daemon_set_format[] =
	"go-template={{range .items}}{{$set := .}}"
	"{{if and .spec.template.spec.hostNetwork .status.currentNumberScheduled}}"
	"{{range .spec.template.spec.containers}}{{$set.metadata.namespace}} {{.name}}{{println}}"
	"{{end}}{{end}}{{end}}";

/* Runs kubectl, and splits its output into lines. Returns NULL, or why it has failed. */
static const char *read_lines(struct session *s, struct words words, struct words *ret)
{
	const struct kubectl_call *c = call_run(s, NULL, words);

	*ret = words_split(&s->a, buffer_text(&c->out), '\n');
	return c->code == 0 ? NULL : messages_reason(c, &s->a);
}

/* ---- Nodes and pods ---- */

static int by_name(const void *one, const void *other)
{
	const struct inventory_node *a = one, *b = other;

	return strcmp(a->name, b->name);
}

static struct inventory_node parse_node(char *line, struct arena *a)
{
	struct inventory_node node = {.name = text_take_word(&line)};
	const struct words cidrs = words_split(a, text_take_word(&line), ',');
	const char *taints = text_take_word(&line);
	struct cidr cidr;

	for (size_t i = 0; i < cidrs.n; i++) {
		if (cidr_parse(cidrs.v[i], &cidr))
			node.pod_cidr[!ip_is_v4(&cidr.ip)] = cidr;
	}
	for (size_t i = 0; i < OTHER_NETWORK__COUNT; i++) {
		const char *taint = other_network_table[i].taint;

		node.has_taint[i] = taint && strstr(taints, arena_printf(a, ",%s,", taint));
	}
	ip_parse(text_take_word(&line), &node.address);
	return node;
}

const char *inventory_read_nodes(struct session *s, struct cluster_inventory *inv)
{
	struct words lines;
	const char *failure = read_lines(s, WORDS("get", "nodes", "-o", node_format), &lines);

	inv->nodes = arena_array(&s->a, struct inventory_node, lines.n + 1);
	for (size_t i = 0; i < lines.n; i++) {
		inv->nodes[inv->n_nodes] = parse_node(arena_strdup(&s->a, lines.v[i]), &s->a);
		inv->n_nodes += words_is_name(inv->nodes[inv->n_nodes].name);
	}
	qsort(inv->nodes, inv->n_nodes, sizeof(*inv->nodes), by_name);
	return failure;
}

struct words inventory_tainted(struct session *s, const struct cluster_inventory *inv,
			       enum other_network_id id, const char *only)
{
	const char **names = arena_array(&s->a, const char *, inv->n_nodes + 1);
	size_t n = 0;

	for (size_t i = 0; i < inv->n_nodes; i++) {
		if (inv->nodes[i].has_taint[id] && (!only || strcmp(only, inv->nodes[i].name) == 0))
			names[n++] = inv->nodes[i].name;
	}
	return (struct words){names, n};
}

const char *inventory_read_pods(struct session *s, struct cluster_inventory *inv)
{
	const char *active = "--field-selector=status.phase!=Succeeded,status.phase!=Failed";
	struct words lines;
	const char *failure =
		read_lines(s, WORDS("get", "pods", "-A", active, "-o", pod_format), &lines);

	inv->pods = arena_array(&s->a, struct inventory_pod, lines.n + 1);
	for (size_t i = 0; i < lines.n; i++) {
		char *line = arena_strdup(&s->a, lines.v[i]);
		struct inventory_pod pod = {.name = text_take_word(&line)};
		const struct inventory_node key = {.name = text_take_word(&line)};

		pod.node = bsearch(&key, inv->nodes, inv->n_nodes, sizeof(key), by_name);
		if (pod.node && ip_parse(line, &pod.ip))
			inv->pods[inv->n_pods++] = pod;
	}
	return failure;
}

/* ---- the networks' own objects ---- */

const char *inventory_read_daemon_sets(struct session *s, struct cluster_inventory *inv)
{
	struct words lines;
	const char *failure = read_lines(
		s, WORDS("get", "daemonsets.apps", "-A", "-o", daemon_set_format), &lines);

	for (size_t i = 0; i < lines.n; i++) {
		char *container = arena_strdup(&s->a, lines.v[i]);
		const char *namespace = text_take_word(&container);

		inv->has_kube_proxy |= strcmp(container, "kube-proxy") == 0;
		for (size_t k = 0; k < OTHER_NETWORK__COUNT; k++) {
			if (strcmp(container, other_network_table[k].container) == 0)
				inv->namespace[k] = namespace;
		}
	}
	return failure;
}

/* kubectl fails if an aggregated API is down, but still prints all custom resources. */
const char *inventory_read_kinds(struct session *s, struct cluster_inventory *inv)
{
	const struct kubectl_call *c = call_run(s, NULL, WORDS("api-resources", "-o", "name"));

	inv->kinds = arena_array(&s->a, struct inventory_kind, ARRAY_SIZE(known_kinds));
	for (size_t i = 0; i < ARRAY_SIZE(known_kinds); i++) {
		if (words_is_one_of(known_kinds[i].resource, buffer_text(&c->out)))
			inv->kinds[inv->n_kinds++] = known_kinds[i];
	}
	return c->out.len ? NULL : messages_reason(c, &s->a);
}

void inventory_count(struct session *s, struct inventory_kind *kind)
{
	struct words lines;

	kind->failure = read_lines(s, WORDS("get", kind->resource, "-A", "-o", "name"), &lines);
	kind->n_objects = lines.n;
}
