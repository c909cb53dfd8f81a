/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_NL_RULE_H
#define WIRE_NL_RULE_H
/* rtnetlink messages of policy routing: rules, and routes that move to another table.
 *
 * A route is sent back as it came in a dump, so it keeps attributes that this code does not decode.
 * That is also how `ip route save` and `ip route restore` work. Functions that write append one
 * message; false: it does not fit. */

#include "wire/nl/decode.h"

bool nl_rule_dump(struct nl_buf *b, bool v6, uint32_t seq);
/* Adds a rule that routes packets from `src` by `table`. */
bool nl_rule_add(struct nl_buf *b, const struct ip *src, uint32_t table, uint32_t seq);
/* Deletes a rule. `m` is its message from a dump. */
bool nl_rule_del(struct nl_buf *b, const struct nl_msg *m, uint32_t seq);

/* Adds the route to `table`, in place of one to the same destination. */
bool nl_rule_set_route(struct nl_buf *b, const struct nl_route *r, uint32_t table, uint32_t seq);
/* Deletes the route from its own table. */
bool nl_rule_del_route(struct nl_buf *b, const struct nl_route *r, uint32_t seq);
/* Sets the route to the subnet of `address` in table main. It gives packets this source address if
 * their sender has not chosen one. */
bool nl_rule_set_hint(struct nl_buf *b, uint32_t ifindex, const struct cidr *address, uint32_t seq);

#endif
