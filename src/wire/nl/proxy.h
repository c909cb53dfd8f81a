/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_NL_PROXY_H
#define WIRE_NL_PROXY_H
/* rtnetlink messages of proxy entries, as `ip neigh show proxy` lists them. Each encoder appends
 * one message, and returns false if the message does not fit. */

#include "wire/nl/decode.h"

bool nl_proxy_dump(struct nl_buf *b, uint32_t seq);
/* Adds an IPv6 entry with the protocol ROUTE_PROTO_LODEN, or deletes an entry. */
bool nl_proxy_put(struct nl_buf *b, uint32_t ifindex, const struct ip *ip, bool add, uint32_t seq);

#endif
