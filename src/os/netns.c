/* SPDX-License-Identifier: Apache-2.0 */
#include "os/netns.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <linux/magic.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/statfs.h>
#include <unistd.h>

#include "os/file.h"
#include "os/proc.h"

#define OWN "/proc/self/ns/net"

int netns_open(const char *path, int *ret_fd, struct err *err)
{
	struct statfs fs;
	int fd, code;

	/* Uses O_NONBLOCK, because open() would wait for a writer if the path is a named pipe. */
	fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
	if (fd < 0) {
		code = errno;
		return err_set(err, code == ENOENT || code == ENOTDIR ? NETNS_NONE : -code,
			       "failed to Statfs \"%s\": %s", path,
			       code == ENOENT ? "no such file or directory" : strerror(code));
	}
	if (fstatfs(fd, &fs) < 0) {
		code = -errno;
		close(fd);
		return err_set(err, code, "failed to Statfs \"%s\": %s", path, strerror(-code));
	}
	/* Before Linux 3.19 namespaces were files of procfs. */
	if (fs.f_type != NSFS_MAGIC && fs.f_type != PROC_SUPER_MAGIC) {
		close(fd);
		return err_set(err, NETNS_NONE, "unknown FS magic on \"%s\": %lx", path,
			       (unsigned long)fs.f_type);
	}
	*ret_fd = fd;
	return 0;
}

bool netns_is_own(const char *path)
{
	struct stat own, other;

	return stat(path, &other) == 0 && stat(OWN, &own) == 0 && own.st_dev == other.st_dev &&
	       own.st_ino == other.st_ino;
}

int netns_open_own(int *ret_fd, struct err *err)
{
	int fd = open(OWN, O_RDONLY | O_CLOEXEC);

	if (fd < 0)
		return err_set(err, -errno, "cannot open %s: %s", OWN, strerror(errno));
	*ret_fd = fd;
	return 0;
}

uint64_t netns_inode(int fd)
{
	struct stat st;

	return fstat(fd, &st) == 0 ? st.st_ino : 0;
}

/* ---- all namespaces ---- */

#define NAME "net:[%" SCNu64 "]" /* the format in which the kernel names a network namespace */

struct living {
	struct arena *a;
	uint64_t *v;
	size_t n, room;
};

static void add(struct living *l, uint64_t inode)
{
	if (l->n > 0 && l->v[l->n - 1] == inode)
		return;
	l->v = arena_room(l->a, l->v, l->n, &l->room, sizeof(*l->v));
	l->v[l->n++] = inode;
}

static int add_mounted(struct living *l, struct err *err)
{
	static const char path[] = "/proc/self/mountinfo";
	FILE *f = fopen(path, "re");
	char *line = NULL;
	size_t size = 0;
	uint64_t inode;

	if (!f)
		return file_fail(err, "read", path);
	/* The first fields of a line in mountinfo are the mount id, the parent id, the device, and
	 * the root of the mount. */
	while (getline(&line, &size, f) > 0) {
		if (sscanf(line, "%*s %*s %*s " NAME, &inode) == 1)
			add(l, inode);
	}
	free(line);
	fclose(f);
	return 0;
}

static int add_of_process(struct living *l, int pid, struct err *err)
{
	char path[FILE_PATH_SIZE], name[64];
	uint64_t inode;
	ssize_t n;

	snprintf(path, sizeof(path), "/proc/%d/ns/net", pid);
	n = readlinkat(AT_FDCWD, path, name, sizeof(name) - 1);
	/* Skips a process that has exited meanwhile. */
	if (n < 0 && (errno == ENOENT || errno == ESRCH))
		return 0;
	if (n < 0)
		return file_fail(err, "read", path);
	name[n] = '\0';
	if (sscanf(name, NAME, &inode) == 1)
		add(l, inode);
	return 0;
}

int netns_living(struct arena *a, uint64_t **ret, size_t *ret_n, struct err *err)
{
	struct living l = {.a = a};
	_cleanup_(proc_end) DIR *at = NULL;
	int r = 0;

	/* Reads the mounts last, so that no namespace is missed: a new namespace is first mounted,
	 * and then its only process leaves. */
	for (int pid; r == 0 && proc_next(&at, "/proc", &pid);)
		r = add_of_process(&l, pid, err);
	if (!at)
		return file_fail(err, "read", "/proc");
	if (r == 0)
		r = add_mounted(&l, err);
	if (r < 0)
		return r;
	*ret = l.v;
	*ret_n = l.n;
	return 0;
}

int netns_enter(int fd, struct err *err)
{
	if (setns(fd, CLONE_NEWNET) < 0)
		return err_set(err, -errno, "cannot enter the network namespace: %s",
			       strerror(errno));
	return 0;
}
