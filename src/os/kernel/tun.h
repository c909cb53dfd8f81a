/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_KERNEL_TUN_H
#define OS_KERNEL_TUN_H
/* An interface of the kind LINK_TUN. It consists of a TUN device, a UDP socket, and the forwarder:
 * a child process that carries packets between the two (os/net/forward.h). The agent has at most
 * one TUN interface.
 *
 * Only the forwarder keeps the device open. So the kernel deletes the interface when the forwarder
 * exits, and the planner recreates it like any missing interface. The forwarder exits with the
 * agent, because a leftover interface would occupy the route that a later flanneld needs. */

#include "base/text.h"
#include "model/health/condition.h"
#include "model/link.h"

/* Stops any earlier forwarder, and binds the UDP port of `l`. Call it before deleting an interface
 * of the same name, which may belong to a running flanneld. Returns the socket, or -errno with the
 * reason in `why`. */
int tun_bind(const struct link *l, struct text *why);
/* Creates the interface, which is still down, and starts the forwarder. Always closes `socket_fd`.
 * Returns 0, or -errno with the reason in `why`. */
int tun_create(const struct link *l, int socket_fd, struct text *why);
/* Stores the tunnel's address and UDP port in `l`, if `ifindex` is our TUN interface. */
void tun_describe(uint32_t ifindex, struct link *l);
/* Adds a condition to the agent's status if a forwarder has died within the last hour. */
void tun_conditions(struct conditions *ret);
/* Ends the forwarder, if there is one, and waits until its interface is gone and its UDP port is
 * free. */
void tun_close(void);

#endif
