/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_INSTALL_H
#define OS_INSTALL_H
/* Installs files that other programs run or read, such as the CNI plugins. Each copy appears
 * atomically. A file that is replaced can be backed up, and restored later. */

#include "os/file.h"

/* Each of our plugins contains these bytes (cni/main.c). */
#define INSTALL_MARK " (loden)\n"

enum install_found {
	INSTALL_NONE, /* there is no file */
	INSTALL_SAME, /* the file has the same content as the source */
	INSTALL_OURS, /* another version of Loden's file (INSTALL_MARK), or mode bits are missing */
	INSTALL_OTHER, /* another project's file */
	INSTALL_FOUND__COUNT,
};

extern const char *const install_found_names[];

/* Compares `path` with `source`. Returns an enum install_found, or -errno. */
int install_look(const char *path, const char *source, unsigned mode, struct err *err);

/* Makes `path` a copy of `source` with this mode. Creates missing parent directories. */
int install_copy(const char *path, const char *source, unsigned mode, struct err *err);

/* Returns whether the file contains INSTALL_MARK. Only the program loden may call this function.
 * Called in a CNI plugin, it would return false for a copy of that plugin. */
bool install_is_ours(const char *path);
/* Returns whether the file certainly cannot be executed: it has no execute permission, or is
 * neither an ELF file nor a script. */
bool install_is_no_program(const char *path);
/* Returns whether the file `path` is a truncated copy of the file `source`. */
bool install_is_truncated(const char *path, const char *source);

/* ---- backups: NAME is saved as .NAME.before-loden, which is empty if NAME did not exist ---- */

enum install_backup {
	INSTALL_BACKUP_UNKNOWN, /* there is no backup */
	INSTALL_BACKUP_EMPTY,
	INSTALL_BACKUP_FILE,
};

const char *install_backup_path(const char *path, char ret_path[FILE_PATH_SIZE]);
enum install_backup install_backup_look(const char *path);
/* Backs up the file or symbolic link at `path`, and replaces any earlier backup. Call it just
 * before `path` is replaced. */
int install_backup_make(const char *path, struct err *err);
/* Atomically replaces `path` with its backup. */
int install_backup_restore(const char *path, struct err *err);

#endif
