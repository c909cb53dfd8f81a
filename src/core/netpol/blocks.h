/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_NETPOL_BLOCKS_H
#define CORE_NETPOL_BLOCKS_H
/* Splits an ipBlock, minus its exceptions, into prefixes, and a port range into aligned pieces. The
 * kernel finds a prefix or a piece with a mask and a hash lookup, so the cost does not grow with
 * their number. */

#include "model/netpol/netpol.h"

/* The length of each prefix is a multiple of this many bits, and is never 0. */
#define BLOCKS_STEP 4

/* A position in the prefixes of a block. All zero = at the start. */
struct blocks_cursor {
	bool begun, ended;
	struct cidr prefix;
	/* An index into the block's exceptions. All earlier exceptions end before `prefix`
	 * begins. */
	size_t except;
};

/* Stores the block's next prefix, in address order, in `ret`. Returns false at the end. */
bool blocks_next(const struct netpol_peer *block, struct blocks_cursor *c, struct cidr *ret);
/* Returns how many prefixes the block is split into. The run time depends only on the number of the
 * block's exceptions. */
size_t blocks_count(const struct netpol_peer *block);
/* Returns the length of the longest prefix that contains both addresses. They must be of the same
 * IP family. */
unsigned blocks_common_bits(const struct ip *a, const struct ip *b);

#define BLOCKS_PORT_SIZES 3
extern const uint16_t blocks_port_sizes[BLOCKS_PORT_SIZES]; /* ports per piece: 1, 32, 1024 */

/* Returns the index in blocks_port_sizes of the largest piece that begins at `first` and fits into
 * the range. A range has at most 186 pieces. */
size_t blocks_port_piece(unsigned first, unsigned last);
/* Returns the number of port pieces of a rule. A whole protocol or "all ports" counts as one. */
size_t blocks_count_ports(const struct netpol_rule *r);

static inline bool blocks_is_whole_protocol(const struct netpol_port *p)
{
	return p->first == 0 && p->last == UINT16_MAX;
}

#endif
