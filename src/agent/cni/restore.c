/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/cni/restore.h"

#include "agent/cni/files.h"

static bool has_backup(const char *dir, const char *name, char ret_path[FILE_PATH_SIZE])
{
	return install_backup_look(file_in_dir(dir, name, ret_path)) == INSTALL_BACKUP_FILE;
}

bool cni_restore_is_needed(const struct opts *o)
{
	char path[FILE_PATH_SIZE];

	for (size_t i = 0; i < CNI_FILES_PLUGINS; i++) {
		if (has_backup(o->cni_bin_dir, cni_keys_plugin_names[i], path))
			return true;
	}
	return has_backup(o->cni_conf_dir, CNI_FILES_CONFLIST, path);
}

static bool restore(const char *path, cni_restore_fn *fn)
{
	struct err err = {0};
	const int r = install_backup_restore(path, &err);

	fn(path, r < 0 ? err.text : NULL);
	return r == 0;
}

bool cni_restore_plugins(const char *dir, cni_restore_fn *fn)
{
	char path[FILE_PATH_SIZE];
	bool ok = true;

	for (size_t i = 0; i < CNI_FILES_PLUGINS; i++) {
		if (!has_backup(dir, cni_keys_plugin_names[i], path))
			continue;
		if (install_is_ours(path) || !file_identify(path).inode)
			ok &= restore(path, fn);
		else
			fn(path, "it is no longer Loden's. Its backup stays beside it");
	}
	return ok;
}

/* Removes the record of our entries first. If the record outlived the backup, it would mark the
 * restored conflist as ours. */
bool cni_restore_conflist(const char *dir, cni_restore_fn *fn)
{
	char path[FILE_PATH_SIZE], record[FILE_PATH_SIZE];
	struct err err = {0};

	if (!has_backup(dir, CNI_FILES_CONFLIST, path))
		return true;
	if (file_remove(file_in_dir(dir, CNI_FILES_RECORD, record), &err) == 0)
		return restore(path, fn);
	fn(path, err.text);
	return false;
}

bool cni_restore_all(const struct opts *o, cni_restore_fn *fn)
{
	char path[FILE_PATH_SIZE], record[FILE_PATH_SIZE];
	bool ok = true;

	file_in_dir(o->cni_conf_dir, CNI_FILES_RECORD, record);
	if (has_backup(o->cni_conf_dir, CNI_FILES_CONFLIST, path) &&
	    install_look(path, record, 0, NULL) == INSTALL_OTHER)
		fn(path, "another program has changed it. Its backup stays beside it");
	else
		ok = cni_restore_conflist(o->cni_conf_dir, fn);
	return cni_restore_plugins(o->cni_bin_dir, fn) && ok;
}
