/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_NL_LOOKUP_H
#define WIRE_NL_LOOKUP_H
/* Asks the kernel by which route, and to which neighbour, it would send a packet. */

#include "wire/nl/decode.h"

struct nl_lookup_packet {
	struct ip to, from; /* from unset = the kernel chooses it */
	uint32_t iif;	    /* the packet's incoming link; 0 = this node sends the packet */
	uint32_t oif;	    /* the outgoing link; 0 = any */
	/* Request the matching table entry instead of the resolved route (RTM_F_FIB_MATCH). Kernels
	 * before Linux 4.13 ignore the flag. */
	bool match;
	uint32_t mark;
};

/* Encodes a route lookup. Returns false if the request does not fit. The answer is one
 * RTM_NEWROUTE, or an error that explains why the kernel would not send the packet. */
bool nl_lookup_ask(struct nl_buf *b, const struct nl_lookup_packet *p, uint32_t seq);

enum nl_lookup_neigh_verb {
	NL_LOOKUP_NEIGH_GET, /* the answer is one RTM_NEWNEIGH, or ENOENT */
	NL_LOOKUP_NEIGH_DELETE,
	NL_LOOKUP_NEIGH_RESOLVE, /* sends an ARP request or a neighbour solicitation */
};

/* Encodes a request about one entry of the neighbour table. Returns false if the request does not
 * fit. */
bool nl_lookup_neigh(struct nl_buf *b, enum nl_lookup_neigh_verb verb, uint32_t ifindex,
		     const struct ip *ip, uint32_t seq);

#endif
