/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/os/doctor/kube_proxy.h"

#include <glob.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "diag/os/doctor/program.h"
#include "diag/wire/flags.h"
#include "os/file.h"
#include "wire/yaml_tree.h"

#define LIMIT_CONFIG_BYTES (64u << 10)

/* The kernel modules that each kube-proxy mode needs, from pkg/proxy/MODE/proxier.go in
 * k8s.io/kubernetes. The mode iptables needs its modules with both backends, nft and legacy. The
 * first row is the default mode. */
static const struct {
	const char *name, *modules[9];
} modes[] = {
	{"iptables",
	 {"xt_comment", "xt_conntrack", "xt_addrtype", "xt_mark", "xt_nat", "xt_statistic"}},
	{"ipvs", {"ip_vs", "ip_set", "xt_set", "xt_comment", "xt_conntrack", "xt_mark"}},
	{"nftables",
	 {"nf_tables", "nft_chain_nat", "nft_ct", "nft_nat", "nft_masq", "nft_numgen",
	  "nft_reject"}},
};

/* Returns the key "mode" of kube-proxy's configuration file; "" = the default mode, NULL = the file
 * cannot be read. */
static const char *mode_in_file(const char *path, struct arena *a)
{
	struct yaml_tree t = {.path = path, .a = a};
	const char *mode;
	uint8_t *text;
	size_t n;

	if (file_load(path, LIMIT_CONFIG_BYTES, &text, &n, NULL) < 0)
		return NULL;
	mode = yaml_tree_get_text(&t, yaml_tree_load(&t, (char *)text, n), "mode", false);
	free(text);
	return yaml_tree_end(&t) == 0 ? mode : NULL;
}

/* Returns the mode of a running kube-proxy. With --config, kube-proxy ignores --proxy-mode, and
 * reads the configuration file inside its container. */
static const char *mode_of_process(const struct program *p)
{
	const char *config = flags_value(p->args, "config");

	if (!config || !*config)
		return flags_value(p->args, "proxy-mode") ?: "";
	return mode_in_file(
		arena_printf(p->a, "/proc/%d/root%s", p->process.pid, program_path(p, config)),
		p->a);
}

/* Returns kubelet's directory for the pod of kube-proxy, or NULL. The name of the pod's log
 * directory contains the pod's UID, and proves that the pod is in kube-system. */
static const char *find_pod(struct arena *a)
{
	const char *found = NULL;
	glob_t logs = {0};

	glob("/var/log/pods/kube-system_kube-proxy-*_*", 0, NULL, &logs);
	for (size_t i = 0; i < logs.gl_pathc && !found; i++) {
		const char *uid = strrchr(logs.gl_pathv[i], '_') + 1;
		const char *dir = arena_printf(a, "/var/lib/kubelet/pods/%s", uid);

		if (access(dir, F_OK) == 0)
			found = dir;
	}
	globfree(&logs);
	return found;
}

/* Returns the mode in the ConfigMap volume of kubeadm's kube-proxy pod. `dir` is kubelet's
 * directory for that pod, or NULL. */
static const char *mode_of_pod(const char *dir, struct arena *a)
{
	static const char file[] = "volumes/kubernetes.io~configmap/kube-proxy/config.conf";

	return dir ? mode_in_file(arena_printf(a, "%s/%s", dir, file), a) : NULL;
}

const char *const *kube_proxy_add_mode(struct text *facts)
{
	_cleanup_(arena_fini) struct arena a = {0};
	const char *pod = find_pod(&a);
	struct program p;
	const char *mode =
		program_find("kube-proxy", &a, &p) ? mode_of_process(&p) : mode_of_pod(pod, &a);

	if (pod)
		facts_add(facts, "kube-proxy/pod", "%s", pod);
	for (size_t i = 0; mode && i < ARRAY_SIZE(modes); i++) {
		if (!*mode || strcmp(mode, modes[i].name) == 0) {
			facts_add(facts, "kube-proxy/mode", "%s", modes[i].name);
			return modes[i].modules;
		}
	}
	facts_add(facts, "kube-proxy/mode", "none");
	return modes[0].modules;
}
