/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_NL_IFACES_H
#define WIRE_NL_IFACES_H
/* rtnetlink messages of the host's interfaces, addresses and routes → facts for the choice of the
 * uplink (model/uplink.h).
 *
 * nl_link_dump() requests the interfaces, nl_rt_dump() the addresses and routes. Decoders return 0,
 * 1 for a message without such a fact, or -EBADMSG.
 */

#include "model/uplink.h"
#include "wire/nl/decode.h"

/* Does not set the addresses: nl_ifaces_addr() decodes them. */
int nl_ifaces_iface(const struct nl_msg *m, struct iface *ret);
int nl_ifaces_addr(const struct nl_msg *m, uint32_t *ret_ifindex, struct iface_addr *ret);

/* Decodes routes of table main; a default route has length 0. If a route has several hops,
 * *ret_hops has them, borrowed from `m`, and `ret` has no link; else *ret_hops is empty. */
int nl_ifaces_route(const struct nl_msg *m, struct host_route *ret, struct nl_bytes *ret_hops);
/* The same for the routes of all other tables. */
int nl_ifaces_other_route(const struct nl_msg *m, struct host_route *ret);

#endif
