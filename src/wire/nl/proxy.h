/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_NL_PROXY_H
#define WIRE_NL_PROXY_H
/* rtnetlink messages of proxy entries, as `ip neigh show proxy` lists them. Functions that
 * write append one message; false: it does not fit. */

#include "wire/nl/decode.h"

bool nl_proxy_dump(struct nl_buf *b, uint32_t seq);
/* Adds an IPv6 entry with the protocol ROUTE_PROTO_LODEN, or deletes an entry. */
bool nl_proxy_put(struct nl_buf *b, uint32_t ifindex, const struct ip *ip, bool add, uint32_t seq);

#endif
