/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_NL_IFACES_H
#define WIRE_NL_IFACES_H
/* Decodes rtnetlink messages of the host's interfaces, addresses and routes into the data for
 * choosing the uplink (model/uplink.h).
 *
 * nl_link_dump() requests the interfaces, nl_rt_dump() the addresses and routes. Decoders return 0,
 * 1 for a message without such data, or -EBADMSG. */

#include "model/uplink.h"
#include "wire/nl/decode.h"

/* Decodes an interface without its addresses, which nl_ifaces_addr() decodes. */
int nl_ifaces_iface(const struct nl_msg *m, struct iface *ret);
int nl_ifaces_addr(const struct nl_msg *m, uint32_t *ret_ifindex, struct iface_addr *ret);

/* Decodes a route of the main table. A default route has prefix length 0. For a multipath route,
 * *ret_hops holds the next hops, borrowed from `m`, and `ret` names no link. For other routes,
 * *ret_hops is empty. */
int nl_ifaces_route(const struct nl_msg *m, struct host_route *ret, struct nl_bytes *ret_hops);
/* Like nl_ifaces_route(), but for routes of all tables except main. */
int nl_ifaces_other_route(const struct nl_msg *m, struct host_route *ret);

#endif
