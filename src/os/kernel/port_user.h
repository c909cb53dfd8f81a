/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_KERNEL_PORT_USER_H
#define OS_KERNEL_PORT_USER_H
/* Finds out who uses the UDP port of our link. The kernel says only that it is in use.
 *
 * Two VXLAN links cannot have the same VNI and port: the second cannot be created (EEXIST). A link
 * for all VNIs ("external": Cilium, Antrea, Calico's eBPF) or a plain UDP socket needs the port
 * alone: the second link cannot be set up (EADDRINUSE).
 */

#include "base/text.h"
#include "model/link.h"
#include "os/kernel/nlsock.h"

/* Appends a description of the port's user to `t`, if one is found. `map` has our own interfaces,
 * which are ignored. `proc` is "/proc". This dumps all interfaces, so call it only after a
 * failure. */
void port_user_name(struct nlsock *s, struct nl_buf *b, const struct devmap *map,
		    const struct link *ours, const char *proc, struct text *t);

#endif
