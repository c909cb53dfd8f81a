/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/cni/files.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "agent/cni/trial.h"

/* syscalls: readlink readlinkat openat newfstatat close */

#define PROGRAM	    "loden-cni"
#define MODE_PLUGIN 0755

#define ROW(id, symbol, name, always, since) {name, always},

static const struct {
	const char *name;
	bool always_ours; /* our plugin replaces a foreign one even without --cni-replace */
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

void cni_files_fail(const char *what, const struct err *err, bool pods_start,
		    struct conditions *problems)
{
	if (pods_start)
		conditions_add(problems, FAULT_CNI_OUTDATED, "%s: %s", what, err->text);
	else
		conditions_add(problems, FAULT_CNI_UNUSABLE, "no pod can start: %s: %s", what,
			       err->text);
}

static bool is_file(const char *path)
{
	struct stat st;

	return stat(path, &st) == 0 && S_ISREG(st.st_mode);
}

static bool is_named(void *name, const char *type)
{
	return strcmp(name, type) == 0;
}

/* Returns whether our plugin of this name would refuse the CNI configuration. If so, adds a
 * condition, and the foreign plugin stays. */
static bool is_refused(const struct cni_files *f, const char *name, struct conditions *problems)
{
	struct err err = {0};
	uint8_t *bytes = NULL;
	json_t *root = NULL;
	bool refused;
	size_t n;

	refused = file_load(f->opts->cni_conf_file, CNI_FILES_CONF_MAX, &bytes, &n, NULL) == 0 &&
		  gojson_parse((const char *)bytes, n, &root, NULL) == 0 &&
		  cni_trial_run(root, is_named, (void *)name, &err) < 0 &&
		  (!strcmp(name, "flannel") ||
		   cni_trial_run(root, is_named, (char[]){""}, NULL) == 0);
	if (refused)
		conditions_add(
			problems, FAULT_CNI_OUTDATED,
			"the foreign CNI plugin %s stays, because Loden's does not support the "
			"configuration: %s: %s",
			name, f->opts->cni_conf_file, err.text);
	json_decref(root);
	free(bytes);
	return refused;
}

static bool is_link(const char *path)
{
	struct stat st;

	return lstat(path, &st) == 0 && S_ISLNK(st.st_mode);
}

/* Installs the plugin, and records what was there. A symbolic link is foreign, even if its target
 * is missing: a container does not see all targets. */
static int replace(const struct cni_files *f, const char *path, enum install_found found,
		   bool always_ours, struct err *err)
{
	const bool is_foreign = is_link(path) ||
				(found == INSTALL_OTHER && !install_is_truncated(path, f->program));
	char backup[FILE_PATH_SIZE];
	int r = is_foreign ? install_backup_make(path, err) : 0;

	if (r == 0)
		r = install_copy(path, f->program, MODE_PLUGIN, err);
	if (r < 0 || found != INSTALL_NONE || !always_ours)
		return r;
	/* If this write fails, `loden uninstall` leaves the plugin in place. */
	if (install_backup_look(path) == INSTALL_BACKUP_UNKNOWN)
		(void)file_replace(install_backup_path(path, backup), "", NULL);
	return 0;
}

/* Adds a condition for a plugin file that could not be read or written. */
static void fail_plugin(const char *name, const char *path, const struct err *err,
			struct conditions *problems)
{
	char what[40];

	text_add(&TEXT(what), "CNI plugin %s", name);
	/* Pods can still start if the previous version of the plugin is installed. */
	cni_files_fail(what, err, is_file(path), problems);
}

/* Checks one plugin, and installs it if needed. The file's id is taken before the file is read, so
 * a change in between causes another check in the next pass. */
static void put_plugin(struct cni_files *f, size_t i, struct conditions *problems)
{
	const struct file_id program = file_identify(f->program);
	struct cni_files_seen *seen = &f->seen[i];
	char path[FILE_PATH_SIZE];
	struct file_id there;
	bool is_unchanged, is_wanted;
	struct err err;
	int r;

	file_in_dir(f->opts->cni_bin_dir, plugins[i].name, path);
	there = file_identify(path);
	is_unchanged = file_id_eq(&there, &seen->there) && file_id_eq(&program, &seen->program);
	if (is_unchanged && seen->is_settled)
		return;
	r = install_look(path, f->program, MODE_PLUGIN, &err);
	is_wanted = r >= 0 && cni_files_is_to_put(r, plugins[i].always_ours, f->opts->cni_replace);
	*seen = (struct cni_files_seen){
		.there = there,
		.program = program,
		.is_settled = r >= 0 && !is_wanted && there.inode,
		.ours = r != INSTALL_OTHER,
	};
	if (is_wanted && (seen->ours || !is_refused(f, plugins[i].name, problems))) {
		const char *why = install_found_names[r];

		r = replace(f, path, r, plugins[i].always_ours, &err);
		if (r == 0)
			f->fn(path, why, true);
		seen->ours = true;
	} else if (r == INSTALL_OTHER && !is_unchanged) {
		f->fn(path, install_found_names[r], false);
	}
	if (r < 0)
		fail_plugin(plugins[i].name, path, &err, problems);
	seen->is_invalid = !seen->ours && install_is_no_program(path);
}

void cni_files_put_plugins(struct cni_files *f, struct conditions *problems)
{
	for (size_t i = 0; i < CNI_FILES_PLUGINS; i++)
		put_plugin(f, i, problems);
}

void cni_files_report_invalid(const struct cni_files *f, struct conditions *problems)
{
	char path[FILE_PATH_SIZE];

	for (size_t i = 0; i < CNI_FILES_PLUGINS; i++) {
		if (!f->seen[i].is_invalid)
			continue;
		file_in_dir(f->opts->cni_bin_dir, plugins[i].name, path);
		conditions_add(problems, FAULT_CNI_PLUGIN_INVALID,
			       "the CNI plugin %s is not an executable program", path);
	}
}

int cni_files_add_plugins(const struct cni_files *f, struct err *err)
{
	char path[FILE_PATH_SIZE];

	for (size_t i = 0; i < CNI_FILES_PLUGINS; i++) {
		int found, r;

		file_in_dir(f->opts->cni_bin_dir, plugins[i].name, path);
		found = is_link(path) ? INSTALL_OTHER
				      : install_look(path, f->program, MODE_PLUGIN, NULL);
		if (found < 0 || !cni_files_is_to_put(found, false, false))
			continue;
		r = replace(f, path, found, plugins[i].always_ours, err);
		if (r < 0)
			return r;
		f->fn(path, install_found_names[found], true);
	}
	return 0;
}

bool cni_files_is_ours(void *files, const char *type)
{
	const struct cni_files *f = files;

	for (size_t i = 0; i < CNI_FILES_PLUGINS; i++)
		if (!strcmp(plugins[i].name, type))
			return f->seen[i].ours;
	return false;
}
