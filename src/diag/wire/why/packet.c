/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/wire/why/packet.h"

#include <errno.h>
#include <netinet/in.h>
#include <string.h>

#include "model/own_traffic.h"
#include "wire/datagram.h"
#include "wire/icmp.h"
#include "wire/packets.h"
#include "wire/syn.h"

#define DNS_PORT    53
#define SMALL_BYTES 64
#define TCP_SYN	    0x02
#define TCP_RST	    0x04
#define TCP_ACK	    0x10
#define TAG_SPARE   0x10000u /* a later segment begins up to 64 kB before its tag */
#define TAG_END	    0x40     /* two fixed bits; then the run, and a bit that TCP's answer sets */

/* The cluster's DNS answers this name by itself. Servers repeat the case of its letters, and other
 * clients do not write them so. */
static const uint8_t query[] = "\0\0\1\0\0\1\0\0\0\0\0\0"
			       "\12kUbernetes\7default\3svc\7cluster\5local\0"
			       "\0\1\0\1";
#define NAME_AT	    12
#define QUERY_BYTES (8 + sizeof(query) - 1) /* with its UDP header */

static uint32_t get(const uint8_t *p, size_t n)
{
	uint32_t v = 0;

	for (size_t i = 0; i < n; i++)
		v = v << 8 | p[i];
	return v;
}

static void put(uint8_t *p, size_t n, uint32_t v)
{
	for (; n; v >>= 8)
		p[--n] = (uint8_t)v;
}

/* The upper half of each tag. */
static uint32_t tag_of(const struct probe_path *path)
{
	uint32_t hash = path->port;

	for (size_t i = 0; i < sizeof(path->from.b); i++)
		hash = ((hash ^ path->from.b[i]) * 16777619 ^ path->to.b[i]) * 16777619; /* FNV */
	return (hash * 2654435761u & 0xffff0000) | TAG_SPARE;
}

size_t packet_header_bytes(bool v6)
{
	return IP_HEADER_BYTES(v6);
}

bool packet_is_later(const struct packet *p)
{
	return !p->probe && PROBE_SEGMENTS >> p->number & 1;
}

/* ---- writing ---- */

void packet_write_header(const struct packet *p, size_t n, uint8_t *buf)
{
	datagram_write_header(&(struct datagram){p->from, p->to, p->protocol, OWN_TRAFFIC_HOPS}, n,
			      buf);
}

size_t packet_write(const struct probe_path *path, const struct packet *p, size_t size_bytes,
		    uint8_t *buf)
{
	const bool v6 = !ip_is_v4(&p->to);
	const size_t head = packet_header_bytes(v6);
	const uint32_t number = (uint32_t)p->probe * PROBE_PACKETS_MAX + p->number;
	const uint32_t tag = tag_of(path) | number << 8 | TAG_END | p->run % PACKET_RUNS * 2u;
	size_t n = MIN(MAX(size_bytes, (size_t)SMALL_BYTES), (size_t)65535) - head, sum_at = 2;
	uint8_t *b = buf + head;

	static_assert(PROBES_MAX * PROBE_PACKETS_MAX == 256, "one byte");
	if (p->protocol == IPPROTO_TCP && !p->mss_bytes)
		return syn_write(
			&(struct syn){
				.from = p->from,
				.to = p->to,
				.from_port = p->from_port,
				.to_port = p->to_port,
				.sequence = tag,
				.hops = OWN_TRAFFIC_HOPS,
			},
			buf);
	memset(b, 0, n);
	put(b, 4, (uint32_t)p->from_port << 16 | p->to_port);
	if (p->protocol == IPPROTO_TCP) {
		const bool ends = p->kind == PACKET_RESET;

		n = ends ? 20 : MIN(n, 20u + MAX(p->mss_bytes, 4)), sum_at = 16;
		put(b + 4, 4, tag + 1 - (uint32_t)(n - 20));
		put(b + 8, 4, p->sequence + 1);
		put(b + 12, 4, 5u << 28 | (TCP_ACK | (ends ? TCP_RST : 0)) << 16 | (tag & 0xffff));
		memcpy(b + 20, query + NAME_AT, 4);
	} else if (p->protocol == IPPROTO_UDP) {
		n = QUERY_BYTES, sum_at = 6;
		put(b + 4, 2, (uint32_t)n);
		memcpy(b + 8, query, sizeof(query) - 1);
		put(b + 8, 2, tag >> 24 << 8 | number);
	} else {
		put(b, 4, v6 ? 128u << 24 : 8u << 24);
		put(b + 4, 4, (uint32_t)p->from_port << 16 | p->number);
		put(b + 8, 4, tag);
		memcpy(b + 12, ICMP_PAYLOAD, sizeof(ICMP_PAYLOAD));
	}
	return datagram_finish(&(struct datagram){p->from, p->to, p->protocol, OWN_TRAFFIC_HOPS}, n,
			       sum_at, buf);
}

size_t packet_leave_sum(const struct packet *p, size_t n, uint8_t *buf)
{
	const size_t head = packet_header_bytes(!ip_is_v4(&p->to));
	const size_t sum_at = p->protocol == IPPROTO_TCP ? 16 : 6;
	uint32_t sum = (uint32_t)(n - head) + p->protocol;

	for (size_t at = ip_is_v4(&p->to) ? 12 : 8; at < head; at += 2)
		sum += get(buf + at, 2);
	while (sum >> 16)
		sum = (sum & 0xffff) + (sum >> 16);
	put(buf + head + sum_at, 2, sum);
	return sum_at;
}

/* ---- signs ---- */

static struct packet_sign with(struct packet_sign s, size_t at, uint32_t mask, uint32_t value)
{
	assert(s.n < PACKET_TESTS_MAX);
	s.tests[s.n++] = (struct packet_test){(uint8_t)at, mask, value & mask};
	return s;
}

/* An IP header at `at`. Nobody answers with options or extension headers. */
static struct packet_sign with_ip(struct packet_sign s, size_t at, bool v6, uint32_t protocol)
{
	if (v6)
		return with(with(s, at + 4, 0xff00, protocol << 8), at, 0xf0000000, 0x60000000);
	return with(with(s, at + 8, 0xff0000, protocol << 16), at, 0xff000000, 0x45000000);
}

static struct packet_sign of_kind(struct packet_sign s, enum packet_kind kind, size_t number_at)
{
	s.kind = kind;
	s.number_at = (uint8_t)number_at;
	s.number_mask = 0xff;
	return s;
}

/* `tcp` describes all up to the header at `b`. The lower half of a segment's tag is its window. The
 * other kernel's reset has no tag at all. */
static size_t add_later(const struct probe_path *path, struct packet_sign tcp, size_t b,
			struct packet_sign *ret)
{
	const uint32_t tag = tag_of(path) | PROBE_LATER << 8 | TAG_END;
	const uint32_t flags = 0xf0170000, plain = 5u << 28; /* no options; no SYN, no FIN */
	struct packet_sign s =
		with(tcp, b + 12, flags | 0xfcc0, plain | TCP_ACK << 16 | (tag & 0xffff));

	s = with(with(s, b + 4, ~(2 * TAG_SPARE - 1), tag), b + 20, UINT32_MAX,
		 get(query + NAME_AT, 4));
	ret[0] = of_kind(s, PACKET_REQUEST, b + 14);
	s = with(with(tcp, b + 8, 0xfffffcc1, tag + 1), b + 12, flags, plain | TCP_ACK << 16);
	ret[1] = of_kind(s, PACKET_ANSWER, b + 10);
	if (tcp.wrapped)
		return 2;
	s = with(tcp, b, PROBE_PORT_MIN | 0x1c, PROBE_PORT_MIN | PROBE_LATER);
	s = with(with(s, b + 12, flags, plain | TCP_RST << 16), b - 4, UINT32_MAX,
		 get(path->from.b + 12, 4));
	ret[2] = of_kind(s, PACKET_RESET, b + 3);
	ret[2].number_mask = PROBE_PACKETS_MAX - 1;
	ret[2].has_run = false;
	s = with(with(tcp, b + 4, 0xfffffcc1, tag + 1), b + 12, flags, plain | TCP_RST << 16);
	ret[3] = of_kind(s, PACKET_REACTION, b + 6);
	ret[3].stops = true;
	return 4;
}

/* Of packets that begin at `at`, behind what `outer` describes. `first`: only the first probe. */
static size_t add_signs(const struct probe_path *path, bool v6, struct packet_sign outer, size_t at,
			bool first, struct packet_sign *ret)
{
	static const struct {
		enum packet_kind kind;
		uint8_t flags, tag_at;
	} segments[] = {{PACKET_REQUEST, TCP_SYN, 4},
			{PACKET_ANSWER, TCP_SYN | TCP_ACK, 8},
			{PACKET_RESET, TCP_RST | TCP_ACK, 8},
			{PACKET_REACTION, TCP_RST, 4}};

	const size_t b = at + packet_header_bytes(v6);
	const uint32_t tag = tag_of(path) | TAG_END, probe = first ? 0xe0 : 0;
	const uint32_t mask = 0xffff00c0 | probe << 8;
	const struct packet_sign udp = with_ip(outer, at, v6, IPPROTO_UDP);
	struct packet_sign s;
	size_t n = 0;

	outer.has_run = true;
	for (size_t i = 0; path->protocol == IPPROTO_TCP && i < ARRAY_SIZE(segments); i++) {
		s = with(with_ip(outer, at, v6, IPPROTO_TCP), b + segments[i].tag_at, mask, tag);
		s = with(s, b + 12, (TCP_SYN | TCP_RST | TCP_ACK) << 16,
			 (uint32_t)segments[i].flags << 16);
		ret[n++] = of_kind(s, segments[i].kind, b + segments[i].tag_at + 2);
	}
	if (path->protocol == IPPROTO_TCP && v6 == !ip_is_v4(&path->to))
		n += add_later(path, with_ip(outer, at, v6, IPPROTO_TCP), b, ret + n);
	for (uint32_t answer = 0; answer < 2; answer++) {
		s = with(with_ip(outer, at, v6, v6 ? IPPROTO_ICMPV6 : IPPROTO_ICMP), b + 8, mask,
			 tag);
		s = with(s, b, 0xff000000, (v6 ? 128 + answer : 8 - 8 * answer) << 24);
		ret[n++] = of_kind(s, answer ? PACKET_ANSWER : PACKET_REQUEST, b + 10);
	}
	/* Other servers answer what they like, and may repeat the query. */
	if (path->protocol == IPPROTO_UDP && path->port != DNS_PORT) {
		s = with(udp, b, 0xffff0000 | PROBE_PORT_MIN,
			 (uint32_t)path->port << 16 | PROBE_PORT_MIN);
		s = with(s, b - 4, UINT32_MAX, get(path->from.b + 12, 4));
		ret[n] = of_kind(s, PACKET_ANSWER, b + 3);
		ret[n++].number_mask = PROBE_PACKETS_MAX - 1;
	}
	/* Without a look into the overlay, a query goes to its port. */
	for (uint32_t answer = 0;
	     answer < 2 && (path->protocol == IPPROTO_UDP || !path->wrap.bytes); answer++) {
		s = with(udp, b + 8, 0xff008000 | probe << 16, (tag & 0xff000000) | answer << 15);
		s = with(s, b + 8 + NAME_AT, UINT32_MAX, get(query + NAME_AT, 4));
		/* A trace ends before the name, and the overlay's header can look like the id. */
		if (!answer)
			s = with(s, b + 4, 0xffff0000, (uint32_t)QUERY_BYTES << 16);
		ret[n++] = of_kind(s, answer ? PACKET_ANSWER : PACKET_REQUEST, b + 9);
	}
	return n;
}

size_t packet_too_big_signs(const struct probe_path *path, struct packet_sign ret[PACKET_SIGNS_MAX])
{
	const bool v6 = !ip_is_v4(&path->to);
	const size_t b = packet_header_bytes(v6);
	struct packet_sign icmp =
		with_ip((struct packet_sign){.n = 0}, 0, v6, v6 ? IPPROTO_ICMPV6 : IPPROTO_ICMP);
	size_t n = 0;

	icmp = with(icmp, b, 0xffff0000, v6 ? 0x02000000 : 0x03040000); /* type and code */
	for (size_t i = 0, n_all = add_signs(path, v6, icmp, b + 8, false, ret); i < n_all; i++) {
		if (ret[i].kind != PACKET_REQUEST)
			continue;
		ret[n] = ret[i];
		ret[n].kind = PACKET_ERROR;
		ret[n++].stops = true;
	}
	return n;
}

size_t packet_signs(const struct probe_path *path, bool v6, bool few,
		    struct packet_sign ret[PACKET_SIGNS_MAX])
{
	const size_t b = packet_header_bytes(v6);
	const struct packet_sign none = {.n = 0};
	struct packet_sign s = with_ip(none, 0, v6, path->wrap.protocol);
	size_t n = add_signs(path, v6, none, 0, false, ret);

	if (path->wrap.port)
		s = with(s, b, 0xffff, path->wrap.port);
	s.wrapped = true;
	if (path->wrap.bytes && path->wrap.bytes < 128 && v6 == !ip_is_v4(&path->to))
		n += add_signs(path, v6, s, path->wrap.bytes, few, ret + n);
	/* Unreachable and time exceeded; in IPv6 "too big" lies between them. */
	s = with(with_ip(none, 0, v6, v6 ? IPPROTO_ICMPV6 : IPPROTO_ICMP), b,
		 v6 ? 0xfc000000 : 0xf7000000, v6 ? 0 : 3u << 24);
	if (!few)
		ret[n++] = of_kind(s, PACKET_ERROR, 0);
	return n;
}

size_t packet_neighbour_signs(const struct probe_path *path,
			      struct packet_sign ret[PACKET_NEIGHBOUR_SIGNS])
{
	const size_t b = packet_header_bytes(true);
	const struct packet_sign icmp =
		with_ip((struct packet_sign){.n = 0}, 0, true, IPPROTO_ICMPV6);
	/* The last 32 bits of the source, of the destination, and of the address in question. */
	const size_t places[] = {20, 36, b + 20};
	size_t n = 0;

	for (size_t i = 0; i < PACKET_NEIGHBOUR_SIGNS && !ip_is_v4(&path->to); i++)
		ret[n++] = with(with(icmp, b, 0xff000000, (135u + i % 2) << 24), places[i / 4],
				UINT32_MAX, get((i & 2 ? path->to.b : path->from.b) + 12, 4));
	return n;
}

/* ---- reading ---- */

/* A trace of nf_tables ends before the name in a query, so a further test may lie beyond the
 * end. */
static bool has_sign(const struct packet_sign *s, const uint8_t *bytes, size_t n)
{
	for (const struct packet_test *t = s->tests; t < s->tests + s->n; t++) {
		if (t->at + 4u > n ? t->value != get(query + NAME_AT, 4)
				   : (get(bytes + t->at, 4) & t->mask) != t->value)
			return false;
	}
	return s->number_at < n;
}

/* As the kernel tells programs: net/ipv4/icmp.c, net/ipv6/icmp.c. */
static int error_of(bool v6, uint8_t type, uint8_t code)
{
	if (v6 ? type == 2 : type == 3 && code == 4)
		return EMSGSIZE;
	if (type != (v6 ? 1 : 3))
		return ELOOP; /* too many hops; the kernel has no number for it */
	if (v6 ? code == 4 : code == 2 || code == 3)
		return ECONNREFUSED;
	if (v6 ? code == 1 || code > 4 : code == 9 || code == 10 || code == 13)
		return EACCES;
	return code ? EHOSTUNREACH : ENETUNREACH;
}

static void read_handshake(const uint8_t *tcp, size_t n, struct packet *ret)
{
	if (n < 20 || !(tcp[13] & TCP_SYN))
		return;
	if (ret->kind == PACKET_ANSWER) {
		ret->sequence = get(tcp + 4, 4);
		/* Our SYN has no other option, so the answer has none. */
		ret->mss_bytes =
			n >= 24 && get(tcp + 20, 2) == 0x0204 ? (uint16_t)get(tcp + 22, 2) : 536;
	}
	ret->kind = PACKET_HANDSHAKE;
}

static bool read_plain(const struct probe_path *path, const uint8_t *bytes, size_t n,
		       struct packet *ret)
{
	const bool v6 = n && bytes[0] >> 4 == 6;
	const size_t b = packet_header_bytes(v6), size = v6 ? 16 : 4;
	struct packet_sign signs[PACKET_SIGNS_MAX];
	const size_t n_signs = packet_signs(path, v6, false, signs);

	*ret = (struct packet){0};
	if (n < b + 4)
		return false;
	ret->from = ip_from_bytes(bytes + b - 2 * size, size);
	ret->to = ip_from_bytes(bytes + b - size, size);
	ret->protocol = bytes[v6 ? 6 : 9];
	if (ret->protocol == IPPROTO_TCP || ret->protocol == IPPROTO_UDP) {
		ret->from_port = (uint16_t)get(bytes + b, 2);
		ret->to_port = (uint16_t)get(bytes + b + 2, 2);
	}
	for (const struct packet_sign *s = signs; s < signs + n_signs; s++) {
		if (!has_sign(s, bytes, n))
			continue;
		ret->kind = s->kind;
		ret->wrapped = s->wrapped;
		ret->probe = (bytes[s->number_at] & s->number_mask) / PROBE_PACKETS_MAX;
		ret->number = bytes[s->number_at] % PROBE_PACKETS_MAX;
		ret->run = s->has_run ? bytes[s->number_at + 1] / 2 % PACKET_RUNS : PACKET_RUNS;
		if (s->kind == PACKET_ANSWER && !s->wrapped && s->number_at == b + 9)
			ret->dns_error = bytes[b + 11] & 0xf;
		if (packet_is_later(ret) && path->protocol == IPPROTO_TCP) {
			const size_t at = b + (s->wrapped ? path->wrap.bytes : 0);

			read_handshake(bytes + MIN(at, n), n - MIN(at, n), ret);
		}
		return true;
	}
	return false;
}

static bool is_refused_answer(const struct packet *about)
{
	return about->kind == PACKET_ANSWER && about->protocol == IPPROTO_UDP && !about->wrapped;
}

bool packet_read(const struct probe_path *path, const uint8_t *bytes, size_t n, struct packet *ret)
{
	struct packet about;
	size_t b;

	if (!read_plain(path, bytes, n, ret))
		return false;
	if (ret->kind != PACKET_ERROR)
		return true;
	b = packet_header_bytes(bytes[0] >> 4 == 6);
	if (n < b + 8 || !read_plain(path, bytes + b + 8, n - b - 8, &about) ||
	    (about.kind != PACKET_REQUEST && !is_refused_answer(&about)))
		return false;
	ret->probe = about.probe;
	ret->number = about.number;
	ret->run = about.run;
	ret->wrapped = about.wrapped;
	if (about.kind == PACKET_ANSWER)
		ret->kind = PACKET_REACTION;
	else
		ret->error = error_of(bytes[0] >> 4 == 6, bytes[b], bytes[b + 1]);
	if (ret->error == EMSGSIZE)
		ret->mtu = (uint16_t)get(bytes + b + 6, 2);
	return true;
}
