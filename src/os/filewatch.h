/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_FILEWATCH_H
#define OS_FILEWATCH_H
/* Watches one file, and reports when it is written, replaced or removed. The inotify watch is on
 * the directory, because the file may not exist yet, or may be replaced by a rename. */

#include "base/err.h"

struct filewatch {
	int fd; /* readable after a change in the directory; -1 = closed */
	int wd; /* the inotify watch; -1 = none, because the directory does not exist */
	char dir[256], name[256];
};

#define FILEWATCH_INIT {.fd = -1, .wd = -1}

int filewatch_open(struct filewatch *w, struct err *err);
void filewatch_close(struct filewatch *w);

/* Watches `path` from now on. Call this function again before each read of the file, because the
 * directory may have been created in between. Does nothing if the file is already watched. */
void filewatch_arm(struct filewatch *w, const char *path);

/* Makes w->fd also readable after each change in the directory of a second file, `path`. */
void filewatch_wake_for(const struct filewatch *w, const char *path);

/* Reads all pending notifications, and returns whether one of them concerns the watched file. */
bool filewatch_read(struct filewatch *w);

#endif
