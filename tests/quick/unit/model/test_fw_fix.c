/* SPDX-License-Identifier: Apache-2.0 */
#include "model/firewall/fw_fix.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

#include "model/firewall/fw_nodes.h"

static const char *nodes_of(const uint32_t *addresses, size_t n, size_t most)
{
	static char buf[200];
	struct peer peers[8] = {0};
	struct fw_nodes nodes;

	for (size_t i = 0; i < n; i++)
		peers[i].lease.half[IPV4].public_ip = ip_from_v4(addresses[i]);
	peers[0].state[IPV4] = PEER_REFUSED;
	nodes = fw_nodes_of(peers, n, false, most);
	fw_nodes_format(&nodes, &TEXT(buf));
	return buf;
}

static void many_nodes_become_networks(void **state _unused_)
{
	const uint32_t addresses[] = {0x01010101, 0x0a000003, 0x0a000002, 0xc0a80009, 0x0a000003};

	assert_string_equal(nodes_of(addresses, 5, 3), "10.0.0.2/32,10.0.0.3/32,192.168.0.9/32");
	assert_string_equal(nodes_of(addresses, 5, 2), "10.0.0.2/31,192.168.0.8/31");
}

static const struct fw_fix_senders senders = {.overlay = "10.0.0.2/32,fd00::2/128,$(reboot),",
					      .direct = "10.0.0.2/32"};

static void the_overlay_is_opened_for_the_senders(void **state _unused_)
{
	const struct fw_fix_traffic ipip = {FW_HOOK_INPUT, .protocol = "4"};
	const struct fw_fix_traffic vxlan = {FW_HOOK_INPUT, .protocol = "udp", .port = 8472};
	struct fw_fix fix = {.family = "ip",
			     .table = "filter",
			     .chain = "INPUT",
			     .iptables = "iptables",
			     .senders = &senders};
	char buf[FW_FIX_SIZE];

	fw_fix_overlay(&fix, &ipip, &TEXT(buf));
	assert_string_equal(buf, "iptables -I INPUT -s 10.0.0.2/32 -p 4 -j ACCEPT\n");
	fix.ufw = true;
	fw_fix_overlay(&fix, &vxlan, &TEXT(buf));
	assert_string_equal(buf, "ufw allow from 10.0.0.2/32 to any port 8472 proto udp\n"
				 "ufw allow from fd00::2/128 to any port 8472 proto udp\n");
	fix.senders = &(struct fw_fix_senders){.overlay = "10.0.0.2/32"};
	fw_fix_overlay(&fix, &ipip, &TEXT(buf));
	assert_string_equal(buf, "loden edit /etc/ufw/before.rules iptables-rule ip filter "
				 "ufw-before-input -s 10.0.0.2/32 -p 4 -j ACCEPT\nufw reload\n");
	fix.senders = &(struct fw_fix_senders){0};
	fw_fix_overlay(&fix, &vxlan, &TEXT(buf));
	assert_string_equal(buf, "ufw allow 8472/udp\n");
}

static void ufw_forwards_only_what_pods_need(void **state _unused_)
{
	const struct fw_fix fix = {"ip", "filter", "FORWARD", .ufw = true, .senders = &senders};
	const struct cidr network = {ip_from_v4(0x0af40000), 16};
	char buf[FW_FIX_SIZE];

	fw_fix_forward(&fix, &network, 1, &TEXT(buf));
	assert_string_equal(buf, "ufw route allow from 10.244.0.0/16\n"
				 "ufw route prepend allow from 10.0.0.2/32 to 10.244.0.0/16\n"
				 "loden edit /etc/ufw/before.rules iptables-rule ip filter "
				 "ufw-before-forward -d 10.244.0.0/16 -m conntrack --ctstate DNAT "
				 "-j ACCEPT\nufw reload\n");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(many_nodes_become_networks),
		cmocka_unit_test(the_overlay_is_opened_for_the_senders),
		cmocka_unit_test(ufw_forwards_only_what_pods_need),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
