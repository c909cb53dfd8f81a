/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_NL_PROXY_H
#define WIRE_NL_PROXY_H
/* rtnetlink messages of IPv6 proxy entries, as `ip -6 neigh show proxy` lists them. Functions that
 * write append one message; false: it does not fit. */

#include "wire/nl/decode.h"

bool nl_proxy_dump(struct nl_buf *b, uint32_t seq);
/* Adds an entry with our mark, or deletes one. */
bool nl_proxy_put(struct nl_buf *b, uint32_t ifindex, const struct ip *ip, bool add, uint32_t seq);

#endif
