/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_NL_WATCH_H
#define WIRE_NL_WATCH_H
/* Maps rtnetlink notifications to the kinds of objects that must be read again.
 *
 * A notification only shows where something changed. It does not give the whole new state: a link
 * that goes down and up loses all its routes, and the kernel announces none of them. So:
 *
 *	notification about				read again
 *
 *	our link, its addresses, the uplink's		all objects of rtnetlink, and sysctls
 *	neighbour or FDB entry of a VXLAN link		neighbours, or FDB entries
 *	route of table main that is ours, uses a	routes
 *	    VXLAN link, or leads to a subnet of our
 *	    Network (for a replaced route the kernel
 *	    announces only the new one)
 *	forwarding or rp_filter of all links, of the	sysctls
 *	    default, or of our link
 *	the uplink, a default route			the choice of the uplink
 *	addresses of other links			whether the cluster uses them, too
 *	with host_routes, a foreign route of main	the choice of the uplink
 *
 * The kernel announces a link on many occasions, a bridge for each new pod. Such a notification
 * counts only if the link differs from `seen`.
 */

#include "wire/nl/link.h"
#include "wire/nl/rt.h"

struct nl_watch {
	struct nl_ours ours;
	/* The link of each role (enum dev) as last read; ifindex 0 = the link did not exist. While
	 * ours.map has no name for the uplink, any link of the host may become the uplink. */
	const struct nl_role *seen; /* an array of DEV__COUNT elements */
	bool host_routes;	    /* the host's routes decide which peers are reached directly */
};

struct nl_news {
	unsigned kinds; /* the object kinds to read again, as a mask of OBJECT_BIT() */
	bool uplink;	/* the choice of the uplink may change */
	bool host;	/* another link of the host got or lost an address */
	uint32_t port;	/* netlink port of the program behind the change; 0 = kernel or unknown */
};

/* Classifies a notification. Returns false if the notification is irrelevant or invalid. */
bool nl_watch_decode(const struct nl_msg *m, const struct nl_watch *w, struct nl_news *ret);

#endif
