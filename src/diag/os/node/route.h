/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_OS_NODE_ROUTE_H
#define DIAG_OS_NODE_ROUTE_H
/* Queries the kernel for the route of a packet, without sending the packet. The result includes the
 * effect of other programs' routing rules and tables. */

#include "base/arena.h"
#include "wire/nl/lookup.h"

/* Looks up the packet's route. Returns -errno and zeroes *ret if the kernel would not send it. */
int route_ask(const struct nl_lookup_packet *p, struct nl_route *ret);
/* Returns the route of a packet that this node sends to `to`; the result is zeroed if no route
 * exists. */
struct nl_route route_to(const struct ip *to);
/* Finds the source address for `to` in the current network namespace. Returns -errno if no route
 * exists. */
int route_find_source(const struct ip *to, struct ip *ret);

/* The packet marks that routing rules match. of[0] is 0, for packets without a mark. */
struct route_marks {
	uint32_t *of;
	size_t n;
};

struct route_marks route_list_marks(struct arena *a);
/* Finds another program's tunnel into which packets for `to` are routed if they have one of
 * `marks`. Does not check whether any packet really gets such a mark. */
bool route_find_tunnel(const struct ip *to, const struct route_marks *marks,
		       char ret_name[LINK_NAME_SIZE]);
/* Returns the index of the interface that has the address `ip`; 0 = `ip` is not local. */
uint32_t route_link_with(const struct ip *ip);
/* Returns an address that only the default route leads to. */
struct ip route_far(void);

#endif
