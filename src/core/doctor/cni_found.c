/* SPDX-License-Identifier: Apache-2.0 */
#include "core/doctor/cni_found.h"

#include <string.h>

#define FULL_KIB 256

static bool begins(const char *text, const char *with)
{
	return strncmp(text, with, strlen(with)) == 0;
}

static uint64_t number(const char *text)
{
	uint64_t n = 0;

	while (*text >= '0' && *text <= '9')
		n = n * 10 + (uint64_t)(*text++ - '0');
	return n;
}

/* Cuts the value behind its first word. */
static const char *first_word(struct fact *f)
{
	f->value[strcspn(f->value, " ")] = '\0';
	return f->value;
}

/* Gives {name} a value, unless it has one: commands take only one. */
static void word_once(struct ask *a, const char *name, const char *value)
{
	for (size_t i = 0; i < a->n_words; i++) {
		if (strcmp(a->words[i].name, name) == 0)
			return;
	}
	ask_word(a, name, value);
}

/* ---- disks ---- */

typedef bool disk_fn(const struct fact *disk);

static bool find_disk(struct ask *a, disk_fn *is_it)
{
	const char *at = NULL;
	struct fact disk;
	bool found = false;

	while (ask_next(a, &at, "disk/", &disk)) {
		if (!is_it(&disk))
			continue;
		ask_prove(a, &disk);
		word_once(a, "dir", disk.name + strlen("disk"));
		found = true;
	}
	return found;
}

static bool is_full(const struct fact *disk)
{
	char free[FACT_VALUE_SIZE];

	return fact_has(disk, "rw") && number(fact_after(disk, "free", free)) < FULL_KIB;
}

static bool lacks_inodes(const struct fact *disk)
{
	return fact_has(disk, "rw") && fact_has(disk, "inodes") && !is_full(disk);
}

/* These are written for each pod. */
static bool is_read_only(const struct fact *disk)
{
	return fact_has(disk, "ro") &&
	       (begins(disk->name, "disk/var/") || begins(disk->name, "disk/run/"));
}

static bool is_read_only_folder(const struct fact *disk)
{
	return fact_has(disk, "ro") && !is_read_only(disk);
}

bool cni_found_disk_full(struct ask *a)
{
	return find_disk(a, is_full);
}

bool cni_found_inodes_used_up(struct ask *a)
{
	return find_disk(a, lacks_inodes);
}

bool cni_found_disk_read_only(struct ask *a)
{
	return find_disk(a, is_read_only);
}

/* ---- the runtime ---- */

static const char *service_of(const char *runtime)
{
	return strstr(runtime, "crio")	   ? "crio"
	       : strstr(runtime, "docker") ? "cri-docker"
					   : "containerd";
}

bool cni_found_runtime_down(struct ask *a)
{
	struct fact f, own;

	if (!ask_fact(a, "kubelet/runtime", &f) ||
	    !(fact_has(&f, "silent") || fact_has(&f, "missing")))
		return false;
	ask_prove(a, &f);
	ask_word(a, "service",
		 facts_find(a->facts, "runtime/service", &own) ? own.value : service_of(f.value));
	return true;
}

/* The configuration file of containerd, if kubelet uses that. */
static bool ask_containerd(struct ask *a, struct fact *ret_config)
{
	struct fact kubelet, process, config;

	if (!ask_fact(a, "kubelet/runtime", &kubelet) ||
	    !ask_fact(a, "runtime/process", &process) ||
	    !ask_fact(a, "runtime/config", ret_config) || strcmp(kubelet.value, "none") == 0 ||
	    strcmp(process.value, "containerd") != 0)
		return false;
	config = *ret_config;
	ask_word(a, "config", first_word(&config));
	return true;
}

bool cni_found_without_cri(struct ask *a)
{
	char file[FACT_VALUE_SIZE];
	struct fact config;

	if (!ask_containerd(a, &config) || !fact_has(&config, "disabled"))
		return false;
	ask_prove(a, &config);
	ask_word(a, "file", *fact_after(&config, "in", file) ? file : first_word(&config));
	return true;
}

bool cni_found_cgroup_drivers_differ(struct ask *a)
{
	struct fact config, group;

	if (!ask_fact(a, "runtime/wrong-group", &group) || strcmp(group.value, "none") == 0 ||
	    !ask_containerd(a, &config))
		return false;
	ask_prove(a, &group);
	return true;
}

/* ---- configurations ---- */

/* CRI-O can be told which network to use. */
static bool is_named(struct ask *a, struct fact *ret_network)
{
	return ask_fact(a, "cni/network", ret_network) && strcmp(ret_network->value, "first") != 0;
}

/* The configuration that the runtime uses: the one whose name sorts first. CRI-O passes over
 * invalid ones, or takes the one with the network that it is told. False: there is none. */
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
			  : crio && begins(f.value, "invalid:"))
			continue;
		if (!ret->name[0] || strcmp(f.name, ret->name) < 0)
			*ret = f;
	}
	return ret->name[0] != '\0';
}

/* Any configuration with the plugin flannel. */
static bool ask_ours(struct ask *a, struct fact *ret)
{
	const char *at = NULL;

	while (ask_next(a, &at, "cni/conf/", ret)) {
		if (fact_has(ret, "flannel"))
			return true;
	}
	return false;
}

/* Ours, if the runtime uses it, or has none that it uses. */
static bool ask_ours_used(struct ask *a, struct fact *ret)
{
	return ask_used(a, ret) ? fact_has(ret, "flannel") : ask_ours(a, ret);
}

static bool has_no_conf(struct ask *a, struct fact *ret_n)
{
	return ask_fact(a, "cni/conf/", ret_n) && strcmp(ret_n->value, "0") == 0;
}

/* Where can the directory be changed? False: it is a default, or the file is made anew at each
 * start, as those of k3s and MicroK8s. */
static bool name_dir(struct ask *a, const char *name)
{
	char file[FACT_VALUE_SIZE];
	struct fact dir;

	if (!ask_fact(a, name, &dir))
		return false;
	fact_after(&dir, "in", file);
	if (!begins(file, "/etc/containerd/") && !begins(file, "/etc/crio/"))
		return false;
	ask_prove(a, &dir);
	word_once(a, "dir", first_word(&dir));
	ask_word(a, "config", file);
	ask_word(a, "service", service_of(file));
	return true;
}

bool cni_found_conf_elsewhere(struct ask *a)
{
	struct fact n, ours;

	if (!has_no_conf(a, &n) || !ask_fact(a, "/etc/cni/net.d/10-flannel.conflist", &ours) ||
	    strcmp(ours.value, "there") != 0 || !name_dir(a, "cni/conf-dir"))
		return false;
	ask_prove(a, &ours);
	return true;
}

bool cni_found_conf_missing(struct ask *a)
{
	struct fact n, dir, kubelet, bins, ours;

	if (!has_no_conf(a, &n) || !ask_fact(a, "cni/conf-dir", &dir) ||
	    !ask_fact(a, "kubelet/runtime", &kubelet) || strcmp(kubelet.value, "none") == 0)
		return false;
	ask_prove(a, &dir);
	ask_prove(a, &n);
	ask_word(a, "dir", first_word(&dir));
	if (!facts_find(a->facts, "/etc/cni/net.d/10-flannel.conflist", &ours) ||
	    strcmp(ours.value, "there") != 0 || !ask_fact(a, "cni/bin-dir", &bins)) {
		ask_word(a, "kind", "none");
		return true;
	}
	ask_prove(a, &bins);
	ask_prove(a, &ours);
	ask_word(a, "kind", "elsewhere");
	ask_word(a, "plugins", first_word(&bins));
	return true;
}

/* {file}: its path, {dir}: where it is. */
static void name_conf(struct ask *a, const struct fact *conf)
{
	char path[ASK_WORD_SIZE];
	struct fact dir;

	if (!ask_fact(a, "cni/conf-dir", &dir))
		return;
	text_add(&TEXT(path), "%s/%s", first_word(&dir), conf->name + strlen("cni/conf/"));
	ask_prove(a, conf);
	ask_word(a, "dir", dir.value);
	ask_word(a, "file", path);
}

bool cni_found_conf_invalid(struct ask *a)
{
	struct fact used, kubelet;

	if (facts_find(a->facts, "kubelet/runtime", &kubelet) && !strcmp(kubelet.value, "none"))
		return false; /* perhaps nobody reads it */
	if (!ask_used(a, &used) || !begins(used.value, "invalid:"))
		return false;
	name_conf(a, &used);
	return true;
}

/* Plugins that give a pod its interface without flannel. Others, such as Multus, call the next
 * configuration, and Canal uses the node's subnet. */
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

bool cni_found_other_first(struct ask *a)
{
	struct fact network, used, ours;

	if (is_named(a, &network) || !ask_used(a, &used) || !is_other_network(&used) ||
	    !ask_ours(a, &ours))
		return false;
	name_conf(a, &used);
	ask_prove(a, &ours);
	return true;
}

bool cni_found_other_named(struct ask *a)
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
	ask_word(a, "network", network.value);
	ask_word(a, "state",
		 there ? "which is not Loden's" : "and waits for a configuration with this name");
	return true;
}

/* ---- plugins ---- */

/* Plugins in this state that our configuration needs. {dir} is their directory. */
static bool find_plugins(struct ask *a, const char *state, const char *also)
{
	const char *at = NULL, *type;
	struct fact used, f;
	bool found = false;

	if (!ask_ours_used(a, &used))
		return false;
	while (ask_next(a, &at, "cni/plugin/", &f)) {
		type = f.name + strlen("cni/plugin/");
		if (!fact_has(&used, type) || !begins(f.value, state) ||
		    (also && !fact_has(&f, also)))
			continue;
		ask_prove(a, &f);
		ask_word(a, "plugin", type);
		found = true;
	}
	if (found && ask_fact(a, "cni/bin-dir", &f))
		ask_word(a, "dir", first_word(&f));
	return found;
}

/* Then the runtime has to keep its directory. */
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

/* They are where Loden installs them. */
bool cni_found_plugins_elsewhere(struct ask *a)
{
	return find_plugins(a, "missing ", "but-in") && !has_plugins_of_others(a) &&
	       name_dir(a, "cni/bin-dir");
}

bool cni_found_plugin_missing(struct ask *a)
{
	return find_plugins(a, "missing ", NULL);
}

bool cni_found_plugin_damaged(struct ask *a)
{
	return find_plugins(a, "damaged ", NULL);
}

bool cni_found_plugin_foreign(struct ask *a)
{
	return find_plugins(a, "foreign ", NULL);
}

bool cni_found_plugin_not_executable(struct ask *a)
{
	return find_plugins(a, "not-executable ", NULL);
}

bool cni_found_plugin_noexec(struct ask *a)
{
	return find_plugins(a, "noexec ", NULL);
}

bool cni_found_portmap_lacks_tools(struct ask *a)
{
	struct fact used, portmap, iptables, nft, dir;

	if (!ask_used(a, &used) || !fact_has(&used, "portmap") || !fact_has(&used, "flannel") ||
	    !ask_fact(a, "cni/plugin/portmap", &portmap) || !begins(portmap.value, "fine ") ||
	    fact_has(&portmap, "loden") || !ask_fact(a, "runtime/iptables", &iptables) ||
	    !ask_fact(a, "runtime/nft", &nft) || !ask_fact(a, "cni/bin-dir", &dir) ||
	    !begins(iptables.value, "none ") || !begins(nft.value, "none "))
		return false;
	ask_prove(a, &portmap);
	ask_prove(a, &iptables);
	ask_prove(a, &nft);
	ask_word(a, "dir", first_word(&dir));
	return true;
}

/* A folder that cannot be written matters only if something is missing there. */
bool cni_found_folder_read_only(struct ask *a)
{
	char proof[FACT_VALUE_SIZE], missing[FACT_VALUE_SIZE];
	struct ask quiet = {.facts = a->facts, .missing = TEXT(missing), .proof = TEXT(proof)};
	struct fact n;

	return (has_no_conf(a, &n) || find_plugins(&quiet, "missing ", NULL)) &&
	       find_disk(a, is_read_only_folder);
}
