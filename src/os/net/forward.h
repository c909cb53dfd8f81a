/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_NET_FORWARD_H
#define OS_NET_FORWARD_H
/* The main loop of the forwarder (os/kernel/tun.h). It carries packets between a TUN interface and
 * a UDP socket, many in each system call (wire/packet/tunnel.h).
 *
 * It learns its peers from the kernel: a packet goes to the gateway of Loden's route for it on that
 * interface. So the planner maintains the peers simply by maintaining routes. Packets without such
 * a route are dropped. */

#include "base/err.h"

struct forward_conf {
	int link_fd, socket_fd; /* non-blocking */
	int end_fd;		/* becomes readable when the forwarder must exit */
	uint32_t ifindex;
	uint16_t port; /* the UDP port, which is the same on all nodes */
};

/* Forwards packets. If this process is in a sandbox, it first drops all capabilities and all system
 * calls that it does not need. Returns 0 when `end_fd` is readable or the interface is deleted, and
 * otherwise -errno. The process must then exit. */
int forward_run(const struct forward_conf *conf, struct err *err);

#endif
