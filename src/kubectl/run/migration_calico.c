/* SPDX-License-Identifier: Apache-2.0 */
#include "kubectl/run/migration_calico.h"

#include <string.h>

#include "base/text.h"
#include "kubectl/messages.h"
#include "wire/lines_json.h"

#define NOT_COVERED                                                 \
	", which the migration does not cover. Change that first, " \
	"or see \"With an outage\" in " OTHER_NETWORK_PAGE
#define FELIX_FALSE "false\n0\nno\nn\nf"
#define FELIX_TRUE  "true\n1\nyes\ny\nt"

/* Felix's settings that select a mode (felix/config/config_params.go). With nftablesMode Auto,
 * Felix follows kube-proxy's mode, so cli/check.c looks for Felix's table on the node. */
static const struct setting {
	const char *field;    /* the setting's field in a FelixConfiguration */
	const char *variable; /* the setting's environment variable in calico-node, in lower case */
	const char *covered;  /* the values that the migration covers, in lower case, a line each */
	const char *mode;     /* describes the mode that a value outside `covered` selects */
} settings[] = {
	{"bpfEnabled", "felix_bpfenabled", FELIX_FALSE, "the eBPF data plane"},
	{"nftablesMode", "felix_nftablesmode", "disabled\nauto", "the nftables data plane"},
	{"useInternalDataplaneDriver", "felix_useinternaldataplanedriver", FELIX_TRUE,
	 "an external data plane"},
	{"wireguardEnabled", "felix_wireguardenabled", FELIX_FALSE, "WireGuard"},
	{"wireguardEnabledV6", "felix_wireguardenabledv6", FELIX_FALSE, "WireGuard for IPv6"},
	{NULL, "calico_networking_backend", "bird\nvxlan", "another program's pod network"},
};

static const char *lower_case(const char *text, struct arena *a)
{
	char *copy = arena_strdup(a, text);

	for (char *c = copy; *c; c++) {
		if (*c >= 'A' && *c <= 'Z')
			*c += 'a' - 'A';
	}
	return copy;
}

/* Runs `kubectl get`, and returns the parsed JSON. Returns NULL if kubectl prints nothing or
 * fails. */
static json_t *get(struct migration_check *x, const char *what, struct words words)
{
	const struct kubectl_call *c =
		call_run(x->s, NULL, words_join(&x->s->a, WORDS("get", "-o", "json"), words));
	json_t *result = json_loads(buffer_text(&c->out), 0, NULL);

	if (c->code != 0 || (!result && c->out.len))
		migration_check_add(x, "unknown",
				    "Calico's mode is not known, because %s cannot be read: %s",
				    what, messages_reason(c, &x->s->a));
	return result;
}

typedef void check_object_fn(struct migration_check *x, const char *name, const json_t *spec);

/* Checks each object of a cluster-wide resource, if the API server has that resource. */
static void check_each(struct migration_check *x, const char *resource, check_object_fn *check)
{
	json_auto_t *list = NULL;
	const json_t *items;

	if (!words_is_one_of(resource, x->inv.resources))
		return;
	list = get(x, resource, WORDS(resource));
	items = json_object_get(list, "items");
	for (size_t i = 0; i < json_array_size(items); i++) {
		const json_t *o = json_array_get(items, i);

		check(x, listings_text_at(o, "metadata.name"), json_object_get(o, "spec"));
	}
}

/* ---- IP pools ---- */

static bool has_use(const json_t *spec, const char *use)
{
	const json_t *uses = json_object_get(spec, "allowedUses");

	for (size_t i = 0; i < json_array_size(uses); i++) {
		if (strcmp(json_string_value(json_array_get(uses, i)) ?: "", use) == 0)
			return true;
	}
	return false;
}

static bool is_off(const char *mode)
{
	return !*mode || strcmp(mode, "Never") == 0;
}

/* Returns the name of the pool's encapsulation, or NULL if the pool uses VXLAN. */
static const char *other_encapsulation(const json_t *spec, struct arena *a)
{
	const char *ipip = lines_json_text(spec, "ipipMode");
	const char *vxlan = lines_json_text(spec, "vxlanMode");

	if (!is_off(ipip) || json_is_true(listings_at(spec, "ipip.enabled")))
		return "IPIP";
	if (is_off(vxlan))
		return "BGP without encapsulation";
	if (words_is_one_of(vxlan, "Always\nCrossSubnet"))
		return NULL;
	return arena_printf(a, "the unrecognized vxlanMode %s", TEXT_VALUE(vxlan));
}

static void check_pool(struct migration_check *x, const char *name, const json_t *spec)
{
	const char *encapsulation = other_encapsulation(spec, &x->s->a);
	const char *range = lines_json_text(spec, "cidr");
	const char *pool = arena_printf(&x->s->a, "Calico's IP pool %s (%s)", TEXT_VALUE(name),
					TEXT_VALUE(range));
	struct cidr cidr;

	if (cidr_parse(range, &cidr)) {
		if (json_is_true(json_object_get(spec, "disabled")) &&
		    !inventory_find_pod(&x->inv, &cidr))
			return;
		x->pools = arena_room(&x->s->a, x->pools, x->n_pools, &x->pools_room, sizeof(cidr));
		x->pools[x->n_pools++] = cidr;
	}
	if (has_use(spec, "LoadBalancer") && !has_use(spec, "Workload"))
		migration_check_add(x, "differs",
				    "Loden lacks LoadBalancer addresses, so %s will stop applying",
				    pool);
	else if (encapsulation)
		migration_check_add(x, "unknown", "%s uses %s" NOT_COVERED, pool, encapsulation);
	else if (!json_is_true(json_object_get(spec, "natOutgoing")))
		migration_check_add(x, "differs",
				    "%s uses VXLAN, but does not masquerade. The migration assumes "
				    "natOutgoing: true, so set that first",
				    pool);
	else
		migration_check_add(x, "ok", "%s uses VXLAN", pool);
}

/* ---- BGP ---- */

/* Reports the Service addresses that Calico announces. */
static void check_bgp(struct migration_check *x, const char *name, const json_t *spec)
{
	static const char *const lists[] = {"serviceClusterIPs", "serviceExternalIPs",
					    "serviceLoadBalancerIPs"};

	for (size_t i = 0; i < ARRAY_SIZE(lists); i++) {
		if (json_array_size(json_object_get(spec, lists[i])))
			migration_check_add(x, "differs",
					    "Loden lacks BGP, so it does not announce the %s of "
					    "Calico's BGPConfiguration %s",
					    lists[i], TEXT_VALUE(name));
	}
}

/* ---- the data plane ---- */

/* Reports a setting whose value the migration does not cover. `place` describes where the value is
 * set. */
static void check_setting(struct migration_check *x, const struct setting *setting,
			  const char *value, const char *place)
{
	if (*value && !words_is_one_of(lower_case(value, &x->s->a), setting->covered))
		migration_check_add(x, "unknown", "Calico is set up for %s (%s is %s)" NOT_COVERED,
				    setting->mode, place, TEXT_VALUE(value));
}

static void check_felix(struct migration_check *x, const char *name, const json_t *spec)
{
	for (const struct setting *s = settings; s < settings + ARRAY_SIZE(settings); s++) {
		const json_t *value = s->field ? json_object_get(spec, s->field) : NULL;
		const char *boolean = json_is_true(value) ? "true" : "false";

		if (value)
			check_setting(x, s, json_string_value(value) ?: boolean,
				      arena_printf(&x->s->a, "%s of the FelixConfiguration %s",
						   s->field, TEXT_VALUE(name)));
	}
}

static void check_installation(struct migration_check *x, const char *name, const json_t *spec)
{
	const char *data_plane = listings_text_at(spec, "calicoNetwork.linuxDataplane");
	const char *plugin = listings_text_at(spec, "cni.type");

	if (*data_plane && strcmp(data_plane, "Iptables") != 0)
		migration_check_add(x, "unknown",
				    "Calico's Installation %s has the data plane %s" NOT_COVERED,
				    TEXT_VALUE(name), TEXT_VALUE(data_plane));
	if (*plugin && strcmp(plugin, "Calico") != 0)
		migration_check_add(x, "unknown",
				    "Calico's Installation %s has the CNI plugin %s" NOT_COVERED,
				    TEXT_VALUE(name), TEXT_VALUE(plugin));
}

/* ---- the variables of calico-node, which override the FelixConfigurations ---- */

/* Returns the setting of a variable, or NULL if the variable selects no mode. Felix ignores the
 * case of a variable's name. */
static const struct setting *find_setting(const char *variable, struct arena *a)
{
	const char *name = lower_case(variable, a);

	for (const struct setting *s = settings; s < settings + ARRAY_SIZE(settings); s++) {
		if (strcmp(name, s->variable) == 0)
			return s;
	}
	return NULL;
}

static void check_variable(struct migration_check *x, const char *name, const char *value)
{
	const struct setting *setting = find_setting(name, &x->s->a);

	if (setting)
		check_setting(x, setting, value ?: "",
			      arena_printf(&x->s->a, "the variable %s of calico-node", name));
}

static json_t *get_config_map(struct migration_check *x, const char *name)
{
	if (!words_is_name(name))
		return NULL;
	return get(x, arena_printf(&x->s->a, "the ConfigMap %s", name),
		   WORDS("configmap", "-n", x->inv.namespace[OTHER_NETWORK_CALICO], name,
			 "--ignore-not-found"));
}

static void check_env(struct migration_check *x, const json_t *entry)
{
	const char *name = lines_json_text(entry, "name");
	const json_t *from = json_object_get(entry, "valueFrom");
	const json_t *ref = json_object_get(from, "configMapKeyRef");
	json_auto_t *map = NULL;

	if (!find_setting(name, &x->s->a))
		return;
	if (ref) {
		map = get_config_map(x, lines_json_text(ref, "name"));
		check_variable(
			x, name,
			lines_json_text(json_object_get(map, "data"), lines_json_text(ref, "key")));
	} else if (from) {
		migration_check_add(x, "unknown",
				    "Calico's mode is not known, because this check does not read "
				    "the source of the variable %s of calico-node",
				    name);
	} else {
		check_variable(x, name, lines_json_text(entry, "value"));
	}
}

static void check_env_from(struct migration_check *x, const json_t *entry)
{
	json_auto_t *map = get_config_map(x, listings_text_at(entry, "configMapRef.name"));
	const char *prefix = lines_json_text(entry, "prefix"), *key;
	json_t *data = json_object_get(map, "data"), *value;

	if (!json_object_get(entry, "configMapRef"))
		migration_check_add(
			x, "unknown",
			"Calico's mode is not known, because calico-node gets variables "
			"from a Secret, which this check does not read");
	json_object_foreach(data, key, value) check_variable(
		x, arena_printf(&x->s->a, "%s%s", prefix, key), json_string_value(value));
}

static void check_container(struct migration_check *x, const json_t *container)
{
	const json_t *env = json_object_get(container, "env");
	const json_t *env_from = json_object_get(container, "envFrom");

	for (size_t i = 0; i < json_array_size(env); i++)
		check_env(x, json_array_get(env, i));
	for (size_t i = 0; i < json_array_size(env_from); i++)
		check_env_from(x, json_array_get(env_from, i));
}

static void check_daemon_sets(struct migration_check *x)
{
	const char *agent = other_network_table[OTHER_NETWORK_CALICO].container;
	json_auto_t *list =
		get(x, "its DaemonSet",
		    WORDS("daemonsets.apps", "-n", x->inv.namespace[OTHER_NETWORK_CALICO]));
	const json_t *sets = json_object_get(list, "items");

	for (size_t i = 0; i < json_array_size(sets); i++) {
		const json_t *containers =
			listings_at(json_array_get(sets, i), "spec.template.spec.containers");

		for (size_t k = 0; k < json_array_size(containers); k++) {
			const json_t *container = json_array_get(containers, k);

			if (strcmp(lines_json_text(container, "name"), agent) == 0)
				check_container(x, container);
		}
	}
}

void migration_calico_check(struct migration_check *x)
{
	/* Check both API groups. If Calico's API server is installed, they have the same
	 * objects. */
	check_each(x, "ippools.crd.projectcalico.org", check_pool);
	check_each(x, "ippools.projectcalico.org", check_pool);
	if (!x->n_pools)
		migration_check_add(
			x, "unknown",
			"Calico's encapsulation is not known, because no IPPool in use "
			"was found. The migration covers only VXLAN with the Kubernetes "
			"datastore: see calicoctl get ippools -o wide");
	check_each(x, "felixconfigurations.crd.projectcalico.org", check_felix);
	check_each(x, "felixconfigurations.projectcalico.org", check_felix);
	check_each(x, "bgpconfigurations.crd.projectcalico.org", check_bgp);
	check_each(x, "bgpconfigurations.projectcalico.org", check_bgp);
	check_each(x, "installations.operator.tigera.io", check_installation);
	check_daemon_sets(x);
}
