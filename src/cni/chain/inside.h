/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CNI_CHAIN_INSIDE_H
#define CNI_CHAIN_INSIDE_H
/* Netlink requests in the pod's namespace, for plugins that change nothing on the host.
 *
 * inside_enter() moves the process there for the rest of its life. Files stay those of the host,
 * except for /proc/sys/net, which is the pod's.
 */

#include "os/kernel/nlsock.h"

struct inside {
	struct nlsock sock;
	int netns_fd;	     /* never closed, as the memory of a call is never freed */
	struct nl_list done; /* by inside_change() */
};

/* NETNS_NONE (os/netns.h): there is no such namespace. */
int inside_enter(const char *netns, struct arena *a, struct inside *ret, struct err *err);
/* Waits until no other call that has a lock works in this pod. The lock ends with the process. The
 * reference plugin sbr takes the same one. */
int inside_lock(struct inside *in, struct err *err);

/* For an ADD that may have to undo its work: like pod_request(), for a message that creates or
 * deletes an object. inside_undo() deletes and creates the same objects, the last one first. Never
 * use it to change an object that exists: undoing would delete it. */
int inside_change(struct inside *in, struct nl_buf *b, bool fits, const char *what,
		  struct err *err);
void inside_undo(struct inside *in);

#endif
