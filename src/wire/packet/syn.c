/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/packet/syn.h"

#include "wire/packet/datagram.h"
#include "wire/packet/neighbour.h"
#include "wire/packet/packets.h"

#define WINDOW_BYTES 64240 /* the window in a SYN from Linux */
#define MSS_BYTES    1220  /* fits the smallest MTU of IPv6 */

size_t syn_write(const struct syn *s, uint8_t buf[SYN_BYTES])
{
	struct tcp_syn *syn = (void *)(buf + IP_HEADER_BYTES(!ip_is_v4(&s->to)));

	*syn = (struct tcp_syn){.option_kind = TCPOPT_MAXSEG, .option_bytes = TCPOLEN_MAXSEG};
	put_be16(syn->tcp.ports.source_be, s->from_port);
	put_be16(syn->tcp.ports.destination_be, s->to_port);
	put_be32(syn->tcp.sequence_be, s->sequence);
	syn->tcp.data_offset = TCP_DATA_OFFSET(sizeof(*syn));
	syn->tcp.flags = TH_SYN;
	put_be16(syn->tcp.window_be, WINDOW_BYTES);
	put_be16(syn->mss_be, MSS_BYTES);
	return datagram_finish(&(struct datagram){s->from, s->to, IPPROTO_TCP, s->hops},
			       sizeof(*syn), offsetof(struct tcp_header, sum_be), buf);
}

bool syn_read(const uint8_t *packet, size_t n, struct reach_seen *ret)
{
	const struct tcp_header *tcp;
	struct neighbour said;
	struct datagram d;
	size_t at;

	if (neighbour_read(packet, n, &said) && !said.answer) {
		*ret = (struct reach_seen){REACH_SEEN_SOLICITATION, .syn.to = said.about};
		return true;
	}
	if (!datagram_read(packet, n, &d, &at) || at < sizeof(struct ip4_header) ||
	    n <= at + offsetof(struct tcp_header, flags))
		return false;
	if (d.protocol == IPPROTO_ESP) {
		*ret = (struct reach_seen){REACH_SEEN_IPSEC, .syn.from = d.from, .syn.to = d.to};
		return true;
	}
	tcp = (const void *)(packet + at);
	if (d.protocol != IPPROTO_TCP || (tcp->flags & (TH_SYN | TH_ACK)) != TH_SYN)
		return false;
	*ret = (struct reach_seen){REACH_SEEN_SYN, .syn.from = d.from, .syn.to = d.to,
				   .syn.port = get_be16(tcp->ports.destination_be)};
	return true;
}
