/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_OS_NODE_LINK_LIST_H
#define DIAG_OS_NODE_LINK_LIST_H
/* Lists the node's interfaces for the collectors. */

#include "base/arena.h"
#include "model/health/facts.h"
#include "model/uplink.h"
#include "os/kernel/nlsock.h"

struct node_link {
	struct iface iface;
	struct link link;
	bool tunnel; /* the interface is another program's tunnel, such as a VPN */
};

struct links {
	struct arena arena;
	struct node_link *v;
	size_t n, room;
};

/* Decodes a netlink message into the struct node_link at `ret`. The signature is that of
 * nlsock_msg_fn. Returns 1 if the message describes no interface. */
int links_decode(void *ret, const struct nl_msg *m);
void links_add_fact(const struct node_link *link, struct text *facts);

/* Adds all interfaces of this network namespace to `ret`. */
int links_read(struct links *ret, struct nlsock *s, struct err *err);

/* These find an interface by index. If it does not exist, they return NULL and "?". */
const struct iface *links_find(const struct links *l, uint32_t ifindex);
const char *links_name(const struct links *l, uint32_t ifindex);

#endif
