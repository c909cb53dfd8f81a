/* SPDX-License-Identifier: Apache-2.0 */
#include "core/outcome/firewall_paths.h"

#include <netinet/in.h>
#include <setjmp.h>
#include <stdarg.h>
#include <string.h>

#include <cmocka.h>

static const struct firewall_drop drop = {"rule 1 in chain x", "nft list"};
static struct condition last;

static struct ip ip_of(const char *text)
{
	struct ip ip;

	assert_true(ip_parse(text, &ip));
	return ip;
}

static struct firewall_ends ends(void)
{
	struct firewall_ends e = {
		.address = ip_of("192.168.0.1"),
		.uplink = "eth0",
		.pod_link = "cni0",
		.internet = {.to = ip_of("198.41.0.4"), .lookup.dev = "wan"},
	};

	assert_true(cidr_parse("10.244.0.0/16", &e.network));
	assert_true(cidr_parse("10.244.1.0/24", &e.subnet));
	return e;
}

static const char *file_of(const struct published_ports *ports)
{
	static char text[FIREWALL_PATHS_FILE_SIZE];

	firewall_paths_format_ports(ports, &TEXT(text));
	return text;
}

static void see(struct published_ports *ports, uint8_t protocol, const char *from, const char *to,
		uint16_t port)
{
	const struct firewall_ends e = ends();
	const struct service_attempt a = {protocol, {ip_of(from), 40000}, {ip_of(to), port}};

	firewall_paths_add_connection(&e, &a, ports);
}

/* Takes the verdicts `n` times, and returns "STATE CONDITION". The outcome begins as ok. */
static const char *after(struct firewall_paths *f, int n, struct firewall_verdicts v,
			 bool has_passed, enum fault earlier)
{
	_cleanup_(status_fini) struct status s = {.outcomes[OUTCOME_OUTSIDE].state = OUTCOME_OK};
	const struct worked worked = {"/run", .has[WORKED_INTERNET_RULES] = has_passed};
	static char line[100];

	while (n--)
		firewall_paths_take(f, &v, &worked);
	if (earlier != FAULT_NONE)
		conditions_add(&s.conditions, earlier, "earlier");
	firewall_paths_status(f, &worked, "/var", &s);
	last = (struct condition){0};
	for (const struct condition *c = s.conditions.first; c; c = c->next)
		last = *c;
	status_conclude(&s);
	text_add(&TEXT(line), "%s %s", outcome_state_names[s.outcomes[OUTCOME_OUTSIDE].state],
		 last.fault == FAULT_NONE ? "-" : fault_name(last.fault));
	return line;
}

static void test_the_packets_stand_for_all_senders(void **state _unused_)
{
	const struct firewall_ends e = ends();
	const struct published_port port = {30053, .is_udp = true};
	const struct fw_packet out = firewall_paths_to_internet(&e);
	const struct fw_packet before = firewall_paths_to_port(&e, &port);
	const struct fw_packet in = firewall_paths_to_pods(&e, &port);

	assert_true(out.saddr_len == 24 && !out.port && ip_eq(&out.daddr, &e.internet.to));
	assert_true(strcmp(out.iif, "cni0") == 0 && strcmp(out.oif, "wan") == 0);
	assert_true(!ip_is_set(&before.saddr) && ip_eq(&before.daddr, &e.address));
	assert_true(before.protocol == IPPROTO_UDP && before.port == 30053);
	assert_true(in.after_dnat && in.daddr_len == 24 && !in.port);
	assert_true(strcmp(in.iif, "eth0") == 0 && strcmp(in.oif, "cni0") == 0);
}

static void test_only_outside_clients_of_the_node_count(void **state _unused_)
{
	struct published_ports ports = {0};

	see(&ports, IPPROTO_TCP, "10.244.2.9", "192.168.0.1", 1);
	see(&ports, IPPROTO_TCP, "192.168.0.1", "192.168.0.1", 2);
	see(&ports, IPPROTO_TCP, "192.168.0.9", "10.96.0.1", 3);
	see(&ports, IPPROTO_SCTP, "192.168.0.9", "192.168.0.1", 4);
	see(&ports, IPPROTO_TCP, "192.168.0.9", "192.168.0.1", 5);
	see(&ports, IPPROTO_TCP, "192.168.0.8", "192.168.0.1", 5);
	see(&ports, IPPROTO_UDP, "192.168.0.9", "192.168.0.1", 5);
	see(&ports, IPPROTO_TCP, "192.168.0.9", "192.168.0.1", 6);
	see(&ports, IPPROTO_TCP, "192.168.0.9", "192.168.0.1", 7);
	assert_int_equal(ports.n, 4);
	/* A port is stored only while it has a DNAT rule, and no drop. */
	ports.v[0].has_rule = ports.v[1].has_rule = ports.v[2].has_rule = true;
	ports.v[2].drop = drop;
	assert_string_equal(file_of(&ports), "5/tcp\n5/udp\n");
}

static void test_the_file_may_have_anything(void **state _unused_)
{
	struct published_ports ports = {0};

	firewall_paths_parse_ports("80/tcp\r\n\n0/tcp\n65536/udp\n99999999999/tcp\n81\n/udp\n"
				   "80/tcp\n65535/udp",
				   &ports);
	assert_string_equal(file_of(&ports), "80/tcp\n65535/udp\n");
}

static void test_a_port_without_a_rule_makes_room(void **state _unused_)
{
	static const char full[] = "1/tcp\n2/tcp\n3/tcp\n4/tcp\n5/tcp\n6/tcp\n7/tcp\n8/tcp\n";
	struct published_ports ports = {0};

	firewall_paths_parse_ports(full, &ports);
	firewall_paths_parse_ports("9/tcp", &ports);
	assert_string_equal(file_of(&ports), full);
	for (uint16_t port = 10; port < 30; port++)
		see(&ports, IPPROTO_TCP, "192.168.0.9", "192.168.0.1", port);
	assert_int_equal(ports.n, ARRAY_SIZE(ports.v));
	for (size_t i = 0; i <= FIREWALL_PATHS_PORTS; i++)
		ports.v[i].has_rule = true;
	assert_string_equal(file_of(&ports), full);
	ports.v[1].has_rule = ports.v[2].has_rule = false;
	assert_string_equal(file_of(&ports),
			    "1/tcp\n3/tcp\n4/tcp\n5/tcp\n6/tcp\n7/tcp\n8/tcp\n10/tcp\n");
}

static void test_the_internet_is_a_fault_only_if_it_was_open(void **state _unused_)
{
	const struct firewall_verdicts closed = {.internet = drop};
	struct firewall_paths f = {0};

	assert_string_equal(after(&f, 5, closed, false, FAULT_NONE), "ok -");
	assert_false(firewall_paths_is_failing(&f));
	assert_string_equal(after(&f, 2, closed, true, FAULT_NONE), "unknown -");
	assert_true(firewall_paths_is_failing(&f));
	assert_string_equal(after(&f, 1, closed, true, FAULT_NONE), "failing internet-blocked");
	assert_true(text_begins(last.text, drop.place));
	assert_non_null(strstr(last.remedy, "\nnft list\n"));
	assert_non_null(strstr(last.remedy, "/run/worked-internet-rules"));
	assert_string_equal(after(&f, 1, closed, true, FAULT_DNS_OUTSIDE_FAILING),
			    "failing internet-blocked");
	assert_string_equal(after(&f, 1, closed, true, FAULT_OUTSIDE_UNREACHABLE),
			    "failing outside-unreachable");
	assert_string_equal(after(&f, 1, (struct firewall_verdicts){0}, true, FAULT_NONE), "ok -");
}

static void test_a_port_is_a_fault_only_if_it_has_worked_and_still_exists(void **state _unused_)
{
	struct firewall_verdicts v = {.ports = {.n = 3,
						.v = {
							{1, .has_rule = true, .drop = drop},
							{2, .has_worked = true, .drop = drop},
							{3, .has_worked = true, .has_rule = true},
						}}};
	struct firewall_paths f = {0};

	assert_string_equal(after(&f, 5, v, true, FAULT_NONE), "ok -");
	v.ports.v[2].drop = (struct firewall_drop){"the policy"};
	assert_string_equal(after(&f, 2, v, true, FAULT_NONE), "ok -");
	assert_true(firewall_paths_is_failing(&f));
	assert_string_equal(after(&f, 1, v, true, FAULT_NONE), "ok published-port-blocked");
	assert_true(text_ends(last.text, "clients to port 3/TCP"));
	assert_non_null(strstr(last.remedy, "/var/worked-ports"));
	v.ports.v[2].passes_before_dnat = true;
	after(&f, 1, v, true, FAULT_NONE);
	assert_true(text_ends(last.text, "this node's pods, as through port 3/TCP"));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_the_packets_stand_for_all_senders),
		cmocka_unit_test(test_only_outside_clients_of_the_node_count),
		cmocka_unit_test(test_the_file_may_have_anything),
		cmocka_unit_test(test_a_port_without_a_rule_makes_room),
		cmocka_unit_test(test_the_internet_is_a_fault_only_if_it_was_open),
		cmocka_unit_test(test_a_port_is_a_fault_only_if_it_has_worked_and_still_exists),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
