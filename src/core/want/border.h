/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_WANT_BORDER_H
#define CORE_WANT_BORDER_H
/* The border of the pod network: a host that is no node cannot pose as a pod or as a node, and
 * packets for pods that do not exist stay on the node (docs/design/firewall.md).
 *
 * The chains are in the port guard's table (core/want/guard.h), and drop these packets:
 *
 *	from_outside	They have a pod's source address, but came in on a NIC.
 *	own_address	They have an IPv6 address of this node as their source, but came in on a
 *			NIC. With IPv4, the kernel drops such packets.
 *	routed		Another host routes them through this node to a pod of another node.
 *			flannel's masquerade rules would give them this node's address. Connections
 *			from an IPsec tunnel are exempt, like those of other VPNs.
 *	to_unassigned	They are for Network, and would leave by the default route.
 *
 * The port guard's base chain at postrouting jumps to all but `routed`. So they see every packet,
 * also an untracked one, one of an existing connection, and one that IPVS forwards. `routed` is a
 * nat chain, which runs only for a first packet that no other program has masqueraded. */

#include "core/want/input.h"

/* Appends the border's sets and chains to `ret`, unsorted, and adds the rules that lead to these
 * chains to `postrouting`. */
void border_want(const struct want_input *in, struct nft_chain *postrouting, struct arena *a,
		 struct netstate *ret);
/* Appends only the set elements of the peers, and their sets. */
void border_want_peers(const struct want_input *in, const struct nft_table *table, struct arena *a,
		       struct netstate *ret);

/* Adds a rule to the port guard's input chain that drops the probes by which a peer tests
 * DirectRouting (core/change/change.h), for as long as the border would drop that peer's pod
 * traffic. `from_peer` matches the addresses of peers. */
void border_refuse_probes(const struct want_input *in, struct nft_match from_peer,
			  struct nft_chain *input, struct arena *a);

#endif
