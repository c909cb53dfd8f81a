/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/dns_query.h"

#include <netinet/in.h>
#include <string.h>

#include "base/text.h"
#include "wire/datagram.h"

#define HEADER_BYTES	  12
#define ANCOUNT_AT	  6
#define RESPONSE	  0x80
#define RECURSION_DESIRED 0x01
#define RCODE_MASK	  0x0f
#define NXDOMAIN	  3
#define TYPE_A		  1
#define TYPE_PTR	  12
#define CLASS_IN	  1
#define UDP_BYTES	  8
#define UDP_SUM_AT	  6

static void add_labels(struct text *name, const char *dotted)
{
	for (int n; (n = (int)strcspn(dotted, ".")); dotted += n + (dotted[n] == '.'))
		text_add(name, "%c%.*s", n, n, dotted);
}

static void add_reverse_name(struct text *name, const struct ip *ip)
{
	size_t n;
	const uint8_t *bytes = ip_bytes(ip, &n);
	char decimal[4];

	while (n--) {
		if (ip_is_v4(ip)) {
			text_add(&TEXT(decimal), "%u", bytes[n]);
			add_labels(name, decimal);
		} else {
			text_add(name, "\1%x\1%x", bytes[n] % 16u, bytes[n] / 16u);
		}
	}
	add_labels(name, ip_is_v4(ip) ? "in-addr.arpa" : "ip6.arpa");
}

size_t dns_query_write(const struct service_probe *p, uint8_t buf[DNS_QUERY_BYTES])
{
	const bool is_reverse = p->question == SERVICE_QUESTION_REVERSE;
	const uint16_t id = (uint16_t)p->number;
	const uint8_t header[HEADER_BYTES] = {id >> 8, id & 0xff, RECURSION_DESIRED, [5] = 1};
	const uint8_t end[] = {0 /* the root label */, 0, is_reverse ? TYPE_PTR : TYPE_A, 0,
			       CLASS_IN};
	struct text name = {.buf = (char *)buf + HEADER_BYTES,
			    .size_bytes = DNS_QUERY_BYTES - HEADER_BYTES};

	memcpy(buf, header, sizeof(header));
	if (is_reverse)
		add_reverse_name(&name, &p->to);
	else if (p->question == SERVICE_QUESTION_OUTSIDE)
		add_labels(&name, SERVICE_DNS_OUTSIDE);
	else
		add_labels(&name, "kubernetes.default.svc.cluster.local");
	memcpy(name.buf + name.len, end, sizeof(end));
	return HEADER_BYTES + name.len + sizeof(end);
}

size_t dns_query_write_packet(const struct service_probe *p, uint8_t buf[DNS_QUERY_PACKET_BYTES])
{
	const struct datagram d = {
		.from = p->from, .to = p->to, .protocol = IPPROTO_UDP, .hops = p->hops};
	uint8_t *udp = buf + DATAGRAM_HEADER_BYTES(!ip_is_v4(&p->to));
	const size_t n = UDP_BYTES + dns_query_write(p, udp + UDP_BYTES);
	const uint16_t header[] = {htons(p->from_port), htons(p->to_port), htons((uint16_t)n), 0};

	memcpy(udp, header, sizeof(header));
	return datagram_finish(&d, n, UDP_SUM_AT, buf);
}

enum service_reply dns_query_read_reply(const uint8_t *message, size_t n, uint16_t id)
{
	if (n < HEADER_BYTES || (message[0] << 8 | message[1]) != id || !(message[2] & RESPONSE))
		return SERVICE_REPLY_NONE;
	if ((message[3] & RCODE_MASK) == NXDOMAIN)
		return SERVICE_REPLY_NO_NAME;
	if (message[3] & RCODE_MASK)
		return SERVICE_REPLY_ERROR;
	return message[ANCOUNT_AT] | message[ANCOUNT_AT + 1] ? SERVICE_REPLY_ARRIVED
							     : SERVICE_REPLY_NO_NAME;
}
