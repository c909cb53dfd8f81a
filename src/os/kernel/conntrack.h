/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_KERNEL_CONNTRACK_H
#define OS_KERNEL_CONNTRACK_H
/* Makes the kernel forget connections. NAT decides only about the first packet of a connection, and
 * for UDP a connection lives as long as packets come. So after a change of NAT, clients that go on
 * sending would never reach the new pod. */

#include "base/arena.h"
#include "model/hostport.h"
#include "os/kernel/nlsock.h"
#include "wire/nl/ct.h"

/* Forgets the UDP connections of one family that hostport_misleads() names. It reads the kernel's
 * table once, and not at all if `changed` has no UDP port. Failures do not matter: such clients
 * wait until the kernel forgets by itself. `s` is a socket for NETLINK_NETFILTER. */
void conntrack_forget(struct nlsock *s, bool v6, const struct hostports *changed,
		      const struct hostports *now, struct arena *a);

/* Fills in the rest of a connection, given its first packet. -ENOENT: there is none. */
int conntrack_complete(struct nlsock *s, struct nl_ct *ct);
int conntrack_delete(struct nlsock *s, const struct nl_ct *ct);

#endif
