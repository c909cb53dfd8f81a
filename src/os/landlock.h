/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_LANDLOCK_H
#define OS_LANDLOCK_H
/* Limits the directories in which a process and its later children can create, write, rename and
 * remove files, even as root (landlock(7), Linux 5.13). Landlock also keeps these processes from
 * tracing unrestricted processes. It does not restrict reading, or changes of a file's mode. */

#include "base/err.h"

/* Allows writes only below these directories. Missing directories are skipped. The restriction
 * cannot be undone. Call sandbox_enter() first. Returns 0, or -errno if the restriction could not
 * be applied. */
int landlock_limit_writes(const char *const *dirs, size_t n, struct err *err);

#endif
