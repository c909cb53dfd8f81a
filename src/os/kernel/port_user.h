/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_KERNEL_PORT_USER_H
#define OS_KERNEL_PORT_USER_H
/* Finds out what else uses the UDP port of our overlay interface. The kernel reports only that the
 * port is in use.
 *
 * Two VXLAN interfaces cannot have the same VNI and port: creating the second fails with EEXIST. A
 * VXLAN interface for all VNIs ("external": Cilium, Antrea, Calico's eBPF) or a plain UDP socket
 * cannot share its port at all: setting our interface up then fails with EADDRINUSE. */

#include "base/text.h"
#include "model/link.h"
#include "os/kernel/nlsock.h"

/* Appends to `t` which interface or socket uses the UDP port of `ours`, if any is found. `map` has
 * our own interfaces, which are ignored. `proc` is "/proc". This dumps all interfaces, so call it
 * only after a failure. */
void port_user_name(struct nlsock *s, struct nl_buf *b, const struct devmap *map,
		    const struct link *ours, const char *proc, struct text *t);

#endif
