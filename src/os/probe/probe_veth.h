/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_PROBE_PROBE_VETH_H
#define OS_PROBE_PROBE_VETH_H
/* A veth pair that simulates a pod, and a socket that sends through it and captures packets.
 * Packets sent from the pod end enter the pod bridge. Packets sent from the bridge port are
 * redirected by a tc filter, and appear to arrive on the interface towards the other nodes.
 *
 * The veth has no address, and pods cannot send to it. The socket captures only between
 * probe_veth_watch() and probe_veth_rest(), because capturing slows traffic down. Only opening the
 * socket needs CAP_NET_RAW. */

#include "model/reach.h"
#include "wire/packet/syn.h"

struct probe_veth {
	int fd;			   /* the packet socket; -1 = closed */
	char name[LINK_NAME_SIZE]; /* the name of the veth end that is a port of the bridge */
	/* The veth end that simulates the pod; 0 = the veth pair does not exist. */
	uint32_t ifindex;
	uint32_t port, bridge;
	uint32_t inlets[IPV__COUNT]; /* the interfaces to which the tc filters redirect */
	/* For each IP family: the kernel has accepted the redirecting tc filter. */
	bool hands_over[IPV__COUNT];
	bool watches;
	struct mac bridge_mac;
};

/* Initializes *ret, and opens the packet socket if `socket` is true. ret->fd is -1 if no socket was
 * opened. `instance` is the value of --instance. */
void probe_veth_open(struct probe_veth *ret, const char *instance, bool socket);
/* Closes the socket and deletes the veth pair. */
void probe_veth_close(struct probe_veth *s);

/* Creates or recreates the veth pair if needed. Returns true if the pair was already attached to
 * the bridge, and so can carry packets. `links` are the interfaces towards the other nodes, where 0
 * means any interface. */
bool probe_veth_attach(struct probe_veth *s, const char *bridge, const uint32_t links[IPV__COUNT]);
/* Deletes the veth pair, even if an earlier agent has created it. Returns whether the pair
 * existed. */
bool probe_veth_detach(struct probe_veth *s);

/* Returns the interface by which this node's packets to `to` leave. Returns 0 if there is no such
 * interface, or it is not running. */
uint32_t probe_veth_link_to(const struct ip *to, char ret_name[LINK_NAME_SIZE]);
/* Sets each peer's node_route and pod_route. Does nothing if it cannot open a netlink socket. */
void probe_veth_find_routes(struct reach_peer *const *peers, size_t n);

/* These functions start and stop the packet capture. Each waits for an RCU grace period, which
 * takes about 10 ms. */
bool probe_veth_watch(struct probe_veth *s);
void probe_veth_rest(struct probe_veth *s);
/* Sends the TCP SYN of a forwarding probe. Its TTL lets the packet pass only one router. */
bool probe_veth_send(const struct probe_veth *s, const struct reach_syn *probe, bool inward);
/* Reads the next captured packet that wire/packet/syn.h can decode. Returns false if there is none.
 * Of incoming packets, only probes are captured. */
bool probe_veth_read(const struct probe_veth *s, struct reach_seen *ret);

#endif
