/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_NL_RULE_H
#define WIRE_NL_RULE_H
/* rtnetlink messages of policy routing: rules, and routes that move to another table.
 *
 * A route is sent back as it came in a dump, so it keeps attributes that this code does not decode.
 * That is also how `ip route save` and `ip route restore` work. Each encoder appends one message,
 * and returns false if the message does not fit. */

#include "wire/nl/decode.h"

bool nl_rule_dump(struct nl_buf *b, bool v6, uint32_t seq);
/* Adds a rule that routes packets from `src` by `table`. */
bool nl_rule_add(struct nl_buf *b, const struct ip *src, uint32_t table, uint32_t seq);
/* Deletes a rule. `m` is the rule's message from a dump. */
bool nl_rule_del(struct nl_buf *b, const struct nl_msg *m, uint32_t seq);

/* Adds the route to `table`, and replaces a route there with the same destination and metric. */
bool nl_rule_set_route(struct nl_buf *b, const struct nl_route *r, uint32_t table, uint32_t seq);
/* Deletes the route from its own table. */
bool nl_rule_del_route(struct nl_buf *b, const struct nl_route *r, uint32_t seq);
/* Adds or replaces the route to the subnet of `address` in the main table, with `address` as the
 * preferred source. Packets get that source address unless their sender has chosen another. */
bool nl_rule_set_hint(struct nl_buf *b, uint32_t ifindex, const struct cidr *address, uint32_t seq);

#endif
