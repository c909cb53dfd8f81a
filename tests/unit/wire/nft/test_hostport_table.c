/* SPDX-License-Identifier: Apache-2.0 */
/* That the kernel understands these messages is shown by tests/cni/portmap.sh. */
#include <linux/netfilter.h>
#include <linux/netfilter/nf_tables.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/netlink.h>
#include <setjmp.h>
#include <stdarg.h>
#include <string.h>

#include <cmocka.h>

#include "base/text.h"
#include "wire/nft/hostport.h"

/* ---- messages as text ---- */

static struct nl_attr at(struct nl_bytes attrs, uint16_t type)
{
	struct nl_attr a;

	assert_true(nl_attr_find(attrs, type, &a));
	return a;
}

static uint32_t number(struct nl_bytes attrs, uint16_t type)
{
	const struct nl_attr a = at(attrs, type);

	assert_int_equal(a.value.n, 4);
	return nl_get_be32(&a);
}

static const char *name(struct nl_bytes attrs, uint16_t type)
{
	return (const char *)at(attrs, type).value.p;
}

/* The names of an expression's attributes: the first has type 1. Those in capitals are data, "set"
 * is a name, all others are numbers. */
static const struct expression {
	const char *name, *attrs[5];
} expressions[] = {
	{"payload", {"to", "base", "offset", "len"}},
	{"meta", {"to", "key"}},
	{"fib", {"to", "result", "flags"}},
	{"ct", {"to", "key"}},
	{"cmp", {"reg", "not", "DATA"}},
	{"range", {"reg", "not", "FROM", "TO"}},
	{"bitwise", {"reg", "to", "len", "MASK", "XOR"}},
	{"lookup", {"set", "reg", "to", "id", "not"}},
	{"nat", {"type", "family", "addr", "addr-max", "port"}},
	{"immediate", {"to", "VERDICT"}},
	{"masq", {NULL}},
};

static void show_data(struct nl_bytes data, struct text *t)
{
	struct nl_attr a;

	if (nl_attr_find(data, NFTA_DATA_VERDICT, &a)) {
		text_add(t, "%d", (int)number(a.value, NFTA_VERDICT_CODE));
		if (nl_attr_find(a.value, NFTA_VERDICT_CHAIN, &a))
			text_add(t, ":%s", (const char *)a.value.p);
		return;
	}
	a = at(data, NFTA_DATA_VALUE);
	for (size_t i = 0; i < a.value.n; i++)
		text_add(t, "%02x", a.value.p[i]);
}

/* "cmp reg=1 not=0 DATA=7f000000" */
static void show_expression(struct nl_bytes element, struct text *t)
{
	const char *kind = name(element, NFTA_EXPR_NAME);
	struct nl_bytes data = at(element, NFTA_EXPR_DATA).value;
	const struct expression *e = expressions;
	struct nl_attr a;

	while (strcmp(e->name, kind) != 0)
		assert_true(++e < expressions + ARRAY_SIZE(expressions));
	text_add(t, "%s", kind);
	while (nl_attr_next(&data, &a)) {
		const char *attr;

		assert_in_range(a.type, 1, ARRAY_SIZE(e->attrs));
		attr = e->attrs[a.type - 1];
		assert_non_null(attr);
		text_add(t, " %s=", attr);
		if (*attr <= 'Z')
			show_data(a.value, t);
		else if (strcmp(attr, "set") == 0)
			text_add(t, "%s", (const char *)a.value.p);
		else
			text_add(t, "%u", nl_get_be32(&a));
	}
	text_add(t, "\n");
}

static void show_set(struct nl_bytes attrs, struct text *t)
{
	struct nl_attr a;

	text_add(t, "set %s %u: %x/%u", name(attrs, NFTA_SET_NAME), number(attrs, NFTA_SET_ID),
		 number(attrs, NFTA_SET_KEY_TYPE), number(attrs, NFTA_SET_KEY_LEN));
	if (nl_attr_find(attrs, NFTA_SET_FLAGS, &a)) {
		assert_int_equal(nl_get_be32(&a), NFT_SET_MAP);
		text_add(t, " to %x/%u", number(attrs, NFTA_SET_DATA_TYPE),
			 number(attrs, NFTA_SET_DATA_LEN));
	}
	text_add(t, "\n");
}

static void show_chain(struct nl_bytes attrs, struct text *t)
{
	struct nl_attr hook;

	text_add(t, "chain %s", name(attrs, NFTA_CHAIN_NAME));
	if (nl_attr_find(attrs, NFTA_CHAIN_HOOK, &hook))
		text_add(t, ": %s %u %d", name(attrs, NFTA_CHAIN_TYPE),
			 number(hook.value, NFTA_HOOK_HOOKNUM),
			 (int)number(hook.value, NFTA_HOOK_PRIORITY));
	text_add(t, "\n");
}

static void show_request(const struct nl_msg *m, const char *table, bool v6, struct text *t)
{
	struct nl_bytes attrs;
	struct nfgenmsg h;
	struct nl_attr a;

	assert_true(nl_header(m, &h, sizeof(h), &attrs));
	assert_int_equal(h.nfgen_family, v6 ? NFPROTO_IPV6 : NFPROTO_IPV4);
	assert_string_equal(name(attrs, 1), table); /* in all these requests */
	switch (NFNL_MSG_TYPE(m->type)) {
	case NFT_MSG_NEWTABLE:
		text_add(t, "table\n");
		break;
	case NFT_MSG_NEWSET:
		show_set(attrs, t);
		break;
	case NFT_MSG_NEWCHAIN:
		show_chain(attrs, t);
		break;
	case NFT_MSG_DELRULE:
		assert_false(nl_attr_find(attrs, NFTA_RULE_HANDLE, &a));
		text_add(t, "flush %s\n", name(attrs, NFTA_RULE_CHAIN));
		break;
	case NFT_MSG_NEWRULE:
		assert_int_equal(m->flags, NLM_F_REQUEST | NLM_F_CREATE | NLM_F_APPEND);
		text_add(t, "rule of %s\n", name(attrs, NFTA_RULE_CHAIN));
		attrs = at(attrs, NFTA_RULE_EXPRESSIONS).value;
		while (nl_attr_next(&attrs, &a))
			show_expression(a.value, t);
		break;
	default:
		fail();
	}
}

/* All that a batch makes. */
static void show(const struct hostport_conditions *conditions, bool v6, struct text *t)
{
	const struct nft_hostport_change c = {
		.table = "loden_hostports_1",
		.v6 = v6,
		.with_table = true,
		.conditions = conditions,
	};
	uint8_t bytes[16384];
	struct nl_buf b = NL_BUF(bytes);
	struct nl_bytes rest;
	struct nl_msg m;

	assert_true(nft_hostport_put(&b, 5, &c));
	rest = (struct nl_bytes){b.bytes, b.len};
	assert_true(nl_msg_next(&rest, &m));
	assert_int_equal(m.type, NFNL_MSG_BATCH_BEGIN);
	while (nl_msg_next(&rest, &m) && m.type != NFNL_MSG_BATCH_END)
		show_request(&m, c.table, v6, t);
	assert_int_equal(m.type, NFNL_MSG_BATCH_END);
	assert_int_equal(rest.n, 0);
	assert_false(t->cut);
}

/* ---- tests ---- */

/* Types of keys are six bits for each field: 7 and 8 are addresses, 12 a protocol, 13 a port. Data
 * is in network order, except the 2 for local addresses. Registers 8 to 11 are the parts of
 * register 1. */
static void test_ipv4(void **state)
{
	static const char want[] = "table\n"
				   "set ports 1: 30d/8 to 1cd/8\n"
				   "set ports_at 2: 730d/12 to 1cd/8\n"
				   "set hairpin 3: 1c7/8\n"
				   "set masqueraded 4: 7/4\n"
				   "set services 5: 7/4\n"
				   "chain hostports\n"
				   "flush hostports\n"
				   "rule of hostports\n"
				   "payload to=1 base=1 offset=16 len=4\n"
				   "meta key=16 to=9\n"
				   "payload to=10 base=2 offset=2 len=2\n"
				   "lookup set=ports_at reg=1 to=1\n"
				   "nat type=1 family=2 addr=1 port=9\n"
				   "rule of hostports\n"
				   "meta key=16 to=1\n"
				   "payload to=9 base=2 offset=2 len=2\n"
				   "lookup set=ports reg=1 to=1\n"
				   "nat type=1 family=2 addr=1 port=9\n"
				   "chain prerouting: nat 0 -99\n"
				   "flush prerouting\n"
				   "rule of prerouting\n"
				   "fib to=1 result=3 flags=2\n"
				   "cmp reg=1 not=0 DATA=02000000\n"
				   "payload to=1 base=1 offset=16 len=4\n"
				   "lookup set=services reg=1 not=1\n"
				   "immediate to=0 VERDICT=-3:hostports\n"
				   "chain output: nat 3 -99\n"
				   "flush output\n"
				   "rule of output\n"
				   "fib to=1 result=3 flags=2\n"
				   "cmp reg=1 not=0 DATA=02000000\n"
				   "payload to=1 base=1 offset=16 len=4\n"
				   "lookup set=services reg=1 not=1\n"
				   "immediate to=0 VERDICT=-3:hostports\n"
				   "chain postrouting: nat 4 99\n"
				   "flush postrouting\n"
				   "rule of postrouting\n"
				   "ct to=1 key=2\n"
				   "bitwise reg=1 to=1 len=4 MASK=20000000 XOR=00000000\n"
				   "cmp reg=1 not=1 DATA=00000000\n"
				   "payload to=1 base=1 offset=12 len=4\n"
				   "payload to=9 base=1 offset=16 len=4\n"
				   "lookup set=hairpin reg=1\n"
				   "masq\n"
				   "rule of postrouting\n"
				   "ct to=1 key=2\n"
				   "bitwise reg=1 to=1 len=4 MASK=20000000 XOR=00000000\n"
				   "cmp reg=1 not=1 DATA=00000000\n"
				   "payload to=1 base=1 offset=16 len=4\n"
				   "lookup set=masqueraded reg=1\n"
				   "masq\n"
				   "chain loopback: filter 0 -300\n"
				   "flush loopback\n"
				   "rule of loopback\n"
				   "meta key=6 to=1\n"
				   "cmp reg=1 not=1 DATA=6c6f0000000000000000000000000000\n"
				   "payload to=1 base=1 offset=16 len=4\n"
				   "bitwise reg=1 to=1 len=4 MASK=ff000000 XOR=00000000\n"
				   "cmp reg=1 not=0 DATA=7f000000\n"
				   "immediate to=0 VERDICT=0\n";
	char buf[4096] = "";

	(void)state;
	show(&(struct hostport_conditions){.n = 0}, false, &TEXT(buf));
	assert_string_equal(buf, want);
}

/* An address fills four registers, and there is no chain for the loopback network. */
static void test_ipv6(void **state)
{
	static const char *const want[] = {
		"set ports 1: 30d/8 to 20d/20\n"
		"set ports_at 2: 830d/24 to 20d/20\n"
		"set hairpin 3: 208/32\n"
		"set masqueraded 4: 8/16\n"
		"set services 5: 8/16\n",
		"payload to=1 base=1 offset=24 len=16\n"
		"meta key=16 to=12\n"
		"payload to=13 base=2 offset=2 len=2\n"
		"lookup set=ports_at reg=1 to=1\n"
		"nat type=1 family=10 addr=1 port=12\n",
		"rule of output\n"
		"fib to=1 result=3 flags=2\n"
		"cmp reg=1 not=0 DATA=02000000\n"
		"payload to=1 base=1 offset=24 len=16\n"
		"lookup set=services reg=1 not=1\n"
		"immediate to=0 VERDICT=-3:hostports\n",
		"payload to=1 base=1 offset=8 len=16\n"
		"payload to=12 base=1 offset=24 len=16\n"
		"lookup set=hairpin reg=1\n"
		"masq\n",
	};
	char buf[4096] = "";

	(void)state;
	show(&(struct hostport_conditions){.n = 0}, true, &TEXT(buf));
	for (size_t i = 0; i < ARRAY_SIZE(want); i++)
		assert_non_null(strstr(buf, want[i]));
	assert_null(strstr(buf, "loopback"));
}

/* A table is complete if it has as many rules as we give it. */
static void test_number_of_rules(void **state)
{
	(void)state;
	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		char buf[4096] = "";
		unsigned n = 0;

		show(&(struct hostport_conditions){.n = 0}, v6, &TEXT(buf));
		for (const char *p = buf; (p = strstr(p, "rule of ")); p++)
			n++;
		assert_int_equal(nft_hostport_table_rules(v6), n);
	}
}

/* Each condition comes first in the rules that lead to the host ports. */
static void test_conditions(void **state)
{
	static const struct {
		struct hostport_condition c;
		const char *net, *want;
	} rows[] = {
		{{.field = HOSTPORT_SADDR},
		 "192.0.2.1/32",
		 "payload to=1 base=1 offset=12 len=4\ncmp reg=1 not=0 DATA=c0000201\n"},
		{{.field = HOSTPORT_DADDR, .not= true},
		 "192.0.2.255/25",
		 "payload to=1 base=1 offset=16 len=4\n"
		 "bitwise reg=1 to=1 len=4 MASK=ffffff80 XOR=00000000\n"
		 "cmp reg=1 not=1 DATA=c0000280\n"},
		{{.field = HOSTPORT_DADDR},
		 "fd00:1::1/20",
		 "payload to=1 base=1 offset=24 len=16\n"
		 "bitwise reg=1 to=1 len=16 MASK=fffff000000000000000000000000000 "
		 "XOR=00000000000000000000000000000000\n"
		 "cmp reg=1 not=0 DATA=fd000000000000000000000000000000\n"},
		{{.field = HOSTPORT_PROTO, .not= true, .proto = 17},
		 NULL,
		 "meta key=16 to=1\ncmp reg=1 not=1 DATA=11\n"},
		{{.field = HOSTPORT_SPORT, .first = 8053, .last = 8053},
		 NULL,
		 "payload to=1 base=2 offset=0 len=2\ncmp reg=1 not=0 DATA=1f75\n"},
		{{.field = HOSTPORT_DPORT, .not= true, .first = 80, .last = 8053},
		 NULL,
		 "payload to=1 base=2 offset=2 len=2\nrange reg=1 not=1 FROM=0050 TO=1f75\n"},
		{{.field = HOSTPORT_IIF, .name = "eth0"},
		 NULL,
		 "meta key=6 to=1\ncmp reg=1 not=0 DATA=65746830000000000000000000000000\n"},
		{{.field = HOSTPORT_MARK, .mark = 0x11111111, .mask = UINT32_MAX},
		 NULL,
		 "meta key=3 to=1\ncmp reg=1 not=0 DATA=11111111\n"},
		{{.field = HOSTPORT_MARK, .not= true, .mark = 0x11111111, .mask = 0x33333333},
		 NULL,
		 "meta key=3 to=1\nbitwise reg=1 to=1 len=4 MASK=33333333 XOR=00000000\n"
		 "cmp reg=1 not=1 DATA=11111111\n"},
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		struct hostport_conditions c = {.v = {rows[i].c}, .n = 1};
		char buf[8192] = "", want[1000] = "";
		bool v6;

		if (rows[i].net)
			assert_true(cidr_parse(rows[i].net, &c.v[0].cidr));
		v6 = rows[i].net && !ip_is_v4(&c.v[0].cidr.ip);
		show(&c, v6, &TEXT(buf));
		text_add(&TEXT(want), "rule of prerouting\n%sfib ", rows[i].want);
		assert_non_null(strstr(buf, want));
		text_add(&TEXT(want), "rule of output\n%sfib ", rows[i].want);
		assert_non_null(strstr(buf, want));
	}
}

/* Other conditions have another table; the same ones always have the same. */
static void test_name(void **state)
{
	static const struct hostport_condition rows[] = {
		{.field = HOSTPORT_IIF, .name = "eth0"},
		{.field = HOSTPORT_IIF, .name = "eth1"},
		{.field = HOSTPORT_IIF, .name = "eth0", .not= true},
		{.field = HOSTPORT_PROTO, .proto = 6},
		{.field = HOSTPORT_PROTO, .proto = 17},
		{.field = HOSTPORT_SPORT, .first = 1, .last = 2},
		{.field = HOSTPORT_DPORT, .first = 1, .last = 2},
		{.field = HOSTPORT_DPORT, .first = 1, .last = 3},
		{.field = HOSTPORT_MARK, .mark = 1, .mask = 1},
		{.field = HOSTPORT_MARK, .mark = 1, .mask = 3},
		{.field = HOSTPORT_SADDR, .cidr = {{{1}}, 8}},
		{.field = HOSTPORT_SADDR, .cidr = {{{2}}, 8}},
		{.field = HOSTPORT_SADDR, .cidr = {{{2}}, 9}},
	};
	char names[ARRAY_SIZE(rows) + 1][NFT_HOSTPORT_TABLE_SIZE], again[NFT_HOSTPORT_TABLE_SIZE];

	(void)state;
	nft_hostport_table(&(struct hostport_conditions){.n = 0}, names[ARRAY_SIZE(rows)]);
	assert_string_equal(names[ARRAY_SIZE(rows)], "loden_hostports");
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		const struct hostport_conditions c = {.v = {rows[i]}, .n = 1};

		nft_hostport_table(&c, names[i]);
		assert_int_equal(strlen(names[i]), strlen("loden_hostports_12345678"));
		nft_hostport_table(&c, again);
		assert_string_equal(names[i], again);
		for (size_t j = 0; j < i; j++)
			assert_string_not_equal(names[i], names[j]);
	}
}

/* The expressions of the rule with the conditions. */
static struct nl_bytes entry_of(const struct nl_buf *b)
{
	struct nl_bytes rest = {b->bytes, b->len}, attrs;
	struct nfgenmsg h;
	struct nl_msg m;

	while (nl_msg_next(&rest, &m)) {
		if (m.type == (NFNL_SUBSYS_NFTABLES << 8 | NFT_MSG_NEWRULE) &&
		    nl_header(&m, &h, sizeof(h), &attrs) &&
		    strcmp(name(attrs, NFTA_RULE_CHAIN), NFT_HOSTPORT_ENTRY) == 0)
			return at(attrs, NFTA_RULE_EXPRESSIONS).value;
	}
	fail();
	return (struct nl_bytes){.n = 0};
}

static void test_makes_a_table_again(void **state)
{
	static const struct hostport_conditions conditions = {
		.v = {{.field = HOSTPORT_IIF, .name = "eth0"}}, .n = 1};
	struct nft_hostport_change c = {
		.table = "loden_hostports_1", .with_table = true, .conditions = &conditions};
	uint8_t first[16384], again[16384];
	struct nl_buf a = NL_BUF(first), b = NL_BUF(again);

	(void)state;
	assert_true(nft_hostport_put(&a, 5, &c));
	c.entry = entry_of(&a);
	c.conditions = NULL;
	assert_true(nft_hostport_bytes(&c) >= a.len);
	assert_true(nft_hostport_put(&b, 5, &c));
	assert_int_equal(b.len, a.len);
	assert_memory_equal(again, first, a.len);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_ipv4),
		cmocka_unit_test(test_ipv6),
		cmocka_unit_test(test_number_of_rules),
		cmocka_unit_test(test_conditions),
		cmocka_unit_test(test_name),
		cmocka_unit_test(test_makes_a_table_again),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
