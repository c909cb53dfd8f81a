/* SPDX-License-Identifier: Apache-2.0 */
#include "os/denied.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "os/file.h"

/* syscalls: newfstatat fstat statfs access faccessat geteuid getegid */

/* Replaces `path` with its parent directory. */
static void to_parent(char path[FILE_PATH_SIZE])
{
	char *slash = strrchr(path, '/');

	if (!slash)
		snprintf(path, FILE_PATH_SIZE, ".");
	else
		slash[slash == path] = '\0';
}

/* Replaces `path` with its nearest existing ancestor, which need not be a directory. */
static void find_parent(char path[FILE_PATH_SIZE], struct stat *ret)
{
	*ret = (struct stat){0};
	do
		to_parent(path);
	while (stat(path, ret) < 0 && (errno == ENOENT || errno == ENOTDIR) &&
	       strcmp(path, "/") != 0 && strcmp(path, ".") != 0);
}

static bool is_read_only(const char *path)
{
	struct statvfs fs;

	return statvfs(path, &fs) == 0 && (fs.f_flag & ST_RDONLY);
}

/* Replaces `path`, which is on a read-only file system, with that file system's mount point. */
static void find_mount(char path[FILE_PATH_SIZE])
{
	char above[FILE_PATH_SIZE];
	struct stat here, st;

	while (strcmp(path, "/") != 0 && stat(path, &here) == 0) {
		snprintf(above, sizeof(above), "%s", path);
		to_parent(above);
		if (!is_read_only(above) || stat(above, &st) < 0 || st.st_dev != here.st_dev)
			return;
		snprintf(path, FILE_PATH_SIZE, "%s", above);
	}
}

/* Returns whether the file mode permits this process to write. The mode matters even for root,
 * because the agent may lack CAP_DAC_OVERRIDE. */
static bool may_write(const struct stat *st)
{
	if (st->st_uid == geteuid())
		return st->st_mode & S_IWUSR;
	return st->st_mode & (st->st_gid == getegid() ? S_IWGRP : S_IWOTH);
}

/* Explains what forbids the write. Where auditd runs, a security module's denials are in the audit
 * log, not in the kernel log. */
static void explain_refusal(const char *path, const struct stat *st, int code, struct text *t)
{
	const unsigned mode = st->st_mode & 07777;
	const char *shown = TEXT_VALUE(path);

	if (!may_write(st) && st->st_uid != geteuid())
		text_add(t, "; %s belongs to uid %u, mode %04o. Run: chown %u %s", shown,
			 st->st_uid, mode, geteuid(), TEXT_SHELL(path));
	else if (!may_write(st))
		text_add(t, "; %s has mode %04o. Run: chmod u+w %s", shown, mode, TEXT_SHELL(path));
	else if (code == -EPERM)
		text_add(t, "; %s is marked as immutable. Run: chattr -i %s", shown,
			 TEXT_SHELL(path));
	else
		text_add(t,
			 "; neither owner nor mode of %s forbids it, so SELinux or AppArmor does. "
			 "See: ausearch -m avc || journalctl -k -g denied",
			 shown);
}

void denied_explain(const char *path, int code, struct text *t)
{
	char at[FILE_PATH_SIZE];
	struct stat above;
	bool exists = access(path, F_OK) == 0;

	if (path[0] != '/')
		return;
	snprintf(at, sizeof(at), "%s", path);
	find_parent(at, &above);
	if (code == -EISDIR) {
		text_add(t, ". Run: rmdir %s", TEXT_SHELL(path));
	} else if (!S_ISDIR(above.st_mode)) {
		text_add(t, "; %s is not a directory. Run: mv -i %s %s.off", TEXT_VALUE(at),
			 TEXT_SHELL(at), TEXT_SHELL(at));
	} else if (code == -EBUSY) {
		text_add(t, "; it is a mount point. Run: umount %s", TEXT_SHELL(path));
	} else if (code == -EROFS) {
		if (exists)
			snprintf(at, sizeof(at), "%s", path);
		find_mount(at);
		text_add(t, ". Run: mount -o remount,rw %s", TEXT_SHELL(at));
	} else if (code == -EACCES || code == -EPERM) {
		explain_refusal(at, &above, code, t);
	}
}
