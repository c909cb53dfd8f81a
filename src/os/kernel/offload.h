/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_KERNEL_OFFLOAD_H
#define OS_KERNEL_OFFLOAD_H
/* Reads and sets an interface's TX checksum offload, as `ethtool -K LINK tx` does. */

#include "base/base.h"

/* Returns whether the interface leaves checksums to the lower interface, and finally to the NIC. */
bool offload_is_on(const char *link);
/* Turns the offload on or off. Returns 0 or -errno. */
int offload_set(const char *link, bool on);

#endif
