/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_MEMORY_LIMIT_H
#define OS_MEMORY_LIMIT_H
/* A command that runs in the agent's container shares its memory limit, and with cgroup v2 an OOM
 * kill ends all processes of a container. So commands check the cgroup's free memory while they
 * allocate. Unlike an rlimit, that also counts their children, other commands, and the agent. */

#include "base/err.h"

/* Call before each allocation. Exits with a message and `code` if too little would be left. */
void memory_limit_enforce(size_t bytes, const char *command, int code);
/* Returns -ENOMEM if memory_limit_enforce() is about to exit. This lets a caller stop reading data,
 * and continue with what it has. */
int memory_limit_check(struct err *err);

#endif
