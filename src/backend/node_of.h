/* SPDX-License-Identifier: Apache-2.0 */
#ifndef BACKEND_NODE_OF_H
#define BACKEND_NODE_OF_H
/* Which node has an address, as facts (model/facts.h) for core/why. The running agent writes them
 * (core/facts.h), or else they are made from its saved state (os/why/node_of.h).
 *
 *	network/10.244.0.0/16 vxlan link flannel.1 port 8472
 *	holder/10.244.2.7 ok subnet 10.244.2.0/24 node 192.168.0.2 mac 02:00:00:00:00:02
 *	holder/10.9.9.9 none
 */

#include "model/lease.h"
#include "model/netconf.h"

/* Is it the address of the node, or of one of its pods? */
bool node_of_has(const struct lease *l, const struct ip *ip);
/* `l` NULL = no node has the address. */
void node_of_fact(const struct ip *ip, const struct lease *l, enum peer_state state,
		  struct text *facts);
/* The address that a node has in its subnet, and that answers echo requests: with an overlay the
 * first one, which its link has; else that of the pods' bridge. */
struct ip node_of_gateway(const struct cidr *subnet, bool overlay);
void node_of_network(const struct netconf *net, struct text *facts);

#endif
