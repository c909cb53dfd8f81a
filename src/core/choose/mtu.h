/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_CHOOSE_MTU_H
#define CORE_CHOOSE_MTU_H
/* How large a packet to another node may be.
 *
 * It depends only on the host's links and routes. A new peer does not change it, nor does the path
 * MTU that the kernel learns: running pods keep the MTU that they got at their start.
 *
 * It is the MTU of the link with the node's address, or less if a route through that link has a
 * smaller one: the route to the node's own network, or the default route. If no packet leaves by
 * that link (lo or a dummy link, on nodes with BGP), the widest route decides: the smallest MTU of
 * all its links.
 */

#include "model/uplink.h"

uint32_t mtu_find(const struct ifaces *f, const struct iface *link, const struct ip *ip);

#endif
