/* SPDX-License-Identifier: Apache-2.0 */
#include "core/outcome/service_suspect.h"

#include <netinet/in.h>
#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

#include "../vary.h"

#define CLIENT_PORT 40000

static struct service_address address(const char *ip, uint16_t port)
{
	struct service_address a = {.port = port};

	assert_true(ip_parse(ip, &a.ip));
	return a;
}

static struct service_suspects begin(const char *api, struct service_address previous)
{
	const struct service_address first = address(api, 443);
	struct cidr pods;

	assert_true(cidr_parse("10.233.64.0/18", &pods));
	return service_suspects_begin(&first.ip, &pods, &previous);
}

static bool is_suspect(const char *api, const char *ip, uint16_t from_port)
{
	struct service_suspects s = begin(api, (struct service_address){0});
	struct service_address to = address(ip, 80);

	service_suspects_add(&s, &(struct service_attempt){IPPROTO_TCP, {.port = from_port}, to});
	to = service_suspects_choose(&s);
	return ip_is_set(&to.ip);
}

static void test_only_the_service_network(void **state)
{
	(void)state;
	assert_true(is_suspect("10.96.0.1", "10.111.255.254", CLIENT_PORT));
	assert_false(is_suspect("10.96.0.1", "10.112.0.1", CLIENT_PORT));
	assert_true(is_suspect("10.43.0.1", "10.43.9.9", CLIENT_PORT));
	assert_false(is_suspect("10.43.0.1", "10.42.9.9", CLIENT_PORT));
	assert_true(is_suspect("10.233.0.1", "10.233.9.9", CLIENT_PORT));
	assert_false(is_suspect("10.233.0.1", "10.233.64.9", CLIENT_PORT));
	assert_true(is_suspect("fd00:96::1", "fd00:96::a:b", CLIENT_PORT));
	assert_false(is_suspect("fd00:96::1", "fd00:97::a:b", CLIENT_PORT));
	assert_false(is_suspect("10.96.0.2", "10.96.0.3", CLIENT_PORT));
}

static void test_suspects_take_turns(void **state)
{
	const struct service_address all[] = {address("10.96.0.9", 80), address("10.96.0.7", 443),
					      address("10.96.0.7", 80)};
	static const size_t turns[] = {2, 1, 0, 2};
	struct service_address chosen = {0};

	(void)state;
	for (size_t turn = 0; turn < ARRAY_SIZE(turns); turn++) {
		struct service_suspects s = begin("10.96.0.1", chosen);

		for (size_t i = 0; i < ARRAY_SIZE(all); i++)
			service_suspects_add(&s,
					     &(struct service_attempt){IPPROTO_TCP, .to = all[i]});
		chosen = service_suspects_choose(&s);
		assert_int_equal(service_address_cmp(&chosen, &all[turns[turn]]), 0);
	}
}

static bool is_stray(const struct node_pod *pod, const struct service_attempt *attempt)
{
	_cleanup_(node_pods_clear) struct node_pods pods = {0};
	struct service_suspects s = begin("100.64.0.1", (struct service_address){0});

	node_pods_put(&pods, pod, 1000);
	s.clients = &pods;
	service_suspects_add(&s, attempt);
	assert_int_equal(ip_is_set(&s.stray_service),
			 s.has_stray_query && cidr_contains(&s.services, &attempt->to.ip));
	s.stray_service = (struct ip){0};
	s.dns = attempt->to.ip;
	service_suspects_add(&s, attempt);
	assert_false(ip_is_set(&s.stray_service));
	return s.has_stray_query;
}

static void test_queries_to_another_server(void **state _unused_)
{
	struct service_attempt a = {IPPROTO_UDP, address("10.233.64.9", CLIENT_PORT),
				    address("10.43.0.10", 53)};
	struct node_pod pod = {.id = 1, .uses_cluster_dns = true, .ip = a.from.ip};

	assert_unless(is_stray(&pod, &a), pod.uses_cluster_dns, false);
	assert_unless(is_stray(&pod, &a), pod.is_dns_server, true);
	assert_unless(is_stray(&pod, &a), a.protocol, IPPROTO_TCP);
	assert_unless(is_stray(&pod, &a), a.to.port, 54);
	a.to = address("169.254.20.10", 53);
	assert_unless(is_stray(&pod, &a), a.from, address("10.233.64.8", CLIENT_PORT));
	a.to = address("100.64.0.11", 53);
	assert_unless(is_stray(&pod, &a), a.to, address("198.51.100.1", 53));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_only_the_service_network),
		cmocka_unit_test(test_suspects_take_turns),
		cmocka_unit_test(test_queries_to_another_server),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
