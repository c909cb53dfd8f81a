/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_KERNEL_CONNTRACK_H
#define OS_KERNEL_CONNTRACK_H
/* Deletes conntrack entries. NAT rules apply only to the first packet of a connection, and a UDP
 * entry lives as long as packets arrive. So after a NAT change, clients that keep sending would
 * never reach the new pod. */

#include "base/arena.h"
#include "model/hostport.h"
#include "os/kernel/nlsock.h"
#include "wire/nl/ct.h"

/* Deletes the UDP conntrack entries of one IP family that a host port change has made stale: those
 * for which hostport_misleads() is true. It dumps conntrack once, or not at all if `changed` has no
 * UDP port. Failures are ignored: the affected clients then wait until their entry expires. `s` is
 * a socket for NETLINK_NETFILTER. */
void conntrack_forget(struct nlsock *s, bool v6, const struct hostports *changed,
		      const struct hostports *now, struct arena *a);

/* Looks up a connection by the tuple of its first packet, and fills in the other fields of `ct`.
 * Returns -ENOENT if there is none. */
int conntrack_complete(struct nlsock *s, struct nl_ct *ct);
int conntrack_delete(struct nlsock *s, const struct nl_ct *ct);

#endif
