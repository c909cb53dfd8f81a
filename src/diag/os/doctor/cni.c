/* SPDX-License-Identifier: Apache-2.0 */
/* Collects facts about the container runtime, its CNI configurations, and the plugins that these
 * configurations need. */
#include <dirent.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/un.h>
#include <unistd.h>

#include "diag/os/doctor/collect.h"
#include "diag/os/doctor/pod_needs.h"
#include "diag/os/doctor/runnable.h"
#include "diag/os/doctor/runtime.h"
#include "diag/os/node/agent.h"
#include "os/install.h"
#include "wire/cni/flannel.h"
#include "wire/cni/list.h"
#include "wire/cni/merge.h"

#define CONF_MAX     (1 << 20)
#define PLUGINS_MAX  48
/* The paths to which `loden install-cni` writes. */
#define OUR_BIN_DIR  "/opt/cni/bin"
#define OUR_CONFLIST "/etc/cni/net.d/10-flannel.conflist"
#define USUAL_PATH   "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"

/* ---- the runtime ---- */

static const char *try_socket(const char *path)
{
	struct sockaddr_un address = {.sun_family = AF_UNIX};
	_cleanup_(file_close) int fd =
		socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);

	if (fd < 0 || !text_copy(address.sun_path, sizeof(address.sun_path), path))
		return NULL;
	if (connect(fd, (struct sockaddr *)&address, sizeof(address)) == 0 || errno == EAGAIN)
		return "answers";
	return errno == ENOENT ? "missing" : errno == ECONNREFUSED ? "silent" : NULL;
}

static void add_runtime(struct text *facts, const struct runtime *r)
{
	const char *state = r->socket[0] ? try_socket(r->socket) : NULL;

	if (state)
		facts_add(facts, "kubelet/runtime", "%s %s", FACT_WORD(r->socket), state);
	else if (r->has_kubelet || getenv("KUBERNETES_SERVICE_HOST"))
		facts_unknown(facts, "kubelet/runtime",
			      r->has_kubelet ? "kubelet's settings or the socket cannot be read"
					     : "from inside a pod, kubelet is not seen");
	else
		facts_add(facts, "kubelet/runtime", "none");
	facts_add(facts, "runtime/process", "%s", r->name ? r->name : "none");
	if (r->service)
		facts_add(facts, "runtime/service", "%s", r->service);
	if (r->why) {
		facts_unknown(facts, "cni/network", r->why);
		facts_unknown(facts, "runtime/config", r->why);
		return;
	}
	facts_add(facts, "cni/network", "%s", r->cni.network[0] ? r->cni.network : "first");
	facts_add(facts, "runtime/config", "%s%s%s", r->config[0] ? FACT_WORD(r->config) : "none",
		  r->cni.cri_off_in ? " cri disabled in " : "",
		  r->cni.cri_off_in ? FACT_WORD(r->cni.cri_off_in) : "");
}

/* Returns whether the directory, or its nearest existing parent, is mounted read-only. */
static bool is_read_only(const char *dir, struct arena *a)
{
	char *path = arena_strdup(a, dir), *slash;
	struct statvfs fs;

	while (statvfs(*path ? path : "/", &fs) < 0) {
		slash = strrchr(path, '/');
		if (errno != ENOENT || !slash)
			return false;
		*slash = '\0';
	}
	return fs.f_flag & ST_RDONLY;
}

/* Adds the facts about the runtime's CNI directories. Returns false if the directories are
 * unknown. */
static bool add_dirs(struct text *facts, const struct runtime *r)
{
	const struct cni_runtime_dirs *d = &r->cni.dirs;
	const char *why = r->why;

	if (!why && r->cni.unsure)
		why = arena_printf(r->cni.a, "%s can be read in two ways", r->config);
	if (why) {
		facts_unknown(facts, "cni/conf-dir", why);
		facts_unknown(facts, "cni/bin-dir", why);
		facts_unknown(facts, "cni/conf/", why);
		return false;
	}
	facts_add(facts, "cni/conf-dir", "%s%s%s", FACT_WORD(d->conf), d->conf_in ? " set in " : "",
		  d->conf_in ? FACT_WORD(d->conf_in) : "");
	if (r->bins_why)
		facts_unknown(facts, "cni/bin-dir", r->bins_why);
	else if (d->bins_in)
		facts_add(facts, "cni/bin-dir", "%s set in %s", FACT_WORD(d->bins[0]),
			  FACT_WORD(d->bins_in));
	else
		facts_add(facts, "cni/bin-dir", "%s%s", FACT_WORD(d->bins[0]),
			  r->has_default_bins ? " by default" : "");
	if (!r->bins_why && is_read_only(d->bins[0], r->cni.a))
		facts_add(facts, "cni/read-only", "%s", FACT_WORD(d->bins[0]));
	return true;
}

/* ---- plugins ---- */

struct cni {
	struct text *facts;
	const struct runtime *runtime;
	char plugins[PLUGINS_MAX][64]; /* the plugins that any configuration needs */
	size_t n_plugins;
	/* For each of `plugins`, whether the active configuration needs it. */
	bool is_used[PLUGINS_MAX];
	struct pod_needs pods;
	char used[FACT_NAME_SIZE]; /* the file name of the configuration that the runtime uses */
};

static void need_plugin(struct cni *c, const char *type, bool is_used)
{
	size_t i = 0;

	if (strpbrk(type, " \t\r\n/"))
		return; /* a fact's name cannot contain these characters */
	while (i < c->n_plugins && strcmp(c->plugins[i], type) != 0)
		i++;
	if (i == PLUGINS_MAX || !text_copy(c->plugins[i], sizeof(c->plugins[i]), type))
		return;
	c->n_plugins = MAX(c->n_plugins, i + 1);
	c->is_used[i] |= is_used;
}

/* Finds a plugin as libcni does: the first regular file of this name. */
static int find_plugin(const char *const *dirs, size_t n, const char *type,
		       char ret_path[FILE_PATH_SIZE])
{
	struct stat st;

	for (size_t i = 0; i < n; i++) {
		const int r = stat(file_in_dir(dirs[i], type, ret_path), &st) < 0 ? -errno : 0;

		if (r == -EACCES || (r == 0 && S_ISREG(st.st_mode)))
			return r;
	}
	return -ENOENT;
}

/* Calls the plugin with CNI_COMMAND=VERSION, which changes nothing. */
static enum runnable_state try_plugin(const struct runtime *r, const char *path, struct text *seen)
{
	const char *programs = arena_printf(r->cni.a, "PATH=%s", r->path ?: USUAL_PATH);
	const struct runnable question = {
		.path = path,
		.argv = (const char *[]){path, NULL},
		.environment = (const char *[]){"CNI_COMMAND=VERSION", programs, NULL},
		.input = "{\"cniVersion\":\"1.0.0\"}",
	};
	enum runnable_state state;
	const char *answer;

	if (r->is_unproven || !collect_sees_node()) {
		text_add(seen, "not run, because the runtime's user or root directory may differ");
		return RUNNABLE_UNKNOWN;
	}
	state = runnable_try(&question, r->cni.a, seen, &answer);
	if (state != RUNNABLE_FINE || strstr(answer, "\"supportedVersions\""))
		return state;
	text_add(seen, "it names no CNI versions");
	return RUNNABLE_UNKNOWN;
}

static void add_plugin(struct cni *c, const char *type, bool is_used)
{
	const struct cni_runtime_dirs *d = &c->runtime->cni.dirs;
	char name[80], path[FILE_PATH_SIZE], usual[FILE_PATH_SIZE], seen[200] = "";
	const int found = find_plugin(d->bins, d->n_bins, type, path);
	const bool is_in_usual = find_plugin((const char *[]){OUR_BIN_DIR}, 1, type, usual) == 0;
	enum runnable_state state = RUNNABLE_FINE;

	snprintf(name, sizeof(name), "cni/plugin/%s", type);
	if (found == -ENOENT) {
		facts_add(c->facts, name, "missing in %s%s", FACT_WORD(d->bins[0]),
			  is_in_usual ? " but-in " OUR_BIN_DIR : "");
		return;
	}
	if (is_used)
		state = try_plugin(c->runtime, path, &TEXT(seen));
	if (found < 0 || state == RUNNABLE_UNKNOWN) {
		facts_unknown(c->facts, name, found < 0 ? strerror(-found) : seen);
		return;
	}
	facts_add(c->facts, name, "%s %s%s%s %s", is_used ? runnable_names[state] : "unused",
		  FACT_WORD(path), is_in_usual ? "" : " only-there",
		  install_is_ours(path) ? " loden" : "", seen);
}

static bool runtime_is(const struct runtime *r, const char *name)
{
	return r->name && strcmp(r->name, name) == 0;
}

static void add_plugins(struct cni *c)
{
	if (c->runtime->bins_why) {
		facts_unknown(c->facts, "cni/plugin/", c->runtime->bins_why);
		return;
	}
	if (runtime_is(c->runtime, "containerd") && !c->runtime->cni.has_internal_loopback) {
		facts_add(c->facts, "runtime/plugins", "loopback");
		need_plugin(c, "loopback", true);
	}
	for (size_t i = 0; i < c->n_plugins; i++)
		add_plugin(c, c->plugins[i], c->is_used[i]);
	facts_add(c->facts, "cni/plugin/", "%zu", c->n_plugins);
}

/* Searches `dirs`, which has the format of PATH, for `program`. Adds the result as the fact
 * `name`. */
static void add_program(struct cni *c, const char *name, const char *program, const char *dirs)
{
	char path[FILE_PATH_SIZE], *copy = arena_strdup(c->runtime->cni.a, dirs), *rest;

	for (char *dir = strtok_r(copy, ":", &rest); dir; dir = strtok_r(NULL, ":", &rest)) {
		if (access(file_in_dir(dir, program, path), X_OK) == 0) {
			facts_add(c->facts, name, "%s", path);
			return;
		}
	}
	facts_add(c->facts, name, "none in %s", dirs);
}

/* Searches the runtime's PATH for `tool`, which the upstream portmap plugin needs. */
static void add_tool(struct cni *c, const char *tool)
{
	const char *name = FACT_NAME("runtime/%s", tool);

	if (c->runtime->path)
		add_program(c, name, tool, c->runtime->path);
	else
		facts_unknown(c->facts, name, "the runtime's PATH is not known");
}

/* ---- configurations ---- */

/* Reads the subnet file and the pod bridge from the configuration of the plugin flannel. */
static void see_flannel(struct cni *c, const json_t *plugin)
{
	struct cni_flannel flannel;
	const char *bridge = "";

	if (cni_flannel_conf(plugin, &flannel, NULL) < 0)
		return;
	gojson_get_text(flannel.delegate, "bridge", &bridge, NULL);
	(void)text_copy(c->pods.subnet_file, sizeof(c->pods.subnet_file), flannel.subnet_file);
	if (*bridge)
		(void)text_copy(c->pods.bridge, sizeof(c->pods.bridge), bridge);
}

/* Returns whether the runtime uses this valid file, and if so, records the file in c->used. The
 * first valid file counts as used, or with CRI-O the first file that has the configured network
 * name. If a network has no name, CRI-O uses the file name. */
static bool see_file(struct cni *c, const json_t *root, const char *file)
{
	const char *name = "", *wanted = c->runtime->cni.network;

	gojson_get_text(root, "name", &name, NULL);
	if (c->used[0] || (*wanted && strcmp(*name ? name : file, wanted) != 0))
		return false;
	return text_copy(c->used, sizeof(c->used), file);
}

/* Records flannel's settings from a plugin list. Returns whether CRI-O skips the list because a
 * plugin is missing. Loden's own list never counts as skipped, so that a plugin missing for Loden
 * is reported as a finding. */
static bool see_plugins(struct cni *c, const json_t *list)
{
	const struct runtime *r = c->runtime;
	const bool needs_all = runtime_is(r, "crio") && !r->bins_why;
	bool is_ours = false, lacks_plugin = false;
	json_t *plugins = NULL, *plugin;
	char path[FILE_PATH_SIZE];
	size_t i;

	gojson_get_array(list, "plugins", &plugins, NULL);
	json_array_foreach(plugins, i, plugin)
	{
		const char *type = "";

		gojson_get_text(plugin, "type", &type, NULL);
		if (strcmp(type, "flannel") == 0) {
			see_flannel(c, plugin);
			is_ours = true;
		} else if (needs_all && find_plugin(r->cni.dirs.bins, r->cni.dirs.n_bins, type,
						    path) == -ENOENT) {
			lacks_plugin = true;
		}
	}
	return lacks_plugin && !is_ours;
}

/* Writes the plugins of a configuration file to `value`. The file name determines whether the file
 * has a list or a single plugin. A single plugin is converted to a list for the decoder. */
static int read_plugins(struct cni *c, const char *file, json_t *root, struct text *value,
			struct err *err)
{
	const bool is_list = strcmp(strrchr(file, '.'), ".conflist") == 0;
	struct cni_list l = {0};
	bool skipped, is_used;
	json_t *list;
	int r;

	if (!is_list && gojson_get(root, "plugins") && !gojson_get(root, "type"))
		return err_set(err, -EINVAL,
			       "it has a list of plugins, so its name must end with .conflist");
	list = is_list ? json_incref(root)
		       : json_pack("{s:s, s:[O]}", "name", "x", "plugins", root);
	r = cni_list_decode(list, &l, err);
	skipped = r == 0 && see_plugins(c, list);
	is_used = r == 0 && !skipped && see_file(c, root, file);
	text_add(value, "%splugins", skipped ? "skipped: " : "");
	for (size_t i = 0; r == 0 && i < l.n; i++) {
		text_add(value, " %s", l.types[i]);
		need_plugin(c, l.types[i], is_used);
	}
	json_decref(list);
	return r;
}

static void add_conf(struct cni *c, const char *dir, const char *file)
{
	char name[FACT_NAME_SIZE], path[FILE_PATH_SIZE], value[300] = "";
	struct text t = TEXT(value);
	uint8_t *bytes = NULL;
	json_t *root = NULL;
	struct err err = {0};
	size_t n = 0;
	int r;

	text_add(&TEXT(name), "cni/conf/%s", file);
	r = file_load(file_in_dir(dir, file, path), CONF_MAX, &bytes, &n, &err);
	if (r < 0) {
		facts_unknown(c->facts, name, err.text);
		return;
	}
	if (n >= 3 && memcmp(bytes, "\xef\xbb\xbf", 3) == 0)
		r = err_set(&err, -EINVAL, "it begins with a byte-order mark");
	if (r == 0)
		r = gojson_parse((const char *)bytes, n, &root, &err);
	if (r == 0)
		r = read_plugins(c, file, root, &t, &err);
	if (r < 0)
		facts_add(c->facts, name, "invalid: %s", n ? err.text : "it is empty");
	else
		facts_add(c->facts, name, "%s", value);
	json_decref(root);
	free(bytes);
}

/* Returns whether libcni's ConfFiles() would list this entry. */
static int is_conf(const struct dirent *e)
{
	return e->d_type != DT_DIR && cni_merge_is_conf(e->d_name);
}

static void add_confs(struct cni *c, const char *dir)
{
	struct dirent **names = NULL;
	int n = scandir(dir, &names, is_conf, alphasort);

	if (n < 0 && errno != ENOENT) {
		facts_unknown(c->facts, "cni/conf/", strerror(errno));
		return;
	}
	for (int i = 0; i < n; i++) {
		add_conf(c, dir, names[i]->d_name);
		free(names[i]);
	}
	free(names);
	facts_add(c->facts, "cni/conf/", "%d", MAX(n, 0));
	if (c->runtime->cni.network[0])
		facts_add(c->facts, "cni/network/in", "%s", c->used[0] ? c->used : "none");
}

/* Returns the PATH in which a shell on the node looks for loden. Inside a pod, returns the usual
 * PATH instead of the pod's. */
static const char *installer_path(void)
{
	const char *own = getenv("PATH");

	return own && !getenv("KUBERNETES_SERVICE_HOST") ? own : USUAL_PATH;
}

void collect_cni(struct text *facts)
{
	static struct runtime runtime;
	static struct arena arena;
	static struct cni c;
	bool has_dirs;

	arena_init(&arena, 0);
	runtime_find(&arena, &runtime);
	c = (struct cni){.facts = facts, .runtime = &runtime, .pods = {.bridge = "cni0"}};
	(void)text_copy(c.pods.subnet_file, sizeof(c.pods.subnet_file), agent_place.subnet_file);
	add_runtime(facts, &runtime);
	if (access(OUR_CONFLIST, F_OK) == 0)
		facts_add(facts, OUR_CONFLIST, "there");
	else if (errno == ENOENT)
		facts_add(facts, OUR_CONFLIST, "none");
	else
		facts_unknown(facts, OUR_CONFLIST, strerror(errno));
	has_dirs = add_dirs(facts, &runtime);
	if (has_dirs)
		add_confs(&c, runtime.cni.dirs.conf);
	add_program(&c, "cni/installer", "loden", installer_path());
	add_tool(&c, "iptables");
	add_tool(&c, "nft");
	pod_needs_collect(&c.pods, facts);
	if (has_dirs) /* plugins are tried last, because they may hang */
		add_plugins(&c);
}
