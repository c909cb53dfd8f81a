/* SPDX-License-Identifier: Apache-2.0 */
/* Checks whether the cluster meets the needs of a migration from another pod network. */
#include "kubectl/run/migration_check.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "base/text.h"
#include "kubectl/messages.h"
#include "kubectl/run/migration.h"
#include "kubectl/run/migration_calico.h"
#include "wire/lines_json.h"

#define CLUSTER_CIDR_FLAG "--cluster-cidr="
#define CONSENT_FLAG	  "--allow-unenforced-policies"
#define USUAL_LEN(v6)	  ((v6) ? 56 : 16) /* the usual prefix length of a pod network */

void migration_check_add(struct migration_check *x, const char *name, const char *fmt, ...)
{
	char value[1000];
	const char *fact;
	va_list args;

	va_start(args, fmt);
	vsnprintf(value, sizeof(value), fmt, args);
	va_end(args);
	fact = arena_printf(&x->s->a, "%s=%s", name, value);
	for (size_t i = 0; i < x->facts.n; i++) {
		if (strcmp(x->facts.v[i], fact) == 0)
			return;
	}
	words_add(&x->s->a, &x->facts, fact);
}

/* ---- the pod network ---- */

static const struct cidr *find_pool(const struct migration_check *x, const struct cidr *net)
{
	for (size_t i = 0; i < x->n_pools; i++) {
		if (cidr_overlaps(net, &x->pools[i]))
			return &x->pools[i];
	}
	return NULL;
}

static bool is_in_use(const struct migration_check *x, const struct cidr *net)
{
	for (size_t i = 0; i < x->inv.n_nodes; i++) {
		if (cidr_contains(net, &x->inv.nodes[i].address))
			return true;
	}
	return inventory_find_pod(&x->inv, net) || find_pool(x, net);
}

/* Returns 10.244.0.0/16 or fd00:10:244::/56, or the next lower network that is not in use. */
static struct cidr find_free_network(const struct migration_check *x, bool v6)
{
	struct cidr net = {0};

	for (unsigned number = 244; number > 0; number--) {
		char text[CIDR_STRLEN];

		text_add(&TEXT(text), v6 ? "fd00:10:%u::/56" : "10.%u.0.0/16", number);
		if (cidr_parse(text, &net) && !is_in_use(x, &net))
			break;
	}
	return net;
}

static bool has_pods_of_family(const struct cluster_inventory *inv, bool v6)
{
	for (size_t i = 0; i < inv->n_pods; i++) {
		if (ip_is_set(&inv->pods[i].ip[v6]))
			return true;
	}
	return false;
}

/* Reads kube-controller-manager's --cluster-cidr, if kube-controller-manager runs in a pod. */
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

static void check_overlap(struct migration_check *x, const struct cidr *net)
{
	const struct inventory_pod *pod = inventory_find_pod(&x->inv, net);
	const struct cidr *pool = find_pool(x, net);
	char text[CIDR_STRLEN], pool_text[CIDR_STRLEN];

	cidr_format(net, text);
	migration_check_add(x, "set", "podCidr%s=%s", ip_is_v4(&net->ip) ? "" : "v6", text);
	if (pod)
		migration_check_add(
			x, "stops",
			"the migration needs an outage: Loden must use %s, where pods such as %s "
			"have their addresses now. See \"With an outage\" in " OTHER_NETWORK_PAGE,
			text, pod->name);
	else
		migration_check_add(x, "ok", "no pod has an address in %s, which Loden will use",
				    text);
	if (pool && !pod)
		migration_check_add(x, "differs",
				    "the IP pool %s overlaps %s. Disable it first, or new pods "
				    "can get addresses that Loden will use",
				    cidr_format(pool, pool_text), text);
}

/* Proposes a pod network CIDR for each IP family in which pods have addresses. */
static void propose_networks(struct migration_check *x)
{
	const bool has_v6 = has_pods_of_family(&x->inv, true);
	const bool has_v4 = has_pods_of_family(&x->inv, false) || !has_v6;
	const struct cidr v4 = find_free_network(x, false), v6 = find_free_network(x, true);
	char flag[2 * CIDR_STRLEN] = "", text[CIDR_STRLEN];
	struct text t = TEXT(flag);

	if (has_v4)
		text_add(&t, "%s", cidr_format(&v4, text));
	if (has_v6)
		text_add(&t, "%s%s", has_v4 ? "," : "", cidr_format(&v6, text));
	migration_check_add(
		x, "stops",
		"the Nodes have no podCIDR. Give kube-controller-manager "
		"--allocate-node-cidrs=true --cluster-cidr=%s, unless your Services or your LAN "
		"use that range",
		flag);
	if (has_v4)
		check_overlap(x, &v4);
	else
		migration_check_add(x, "set", "podCidr=");
	if (has_v6)
		check_overlap(x, &v6);
}

static void check_pod_network(struct migration_check *x)
{
	const struct cluster_inventory *inv = &x->inv;
	struct cidr configured[IPV__COUNT] = {0}, net[IPV__COUNT];
	char text[CIDR_STRLEN];
	size_t n_without = 0;

	for (const struct inventory_node *n = inv->nodes; n < inv->nodes + inv->n_nodes; n++)
		n_without += !cidr_is_set(&n->pod_cidr[IPV4]) && !cidr_is_set(&n->pod_cidr[IPV6]);
	if (n_without == inv->n_nodes) {
		propose_networks(x);
		return;
	}
	if (n_without)
		migration_check_add(
			x, "stops",
			"%zu Node(s) have no podCIDR: see the log of kube-controller-manager",
			n_without);
	else
		migration_check_add(x, "ok", "all %zu Nodes have a podCIDR", inv->n_nodes);
	read_cluster_cidr(x->s, configured);
	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		net[v6] = cover_pod_cidrs(inv, v6, configured[v6]);
		if (!cidr_is_set(&net[v6]) && has_pods_of_family(inv, v6))
			migration_check_add(x, "differs",
					    "pods have %s addresses, but no Node has such a "
					    "podCIDR. With these chart values, pods lose that IP "
					    "family",
					    v6 ? "IPv6" : "IPv4");
		if (!cidr_is_set(&net[v6]))
			continue;
		if (!cidr_eq(&net[v6], &configured[v6]))
			migration_check_add(
				x, "differs",
				"%s is derived from the podCIDRs. If kube-controller-manager's "
				"--cluster-cidr differs, use that",
				cidr_format(&net[v6], text));
		check_overlap(x, &net[v6]);
	}
	if (!cidr_is_set(&net[IPV4]))
		migration_check_add(x, "set", "podCidr=");
}

/* ---- what Loden does not take over ---- */

static void report_objects(struct migration_check *x, const struct inventory_kind *k)
{
	const char *objects = arena_printf(&x->s->a, "%zu object(s) of the kind %s (%s)",
					   k->n_objects, k->name, k->resource);

	switch (k->meaning.class) {
	case OTHER_KINDS_HARMLESS:
		break;
	case OTHER_KINDS_POLICY:
		migration_check_add(
			x, "differs",
			"%zu object(s) of %s's kind %s will stop applying. Replace them with "
			"standard policies",
			k->n_objects, k->meaning.network->name, k->name);
		break;
	case OTHER_KINDS_FEATURE:
		migration_check_add(
			x, "differs",
			"Loden lacks %s, so %zu object(s) of the kind %s will stop applying",
			k->meaning.feature, k->n_objects, k->name);
		break;
	case OTHER_KINDS_ADMIN_POLICY:
		migration_check_add(
			x, "differs",
			"Loden does not enforce %s. Replace them with ClusterNetworkPolicies",
			objects);
		break;
	case OTHER_KINDS_UNRECOGNIZED:
		migration_check_add(x, "unknown",
				    "Loden does not recognize %s. If the present pod network "
				    "implements them, they will stop applying",
				    objects);
		break;
	case OTHER_KINDS_SOME_POLICY:
		migration_check_add(x, "differs",
				    "Loden does not recognize %s. They have no ingress or egress "
				    "rules, but check that they do not need the present pod "
				    "network",
				    objects);
		break;
	}
}

static void check_kinds(struct migration_check *x)
{
	struct inventory_kind *end = x->inv.kinds + x->inv.n_kinds;
	const char *gap = inventory_find_gap(x->s, &x->inv);

	if (gap)
		migration_check_add(x, "unknown", "cannot list the cluster's kinds of policies: %s",
				    gap);
	for (struct inventory_kind *k = x->inv.kinds; k < end; k++)
		inventory_start_count(x->s, k);
	for (struct inventory_kind *k = x->inv.kinds; k < end; k++) {
		inventory_count(x->s, k);
		if (k->failure)
			migration_check_add(x, "unknown", "cannot count %s: %s", k->resource,
					    k->failure);
		else if (k->n_objects)
			report_objects(x, k);
	}
}

/* Returns the number of objects of a standard kind of policies. */
static size_t count_standard(struct migration_check *x, const char *resource)
{
	struct inventory_kind kind = {resource};

	inventory_count(x->s, &kind);
	if (kind.failure)
		migration_check_add(x, "unknown", "cannot count %s: %s", resource, kind.failure);
	return kind.n_objects;
}

/* Requires consent to the time in which neither pod network enforces the cluster's policies. Call
 * check_kinds() first. */
static void check_enforcement_gap(struct migration_check *x)
{
	static const char tiers[] = "clusternetworkpolicies.policy.networking.k8s.io";
	const bool has_consent = request_has(&x->s->request, CONSENT_FLAG);
	size_t n = count_standard(x, "networkpolicies.networking.k8s.io");

	if (text_has_line(x->inv.resources ?: "", tiers, strlen(tiers)))
		n += count_standard(x, tiers);
	for (const struct inventory_kind *k = x->inv.kinds; k < x->inv.kinds + x->inv.n_kinds;
	     k++) {
		if (k->meaning.class == OTHER_KINDS_POLICY ||
		    k->meaning.class == OTHER_KINDS_ADMIN_POLICY)
			n += k->n_objects;
	}
	if (n)
		migration_check_add(
			x, has_consent ? "differs" : "stops",
			"the cluster has %zu policy object(s). None is enforced during step 4 "
			"in " OTHER_NETWORK_PAGE
			", so all pods accept all connections in that time%s",
			n, has_consent ? "" : ". To accept that, add " CONSENT_FLAG);
}

/* Reports the Cilium settings with which the documented migration steps may not work. */
static void check_cilium_assumptions(struct migration_check *x, const json_t *data)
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
			migration_check_add(x, "unknown",
					    "Cilium has %s=%s, and the migration assumes its "
					    "default. Change that first, or plan an outage",
					    settings[i].key, TEXT_VALUE(value));
	}
	if (has_pods_of_family(&x->inv, true) &&
	    strcmp(lines_json_text(data, "enable-ipv6-masquerade"), "false") == 0)
		migration_check_add(x, "unknown",
				    "Cilium has enable-ipv6-masquerade=false, and the migration "
				    "assumes its default. Change that first, or plan an outage");
}

static void check_cilium_config(struct migration_check *x, const char *namespace)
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
		migration_check_add(x, "unknown", "cannot read Cilium's settings: %s",
				    messages_reason(c, &x->s->a));
	for (size_t i = 0; i < ARRAY_SIZE(features); i++) {
		if (strcmp(lines_json_text(data, features[i].key), "true") == 0)
			migration_check_add(x, "differs", "Cilium has %s: %s", features[i].key,
					    features[i].consequence);
	}
	check_cilium_assumptions(x, data);
	if (*lines_json_text(data, "cluster-id") > '0')
		migration_check_add(x, "differs",
				    "Cilium has a cluster-id: Loden has no cluster mesh");
}

static void check_network(struct migration_check *x, enum other_network_id id)
{
	const struct words tainted = inventory_tainted(x->s, &x->inv, id, NULL);
	const struct other_network *n = &other_network_table[id];

	if (tainted.n)
		migration_check_add(x, "differs",
				    "%zu Node(s), such as %s, have the taint %s. Without %s, you "
				    "must remove it",
				    tainted.n, tainted.v[0], n->taint, n->name);
	if (!x->inv.namespace[id])
		return;
	migration_check_add(x, "network", "%s", n->name);
	if (id == OTHER_NETWORK_CILIUM)
		check_cilium_config(x, x->inv.namespace[id]);
	else if (id == OTHER_NETWORK_CALICO)
		migration_calico_check(x);
	else
		migration_check_add(x, "unknown", "a migration from %s is not tested", n->name);
}

struct words run_migration_check(struct session *s)
{
	struct migration_check x = {s};
	const char *failure = inventory_read_daemon_sets(s, &x.inv);
	bool has_network = false;

	failure = failure ?: inventory_read_nodes(s, &x.inv);
	for (enum other_network_id id = 0; id < OTHER_NETWORK__COUNT; id++)
		has_network |= x.inv.namespace[id] != NULL;
	if (has_network && !failure)
		failure = inventory_read_pods(s, &x.inv);
	inventory_read_kinds(s, &x.inv);
	for (enum other_network_id id = 0; id < OTHER_NETWORK__COUNT; id++)
		check_network(&x, id);
	check_kinds(&x);
	if (has_network)
		check_enforcement_gap(&x);
	if (x.inv.has_kube_proxy)
		migration_check_add(&x, "kube-proxy", "DaemonSet");
	if (failure)
		migration_check_add(&x, "unknown", "cannot read the cluster's pod network: %s",
				    failure);
	else if (has_network)
		check_pod_network(&x);
	return x.facts;
}
