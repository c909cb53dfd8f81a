/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/tunnel.h"

#include <linux/virtio_net.h>
#include <string.h>

#include "model/own_traffic.h"

static_assert(sizeof(struct virtio_net_hdr) == TUNNEL_HEAD_BYTES, "");

/* Offsets and bits of headers: RFC 791, 3.1; RFC 9293, 3.1. */
enum {
	IP_LENGTH = 2,
	IP_ID = 4,
	IP_FRAGMENT = 6,
	IP_TTL = 8,
	IP_PROTOCOL = 9,
	IP_SUM = 10,
	IP_SOURCE = 12,
	IP_DESTINATION = 16,
	IP_BYTES = 20, /* without options */
	IP_DONT_FRAGMENT = 0x4000,
	IP_PROTOCOL_TCP = 6,

	TCP_SEQUENCE = 4,
	TCP_ACKNOWLEDGED = 8,
	TCP_OFFSET = 12,
	TCP_FLAGS = 13,
	TCP_WINDOW = 14,
	TCP_SUM = 16,
	TCP_URGENT = 18,
	TCP_BYTES = 20,
	TCP_FIN = 0x01,
	TCP_PSH = 0x08,
	TCP_ACK = 0x10,
	TCP_ECE = 0x40,
	TCP_CWR = 0x80,
};

static uint16_t get16(const uint8_t *p)
{
	return (uint16_t)(p[0] << 8 | p[1]);
}

static uint32_t get32(const uint8_t *p)
{
	return (uint32_t)get16(p) << 16 | get16(p + 2);
}

static void put16(uint8_t *p, size_t v)
{
	p[0] = (uint8_t)(v >> 8);
	p[1] = (uint8_t)v;
}

/* ---- checksums (RFC 1071). Sums are in the byte order of the packet. ---- */

static uint64_t sum_add(uint64_t sum, const uint8_t *p, size_t n)
{
	uint64_t w[4], carries = 0;

	for (; n >= sizeof(w); p += sizeof(w), n -= sizeof(w)) {
		memcpy(w, p, sizeof(w));
		carries += __builtin_add_overflow(w[0], w[1], &w[0]);
		carries += __builtin_add_overflow(w[2], w[3], &w[2]);
		carries += __builtin_add_overflow(w[0], w[2], &w[0]);
		carries += __builtin_add_overflow(sum, w[0], &sum);
	}
	memset(w, 0, sizeof(w));
	memcpy(w, p, n);
	for (size_t i = 0; i < ARRAY_SIZE(w); i++)
		carries += __builtin_add_overflow(sum, w[i], &sum);
	return (sum & UINT32_MAX) + (sum >> 32) + carries;
}

static uint16_t sum_fold(uint64_t sum)
{
	while (sum >> 16)
		sum = (sum & UINT16_MAX) + (sum >> 16);
	return (uint16_t)sum;
}

static void sum_put(uint8_t *p, uint16_t sum)
{
	memcpy(p, &sum, sizeof(sum));
}

static size_t ip_header_bytes(const uint8_t *packet)
{
	return (size_t)(packet[0] & 0xf) * 4;
}

static void ip_leak_guard(uint8_t *packet)
{
	sum_put(packet + IP_SUM, 0);
	sum_put(packet + IP_SUM, (uint16_t)~sum_fold(sum_add(0, packet, ip_header_bytes(packet))));
}

static uint64_t tcp_pseudo_sum(const uint8_t *packet, size_t tcp_bytes)
{
	uint8_t pseudo[12] = {[9] = IP_PROTOCOL_TCP};

	memcpy(pseudo, packet + IP_SOURCE, 8);
	put16(pseudo + 10, tcp_bytes);
	return sum_add(0, pseudo, sizeof(pseudo));
}

static uint16_t tcp_sum(const uint8_t *packet, size_t n)
{
	const size_t ip = ip_header_bytes(packet);

	return sum_fold(sum_add(tcp_pseudo_sum(packet, n - ip), packet + ip, n - ip));
}

/* ---- headers ---- */

/* Decrements the TTL as flannel does, except that of Loden's probes. */
static void count_hop(uint8_t *packet)
{
	if (packet[IP_TTL] != OWN_TRAFFIC_HOPS)
		packet[IP_TTL]--;
}

/* The size of the IPv4 packet with which the bytes begin, if it may make one more hop; else 0. */
static size_t ip_size(const uint8_t *p, size_t n)
{
	if (n < IP_BYTES || p[0] >> 4 != 4 || p[IP_TTL] <= 1 || get16(p + IP_LENGTH) > n ||
	    ip_header_bytes(p) < IP_BYTES || ip_header_bytes(p) > get16(p + IP_LENGTH))
		return 0;
	return get16(p + IP_LENGTH);
}

/* The size of both headers of a TCP segment with data; else 0. */
static size_t tcp_header_bytes(const uint8_t *packet, size_t n)
{
	const size_t ip = ip_header_bytes(packet);
	size_t tcp;

	if (packet[IP_PROTOCOL] != IP_PROTOCOL_TCP || n < ip + TCP_BYTES)
		return 0;
	tcp = (size_t)(packet[ip + TCP_OFFSET] >> 4) * 4;
	return tcp >= TCP_BYTES && ip + tcp < n ? ip + tcp : 0;
}

/* ---- from the link ---- */

bool tunnel_frame_decode(const uint8_t *frame, size_t n, struct tunnel_cut *ret)
{
	struct virtio_net_hdr head;
	struct tunnel_cut c = {0};

	if (n < sizeof(head))
		return false;
	memcpy(&head, frame, sizeof(head));
	c.packet = frame + sizeof(head);
	c.n = ip_size(c.packet, n - sizeof(head));
	if (!c.n)
		return false;
	c.to = get32(c.packet + IP_DESTINATION);
	if (head.gso_type != VIRTIO_NET_HDR_GSO_NONE) {
		c.at = c.header_bytes = tcp_header_bytes(c.packet, c.n);
		c.step_bytes = head.gso_size;
		if (head.gso_type != VIRTIO_NET_HDR_GSO_TCPV4 || !c.at || !c.step_bytes)
			return false;
	} else if (head.flags & VIRTIO_NET_HDR_F_NEEDS_CSUM) {
		c.sum_from = head.csum_start;
		c.sum_at = c.sum_from + head.csum_offset;
		if (c.sum_from < ip_header_bytes(c.packet) || c.sum_at + 2 > c.n)
			return false;
	}
	*ret = c;
	return true;
}

static size_t whole(struct tunnel_cut *c, uint8_t *out)
{
	memcpy(out, c->packet, c->n);
	c->at = c->n;
	if (c->sum_at) { /* the field holds the sum of the pseudo header */
		const uint16_t sum =
			(uint16_t)~sum_fold(sum_add(0, out + c->sum_from, c->n - c->sum_from));

		sum_put(out + c->sum_at, sum ? sum : UINT16_MAX); /* in UDP 0 means "none" */
	}
	return c->n;
}

/* As a network card does it. */
static size_t segment(struct tunnel_cut *c, uint8_t *out)
{
	const size_t before = c->at - c->header_bytes, data = MIN(c->step_bytes, c->n - c->at);
	const size_t n = c->header_bytes + data;
	uint8_t *tcp = out + ip_header_bytes(c->packet);
	uint32_t sequence;

	memcpy(out, c->packet, c->header_bytes);
	memcpy(out + c->header_bytes, c->packet + c->at, data);
	c->at += data;
	put16(out + IP_LENGTH, n);
	put16(out + IP_ID, get16(out + IP_ID) + before / c->step_bytes);
	sequence = get32(tcp + TCP_SEQUENCE) + (uint32_t)before;
	put16(tcp + TCP_SEQUENCE, sequence >> 16);
	put16(tcp + TCP_SEQUENCE + 2, sequence);
	if (before)
		tcp[TCP_FLAGS] &= (uint8_t)~TCP_CWR;
	if (c->at < c->n)
		tcp[TCP_FLAGS] &= (uint8_t)~(TCP_FIN | TCP_PSH);
	sum_put(tcp + TCP_SUM, 0);
	sum_put(tcp + TCP_SUM, (uint16_t)~tcp_sum(out, n));
	return n;
}

size_t tunnel_cut_next(struct tunnel_cut *c, uint8_t *ret_datagram)
{
	size_t n;

	if (c->at == c->n)
		return 0;
	n = c->step_bytes ? segment(c, ret_datagram) : whole(c, ret_datagram);
	count_hop(ret_datagram);
	ip_leak_guard(ret_datagram);
	return n;
}

/* ---- to the link ---- */

size_t tunnel_datagram_decode(uint8_t *datagram, size_t n)
{
	n = ip_size(datagram, n);
	if (!n || sum_fold(sum_add(0, datagram, ip_header_bytes(datagram))) != UINT16_MAX)
		return 0;
	count_hop(datagram);
	ip_leak_guard(datagram);
	return n;
}

/* The size of its headers, if it is a plain segment from the middle of a stream; else 0. The
 * kernel numbers the packets anew if it cuts a frame again: harmless, if they cannot become
 * fragments (RFC 6864, 4.1). */
static size_t joinable(const uint8_t *packet, size_t n)
{
	const size_t header_bytes = tcp_header_bytes(packet, n);

	if (!header_bytes || ip_header_bytes(packet) != IP_BYTES ||
	    get16(packet + IP_FRAGMENT) != IP_DONT_FRAGMENT ||
	    (packet[IP_BYTES + TCP_FLAGS] & ~(TCP_PSH | TCP_ECE)) != TCP_ACK)
		return 0;
	return header_bytes;
}

static bool same(const uint8_t *a, const uint8_t *b, size_t from, size_t to)
{
	return memcmp(a + from, b + from, to - from) == 0;
}

/* Is it the next segment, and are its headers the same in all else? */
static bool continues(const struct tunnel_join *j, const uint8_t *packet, size_t n)
{
	const uint8_t *first = j->frame + TUNNEL_HEAD_BYTES;
	const uint8_t *a = first + IP_BYTES, *b = packet + IP_BYTES;
	const size_t h = j->header_bytes;

	return j->open && joinable(packet, n) == h && n - h <= j->step_bytes &&
	       j->n + n - h <= TUNNEL_PACKET_MAX && same(first, packet, 0, IP_LENGTH) &&
	       first[IP_TTL] == packet[IP_TTL] &&
	       same(first, packet, IP_SOURCE, IP_BYTES + TCP_SEQUENCE) &&
	       get32(b + TCP_SEQUENCE) - get32(a + TCP_SEQUENCE) == j->n - h &&
	       same(a, b, TCP_ACKNOWLEDGED, TCP_FLAGS) &&
	       (b[TCP_FLAGS] & ~TCP_PSH) == a[TCP_FLAGS] && same(a, b, TCP_WINDOW, TCP_SUM) &&
	       same(a, b, TCP_URGENT, h - IP_BYTES);
}

static bool is_joined(const struct tunnel_join *j)
{
	return j->n > j->header_bytes + j->step_bytes;
}

bool tunnel_join_add(struct tunnel_join *j, const uint8_t *packet, size_t n)
{
	uint8_t *first = j->frame + TUNNEL_HEAD_BYTES;
	const size_t h = j->header_bytes;

	if (!j->n) {
		memcpy(first, packet, n);
		j->n = n;
		j->header_bytes = joinable(packet, n);
		j->step_bytes = n - j->header_bytes;
		j->open = j->header_bytes > 0;
		return true;
	}
	/* The kernel does not check the sum of a joined frame. */
	if (!continues(j, packet, n) || tcp_sum(packet, n) != UINT16_MAX ||
	    (!is_joined(j) && tcp_sum(first, j->n) != UINT16_MAX))
		return false;
	memcpy(first + j->n, packet + h, n - h);
	j->n += n - h;
	j->open = n - h == j->step_bytes;
	first[IP_BYTES + TCP_FLAGS] = packet[IP_BYTES + TCP_FLAGS]; /* none continues a PSH */
	return true;
}

size_t tunnel_join_end(struct tunnel_join *j)
{
	uint8_t *packet = j->frame + TUNNEL_HEAD_BYTES;
	struct virtio_net_hdr head = {0};
	const size_t n = j->n;

	if (!n)
		return 0;
	if (is_joined(j)) {
		head = (struct virtio_net_hdr){
			.flags = VIRTIO_NET_HDR_F_NEEDS_CSUM,
			.gso_type = VIRTIO_NET_HDR_GSO_TCPV4,
			.hdr_len = (uint16_t)j->header_bytes,
			.gso_size = (uint16_t)j->step_bytes,
			.csum_start = IP_BYTES,
			.csum_offset = TCP_SUM,
		};
		put16(packet + IP_LENGTH, n);
		ip_leak_guard(packet);
		sum_put(packet + IP_BYTES + TCP_SUM,
			sum_fold(tcp_pseudo_sum(packet, n - IP_BYTES)));
	}
	memcpy(j->frame, &head, sizeof(head));
	j->n = 0;
	return sizeof(head) + n;
}
