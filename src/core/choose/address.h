/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_CHOOSE_ADDRESS_H
#define CORE_CHOOSE_ADDRESS_H
/* Chooses the address of a link that other nodes know this node by.
 *
 * Peers send to the published address, and a lease in etcd is found by it. So an address that was
 * published stays in use while the link has it. A new one is chosen in this order:
 *
 *	1. the preferred source of the default route, which DHCP clients set
 *	2. the Node's InternalIP
 *	3. as flannel does: global before link-local, permanent before leased, lasting before
 *	   temporary
 *
 * Virtual addresses are ignored, because they move from node to node. kube-vip and keepalived add
 * them as a permanent /32 or /128 inside a wider network of the same link. But a /32 that is the
 * link's only address belongs to the node: some clouds have no other.
 */

#include "model/uplink.h"

#define ADDRESS_KNOWN_MAX 4

/* The addresses of one IP family that address_choose() prefers; unset = none. */
struct address_hints {
	struct cidr last; /* the address used until now on this link, with its prefix length */
	struct ip known[ADDRESS_KNOWN_MAX]; /* addresses published earlier, most reliable first */
	struct ip source;		    /* the preferred source of the default route */
	struct ip internal;		    /* the Node's InternalIP */
};

typedef bool address_fits_fn(void *arg, const struct ip *ip);

/* Returns the best address of this family; NULL = the link has no suitable one. Only addresses that
 * `fits` accepts are suitable; `fits` may be NULL. A virtual address is chosen only if `fits`
 * accepts no other, and never while the node's own address is temporarily gone. */
const struct iface_addr *address_choose(const struct iface *link, bool v4,
					const struct address_hints *hints, address_fits_fn *fits,
					void *arg);

#endif
