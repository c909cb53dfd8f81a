/* SPDX-License-Identifier: Apache-2.0 */
/* Each setting of an xtables match or target has its effect. */
#include "wire/nft/packet.h"

#include <netinet/in.h>
#include <setjmp.h>
#include <stdarg.h>
#include <string.h>

#include <cmocka.h>
#include <linux/netfilter/xt_CT.h>
#include <linux/netfilter/xt_mark.h>
#include <linux/netfilter/xt_multiport.h>
#include <linux/netfilter/xt_tcpudp.h>

#include "../../vary.h"

#define BYTES(info) ((struct nl_bytes){(const uint8_t *)&(info), sizeof(info)})

static enum fw_meets meets(const struct fw_packet *p, const char *name, struct nl_bytes info)
{
	struct fw_act act = {.meets = FW_MEETS_YES};

	nft_packet_xt_match(p, name, 1, info, (struct nft_packet_sets){0}, &act);
	return act.meets;
}

static bool matches(const struct fw_packet *p, const char *name, struct nl_bytes info)
{
	return meets(p, name, info) == FW_MEETS_YES;
}

static void test_tcp_checks_both_ends_of_its_ranges(void **state _unused_)
{
	const struct fw_packet p = {.protocol = IPPROTO_TCP, .port = 80};
	struct xt_tcp m = {{0, UINT16_MAX}, {0, UINT16_MAX}};

	assert_unless(matches(&p, "tcp", BYTES(m)), m.dpts[0], 81);
	assert_unless(matches(&p, "tcp", BYTES(m)), m.dpts[1], 79);
	assert_unless(matches(&p, "tcp", BYTES(m)), m.spts[1], 1023);
	assert_unless(matches(&p, "tcp", BYTES(m)), m.option, 2);
	assert_unless(matches(&p, "tcp", BYTES(m)), m.invflags, XT_TCP_INV_FLAGS);
}

static void test_multiport_checks_the_port_of_its_direction(void **state _unused_)
{
	struct fw_packet p = {.protocol = IPPROTO_TCP, .port = 80};
	struct xt_multiport_v1 m = {XT_MULTIPORT_DESTINATION, 2, {80, 90}, {1}};

	assert_unless(matches(&p, "multiport", BYTES(m)), p.port, 79);
	assert_unless(matches(&p, "multiport", BYTES(m)), p.port, 91);
	assert_unless(matches(&p, "multiport", BYTES(m)), m.flags, XT_MULTIPORT_SOURCE);
	assert_unless(matches(&p, "multiport", BYTES(m)), m.count, XT_MULTI_PORTS + 1);
	assert_int_equal(WITH(p.port, 0, meets(&p, "multiport", BYTES(m))), FW_MEETS_MAYBE);
	m = (struct xt_multiport_v1){XT_MULTIPORT_SOURCE, 1, {FW_VERDICT_SOURCE_PORT}};
	assert_unless(matches(&p, "multiport", BYTES(m)), m.ports[0], 50000);
	assert_unless(matches(&p, "multiport", BYTES(m)), m.ports[0], 30000);
	assert_unless(matches(&p, "multiport", BYTES(m)), m.flags, XT_MULTIPORT_DESTINATION);
}

static void test_only_icmp_for_ipv4_has_a_wildcard_type(void **state _unused_)
{
	struct fw_packet p = {.protocol = IPPROTO_ICMP};
	uint8_t m[4] = {255, 0, 255}; /* type, first and last code, inverted */

	assert_unless(matches(&p, "icmp", BYTES(m)), p.protocol, IPPROTO_UDP);
	p = (struct fw_packet){.v6 = true, .protocol = IPPROTO_ICMPV6};
	m[0] = 128;
	assert_unless(matches(&p, "icmp6", BYTES(m)), m[0], 255);
	assert_unless(matches(&p, "icmp6", BYTES(m)), m[1], 1);
	assert_unless(matches(&p, "icmp6", BYTES(m)), m[3], 1);
}

static void test_known_bits_of_a_mark_can_decide(void **state _unused_)
{
	struct fw_packet p = {.notes[FW_NOTE_MARK] = {.value = 1, .unknown = 2}};
	struct xt_mark_mtinfo1 m = {.mark = 1, .mask = 1};

	assert_true(matches(&p, "mark", BYTES(m)));
	m.mask = 3;
	assert_int_equal(meets(&p, "mark", BYTES(m)), FW_MEETS_UNREAD);
	m.mark = 0;
	assert_int_equal(meets(&p, "mark", BYTES(m)), FW_MEETS_NO);
}

static void test_targets_drop_mark_untrack_or_watch(void **state _unused_)
{
	static const struct {
		const char *name;
		uint16_t flags;
		bool drops, hides_mark, untracks, watches;
	} rows[] = {
		{"DROP", .drops = true},
		{"REJECT", .drops = true},
		{"MARK", .hides_mark = true}, /* an old revision */
		{"SECMARK"},
		{"NOTRACK", .untracks = true},
		{"CT", XT_CT_NOTRACK, .untracks = true},
		{"CT"},
		{"TCPMSS"},
		{"TTL", .watches = true},
		{"CHECKSUM", .watches = true},
		{"LOG", XT_CT_NOTRACK, .watches = true},
	};

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		const struct xt_ct_target_info info = {rows[i].flags};
		struct fw_packet p = {.recorded = FW_FIELD_FLOW};
		struct fw_act act = {0};

		nft_packet_xt_target(&p, rows[i].name, 1, BYTES(info), &act);
		assert_int_equal(act.effect == FW_EFFECT_DROP, rows[i].drops);
		assert_int_equal(p.notes[FW_NOTE_MARK].unknown != 0, rows[i].hides_mark);
		assert_int_equal(p.notes[FW_NOTE_UNTRACKED].value, rows[i].untracks);
		assert_int_equal(act.watches[0] != 0, rows[i].watches);
	}
}

static bool must_see_each(const struct fw_packet *p, const char *name, struct xt_tcp info)
{
	struct fw_act act = {.meets = FW_MEETS_YES};

	nft_packet_xt_match(p, name, 0, BYTES(info), (struct nft_packet_sets){0}, &act);
	return act.meets != FW_MEETS_NO && act.watches[0];
}

static void test_a_match_is_harmless_only_if_its_fields_are_recorded(void **state _unused_)
{
	enum {
		FIN = 0x01,
		SYN = 0x02,
		PSH = 0x08,
		ACK = 0x10,
		URG = 0x20,
		ALL = 0x3f
	};
	const struct xt_tcp any = {{0, UINT16_MAX}, {0, UINT16_MAX}};
	struct fw_packet p = {.protocol = IPPROTO_TCP,
			      .steady = true,
			      .recorded = FW_FIELD_FLOW | FW_FIELD_TCP_STATE};
	struct xt_tcp m = any;

	assert_false(must_see_each(&p, "physdev", any));
	assert_true(must_see_each(&p, "ecn", any));
	assert_true(must_see_each(&p, "of_a_later_kernel", any));
	assert_true(must_see_each(&p, "ttl", any));
	p.recorded |= FW_FIELD_TTL;
	assert_false(must_see_each(&p, "ttl", any));

	m.flg_mask = SYN | ACK;
	m.flg_cmp = ACK;
	assert_false(must_see_each(&p, "tcp", m));
	m.flg_mask = ALL;
	assert_true(must_see_each(&p, "tcp", m));
	m.flg_cmp = FIN | PSH | URG;
	assert_false(must_see_each(&p, "tcp", m));
	m.invflags = XT_TCP_INV_FLAGS;
	assert_false(must_see_each(&p, "tcp", m));

	m = any;
	m.option = 2; /* MSS */
	assert_false(must_see_each(&p, "tcp", m));
	m.option = 5; /* SACK */
	assert_true(must_see_each(&p, "tcp", m));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_tcp_checks_both_ends_of_its_ranges),
		cmocka_unit_test(test_multiport_checks_the_port_of_its_direction),
		cmocka_unit_test(test_only_icmp_for_ipv4_has_a_wildcard_type),
		cmocka_unit_test(test_known_bits_of_a_mark_can_decide),
		cmocka_unit_test(test_targets_drop_mark_untrack_or_watch),
		cmocka_unit_test(test_a_match_is_harmless_only_if_its_fields_are_recorded),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
