/* SPDX-License-Identifier: Apache-2.0 */
/* That the kernel understands these messages is shown by tests/cni/portmap.sh. */
#include "wire/nft/hostport.h"

#include <linux/netfilter.h>
#include <linux/netfilter/nf_tables.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/netlink.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

static struct ip ip(const char *text)
{
	struct ip i;

	assert_true(ip_parse(text, &i));
	return i;
}

/* One element of each set, in both families. */
static struct hostport example(enum hostport_set set, bool v6)
{
	const struct ip at = ip(v6 ? "fd00::1" : "192.0.2.1");
	const struct ip pod = ip(v6 ? "fd00:1::2" : "10.1.0.2");

	switch (set) {
	case HOSTPORT_ANY:
		return (struct hostport){set, {{0}}, pod, IPPROTO_UDP, 8053, 53, "net c1 eth0"};
	case HOSTPORT_AT:
		return (struct hostport){set, at, pod, IPPROTO_TCP, 65535, 1, "net c1 eth0"};
	case HOSTPORT_HAIRPIN:
		return (struct hostport){.set = set, .at = at, .pod = pod, .owner = "net c1 eth0"};
	case HOSTPORT_MASQUERADE:
		return (struct hostport){.set = set, .pod = pod, .owner = "net c1 eth0"};
	case HOSTPORT_SERVICE:
		return (struct hostport){.set = set, .at = at, .owner = ""};
	case HOSTPORT__COUNT:
		break;
	}
	fail();
	return (struct hostport){.owner = ""};
}

/* The request's elements, after a look at its header and names. */
static struct nl_bytes elements(const struct nl_msg *m, unsigned type, bool v6, const char *set)
{
	struct nl_bytes attrs;
	struct nfgenmsg h;
	struct nl_attr a;

	assert_int_equal(m->type, NFNL_SUBSYS_NFTABLES << 8 | type);
	assert_true(nl_header(m, &h, sizeof(h), &attrs));
	assert_int_equal(h.nfgen_family, v6 ? NFPROTO_IPV6 : NFPROTO_IPV4);
	assert_true(nl_attr_find(attrs, NFTA_SET_ELEM_LIST_TABLE, &a));
	assert_string_equal((const char *)a.value.p, "loden_hostports");
	assert_true(nl_attr_find(attrs, NFTA_SET_ELEM_LIST_SET, &a));
	assert_string_equal((const char *)a.value.p, set);
	a.value = (struct nl_bytes){.n = 0};
	nl_attr_find(attrs, NFTA_SET_ELEM_LIST_ELEMENTS, &a);
	return a.value;
}

static void test_reads_what_it_wrote(void **state)
{
	uint8_t bytes[4096];

	(void)state;
	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		struct hostport new[HOSTPORT__COUNT], have;
		const struct nft_hostport_change c = {.table = NFT_HOSTPORT_TABLE,
						      .v6 = v6,
						      .new = new,
						      .n_new = HOSTPORT__COUNT};
		struct nl_buf b = NL_BUF(bytes);
		char owner[HOSTPORT_OWNER_SIZE];
		struct nl_bytes rest, list;
		struct nl_msg m;

		for (int set = 0; set < HOSTPORT__COUNT; set++)
			new[set] = example((enum hostport_set)set, v6);
		assert_true(nft_hostport_put(&b, 5, &c));
		rest = (struct nl_bytes){b.bytes, b.len};
		assert_true(nl_msg_next(&rest, &m));
		assert_int_equal(m.type, NFNL_MSG_BATCH_BEGIN);
		for (int set = 0; set < HOSTPORT__COUNT; set++) {
			assert_true(nl_msg_next(&rest, &m));
			assert_int_equal(m.seq, 5);
			assert_int_equal(m.flags & ~NLM_F_ACK, NLM_F_REQUEST | NLM_F_CREATE);
			list = elements(&m, NFT_MSG_NEWSETELEM, v6, hostport_set_names[set]);
			assert_true(nft_hostport_next(&list, new[set].set, v6, &have, owner));
			assert_true(hostport_eq(&have, &new[set]));
			assert_false(nft_hostport_next(&list, new[set].set, v6, &have, owner));
		}
		assert_true(nl_msg_next(&rest, &m));
		assert_int_equal(m.type, NFNL_MSG_BATCH_END);
		assert_int_equal(rest.n, 0);
	}
}

/* The bytes of a key or of its data, as hexadecimal digits. */
static void show(struct nl_bytes element, uint16_t type, char *ret)
{
	struct nl_attr a = {.value = {.n = 0}};

	if (nl_attr_find(element, type, &a))
		assert_true(nl_attr_find(a.value, NFTA_DATA_VALUE, &a));
	*ret = '\0';
	for (size_t i = 0; i < a.value.n; i++)
		sprintf(ret + 2 * i, "%02x", a.value.p[i]);
}

/* Each field of a key begins at a multiple of four bytes. A deletion has only the key. */
static void test_keys(void **state)
{
	static const struct {
		const char *key, *data;
	} want[HOSTPORT__COUNT] = {
		[HOSTPORT_ANY] = {"11000000"
				  "1f750000",
				  "0a010002"
				  "00350000"},
		[HOSTPORT_AT] = {"c0000201"
				 "06000000"
				 "ffff0000",
				 "0a010002"
				 "00010000"},
		[HOSTPORT_HAIRPIN] = {"c0000201"
				      "0a010002",
				      ""},
		[HOSTPORT_MASQUERADE] = {"0a010002", ""},
		[HOSTPORT_SERVICE] = {"c0000201", ""},
	};

	(void)state;
	for (int set = 0; set < HOSTPORT__COUNT; set++) {
		const struct hostport p = example((enum hostport_set)set, false);
		const struct nft_hostport_change c = {.table = NFT_HOSTPORT_TABLE,
						      .gone = &p,
						      .new = &p,
						      .n_gone = 1,
						      .n_new = 1};
		uint8_t bytes[1024];
		struct nl_buf b = NL_BUF(bytes);
		struct nl_bytes rest, list;
		struct nl_attr element, a;
		struct nl_msg m;
		char text[100];

		assert_true(nft_hostport_put(&b, 5, &c));
		rest = (struct nl_bytes){b.bytes, b.len};
		assert_true(nl_msg_next(&rest, &m) && nl_msg_next(&rest, &m));
		list = elements(&m, NFT_MSG_DELSETELEM, false, hostport_set_names[set]);
		assert_int_equal(m.flags, NLM_F_REQUEST | NLM_F_ACK);
		assert_true(nl_attr_next(&list, &element));
		show(element.value, NFTA_SET_ELEM_KEY, text);
		assert_string_equal(text, want[set].key);
		assert_false(nl_attr_find(element.value, NFTA_SET_ELEM_DATA, &a));
		assert_false(nl_attr_find(element.value, NFTA_SET_ELEM_USERDATA, &a));

		assert_true(nl_msg_next(&rest, &m));
		list = elements(&m, NFT_MSG_NEWSETELEM, false, hostport_set_names[set]);
		assert_true(nl_attr_next(&list, &element));
		show(element.value, NFTA_SET_ELEM_KEY, text);
		assert_string_equal(text, want[set].key);
		show(element.value, NFTA_SET_ELEM_DATA, text);
		assert_string_equal(text, want[set].data);
	}
}

/* An attribute has at most 64 KiB, so many elements take several requests. */
static void test_many(void **state)
{
	enum {
		N = 600
	};

	char owner[HOSTPORT_OWNER_SIZE], read[HOSTPORT_OWNER_SIZE];
	struct hostport *new = calloc(N, sizeof(*new)), have;
	const struct nft_hostport_change c = {
		.table = NFT_HOSTPORT_TABLE, .v6 = true, .new = new, .n_new = N};
	struct nl_buf b = {.size_bytes = nft_hostport_bytes(&c)};
	struct nl_bytes rest, list;
	size_t n = 0, requests = 0;
	struct nl_msg m;

	(void)state;
	assert_non_null(new);
	memset(owner, 'x', sizeof(owner) - 1);
	owner[sizeof(owner) - 1] = '\0';
	for (size_t i = 0; i < N; i++) {
		new[i] = example(HOSTPORT_AT, true);
		new[i].port = (uint16_t)(i + 1);
		new[i].owner = owner;
	}
	b.bytes = malloc(b.size_bytes);
	assert_non_null(b.bytes);
	assert_true(nft_hostport_put(&b, 5, &c));
	rest = (struct nl_bytes){b.bytes, b.len};
	assert_true(nl_msg_next(&rest, &m));
	for (; nl_msg_next(&rest, &m) && m.type != NFNL_MSG_BATCH_END; requests++) {
		list = elements(&m, NFT_MSG_NEWSETELEM, true, "ports_at");
		for (; nft_hostport_next(&list, HOSTPORT_AT, true, &have, read); n++)
			assert_true(hostport_eq(&have, &new[n]));
		assert_int_equal(list.n, 0);
	}
	assert_int_equal(n, N);
	assert_int_equal(requests, 3);
	free(b.bytes);
	free(new);
}

/* The longest batch: all conditions, each as long as possible. */
static void test_room(void **state)
{
	struct hostport_conditions conditions = {.n = HOSTPORT_CONDITIONS_MAX};
	const struct nft_hostport_change c = {
		.table = "loden_hostports_12345678",
		.v6 = true,
		.with_table = true,
		.conditions = &conditions,
	};
	struct nl_buf b = {.size_bytes = nft_hostport_bytes(&c)};

	(void)state;
	for (size_t i = 0; i < conditions.n; i++)
		assert_true(cidr_parse("fd00::/8", &conditions.v[i].cidr));
	b.bytes = malloc(b.size_bytes);
	assert_non_null(b.bytes);
	assert_true(nft_hostport_put(&b, 5, &c));
	b.size_bytes = b.len - 1;
	b.len = 0;
	assert_false(nft_hostport_put(&b, 5, &c));
	assert_int_equal(b.len, 0);
	free(b.bytes);
}

static void put_data(struct nl_buf *b, uint16_t type, size_t n)
{
	static const uint8_t zero[32];
	size_t nest = nl_nest(b, type);

	nl_put(b, NFTA_DATA_VALUE, zero, n);
	nl_nest_end(b, nest);
}

/* Elements with too short a key, without data or without a value are passed over. */
static void test_damaged(void **state)
{
	/* Bytes of the key and of the data; 0 = the attribute is absent. */
	static const struct {
		enum hostport_set set;
		size_t key, data;
		bool v6, want;
	} rows[] = {
		{HOSTPORT_AT, 12, 8, false, true},	   {HOSTPORT_AT, 11, 8, false, false},
		{HOSTPORT_AT, 4, 8, false, false},	   {HOSTPORT_AT, 3, 8, false, false},
		{HOSTPORT_AT, 0, 8, false, false},	   {HOSTPORT_AT, 12, 7, false, false},
		{HOSTPORT_AT, 12, 0, false, false},	   {HOSTPORT_AT, 12, 8, true, false},
		{HOSTPORT_HAIRPIN, 8, 0, false, true},	   {HOSTPORT_HAIRPIN, 7, 0, false, false},
		{HOSTPORT_HAIRPIN, 32, 0, true, true},	   {HOSTPORT_HAIRPIN, 31, 0, true, false},
		{HOSTPORT_MASQUERADE, 3, 0, false, false}, {HOSTPORT_SERVICE, 15, 0, true, false},
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		char owner[HOSTPORT_OWNER_SIZE] = "x";
		uint8_t bytes[256];
		struct nl_buf b = NL_BUF(bytes);
		struct nl_bytes list;
		struct hostport p;
		size_t nest = nl_nest(&b, NFTA_LIST_ELEM);

		nl_put_u32(&b, NFTA_SET_ELEM_FLAGS, 0);
		if (rows[i].key)
			put_data(&b, NFTA_SET_ELEM_KEY, rows[i].key);
		if (rows[i].data)
			put_data(&b, NFTA_SET_ELEM_DATA, rows[i].data);
		nl_nest_end(&b, nest);
		list = (struct nl_bytes){b.bytes, b.len};
		assert_int_equal(nft_hostport_next(&list, rows[i].set, rows[i].v6, &p, owner),
				 rows[i].want);
		assert_string_equal(owner, "");
		/* The list is cut off. */
		list = (struct nl_bytes){b.bytes, b.len - 4};
		assert_false(nft_hostport_next(&list, rows[i].set, rows[i].v6, &p, owner));
	}
}

static void test_asks_for_a_set(void **state)
{
	uint8_t bytes[128];
	struct nl_buf b = NL_BUF(bytes);
	struct nl_bytes rest;
	struct nl_msg m;

	(void)state;
	assert_true(nft_hostport_get(&b, 5, NFT_HOSTPORT_TABLE, true, HOSTPORT_MASQUERADE));
	rest = (struct nl_bytes){b.bytes, b.len};
	assert_true(nl_msg_next(&rest, &m));
	assert_int_equal(m.flags, NLM_F_REQUEST | NLM_F_DUMP);
	assert_int_equal(elements(&m, NFT_MSG_GETSETELEM, true, "masqueraded").n, 0);
	b = (struct nl_buf){.bytes = bytes, .size_bytes = 40};
	assert_false(nft_hostport_get(&b, 5, NFT_HOSTPORT_TABLE, true, HOSTPORT_MASQUERADE));
	assert_int_equal(b.len, 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_reads_what_it_wrote),
		cmocka_unit_test(test_keys),
		cmocka_unit_test(test_many),
		cmocka_unit_test(test_room),
		cmocka_unit_test(test_damaged),
		cmocka_unit_test(test_asks_for_a_set),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
