/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_FILEWATCH_H
#define OS_FILEWATCH_H
/* Watches one file, and reports when it is written, replaced or removed. The watch is on its
 * directory, because the file may not exist yet, and because it is replaced by a rename. */

#include "base/err.h"

struct filewatch {
	int fd; /* readable after a change in the directory; -1 = closed */
	int wd; /* -1 = not watched, because the directory does not exist */
	char dir[256], name[256];
};

#define FILEWATCH_INIT {.fd = -1, .wd = -1}

int filewatch_open(struct filewatch *w, struct err *err);
void filewatch_close(struct filewatch *w);

/* Watches `path` from now on. Call it again before each reading of the file, because its directory
 * may have been created in between. It does nothing if the file is watched already. */
void filewatch_arm(struct filewatch *w, const char *path);

/* Also makes `fd` readable after each change in the directory of this other file. */
void filewatch_wake_for(const struct filewatch *w, const char *path);

/* Reads all pending notifications, and returns whether one of them concerns the file. */
bool filewatch_read(struct filewatch *w);

#endif
