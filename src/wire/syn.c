/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/syn.h"

#include <string.h>

#include "wire/icmp.h"

#define TCP	  6
#define ESP	  50
#define TCP_BYTES 20
#define AT_FLAGS  13
#define SYN	  0x02
#define ACK	  0x10
#define HOPS	  2

static void put(uint8_t *p, uint16_t v)
{
	p[0] = (uint8_t)(v >> 8);
	p[1] = (uint8_t)v;
}

size_t syn_write(const struct reach_syn *syn, uint8_t buf[SYN_BYTES])
{
	const bool v6 = !ip_is_v4(&syn->to);
	const size_t header = v6 ? 40 : 20, n = v6 ? 16 : 4;
	uint8_t *addresses = buf + header - 2 * n, *tcp = buf + header;
	size_t size;

	memset(buf, 0, SYN_BYTES);
	memcpy(addresses, ip_bytes(&syn->from, &size), n);
	memcpy(addresses + n, ip_bytes(&syn->to, &size), n);
	put(tcp, REACH_PORT);
	put(tcp + 2, syn->port);
	tcp[12] = TCP_BYTES / 4 << 4;
	tcp[AT_FLAGS] = SYN;
	put(tcp + 14, UINT16_MAX); /* the window */
	/* The sum includes the addresses, which precede the header, the protocol and the length. */
	put(tcp + 16, TCP + TCP_BYTES);
	put(tcp + 16, icmp_checksum(addresses, 2 * n + TCP_BYTES));
	buf[0] = v6 ? 0x60 : 0x45;
	put(buf + (v6 ? 4 : 2), v6 ? TCP_BYTES : header + TCP_BYTES);
	buf[v6 ? 6 : 9] = TCP;
	buf[v6 ? 7 : 8] = HOPS;
	if (!v6)
		put(buf + 10, icmp_checksum(buf, header));
	return header + TCP_BYTES;
}

bool syn_read(const uint8_t *packet, size_t n, struct reach_syn *ret)
{
	const bool v6 = n && packet[0] >> 4 == 6;
	const size_t header = v6 || !n ? 40 : (packet[0] & 0xfu) * 4u, size = v6 ? 16 : 4;
	uint8_t protocol;

	if (header < 20 || n <= header + AT_FLAGS)
		return false;
	protocol = packet[v6 ? 6 : 9];
	if (protocol != ESP &&
	    (protocol != TCP || (packet[header + AT_FLAGS] & (SYN | ACK)) != SYN))
		return false;
	*ret = (struct reach_syn){
		.from = ip_from_bytes(packet + (v6 ? 8 : 12), size),
		.to = ip_from_bytes(packet + (v6 ? 8 : 12) + size, size),
		.port = protocol == TCP ? packet[header + 2] << 8 | packet[header + 3] : 0,
	};
	return true;
}
