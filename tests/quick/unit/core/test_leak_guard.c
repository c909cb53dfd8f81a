/* SPDX-License-Identifier: Apache-2.0 */
/* tests/root/guest/wg-no-leaks.sh shows what the kernel does with these rules. */
#include "core/want/leak_guard.h"

#include <setjmp.h>
#include <stdarg.h>
#include <string.h>

#include <cmocka.h>

#include "../../../support/sim/rules.h"
#include "core/want/input.h"

static struct cidr cidr(const char *text)
{
	struct cidr c = {0};

	assert_true(cidr_parse(text, &c));
	return c;
}

static struct lease lease(const char *subnet, const char *node)
{
	return (struct lease){.half[IPV4] = {.subnet = cidr(subnet), .public_ip = cidr(node).ip}};
}

static const struct uplink uplink = {.name = "eth0"};

static struct netconf conf_of(uint8_t backend)
{
	struct netconf net = netconf_defaults();

	backend_choose(&net, backend);
	net.network[IPV4] = cidr("10.244.0.0/16");
	return net;
}

static const struct ip no_servers[BORDER_SERVERS];

/* The host has 10.244.250.1/24, pods in 10.244.1.0/24, and two peers. */
static struct border_layout gaps_of(const struct host_route *routes, size_t n)
{
	const struct cidr networks[IPV__COUNT] = {cidr("10.244.0.0/16")};
	const struct iface_addr addr = {cidr("10.244.250.1/24")};
	const struct iface eth0 = {.name = "eth0", .n_addrs = 1, .addrs = &addr};
	const struct ifaces f = {
		&eth0,	      1, .routes = routes, .n_routes = n - 1, .others = routes + n - 1,
		.n_others = 1};
	const struct lease own = lease("10.244.1.0/24", "10.244.250.1/32");
	const struct peer peers[] = {
		{lease("10.244.2.0/24", "10.244.100.2/32"), .state[IPV4] = PEER_OK},
		{lease("10.244.250.128/25", "192.168.0.3/32"), .state[IPV4] = PEER_REFUSED}};
	const struct netconf net = conf_of(BACKEND_WIREGUARD);
	const struct want_input in = {.conf = &(struct planner_conf){0},
				      .net = &net,
				      .uplink = &uplink,
				      .own = &own,
				      .peers = peers,
				      .n_peers = ARRAY_SIZE(peers)};
	struct border_layout gaps = {0};
	struct host host;

	host_init(&host);
	assert_true(host_learn(&host, &f, "cni0", networks));
	assert_false(host_learn(&host, &f, "cni0", networks));
	assert_true(border_layout_update(&in, &host, &(struct ip){0}, no_servers, &gaps));
	assert_false(border_layout_update(&in, &host, &(struct ip){0}, no_servers, &gaps));
	host_fini(&host);
	return gaps;
}

static void networks_of_the_host_are_gaps_and_stray_routes_are_not(void **state _unused_)
{
	static const struct {
		const char *dst;
		bool on_link;
		const char *gap;
	} rows[] = {
		{"10.244.250.0/24", true, "10.244.250.0/24"},
		{"10.244.200.0/22", false, "10.244.200.0/22"},
		{"10.244.0.0/17"},
		{"10.244.2.0/24", true},
		{"10.244.2.7/32"},
		{"10.244.250.128/26"}, /* a peer that gets no route has pods, too */
		{"10.244.1.5/32", true},
		{"10.244.0.0/16"},
		{"10.0.0.0/8"},
		{"192.168.0.0/24", true},
		{"fd00::/64", true},
	};

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		const struct host_route r = {cidr(rows[i].dst), .unicast = true,
					     .on_link = rows[i].on_link};
		const struct border_layout gaps = gaps_of((struct host_route[]){r, r}, 2);
		char buf[CIDR_STRLEN];

		assert_int_equal(gaps.n_gaps, rows[i].gap != NULL);
		if (rows[i].gap)
			assert_string_equal(cidr_format(gaps.gaps, buf), rows[i].gap);
	}
}

static void of_too_many_gaps_the_host_s_own_network_stays(void **state _unused_)
{
	struct host_route routes[LIMIT_BORDER_GAPS + 2];
	struct border_layout gaps;

	for (uint32_t i = 0; i < ARRAY_SIZE(routes); i++)
		routes[i] = (struct host_route){
			{ip_from_v4(0x0af4fa00 - (i << 8)), 24}, .unicast = true, .on_link = true};
	gaps = gaps_of(routes, ARRAY_SIZE(routes));
	assert_int_equal(gaps.n_gaps, LIMIT_BORDER_GAPS);
	assert_int_equal(gaps.n_left_out, 2);
	assert_true(cidr_eq(gaps.gaps, &routes[0].dst));
}

static void assert_want(uint8_t backend, bool nf_tables, const char *lines)
{
	const struct lease own = lease("10.244.1.0/24", "192.168.0.1/32");
	const struct peer peers[] = {
		{lease("10.244.2.0/24", "10.244.100.2/32"), .state[IPV4] = PEER_OK},
		{lease("10.244.3.0/25", "192.168.0.3/32"), .state[IPV4] = PEER_OTHER},
		/* None of these is sealed. */
		{own, .state[IPV4] = PEER_OURS},
		{lease("10.244.128.0/17", "192.168.0.4/32"), .state[IPV4] = PEER_REFUSED},
		{lease("10.9.0.0/24", "192.168.0.5/32"), .state[IPV4] = PEER_REFUSED}};
	const struct cidr source = cidr("10.244.3.9/32");
	const struct planner_conf conf = {.no_nf_tables = !nf_tables, .masq[IPV4] = true};
	const struct netconf net = conf_of(backend);
	struct border_layout layout = {0};
	const struct want_input in = {&conf,
				      &net,
				      NULL,
				      &uplink,
				      &own,
				      .peers = peers,
				      .n_peers = ARRAY_SIZE(peers),
				      .border = &layout};
	struct netstate want = {0};
	struct arena arena;
	char buf[3000] = "";
	struct text t = TEXT(buf);

	arena_init(&arena, 0);
	border_layout_update(&in, &(struct host){0}, &source.ip, no_servers, &layout);
	leak_guard_want(&in, &arena, &want);
	for (enum object_kind kind = 0; kind < OBJECT__COUNT; kind++) {
		for (size_t i = 0; i < want.of[kind].n; i++) {
			const struct object o = netstate_at(&want, kind, i);

			object_format(&o, NULL, &t);
			text_add(&t, leak_guard_needs(&o) ? "\n" : ", optional\n");
			if (kind == OBJECT_NFT_CHAIN)
				rules_format(o.nft_chain, &t);
		}
	}
	assert_string_equal(buf, lines);
	arena_fini(&arena);
}

static void route_and_rules(void **state _unused_)
{
	assert_want(BACKEND_WIREGUARD, true,
		    "nft_table ip loden_seal\n"
		    "nft_set ip loden_seal subnets24\n"
		    "nft_set ip loden_seal subnets25\n"
		    "nft_set ip loden_seal nodes\n"
		    "nft_element ip loden_seal subnets24 10.244.2.0\n"
		    "nft_element ip loden_seal nodes 10.244.100.2\n"
		    "nft_element ip loden_seal subnets25 10.244.3.0\n"
		    "nft_chain ip loden_seal in with 9 rules\n"
		    "saddr != 10.244.0.0/16 accept\n"
		    "iifname flannel-wg accept\n"
		    "saddr 10.244.1.0/24 iifname != eth0 accept\n"
		    "iifname lo accept\n"
		    "saddr 10.244.3.9 accept\n"
		    "saddr @nodes accept\n"
		    "saddr 10.244.1.0/24 counter drop # never in clear\n"
		    "saddr @subnets24 counter drop # never in clear\n"
		    "saddr @subnets25 counter drop # never in clear\n"
		    "nft_chain ip loden_seal out with 11 rules\n"
		    "daddr != 10.244.0.0/16 accept\n"
		    "oifname flannel-wg accept\n"
		    "daddr 10.244.1.0/24 oifname != eth0 accept\n"
		    "oifname lo accept\n"
		    "daddr 10.244.3.9 accept\n"
		    "daddr @nodes accept\n"
		    "daddr 10.244.1.0/24 counter drop # never in clear\n"
		    "daddr @subnets24 counter drop # never in clear\n"
		    "daddr @subnets25 counter drop # never in clear\n"
		    "other != 0/1 direction 1 accept\n"
		    "saddr 10.244.1.0/24 counter drop # never in clear\n"
		    "nft_chain ip loden_seal routed with 8 rules\n"
		    "daddr != 10.244.0.0/16 accept\n"
		    "oifname flannel-wg accept\n"
		    "daddr 10.244.1.0/24 oifname != eth0 accept\n"
		    "oifname lo accept\n"
		    "daddr 10.244.3.9 accept\n"
		    "daddr @nodes accept\n"
		    "other != 0/1 direction 1 accept\n"
		    "daddr 10.244.0.0/16 counter drop # never in clear\n"
		    "nft_chain ip loden_seal to_nodes with 1 rule\n"
		    "saddr 10.244.1.0/24 daddr @nodes masquerade\n");
	assert_want(BACKEND_WIREGUARD, false,
		    "route 10.244.2.0/24 metric 8192 unreachable\n"
		    "route 10.244.3.0/25 metric 8192 unreachable\n");
	assert_want(BACKEND_VXLAN, true, "");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(networks_of_the_host_are_gaps_and_stray_routes_are_not),
		cmocka_unit_test(of_too_many_gaps_the_host_s_own_network_stays),
		cmocka_unit_test(route_and_rules),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
