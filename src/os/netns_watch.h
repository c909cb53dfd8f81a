/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_NETNS_WATCH_H
#define OS_NETNS_WATCH_H
/* Reports two events of a starting pod. The first is that containerd creates the pod's network
 * namespace, which is its last step before it calls the CNI plugins. The second is that a veth
 * connects any namespace to this node. */

#include "os/kernel/nlsock.h"

struct netns_watch {
	int fd;		   /* readable after a namespace was created */
	struct nlsock ids; /* readable after a namespace got a veth */
};

/* Returns false, and leaves nothing to close, if the namespaces cannot be watched. */
bool netns_watch_open(struct netns_watch *w);
void netns_watch_close(struct netns_watch *w);

/* These functions read all pending notifications. They return whether a pod's namespace was
 * created, or a namespace was connected by a veth, since the last call. */
bool netns_watch_read_created(struct netns_watch *w);
bool netns_watch_read_connected(struct netns_watch *w);

#endif
