/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/os/doctor/runtime.h"

#include <errno.h>
#include <fcntl.h>
#include <glob.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "diag/os/doctor/kubelet.h"
#include "diag/os/doctor/runnable.h"
#include "diag/wire/flags.h"
#include "os/file.h"

#define CONFIG_MAX (1 << 20)

#define CONTAINERD_SOCKET "/run/containerd/containerd.sock"

/* ---- files ---- */

static void add_imports(struct program_files *f, const struct cni_runtime *r, const char *file)
{
	for (size_t i = 0; i < r->n_imports; i++) {
		const char *path = program_beside(file, r->imports[i], r->a);
		glob_t found;
		int code;

		if (!strchr(path, '*')) {
			program_files_add(f, path, r->a);
			continue;
		}
		/* The runtime is written in Go, where "*" also matches a leading dot. */
		code = glob(path, GLOB_PERIOD | GLOB_MARK, NULL, &found);
		f->partial |= code != 0 && code != GLOB_NOMATCH;
		for (size_t j = 0; code == 0 && j < found.gl_pathc; j++) {
			if (found.gl_pathv[j][strlen(found.gl_pathv[j]) - 1] != '/')
				program_files_add(f, found.gl_pathv[j], r->a);
		}
		globfree(&found);
	}
}

/* Reads the runtime's configuration files. `dir` has CRI-O's drop-ins, and is NULL for containerd.
 * `usual` means that no flag sets the main file, so the main file may be missing. */
static void read_files(struct runtime *r, const char *dir, bool usual)
{
	struct program_files f = {.n = 0};
	struct arena *a = r->cni.a;

	if (*r->config && (!usual || access(r->config, F_OK) == 0 || errno != ENOENT))
		program_files_add(&f, r->config, a);
	if (dir && *dir)
		program_files_walk(&f, dir, "", a);
	for (size_t i = 0; i < f.n && !r->why; i++) {
		uint8_t *bytes = NULL;
		struct err err;
		size_t n;

		if (file_load(f.paths[i], CONFIG_MAX, &bytes, &n, &err) < 0)
			r->why = arena_strdup(a, err.text);
		else if ((dir ? cni_runtime_crio : cni_runtime_containerd)(
				 (const char *)bytes, n, f.paths[i], &r->cni, &err) < 0)
			r->why = arena_printf(a, "%s: %s", f.paths[i], err.text);
		else
			add_imports(&f, &r->cni, f.paths[i]);
		free(bytes);
	}
	if (f.partial && !r->why)
		r->why = arena_printf(a, "the files that belong to %s cannot be listed", r->config);
}

/* ---- flags ---- */

static const char *either(const char *first, const char *second)
{
	return first ? first : second;
}

/* Returns the value of the flag, or else that of the environment variable. */
static const char *setting(const struct program *p, const char *flag, const char *variable)
{
	return either(flags_value(p->args, flag), variable ? program_variable(p, variable) : NULL);
}

static void set_conf(struct runtime *r, const char *dir)
{
	if (!dir)
		return;
	r->cni.dirs.conf = dir;
	r->cni.dirs.conf_in = NULL;
}

/* Adds the plugin directories of a comma-separated list. */
static void add_bins(struct runtime *r, const char *list, size_t *n)
{
	struct cni_runtime_dirs *d = &r->cni.dirs;
	char *rest, *dir = list ? strtok_r(arena_strdup(r->cni.a, list), ", ", &rest) : NULL;

	for (; dir; dir = strtok_r(NULL, ", ", &rest)) {
		r->cni.unsure |= *n == CNI_RUNTIME_DIRS;
		if (*n < CNI_RUNTIME_DIRS)
			d->bins[(*n)++] = dir;
		d->n_bins = *n;
		d->bins_in = NULL;
	}
}

/* ---- the runtimes: each reader sets r->socket to the runtime's socket ---- */

/* Returns whether containerd's command line has been overwritten. k3s starts its containerd with
 * flags, and containerd then overwrites the flags with "containerd ". */
static bool has_lost_flags(const struct program *p)
{
	return p->args[0] && strcmp(p->args[0], "containerd ") == 0;
}

static void read_containerd(const struct program *p, const struct distribution *d,
			    struct runtime *r)
{
	const char *config = program_path(p, flags_value(p->args, "config c")), *socket = NULL;

	if (has_lost_flags(p) && !d->containerd_config) {
		r->why = "containerd hides its flags";
		return;
	}
	if (has_lost_flags(p)) {
		config = d->containerd_config;
		socket = d->containerd_socket;
	}
	if (p->process.pid)
		r->program = arena_printf(p->a, "/proc/%d/exe", p->process.pid);
	else if (p->args[0] && strcmp(strrchr(p->args[0], '/') ?: "", "/containerd") == 0)
		r->program = p->args[0];
	r->config = either(config, "/etc/containerd/config.toml");
	r->cni.needs_default = true;
	read_files(r, NULL, !config);
	socket = either(flags_value(p->args, "address a"), either(socket, r->cni.socket));
	if (!socket && d->containerd_config && strcmp(r->config, d->containerd_config) == 0)
		socket = d->containerd_socket;
	r->socket = either(socket, CONTAINERD_SOCKET);
}

/* Runs `containerd config default` to get the built-in directories, which differ between Debian 13
 * and other builds. The program is started through a descriptor, so that the child does not look
 * like a second containerd. k3s needs the name "containerd" in argv[0]. */
static void ask_containerd(struct runtime *r)
{
	struct arena *a = r->cni.a;
	const bool may_run = r->program && !r->is_unproven;
	_cleanup_(file_close) int fd = may_run ? open(r->program, O_PATH) : -1;
	const struct runnable question = {
		.path = arena_printf(a, "/proc/self/fd/%d", fd),
		.argv = (const char *[]){"containerd", "config", "default", NULL},
		.environment = (const char *[]){NULL},
		.input = "",
	};
	char seen[200] = "";
	const char *answer;
	struct err err = {0};

	if (fd < 0)
		r->bins_why = "containerd cannot be asked for its default directories";
	else if (runnable_try(&question, a, &TEXT(seen), &answer) != RUNNABLE_FINE)
		r->bins_why = arena_printf(a, "containerd config default: %s", seen);
	else if (cni_runtime_containerd_default(answer, strlen(answer), &r->cni, &err) < 0)
		r->bins_why = arena_printf(a, "containerd config default: %s", err.text);
	else
		r->has_default_bins = !r->cni.dirs.bins_in;
}

static void read_crio(const struct program *p, const struct distribution *d _unused_,
		      struct runtime *r)
{
	const char *config = program_path(p, setting(p, "config c", "CONTAINER_CONFIG"));
	const char *dir = program_path(p, setting(p, "config-dir d", "CONTAINER_CONFIG_DIR"));
	char *const *at = p->args;
	size_t n = 0;

	r->config = either(config, "/etc/crio/crio.conf");
	read_files(r, either(dir, "/etc/crio/crio.conf.d"), !config);
	set_conf(r, setting(p, "cni-config-dir", "CONTAINER_CNI_CONFIG_DIR"));
	for (const char *list; (list = flags_next(&at, "cni-plugin-dir"));)
		add_bins(r, list, &n);
	if (n == 0)
		add_bins(r, program_variable(p, "CONTAINER_CNI_PLUGIN_DIR"), &n);
	cni_runtime_crio_finish(&r->cni);
	r->cni.network = either(setting(p, "cni-default-network", "CONTAINER_CNI_DEFAULT_NETWORK"),
				r->cni.network);
	r->socket = either(setting(p, "listen", "CONTAINER_LISTEN"),
			   either(r->cni.socket, "/run/crio/crio.sock"));
}

static void read_cri_dockerd(const struct program *p, const struct distribution *d _unused_,
			     struct runtime *r)
{
	const char *socket = flags_value(p->args, "container-runtime-endpoint");
	size_t n = 0;

	set_conf(r, flags_value(p->args, "cni-conf-dir"));
	add_bins(r, flags_value(p->args, "cni-bin-dir"), &n);
	r->socket = socket && !text_begins(socket, "fd:") ? socket : "/run/cri-dockerd.sock";
}

static const struct kind {
	const char *name, *unit;
	void (*read)(const struct program *p, const struct distribution *d, struct runtime *r);
} kinds[] = {
	{"containerd", "containerd", read_containerd},
	{"crio", "crio", read_crio},
	{"cri-dockerd", "cri-docker", read_cri_dockerd},
};

/* Returns the normalized path: "unix:///var/run/x.sock" becomes "/run/x.sock". Returns "" if the
 * value names no file. */
static const char *socket_path(const char *value)
{
	if (text_begins(value, "unix://"))
		value += 7;
	if (text_begins(value, "/var/run/"))
		value += 4;
	return *value == '/' ? value : "";
}

static struct runtime blank(struct arena *a)
{
	return (struct runtime){.socket = "", .config = "", .cni = CNI_RUNTIME(a)};
}

static struct runtime read_one(const struct kind *kind, const struct program *p,
			       const struct distribution *d)
{
	struct runtime r = blank(p->a);

	kind->read(p, d, &r);
	r.is_unproven = !program_is_of_node(p);
	r.socket = socket_path(r.socket);
	r.name = p->process.pid ? kind->name : NULL;
	r.path = p->process.pid ? program_variable(p, "PATH") : NULL;
	return r;
}

/* ---- finding the runtime that kubelet uses ---- */

/* Returns whether two paths lead to the same socket, perhaps through links. */
static bool is_same(const char *a, const char *b)
{
	const struct file_id x = file_identify(a), y = file_identify(b);

	return *a && (strcmp(a, b) == 0 || (x.inode && file_id_eq(&x, &y)));
}

/* Returns how many runtimes are running. Sets `ret` to the runtime that listens on `socket`, or to
 * any running runtime if `socket` is NULL. */
static size_t find_running(const char *socket, const struct distribution *d, struct runtime *ret)
{
	struct program p;
	size_t n = 0;

	for (size_t i = 0; i < ARRAY_SIZE(kinds); i++) {
		for (void *at = NULL; program_next(&at, kinds[i].name, d->kubelet.a, &p); n++) {
			const struct runtime r = read_one(&kinds[i], &p, d);
			const bool is_worse = r.is_unproven && ret->name && !ret->is_unproven;

			if (!is_worse && (!socket || is_same(socket, r.socket)))
				*ret = r;
		}
	}
	return n;
}

/* Reads the configuration of a runtime that does not run, or whose process is not visible. */
static void find_stopped(const char *socket, const struct distribution *d, struct runtime *ret)
{
	struct arena *a = d->kubelet.a;
	struct program p;

	if (d->containerd_config && is_same(socket, d->containerd_socket)) {
		ret->config = d->containerd_config;
		ret->cni.needs_default = true;
		read_files(ret, NULL, false);
		return;
	}
	for (size_t i = 0; i < ARRAY_SIZE(kinds); i++) {
		program_of_unit(kinds[i].unit, "", a, &p);
		*ret = read_one(&kinds[i], &p, d);
		if (is_same(socket, ret->socket))
			return;
	}
	*ret = blank(a);
	ret->why = arena_printf(a, "the runtime of %s is not known", socket);
}

/* Returns the socket at which kubelet expects the runtime; "" = unknown. */
static const char *wanted_socket(const struct kubelet *k)
{
	const char *set = k->settings.of[KUBELET_CONFIG_RUNTIME].text;
	struct runtime found = blank(k->of.kubelet.a);

	if (set && *set)
		return socket_path(set);
	/* A distribution may pass its socket to kubelet in a way that kubelet_read() does not
	 * see. */
	if (k->of.containerd_socket) {
		find_running(k->of.containerd_socket, &k->of, &found);
		return access(k->of.containerd_socket, F_OK) == 0 ? k->of.containerd_socket
								  : found.socket;
	}
	if (set && (k->has_files || k->of.kubelet.process.pid))
		return CONTAINERD_SOCKET;
	/* The machine has kubelet, but is not in a cluster yet. kubeadm will choose the only
	 * runtime that runs. */
	if (!k->has_files && !k->of.kubelet.process.pid && access("/usr/bin/kubelet", F_OK) == 0 &&
	    find_running(NULL, &k->of, &found) == 1)
		return found.socket;
	return "";
}

void runtime_find(struct arena *a, struct runtime *ret)
{
	struct kubelet k;
	struct err err;
	const bool joined = kubelet_read(a, &k, &err) != KUBELET_NONE;
	const char *socket = wanted_socket(&k);

	*ret = blank(a);
	if (*socket)
		find_running(socket, &k.of, ret);
	if (*socket && !ret->name)
		find_stopped(socket, &k.of, ret);
	if (ret->cni.needs_default && !ret->why)
		ask_containerd(ret);
	ret->socket = socket;
	ret->has_kubelet = joined || k.has_files || *socket;
	if (ret->has_kubelet && !*socket)
		ret->why = "it is not known which runtime kubelet uses";
	if (k.of.containerd_socket && is_same(socket, k.of.containerd_socket))
		ret->service = k.of.containerd_service;
}
