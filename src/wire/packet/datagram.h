/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_PACKET_DATAGRAM_H
#define WIRE_PACKET_DATAGRAM_H
/* Reads and writes IP headers (RFC 791, RFC 8200). */

#include "model/ip.h"

struct datagram {
	struct ip from, to;
	uint8_t protocol, hops; /* `hops` is only written */
};

/* Returns false if this is no IP packet. `*ret_payload_at` comes from the header, unchecked. */
bool datagram_read(const uint8_t *packet, size_t n, struct datagram *ret, size_t *ret_payload_at);
/* Writes the header for the `n` bytes that follow it in `buf`. */
void datagram_write_header(const struct datagram *d, size_t n, uint8_t *buf);
/* Also writes their checksum, to `sum_at` in them. Returns the length of the packet. */
size_t datagram_finish(const struct datagram *d, size_t n, size_t sum_at, uint8_t *buf);

#endif
