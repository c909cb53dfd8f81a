/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_NETPOL_PACKETS_H
#define CORE_NETPOL_PACKETS_H
/* What the mode `on` does besides local_pods_judge(): the address check, multicast on the
 * bridge, and established connections. tests/model/policy_packets.c holds the rules to these
 * verdicts.
 *
 * A packet needs packets_may_send() of the pod that sends it, local_pods_judge(), and
 * packets_may_receive() of the pod that gets it. ARP, neighbour discovery and MLD always pass. */

#include "core/netpol/local_pods.h"

/* Is it a multicast or broadcast address? `subnet` is the node's. */
bool packets_is_multicast(const struct cidr subnet[IPV__COUNT], const struct ip *ip);

/* The source address check. A pod without `ifindex`, or with `routes`, may use any address. */
bool packets_may_send(const struct local_pod *p, const struct netpol_flow *flow);
bool packets_may_receive(const struct local_pod *p, const struct cidr subnet[IPV__COUNT],
			 const struct netpol_flow *flow);

/* An established connection as the policies judge it: `flow`, or its reverse if `flow` is allowed
 * and conntrack may have mistaken the server for the client (local_pods_is_answer()). */
struct packets_connection {
	struct netpol_flow flow;
	struct local_pods_verdict verdict;
};

/* `picked_up`: conntrack has not seen the TCP handshake. Connections from the node's own addresses
 * are never ended; that is left to the caller. */
struct packets_connection packets_judge_established(const struct local_pods *own,
						    const struct netpol_flow *flow,
						    uint16_t from_port, bool picked_up);

/* Is an isolated pod of this node at either end? Only then is the mark bit NETPOL_ENDED Loden's. */
bool packets_has_isolated_end(const struct local_pods *own, const struct netpol_flow *flow);

#endif
