/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_NL_LOOKUP_H
#define WIRE_NL_LOOKUP_H
/* rtnetlink messages that ask how the kernel would send a packet: the route that it would choose,
 * and the rules that lead to tables of routes.
 *
 * Decoders return 0, 1 for a message of another type, or -EBADMSG.
 */

#include "model/link.h"
#include "wire/nl/nl.h"

struct nl_lookup_packet {
	struct ip to, from; /* from unset = the kernel chooses it */
	uint32_t iif;	    /* the link where it comes in; 0 = this node sends it */
	/* Ask for the route as it is in the table, not for what follows from it (Linux 4.13; older
	 * kernels ignore it). */
	bool match;
};

/* False: the message does not fit. The answer is one RTM_NEWROUTE, or an error that says why the
 * kernel would not send the packet. */
bool nl_lookup_ask(struct nl_buf *b, const struct nl_lookup_packet *p, uint32_t seq);

struct nl_lookup_route {
	uint8_t type;	 /* RTN_UNICAST, RTN_LOCAL … */
	struct cidr dst; /* the default route has length 0 */
	struct ip via, src;
	uint32_t oif, table;
	uint32_t mtu_bytes; /* of this route; 0 = that of the link */
};

int nl_lookup_route(const struct nl_msg *m, struct nl_lookup_route *ret);

/* Requests all rules of a family. */
bool nl_lookup_dump_rules(struct nl_buf *b, bool v6, uint32_t seq);

struct nl_lookup_rule {
	uint32_t priority, table;
	uint8_t action; /* FR_ACT_TO_TBL, FR_ACT_UNREACHABLE … */
	struct cidr from, to;
	char iif[LINK_NAME_SIZE];
	bool more; /* it has a condition that is not here, such as a mark */
};

int nl_lookup_rule(const struct nl_msg *m, struct nl_lookup_rule *ret);

#endif
