/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_DIRWATCH_H
#define OS_DIRWATCH_H
/* Watches directories: tells when a file in them is written, replaced, removed or gets another
 * mode. For one file there is os/filewatch.h. */

#include "base/err.h"

/* Returns a descriptor that is readable after a change, or -errno. The caller closes it. */
int dirwatch_open(struct err *err);

/* Call it again from time to time, because the directory may have been replaced. A missing
 * directory is not watched. */
void dirwatch_add(int fd, const char *dir);

/* Takes all notifications from the descriptor. */
void dirwatch_read(int fd);

/* Does the path lead to a directory that was removed? A mount keeps it in sight, but no file can be
 * created in it. There is no notification of that. */
bool dirwatch_is_removed(const char *dir);

#endif
