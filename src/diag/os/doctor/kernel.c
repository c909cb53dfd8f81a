/* SPDX-License-Identifier: Apache-2.0 */
/* Collects the kernel's settings, its modules, and the use of its limited resources. */
#include <dirent.h>
#include <errno.h>
#include <glob.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "diag/os/doctor/collect.h"
#include "diag/os/doctor/kube_proxy.h"
#include "diag/os/node/agent.h"
#include "diag/os/node/pod_network.h"
#include "os/file.h"
#include "os/kernel/module.h"
#include "os/subnet_env.h"

#define SUBNET_ENV	    "/run/flannel/subnet.env"
#define LIMIT_MODULES_BYTES (4u << 20) /* for comparison, modules.dep of Debian 12 has 0.6 MB */
#define LIMIT_CONF_BYTES    (256u << 10)

/* Adds the variables of subnet.env, which Loden or flannel writes. The facts' names always use the
 * default path, even if the file is elsewhere. */
static void add_subnet_env(struct text *facts)
{
	char text[4096] = "", name[FACT_NAME_SIZE];
	const char *at = text;
	struct envfile_item item;
	size_t left, n = 0;
	const int r = subnet_env_read(agent_place.subnet_file, &TEXT(text));

	if (r < 0 && r != -ENOENT) {
		facts_unknown(facts, SUBNET_ENV "/", strerror(-r));
		return;
	}
	left = strlen(text);
	while (envfile_next(&at, &left, &item)) {
		if (!item.value)
			continue;
		snprintf(name, sizeof(name), SUBNET_ENV "/%.*s", (int)MIN(item.key_len, 40),
			 item.key);
		facts_add(facts, name, "%.*s", (int)MIN(item.value_len, 256), item.value);
		n++;
	}
	facts_add(facts, SUBNET_ENV "/", "%zu", n);
}

/* Returns whether a list such as modules.dep has the file of this module. */
static bool lists(const char *release, const char *list, const char *module, bool *ret_readable)
{
	char path[FILE_PATH_SIZE], file[64];
	uint8_t *text;
	bool found;
	size_t n;

	snprintf(path, sizeof(path), "/lib/modules/%s/%s", release, list);
	if (file_load(path, LIMIT_MODULES_BYTES, &text, &n, NULL) < 0) {
		*ret_readable = false;
		return false;
	}
	snprintf(file, sizeof(file), "/%s.ko", module);
	found = strstr((char *)text, file) != NULL;
	free(text);
	return found;
}

/* Returns the boot time in seconds since the epoch, or 0 if it is not known. */
static int64_t start_s(void)
{
	char text[65536], *line;

	if (file_read("/proc/stat", text, sizeof(text), NULL) < 0)
		return 0;
	line = strstr(text, "\nbtime ");
	return line ? strtoll(line + strlen("\nbtime "), NULL, 10) : 0;
}

/* Returns whether the kernel was upgraded since boot: /lib/modules only has modules of other
 * kernels, and some were installed after boot. If the kernel comes from the host, as with WSL, the
 * modules in /lib/modules are older than the boot, and nothing is missing. */
static bool is_upgraded(const struct kernel_build *k)
{
	const int64_t start = start_s();
	char path[FILE_PATH_SIZE];
	struct dirent *e;
	bool later = false;
	DIR *d;

	if (!k->upgraded || !start)
		return false;
	d = opendir("/lib/modules");
	while (d && (e = readdir(d))) {
		file_in_dir("/lib/modules", e->d_name, path);
		later |= e->d_name[0] != '.' && file_identify(path).changed_ns / 1000000000 > start;
	}
	if (d)
		closedir(d);
	return later;
}

/* Returns whether the line is "blacklist NAME", or "install NAME /bin/false" as hardening guides
 * recommend (modprobe.d(5)). */
static bool line_forbids(const char *line, const char *module)
{
	char verb[16], name[64], command[32] = "";

	if (sscanf(line, "%15s %63s %31s", verb, name, command) < 2 || strcmp(name, module) != 0)
		return false;
	return strcmp(verb, "blacklist") == 0 ||
	       (strcmp(verb, "install") == 0 &&
		(strstr(command, "bin/false") || strstr(command, "bin/true")));
}

static bool file_forbids(const char *path, const char *module)
{
	char line[256], *rest;
	bool found = false;
	uint8_t *text;
	size_t n;

	if (file_load(path, LIMIT_CONF_BYTES, &text, &n, NULL) < 0)
		return false;
	for (char *at = strtok_r((char *)text, "\r\n", &rest); at && !found;
	     at = strtok_r(NULL, "\r\n", &rest)) {
		snprintf(line, sizeof(line), "%s", at);
		found = line_forbids(line, module);
	}
	free(text);
	return found;
}

/* Returns whether a file in modprobe.d keeps the kernel from loading this module automatically. */
static bool is_forbidden(const char *module, char ret_path[FILE_PATH_SIZE])
{
	glob_t files = {0};
	bool found = false;

	glob("/etc/modprobe.d/*.conf", 0, NULL, &files);
	glob("/lib/modprobe.d/*.conf", files.gl_pathc ? GLOB_APPEND : 0, NULL, &files);
	for (size_t i = 0; i < files.gl_pathc && !found; i++) {
		found = file_forbids(files.gl_pathv[i], module) &&
			text_copy(ret_path, FILE_PATH_SIZE, files.gl_pathv[i]);
	}
	globfree(&files);
	return found;
}

static void add_module(struct text *facts, const char *list, const char *module,
		       const struct kernel_build *k)
{
	const char *name = FACT_NAME("%s%s", list, module);
	char path[64], file[FILE_PATH_SIZE] = "";
	bool readable = true;

	snprintf(path, sizeof(path), "/sys/module/%s", module);
	if (access(path, F_OK) == 0 || lists(k->release, "modules.builtin", module, &readable))
		facts_add(facts, name, "there");
	else if (lists(k->release, "modules.dep", module, &readable))
		facts_add(facts, name, "%s%s",
			  is_forbidden(module, file) ? "forbidden by " : "can be loaded", file);
	else if (readable || k->upgraded)
		facts_add(facts, name, "missing");
	else
		facts_unknown(facts, name, "neither loaded nor in /lib/modules");
}

static void add_proxy_modules(struct text *facts, const struct kernel_build *k)
{
	const char *const *modules = kube_proxy_add_mode(facts);
	size_t n = 0;

	for (; modules[n]; n++)
		add_module(facts, "kube-proxy/module/", modules[n], k);
	facts_end(facts, "kube-proxy/module/", n, NULL);
}

static void add_build(struct text *facts)
{
	struct kernel_build k = module_kernel("/lib/modules");

	k.upgraded = is_upgraded(&k);
	facts_add(facts, "kernel/release", "%s", k.release);
	facts_add(facts, "kernel/version", "%s", k.version);
	facts_add(facts, "/lib/modules", "%s",
		  k.upgraded ? "upgraded since the start" : "as at the start");
	add_proxy_modules(facts, &k);
	if (pod_network()->module[0])
		add_module(facts, "module/", pod_network()->module, &k);
}

void collect_kernel(struct text *facts)
{
	static const char *const files[] = {
		"/proc/sys/net/ipv4/ip_forward",	  "/proc/sys/net/ipv4/conf/all/rp_filter",
		"/proc/sys/net/ipv6/conf/all/forwarding", "/proc/sys/kernel/modules_disabled",
		"/proc/sys/crypto/fips_enabled",
	};

	collect_files(facts, files, ARRAY_SIZE(files));
	add_subnet_env(facts);
	collect_sysctl_files(facts);
	collect_load(facts);
	collect_processes(facts);
	collect_kernel_log(facts);
	add_build(facts); /* comes last, because add_build() waits for the agent */
}
