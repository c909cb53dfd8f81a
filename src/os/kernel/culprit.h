/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_KERNEL_CULPRIT_H
#define OS_KERNEL_CULPRIT_H
/* Identifies the process that has changed the kernel's state: its name, and its systemd unit or
 * container.
 *
 * The result is a hint for people, and can be wrong: the process may have ended, the pid may belong
 * to another pid namespace, or a netlink port may not be a pid at all. */

#include "model/health/status.h"

/* Looks up the name and the systemd unit or container of a process. `comm` is the process name that
 * the kernel has reported. If `comm` is NULL or "", the name is read from /proc. If the pid now has
 * a different name, another process has reused the pid, and ret->unit is "". */
void culprit_lookup(uint32_t pid, const char *comm, struct culprit *ret);

#endif
