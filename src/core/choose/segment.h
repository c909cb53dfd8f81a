/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_CHOOSE_SEGMENT_H
#define CORE_CHOOSE_SEGMENT_H
/* Finds out which peers the uplink reaches without a router, for DirectRouting and host-gw.
 *
 * flannel queries the kernel once for each peer, when the peer appears. Loden splits the addresses
 * into networks by the host's routes and rules, so that all addresses of a network take the same
 * path. It then queries the kernel for one address of each network (os/kernel/ops.h). So routing
 * rules and all tables count, and a change applies to all peers without a query for each. Only the
 * uplink counts, because a container bridge can have the addresses of a peer, too.
 *
 * WireGuard and tun links have no neighbours: the program behind the link chooses the receiver by
 * the packet's destination, and drops unknown destinations. On such a link, a peer is direct only
 * if the host has a route to its pods through that link. wg-quick adds such a route for each of
 * AllowedIPs. Our own routes count, too, because they replace those routes. The kernel is not
 * queried for these links, because it would answer with our route through the overlay.
 */

#include "model/uplink.h"

/* Computes the segment of `link`, and sets `on_link` according to the main table. Of several routes
 * to one destination, the first with the lowest metric counts. The cost is O(n *
 * SEGMENT_ROUTES_MAX). */
void segment_find(const struct ifaces *f, const struct iface *link, struct segment *ret);

#endif
