/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_CHOOSE_SEGMENT_H
#define CORE_CHOOSE_SEGMENT_H
/* Finds out which peers the uplink reaches without a router, for DirectRouting and host-gw.
 *
 * flannel asks the kernel about each peer once, when it hears of it. Here the host's routes and
 * rules cut the addresses into networks, in each of which all addresses have the same way. The
 * kernel is asked about one address of each network (os/kernel/ops.h), so routing rules and all
 * tables count, and a change reaches all peers without a request for each. Only the uplink counts:
 * a container bridge can have the addresses of a peer, too.
 *
 * WireGuard and tun links have no neighbours: the program behind the link chooses the receiver by
 * the packet's destination, and drops destinations that it does not know. There a peer is direct
 * only if the host has a route to its pods through that link. wg-quick makes such a route for each
 * of AllowedIPs. Our own routes count, too, because they replace these. The kernel is not
 * asked there: it would answer with our route through the overlay.
 */

#include "model/uplink.h"

/* `on_link` is what table main says. Of several routes to one destination the one with the lowest
 * metric counts, of equal ones the first. O(n * SEGMENT_ROUTES_MAX). */
void segment_find(const struct ifaces *f, const struct iface *link, struct segment *ret);

#endif
