/* SPDX-License-Identifier: Apache-2.0 */
#ifndef BACKEND_NODE_OF_H
#define BACKEND_NODE_OF_H
/* Writes facts (model/health/facts.h) for doctor and why: the pod networks, the peers, and which
 * node has an address. The running agent calls this (core/status/facts.c), or else
 * diag/os/node/pod_network.h does.
 *
 *	network/10.244.0.0/16 vxlan link flannel.1 port 8472 overhead 50 module vxlan
 *		subnet 10.244.1.0/24 node 192.168.0.1 uplink eth0 bridge cni0
 *	lease/192.168.0.2 10.244.2.0/24
 *	holder/10.244.2.7 ok subnet 10.244.2.0/24 node 192.168.0.2 mac 02:00:00:00:00:02
 *	holder/10.9.9.9 none
 *	transport/10.244.2.7 vxlan link flannel.7 port 8472 overhead 50 module vxlan
 *
 * In place of a UDP port there may be "protocol 4". "encrypted" may follow, or "direct" for
 * DirectRouting. What a backend does not have is left out. A network that is not known is called
 * "network/any". */

#include "model/lease.h"
#include "model/netconf.h"
#include "model/uplink.h"

#define NODE_OF_PEERS	   2048 /* the most peers that the facts list */
#define NODE_OF_FACTS_SIZE (4096 + NODE_OF_PEERS * 140)

/* Returns whether `ip` is the public address of the lease's node, or is in its pod subnet. */
bool node_of_has(const struct lease *l, const struct ip *ip);
/* Writes the fact that says which node has the address. `l` is its lease; NULL = no node has it. */
void node_of_fact(const struct ip *ip, const struct lease *l, enum peer_state state,
		  struct text *facts);
/* Writes the fact that the second transport leads to this address, instead of the main transport of
 * its network (core/change/change.h). */
void node_of_second(const struct ip *ip, const struct netconf *second, struct text *facts);
/* Returns the address that a node itself has in its pod subnet, and that answers echo requests.
 * With an overlay, this is the subnet's first address, on the overlay interface. Otherwise it is
 * the address of the pod bridge. */
struct ip node_of_gateway(const struct cidr *subnet, bool overlay);
/* Writes the facts about the pod networks. `own` and `uplink` may be NULL. */
void node_of_network(const struct netconf *net, const struct lease *own,
		     const struct uplink *uplink, const char *bridge, struct text *facts);
void node_of_peer(const struct lease_half *peer, struct text *facts);

#endif
