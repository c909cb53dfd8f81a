/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_NETPOL_PACKETS_H
#define CORE_NETPOL_PACKETS_H
/* Gives the verdicts of the mode `on` that local_pods_judge() does not cover: the source address
 * check, multicast on the bridge, and established connections. tests/quick/model/policy_packets.c
 * checks the nftables rules against them.
 *
 * A packet must pass packets_may_send() at the sending pod, local_pods_judge(), and
 * packets_may_receive() at the receiving pod. ARP, neighbour discovery and MLD always pass. */

#include "core/netpol/local_pods.h"

/* Returns whether `ip` is a multicast or broadcast address. `subnet` is this node's pod subnet. */
bool packets_is_multicast(const struct cidr subnet[IPV__COUNT], const struct ip *ip);

/* These two functions return whether the address check lets the pod send or receive a packet. A pod
 * may send from any address if its `ifindex` is 0 or its `routes` is set. */
bool packets_may_send(const struct local_pod *p, const struct netpol_flow *flow);
bool packets_may_receive(const struct local_pod *p, const struct cidr subnet[IPV__COUNT],
			 const struct netpol_flow *flow);

/* An established connection with its verdict. `flow` usually has the direction that conntrack has
 * recorded. It has the reverse direction if the recorded one is allowed, but conntrack may have
 * mistaken the server for the client (local_pods_is_answer()). */
struct packets_connection {
	struct netpol_flow flow;
	struct local_pods_verdict verdict;
};

/* Judges an established connection. `picked_up` means that conntrack has not seen the TCP
 * handshake. The caller must exempt connections from the node's own addresses. */
struct packets_connection packets_judge_established(const struct local_pods *own,
						    const struct netpol_flow *flow,
						    uint16_t from_port, bool picked_up);

/* Returns whether an isolated local pod is at either end of the connection. If not, the bit
 * NETPOL_ENDED in the connection's mark may belong to another program. */
bool packets_has_isolated_end(const struct local_pods *own, const struct netpol_flow *flow);

#endif
