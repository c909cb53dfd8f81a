/* SPDX-License-Identifier: Apache-2.0 */
/* That iptables understands the rules is shown by tests/cni/firewall.sh. */
#include "wire/nft/filter.h"

#include <errno.h>
#include <linux/netfilter/nf_tables.h>
#include <linux/netfilter/nf_tables_compat.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/netlink.h>
#include <setjmp.h>
#include <stdarg.h>
#include <string.h>

#include <cmocka.h>

#include "wire/nft/missing.h"

static struct arena arena;

static struct cidr cidr(const char *text)
{
	struct cidr ret;

	assert_true(cidr_parse(text, &ret));
	return ret;
}

/* Each rule of a batch is read as it was written. */
static void test_nl_filter_reads_what_it_wrote(void **state)
{
	struct filter_rule add[] = {
		{.chain = "FORWARD", .jump = "X", .comment = "to X", .first = true},
		{.chain = "X", .jump = "Y", .comment = "not", .oif_not = true},
		{.chain = "X", .comment = "c", .established = true},
	};
	const uint64_t gone = 7;
	const struct nft_filter_change c = {
		.family = FW_IP,
		.add = add,
		.n_add = ARRAY_SIZE(add),
		.gone_chain = "X",
		.gone = &gone,
		.n_gone = 1,
	};
	uint8_t bytes[8192];
	struct nl_buf b = NL_BUF(bytes);
	struct filter_rule have;
	struct nl_bytes rest;
	struct nl_msg m;
	size_t n = 0;

	(void)state;
	text_copy(add[1].match.iif, LINK_NAME_SIZE, "cni0");
	text_copy(add[1].match.oif, LINK_NAME_SIZE, "cni0");
	add[2].match.daddr = cidr("10.0.0.1/32");
	add[2].match.verdict = FW_ACCEPT;
	assert_true(nft_filter_put(&b, 1, &c));
	assert_true(b.len <= nft_filter_bytes(&c));
	for (rest = (struct nl_bytes){b.bytes, b.len}; nl_msg_next(&rest, &m);) {
		int r = nft_filter_decode(&m, &arena, &have);

		if (r == NFT_FILTER_OTHER)
			continue;
		assert_int_equal(r, 0);
		assert_string_equal(have.chain, add[n].chain);
		assert_string_equal(have.comment, add[n].comment);
		assert_string_equal(have.jump ? have.jump : "", add[n].jump ? add[n].jump : "");
		assert_string_equal(have.match.iif, add[n].match.iif);
		assert_string_equal(have.match.oif, "");
		assert_true(cidr_eq(&have.match.daddr, &add[n].match.daddr));
		assert_int_equal(have.match.verdict, add[n].match.verdict);
		n++;
	}
	assert_int_equal(n, ARRAY_SIZE(add));
	b = (struct nl_buf){.bytes = bytes, .size_bytes = 500};
	assert_false(nft_filter_put(&b, 1, &c));
	assert_int_equal(b.len, 0);
}

static void begin_rule(struct nl_buf *b, const char *table)
{
	const struct nfgenmsg head = {.nfgen_family = 2}; /* NFPROTO_IPV4 */

	nl_begin(b, NFNL_SUBSYS_NFTABLES << 8 | NFT_MSG_NEWRULE, 0, 1, &head, sizeof(head));
	nl_put_str(b, NFTA_RULE_TABLE, table);
	nl_put_str(b, NFTA_RULE_CHAIN, "X");
}

/* iptables writes a comment into the rule, and more text than fits is none. */
static void test_nl_filter_reads_iptables_comments(void **state)
{
	static const struct {
		const char *table, *match;
		size_t n;
		int r;
		const char *want;
	} rows[] = {
		{"filter", "comment", 9, 0, "xxxxxxxxx"},
		{"filter", "comment", 200, 0, ""},
		{"filter", "mark", 9, 0, ""},
		{"nat", "comment", 9, NFT_FILTER_OTHER, ""},
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		char text[256] = "";
		uint8_t bytes[1024];
		struct nl_buf b = NL_BUF(bytes);
		size_t list, elem, data;
		struct filter_rule have;
		struct nl_bytes rest;
		struct nl_msg m;

		memset(text, 'x', rows[i].n);
		begin_rule(&b, rows[i].table);
		list = nl_nest(&b, NFTA_RULE_EXPRESSIONS);
		elem = nl_nest(&b, NFTA_LIST_ELEM);
		nl_put_str(&b, NFTA_EXPR_NAME, "match");
		data = nl_nest(&b, NFTA_EXPR_DATA);
		nl_put_str(&b, NFTA_MATCH_NAME, rows[i].match);
		nl_put(&b, NFTA_MATCH_INFO, text, sizeof(text));
		nl_nest_end(&b, data);
		nl_nest_end(&b, elem);
		nl_nest_end(&b, list);
		assert_true(nl_end(&b));
		rest = (struct nl_bytes){b.bytes, b.len};
		assert_true(nl_msg_next(&rest, &m));
		assert_int_equal(nft_filter_decode(&m, &arena, &have), rows[i].r);
		if (rows[i].r == 0)
			assert_string_equal(have.comment, rows[i].want);
		m.body.n = 2;
		assert_int_equal(nft_filter_decode(&m, &arena, &have), -EBADMSG);
	}
}

static void test_nl_filter_names_a_missing_module(void **state)
{
	const struct filter_rule add = {.chain = "X", .comment = "", .established = true};
	const struct nft_filter_change c = {.family = FW_IP, .add = &add, .n_add = 1};
	char module[NFT_MODULE_SIZE] = "";
	uint8_t bytes[4096];
	struct nl_buf b = NL_BUF(bytes);
	struct nl_ack ack = {.code = -ENOENT, .type = NFNL_SUBSYS_NFTABLES << 8 | NFT_MSG_NEWRULE};
	struct nl_bytes rest;
	struct nl_msg m = {0};

	(void)state;
	assert_true(nft_filter_put(&b, 1, &c));
	rest = (struct nl_bytes){b.bytes, b.len};
	while (m.type != ack.type)
		assert_true(nl_msg_next(&rest, &m));
	ack.len = (uint32_t)(m.body.n + sizeof(struct nlmsghdr));
	assert_true(nft_missing(&b, &ack, module));
	assert_string_equal(module, "nft_compat");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_nl_filter_reads_what_it_wrote),
		cmocka_unit_test(test_nl_filter_reads_iptables_comments),
		cmocka_unit_test(test_nl_filter_names_a_missing_module),
	};
	int r;

	arena_init(&arena, 0);
	r = cmocka_run_group_tests(tests, NULL, NULL);
	arena_fini(&arena);
	return r;
}
