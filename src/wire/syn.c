/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/syn.h"

#include <netinet/in.h>
#include <string.h>

#include "wire/datagram.h"
#include "wire/packets.h"

#define TCP	     6
#define ESP	     50
#define ICMP6	     58
#define SOLICIT	     135
#define TCP_BYTES    24
#define AT_FLAGS     13
#define AT_SUM	     16
#define SYN	     0x02
#define RST	     0x04
#define ACK	     0x10
#define WINDOW_BYTES 64240 /* as Linux sends */
#define MSS_BYTES    1220  /* fits the smallest MTU of IPv6 */

size_t syn_write(const struct syn *s, uint8_t buf[SYN_BYTES])
{
	struct tcp_syn *syn = (void *)(buf + IP_HEADER_BYTES(!ip_is_v4(&s->to)));

	*syn = (struct tcp_syn){.option_kind = TCPOPT_MAXSEG, .option_bytes = TCPOLEN_MAXSEG};
	put_be16(syn->tcp.ports.source_be, s->from_port);
	put_be16(syn->tcp.ports.destination_be, s->to_port);
	put_be32(syn->tcp.sequence_be, s->sequence + s->is_reset);
	syn->tcp.data_offset = TCP_DATA_OFFSET(sizeof(*syn));
	syn->tcp.flags = s->is_reset ? TH_RST : TH_SYN;
	put_be16(syn->tcp.window_be, WINDOW_BYTES);
	put_be16(syn->mss_be, MSS_BYTES);
	return datagram_finish(&(struct datagram){s->from, s->to, IPPROTO_TCP, s->hops},
			       sizeof(*syn), offsetof(struct tcp_header, sum_be), buf);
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
