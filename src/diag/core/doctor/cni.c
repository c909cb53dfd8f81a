/* SPDX-License-Identifier: Apache-2.0 */
/* Checks the container runtime, and the CNI configuration and plugins that the runtime uses. */
#include <string.h>

#include "diag/core/doctor/check.h"
#include "model/health/condition_facts.h"

/* Truncates the fact's value to its first word, and returns that word. */
static const char *first_word(struct fact *f)
{
	f->value[strcspn(f->value, " ")] = '\0';
	return f->value;
}

/* ---- the runtime ---- */

static const char *service_of(const char *runtime)
{
	return strstr(runtime, "crio")	   ? "crio"
	       : strstr(runtime, "docker") ? "cri-docker"
					   : "containerd";
}

static bool runtime_down(struct ask *a)
{
	struct fact f, own;

	if (!ask_fact(a, "kubelet/runtime", &f) ||
	    !(fact_has(&f, "silent") || fact_has(&f, "missing")))
		return false;
	ask_prove(a, &f);
	ask_fill(a, "service",
		 facts_find(a->facts, "runtime/service", &own) ? own.value : service_of(f.value));
	return true;
}

/* Returns whether kubelet uses containerd, and reads the fact about its configuration file. */
static bool ask_containerd(struct ask *a, struct fact *ret_config)
{
	struct fact kubelet, process, config;

	if (!ask_fact(a, "kubelet/runtime", &kubelet) ||
	    !ask_fact(a, "runtime/process", &process) ||
	    !ask_fact(a, "runtime/config", ret_config) || strcmp(kubelet.value, "none") == 0 ||
	    strcmp(process.value, "containerd") != 0)
		return false;
	config = *ret_config;
	ask_fill(a, "config", first_word(&config));
	return true;
}

static bool without_cri(struct ask *a)
{
	char file[FACT_VALUE_SIZE];
	struct fact config;

	if (!ask_containerd(a, &config) || !fact_has(&config, "disabled"))
		return false;
	ask_prove(a, &config);
	ask_fill(a, "file", *fact_after(&config, "in", file) ? file : first_word(&config));
	return true;
}

static bool cgroup_drivers_differ(struct ask *a)
{
	struct fact config, group;

	if (!ask_fact(a, "runtime/wrong-group", &group) || strcmp(group.value, "none") == 0 ||
	    !ask_containerd(a, &config))
		return false;
	ask_prove(a, &group);
	return true;
}

/* ---- configurations ---- */

/* Returns whether the program `loden` is installed on the node. It is usually not installed if the
 * agent runs as a pod. */
static bool has_installer(const struct ask *a)
{
	struct fact f;

	return !facts_find(a->facts, "cni/installer", &f) || !text_begins(f.value, "none ");
}

/* Sets {by}, which selects the fix for this directory. The agent's pod installs plugins only in
 * /opt/cni/bin and /usr/lib/cni. */
static void name_installer(struct ask *a, const char *dir)
{
	const bool is_default = strcmp(dir, "/opt/cni/bin") == 0;
	const bool is_usual = is_default || strcmp(dir, "/usr/lib/cni") == 0;
	struct fact read_only;

	if (!is_default && facts_find(a->facts, "cni/read-only", &read_only) &&
	    strcmp(read_only.value, dir) == 0) {
		ask_prove(a, &read_only);
		ask_fill(a, "by", "nobody");
		return;
	}
	ask_fill(a, "by", has_installer(a) ? "loden" : is_usual ? "pod" : "volume");
}

/* Returns whether CRI-O is configured to select its CNI network by name. */
static bool is_named(struct ask *a, struct fact *ret_network)
{
	return ask_fact(a, "cni/network", ret_network) && strcmp(ret_network->value, "first") != 0;
}

static bool crio_passes_over(const struct fact *conf)
{
	return text_begins(conf->value, "invalid:") || text_begins(conf->value, "skipped:");
}

/* Finds the CNI configuration that the runtime uses, normally the file whose name sorts first.
 * CRI-O skips unusable files, or takes the file with its configured network name. Returns false if
 * the runtime has no configuration to use. */
static bool ask_used(struct ask *a, struct fact *ret)
{
	const char *at = NULL;
	struct fact f, network, in;
	const bool named = is_named(a, &network);
	const bool crio = facts_find(a->facts, "runtime/process", &f) && !strcmp(f.value, "crio");

	*ret = (struct fact){0};
	if (named ? !ask_fact(a, "cni/network/in", &in) : strcmp(network.value, "first") != 0)
		return false;
	while (ask_next(a, &at, "cni/conf/", &f)) {
		if (named ? strcmp(f.name + strlen("cni/conf/"), in.value) != 0
			  : crio && crio_passes_over(&f))
			continue;
		if (!ret->name[0] || strcmp(f.name, ret->name) < 0)
			*ret = f;
	}
	return ret->name[0] != '\0';
}

/* Finds any configuration that has the plugin flannel. */
static bool ask_ours(struct ask *a, struct fact *ret)
{
	const char *at = NULL;

	while (ask_next(a, &at, "cni/conf/", ret)) {
		if (fact_has(ret, "flannel"))
			return true;
	}
	return false;
}

/* Finds the CNI configuration with the plugin flannel, unless the runtime uses another
 * configuration. */
static bool ask_ours_used(struct ask *a, struct fact *ret)
{
	return ask_used(a, ret) ? fact_has(ret, "flannel") : ask_ours(a, ret);
}

static bool has_no_conf(struct ask *a, struct fact *ret_n)
{
	return ask_fact(a, "cni/conf/", ret_n) && strcmp(ret_n->value, "0") == 0;
}

/* Sets {dir} to a CNI directory, {config} to the file that configures it, and {service} to the
 * runtime. Returns false if the directory is a default, or if the file is recreated at each start,
 * as by k3s and MicroK8s. */
static bool name_dir(struct ask *a, const char *name)
{
	char file[FACT_VALUE_SIZE];
	struct fact dir;

	if (!ask_fact(a, name, &dir))
		return false;
	fact_after(&dir, "in", file);
	if (!text_begins(file, "/etc/containerd/") && !text_begins(file, "/etc/crio/"))
		return false;
	ask_prove(a, &dir);
	ask_fill_once(a, "dir", first_word(&dir));
	ask_fill(a, "config", file);
	ask_fill(a, "service", text_begins(file, "/etc/crio/") ? "crio" : "containerd");
	return true;
}

static bool conf_elsewhere(struct ask *a)
{
	struct fact n, ours;

	if (!has_no_conf(a, &n) || !ask_fact(a, "/etc/cni/net.d/10-flannel.conflist", &ours) ||
	    strcmp(ours.value, "there") != 0 || !name_dir(a, "cni/conf-dir"))
		return false;
	ask_prove(a, &ours);
	return true;
}

static bool conf_missing(struct ask *a)
{
	struct fact n, dir, kubelet, bins, ours;

	if (!has_no_conf(a, &n) || !ask_fact(a, "cni/conf-dir", &dir) ||
	    !ask_fact(a, "kubelet/runtime", &kubelet) || strcmp(kubelet.value, "none") == 0)
		return false;
	ask_prove(a, &dir);
	ask_prove(a, &n);
	ask_fill(a, "dir", first_word(&dir));
	if (!facts_find(a->facts, "/etc/cni/net.d/10-flannel.conflist", &ours) ||
	    strcmp(ours.value, "there") != 0 || !ask_fact(a, "cni/bin-dir", &bins)) {
		ask_fill(a, "kind", has_installer(a) ? "none" : "pod");
		return true;
	}
	ask_prove(a, &bins);
	ask_prove(a, &ours);
	ask_fill(a, "kind", has_installer(a) ? "elsewhere" : "volume");
	ask_fill(a, "plugins", first_word(&bins));
	return true;
}

/* Sets {file} to the configuration's path, and {dir} to its directory. */
static void name_conf(struct ask *a, const struct fact *conf)
{
	char path[TEMPLATE_VALUE_SIZE];
	struct fact dir;

	if (!ask_fact(a, "cni/conf-dir", &dir))
		return;
	text_add(&TEXT(path), "%s/%s", first_word(&dir), conf->name + strlen("cni/conf/"));
	ask_prove(a, conf);
	ask_fill(a, "dir", dir.value);
	ask_fill(a, "file", path);
}

static bool conf_invalid(struct ask *a)
{
	struct fact used, kubelet;

	if (facts_find(a->facts, "kubelet/runtime", &kubelet) && !strcmp(kubelet.value, "none"))
		return false; /* without kubelet, the CNI configuration may be unused */
	if (!ask_used(a, &used) || !text_begins(used.value, "invalid:"))
		return false;
	name_conf(a, &used);
	ask_fill(a, "by", has_installer(a) ? "loden" : "pod");
	return true;
}

/* Returns whether the CNI configuration gives a pod its interface without flannel. Multus does not
 * count, because it calls the next configuration. Canal does not count, because it uses the node's
 * subnet. */
static bool is_other_network(const struct fact *conf)
{
	static const char *const types[] = {
		"bridge",    "ptp",	   "macvlan",
		"ipvlan",    "cilium-cni", "calico-ipam",
		"weave-net", "antrea",	   "ovn-k8s-cni-overlay",
		"kube-ovn",  "aws-cni",
	};

	for (size_t i = 0; i < ARRAY_SIZE(types) && !fact_has(conf, "flannel"); i++) {
		if (fact_has(conf, types[i]))
			return true;
	}
	return false;
}

static bool is_migration_pending(const struct ask *a)
{
	_cleanup_(conditions_clear) struct conditions all = {0};

	return condition_facts_read(a->facts, &all) &&
	       conditions_find(&all, FAULT_MIGRATION_PENDING);
}

static bool other_first(struct ask *a)
{
	struct fact network, used, ours;

	if (is_named(a, &network) || !ask_used(a, &used) || !is_other_network(&used) ||
	    !ask_ours(a, &ours) || is_migration_pending(a))
		return false;
	name_conf(a, &used);
	ask_prove(a, &ours);
	return true;
}

static bool other_named(struct ask *a)
{
	struct fact network, in, used, ours;
	bool there;

	if (!is_named(a, &network) || !ask_fact(a, "cni/network/in", &in) || !ask_ours(a, &ours))
		return false;
	there = ask_used(a, &used);
	if (there ? !is_other_network(&used) : a->missing.len != 0)
		return false;
	ask_prove(a, &network);
	ask_prove(a, there ? &used : &in);
	ask_prove(a, &ours);
	ask_fill(a, "network", network.value);
	ask_fill(a, "state",
		 there ? "which is not Loden's" : "and waits for a configuration with this name");
	return true;
}

/* ---- plugins ---- */

/* Returns the directory that has the plugin. For a missing plugin, returns the first directory that
 * was searched. */
static const char *dir_of(const struct fact *plugin, char ret[FACT_VALUE_SIZE])
{
	char *slash;

	if (text_begins(plugin->value, "missing "))
		return fact_after(plugin, "in", ret);
	text_copy(ret, FACT_VALUE_SIZE, strchr(plugin->value, ' ') + 1);
	ret[strcspn(ret, " ")] = '\0';
	slash = strrchr(ret, '/');
	if (slash)
		*slash = '\0';
	return ret;
}

/* Returns whether the configuration, or the runtime itself, needs this plugin. */
static bool is_needed(const struct ask *a, const struct fact *conf, const char *type)
{
	struct fact own;

	return fact_has(conf, type) ||
	       (facts_find(a->facts, "runtime/plugins", &own) && fact_has(&own, type));
}

/* Finds the plugins that Loden's CNI configuration needs and whose fact begins with `state`. If
 * `also` is not NULL, the fact must contain that word. Only the plugins of one directory are taken,
 * and `ret_dir` gets this directory. */
static bool find_in_dir(struct ask *a, const char *state, const char *also,
			char ret_dir[FACT_VALUE_SIZE])
{
	char dir[FACT_VALUE_SIZE];
	const char *at = NULL, *type;
	struct fact used, f;

	ret_dir[0] = '\0';
	if (!ask_ours_used(a, &used))
		return false;
	while (ask_next(a, &at, "cni/plugin/", &f)) {
		type = f.name + strlen("cni/plugin/");
		if (!is_needed(a, &used, type) || !text_begins(f.value, state) ||
		    (also && !fact_has(&f, also)))
			continue;
		if (strcmp(dir_of(&f, dir), ret_dir) != 0 && ret_dir[0])
			continue;
		text_copy(ret_dir, FACT_VALUE_SIZE, dir);
		ask_prove(a, &f);
		ask_fill(a, "plugin", type);
	}
	return ret_dir[0] != '\0';
}

/* Finds the plugins like find_in_dir(), and sets {dir} and {by}. */
static bool find_plugins(struct ask *a, const char *state)
{
	char dir[FACT_VALUE_SIZE];

	if (!find_in_dir(a, state, NULL, dir))
		return false;
	ask_fill(a, "dir", dir);
	name_installer(a, dir);
	return true;
}

/* Returns whether some plugin exists only in the runtime's current plugin directory. The runtime
 * must then keep using this directory. */
static bool has_plugins_of_others(struct ask *a)
{
	const char *at = NULL;
	struct fact f;

	while (ask_next(a, &at, "cni/plugin/", &f)) {
		if (fact_has(&f, "only-there"))
			return true;
	}
	return false;
}

/* Returns whether plugins that the runtime cannot find are in the directory where Loden installs
 * plugins. The fix changes the runtime's plugin directory, if that is configurable. */
static bool plugins_elsewhere(struct ask *a)
{
	char dir[FACT_VALUE_SIZE];
	struct fact bins;

	if (!find_in_dir(a, "missing ", "but-in", dir) || has_plugins_of_others(a) ||
	    !ask_fact(a, "cni/bin-dir", &bins))
		return false;
	if (fact_has(&bins, "default")) {
		ask_prove(a, &bins);
		ask_fill(a, "dir", dir);
	} else if (!name_dir(a, "cni/bin-dir")) {
		return false;
	} else if (has_installer(a)) {
		ask_fill(a, "by", "edit");
		return true;
	}
	name_installer(a, dir);
	return true;
}

static bool plugin_missing(struct ask *a)
{
	return find_plugins(a, "missing ");
}

static bool plugin_damaged(struct ask *a)
{
	return find_plugins(a, "damaged ");
}

static bool plugin_foreign(struct ask *a)
{
	return find_plugins(a, "foreign ");
}

static bool plugin_not_executable(struct ask *a)
{
	return find_plugins(a, "not-executable ");
}

static bool plugin_noexec(struct ask *a)
{
	return find_plugins(a, "noexec ");
}

static bool plugin_denied(struct ask *a)
{
	return find_plugins(a, "denied ");
}

static bool plugin_unloadable(struct ask *a)
{
	return find_plugins(a, "unloadable ");
}

static bool portmap_lacks_tools(struct ask *a)
{
	struct fact used, portmap, iptables, nft;
	char dir[FACT_VALUE_SIZE];

	if (!ask_used(a, &used) || !fact_has(&used, "portmap") || !fact_has(&used, "flannel"))
		return false;
	if (!ask_fact(a, "cni/plugin/portmap", &portmap) || !text_begins(portmap.value, "fine ") ||
	    fact_has(&portmap, "loden"))
		return false;
	if (!ask_fact(a, "runtime/iptables", &iptables) || !ask_fact(a, "runtime/nft", &nft))
		return false;
	if (!text_begins(iptables.value, "none ") || !text_begins(nft.value, "none "))
		return false;
	ask_prove(a, &portmap);
	ask_prove(a, &iptables);
	ask_prove(a, &nft);
	ask_fill(a, "plugin", "portmap");
	ask_fill(a, "dir", dir_of(&portmap, dir));
	name_installer(a, dir);
	return true;
}

/* Returns whether a CNI directory is read-only while a CNI configuration or plugin is missing.
 * Otherwise a read-only directory is harmless. */
static bool folder_read_only(struct ask *a)
{
	char proof[FACT_VALUE_SIZE], missing[FACT_VALUE_SIZE];
	struct ask quiet = {.facts = a->facts, .missing = TEXT(missing), .proof = TEXT(proof)};
	const char *at = NULL;
	bool found = false;
	struct fact f;

	if (!has_no_conf(a, &f) && !find_plugins(&quiet, "missing "))
		return false;
	while (ask_next(a, &at, "disk/", &f)) {
		if (!fact_has(&f, "ro") || !strstr(f.name, "/cni/"))
			continue;
		ask_prove(a, &f);
		ask_fill_once(a, "dir", f.name + strlen("disk"));
		found = true;
	}
	return found;
}

static bool subnet_missing(struct ask *a)
{
	const char *at = NULL;
	struct fact subnet, f;

	if (!ask_fact(a, "cni/subnet", &subnet) || !text_begins(subnet.value, "none,"))
		return false;
	while (ask_next(a, &at, "cni/conf/", &f)) {
		if (!fact_has(&f, "flannel"))
			continue;
		ask_prove(a, &subnet);
		ask_fill(a, "file", strrchr(subnet.value, ' ') + 1);
		return true;
	}
	return false;
}

static const struct check checks[] = {
	{FAULT_RUNTIME_DOWN, runtime_down, .pre = true},
	{FAULT_CONTAINERD_WITHOUT_CRI, without_cri, .pre = true},
	{FAULT_CGROUP_DRIVERS_DIFFER, cgroup_drivers_differ},
	{FAULT_CNI_CONF_ELSEWHERE, conf_elsewhere},
	{FAULT_CNI_FOLDER_READ_ONLY, folder_read_only},
	{FAULT_CNI_CONF_MISSING, conf_missing},
	{FAULT_CNI_CONF_INVALID, conf_invalid},
	{FAULT_CNI_CONF_OF_OTHERS, other_first},
	{FAULT_CRIO_USES_OTHER_NETWORK, other_named},
	{FAULT_CNI_PLUGINS_ELSEWHERE, plugins_elsewhere},
	{FAULT_CNI_PLUGIN_MISSING, plugin_missing},
	{FAULT_CNI_PLUGIN_DAMAGED, plugin_damaged},
	{FAULT_CNI_PLUGIN_FOR_OTHERS, plugin_foreign},
	{FAULT_CNI_PLUGIN_NOT_EXECUTABLE, plugin_not_executable},
	{FAULT_CNI_PLUGINS_NOEXEC, plugin_noexec},
	{FAULT_CNI_PLUGIN_DENIED, plugin_denied},
	{FAULT_CNI_PLUGIN_UNLOADABLE, plugin_unloadable},
	{FAULT_PORTMAP_LACKS_IPTABLES, portmap_lacks_tools},
	{FAULT_SUBNET_MISSING, subnet_missing},
};

const struct check_group doctor_cni_checks = {checks, ARRAY_SIZE(checks)};
