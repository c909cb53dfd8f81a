/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_KERNEL_CULPRIT_H
#define OS_KERNEL_CULPRIT_H
/* Identifies the process that has changed the kernel's state: its name, and its systemd unit or
 * container.
 *
 * The result is a hint for people, and can be wrong: the process may have ended, the pid may belong
 * to another pid namespace, or a netlink port may not be a pid at all. */

#include "model/health/status.h"

/* Looks up a process. `comm` is its name as the kernel has reported it; NULL or "" = read it from
 * /proc. If the pid now has another name, it belongs to another process, and ret->unit is "". */
void culprit_lookup(uint32_t pid, const char *comm, struct culprit *ret);

#endif
