/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_KERNEL_FLOWS_H
#define OS_KERNEL_FLOWS_H
/* The kernel's connections as policies see them, and the first packets that policies deny. */

#include "model/netpol.h"
#include "os/kernel/nlsock.h"

struct flows_connection {
	struct netpol_flow flow;
	uint16_t from_port;
	bool picked_up; /* struct nl_ct */
	bool ended;	/* it has the mark NETPOL_ENDED */
	bool open;	/* it is not a connection of TCP that has been closed */
	bool answered;
	bool like_probe; /* it looks like one of `loden why` */
};

/* Returns whether the connection should have the mark. */
typedef bool flows_fn(void *arg, const struct flows_connection *c);

/* Lists all connections, and changes their marks. A connection that was deleted would come back
 * with the server's next packet. One that begins at this node is never marked. Returns how many
 * have got the mark, or -errno. */
int flows_each(flows_fn *fn, void *arg, struct err *err);

/* Deletes the connections from and to these addresses. */
int flows_forget(const struct ip ip[IPV__COUNT], struct err *err);

/* Is the address one of this node's? */
bool flows_is_local(const struct ip *ip);

/* Opens a socket that hears NFT_LOG_GROUP. */
int flows_listen(struct nlsock *ret, struct err *err);

typedef void flows_denied_fn(void *arg, const struct netpol_packet *packet);

void flows_hear(struct nlsock *s, flows_denied_fn *fn, void *arg);

#endif
