/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_KERNEL_ROUTE_QUERY_H
#define OS_KERNEL_ROUTE_QUERY_H
/* Looks up the route that a packet would take, and the routing rule that selects it. No packet is
 * sent. */

#include "model/route_lookup.h"
#include "os/kernel/nlsock.h"

/* Looks up the route of the packet `p`. If the packet has no route or is policy-routed, this also
 * dumps the rules and the main table. */
struct route_lookup route_query(struct nlsock *s, const struct nl_lookup_packet *p);

#endif
