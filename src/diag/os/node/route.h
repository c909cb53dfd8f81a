/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_OS_NODE_ROUTE_H
#define DIAG_OS_NODE_ROUTE_H
/* Asks the kernel how it would send a packet. Other programs' rules and tables apply, too. Nothing
 * is sent. */

#include "base/arena.h"
#include "wire/nl/lookup.h"

/* Looks up the packet's route. Returns -errno and zeroes *ret if the kernel would not send it. */
int route_ask(const struct nl_lookup_packet *p, struct nl_route *ret);
/* Returns the route of a packet that this node sends to `to`; zero = there is none. */
struct nl_route route_to(const struct ip *to);
/* Finds the source address for `to` in the current namespace. -errno = there is no route. */
int route_find_source(const struct ip *to, struct ip *ret);

/* The marks that routing rules match. The first is 0, for packets without a mark. */
struct route_marks {
	uint32_t *of;
	size_t n;
};

struct route_marks route_list_marks(struct arena *a);
/* Finds another program's tunnel that routing can choose for this address, for packets with one of
 * these marks. It does not check whether any packet gets that mark. */
bool route_find_tunnel(const struct ip *to, const struct route_marks *marks,
		       char ret_name[LINK_NAME_SIZE]);
/* Returns the index of the interface that has this address; 0 = it is no address of this node. */
uint32_t route_link_with(const struct ip *ip);
/* Returns an address that only the default route leads to. */
struct ip route_far(void);

#endif
