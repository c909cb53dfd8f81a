/* SPDX-License-Identifier: Apache-2.0 */
#include "core/change/preview.h"

#include <setjmp.h>
#include <stdarg.h>
#include <string.h>

#include <cmocka.h>

#include "../../sim/conf.h"

static struct netconf network(uint8_t backend)
{
	struct netconf net = netconf_defaults();
	char complaints[200];

	backend_choose(&net, backend);
	assert_true(cidr_parse("10.244.0.0/16", &net.network[IPV4]));
	assert_int_equal(netconf_derive(&net, &TEXT(complaints)), 0);
	return net;
}

static struct lease lease(const char *subnet, const char *ip, uint8_t backend)
{
	struct lease l = {.backend = backend, .half[IPV4].mac = {{2, 0, 0, 0, 0, 1}}};

	assert_true(cidr_parse(subnet, &l.half[IPV4].subnet));
	assert_true(ip_parse(ip, &l.half[IPV4].public_ip));
	l.half[IPV4].mac.b[5] = l.half[IPV4].public_ip.b[15];
	return l;
}

static void assert_routes(const struct planner *pl, const char *lines)
{
	const struct netstate *want = planner_want(pl);
	char buf[1000] = "";
	struct text t = TEXT(buf);

	for (size_t i = 0; i < want->of[OBJECT_ROUTE].n; i++) {
		struct object o = netstate_at(want, OBJECT_ROUTE, i);

		object_format(&o, NULL, &t);
		text_add(&t, "\n");
	}
	assert_string_equal(buf, lines);
}

/* `network_text` NULL: IPv4 is off. `words` NULL: nothing is lost. */
static void assert_lost(struct planner *now, const char *network_text, const char *words)
{
	struct netconf net = network(BACKEND_VXLAN);
	char lost[600] = "";

	net.enabled[IPV4] = network_text && cidr_parse(network_text, &net.network[IPV4]);
	preview_lost_subnets(now, &net, &TEXT(lost));
	assert_true(words ? strstr(lost, words) != NULL : !lost[0]);
}

/* From vxlan to host-gw: as if all nodes had changed, and the planner that is asked has not. */
static void another_backend(void **state _unused_)
{
	const struct planner_conf conf = {.seed = 1, .spread_threshold = 256, .audit_ms = 30000};
	const struct netconf vxlan = network(BACKEND_VXLAN), host_gw = network(BACKEND_HOST_GW);
	const struct lease own = lease("10.244.0.0/24", "192.168.0.1", BACKEND_VXLAN);
	struct uplink uplink = {.ifindex = 2, .name = "eth0", .mtu_bytes = 1500, .up = true};
	struct planner *now, *then;

	uplink.ip[IPV4] = uplink.public_ip[IPV4] = own.half[IPV4].public_ip;
	uplink.has_public[IPV4] = true;
	uplink.segment.n = 1;
	uplink.segment.routes[0].on_link = true;
	assert_true(cidr_parse("192.168.0.0/24", &uplink.segment.routes[0].dst));
	now = preview_new(NULL, &conf, &vxlan, &uplink, 1000);
	for (int i = 0; i < 2; i++) {
		struct lease l = i ? own : lease("10.244.1.0/24", "192.168.0.2", BACKEND_VXLAN);
		struct event ev = {100000, EVENT_LEASE_PUT, .put = {&l}};
		struct update u;

		step(now, &ev, &u);
		ev = (struct event){100000, EVENT_OWN, .own = {OWN_HELD, &own, .expires_s = -1}};
		step(now, &ev, &u);
	}
	then = preview_new(now, &conf, &host_gw, &uplink, 100000);
	assert_routes(then, "route 10.244.1.0/24 via 192.168.0.2 dev uplink\n");
	assert_non_null(planner_sweep(then));
	planner_free(then);
	then = preview_new(now, &conf, &vxlan, &uplink, 100000);
	assert_routes(then, "route 10.244.1.0/24 via 10.244.1.0 dev overlay onlink\n");
	assert_lost(then, "10.128.0.0/9", NULL);
	assert_lost(then, "10.224.0.0/16", "10.244.0.0/24 of the node at 192.168.0.1");
	assert_lost(then, "10.244.0.0/24", "10.244.1.0/24 of the node at 192.168.0.2");
	assert_lost(then, NULL, "EnableIPv4 is off");
	planner_free(then);
	planner_free(now);
}

int main(void)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test(another_backend)};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
