/* SPDX-License-Identifier: Apache-2.0 */
/* What a rule does with a packet. tests/root/sick shows it with the rules of real firewalls. */
#include "wire/nft/packet.h"

#include <linux/netfilter.h>
#include <linux/netfilter/nf_conntrack_common.h>
#include <linux/netfilter/nf_tables.h>
#include <linux/netfilter/nf_tables_compat.h>
#include <linux/netfilter/xt_addrtype.h>
#include <linux/netfilter/xt_conntrack.h>
#include <linux/netfilter/xt_mark.h>
#include <linux/netfilter/xt_multiport.h>
#include <linux/netfilter/xt_set.h>
#include <linux/netfilter/xt_state.h>
#include <linux/netfilter/xt_tcpudp.h>
#include <setjmp.h>
#include <stdarg.h>
#include <string.h>

#include <cmocka.h>

#include "packet_scene.h"
#include "wire/nft/batch.h"
#include "wire/nft/msg.h"

static enum fw_meets xt(const struct fw_packet *p, const char *name, unsigned revision,
			struct nl_bytes info)
{
	struct fw_act act = {.meets = FW_MEETS_YES};

	nft_packet_xt_match(p, name, revision, info, (struct nft_packet_sets){0}, &act);
	return act.meets;
}

enum {
	ADDRESS_SET,
	PORT_SET
};

static bool is_address_ipset(void *arg _unused_, uint16_t index)
{
	return index == ADDRESS_SET;
}

static bool is_obstacle(unsigned recorded, const char *name, const void *info, size_t n)
{
	const struct fw_packet p = {.protocol = IPPROTO_UDP, .recorded = recorded};
	struct fw_act act = {.meets = FW_MEETS_YES};

	nft_packet_xt_match(&p, name, 3, (struct nl_bytes){info, n},
			    (struct nft_packet_sets){.is_address_ipset = is_address_ipset}, &act);
	return act.watches[0];
}

static void test_source_port_by_conntrack_or_ipset(void **state _unused_)
{
	const struct xt_conntrack_mtinfo3 source = {.match_flags = XT_CONNTRACK_ORIGSRC_PORT},
					  destination = {.match_flags = XT_CONNTRACK_ORIGDST_PORT};
	const struct xt_set_info both = {0, 2, IPSET_DIM_ONE_SRC | IPSET_DIM_TWO_SRC},
				 address = {0, 1, IPSET_DIM_ONE_SRC};

	assert_true(is_obstacle(FW_FIELD_FLOW, "conntrack", &source, sizeof(source)));
	assert_false(is_obstacle(FW_FIELD_FLOW, "conntrack", &destination, sizeof(destination)));
	assert_true(is_obstacle(FW_FIELD_FLOW, "set", &both, sizeof(both)));
	assert_false(is_obstacle(FW_FIELD_FLOW, "set", &address, sizeof(address)));
	assert_false(is_obstacle(FW_FIELD_FLOW | FW_FIELD_SOURCE_PORT, "set", &both, sizeof(both)));
}

static void test_source_port_as_the_first_dimension_of_an_ipset(void **state _unused_)
{
	const struct xt_set_info source = {PORT_SET, 1, IPSET_DIM_ONE_SRC},
				 destination = {PORT_SET, 1, 0};

	assert_true(is_obstacle(FW_FIELD_FLOW, "set", &source, sizeof(source)));
	assert_false(is_obstacle(FW_FIELD_FLOW, "set", &destination, sizeof(destination)));
	assert_false(
		is_obstacle(FW_FIELD_FLOW | FW_FIELD_SOURCE_PORT, "set", &source, sizeof(source)));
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
		{NFT_META_OIFNAME, "eth0", 5, false, FW_MEETS_NO},
		{NFT_META_OIFNAME, "eth0", 5, true, FW_MEETS_YES},
		{NFT_META_IIF, &one, 4, false, FW_MEETS_NO},
		{NFT_META_IIF, &two, 4, false, FW_MEETS_YES},
		{NFT_META_OIF, &two, 4, false, FW_MEETS_NO},
		{NFT_META_MARK, &zero, 4, false, FW_MEETS_YES},
		{NFT_META_L4PROTO, &udp, 1, false, FW_MEETS_YES},
		{NFT_META_NFPROTO, &ip6, 1, false, FW_MEETS_NO},
		{NFT_META_PROTOCOL, "\x08\x00", 2, false, FW_MEETS_YES},
		{NFT_META_SKUID, &zero, 4, false, FW_MEETS_UNREAD},
		{NFT_META_PKTTYPE, "", 1, false, FW_MEETS_YES},
	};
	struct fw_packet p = packet();

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		struct fw_act r;

		begin();
		nft_expr_meta(&b, cases[i].key, NFT_REG_1);
		nft_expr_cmp(&b, cases[i].not, cases[i].value, cases[i].n);
		nft_expr_put_verdict(&b, NF_DROP, NULL);
		r = run(&p, NULL);
		assert_int_equal(r.meets, cases[i].meets);
		assert_int_equal(r.effect,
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
	assert_string_equal(run(&p, NULL).chain, "x");

	p.port = 0; /* any */
	assert_int_equal(run(&p, NULL).meets, FW_MEETS_MAYBE);
	p.port = 53;
	assert_int_equal(run(&p, NULL).meets, FW_MEETS_NO);
	p = packet();
	p.saddr = (struct ip){0};
	assert_int_equal(run(&p, NULL).meets, FW_MEETS_MAYBE);
}

/* A map in which 10.0.0.1 . 8472 and the mark 1 (in network order) lead to drop. */
static enum fw_meets find(void *arg, const char *set, struct nl_bytes key, struct nl_bytes *ret)
{
	static uint8_t buf[64];
	struct nl_buf data = NL_BUF(buf);
	size_t verdict;

	(void)arg;
	nl_begin(&data, 0, 0, 0, NULL, 0);
	verdict = nl_nest(&data, NFTA_DATA_VERDICT);
	nl_put_be32(&data, NFTA_VERDICT_CODE, NF_DROP);
	nl_nest_end(&data, verdict);
	assert_true(nl_end(&data));
	*ret = (struct nl_bytes){buf + 16, data.len - 16};
	if (strcmp(set, "gone") == 0)
		return FW_MEETS_UNREAD;
	return (key.n == 8 && memcmp(key.p, "\x0a\0\0\1\x21\x18\0\0", 8) == 0) ||
			       (key.n == 4 && memcmp(key.p, "\0\0\0\1", 4) == 0)
		       ? FW_MEETS_YES
		       : FW_MEETS_NO;
}

static void put_pair(void)
{
	begin();
	nft_expr_addr(&b, FW_IP, false, NFT_REG_1);
	nft_expr_port(&b, true, NFT_REG32_01);
}

static void test_sets(void **state)
{
	struct fw_packet p = packet();

	(void)state;
	put_pair();
	nft_expr_in_set(&b, "pairs", true);
	assert_int_equal(run(&p, find).meets, FW_MEETS_NO);
	p.port = 9000;
	assert_int_equal(run(&p, find).meets, FW_MEETS_YES);
	p.port = 0;
	assert_int_equal(run(&p, find).meets, FW_MEETS_MAYBE);
	p = packet();
	put_pair();
	nft_expr_in_set(&b, "gone", false);
	assert_string_equal(run(&p, find).unread, "set");

	/* meta mark vmap { 1 : drop } */
	begin();
	nft_expr_meta(&b, NFT_META_MARK, NFT_REG_1);
	put("byteorder", NFTA_BYTEORDER_SREG, NFT_REG_1, NFTA_BYTEORDER_DREG, NFT_REG_1,
	    NFTA_BYTEORDER_LEN, 4, NFTA_BYTEORDER_SIZE, 4, 0);
	put("lookup", NFTA_LOOKUP_SREG, NFT_REG_1, NFTA_LOOKUP_DREG, NFT_REG_VERDICT, 0);
	assert_int_equal(run(&p, find).meets, FW_MEETS_NO);
	p.notes[FW_NOTE_MARK].value = 1;
	assert_int_equal(run(&p, find).effect, FW_EFFECT_DROP);
	p.notes[FW_NOTE_MARK].unknown = 2;
	assert_true(run(&p, find).any_verdict);
}

static void test_what_is_not_understood(void **state)
{
	static const struct {
		const char *name;
		int attrs[6];
		enum fw_meets meets; /* if the register is compared with 0 */
		const char *unread;
	} cases[] = {
		{"limit", {0}, FW_MEETS_UNREAD, "limit"},
		{"queue", {0}, FW_MEETS_YES, "queue"},
		{"masq", {0}, FW_MEETS_YES, ""},
		{"objref", {NFTA_OBJREF_IMM_TYPE, NFT_OBJECT_LIMIT}, FW_MEETS_UNREAD, "objref"},
		{"objref", {NFTA_OBJREF_IMM_TYPE, NFT_OBJECT_SYNPROXY}, FW_MEETS_YES, "objref"},
		{"ct", {NFTA_CT_DREG, 1, NFTA_CT_KEY, NFT_CT_HELPER}, FW_MEETS_UNREAD, "conntrack"},
		{"ct", {NFTA_CT_DREG, 1, NFTA_CT_KEY, NFT_CT_MARK}, FW_MEETS_YES, ""},
		{"ct", {NFTA_CT_DREG, 1, NFTA_CT_KEY, NFT_CT_STATUS}, FW_MEETS_YES, ""},
		{"payload",
		 {NFTA_PAYLOAD_DREG, 1, NFTA_PAYLOAD_LEN, 1},
		 FW_MEETS_UNREAD,
		 "payload"},
		{"payload",
		 {NFTA_PAYLOAD_DREG, 1, NFTA_PAYLOAD_LEN, 99},
		 FW_MEETS_UNREAD,
		 "payload"},
		{"exthdr", {NFTA_EXTHDR_DREG, 1}, FW_MEETS_NO, ""},
		{"exthdr", {NFTA_EXTHDR_DREG, 1, NFTA_EXTHDR_FLAGS, 1}, FW_MEETS_YES, ""},
		{"exthdr",
		 {NFTA_EXTHDR_DREG, 1, NFTA_EXTHDR_OP, 1, NFTA_EXTHDR_LEN, 1},
		 FW_MEETS_UNREAD,
		 "option"},
		{"fib",
		 {NFTA_FIB_DREG, 1, NFTA_FIB_RESULT, NFT_FIB_RESULT_OIF},
		 FW_MEETS_UNREAD,
		 "fib"},
		{"fib",
		 {NFTA_FIB_DREG, 1, NFTA_FIB_FLAGS, NFTA_FIB_F_SADDR | NFTA_FIB_F_PRESENT},
		 FW_MEETS_NO,
		 ""},
		{"fib", {NFTA_FIB_DREG, 1, NFTA_FIB_FLAGS, NFTA_FIB_F_SADDR}, FW_MEETS_NO, ""},
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		const int *a = cases[i].attrs;
		struct fw_packet p = packet();
		struct fw_act act;

		begin();
		put(cases[i].name, a[0], a[1], a[2], a[3], a[4], a[5], 0);
		nft_expr_cmp(&b, false, "", 1);
		act = run(&p, NULL);
		if (act.meets != cases[i].meets || strcmp(act.unread, cases[i].unread) != 0)
			fail_msg("case %zu: meets %d, unread %s", i, act.meets, act.unread);
	}
}

static void test_notes(void **state)
{
	const struct xt_mark_tginfo2 set = {0x10, 0x30};
	const struct xt_state_info is_new = {XT_STATE_BIT(IP_CT_NEW)};
	const struct nl_bytes info = {(const void *)&set, sizeof(set)};
	struct fw_packet p = packet();
	struct fw_act act = {0};

	(void)state;
	/* meta mark set iif; ct mark set skuid; notrack */
	begin();
	nft_expr_meta(&b, NFT_META_IIF, NFT_REG_1);
	put("meta", NFTA_META_KEY, NFT_META_MARK, NFTA_META_SREG, NFT_REG_1, 0);
	nft_expr_meta(&b, NFT_META_SKUID, NFT_REG_1);
	put("ct", NFTA_CT_KEY, NFT_CT_MARK, NFTA_CT_SREG, NFT_REG_1, 0);
	put("notrack", 0);
	run(&p, NULL);
	assert_int_equal(p.notes[FW_NOTE_CT_MARK].unknown, UINT32_MAX);
	assert_int_equal(xt(&p, "state", 0, (struct nl_bytes){(const void *)&is_new, 4}),
			 FW_MEETS_NO);
	nft_packet_xt_target(&p, "MARK", 2, info, &act);
	assert_int_equal(p.notes[FW_NOTE_MARK].value, 0x12);
	assert_int_equal(p.notes[FW_NOTE_MARK].unknown, 0);
	nft_packet_xt_target(&p, "CONNMARK", 2, info, &act);
	assert_int_equal(p.notes[FW_NOTE_MARK].unknown, UINT32_MAX);
	nft_packet_xt_target(&p, "LOG", 0, info, &act);
	assert_false(act.any_verdict);
	nft_packet_xt_target(&p, "TARPIT", 0, info, &act);
	assert_true(act.any_verdict);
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
		XT("multiport", 0, ports, FW_MEETS_UNREAD),
		XT("conntrack", 3, is_new, FW_MEETS_YES),
		XT("conntrack", 3, old, FW_MEETS_NO),
		XT("conntrack", 3, more, FW_MEETS_UNREAD),
		XT("conntrack", 1, is_new, FW_MEETS_UNREAD),
		XT("state", 0, state_old, FW_MEETS_NO),
		XT("mark", 1, mark, FW_MEETS_NO),
		XT("mark", 1, no_mark, FW_MEETS_YES),
		XT("addrtype", 1, local, FW_MEETS_YES),
		XT("addrtype", 1, not_local, FW_MEETS_NO),
		XT("addrtype", 1, source, FW_MEETS_NO),
		XT("connmark", 1, no_mark, FW_MEETS_YES),
		XT("pkttype", 0, (int[2]){1}, FW_MEETS_NO),
		XT("rpfilter", 0, (uint8_t){8}, FW_MEETS_NO),
		XT("icmp", 0, local, FW_MEETS_NO),
		XT("comment", 0, local, FW_MEETS_YES),
		XT("recent", 0, local, FW_MEETS_UNREAD),
		XT("rt", 0, local, FW_MEETS_NO),
		{"udp", 0, {NULL, 0}, FW_MEETS_UNREAD},
	};
	struct fw_packet p = packet();

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++)
		assert_int_equal(xt(&p, cases[i].name, cases[i].revision, cases[i].info),
				 cases[i].meets);
	p.notes[FW_NOTE_MARK].unknown = 0x4000;
	assert_int_equal(xt(&p, "mark", 1, (struct nl_bytes){(const void *)&mark, 12}),
			 FW_MEETS_UNREAD);
	p.protocol = IPPROTO_TCP;
	assert_int_equal(xt(&p, "tcp", 0, (struct nl_bytes){(const void *)&tcp, sizeof(tcp)}),
			 FW_MEETS_YES);
}

static enum fw_meets has_status(struct fw_packet *p, uint32_t status)
{
	begin();
	put("ct", NFTA_CT_DREG, NFT_REG_1, NFTA_CT_KEY, NFT_CT_STATUS, 0);
	nft_expr_cmp(&b, false, &status, sizeof(status));
	return run(p, NULL).meets;
}

static enum fw_meets has_ctstate(const struct fw_packet *p, uint16_t states, bool inverted)
{
	const struct xt_conntrack_mtinfo3 m = {.match_flags = XT_CONNTRACK_STATE,
					       .invert_flags = inverted ? XT_CONNTRACK_STATE : 0,
					       .state_mask = states};

	return xt(p, "conntrack", 3, (struct nl_bytes){(const void *)&m, sizeof(m)});
}

static void test_after_dnat(void **state _unused_)
{
	const uint16_t is_new = XT_CONNTRACK_STATE_BIT(IP_CT_NEW);
	struct fw_packet p = packet();

	assert_int_equal(has_status(&p, IPS_DST_NAT), FW_MEETS_NO);
	assert_int_equal(has_ctstate(&p, XT_CONNTRACK_STATE_DNAT, false), FW_MEETS_NO);
	assert_int_equal(has_ctstate(&p, XT_CONNTRACK_STATE_DNAT, true), FW_MEETS_YES);
	p.after_dnat = true;
	assert_int_equal(has_status(&p, IPS_DST_NAT), FW_MEETS_YES);
	assert_int_equal(has_ctstate(&p, XT_CONNTRACK_STATE_DNAT, false), FW_MEETS_YES);
	assert_int_equal(has_ctstate(&p, XT_CONNTRACK_STATE_DNAT, true), FW_MEETS_NO);
	/* It is new, too. */
	assert_int_equal(has_ctstate(&p, is_new, false), FW_MEETS_YES);
	assert_int_equal(has_ctstate(&p, is_new, true), FW_MEETS_NO);
	p.before_conntrack = true;
	assert_int_equal(has_status(&p, IPS_DST_NAT), FW_MEETS_NO);
	assert_int_equal(has_ctstate(&p, XT_CONNTRACK_STATE_DNAT, false), FW_MEETS_NO);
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
		assert_int_equal(xt(&p, cases[i].name, cases[i].revision, cases[i].info),
				 cases[i].meets);
	p.answer = true;
	p.port = 6443;
	assert_int_equal(xt(&p, "tcp", 0, cases[1].info), FW_MEETS_YES);
	assert_int_equal(xt(&p, "tcp", 0, cases[2].info), FW_MEETS_NO);
	p.protocol = IPPROTO_ICMP;
	assert_int_equal(xt(&p, "icmp", 0, (struct nl_bytes){(const uint8_t *)"\0\0\xff", 4}),
			 FW_MEETS_YES);
	assert_int_equal(xt(&p, "icmp", 0, (struct nl_bytes){(const uint8_t *)"\10\0\xff", 4}),
			 FW_MEETS_NO);
	p.protocol = IPPROTO_TCP;
	p.answer = false;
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

/* The requests have the attributes of their answers. */
static struct nft_msg answer(unsigned type)
{
	struct nl_bytes rest = {bytes, b.len};
	struct nft_msg msg;
	struct nl_msg m;

	assert_true(nl_msg_next(&rest, &m));
	m.type = (uint16_t)((m.type & 0xff00) | type);
	assert_true(nft_msg_decode(&m, &msg) && msg.type == NFT_IS_OTHER);
	assert_true(nft_msg_decode_any(&m, &msg));
	b = NL_BUF(bytes);
	return msg;
}

static void test_netdev(void **state)
{
	struct nft_msg_chain l;
	size_t hook, links;

	(void)state;
	b = NL_BUF(bytes);
	for (size_t n = 0; n < 2; n++) {
		struct nft_msg msg;

		assert_true(nft_msg_get_element(&b, 1, FW_NETDEV, "t", "s",
						(struct nl_bytes){bytes + 999, n}));
		msg = answer(NFT_MSG_NEWSETELEM);
		assert_string_equal(msg.elements.set, "s");
		assert_int_equal(nft_msg_first_data(&msg.elements).n, 0);
	}

	nft_batch_message(&b, 1, NFT_MSG_NEWCHAIN, 0, NFPROTO_NETDEV);
	nl_put_str(&b, NFTA_CHAIN_TABLE, "t");
	nl_put_str(&b, NFTA_CHAIN_NAME, "c");
	nl_put_be32(&b, NFTA_CHAIN_POLICY, NF_DROP);
	hook = nl_nest(&b, NFTA_CHAIN_HOOK);
	nl_put_be32(&b, NFTA_HOOK_PRIORITY, (uint32_t)-5);
	links = nl_nest(&b, NFTA_HOOK_DEVS);
	nl_put_str(&b, NFTA_DEVICE_NAME, "eth0");
	nl_put_str(&b, 2, "wl"); /* NFTA_DEVICE_PREFIX */
	nl_nest_end(&b, links);
	nl_nest_end(&b, hook);
	assert_true(nl_end(&b));
	l = answer(NFT_MSG_NEWCHAIN).chain;
	assert_true(l.base && l.policy_drop && l.priority == -5);
	assert_true(nft_msg_has_link(l.links, "eth0") && nft_msg_has_link(l.links, "wlan0"));
	assert_false(nft_msg_has_link(l.links, "eth01") || nft_msg_has_link(l.links, ""));
}

static void test_each_comparison_includes_or_excludes_its_bound(void **state _unused_)
{
	/* Whether the ports 79, 80 and 81 match, compared with 80. */
	static const bool matches[][3] = {
		[NFT_CMP_EQ] = {0, 1, 0},  [NFT_CMP_NEQ] = {1, 0, 1}, [NFT_CMP_LT] = {1, 0, 0},
		[NFT_CMP_LTE] = {1, 1, 0}, [NFT_CMP_GT] = {0, 0, 1},  [NFT_CMP_GTE] = {0, 1, 1},
	};
	struct fw_packet p = packet();

	for (uint32_t op = 0; op < ARRAY_SIZE(matches); op++) {
		struct nft_expr e;

		begin();
		nft_expr_port(&b, true, NFT_REG_1);
		e = nft_expr_begin(&b, "cmp");
		nl_put_be32(&b, NFTA_CMP_SREG, NFT_REG_1);
		nl_put_be32(&b, NFTA_CMP_OP, op);
		put_data(&b, NFTA_CMP_DATA, (uint8_t[]){0, 80}, 2);
		nft_expr_end(&b, e);
		for (p.port = 79; p.port <= 81; p.port++)
			assert_int_equal(run(&p, NULL).meets == FW_MEETS_YES,
					 matches[op][p.port - 79]);
	}
}

static void test_a_range_includes_both_ends(void **state _unused_)
{
	struct fw_packet p = packet();
	struct nft_expr e;

	begin();
	nft_expr_port(&b, true, NFT_REG_1);
	e = nft_expr_begin(&b, "range");
	nl_put_be32(&b, NFTA_RANGE_SREG, NFT_REG_1);
	put_data(&b, NFTA_RANGE_FROM_DATA, (uint8_t[]){0, 80}, 2);
	put_data(&b, NFTA_RANGE_TO_DATA, (uint8_t[]){0, 81}, 2);
	nft_expr_end(&b, e);
	for (p.port = 79; p.port <= 82; p.port++)
		assert_int_equal(run(&p, NULL).meets == FW_MEETS_YES, p.port == 80 || p.port == 81);
	p.port = 0;
	assert_int_equal(run(&p, NULL).meets, FW_MEETS_MAYBE);
}

static struct fw_act run_one(struct fw_packet p, const char *name, int attribute, uint32_t value)
{
	begin();
	put(name, attribute, value, 0);
	return run(&p, NULL);
}

static void test_expressions_that_must_see_each_packet_are_named(void **state _unused_)
{
	static const struct {
		const char *name;
		int attribute;
		uint32_t value;
		const char *watches;
	} rows[] = {
		{"meta", NFTA_META_KEY, NFT_META_LEN, "length"},
		{"meta", NFTA_META_KEY, NFT_META_PRANDOM, "random"},
		{"meta", NFTA_META_KEY, NFT_META_NFTRACE, "nftrace"},
		{"meta", NFTA_META_KEY, NFT_META_MARK, ""},
		{"log", 0, 0, "log"},
		{"meta", NFTA_META_KEY, NFT_META_CPU, "cpu"},
		{"ct", NFTA_CT_KEY, NFT_CT_PKTS, "ct bytes"},
		{"ct", NFTA_CT_KEY, NFT_CT_BYTES, "ct bytes"},
		{"ct", NFTA_CT_KEY, NFT_CT_AVGPKT, "ct bytes"},
		{"objref", NFTA_OBJREF_IMM_TYPE, NFT_OBJECT_QUOTA, "quota"},
		{"objref", NFTA_OBJREF_IMM_TYPE, NFT_OBJECT_LIMIT, "limit"},
	};

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++)
		assert_string_equal(
			run_one(packet(), rows[i].name, rows[i].attribute, rows[i].value).watches,
			rows[i].watches);
}

static void test_named_counters_and_helpers_match_all_packets(void **state _unused_)
{
	const int type = NFTA_OBJREF_IMM_TYPE;

	assert_int_equal(run_one(packet(), "objref", type, NFT_OBJECT_COUNTER).meets, FW_MEETS_YES);
	assert_int_equal(run_one(packet(), "objref", type, NFT_OBJECT_CT_HELPER).meets,
			 FW_MEETS_YES);
}

static void test_only_destination_nat_redirects(void **state _unused_)
{
	const struct fw_packet p = {.nat = true};

	assert_string_equal(run_one(p, "nat", NFTA_NAT_TYPE, NFT_NAT_DNAT).unread, "DNAT");
	assert_true(run_one(p, "redir", 0, 0).any_verdict);
	assert_false(run_one(p, "nat", NFTA_NAT_TYPE, NFT_NAT_SNAT).any_verdict);
	assert_false(run_one(packet(), "nat", NFTA_NAT_TYPE, NFT_NAT_DNAT).any_verdict);
}

static void test_an_interface_type_needs_a_known_interface(void **state _unused_)
{
	const uint16_t ethernet = 1;
	struct fw_packet p = packet();

	begin();
	nft_expr_meta(&b, NFT_META_IIFTYPE, NFT_REG_1);
	nft_expr_cmp(&b, false, &ethernet, 2);
	assert_int_equal(run(&p, NULL).meets, FW_MEETS_UNREAD);
	p.iif_type = ethernet;
	assert_int_equal(run(&p, NULL).meets, FW_MEETS_YES);
	nft_expr_meta(&b, NFT_META_OIFTYPE, NFT_REG_1);
	assert_int_equal(run(&p, NULL).meets, FW_MEETS_NO);
}

static void test_header_route_and_direction_are_known(void **state _unused_)
{
	struct fw_packet p = packet();

	begin();
	nft_expr_addr(&b, FW_IP, true, NFT_REG_1);
	nft_expr_cmp(&b, false, (uint8_t[]){10, 0, 0, 2}, 4);
	nft_expr_payload(&b, NFT_PAYLOAD_NETWORK_HEADER, 9, 1, NFT_REG_1);
	nft_expr_cmp(&b, false, &p.protocol, 1);
	put("ct", NFTA_CT_DREG, NFT_REG_1, NFTA_CT_KEY, NFT_CT_DIRECTION, 0);
	nft_expr_cmp(&b, false, &(uint8_t){0}, 1);
	nft_expr_payload(&b, NFT_PAYLOAD_NETWORK_HEADER, 6, 2, NFT_REG_1);
	nft_expr_cmp(&b, false, (uint8_t[]){0x40, 0}, 2); /* don't fragment */
	put("fib", NFTA_FIB_DREG, NFT_REG_1, NFTA_FIB_RESULT, NFT_FIB_RESULT_OIF, NFTA_FIB_FLAGS,
	    NFTA_FIB_F_SADDR, 0);
	nft_expr_cmp(&b, false, &p.iif_index, 4);
	assert_int_equal(run(&p, NULL).meets, FW_MEETS_YES);
	p.iif_index = 0;
	assert_string_equal(run(&p, NULL).unread, "fib");
}

static void test_a_queue_verdict_leaves_the_decision_to_a_program(void **state _unused_)
{
	struct fw_packet p = packet();

	begin();
	nft_expr_put_verdict(&b, NF_QUEUE, NULL);
	assert_true(run(&p, NULL).any_verdict);
	assert_string_equal(run(&p, NULL).watches, "queue");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_source_port_by_conntrack_or_ipset),
		cmocka_unit_test(test_source_port_as_the_first_dimension_of_an_ipset),
		cmocka_unit_test(test_meta),
		cmocka_unit_test(test_headers),
		cmocka_unit_test(test_sets),
		cmocka_unit_test(test_what_is_not_understood),
		cmocka_unit_test(test_xt),
		cmocka_unit_test(test_notes),
		cmocka_unit_test(test_netdev),
		cmocka_unit_test(test_after_dnat),
		cmocka_unit_test(test_later_packets),
		cmocka_unit_test(test_each_comparison_includes_or_excludes_its_bound),
		cmocka_unit_test(test_a_range_includes_both_ends),
		cmocka_unit_test(test_expressions_that_must_see_each_packet_are_named),
		cmocka_unit_test(test_named_counters_and_helpers_match_all_packets),
		cmocka_unit_test(test_only_destination_nat_redirects),
		cmocka_unit_test(test_an_interface_type_needs_a_known_interface),
		cmocka_unit_test(test_header_route_and_direction_are_known),
		cmocka_unit_test(test_a_queue_verdict_leaves_the_decision_to_a_program),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
