/* SPDX-License-Identifier: Apache-2.0 */
/* What a rule does with a packet. tests/sick shows it with the rules of real firewalls. */
#include "wire/nft/packet.h"

#include <linux/netfilter.h>
#include <linux/netfilter/nf_conntrack_common.h>
#include <linux/netfilter/nf_tables.h>
#include <linux/netfilter/nf_tables_compat.h>
#include <linux/netfilter/xt_addrtype.h>
#include <linux/netfilter/xt_conntrack.h>
#include <linux/netfilter/xt_mark.h>
#include <linux/netfilter/xt_multiport.h>
#include <linux/netfilter/xt_state.h>
#include <linux/netfilter/xt_tcpudp.h>
#include <setjmp.h>
#include <stdarg.h>
#include <string.h>

#include <cmocka.h>

#include "wire/nft/expr.h"

static struct fw_packet packet(void)
{
	struct fw_packet p = {.hook = FW_HOOK_INPUT,
			      .protocol = IPPROTO_UDP,
			      .port = 8472,
			      .iif = "eth0",
			      .iif_index = 2};

	assert_true(ip_parse("10.0.0.1", &p.saddr));
	assert_true(ip_parse("10.0.0.2", &p.daddr));
	return p;
}

/* ---- expressions ---- */

static uint8_t bytes[4096];
static struct nl_buf b;

static void begin(void)
{
	b = NL_BUF(bytes);
	nl_begin(&b, 0, 0, 0, NULL, 0);
}

/* Runs what was written since begin(). */
static struct nft_run run(const struct fw_packet *p, nft_lookup_fn *lookup)
{
	struct nft_run r = {.packet = p, .family = FW_INET, .lookup = lookup};

	assert_true(nl_end(&b));
	nft_run(&r, (struct nl_bytes){bytes + 16, b.len - 16}); /* struct nlmsghdr */
	return r;
}

static void test_meta(void **state)
{
	const uint32_t one = 1, two = 2, zero = 0;
	const uint8_t udp = IPPROTO_UDP, ip6 = NFPROTO_IPV6;

	const struct {
		uint32_t key;
		const void *value;
		size_t n;
		bool not;
		enum fw_meets meets;
	} cases[] = {
		{NFT_META_IIFNAME, "eth0", 5, false, FW_MEETS_YES},
		{NFT_META_IIFNAME, "eth", 3, false, FW_MEETS_YES}, /* eth* */
		{NFT_META_IIFNAME, "lo", 3, false, FW_MEETS_NO},
		{NFT_META_IIFNAME, "lo", 3, true, FW_MEETS_YES},
		{NFT_META_OIFNAME, "eth0", 5, false, FW_MEETS_MAYBE},
		{NFT_META_OIFNAME, "eth0", 5, true, FW_MEETS_MAYBE},
		{NFT_META_IIF, &one, 4, false, FW_MEETS_NO},
		{NFT_META_IIF, &two, 4, false, FW_MEETS_YES},
		{NFT_META_OIF, &two, 4, false, FW_MEETS_MAYBE},
		{NFT_META_MARK, &zero, 4, false, FW_MEETS_YES},
		{NFT_META_L4PROTO, &udp, 1, false, FW_MEETS_YES},
		{NFT_META_NFPROTO, &ip6, 1, false, FW_MEETS_NO},
		{NFT_META_PROTOCOL, "\x08\x00", 2, false, FW_MEETS_YES},
		{NFT_META_SKUID, &zero, 4, false, FW_MEETS_MAYBE},
	};
	struct fw_packet p = packet();

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		struct nft_run r;

		begin();
		nft_expr_meta(&b, cases[i].key, NFT_REG_1);
		nft_expr_cmp(&b, cases[i].not, cases[i].value, cases[i].n);
		nft_expr_put_verdict(&b, NF_DROP, NULL);
		r = run(&p, NULL);
		assert_int_equal(r.meets, cases[i].meets);
		assert_int_equal(r.step.effect,
				 r.meets == FW_MEETS_NO ? FW_EFFECT_NONE : FW_EFFECT_DROP);
	}
}

static void test_headers(void **state)
{
	static const uint8_t mask[4] = {0xff, 0xff, 0, 0};
	struct fw_packet p = packet();

	(void)state;
	/* ip saddr 10.0.0.0/16 udp dport 8472 jump x */
	begin();
	nft_expr_addr(&b, FW_IP, false, NFT_REG_1);
	nft_expr_mask(&b, mask, sizeof(mask));
	nft_expr_cmp(&b, false, "\x0a\0\0\0", 4);
	nft_expr_port(&b, true, NFT_REG_1);
	nft_expr_cmp(&b, false, "\x21\x18", 2);
	nft_expr_put_verdict(&b, NFT_JUMP, "x");
	assert_int_equal(run(&p, NULL).meets, FW_MEETS_YES);
	assert_string_equal(run(&p, NULL).step.chain, "x");

	p.port = 0; /* any */
	assert_int_equal(run(&p, NULL).meets, FW_MEETS_MAYBE);
	p.port = 53;
	assert_int_equal(run(&p, NULL).meets, FW_MEETS_NO);
	p = packet();
	p.saddr = (struct ip){0};
	assert_int_equal(run(&p, NULL).meets, FW_MEETS_MAYBE);
}

/* A set with the port 22, and the ports from 8000 to 8999. */
static void find_port(void *arg, const char *set, struct nft_lookup *l)
{
	static const struct {
		uint8_t port[2];
		uint32_t flags;
	} elements[] = {{{35, 40}, NFT_SET_ELEM_INTERVAL_END},
			{{31, 64}, 0},
			{{0, 23}, NFT_SET_ELEM_INTERVAL_END},
			{{0, 22}, 0}};

	uint8_t buf[1024];
	struct nl_buf e = NL_BUF(buf);

	(void)arg;
	assert_string_equal(set, "ports");
	nl_begin(&e, 0, 0, 0, NULL, 0);
	for (size_t i = 0; i < ARRAY_SIZE(elements); i++) {
		size_t elem = nl_nest(&e, NFTA_LIST_ELEM), key = nl_nest(&e, NFTA_SET_ELEM_KEY);

		nl_put(&e, NFTA_DATA_VALUE, elements[i].port, 2);
		nl_nest_end(&e, key);
		nl_put_be32(&e, NFTA_SET_ELEM_FLAGS, elements[i].flags);
		nl_nest_end(&e, elem);
	}
	assert_true(nl_end(&e));
	nft_lookup_feed(l, (struct nl_bytes){buf + 16, e.len - 16});
	nft_lookup_end(l);
}

static void test_sets(void **state)
{
	struct fw_packet p = packet();

	(void)state;
	begin();
	nft_expr_port(&b, true, NFT_REG_1);
	nft_expr_in_set(&b, "ports", false);
	nft_expr_put_verdict(&b, NF_ACCEPT, NULL);
	assert_int_equal(run(&p, find_port).meets, FW_MEETS_YES);
	assert_int_equal(run(&p, NULL).meets, FW_MEETS_UNREAD); /* the set cannot be read */
	p.port = 9000;
	assert_int_equal(run(&p, find_port).meets, FW_MEETS_NO);
	p.port = 22;
	assert_int_equal(run(&p, find_port).meets, FW_MEETS_YES);
	p.port = 21;
	assert_int_equal(run(&p, find_port).meets, FW_MEETS_NO);
}

static void test_what_is_not_understood(void **state)
{
	struct fw_packet p = packet();
	struct nft_expr e;

	(void)state;
	begin();
	e = nft_expr_begin(&b, "limit");
	nft_expr_end(&b, e);
	nft_expr_put_verdict(&b, NF_ACCEPT, NULL);
	assert_int_equal(run(&p, NULL).meets, FW_MEETS_UNREAD);
	begin();
	e = nft_expr_begin(&b, "queue");
	nft_expr_end(&b, e);
	assert_int_equal(run(&p, NULL).meets, FW_MEETS_UNREAD);
	assert_int_equal(run(&p, NULL).step.effect, FW_EFFECT_ACCEPT);
}

/* ---- matches of xtables ---- */

#define XT(name_, revision_, info_, meets_) \
	{name_, revision_, {(const uint8_t *)&(info_), sizeof(info_)}, meets_}

static void test_xt(void **state)
{
	const struct xt_udp here = {{0, UINT16_MAX}, {8000, 9000}, 0},
			    there = {{0, UINT16_MAX}, {8472, 8472}, XT_UDP_INV_DSTPT},
			    from = {{53, 53}, {0, UINT16_MAX}, 0};
	const struct xt_tcp tcp = {{0, UINT16_MAX}, {8472, 8472}, 0, 0, 0, 0};
	const struct xt_multiport_v1 ports = {XT_MULTIPORT_DESTINATION,
					      3,
					      {22, 8000, 9000},
					      {0, 1, 0},
					      0},
				     others = {XT_MULTIPORT_EITHER, 1, {22}, {0}, 0};
	const struct xt_conntrack_mtinfo3 is_new = {.match_flags = XT_CONNTRACK_STATE,
						    .state_mask = 8},
					  old = {.match_flags = XT_CONNTRACK_STATE,
						 .state_mask = 6},
					  more = {.match_flags =
							  XT_CONNTRACK_STATE | XT_CONNTRACK_STATUS,
						  .state_mask = 8};
	const struct xt_state_info state_old = {6};
	const struct xt_mark_mtinfo1 mark = {0x4000, 0x4000, 0}, no_mark = {0x4000, 0x4000, 1};
	const struct xt_addrtype_info_v1 local = {0, XT_ADDRTYPE_LOCAL, 0},
					 not_local = {0, XT_ADDRTYPE_LOCAL,
						      XT_ADDRTYPE_INVERT_DEST},
					 source = {XT_ADDRTYPE_LOCAL, 0, 0};

	const struct {
		const char *name;
		unsigned revision;
		struct nl_bytes info;
		enum fw_meets meets;
	} cases[] = {
		XT("udp", 0, here, FW_MEETS_YES),
		XT("udp", 0, there, FW_MEETS_NO),
		XT("udp", 0, from, FW_MEETS_NO),
		XT("tcp", 0, tcp, FW_MEETS_NO),
		XT("multiport", 1, ports, FW_MEETS_YES),
		XT("multiport", 1, others, FW_MEETS_NO),
		XT("multiport", 0, ports, FW_MEETS_MAYBE),
		XT("conntrack", 3, is_new, FW_MEETS_YES),
		XT("conntrack", 3, old, FW_MEETS_NO),
		XT("conntrack", 3, more, FW_MEETS_MAYBE),
		XT("conntrack", 1, is_new, FW_MEETS_MAYBE),
		XT("state", 0, state_old, FW_MEETS_NO),
		XT("mark", 1, mark, FW_MEETS_NO),
		XT("mark", 1, no_mark, FW_MEETS_YES),
		XT("addrtype", 1, local, FW_MEETS_YES),
		XT("addrtype", 1, not_local, FW_MEETS_NO),
		XT("addrtype", 1, source, FW_MEETS_MAYBE),
		XT("icmp", 0, local, FW_MEETS_NO),
		XT("comment", 0, local, FW_MEETS_YES),
		XT("recent", 0, local, FW_MEETS_UNREAD),
		XT("rt", 0, local, FW_MEETS_NO),
		{"udp", 0, {NULL, 0}, FW_MEETS_MAYBE},
	};
	struct fw_packet p = packet();

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++)
		assert_int_equal(
			nft_packet_xt_match(&p, cases[i].name, cases[i].revision, cases[i].info),
			cases[i].meets);
	p.marked = true;
	assert_int_equal(
		nft_packet_xt_match(&p, "mark", 1, (struct nl_bytes){(const void *)&mark, 12}),
		FW_MEETS_MAYBE);
	p.protocol = IPPROTO_TCP;
	assert_int_equal(nft_packet_xt_match(&p, "tcp", 0,
					     (struct nl_bytes){(const void *)&tcp, sizeof(tcp)}),
			 FW_MEETS_YES);
}

/* Of a connection that is open, nobody knows which end has which port. */
static void test_later_packets(void **state)
{
	const struct xt_tcp any = {{0, UINT16_MAX}, {0, UINT16_MAX}, 0, 0, 0, 0},
			    from_api = {{6443, 6443}, {0, UINT16_MAX}, 0, 0, 0, 0},
			    syn = {{0, UINT16_MAX}, {0, UINT16_MAX}, 0, 0x17, 0x02, 0};
	const struct xt_conntrack_mtinfo3 is_new = {.match_flags = XT_CONNTRACK_STATE,
						    .state_mask = 8},
					  old = {.match_flags = XT_CONNTRACK_STATE,
						 .state_mask = 6};
	const struct xt_state_info state_old = {6};
	const struct xt_multiport_v1 ports = {XT_MULTIPORT_SOURCE, 1, {6443}, {0}, 0};

	const struct {
		const char *name;
		unsigned revision;
		struct nl_bytes info;
		enum fw_meets meets;
	} cases[] = {
		XT("tcp", 0, any, FW_MEETS_YES),	   XT("tcp", 0, from_api, FW_MEETS_MAYBE),
		XT("tcp", 0, syn, FW_MEETS_MAYBE),	   XT("conntrack", 3, is_new, FW_MEETS_NO),
		XT("conntrack", 3, old, FW_MEETS_YES),	   XT("state", 0, state_old, FW_MEETS_YES),
		XT("multiport", 1, ports, FW_MEETS_MAYBE),
	};

	const uint32_t established = 2;
	struct fw_packet p = packet();
	struct nft_expr e;

	(void)state;
	p.protocol = IPPROTO_TCP;
	p.later = true;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++)
		assert_int_equal(
			nft_packet_xt_match(&p, cases[i].name, cases[i].revision, cases[i].info),
			cases[i].meets);
	/* ct state == established */
	begin();
	e = nft_expr_begin(&b, "ct");
	nl_put_be32(&b, NFTA_CT_DREG, NFT_REG_1);
	nl_put_be32(&b, NFTA_CT_KEY, NFT_CT_STATE);
	nft_expr_end(&b, e);
	nft_expr_cmp(&b, false, &established, 4);
	assert_int_equal(run(&p, NULL).meets, FW_MEETS_YES);
	p.later = false;
	assert_int_equal(run(&p, NULL).meets, FW_MEETS_NO);
	/* tcp sport 40000 */
	begin();
	nft_expr_port(&b, false, NFT_REG_1);
	nft_expr_cmp(&b, false, "\x9c\x40", 2);
	assert_int_equal(run(&p, NULL).meets, FW_MEETS_YES);
	p.later = true;
	assert_int_equal(run(&p, NULL).meets, FW_MEETS_MAYBE);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_meta), cmocka_unit_test(test_headers),
		cmocka_unit_test(test_sets), cmocka_unit_test(test_what_is_not_understood),
		cmocka_unit_test(test_xt),   cmocka_unit_test(test_later_packets),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
