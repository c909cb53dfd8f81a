/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/options/flag_keys.h"

#include <dirent.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "os/file.h"
#include "wire/flow_lines.h"
#include "wire/netpol_mode.h"

/* syscalls: access faccessat openat newfstatat fstat getdents64 close */

#define VALUE_SIZE 4096 /* keys with longer values are not compared */

/* The keys other than those for flags. The last ones take effect as variables. */
static const char *const known_keys[] = {
	"net-conf.json",	   "cni-conf.json",	 NETPOL_MODE_KEY,
	NETPOL_CLUSTER_MODE_KEY,   NETPOL_ROUTERS_KEY,	 FLOW_HISTORY_KEY,
	ACCELERATION_KEY,	   SHORTCUT_KEY,	 "KUBERNETES_SERVICE_HOST",
	"KUBERNETES_SERVICE_PORT", "WIREGUARD_KEY_FILE", "WIREGUARD_PSK_FILE",
};

static const char *file_name(const char *path)
{
	const char *slash = strrchr(path, '/');

	return slash ? slash + 1 : path;
}

/* Returns the file name at the end of --net-config-path. */
static const char *net_conf_key(const struct opts *o)
{
	return file_name(o->net_config_path);
}

static void compare(struct flag_keys *k, const struct opts *o, size_t row)
{
	const int n_dir = (int)(net_conf_key(o) - o->net_config_path);
	const bool gets_all_keys = getenv(net_conf_key(o)); /* envFrom also passes net-conf.json */
	const uint64_t bit = 1ull << row;
	char name[OPTS_ENV_NAME_SIZE], path[FILE_PATH_SIZE], value[VALUE_SIZE] = "";
	const char *variable;
	int r;

	opts_env_name(&opts_table[row], name);
	text_add(&TEXT(path), "%.*s%s", n_dir, o->net_config_path, name);
	r = file_read(path, value, sizeof(value), NULL);
	if (r != 0 && r != -ENOENT)
		return;
	variable = getenv(name);
	if (strcmp(value, variable ? variable : "") == 0) {
		if (value[0] || gets_all_keys)
			k->passed |= bit;
	} else if (k->passed & bit) {
		k->pending |= bit;
	} else if (value[0]) {
		k->ignored |= bit;
	}
}

static bool is_known(const char *key, const struct opts *o)
{
	const char *const paths[] = {o->net_config_path, o->cni_conf_file, o->kubeconfig_file,
				     getenv("WIREGUARD_PSK_FILE") ?: ""};
	char name[OPTS_ENV_NAME_SIZE];

	for (size_t i = 0; i < ARRAY_SIZE(known_keys); i++) {
		if (strcmp(key, known_keys[i]) == 0)
			return true;
	}
	for (size_t i = 0; i < ARRAY_SIZE(paths); i++) {
		if (strcmp(key, file_name(paths[i])) == 0)
			return true;
	}
	for (size_t i = 0; i < opts_table_n; i++) {
		opts_env_name(&opts_table[i], name);
		if (strcmp(key, name) == 0)
			return true;
	}
	return false;
}

/* Appends the known key that is most similar, if one is similar at all. A key may also be spelled
 * like a flag, or like a value of the chart. */
static void add_nearest(const char *key, struct text *ret)
{
	static const char *const prefixes[] = {OPTS_ENV_PREFIX, "FLANNEL_", "loden.", "flannel."};
	const char *nearest = NULL;
	char name[OPTS_ENV_NAME_SIZE];
	size_t least = SIZE_MAX;

	for (size_t i = 0; i < ARRAY_SIZE(prefixes); i++)
		key += text_begins(key, prefixes[i]) ? strlen(prefixes[i]) : 0;
	for (size_t i = 0; i < ARRAY_SIZE(known_keys); i++) {
		const size_t distance = text_distance(key, strlen(key), known_keys[i]);

		nearest = distance < least ? known_keys[i] : nearest;
		least = MIN(least, distance);
	}
	for (size_t i = 0; i < opts_table_n; i++) {
		const size_t distance = text_distance(key, strlen(key), opts_table[i].name);

		if (distance >= least)
			continue;
		opts_env_name(&opts_table[i], name);
		nearest = name;
		least = distance;
	}
	if (nearest)
		text_add(ret, " (did you mean %s?)", nearest);
}

/* Lists the unknown keys. Only the directory of a ConfigMap's volume counts, which has the link
 * "..data". Another directory may have the files of other programs. */
static void find_unknown(struct flag_keys *k, const struct opts *o)
{
	const int n_dir = (int)(net_conf_key(o) - o->net_config_path);
	struct text t = TEXT(k->unknown);
	char path[FILE_PATH_SIZE];
	struct dirent **entries;
	int n;

	k->unknown[0] = '\0';
	text_add(&TEXT(path), "%.*s..data", n_dir, o->net_config_path);
	n = scandir(path, &entries, NULL, alphasort);
	for (int i = 0; i < n; i++) {
		const char *key = entries[i]->d_name;

		if (strcmp(key, ".") != 0 && strcmp(key, "..") != 0 && !is_known(key, o)) {
			text_add(&t, "%s%s", t.len ? ", " : "", TEXT_ESCAPED(key));
			add_nearest(key, &t);
		}
		free(entries[i]);
	}
	if (n >= 0)
		free(entries);
}

void flag_keys_read(struct flag_keys *k, const struct opts *o)
{
	/* Keep the last result if the ConfigMap's volume is gone. kubelet removes the whole volume
	 * if an update fails. */
	if (access(o->net_config_path, F_OK) != 0)
		return;
	find_unknown(k, o);
	k->pending = k->ignored = 0;
	for (size_t i = 0; i < opts_table_n; i++) {
		if (!(o->by_flag & 1ull << i))
			compare(k, o, i);
	}
}

static const char *list_keys(uint64_t rows, struct text *ret)
{
	char name[OPTS_ENV_NAME_SIZE];

	for (size_t i = 0; i < opts_table_n; i++) {
		if (!(rows & 1ull << i))
			continue;
		opts_env_name(&opts_table[i], name);
		text_add(ret, "%s%s", ret->len ? ", " : "", name);
	}
	return ret->buf;
}

void flag_keys_conditions(const struct flag_keys *k, struct conditions *ret)
{
	char keys[CONDITION_TEXT_SIZE];
	struct condition *c;

	if (k->unknown[0]) {
		c = conditions_add(ret, FAULT_SETTING_IGNORED,
				   "Loden does not know these ConfigMap keys: %s", k->unknown);
		condition_advise(
			c, "Rename or delete them. docs/reference/configuration.md lists the keys");
	}
	if (k->pending)
		conditions_add(ret, FAULT_SETTING_NEEDS_RESTART,
			       "a change in the ConfigMap waits for a restart of the agent: %s",
			       list_keys(k->pending, &TEXT(keys)));
	if (k->ignored) {
		c = conditions_add(ret, FAULT_SETTING_IGNORED,
				   "the agent's container did not get these ConfigMap keys: %s",
				   list_keys(k->ignored, &TEXT(keys)));
		condition_advise(c, "Set them in the DaemonSet's env or args instead");
	}
}
