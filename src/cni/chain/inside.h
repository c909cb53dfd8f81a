/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CNI_CHAIN_INSIDE_H
#define CNI_CHAIN_INSIDE_H
/* Netlink requests in the pod's namespace, for plugins that change nothing on the host.
 *
 * inside_enter() moves the process into that namespace until it exits. The process still sees the
 * host's files, except for /proc/sys/net, which is the pod's. */

#include "os/kernel/nlsock.h"

struct inside {
	struct nlsock sock;
	int netns_fd;	     /* the pod's namespace; stays open until the process exits */
	struct nl_list done; /* the requests that inside_change() has recorded for inside_undo() */
};

/* Enters the network namespace at the path `netns`, and opens a netlink socket there. Returns
 * NETNS_NONE (os/netns.h) if the namespace does not exist. */
int inside_enter(const char *netns, struct arena *a, struct inside *ret, struct err *err);
/* Takes an exclusive lock on the pod's namespace, which is held until the process exits. The
 * reference sbr plugin takes the same lock. */
int inside_lock(struct inside *in, struct err *err);

/* inside_change() is like pod_request(), but records the request, which must create or delete an
 * object. inside_undo() reverts the recorded requests, the last one first. Never record a change to
 * an existing object: undoing it would delete the object. */
int inside_change(struct inside *in, struct nl_buf *b, bool fits, const char *what,
		  struct err *err);
void inside_undo(struct inside *in);

#endif
