/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_DIRWATCH_H
#define OS_DIRWATCH_H
/* Watches directories, and reports when a file in them is written, replaced or removed, or gets
 * another mode. To watch a single file, use os/filewatch.h. */

#include "base/err.h"

/* Returns a descriptor that is readable after a change, or -errno. The caller closes it. */
int dirwatch_open(struct err *err);

/* Watches a directory, if it exists. Call it again from time to time, because the directory may
 * have been replaced. */
void dirwatch_add(int fd, const char *dir);

/* Reads and discards all pending notifications. */
void dirwatch_read(int fd);

/* Returns whether the path leads to a removed directory. A mount keeps such a directory visible,
 * but no file can be created there. inotify does not report such a removal. */
bool dirwatch_is_removed(const char *dir);

#endif
