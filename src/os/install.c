/* SPDX-License-Identifier: Apache-2.0 */
#include "os/install.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

/* syscalls: openat fstat newfstatat read fchmod close linkat rename renameat */

#define PIECE (16 << 10)

const char *const install_found_names[] = {
	[INSTALL_NONE] = "missing",
	[INSTALL_SAME] = "the same",
	[INSTALL_OURS] = "of another version",
	[INSTALL_OTHER] = "somebody else's",
};
static_assert(ARRAY_SIZE(install_found_names) == INSTALL_FOUND__COUNT, "each has a name");

/* Opens a regular file, or returns -1. Without O_NONBLOCK, opening a FIFO would wait for a
 * writer. */
static int open_file(const char *path, struct stat *ret_st)
{
	int fd = open(path, O_RDONLY | O_CLOEXEC | O_NOCTTY | O_NONBLOCK);

	if (fd >= 0 && fstat(fd, ret_st) == 0 && S_ISREG(ret_st->st_mode))
		return fd;
	if (fd >= 0) {
		close(fd);
		errno = S_ISDIR(ret_st->st_mode) ? EISDIR : EINVAL;
	}
	return -1;
}

static int compare(int there, int source, const char *path, const char *source_path,
		   struct err *err)
{
	const size_t overlap = strlen(INSTALL_MARK) - 1;
	char a[sizeof(INSTALL_MARK) + PIECE] = "", b[PIECE];
	bool same = true, marked = false;
	ssize_t n, m;

	do {
		/* Keeps the end of the previous piece, because INSTALL_MARK may span two pieces. */
		memmove(a, a + PIECE, overlap);
		n = file_read_fd(there, a + overlap, PIECE);
		if (n < 0)
			return file_fail(err, "read", path);
		m = same ? file_read_fd(source, b, PIECE) : 0;
		if (m < 0)
			return file_fail(err, "read", source_path);
		same = same && n == m && memcmp(a + overlap, b, (size_t)n) == 0;
		marked = marked || memmem(a, overlap + (size_t)n, INSTALL_MARK, overlap + 1);
	} while (n == PIECE && (same || !marked));
	if (same)
		return INSTALL_SAME;
	return marked ? INSTALL_OURS : INSTALL_OTHER;
}

int install_look(const char *path, const char *source, unsigned mode, struct err *err)
{
	struct stat there_st, source_st;
	_cleanup_(file_close) int from = open_file(source, &source_st);
	_cleanup_(file_close) int there = -1;
	int r;

	if (from < 0)
		return file_fail(err, "read", source);
	there = open_file(path, &there_st);
	if (there < 0)
		return errno == ENOENT ? INSTALL_NONE : file_fail(err, "read", path);
	r = compare(there, from, path, source, err);
	return r == INSTALL_SAME && (there_st.st_mode & mode) != mode ? INSTALL_OURS : r;
}

int install_copy(const char *path, const char *source, unsigned mode, struct err *err)
{
	struct stat st;
	_cleanup_(file_close) int from = open_file(source, &st);
	struct file_new f;
	char buf[PIECE];
	ssize_t n = 0;
	int r;

	if (from < 0)
		return file_fail(err, "read", source);
	r = file_new_open(path, &f, err);
	if (r < 0)
		return r;
	while (r == 0 && (n = file_read_fd(from, buf, PIECE)) > 0)
		r = file_new_write(&f, buf, (size_t)n);
	if (n < 0)
		r = file_fail(err, "read", source);
	else if (r < 0 || (r = fchmod(f.fd, mode) < 0 ? -errno : 0) < 0)
		err_set(err, r, "cannot write %s: %s", f.temp, strerror(-r));
	if (r < 0) {
		file_new_drop(&f);
		return r;
	}
	return file_new_commit(&f, err);
}

bool install_is_ours(const char *path)
{
	return install_look(path, "/proc/self/exe", 0, NULL) == INSTALL_OURS;
}

bool install_is_no_program(const char *path)
{
	struct stat st;
	_cleanup_(file_close) int fd = open_file(path, &st);
	char magic[4] = "";

	if (fd < 0 || file_read_fd(fd, magic, sizeof(magic)) < 0)
		return false;
	if (!(st.st_mode & (S_IXUSR | S_IXGRP | S_IXOTH)))
		return true;
	return memcmp(magic, "\177ELF", 4) != 0 && memcmp(magic, "#!", 2) != 0;
}

bool install_is_truncated(const char *path, const char *source)
{
	struct stat there_st, source_st;
	_cleanup_(file_close) int there = open_file(path, &there_st);
	_cleanup_(file_close) int from = open_file(source, &source_st);
	char a[PIECE], b[PIECE];
	ssize_t n;

	if (there < 0 || from < 0 || there_st.st_size >= source_st.st_size)
		return false;
	while ((n = file_read_fd(there, a, PIECE)) > 0) {
		if (file_read_fd(from, b, (size_t)n) != n || memcmp(a, b, (size_t)n) != 0)
			return false;
	}
	return n == 0;
}

const char *install_backup_path(const char *path, char ret_path[FILE_PATH_SIZE])
{
	const char *slash = strrchr(path, '/');
	const int dir_len = slash ? (int)(slash - path) + 1 : 0;

	snprintf(ret_path, FILE_PATH_SIZE, "%.*s.%s.before-loden", dir_len, path, path + dir_len);
	return ret_path;
}

enum install_backup install_backup_look(const char *path)
{
	char backup[FILE_PATH_SIZE];
	struct stat st;

	if (lstat(install_backup_path(path, backup), &st) < 0)
		return INSTALL_BACKUP_UNKNOWN;
	return st.st_size ? INSTALL_BACKUP_FILE : INSTALL_BACKUP_EMPTY;
}

/* Makes the backup as a hard link, which keeps owner, mode and labels, and leaves `path` in place.
 * If the kernel refuses the link, the file is renamed instead. */
int install_backup_make(const char *path, struct err *err)
{
	char backup[FILE_PATH_SIZE];
	int r = file_remove(install_backup_path(path, backup), err);

	if (r < 0 || linkat(AT_FDCWD, path, AT_FDCWD, backup, 0) == 0)
		return r;
	return errno == EPERM && rename(path, backup) == 0 ? 0 : file_fail(err, "back up", path);
}

int install_backup_restore(const char *path, struct err *err)
{
	char backup[FILE_PATH_SIZE];

	if (rename(install_backup_path(path, backup), path) < 0)
		return file_fail(err, "restore", path);
	/* Removes the backup, because rename() keeps both names if they are hard links to the same
	 * file. */
	return file_remove(backup, err);
}
