/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_CHOOSE_MTU_H
#define CORE_CHOOSE_MTU_H
/* Computes the largest size of a packet to another node.
 *
 * The result depends only on the host's links and routes. Neither a new peer nor a path MTU that
 * the kernel learns changes it, because running pods keep the MTU that they got at their start.
 *
 * It is the MTU of the link with the node's address. A smaller MTU on that link's default route, or
 * on its route to the node's own network, lowers it. On nodes with BGP, the address may be on lo or
 * a dummy link, by which no packet leaves. Then the result is the smallest MTU among the links of
 * the route with the shortest prefix.
 */

#include "model/uplink.h"

uint32_t mtu_find(const struct ifaces *f, const struct iface *link, const struct ip *ip);

#endif
