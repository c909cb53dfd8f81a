/* SPDX-License-Identifier: Apache-2.0 */
/* What a migration from another pod network needs of the cluster. */
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "base/text.h"
#include "kubectl/inventory.h"
#include "kubectl/messages.h"
#include "kubectl/run/migration.h"
#include "wire/lines_json.h"

#define CLUSTER_CIDR_FLAG "--cluster-cidr="
#define USUAL_LEN(v6)	  ((v6) ? 56 : 16) /* of a pod network */

struct assessment {
	struct session *s;
	struct cluster_inventory inv;
	struct words facts;
};

_printf_(3, 4) static void add(struct assessment *x, const char *name, const char *fmt, ...)
{
	char value[1000];
	va_list args;

	va_start(args, fmt);
	vsnprintf(value, sizeof(value), fmt, args);
	va_end(args);
	words_add(&x->s->a, &x->facts, arena_printf(&x->s->a, "%s=%s", name, value));
}

/* ---- the pod network ---- */

static const struct inventory_pod *find_pod_in(const struct cluster_inventory *inv,
					       const struct cidr *net)
{
	for (size_t i = 0; i < inv->n_pods; i++) {
		if (cidr_contains(net, &inv->pods[i].ip))
			return &inv->pods[i];
	}
	return NULL;
}

static bool is_in_use(const struct cluster_inventory *inv, const struct cidr *net)
{
	for (size_t i = 0; i < inv->n_nodes; i++) {
		if (cidr_contains(net, &inv->nodes[i].address))
			return true;
	}
	return find_pod_in(inv, net);
}

/* Returns 10.244.0.0/16, or the next lower /16 in which no pod and no node has its address. */
static struct cidr find_free_network(const struct cluster_inventory *inv)
{
	struct cidr net = {.len = USUAL_LEN(false)};

	for (uint32_t second_byte = 244; second_byte > 0; second_byte--) {
		net.ip = ip_from_v4(10u << 24 | second_byte << 16);
		if (!is_in_use(inv, &net))
			break;
	}
	return net;
}

/* Reads kube-controller-manager's --cluster-cidr, if that runs in a pod. */
static void read_cluster_cidr(struct session *s, struct cidr ret[IPV__COUNT])
{
	const struct kubectl_call *c =
		call_run(s, NULL,
			 WORDS("get", "pods", "--namespace=kube-system", "-l",
			       "component=kube-controller-manager", "-o",
			       "jsonpath={..containers[*].command[*]} {..containers[*].args[*]}"));
	const char *flag = strstr(buffer_text(&c->out), CLUSTER_CIDR_FLAG);
	char *rest = arena_strdup(&s->a, flag ? flag + strlen(CLUSTER_CIDR_FLAG) : "");
	const struct words values = words_split(&s->a, text_take_word(&rest), ',');
	struct cidr cidr;

	for (size_t i = 0; i < values.n; i++) {
		if (cidr_parse(values.v[i], &cidr))
			ret[!ip_is_v4(&cidr.ip)] = cidr_masked(&cidr);
	}
}

/* Widens `net`, which may be unset, until it covers all podCIDRs of the family. */
static struct cidr cover_pod_cidrs(const struct cluster_inventory *inv, bool v6, struct cidr net)
{
	for (size_t i = 0; i < inv->n_nodes; i++) {
		const struct cidr *subnet = &inv->nodes[i].pod_cidr[v6];

		if (!cidr_is_set(subnet))
			continue;
		if (!cidr_is_set(&net))
			net = (struct cidr){subnet->ip, USUAL_LEN(v6)};
		while (net.len && !cidr_covers(&net, subnet))
			net.len--;
	}
	return cidr_masked(&net);
}

static void check_overlap(struct assessment *x, const struct cidr *net)
{
	const struct inventory_pod *pod = find_pod_in(&x->inv, net);
	char text[CIDR_STRLEN];

	cidr_format(net, text);
	add(x, "set", "podCidr%s=%s", ip_is_v4(&net->ip) ? "" : "v6", text);
	if (pod)
		add(x, "stops",
		    "the migration needs an outage: Loden must use %s, where pods such as %s have "
		    "their addresses now. See \"With an outage\" in " OTHER_NETWORK_PAGE,
		    text, pod->name);
	else
		add(x, "ok", "no pod has an address in %s, which Loden will use", text);
}

static void check_pod_network(struct assessment *x)
{
	const struct cluster_inventory *inv = &x->inv;
	struct cidr configured[IPV__COUNT] = {0}, net[IPV__COUNT];
	char text[CIDR_STRLEN];
	size_t n_without = 0;

	for (const struct inventory_node *n = inv->nodes; n < inv->nodes + inv->n_nodes; n++)
		n_without += !cidr_is_set(&n->pod_cidr[IPV4]) && !cidr_is_set(&n->pod_cidr[IPV6]);
	if (n_without == inv->n_nodes) {
		net[IPV4] = find_free_network(inv);
		add(x, "stops",
		    "the Nodes have no podCIDR. Give kube-controller-manager "
		    "--allocate-node-cidrs=true --cluster-cidr=%s, unless your Services or your "
		    "LAN use that range",
		    cidr_format(&net[IPV4], text));
		check_overlap(x, &net[IPV4]);
		return;
	}
	if (n_without)
		add(x, "stops",
		    "%zu Node(s) have no podCIDR: see the log of kube-controller-manager",
		    n_without);
	else
		add(x, "ok", "all %zu Nodes have a podCIDR", inv->n_nodes);
	read_cluster_cidr(x->s, configured);
	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		net[v6] = cover_pod_cidrs(inv, v6, configured[v6]);
		if (!cidr_is_set(&net[v6]))
			continue;
		if (!cidr_eq(&net[v6], &configured[v6]))
			add(x, "differs",
			    "%s is derived from the podCIDRs. If kube-controller-manager's "
			    "--cluster-cidr differs, use that",
			    cidr_format(&net[v6], text));
		check_overlap(x, &net[v6]);
	}
	if (!cidr_is_set(&net[IPV4]))
		add(x, "set", "podCidr=");
}

/* ---- what Loden does not take over ---- */

static void check_kinds(struct assessment *x)
{
	const char *failure = inventory_read_kinds(x->s, &x->inv);

	if (failure)
		add(x, "unknown", "cannot list the cluster's kinds of policies: %s", failure);
	for (struct inventory_kind *k = x->inv.kinds; k < x->inv.kinds + x->inv.n_kinds; k++) {
		inventory_count(x->s, k);
		if (k->failure)
			add(x, "unknown", "cannot count %s: %s", k->resource, k->failure);
		else if (k->n_objects && k->feature)
			add(x, "differs",
			    "Loden lacks %s, so %zu object(s) of the kind %s will stop "
			    "applying",
			    k->feature, k->n_objects, k->name);
		else if (k->n_objects)
			add(x, "differs",
			    "%zu object(s) of %s's kind %s will stop applying. Replace them with "
			    "standard policies",
			    k->n_objects, other_network_table[k->network].name, k->name);
	}
}

/* Reports the settings with which the steps of the manual may not work. */
static void check_cilium_assumptions(struct assessment *x, const json_t *data)
{
	static const struct {
		const char *key, *assumed;
	} settings[] = {
		{"routing-mode", "tunnel"},    {"enable-ipv4-masquerade", "true"},
		{"cni-chaining-mode", "none"}, {"read-cni-conf", ""},
		{"cni-uninstall", "false"},
	};

	for (size_t i = 0; i < ARRAY_SIZE(settings); i++) {
		const char *value = lines_json_text(data, settings[i].key);

		if (*value && strcmp(value, settings[i].assumed) != 0)
			add(x, "unknown",
			    "Cilium has %s=%s, and the migration assumes its default. Change that "
			    "first, or plan an outage",
			    settings[i].key, TEXT_VALUE(value));
	}
}

static void check_cilium_config(struct assessment *x, const char *namespace)
{
	static const struct {
		const char *key, *consequence;
	} features[] = {
		{"enable-hubble", "Loden has no Hubble, but a flow history (docs/flow-history.md)"},
		{"enable-ingress-controller", "Loden has no Ingress controller"},
		{"enable-gateway-api", "Loden does not implement the Gateway API"},
		{"enable-host-firewall", "Loden has no host firewall"},
		{"enable-bandwidth-manager", "with Loden, limits need the bandwidth plugin"},
		{"enable-wireguard", "Loden encrypts only with flannel.backend=wireguard"},
		{"enable-ipsec", "Loden encrypts only with flannel.backend=wireguard"},
	};
	const struct kubectl_call *c =
		call_run(x->s, NULL,
			 WORDS("get", "configmap", "-n", namespace, "cilium-config", "-o", "json"));
	json_auto_t *map = json_loads(buffer_text(&c->out), 0, NULL);
	const json_t *data = json_object_get(map, "data");

	if (!data)
		add(x, "unknown", "cannot read Cilium's settings: %s",
		    messages_reason(c, &x->s->a));
	for (size_t i = 0; i < ARRAY_SIZE(features); i++) {
		if (strcmp(lines_json_text(data, features[i].key), "true") == 0)
			add(x, "differs", "Cilium has %s: %s", features[i].key,
			    features[i].consequence);
	}
	check_cilium_assumptions(x, data);
	if (*lines_json_text(data, "cluster-id") > '0')
		add(x, "differs", "Cilium has a cluster-id: Loden has no cluster mesh");
}

static void check_network(struct assessment *x, enum other_network_id id)
{
	const struct words tainted = inventory_tainted(x->s, &x->inv, id, NULL);
	const struct other_network *n = &other_network_table[id];

	if (tainted.n)
		add(x, "differs",
		    "%zu Node(s), such as %s, have the taint %s. Without %s, you must remove it",
		    tainted.n, tainted.v[0], n->taint, n->name);
	if (!x->inv.namespace[id])
		return;
	add(x, "network", "%s", n->name);
	if (id == OTHER_NETWORK_CILIUM)
		check_cilium_config(x, x->inv.namespace[id]);
	else if (id != OTHER_NETWORK_CALICO)
		add(x, "unknown", "a migration from %s is not tested", n->name);
}

struct words run_migration_check(struct session *s)
{
	struct assessment x = {s};
	const char *failure = inventory_read_daemon_sets(s, &x.inv);
	bool has_network = false;

	failure = failure ?: inventory_read_nodes(s, &x.inv);
	for (enum other_network_id id = 0; id < OTHER_NETWORK__COUNT; id++) {
		check_network(&x, id);
		has_network |= x.inv.namespace[id] != NULL;
	}
	check_kinds(&x);
	if (x.inv.has_kube_proxy)
		add(&x, "kube-proxy", "DaemonSet");
	if (has_network && !failure)
		failure = inventory_read_pods(s, &x.inv);
	if (failure)
		add(&x, "unknown", "cannot read the cluster's pod network: %s", failure);
	else if (has_network)
		check_pod_network(&x);
	return x.facts;
}
