/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_NL_IPSET_H
#define WIRE_NL_IPSET_H
/* Finds the type of an ipset, on a NETLINK_NETFILTER socket. An iptables rule has only the set's
 * index, so this takes two requests. */

#include "wire/nl/nl.h"

#define IPSET_TEXT_SIZE 32 /* IPSET_MAXNAMELEN */

/* A member is "" if the answer lacks it. */
struct ipset_header {
	char name[IPSET_TEXT_SIZE];
	char type[IPSET_TEXT_SIZE]; /* such as "hash:ip,port" */
};

bool ipset_get_name(struct nl_buf *b, uint32_t seq, uint16_t index);
bool ipset_get_type(struct nl_buf *b, uint32_t seq, const char *name);
/* Decodes the answer to either request. Returns false for other messages, and for invalid ones. */
bool ipset_decode(const struct nl_msg *m, struct ipset_header *ret);

/* Returns whether the first dimension of each element is an IP address or a network. It is a port
 * in bitmap:port, a MAC address in hash:mac, and may be anything in list:set. */
bool ipset_begins_with_address(const struct ipset_header *h);

#endif
