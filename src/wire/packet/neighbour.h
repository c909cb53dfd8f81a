/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_PACKET_NEIGHBOUR_H
#define WIRE_PACKET_NEIGHBOUR_H
/* Requests for a neighbour's MAC address, and their replies: ARP, and IPv6 neighbour discovery (RFC
 * 4861). */

#include "wire/packet/datagram.h"

#define NEIGHBOUR_BYTES 64 /* enough for every packet that is written or read here */

struct neighbour {
	bool answer;
	struct ip about, asker; /* `asker` is unset if the request has no sender address */
	struct mac mac;		/* set only for an ARP reply */
};

/* Returns whether this is a neighbour solicitation or advertisement, even a truncated one. */
bool neighbour_is_discovery(const uint8_t *bytes, size_t n, struct datagram *ret);
/* Parses an ARP or neighbour discovery packet. `bytes` begins at the ARP or IPv6 header. Returns
 * false for any other packet. */
bool neighbour_read(const uint8_t *bytes, size_t n, struct neighbour *ret);

/* Writes a request, and returns its length. An ARP request has no sender IP address (RFC 5227
 * 2.1.1). A neighbour solicitation begins with its ICMP header, and includes the MAC address `own`,
 * because Linux answers only if it learns the sender's MAC address. */
size_t neighbour_write(const struct ip *about, const struct mac *own, uint8_t ret[NEIGHBOUR_BYTES]);
/* Returns the solicited-node multicast address of an IPv6 address. */
struct ip neighbour_group(const struct ip *about);

#endif
