/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/syn.h"

#include <netinet/in.h>
#include <string.h>

#include "wire/datagram.h"

#define TCP	  6
#define ESP	  50
#define ICMP6	  58
#define SOLICIT	  135
#define TCP_BYTES 24
#define AT_FLAGS  13
#define AT_SUM	  16
#define SYN	  0x02
#define RST	  0x04
#define ACK	  0x10

size_t syn_write(const struct syn *s, uint8_t buf[SYN_BYTES])
{
	const uint32_t words[TCP_BYTES / 4] = {
		htonl((uint32_t)s->from_port << 16 | s->to_port), htonl(s->sequence + s->is_reset),
		[3] = htonl(TCP_BYTES / 4 << 28 | (s->is_reset ? RST : SYN) << 16 |
			    64240),		  /* and a window */
		[5] = htonl(0x0204 << 16 | 1220), /* MSS */
	};

	memcpy(buf + DATAGRAM_HEADER_BYTES(!ip_is_v4(&s->to)), words, sizeof(words));
	return datagram_finish(&(struct datagram){s->from, s->to, TCP, s->hops}, TCP_BYTES, AT_SUM,
			       buf);
}

static bool read_question(const uint8_t *packet, size_t n, size_t at, size_t size,
			  struct reach_seen *ret)
{
	if (n < at + size)
		return false;
	*ret = (struct reach_seen){REACH_SEEN_QUESTION, .syn.to = ip_from_bytes(packet + at, size)};
	return true;
}

bool syn_read(const uint8_t *packet, size_t n, struct reach_seen *ret)
{
	static const uint8_t arp[] = {0, 1, 8, 0, 6, 4, 0, 1}; /* a request; RFC 826 */
	const bool v6 = n && packet[0] >> 4 == 6;
	const size_t header = v6 || !n ? 40 : (packet[0] & 0xfu) * 4u, size = v6 ? 16 : 4;
	uint8_t protocol;

	if (n >= sizeof(arp) && memcmp(packet, arp, sizeof(arp)) == 0)
		return read_question(packet, n, 24, 4, ret);
	if (header < 20 || n <= header + AT_FLAGS)
		return false;
	protocol = packet[v6 ? 6 : 9];
	if (v6 && protocol == ICMP6 && packet[header] == SOLICIT) /* RFC 4861 */
		return read_question(packet, n, header + 8, 16, ret);
	if (protocol != ESP &&
	    (protocol != TCP || (packet[header + AT_FLAGS] & (SYN | ACK)) != SYN))
		return false;
	*ret = (struct reach_seen){
		.kind = protocol == TCP ? REACH_SEEN_SYN : REACH_SEEN_IPSEC,
		.syn.from = ip_from_bytes(packet + (v6 ? 8 : 12), size),
		.syn.to = ip_from_bytes(packet + (v6 ? 8 : 12) + size, size),
		.syn.port = protocol == TCP ? packet[header + 2] << 8 | packet[header + 3] : 0,
	};
	return true;
}
