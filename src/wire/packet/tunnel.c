/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/packet/tunnel.h"

#include <linux/virtio_net.h>
#include <string.h>

#include "model/firewall/own_traffic.h"
#include "wire/packet/packets.h"

static_assert(sizeof(struct virtio_net_hdr) == TUNNEL_HEAD_BYTES, "");

#define IP_BYTES sizeof(struct ip4_header) /* an IPv4 header without options */
#define TCP_ECE	 0x40			   /* RFC 3168 6.1 */
#define TCP_CWR	 0x80

/* These two macros return a packet's IP header and TCP header. */
#define IP(packet)  ((struct ip4_header *)(packet))
#define TCP(packet) ((struct tcp_header *)((packet) + ip_header_bytes(packet)))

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
	return IP4_HEADER_BYTES(IP(packet)->version_ihl);
}

static void update_ip_sum(uint8_t *packet)
{
	sum_put(IP(packet)->sum_be, 0);
	sum_put(IP(packet)->sum_be,
		(uint16_t)~sum_fold(sum_add(0, packet, ip_header_bytes(packet))));
}

static uint64_t tcp_pseudo_sum(const uint8_t *packet, size_t tcp_bytes)
{
	return sum_add(htons(IPPROTO_TCP) + htons(tcp_bytes),
		       packet + offsetof(struct ip4_header, source),
		       2 * sizeof(IP(packet)->source));
}

static uint16_t tcp_sum(const uint8_t *packet, size_t n)
{
	const size_t ip = ip_header_bytes(packet);

	return sum_fold(sum_add(tcp_pseudo_sum(packet, n - ip), packet + ip, n - ip));
}

/* ---- headers ---- */

/* Decrements the TTL as flannel does, but leaves the TTL of Loden's probes unchanged. */
static void count_hop(uint8_t *packet)
{
	if (IP(packet)->ttl != OWN_TRAFFIC_HOPS)
		IP(packet)->ttl--;
}

/* Returns the size of the IPv4 packet at `p`, or 0 if the packet is invalid or its TTL is 1 or
 * less. */
static size_t ip_size(const uint8_t *p, size_t n)
{
	if (n < IP_BYTES || IP_VERSION(p[0]) != 4 || IP(p)->ttl <= 1 ||
	    get_be16(IP(p)->length_be) > n || ip_header_bytes(p) < IP_BYTES ||
	    ip_header_bytes(p) > get_be16(IP(p)->length_be))
		return 0;
	return get_be16(IP(p)->length_be);
}

/* Returns the size of the IP and TCP headers, or 0 if this is not a TCP segment with data. */
static size_t tcp_header_bytes(const uint8_t *packet, size_t n)
{
	const size_t ip = ip_header_bytes(packet);
	size_t tcp;

	if (IP(packet)->protocol != IPPROTO_TCP || n < ip + sizeof(struct tcp_header))
		return 0;
	tcp = TCP_HEADER_BYTES(TCP(packet)->data_offset);
	return tcp >= sizeof(struct tcp_header) && ip + tcp < n ? ip + tcp : 0;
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
	c.to = get_be32(IP(c.packet)->destination);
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
	if (c->sum_at) { /* the checksum field already holds the sum of the pseudo header */
		const uint16_t sum =
			(uint16_t)~sum_fold(sum_add(0, out + c->sum_from, c->n - c->sum_from));

		/* In UDP, 0 means "no checksum". */
		sum_put(out + c->sum_at, sum ? sum : UINT16_MAX);
	}
	return c->n;
}

/* Writes the next TCP segment, as a NIC with segmentation offload does. */
static size_t segment(struct tunnel_cut *c, uint8_t *out)
{
	const size_t before = c->at - c->header_bytes, data = MIN(c->step_bytes, c->n - c->at);
	const size_t n = c->header_bytes + data;
	struct tcp_header *tcp = (void *)(out + ip_header_bytes(c->packet));

	memcpy(out, c->packet, c->header_bytes);
	memcpy(out + c->header_bytes, c->packet + c->at, data);
	c->at += data;
	put_be16(IP(out)->length_be, n);
	put_be16(IP(out)->id_be, get_be16(IP(out)->id_be) + before / c->step_bytes);
	put_be32(tcp->sequence_be, get_be32(tcp->sequence_be) + (uint32_t)before);
	if (before)
		tcp->flags &= (uint8_t)~TCP_CWR;
	if (c->at < c->n)
		tcp->flags &= (uint8_t)~(TH_FIN | TH_PUSH);
	sum_put(tcp->sum_be, 0);
	sum_put(tcp->sum_be, (uint16_t)~tcp_sum(out, n));
	return n;
}

size_t tunnel_cut_next(struct tunnel_cut *c, uint8_t *ret_datagram)
{
	size_t n;

	if (c->at == c->n)
		return 0;
	n = c->step_bytes ? segment(c, ret_datagram) : whole(c, ret_datagram);
	count_hop(ret_datagram);
	update_ip_sum(ret_datagram);
	return n;
}

/* ---- to the link ---- */

size_t tunnel_datagram_decode(uint8_t *datagram, size_t n)
{
	n = ip_size(datagram, n);
	if (!n || sum_fold(sum_add(0, datagram, ip_header_bytes(datagram))) != UINT16_MAX)
		return 0;
	count_hop(datagram);
	update_ip_sum(datagram);
	return n;
}

/* Returns the size of the headers of a plain TCP segment from the middle of a stream, or 0 for any
 * other packet. DF must be set: the kernel assigns new IP IDs when it segments a frame again, which
 * is harmless only for packets that cannot be fragmented (RFC 6864, 4.1). */
static size_t joinable(const uint8_t *packet, size_t n)
{
	const size_t header_bytes = tcp_header_bytes(packet, n);

	if (!header_bytes || ip_header_bytes(packet) != IP_BYTES ||
	    get_be16(IP(packet)->fragment_be) != IP_DF ||
	    (TCP(packet)->flags & ~(TH_PUSH | TCP_ECE)) != TH_ACK)
		return 0;
	return header_bytes;
}

#define SAME(a, b, field) (memcmp(&(a)->field, &(b)->field, sizeof((a)->field)) == 0)

static bool same_ip_header(const struct ip4_header *a, const struct ip4_header *b)
{
	return a->tos == b->tos && a->ttl == b->ttl && SAME(a, b, source) &&
	       SAME(a, b, destination);
}

/* Returns whether the packet is the frame's next segment, with otherwise equal headers. */
static bool continues(const struct tunnel_join *j, const uint8_t *packet, size_t n)
{
	const uint8_t *first = j->frame + TUNNEL_HEAD_BYTES;
	const struct tcp_header *a = TCP(first), *b = TCP(packet);
	const size_t h = j->header_bytes;

	if (!j->open || joinable(packet, n) != h || n - h > j->step_bytes ||
	    j->n + n - h > TUNNEL_PACKET_MAX)
		return false;
	if (!same_ip_header(IP(first), IP(packet)) || !SAME(a, b, ports) || !SAME(a, b, ack_be) ||
	    get_be32(b->sequence_be) - get_be32(a->sequence_be) != j->n - h)
		return false;
	return a->data_offset == b->data_offset && a->flags == (b->flags & ~TH_PUSH) &&
	       SAME(a, b, window_be) && SAME(a, b, urgent_be) &&
	       memcmp(a + 1, b + 1, h - IP_BYTES - sizeof(*a)) == 0; /* compares the TCP options */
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
	/* Verify the checksums here, because the kernel does not verify the checksum of a joined
	 * frame. */
	if (!continues(j, packet, n) || tcp_sum(packet, n) != UINT16_MAX ||
	    (!is_joined(j) && tcp_sum(first, j->n) != UINT16_MAX))
		return false;
	memcpy(first + j->n, packet + h, n - h);
	j->n += n - h;
	j->open = n - h == j->step_bytes;
	TCP(first)->flags = TCP(packet)->flags; /* a PSH flag prevents further joining */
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
			.csum_offset = offsetof(struct tcp_header, sum_be),
		};
		put_be16(IP(packet)->length_be, n);
		update_ip_sum(packet);
		sum_put(TCP(packet)->sum_be, sum_fold(tcp_pseudo_sum(packet, n - IP_BYTES)));
	}
	memcpy(j->frame, &head, sizeof(head));
	j->n = 0;
	return sizeof(head) + n;
}
