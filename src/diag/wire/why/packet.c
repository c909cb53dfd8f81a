/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/wire/why/packet.h"

#include <errno.h>
#include <netinet/in.h>
#include <string.h>

#include <linux/icmp.h> /* after netinet/in.h; netinet/ip_icmp.h has another struct ip */

#include "model/firewall/own_traffic.h"
#include "wire/packet/datagram.h"
#include "wire/packet/icmp.h"
#include "wire/packet/packets.h"
#include "wire/packet/syn.h"

#define DNS_PORT    53
#define SMALL_BYTES 64

/* The bit fields of the 32-bit tag that identifies a probe packet. The run number is in the bits
 * between TAG_FIXED and TAG_ACKED. */
#define TAG_PATH       0xffff0000u
/* Always set, so that subtracting a later segment's length (up to 64 kB) from the tag leaves the
 * higher bits unchanged. */
#define TAG_SPARE      0x00010000u
/* The probe's index; the rest of this byte is the packet's number. */
#define TAG_PROBE      0x0000e000u
#define TAG_FIXED      0x000000c0u
#define TAG_END	       0x00000040u /* the constant value of the bits TAG_FIXED */
#define TAG_ACKED      0x00000001u /* set in TCP's answer, which acknowledges the tag plus 1 */
#define LATER_BITS     0x1cu /* the bits that all packet numbers in PROBE_SEGMENTS have in common */
#define TAG_LATER      (TAG_PROBE | LATER_BITS << 8 | TAG_FIXED)
/* Shortens a tag to a 16-bit DNS id: the first byte of the path's hash, and the byte with the
 * probe's index and the packet's number. */
#define DNS_ID_OF(tag) ((tag) >> 24 << 8 | ((tag) >> 8 & 0xff))

/* The question of each DNS query. The cluster DNS answers this name without an upstream server.
 * Servers preserve the case of the letters, and no other client writes "kU". So the first four
 * bytes (MARK) identify a probe's query. Later TCP segments carry the same four bytes. */
static const uint8_t question[] = "\12kUbernetes\7default\3svc\7cluster\5local\0"
				  "\0\1\0\1"; /* type A, class IN */
#define MARK get_be32(question)

struct query {
	struct udp_header udp;
	struct dns_header dns;
	uint8_t question[sizeof(question) - 1];
};

struct echo {
	struct icmp_header icmp;
	uint8_t tag_be[4], payload[sizeof(ICMP_PAYLOAD)];
};

/* Returns the upper 16 bits of the tags of this path, which are a hash of the path. */
static uint32_t tag_of(const struct probe_path *path)
{
	uint32_t hash = path->port;

	for (size_t i = 0; i < sizeof(path->from.b); i++)
		hash = ((hash ^ path->from.b[i]) * 16777619 ^ path->to.b[i]) * 16777619; /* FNV */
	return (hash * 2654435761u & TAG_PATH) | TAG_SPARE;
}

bool packet_is_later(const struct packet *p)
{
	return !p->probe && PROBE_SEGMENTS >> p->number & 1;
}

/* ---- writing ---- */

static size_t sum_offset(uint8_t protocol)
{
	if (protocol == IPPROTO_TCP)
		return offsetof(struct tcp_header, sum_be);
	return protocol == IPPROTO_UDP ? offsetof(struct udp_header, sum_be)
				       : offsetof(struct icmp_header, sum_be);
}

/* Writes a later TCP segment of at most `n` bytes, and returns its length. The segment's last data
 * byte has `tag` as its sequence number. */
static size_t write_later(const struct packet *p, uint32_t tag, size_t n, struct tcp_header *tcp)
{
	const bool ends = p->kind == PACKET_RESET;
	const size_t data_bytes = ends ? 0 : MIN(n - sizeof(*tcp), MAX(p->mss_bytes, sizeof(MARK)));

	put_be16(tcp->ports.source_be, p->from_port);
	put_be16(tcp->ports.destination_be, p->to_port);
	put_be32(tcp->sequence_be, tag + 1 - (uint32_t)data_bytes);
	put_be32(tcp->ack_be, p->sequence + 1);
	tcp->data_offset = TCP_DATA_OFFSET(sizeof(*tcp));
	tcp->flags = TH_ACK | (ends ? TH_RST : 0);
	put_be16(tcp->window_be, tag & ~TAG_PATH);
	put_be32((uint8_t *)(tcp + 1), MARK);
	return sizeof(*tcp) + data_bytes;
}

static size_t write_query(const struct packet *p, uint32_t tag, struct query *q)
{
	memset(q, 0, sizeof(*q));
	put_be16(q->udp.ports.source_be, p->from_port);
	put_be16(q->udp.ports.destination_be, p->to_port);
	put_be16(q->udp.length_be, sizeof(*q));
	put_be16(q->dns.id_be, DNS_ID_OF(tag));
	put_be16(q->dns.flags_be, DNS_RECURSION_DESIRED);
	put_be16(q->dns.n_questions_be, 1);
	memcpy(q->question, question, sizeof(q->question));
	return sizeof(*q);
}

static void write_echo(const struct packet *p, uint32_t tag, struct echo *e)
{
	e->icmp.type = ICMP_REQUEST_TYPE(!ip_is_v4(&p->to));
	put_be16(e->icmp.id_be, p->from_port);
	put_be16(e->icmp.sequence_be, p->number);
	put_be32(e->tag_be, tag);
	memcpy(e->payload, ICMP_PAYLOAD, sizeof(e->payload));
}

size_t packet_write(const struct probe_path *path, const struct packet *p, size_t size_bytes,
		    uint8_t *buf)
{
	const struct datagram d = {p->from, p->to, p->protocol, OWN_TRAFFIC_HOPS};
	const size_t head = IP_HEADER_BYTES(!ip_is_v4(&p->to));
	const uint32_t number = (uint32_t)p->probe * PROBE_PACKETS_MAX + p->number;
	const uint32_t tag = tag_of(path) | number << 8 | TAG_END | p->run % PACKET_RUNS * 2u;
	size_t n = MIN(MAX(size_bytes, (size_t)SMALL_BYTES), (size_t)UINT16_MAX) - head;
	void *payload = buf + head;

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
	memset(payload, 0, n);
	if (p->protocol == IPPROTO_TCP)
		n = write_later(p, tag, n, payload);
	else if (p->protocol == IPPROTO_UDP)
		n = write_query(p, tag, payload);
	else
		write_echo(p, tag, payload);
	return datagram_finish(&d, n, sum_offset(p->protocol), buf);
}

size_t packet_leave_sum(const struct packet *p, size_t n, uint8_t *buf)
{
	const bool v6 = !ip_is_v4(&p->to);
	/* The source and destination addresses are the last `addresses` bytes of the IP header. */
	const size_t head = IP_HEADER_BYTES(v6), addresses = v6 ? 32 : 8;
	uint32_t sum = (uint16_t)~icmp_checksum(buf + head - addresses, addresses);

	sum += (uint32_t)(n - head) + p->protocol;
	put_be16(buf + head + sum_offset(p->protocol), sum + (sum >> 16));
	return sum_offset(p->protocol);
}

/* ---- signs ---- */

/* A header field of up to four bytes. `at` is the offset from header_at of struct packet_sign. */
struct field {
	size_t at, n_bytes;
};

#define FIELD(type, name) \
	((struct field){offsetof(struct type, name), sizeof(((struct type *)0)->name)})
#define TCP(name) FIELD(tcp_header, name)
#define WORD(at)  ((struct field){at, 4})
#define ALL	  UINT32_MAX

/* Adds a condition to the sign: the bits `mask` of field `f` must equal `value`. Consecutive fields
 * in the same 32-bit word share one test. */
static void match(struct packet_sign *s, struct field f, uint32_t mask, uint32_t value)
{
	const uint8_t word_at = (uint8_t)(s->header_at + f.at / 4 * 4);
	const size_t shift = 8 * (4 - f.at % 4 - f.n_bytes);

	if (!s->n || s->tests[s->n - 1].at != word_at) {
		assert(s->n < PACKET_TESTS_MAX);
		s->tests[s->n++] = (struct packet_test){word_at};
	}
	mask &= ALL >> 8 * (4 - f.n_bytes);
	s->tests[s->n - 1].mask |= mask << shift;
	s->tests[s->n - 1].value |= (value & mask) << shift;
}

/* Returns the sign with the added condition of an IP header without options or extension headers.
 * Advances header_at to the IP payload. */
static struct packet_sign after_ip(struct packet_sign s, bool v6, uint8_t protocol)
{
	match(&s, (struct field){IP_PROTOCOL_AT(v6), 1}, ALL, protocol);
	if (v6)
		match(&s, FIELD(ip6_header, version_class), 0xf0, 6 << 4);
	else
		match(&s, FIELD(ip4_header, version_ihl), ALL, IP4_WITHOUT_OPTIONS);
	s.header_at += IP_HEADER_BYTES(v6);
	return s;
}

/* Adds a condition to the sign: the last four bytes of `ip` must be at the offset `at` in the
 * preceding IP header. */
static void match_address(struct packet_sign *s, bool v6, size_t at, const struct ip *ip)
{
	s->header_at -= IP_HEADER_BYTES(v6);
	match(s, WORD(at), ALL, IP_TAIL(ip));
	s->header_at += IP_HEADER_BYTES(v6);
}

static void match_plain_segment(struct packet_sign *s, uint8_t flags)
{
	match(s, TCP(data_offset), 0xf0, TCP_DATA_OFFSET(sizeof(struct tcp_header)));
	match(s, TCP(flags), TH_FIN | TH_SYN | TH_RST | TH_ACK, flags);
}

/* Completes a sign with the location of the packet's number. The number is the last byte of field
 * `f`. With `has_run`, the last byte is the run, and the number is the byte before. */
static void finish(struct packet_sign *s, enum packet_kind kind, struct field f, bool has_run)
{
	s->kind = kind;
	s->has_run = has_run;
	s->number_at = (uint8_t)(s->header_at + f.at + f.n_bytes - 1 - has_run);
	s->number_mask = UINT8_MAX;
}

/* Completes the sign of a reply that has no tag. The packet's number is then read from the low bits
 * of the reply's destination port. */
static void finish_untagged(struct packet_sign *s, enum packet_kind kind, bool v6,
			    const struct ip *sender)
{
	match_address(s, v6, IP_TAIL_AT(v6, destination), sender);
	finish(s, kind, FIELD(transport_ports, destination_be), false);
	s->number_mask = PROBE_PACKETS_MAX - 1;
}

/* Adds the signs of later TCP segments and their answers, and returns their number. A later segment
 * carries the lower 16 bits of its tag in the TCP window field. */
static size_t add_later(const struct probe_path *path, bool v6, struct packet_sign tcp,
			struct packet_sign *ret)
{
	const uint32_t tag = tag_of(path) | PROBE_LATER << 8 | TAG_END;
	struct packet_sign *request = ret, *answer = ret + 1, *reset = ret + 2, *reaction = ret + 3;

	*request = *answer = tcp;
	match_plain_segment(request, TH_ACK);
	match(request, TCP(window_be), TAG_LATER, tag);
	match(request, TCP(sequence_be), TAG_PATH & ~TAG_SPARE, tag);
	match(request, WORD(sizeof(struct tcp_header)), ALL, MARK);
	finish(request, PACKET_REQUEST, TCP(window_be), true);

	match(answer, TCP(ack_be), TAG_PATH | TAG_LATER | TAG_ACKED, tag + 1);
	match_plain_segment(answer, TH_ACK);
	finish(answer, PACKET_ANSWER, TCP(ack_be), true);
	if (tcp.wrapped)
		return 2;

	*reset = *reaction = tcp;
	match(reset, TCP(ports.destination_be), PROBE_PORT_MIN | LATER_BITS,
	      PROBE_PORT_MIN | PROBE_LATER);
	match_plain_segment(reset, TH_RST);
	finish_untagged(reset, PACKET_RESET, v6, &path->from);

	match(reaction, TCP(sequence_be), TAG_PATH | TAG_LATER | TAG_ACKED, tag + 1);
	match_plain_segment(reaction, TH_RST);
	finish(reaction, PACKET_REACTION, TCP(sequence_be), true);
	reaction->stops = true;
	return 4;
}

/* Adds the signs of the path's packets, and returns their number. `outer` describes the headers in
 * front of these packets, such as those of the overlay. */
static size_t add_signs(const struct probe_path *path, bool v6, struct packet_sign outer,
			bool only_first_probe, struct packet_sign *ret)
{
	static const uint8_t handshake[] = {[PACKET_REQUEST] = TH_SYN,
					    [PACKET_ANSWER] = TH_SYN | TH_ACK,
					    [PACKET_RESET] = TH_RST | TH_ACK,
					    [PACKET_REACTION] = TH_RST};
	const uint32_t tag = tag_of(path) | TAG_END;
	const uint32_t mask = TAG_PATH | TAG_FIXED | (only_first_probe ? TAG_PROBE : 0);
	const bool is_tcp = path->protocol == IPPROTO_TCP, is_udp = path->protocol == IPPROTO_UDP;
	struct packet_sign *s = ret;

	for (enum packet_kind kind = 0; is_tcp && kind < ARRAY_SIZE(handshake); kind++, s++) {
		const struct field tagged =
			handshake[kind] & TH_ACK ? TCP(ack_be) : TCP(sequence_be);

		*s = after_ip(outer, v6, IPPROTO_TCP);
		match(s, tagged, mask, tag);
		match(s, TCP(flags), TH_SYN | TH_RST | TH_ACK, handshake[kind]);
		finish(s, kind, tagged, true);
	}
	if (is_tcp && v6 == !ip_is_v4(&path->to))
		s += add_later(path, v6, after_ip(outer, v6, IPPROTO_TCP), s);
	for (int answer = 0; answer < 2; answer++, s++) {
		*s = after_ip(outer, v6, v6 ? IPPROTO_ICMPV6 : IPPROTO_ICMP);
		match(s, FIELD(echo, tag_be), mask, tag);
		match(s, FIELD(echo, icmp.type), ALL,
		      answer ? ICMP_ANSWER_TYPE(v6) : ICMP_REQUEST_TYPE(v6));
		finish(s, answer ? PACKET_ANSWER : PACKET_REQUEST, FIELD(echo, tag_be), true);
	}
	/* Servers other than DNS can answer anything, including a copy of the query. So match their
	 * answers by the ports alone. */
	if (is_udp && path->port != DNS_PORT) {
		*s = after_ip(outer, v6, IPPROTO_UDP);
		match(s, FIELD(transport_ports, source_be), ALL, path->port);
		match(s, FIELD(transport_ports, destination_be), PROBE_PORT_MIN, PROBE_PORT_MIN);
		finish_untagged(s++, PACKET_ANSWER, v6, &path->from);
	}
	/* Match DNS queries and answers. If the overlay cannot be decoded, a query is also sent to
	 * the overlay's port. */
	for (int answer = 0; answer < 2 && (is_udp || !path->wrap.bytes); answer++, s++) {
		*s = after_ip(outer, v6, IPPROTO_UDP);
		match(s, FIELD(query, dns.id_be), DNS_ID_OF(mask), DNS_ID_OF(tag));
		match(s, FIELD(query, dns.flags_be), DNS_RESPONSE, answer ? DNS_RESPONSE : 0);
		match(s, WORD(offsetof(struct query, question)), ALL, MARK);
		/* Match a query's UDP length as well. An nftables trace ends before the DNS name,
		 * and the overlay's header can look like the DNS id. */
		if (!answer)
			match(s, FIELD(query, udp.length_be), ALL, sizeof(struct query));
		finish(s, answer ? PACKET_ANSWER : PACKET_REQUEST, FIELD(query, dns.id_be), false);
	}
	return (size_t)(s - ret);
}

static const struct packet_sign any;

size_t packet_too_big_signs(const struct probe_path *path, struct packet_sign ret[PACKET_SIGNS_MAX])
{
	const bool v6 = !ip_is_v4(&path->to);
	struct packet_sign icmp = after_ip(any, v6, v6 ? IPPROTO_ICMPV6 : IPPROTO_ICMP);
	size_t n = 0;

	match(&icmp, FIELD(icmp_header, type), ALL, v6 ? ICMP6_PACKET_TOO_BIG : ICMP_DEST_UNREACH);
	match(&icmp, FIELD(icmp_header, code), ALL, v6 ? 0 : ICMP_FRAG_NEEDED);
	icmp.header_at += sizeof(struct icmp_header);
	for (size_t i = 0, n_all = add_signs(path, v6, icmp, false, ret); i < n_all; i++) {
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
	/* The mask matches "destination unreachable" and "time exceeded". In IPv6 the mask also
	 * matches "too big", whose type number lies between those two. */
	const uint32_t error_mask =
		v6 ? ~ICMP6_TIME_EXCEEDED : ~(ICMP_DEST_UNREACH ^ ICMP_TIME_EXCEEDED);
	struct packet_sign overlay = after_ip(any, v6, path->wrap.protocol);
	size_t n = add_signs(path, v6, any, false, ret);

	if (path->wrap.port)
		match(&overlay, FIELD(transport_ports, destination_be), ALL, path->wrap.port);
	overlay.wrapped = true;
	overlay.header_at = path->wrap.bytes;
	if (path->wrap.bytes && path->wrap.bytes < 128 && v6 == !ip_is_v4(&path->to))
		n += add_signs(path, v6, overlay, few, ret + n);
	if (few)
		return n;
	ret[n] = after_ip(any, v6, v6 ? IPPROTO_ICMPV6 : IPPROTO_ICMP);
	match(&ret[n], FIELD(icmp_header, type), error_mask, v6 ? 0 : ICMP_DEST_UNREACH);
	ret[n].kind = PACKET_ERROR;
	ret[n].number_mask = UINT8_MAX;
	return n + 1;
}

size_t packet_neighbour_signs(const struct probe_path *path,
			      struct packet_sign ret[PACKET_NEIGHBOUR_SIGNS])
{
	const size_t places[] = {IP_TAIL_AT(IPV6, source), IP_TAIL_AT(IPV6, destination),
				 sizeof(struct ip6_header) + offsetof(struct nd_header, target) +
					 IP6_TAIL};
	size_t n = 0;

	/* Each of the three address fields gets four signs: solicitation and advertisement, for
	 * each end of the path. */
	for (; n < PACKET_NEIGHBOUR_SIGNS && !ip_is_v4(&path->to); n++) {
		ret[n] = after_ip(any, IPV6, IPPROTO_ICMPV6);
		match(&ret[n], FIELD(icmp_header, type), ALL,
		      n & 1 ? ND_NEIGHBOR_ADVERT : ND_NEIGHBOR_SOLICIT);
		match_address(&ret[n], IPV6, places[n / 4], n & 2 ? &path->to : &path->from);
	}
	return n;
}

/* ---- reading ---- */

/* Returns whether the packet matches the sign. The test for MARK is skipped if the packet is too
 * short for it, because an nftables trace ends before the name in a query. */
static bool has_sign(const struct packet_sign *s, const uint8_t *bytes, size_t n)
{
	for (const struct packet_test *t = s->tests; t < s->tests + s->n; t++) {
		if (t->at + 4u > n ? t->value != MARK
				   : (get_be32(bytes + t->at) & t->mask) != t->value)
			return false;
	}
	return s->number_at < n;
}

/* Converts an ICMP error to the errno that the kernel reports: net/ipv4/icmp.c, net/ipv6/icmp.c. */
static int error_of(bool v6, uint8_t type, uint8_t code)
{
	if (v6 ? type == ICMP6_PACKET_TOO_BIG
	       : type == ICMP_DEST_UNREACH && code == ICMP_FRAG_NEEDED)
		return EMSGSIZE;
	if (type != (v6 ? ICMP6_DST_UNREACH : ICMP_DEST_UNREACH))
		return ELOOP; /* "time exceeded", for which the kernel has no errno of its own */
	if (v6 ? code == ICMP6_DST_UNREACH_NOPORT
	       : code == ICMP_PROT_UNREACH || code == ICMP_PORT_UNREACH)
		return ECONNREFUSED;
	if (v6 ? code == ICMP6_DST_UNREACH_ADMIN || code > ICMP6_DST_UNREACH_NOPORT
	       : code == ICMP_NET_ANO || code == ICMP_HOST_ANO || code == ICMP_PKT_FILTERED)
		return EACCES;
	return code ? EHOSTUNREACH : ENETUNREACH;
}

static void read_handshake(const struct tcp_syn *syn, size_t n, struct packet *ret)
{
	if (n < sizeof(syn->tcp) || !(syn->tcp.flags & TH_SYN))
		return;
	if (ret->kind == PACKET_ANSWER) {
		/* The probe's SYN has only the MSS option, so the SYN-ACK has no other options. */
		const bool has_mss = n >= sizeof(*syn) && syn->option_kind == TCPOPT_MAXSEG &&
				     syn->option_bytes == TCPOLEN_MAXSEG;

		ret->sequence = get_be32(syn->tcp.sequence_be);
		ret->mss_bytes = has_mss ? get_be16(syn->mss_be) : TCP_MSS_DEFAULT;
	}
	ret->kind = PACKET_HANDSHAKE;
}

static bool read_plain(const struct probe_path *path, const uint8_t *bytes, size_t n,
		       struct packet *ret)
{
	const bool v6 = n && IP_VERSION(bytes[0]) == 6;
	const size_t head = IP_HEADER_BYTES(v6), id_at = head + offsetof(struct query, dns.id_be);
	struct packet_sign signs[PACKET_SIGNS_MAX];
	const size_t n_signs = packet_signs(path, v6, false, signs);
	const struct query *q;
	struct datagram d;

	*ret = (struct packet){0};
	if (n < head + sizeof(q->udp.ports) || !datagram_read(bytes, n, &d, &(size_t){0}))
		return false;
	*ret = (struct packet){.from = d.from, .to = d.to, .protocol = d.protocol};
	q = (const void *)(bytes + head);
	if (d.protocol == IPPROTO_TCP || d.protocol == IPPROTO_UDP) {
		ret->from_port = get_be16(q->udp.ports.source_be);
		ret->to_port = get_be16(q->udp.ports.destination_be);
	}
	for (const struct packet_sign *s = signs; s < signs + n_signs; s++) {
		if (!has_sign(s, bytes, n))
			continue;
		ret->kind = s->kind;
		ret->wrapped = s->wrapped;
		ret->probe = (bytes[s->number_at] & s->number_mask) / PROBE_PACKETS_MAX;
		ret->number = bytes[s->number_at] % PROBE_PACKETS_MAX;
		ret->run = s->has_run ? bytes[s->number_at + 1] / 2 % PACKET_RUNS : PACKET_RUNS;
		if (s->kind == PACKET_ANSWER && !s->wrapped && s->number_at == id_at + 1)
			ret->dns_error = get_be16(q->dns.flags_be) & DNS_RCODE;
		if (packet_is_later(ret) && path->protocol == IPPROTO_TCP && s->header_at < n)
			read_handshake((const void *)(bytes + s->header_at), n - s->header_at, ret);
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
	const bool v6 = n && IP_VERSION(bytes[0]) == 6;
	const struct icmp_header *icmp;
	const size_t quote_at = IP_HEADER_BYTES(v6) + sizeof(*icmp);
	struct packet about;

	if (!read_plain(path, bytes, n, ret))
		return false;
	if (ret->kind != PACKET_ERROR)
		return true;
	icmp = (const void *)(bytes + IP_HEADER_BYTES(v6));
	if (n < quote_at || !read_plain(path, bytes + quote_at, n - quote_at, &about) ||
	    (about.kind != PACKET_REQUEST && !is_refused_answer(&about)))
		return false;
	ret->probe = about.probe;
	ret->number = about.number;
	ret->run = about.run;
	ret->wrapped = about.wrapped;
	if (about.kind == PACKET_ANSWER)
		ret->kind = PACKET_REACTION;
	else
		ret->error = error_of(v6, icmp->type, icmp->code);
	if (ret->error == EMSGSIZE)
		ret->mtu = get_be16(icmp->mtu_be);
	return true;
}
