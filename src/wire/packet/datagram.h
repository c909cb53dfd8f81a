/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_PACKET_DATAGRAM_H
#define WIRE_PACKET_DATAGRAM_H
/* Reads and writes IP headers (RFC 791, RFC 8200). */

#include "model/ip.h"

struct datagram {
	struct ip from, to;
	uint8_t protocol, hops; /* `hops` is the TTL, which datagram_read() does not set */
};

/* Parses an IP header. Returns false if this is not an IP packet. *ret_payload_at is taken from the
 * header, and is not checked against `n`. */
bool datagram_read(const uint8_t *packet, size_t n, struct datagram *ret, size_t *ret_payload_at);
/* Writes an IP header at the start of `buf`, for a payload of `n` bytes. */
void datagram_write_header(const struct datagram *d, size_t n, uint8_t *buf);
/* Writes the IP header, and the transport checksum of the `n` payload bytes. `sum_at` is the offset
 * of the checksum field in the payload. Returns the length of the packet. */
size_t datagram_finish(const struct datagram *d, size_t n, size_t sum_at, uint8_t *buf);

#endif
