/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_PLANNER_HOST_H
#define CORE_PLANNER_HOST_H
/* Finds conflicts between this host's addresses and the cluster's: a foreign link has an address in
 * our subnet or in that of a peer, or the public address of a peer.
 *
 * All addresses of the host are kept sorted, 24 bytes each. A peer is then looked up in O(log n)
 * when leases or addresses change.
 */

#include "base/arena.h"
#include "base/text.h"
#include "core/planner/leases.h"
#include "model/health/condition.h"
#include "model/uplink.h"

struct host_addr {
	struct cidr cidr;
	uint16_t link; /* the index of the address's link in host.links */
	bool up, on_veth, on_bridge;
	/* No other host can send packets with a source of its choice to the address's link: it is
	 * a loopback or dummy interface, a port, or a VPN. */
	bool is_closed;
};

/* A route to a part of Network that does not use one of our links. */
struct host_inner {
	struct cidr dst;
	bool connected; /* `dst` is the network of one of the host's addresses */
};

struct host {
	struct arena arena;
	/* The host's addresses, sorted. The addresses of our bridge and our overlay links are left
	 * out. */
	struct host_addr *addrs;
	size_t n;
	char (*links)[LINK_NAME_SIZE]; /* the link names, with only printable characters */
	struct host_inner *inner;      /* routes into Network; those with `connected` come first */
	size_t n_inner;
	/* The links of the routes that cover all of Network, such as the default route. */
	char (*outer)[LINK_NAME_SIZE];
	size_t n_outer;
	bool is_on_link
		[IPV__COUNT]; /* such a route is the network of one of the host's addresses */
	uint32_t n_ports;     /* the number of ports of our bridge */
};

void host_init(struct host *h);
void host_fini(struct host *h);
/* Updates `h` from the host's interfaces, and returns whether anything has changed. `bridge` is the
 * name of our bridge; "" = none. `networks` has the IPv4 and IPv6 pod networks, whose routes are
 * stored in `inner` and `outer`; NULL = none. */
bool host_learn(struct host *h, const struct ifaces *f, const char *bridge,
		const struct cidr *networks);

/* Returns the name of a foreign link that is up and has an address in `subnet`; NULL = none. */
const char *host_link_in(const struct host *h, const struct cidr *subnet);
/* Returns whether a foreign link of this name has an address. */
bool host_has_link(const struct host *h, const char *name);

/* Adds a condition if a foreign link has an address in this node's `subnet`. `yields` means that
 * our bridge has no ports, and has given up the subnet in favour of the foreign link. */
void host_note_own(const struct host *h, const struct cidr *subnet, const char *bridge, bool yields,
		   struct conditions *ret);
/* Adds a condition for each of the first few peers that conflict with this host, and one condition
 * that counts the rest. With `relayed`, a peer may have an address of this host, because the peer
 * is reached through a relay. */
void host_conditions(const struct host *h, const struct peer *peers, size_t n, bool relayed,
		     struct conditions *ret);

#endif
