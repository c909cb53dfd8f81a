/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_NETNS_H
#define OS_NETNS_H
/* Opens and enters network namespaces by path. A container runtime passes a bind mount, or
 * /proc/PID/ns/net.
 *
 * A socket stays in the namespace in which it was opened. /proc/sys/net shows the namespace of the
 * process that opens a file there. A new program starts in the namespace of its parent. */

#include "base/arena.h"
#include "base/err.h"

/* Opens a namespace. Returns 0, -errno, or NETNS_NONE if there is no namespace at that path: no
 * file, or the empty file that remains after an unmount. The error messages are the same as in the
 * reference plugins. */
#define NETNS_NONE 1
int netns_open(const char *path, int *ret_fd, struct err *err);

/* Returns whether `path` is the network namespace of this process. */
bool netns_is_own(const char *path);
/* Opens the namespace of this process. */
int netns_open_own(int *ret_fd, struct err *err);

/* Returns the inode number of an open namespace. The number is unique while the namespace
 * exists. */
uint64_t netns_inode(int fd);
/* Lists the inodes of all namespaces that have a process or a mount, possibly with duplicates.
 * Fails if this process is not permitted to read the namespace of every other process. */
int netns_living(struct arena *a, uint64_t **ret, size_t *ret_n, struct err *err);

/* Moves this process, which has one thread, into a namespace. */
int netns_enter(int fd, struct err *err);

#endif
