/* SPDX-License-Identifier: Apache-2.0 */
/* That the kernel understands these messages is shown by tests/cni/portmap.sh. */
#include "wire/nl/ct.h"

#include <arpa/inet.h>
#include <errno.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/netfilter/nfnetlink_conntrack.h>
#include <linux/netlink.h>
#include <setjmp.h>
#include <stdarg.h>
#include <string.h>
#include <sys/socket.h>

#include <cmocka.h>

static struct nl_msg message(const struct nl_buf *b)
{
	struct nl_bytes rest = {b->bytes, b->len};
	struct nl_msg m;

	assert_true(nl_msg_next(&rest, &m));
	assert_int_equal(rest.n, 0);
	return m;
}

static struct nl_attr at(struct nl_bytes attrs, uint16_t type)
{
	struct nl_attr a;

	assert_true(nl_attr_find(attrs, type, &a));
	return a;
}

static void test_asks_for_one_port(void **state)
{
	uint8_t bytes[256];

	(void)state;
	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		struct nl_buf b = NL_BUF(bytes);
		struct nl_bytes attrs, proto, filter;
		struct nfgenmsg h;
		struct nl_attr a;
		struct nl_msg m;

		assert_true(nl_ct_get(&b, 5, v6, IPPROTO_UDP, 8053));
		m = message(&b);
		assert_int_equal(m.type, NFNL_SUBSYS_CTNETLINK << 8 | IPCTNL_MSG_CT_GET);
		assert_int_equal(m.flags, NLM_F_REQUEST | NLM_F_DUMP);
		assert_int_equal(m.seq, 5);
		assert_true(nl_header(&m, &h, sizeof(h), &attrs));
		assert_int_equal(h.nfgen_family, v6 ? AF_INET6 : AF_INET);
		proto = at(at(attrs, CTA_TUPLE_ORIG).value, CTA_TUPLE_PROTO).value;
		a = at(proto, CTA_PROTO_NUM);
		assert_int_equal(nl_get_u8(&a), IPPROTO_UDP);
		a = at(proto, CTA_PROTO_DST_PORT);
		assert_int_equal(nl_get_be16(&a), 8053);
		/* The kernel compares the protocol (bit 3) and the destination port (bit 5). */
		filter = at(attrs, CTA_FILTER).value;
		a = at(filter, CTA_FILTER_ORIG_FLAGS);
		assert_int_equal(nl_get_u32(&a), 0x28);
		a = at(filter, CTA_FILTER_REPLY_FLAGS);
		assert_int_equal(a.value.n, 4);
		assert_int_equal(nl_get_u32(&a), 0);
	}
}

/* How much of the kernel's message there is. */
enum part {
	PART_NOTHING,
	PART_TUPLE,
	PART_PROTO,
	PART_NUMBER,
	PART_PORT,
	PART_ZONE,
	PART__COUNT,
};

static struct nl_msg connection(struct nl_buf *b, uint8_t family, enum part parts)
{
	const struct nfgenmsg h = {.nfgen_family = family};
	size_t tuple, proto;

	nl_begin(b, NFNL_SUBSYS_CTNETLINK << 8 | IPCTNL_MSG_CT_NEW, 0, 1, &h, sizeof(h));
	if (parts >= PART_TUPLE) {
		tuple = nl_nest(b, CTA_TUPLE_ORIG);
		nl_put_u32(b, CTA_TUPLE_IP, 0);
		if (parts >= PART_PROTO) {
			proto = nl_nest(b, CTA_TUPLE_PROTO);
			if (parts >= PART_NUMBER)
				nl_put_u8(b, CTA_PROTO_NUM, IPPROTO_UDP);
			if (parts >= PART_PORT)
				nl_put_be16(b, CTA_PROTO_DST_PORT, 8053);
			nl_nest_end(b, proto);
		}
		nl_nest_end(b, tuple);
	}
	if (parts >= PART_ZONE)
		nl_put_be16(b, CTA_ZONE, 3);
	assert_true(nl_end(b));
	return message(b);
}

static void test_decodes(void **state)
{
	uint8_t bytes[256];

	(void)state;
	for (int part = 0; part < PART__COUNT; part++) {
		struct nl_buf b = NL_BUF(bytes);
		struct nl_msg m = connection(&b, part % 2 ? AF_INET6 : AF_INET, (enum part)part);
		struct nl_ct ct;

		assert_int_equal(nl_ct_decode(&m, &ct), part < PART_NUMBER ? -EBADMSG : 0);
		if (part < PART_NUMBER)
			continue;
		assert_int_equal(ct.proto, IPPROTO_UDP);
		assert_int_equal(ct.v6, part % 2);
		assert_int_equal(ct.port, part >= PART_PORT ? 8053 : 0);
		assert_int_equal(ct.has_zone, part >= PART_ZONE);
		assert_int_equal(ct.zone, part >= PART_ZONE ? htons(3) : 0);
	}
}

static void test_passes_over_others(void **state)
{
	uint8_t bytes[256];
	struct nl_buf b = NL_BUF(bytes);
	struct nl_msg m = connection(&b, AF_INET, PART_ZONE);
	struct nl_ct ct;

	(void)state;
	m.body.n = 3;
	assert_int_equal(nl_ct_decode(&m, &ct), -EBADMSG);
	m.type = NLMSG_DONE;
	assert_int_equal(nl_ct_decode(&m, &ct), NL_CT_OTHER);
	m.type = NFNL_SUBSYS_CTNETLINK << 8 | IPCTNL_MSG_CT_DELETE;
	assert_int_equal(nl_ct_decode(&m, &ct), NL_CT_OTHER);
}

/* A connection is deleted by the tuple and the zone that the kernel sent. */
static void test_deletes_what_it_read(void **state)
{
	uint8_t from[256], to[256];

	(void)state;
	for (int zone = 0; zone < 2; zone++) {
		struct nl_buf b = NL_BUF(from), del = NL_BUF(to);
		struct nl_msg m = connection(&b, AF_INET6, zone ? PART_ZONE : PART_PORT);
		struct nl_bytes attrs, tuple;
		struct nfgenmsg h;
		struct nl_attr a;
		struct nl_ct ct;

		assert_int_equal(nl_ct_decode(&m, &ct), 0);
		assert_true(nl_ct_del(&del, 6, &ct));
		m = message(&del);
		assert_int_equal(m.type, NFNL_SUBSYS_CTNETLINK << 8 | IPCTNL_MSG_CT_DELETE);
		assert_int_equal(m.flags, NLM_F_REQUEST);
		assert_int_equal(m.seq, 6);
		assert_true(nl_header(&m, &h, sizeof(h), &attrs));
		assert_int_equal(h.nfgen_family, AF_INET6);
		tuple = at(attrs, CTA_TUPLE_ORIG).value;
		assert_int_equal(tuple.n, ct.tuple.n);
		assert_memory_equal(tuple.p, ct.tuple.p, tuple.n);
		assert_int_equal(nl_attr_find(attrs, CTA_ZONE, &a), zone);
		assert_int_equal(zone ? nl_get_be16(&a) : 3, 3);
	}
}

static void test_too_small(void **state)
{
	uint8_t bytes[256];
	struct nl_buf b = NL_BUF(bytes);
	struct nl_msg m = connection(&b, AF_INET, PART_ZONE);
	uint8_t small[40];
	struct nl_ct ct;

	(void)state;
	assert_int_equal(nl_ct_decode(&m, &ct), 0);
	b = NL_BUF(small);
	assert_false(nl_ct_get(&b, 1, false, IPPROTO_UDP, 53));
	assert_false(nl_ct_del(&b, 1, &ct));
	assert_int_equal(b.len, 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_asks_for_one_port),
		cmocka_unit_test(test_decodes),
		cmocka_unit_test(test_passes_over_others),
		cmocka_unit_test(test_deletes_what_it_read),
		cmocka_unit_test(test_too_small),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
