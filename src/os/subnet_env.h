/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_SUBNET_ENV_H
#define OS_SUBNET_ENV_H
/* Reads and writes our lines of subnet.env. The lines of others stay (wire/envfile.h). */

#include "base/err.h"
#include "wire/envfile.h"

/* 0, or -errno. */
int subnet_env_read(const char *path, struct text *ret_ours);
/* The same, but only the networks and subnets; after a failure they are unset. */
int subnet_env_previous(const char *path, struct envfile_previous *ret);
/* Puts `ours` in front of the lines of others. A file that would be empty is removed. */
int subnet_env_write(const char *path, const char *ours, struct err *err);

#endif
