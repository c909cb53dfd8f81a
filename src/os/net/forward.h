/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_NET_FORWARD_H
#define OS_NET_FORWARD_H
/* The main loop of the forwarder (os/kernel/tun.h). It carries packets between a TUN interface and
 * a UDP socket, many in each system call (wire/packet/tunnel.h).
 *
 * The forwarder learns its peers from the kernel's routes. It looks up a packet's destination in
 * Loden's routes on the TUN interface, and sends the packet to the route's gateway. So the planner
 * maintains the peers simply by maintaining routes. Packets without such a route are dropped. */

#include "base/err.h"

struct forward_conf {
	int link_fd, socket_fd; /* the TUN device and the UDP socket, both non-blocking */
	int end_fd;		/* becomes readable when the forwarder must exit */
	uint32_t ifindex;
	uint16_t port; /* the UDP port, which is the same on all nodes */
};

/* Forwards packets. If the process is in a sandbox, the function first drops all capabilities, and
 * forbids all system calls that forwarding does not need. Returns 0 when `end_fd` is readable or
 * the interface is deleted, and otherwise -errno. The process must then exit. */
int forward_run(const struct forward_conf *conf, struct err *err);

#endif
