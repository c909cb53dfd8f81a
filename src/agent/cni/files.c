/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/cni/files.h"

#include <dirent.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "agent/cni/trial.h"
#include "base/encoding.h"
#include "wire/cni/list.h"

/* syscalls: readlink readlinkat openat newfstatat getdents64 access faccessat close */

#define CONF_MAX    (1 << 20)
#define PROGRAM	    "loden-cni"
#define MODE_PLUGIN 0755

#define ROW(id, symbol, name, always, since) {name, always},

static const struct {
	const char *name;
	bool always_ours; /* also if another project's is there */
} plugins[CNI_FILES_PLUGINS] = {CNI_PLUGINS(ROW)};

bool cni_files_is_to_put(enum install_found found, bool always_ours, bool replace)
{
	switch (found) {
	case INSTALL_NONE:
	case INSTALL_OURS:
		return true;
	case INSTALL_SAME:
		return false;
	case INSTALL_OTHER:
		return always_ours || replace;
	case INSTALL_FOUND__COUNT:
		break;
	}
	abort();
}

bool cni_files_init(struct cni_files *f, const struct opts *o, struct err *err)
{
	ssize_t n =
		readlink("/proc/self/exe", f->program, sizeof(f->program) - sizeof("/" PROGRAM));
	char *slash;

	if (n < 0) {
		err_set(err, -errno, "cannot read /proc/self/exe: %s", strerror(errno));
		return false;
	}
	f->opts = o;
	f->program[n] = '\0';
	slash = strrchr(f->program, '/');
	memcpy(slash ? slash + 1 : f->program, PROGRAM, sizeof(PROGRAM));
	return true;
}

/* Reports that `what` cannot be written. If an older file is there, pods can still start. */
static void add_failure(struct cni_files *f, const char *path, const char *what,
			const struct err *err, struct text *problems)
{
	struct stat st;

	text_add(problems, "%s: %s\n", what, err->text);
	if (!f->lack[0] && (stat(path, &st) < 0 || !S_ISREG(st.st_mode)))
		text_add(&TEXT(f->lack), "no pod can start: %s: %s", what, err->text);
}

/* --- plugins ---------------------------------------------------------------------------------- */

static bool is_named(void *name, const char *type)
{
	return strcmp(name, type) == 0;
}

/* Would our plugin of this name refuse the configuration? Then a foreign one stays. */
static bool is_refused(const struct cni_files *f, const char *name, struct text *problems)
{
	struct err err = {0};
	uint8_t *bytes = NULL;
	json_t *root = NULL;
	bool refused;
	size_t n;

	refused = file_load(f->opts->cni_conf_file, CONF_MAX, &bytes, &n, NULL) == 0 &&
		  gojson_parse((const char *)bytes, n, &root, NULL) == 0 &&
		  cni_trial_run(root, is_named, (void *)name, &err) < 0;
	if (refused)
		text_add(problems,
			 "the foreign CNI plugin %s stays, because Loden's does not support the "
			 "configuration: %s: %s\n",
			 name, f->opts->cni_conf_file, err.text);
	json_decref(root);
	free(bytes);
	return refused;
}

static void put_plugin(struct cni_files *f, size_t i, struct text *problems)
{
	const struct file_id program = file_identify(f->program);
	char path[FILE_PATH_SIZE];
	struct file_id there;
	struct err err;
	int r;

	file_in_dir(f->opts->cni_bin_dir, plugins[i].name, path);
	there = file_identify(path);
	if (f->seen[i].fine && file_id_eq(&there, &f->seen[i].there) &&
	    file_id_eq(&program, &f->seen[i].program))
		return;
	f->seen[i].fine = false;
	r = install_look(path, f->program, MODE_PLUGIN, &err);
	f->seen[i].ours = r != INSTALL_OTHER;
	if (r >= 0 && cni_files_is_to_put(r, plugins[i].always_ours, f->opts->cni_replace) &&
	    !(r == INSTALL_OTHER && is_refused(f, plugins[i].name, problems))) {
		const char *why = install_found_names[r];

		r = install_copy(path, f->program, MODE_PLUGIN, &err);
		if (r == 0)
			f->fn(path, why, true);
		f->seen[i].ours = true;
		there = file_identify(path);
	} else if (r == INSTALL_OTHER) {
		f->fn(path, install_found_names[r], false);
	}
	if (r < 0) {
		char what[40];

		text_add(&TEXT(what), "CNI plugin %s", plugins[i].name);
		add_failure(f, path, what, &err, problems);
	}
	f->seen[i].fine = r >= 0;
	f->seen[i].there = there;
	f->seen[i].program = program;
}

void cni_files_put_plugins(struct cni_files *f, struct text *problems)
{
	f->lack[0] = '\0';
	for (size_t i = 0; i < CNI_FILES_PLUGINS; i++)
		put_plugin(f, i, problems);
}

static bool is_ours(void *arg, const char *type)
{
	const struct cni_files *f = arg;

	for (size_t i = 0; i < CNI_FILES_PLUGINS; i++)
		if (!strcmp(plugins[i].name, type))
			return f->seen[i].ours;
	return false;
}

/* --- the conflist ----------------------------------------------------------------------------- */

static bool has_program(const char *name)
{
	static const char *const dirs[] = {"/usr/sbin", "/sbin",	   "/usr/bin",
					   "/bin",	"/usr/local/sbin", "/usr/local/bin"};
	char path[FILE_PATH_SIZE];

	for (size_t i = 0; i < ARRAY_SIZE(dirs); i++) {
		if (access(file_in_dir(dirs[i], name, path), X_OK) == 0)
			return true;
	}
	return false;
}

/* A foreign portmap runs programs of the host. In a container, the agent cannot see these; there is
 * no systemd either. */
static void check_portmap(const struct cni_files *f, struct text *problems)
{
	if (is_ours((void *)f, "portmap") || access("/run/systemd/system", F_OK) < 0 ||
	    has_program("iptables") || has_program("nft"))
		return;
	text_add(problems,
		 "%s/portmap is not Loden's, and needs iptables or nft, which this node does not "
		 "have: no pod can start. Install one of them, or let Loden replace the plugin: "
		 "--cni-replace\n",
		 f->opts->cni_bin_dir);
}

static void check_plugins(const struct cni_files *f, const struct cni_list *list,
			  struct text *problems)
{
	char path[FILE_PATH_SIZE];

	for (size_t i = 0; i < list->n; i++) {
		file_in_dir(f->opts->cni_bin_dir, list->types[i], path);
		if (access(path, X_OK) == 0) {
			if (strcmp(list->types[i], "portmap") == 0)
				check_portmap(f, problems);
			continue;
		}
		text_add(problems,
			 "%s needs the CNI plugin \"%s\", but %s: %s. No pod can start without it. "
			 "Install it (Debian: apt-get install containernetworking-plugins; cp "
			 "/usr/lib/cni/%s %s), or remove it from the configuration\n",
			 f->opts->cni_conf_file, list->types[i], path, strerror(errno),
			 list->types[i], f->opts->cni_bin_dir);
	}
}

/* Reads --cni-conf-file and checks it. *ret_text is its text without a byte-order mark, within
 * *ret_bytes, which the caller frees. -EINVAL if a container runtime or one of our plugins would
 * refuse it. */
static int load_conf(struct cni_files *f, uint8_t **ret_bytes, const char **ret_text,
		     struct text *problems, struct err *err)
{
	const char *path = f->opts->cni_conf_file, *text;
	uint8_t *bytes = NULL;
	struct cni_list list;
	json_t *root = NULL;
	size_t n;
	int r = file_load(path, CONF_MAX, &bytes, &n, err);

	if (r < 0)
		return r;
	text = (const char *)bytes;
	r = encoding_utf8(&text, &n, err);
	if (r == 0)
		r = gojson_parse(text, n, &root, err);
	if (r == 0)
		r = cni_list_decode(root, &list, err);
	if (r == 0)
		r = cni_trial_run(root, is_ours, f, err);
	if (r == 0)
		check_plugins(f, &list, problems);
	json_decref(root);
	if (r < 0) {
		free(bytes);
		return err_wrap(err, r, "%s", path);
	}
	*ret_bytes = bytes;
	*ret_text = text;
	return 0;
}

bool cni_files_is_conf(const char *name)
{
	const char *dot = strrchr(name, '.');

	/* As in libcni, ConfFiles(). */
	return dot && (!strcmp(dot, ".conf") || !strcmp(dot, ".conflist") || !strcmp(dot, ".json"));
}

/* A container runtime uses only the file whose name sorts first. */
static void check_first(const struct cni_files *f, struct text *problems)
{
	const char *dir = f->opts->cni_conf_dir;
	DIR *d = opendir(dir);

	if (!d)
		return;
	for (struct dirent *e = readdir(d); e; e = readdir(d)) {
		if (cni_files_is_conf(e->d_name) && strcmp(e->d_name, CNI_FILES_CONFLIST) < 0)
			text_add(problems,
				 "%s/%s comes before " CNI_FILES_CONFLIST
				 ", so the container runtime uses it instead. Does it belong to "
				 "another network? Then move it to another directory\n",
				 dir, e->d_name);
	}
	closedir(d);
}

static int put_text(struct cni_files *f, const char *path, const char *text, struct err *err)
{
	uint8_t *there = NULL;
	size_t n;
	int r = file_load(path, CONF_MAX, &there, &n, NULL);
	const char *why = r == -ENOENT ? install_found_names[INSTALL_NONE] : "different";
	bool same = r == 0 && n == strlen(text) && !memcmp(there, text, n);

	free(there);
	if (same)
		return 0;
	r = file_replace(path, text, err);
	if (r == 0)
		f->fn(path, why, true);
	return r;
}

void cni_files_put_conflist(struct cni_files *f, bool put, struct text *problems)
{
	char path[FILE_PATH_SIZE];
	uint8_t *bytes = NULL;
	const char *text = NULL;
	struct err err;
	int r;

	if (!strcmp(f->opts->cni_conf_file, "/dev/null")) /* another program installs one */
		return;
	check_first(f, problems);
	file_in_dir(f->opts->cni_conf_dir, CNI_FILES_CONFLIST, path);
	r = load_conf(f, &bytes, &text, problems, &err);
	if (r == 0 && put)
		r = put_text(f, path, text, &err);
	else if (r < 0 && access(path, F_OK) == 0)
		text_add(&(struct text){.buf = err.text,
					.size_bytes = sizeof(err.text),
					.len = strlen(err.text)},
			 "; the installed configuration stays");
	if (r < 0)
		add_failure(f, path, "CNI configuration", &err, problems);
	free(bytes);
}
