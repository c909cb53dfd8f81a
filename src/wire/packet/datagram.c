/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/packet/datagram.h"

#include <netinet/in.h>
#include <string.h>

#include "wire/packet/icmp.h"
#include "wire/packet/packets.h"

bool datagram_read(const uint8_t *packet, size_t n, struct datagram *ret, size_t *ret_payload_at)
{
	const struct ip4_header *ip4 = (const void *)packet;
	const struct ip6_header *ip6 = (const void *)packet;

	if (n >= sizeof(*ip4) && IP_VERSION(packet[0]) == 4) {
		*ret = (struct datagram){ip_from_bytes(ip4->source, 4),
					 ip_from_bytes(ip4->destination, 4), ip4->protocol};
		*ret_payload_at = IP4_HEADER_BYTES(ip4->version_ihl);
		return true;
	}
	if (n < sizeof(*ip6) || IP_VERSION(packet[0]) != 6)
		return false;
	*ret = (struct datagram){ip_from_bytes(ip6->source, 16),
				 ip_from_bytes(ip6->destination, 16), ip6->next_header};
	*ret_payload_at = sizeof(*ip6);
	return true;
}

void datagram_write_header(const struct datagram *d, size_t n, uint8_t *buf)
{
	struct ip4_header *ip4 = (void *)buf;
	struct ip6_header *ip6 = (void *)buf;

	if (ip_is_v4(&d->to)) {
		*ip4 = (struct ip4_header){IP4_WITHOUT_OPTIONS, .ttl = d->hops,
					   .protocol = d->protocol};
		put_be16(ip4->length_be, sizeof(*ip4) + n);
		put_be16(ip4->fragment_be, IP_DF);
		put_be32(ip4->source, IP_TAIL(&d->from));
		put_be32(ip4->destination, IP_TAIL(&d->to));
		put_be16(ip4->sum_be, icmp_checksum(buf, sizeof(*ip4)));
	} else {
		*ip6 = (struct ip6_header){6 << 4, .next_header = d->protocol,
					   .hop_limit = d->hops};
		put_be16(ip6->payload_length_be, n);
		memcpy(ip6->source, d->from.b, sizeof(ip6->source));
		memcpy(ip6->destination, d->to.b, sizeof(ip6->destination));
	}
}

size_t datagram_finish(const struct datagram *d, size_t n, size_t sum_at, uint8_t *buf)
{
	const bool v6 = !ip_is_v4(&d->to), pseudo = d->protocol != IPPROTO_ICMP;
	const size_t addresses = !pseudo ? 0 : v6 ? 32 : 8, more = pseudo ? n + d->protocol : 0;
	uint8_t *payload = buf + IP_HEADER_BYTES(v6);
	uint16_t sum;

	datagram_write_header(d, n, buf);
	/* The checksum covers the pseudo header. The addresses already lie directly before the
	 * payload. The sum of the length and the protocol is written into the checksum field first,
	 * so that one pass covers everything. */
	put_be16(payload + sum_at, more + (more >> 16));
	sum = icmp_checksum(payload - addresses, addresses + n);
	put_be16(payload + sum_at, sum ? sum : UINT16_MAX);
	return IP_HEADER_BYTES(v6) + n;
}
