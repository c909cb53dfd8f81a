/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/options/flag_keys.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "os/file.h"

/* syscalls: access faccessat */

#define VALUE_SIZE 4096 /* keys with longer values are not compared */

/* Returns the file name at the end of --net-config-path. */
static const char *net_conf_key(const struct opts *o)
{
	const char *slash = strrchr(o->net_config_path, '/');

	return slash ? slash + 1 : o->net_config_path;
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

void flag_keys_read(struct flag_keys *k, const struct opts *o)
{
	/* Keep the last result if the ConfigMap's volume is gone. kubelet removes the whole volume
	 * if an update fails. */
	if (access(o->net_config_path, F_OK) != 0)
		return;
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
