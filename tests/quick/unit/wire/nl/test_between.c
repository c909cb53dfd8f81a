/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/nl/between.h"

#include <netinet/in.h>
#include <setjmp.h>
#include <stdarg.h>
#include <string.h>

#include <cmocka.h>
#include <linux/gen_stats.h>
#include <linux/if.h>
#include <linux/if_bridge.h>
#include <linux/netfilter.h>
#include <linux/netfilter/nf_tables.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/pkt_cls.h>
#include <linux/rtnetlink.h>
#include <linux/xfrm.h>

#include "../../vary.h"
#include "attrs.h"

static bool decode_tc(uint16_t type, uint32_t handle, const char *kind, struct between_tc *ret)
{
	const struct tcmsg h = {.tcm_handle = handle, .tcm_info = 7 << 16};
	const struct gnet_stats_queue queue = {.drops = 3};
	struct nl_buf b = NL_REQUEST;
	struct nl_msg m;
	size_t nest;

	nl_begin(&b, type, 0, 0, &h, sizeof(h));
	if (kind)
		nl_put_str(&b, TCA_KIND, kind);
	nest = nl_nest(&b, TCA_OPTIONS);
	nl_put_str(&b, TCA_BPF_NAME, "mesh");
	nl_nest_end(&b, nest);
	nest = nl_nest(&b, TCA_STATS2);
	nl_put(&b, TCA_STATS_QUEUE, &queue, sizeof(queue));
	nl_nest_end(&b, nest);
	m = end_message(&b);
	return between_decode_tc(&m, ret);
}

static void test_filters_have_programs_and_queues_have_drops(void **state _unused_)
{
	struct between_tc tc;

	assert_true(decode_tc(RTM_NEWTFILTER, 1, "bpf", &tc));
	assert_string_equal(tc.program, "mesh");
	assert_int_equal(tc.priority, 7);
	assert_true(decode_tc(RTM_NEWQDISC, 0, "netem", &tc));
	assert_string_equal(tc.program, "");
	assert_int_equal(tc.n_drops, 3);
	assert_false(decode_tc(RTM_NEWTFILTER, 0, "bpf", &tc));
	assert_false(decode_tc(RTM_NEWQDISC, 1, NULL, &tc));
	assert_false(decode_tc(RTM_NEWLINK, 1, "bpf", &tc));
}

static struct between_link decode_link(bool is_port, bool runs, uint16_t setting, uint8_t value)
{
	const struct ifinfomsg h = {.ifi_index = 9,
				    .ifi_flags = runs ? IFF_UP | IFF_RUNNING | IFF_LOWER_UP : 0};
	struct nl_buf b = NL_REQUEST;
	struct between_link link;
	size_t info, data;
	struct nl_msg m;

	nl_begin(&b, RTM_NEWLINK, 0, 0, &h, sizeof(h));
	nl_put_str(&b, IFLA_IFNAME, "x");
	nl_put_u8(&b, IFLA_OPERSTATE, runs ? IF_OPER_UP : IF_OPER_DOWN);
	nl_put_u32(&b, IFLA_LINK_NETNSID, 4);
	info = nl_nest(&b, IFLA_LINKINFO);
	nl_put_str(&b, is_port ? IFLA_INFO_SLAVE_KIND : IFLA_INFO_KIND, "bridge");
	data = nl_nest(&b, is_port ? IFLA_INFO_SLAVE_DATA : IFLA_INFO_DATA);
	nl_put_u8(&b, setting, value);
	nl_nest_end(&b, data);
	nl_nest_end(&b, info);
	m = end_message(&b);
	assert_true(between_decode_link(&m, &link));
	assert_int_equal(link.namespace, 4);
	return link;
}

static void test_bridge_settings_that_drop_packets_are_read(void **state _unused_)
{
	assert_string_equal(decode_link(true, true, IFLA_BRPORT_STATE, BR_STATE_BLOCKING).held,
			    "blocking");
	assert_null(decode_link(true, true, IFLA_BRPORT_STATE, BR_STATE_FORWARDING).held);
	assert_null(decode_link(true, false, IFLA_BRPORT_STATE, BR_STATE_DISABLED).held);
	for (uint8_t on = 0; on < 2; on++) {
		assert_int_equal(decode_link(true, true, IFLA_BRPORT_LOCKED, on).locked, on);
		assert_int_equal(decode_link(true, true, IFLA_BRPORT_BCAST_FLOOD, on).unflooded,
				 !on);
		assert_int_equal(decode_link(true, true, IFLA_BRPORT_MCAST_FLOOD, on).unflooded,
				 !on);
		assert_int_equal(decode_link(false, true, IFLA_BR_VLAN_FILTERING, on).vlans, on);
	}
}

static bool has_generic_xdp(uint16_t id_of_mode)
{
	struct nl_buf b = NL_REQUEST;
	struct between_link link;
	struct nl_msg m;
	size_t xdp;

	nl_begin(&b, RTM_NEWLINK, 0, 0, &(struct ifinfomsg){.ifi_index = 9},
		 sizeof(struct ifinfomsg));
	nl_put_str(&b, IFLA_IFNAME, "x");
	xdp = nl_nest(&b, IFLA_XDP);
	nl_put_u32(&b, id_of_mode, 7);
	nl_put_u32(&b, IFLA_XDP_PROG_ID, 7);
	nl_nest_end(&b, xdp);
	m = end_message(&b);
	assert_true(between_decode_link(&m, &link));
	assert_int_equal(link.xdp, 7);
	return link.generic_xdp;
}

static void test_the_mode_of_an_xdp_program_is_read(void **state _unused_)
{
	assert_true(has_generic_xdp(IFLA_XDP_SKB_PROG_ID));
	assert_false(has_generic_xdp(IFLA_XDP_DRV_PROG_ID));
}

static bool is_arp_table(uint8_t type, uint8_t family, const char *name)
{
	struct nl_buf b = NL_REQUEST;
	struct nl_msg m;
	char buf[8];

	nl_begin(&b, NFNL_SUBSYS_NFTABLES << 8 | type, 0, 0, &(struct nfgenmsg){family},
		 sizeof(struct nfgenmsg));
	if (name)
		nl_put_str(&b, NFTA_TABLE_NAME, name);
	m = end_message(&b);
	return between_decode_arp_table(&m, buf, sizeof(buf));
}

static void test_only_named_arp_tables_are_read(void **state _unused_)
{
	assert_true(is_arp_table(NFT_MSG_NEWTABLE, NFPROTO_ARP, "filter"));
	assert_false(is_arp_table(NFT_MSG_NEWCHAIN, NFPROTO_ARP, "filter"));
	assert_false(is_arp_table(NFT_MSG_NEWTABLE, NFPROTO_IPV4, "filter"));
	assert_false(is_arp_table(NFT_MSG_NEWTABLE, NFPROTO_ARP, NULL));
	assert_false(is_arp_table(NFT_MSG_NEWTABLE, NFPROTO_ARP, "too-long"));
}

static bool is_policy(uint16_t type, const struct xfrm_userpolicy_info *h, bool encrypts)
{
	struct nl_buf b = NL_REQUEST;
	struct nl_msg m;

	nl_begin(&b, type, 0, 0, h, sizeof(*h));
	if (encrypts)
		nl_put(&b, XFRMA_TMPL, &(struct xfrm_user_tmpl){0}, sizeof(struct xfrm_user_tmpl));
	m = end_message(&b);
	return between_decode_policy(&m, &(struct between_policy){0});
}

static void test_only_ipsec_policies_that_block_or_encrypt_are_read(void **state _unused_)
{
	struct xfrm_userpolicy_info h = {.sel.family = AF_INET, .action = XFRM_POLICY_BLOCK};

	assert_false(is_policy(XFRM_MSG_NEWSA, &h, false));
	assert_unless(is_policy(XFRM_MSG_NEWPOLICY, &h, false), h.dir, XFRM_POLICY_MAX);
	assert_unless(is_policy(XFRM_MSG_NEWPOLICY, &h, false), h.sel.prefixlen_s, 33);
	assert_unless(is_policy(XFRM_MSG_NEWPOLICY, &h, false), h.sel.prefixlen_d, 33);
	assert_unless(is_policy(XFRM_MSG_NEWPOLICY, &h, false), h.action, XFRM_POLICY_ALLOW);
	h.action = XFRM_POLICY_ALLOW;
	assert_true(is_policy(XFRM_MSG_NEWPOLICY, &h, true));
}

static void test_requests_name_the_other_namespace(void **state _unused_)
{
	struct nl_buf b = NL_REQUEST;

	assert_true(between_get_links_in(&b, 1, 4));
	assert_int_equal(nl_get_u32(ATTR(&b, ifinfomsg, IFLA_TARGET_NETNSID)), 4);
	assert_true(between_get_addresses_in(&b, 1, 5, false));
	assert_int_equal(nl_get_u32(ATTR(&b, ifaddrmsg, IFA_TARGET_NETNSID)), 5);
	assert_true(between_get_link_in(&b, 1, 0, 2)); /* 0 is a valid id */
	assert_int_equal(ATTR(&b, ifinfomsg, IFLA_TARGET_NETNSID)->value.n, 4);
	assert_true(between_get_link_in(&b, 1, -1, 2));
	assert_int_equal(ATTR(&b, ifinfomsg, IFLA_TARGET_NETNSID)->value.n, 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_filters_have_programs_and_queues_have_drops),
		cmocka_unit_test(test_bridge_settings_that_drop_packets_are_read),
		cmocka_unit_test(test_the_mode_of_an_xdp_program_is_read),
		cmocka_unit_test(test_only_named_arp_tables_are_read),
		cmocka_unit_test(test_only_ipsec_policies_that_block_or_encrypt_are_read),
		cmocka_unit_test(test_requests_name_the_other_namespace),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
