/* SPDX-License-Identifier: Apache-2.0 */
#include "os/dirwatch.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/inotify.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "os/file.h"

/* syscalls: inotify_init1 inotify_add_watch read openat getdents64 close */

#define MASK                                                                                 \
	(IN_CLOSE_WRITE | IN_DELETE | IN_MOVED_FROM | IN_MOVED_TO | IN_ATTRIB | IN_ONLYDIR | \
	 IN_DELETE_SELF | IN_MOVE_SELF)

int dirwatch_open(struct err *err)
{
	int fd = inotify_init1(IN_NONBLOCK | IN_CLOEXEC);

	return fd >= 0 ? fd : err_set(err, -errno, "cannot watch files: %s", strerror(errno));
}

void dirwatch_add(int fd, const char *dir)
{
	(void)inotify_add_watch(fd, dir, MASK);
}

void dirwatch_read(int fd)
{
	char buf[4096];

	while (read(fd, buf, sizeof(buf)) > 0)
		;
}

bool dirwatch_is_removed(const char *dir)
{
	_cleanup_(file_close) int fd = open(dir, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	char entries[512];

	/* Calls getdents64 directly, because readdir() hides ENOENT. */
	return fd >= 0 && syscall(SYS_getdents64, fd, entries, sizeof(entries)) < 0 &&
	       errno == ENOENT;
}
