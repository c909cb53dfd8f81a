/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_SUBNET_ENV_H
#define OS_SUBNET_ENV_H
/* Reads and writes Loden's lines of subnet.env. Other lines are preserved (wire/envfile.h). */

#include "base/err.h"
#include "wire/envfile.h"

/* Appends Loden's lines to `ret_ours`. Returns 0 or -errno. */
int subnet_env_read(const char *path, struct text *ret_ours);
/* Reads only the networks and subnets from subnet.env. After a failure, all fields of *ret are
 * unset. */
int subnet_env_previous(const char *path, struct envfile_previous *ret);
/* Writes Loden's lines `ours` to subnet.env, followed by the file's other lines. A file that would
 * be empty is removed. */
int subnet_env_write(const char *path, const char *ours, struct err *err);

#endif
