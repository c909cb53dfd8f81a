/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_KERNEL_FLOWS_H
#define OS_KERNEL_FLOWS_H
/* Lists and changes conntrack entries for NetworkPolicy enforcement, and receives the first packet
 * of each connection that policies deny. */

#include "model/netpol/netpol.h"
#include "os/kernel/nlsock.h"

struct flows_connection {
	struct netpol_flow flow;
	struct ip before_dnat, after_snat; /* the original destination, and the translated source */
	uint16_t from_port;
	bool picked_up; /* TCP only: conntrack has not seen the handshake */
	bool ended;	/* the conntrack entry has the mark NETPOL_ENDED */
	bool open;	/* false only for a closed TCP connection */
	bool answered;
	bool is_own; /* Loden itself has opened the connection */
};

/* An iterator over conntrack. It can pause after any connection, and uses constant memory. */
struct flows_walk;

/* Reads the next connection, and begins a walk if *walk is NULL. Returns 1 if `ret` is filled, 0 at
 * the end, or -errno. */
int flows_next(struct flows_walk **walk, struct flows_connection *ret, struct err *err);
/* Ends the walk, if there is one, and sets *walk to NULL. */
void flows_stop(struct flows_walk **walk);

/* These two functions change or delete the connection that flows_next() has last returned. They
 * return 1 on success, 0 if the connection is gone, or -errno. */
int flows_set_ended(struct flows_walk *w, bool ended, struct err *err);
int flows_delete(struct flows_walk *w, struct err *err);
/* Like flows_is_local(), but reuses the walk's socket. */
bool flows_walk_is_local(struct flows_walk *w, const struct ip *ip);

/* Returns whether the address belongs to this node. */
bool flows_is_local(const struct ip *ip);

/* Opens a socket that receives the packets logged to NFT_LOG_GROUP. */
int flows_listen(struct nlsock *ret, struct err *err);

typedef void flows_denied_fn(void *arg, const struct netpol_packet *packet);

void flows_hear(struct nlsock *s, flows_denied_fn *fn, void *arg);

#endif
