/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_PACKET_SYN_H
#define WIRE_PACKET_SYN_H
/* The first packet of a TCP connection (RFC 9293), from the start of its IP header. */

#include "model/reach.h"

#define SYN_BYTES 64 /* the size of an IPv6 SYN packet, which is the larger kind */

struct syn {
	struct ip from, to;
	uint16_t from_port, to_port;
	uint32_t sequence;
	uint8_t hops;
};

/* Writes the packet, and returns its length. */
size_t syn_write(const struct syn *s, uint8_t buf[SYN_BYTES]);
/* Reads a SYN, an ESP packet, a neighbour solicitation, or an ARP request from the start of its
 * header. Sets ret->kind and ret->syn. Returns false for any other packet. */
bool syn_read(const uint8_t *packet, size_t n, struct reach_seen *ret);

#endif
