/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/ptr_query.h"

#include <string.h>

#include "base/text.h"

#define HEADER_BYTES	  12
#define RESPONSE	  0x80
#define RECURSION_DESIRED 0x01
#define TYPE_PTR	  12
#define CLASS_IN	  1

static void add_label(struct text *name, const char *label)
{
	text_add(name, "%c%s", (int)strlen(label), label);
}

size_t ptr_query_write(const struct ip *ip, uint16_t id, uint8_t buf[PTR_QUERY_BYTES])
{
	const uint8_t header[HEADER_BYTES] = {id >> 8, id & 0xff, RECURSION_DESIRED, [5] = 1};
	static const uint8_t end[] = {0, 0, TYPE_PTR, 0, CLASS_IN}; /* after the root label */
	struct text name = {.buf = (char *)buf + HEADER_BYTES,
			    .size_bytes = PTR_QUERY_BYTES - HEADER_BYTES};
	size_t n;
	const uint8_t *bytes = ip_bytes(ip, &n);
	char decimal[4];

	memcpy(buf, header, sizeof(header));
	while (n--) {
		if (ip_is_v4(ip)) {
			text_add(&TEXT(decimal), "%u", bytes[n]);
			add_label(&name, decimal);
		} else {
			text_add(&name, "\1%x\1%x", bytes[n] % 16u, bytes[n] / 16u);
		}
	}
	add_label(&name, ip_is_v4(ip) ? "in-addr" : "ip6");
	add_label(&name, "arpa");
	memcpy(name.buf + name.len, end, sizeof(end));
	return HEADER_BYTES + name.len + sizeof(end);
}

bool ptr_query_is_answer(const uint8_t *message, size_t n, uint16_t id)
{
	return n >= HEADER_BYTES && (message[0] << 8 | message[1]) == id && (message[2] & RESPONSE);
}
