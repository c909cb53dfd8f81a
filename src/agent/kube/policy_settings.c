/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/kube/policy_settings.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "core/fast/levels.h"
#include "os/file.h"
#include "os/proc.h"
#include "wire/flow_lines.h"
#include "wire/netpol_mode.h"

/* syscalls: unlink unlinkat access faccessat */

struct settings {
	const struct opts *opts;
	struct netpol_news news;
	char routers[NETPOL_ROUTERS_SIZE];
	uint32_t retention_s;
	enum fast_level acceleration, shortcut;
	struct err invalid, unsaved;
};

typedef int decode_fn(struct settings *s, const char *text, size_t n, struct err *err);

static int decode_mode(struct settings *s, const char *text, size_t n, struct err *err)
{
	return netpol_mode_decode(text, n, &s->news.mode, err);
}

static int decode_cluster_mode(struct settings *s, const char *text, size_t n, struct err *err)
{
	return netpol_mode_cluster(text, n, &s->news.cluster_mode, err);
}

static int decode_routers(struct settings *s, const char *text, size_t n, struct err *err)
{
	return netpol_mode_routers(text, n, &TEXT(s->routers), err);
}

static int decode_retention(struct settings *s, const char *text, size_t n, struct err *err)
{
	return flow_lines_retention(text, n, &s->retention_s, err);
}

static int decode_shortcut(struct settings *s, const char *text, size_t n, struct err *err)
{
	bool on = false;
	const int r = netpol_mode_switch(SHORTCUT_KEY, text, n, &on, err);

	s->shortcut = on ? FAST_LEVEL_SHORTCUT : FAST_LEVEL_OFF;
	return r;
}

static int decode_acceleration(struct settings *s, const char *text, size_t n, struct err *err)
{
	return netpol_mode_acceleration(text, n, &s->acceleration, err);
}

/* Reads and decodes a file. An empty file counts as absent: -ENOENT. */
static int load(struct settings *s, const char *path, decode_fn *decode, struct err *err)
{
	uint8_t *bytes = NULL;
	size_t n = 0;
	int r = file_load(path, LIMIT_NETPOL_MODE_BYTES, &bytes, &n, err);

	if (r == 0)
		r = n ? decode(s, (const char *)bytes, n, err) : -ENOENT;
	free(bytes);
	return r;
}

/* Reads a key of the ConfigMap. Returns false if it is invalid, or its value is not known. */
static bool read_key(struct settings *s, const char *key, decode_fn *decode)
{
	const char *config = s->opts->net_config_path, *slash = strrchr(config, '/');
	char path[FILE_PATH_SIZE];
	struct err err;
	int r;

	text_add(&TEXT(path), "%.*s%s", slash ? (int)(slash + 1 - config) : 0, config, key);
	r = load(s, path, decode, &err);
	if (r == 0)
		return true;
	/* A missing key means the default only if net-conf.json exists. kubelet removes the whole
	 * volume if an update fails. That failure is reported elsewhere. */
	if (r == -ENOENT)
		return access(config, F_OK) == 0;
	if (!s->invalid.text[0])
		s->invalid = err;
	return false;
}

/* Reads a saved value. A file in the run directory takes precedence, even if it is empty, because
 * it is newer. */
static bool read_saved(struct settings *s, const char *name, decode_fn *decode)
{
	char path[FILE_PATH_SIZE];

	if (access(file_in_dir(s->opts->run_dir, name, path), F_OK) < 0)
		file_in_dir(s->opts->state_dir, name, path);
	return load(s, path, decode, NULL) == 0;
}

/* Saves a value in the state directory. If that fails, saves it in the run directory, and deletes
 * the old value, which may be less strict. */
static void save(struct settings *s, const char *name, const char *value)
{
	char path[FILE_PATH_SIZE], run_path[FILE_PATH_SIZE], old[NETPOL_ROUTERS_SIZE + 1] = "";

	file_in_dir(s->opts->run_dir, name, run_path);
	(void)file_read(file_in_dir(s->opts->state_dir, name, path), old, sizeof(old), NULL);
	if (strcmp(old, value) == 0 || file_replace_private(path, value, &s->unsaved) == 0) {
		unlink(run_path);
		return;
	}
	unlink(path);
	if (file_replace_private(run_path, value, NULL) < 0)
		unlink(run_path);
}

static bool is_new_node(const struct opts *o)
{
	return !read_saved(&(struct settings){o}, KUBE_SAVED_MODE_NAME, decode_mode);
}

static void read_mode(struct settings *s, bool has_cluster_mode)
{
	const char *flag = s->opts->network_policy;
	char line[16];

	if (flag[0]) {
		decode_mode(s, flag, strlen(flag), NULL);
	} else if (!read_key(s, NETPOL_MODE_KEY, decode_mode)) {
		s->news.keeps_mode = true;
		s->news.is_saved_mode = read_saved(s, KUBE_SAVED_MODE_NAME, decode_mode);
		return;
	} else if (s->news.mode == NETPOL_ON && !has_cluster_mode && is_new_node(s->opts)) {
		s->news.keeps_mode = true;
		return;
	}
	text_add(&TEXT(line), "%s\n", netpol_mode_names[s->news.mode]);
	save(s, KUBE_SAVED_MODE_NAME, line);
}

/* Reads and saves the mode of ClusterNetworkPolicies. The default is saved as no value. Returns
 * whether the key is valid. */
static bool read_cluster_mode(struct settings *s)
{
	char line[16] = "";

	if (!read_key(s, NETPOL_CLUSTER_MODE_KEY, decode_cluster_mode)) {
		read_saved(s, KUBE_SAVED_CLUSTER_NAME, decode_cluster_mode);
		return false;
	}
	if (s->news.cluster_mode != NETPOL_DEFAULT)
		text_add(&TEXT(line), "%s\n", netpol_mode_names[s->news.cluster_mode]);
	save(s, KUBE_SAVED_CLUSTER_NAME, line);
	return true;
}

static void tell_flow_history(const struct opts *o, source_event_fn *fn, void *arg)
{
	struct settings s = {o};
	char line[16] = "";

	if (read_key(&s, FLOW_HISTORY_KEY, decode_retention)) {
		if (s.retention_s)
			text_add(&TEXT(line), "%us\n", s.retention_s);
		save(&s, KUBE_SAVED_RETENTION_NAME, line);
	} else {
		read_saved(&s, KUBE_SAVED_RETENTION_NAME, decode_retention);
	}
	fn(arg, &(struct event){.type = EVENT_FLOW_HISTORY,
				.flow_history = {s.retention_s, s.invalid.text}});
}

enum netpol_mode kube_policy_settings_tell(const struct opts *o, source_event_fn *fn, void *arg)
{
	struct settings s = {
		o, {NETPOL_NEWS_MODE, .mode = NETPOL_DEFAULT, .cluster_mode = NETPOL_DEFAULT}};

	read_mode(&s, read_cluster_mode(&s));
	if (read_key(&s, NETPOL_ROUTERS_KEY, decode_routers))
		save(&s, KUBE_SAVED_ROUTERS_NAME, s.routers);
	else
		read_saved(&s, KUBE_SAVED_ROUTERS_NAME, decode_routers);
	s.news.limit_bytes = proc_memory_limit_bytes();
	s.news.routers = s.routers;
	s.news.problem = s.invalid.text;
	s.news.save_problem = s.unsaved.text;
	fn(arg, &(struct event){.type = EVENT_NETPOL, .netpol = &s.news});
	tell_flow_history(o, fn, arg);
	return s.news.mode;
}

void kube_policy_settings_saved_modes(const struct opts *o, enum netpol_mode *ret_mode,
				      enum netpol_mode *ret_cluster_mode)
{
	struct settings s = {o, {.mode = NETPOL_DEFAULT, .cluster_mode = NETPOL_DEFAULT}};

	read_saved(&s, KUBE_SAVED_MODE_NAME, decode_mode);
	read_saved(&s, KUBE_SAVED_CLUSTER_NAME, decode_cluster_mode);
	*ret_mode = s.news.mode;
	*ret_cluster_mode = s.news.cluster_mode;
}

enum fast_level kube_policy_settings_level(const struct opts *o, struct err *ret_problem)
{
	struct settings s = {o, .acceleration = FAST_LEVEL_UNSET, .shortcut = FAST_LEVEL_UNSET};

	if (!read_key(&s, ACCELERATION_KEY, decode_acceleration))
		s.acceleration = FAST_LEVEL_UNKNOWN;
	if (!opts_is_given(o, "shortcut") && !read_key(&s, SHORTCUT_KEY, decode_shortcut))
		s.shortcut = FAST_LEVEL_UNKNOWN;
	*ret_problem = s.invalid;
	return levels_of_keys(s.acceleration, s.shortcut);
}
