/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_DENIED_H
#define OS_DENIED_H
/* Explains why a file cannot be written, and names a command that fixes the cause. The causes are a
 * wrong owner or mode, another kind of file at the path, and a read-only file system. */

#include "base/text.h"

/* Appends an explanation of `code`, the -errno with which creating or writing `path` has failed.
 * Appends nothing if the error needs no explanation. */
void denied_explain(const char *path, int code, struct text *t);

#endif
