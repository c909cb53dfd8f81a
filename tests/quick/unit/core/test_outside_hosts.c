/* SPDX-License-Identifier: Apache-2.0 */
#include "core/outcome/outside_hosts.h"

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <string.h>

#include <cmocka.h>

static struct ip ip(const char *text)
{
	struct ip i = {0};

	assert_true(ip_parse(text, &i));
	return i;
}

static struct worked worked;
static char text[CONDITION_LINE_SIZE];

static struct outside_route by_gateway(void)
{
	return (struct outside_route){.to = outside_hosts_internet(false),
				      .lookup = {.known = true,
						 .unicast = true,
						 .table = 254,
						 .via = ip("192.168.0.1"),
						 .dev = "eth0"}};
}

/* Takes the round `n` times, and returns "STATE ROOT-CAUSE". */
static const char *after(struct outside_hosts *h, int n, struct outside_route route,
			 enum service_reply reply, enum service_reply of_node)
{
	_cleanup_(status_fini) struct status s = {0};
	const struct observation o = {reply ? OUTCOME_BY_CANARY : OUTCOME_BY_NOBODY,
				      {.to.ip = ip("192.168.0.1"), .reply = reply},
				      of_node};
	const struct outcome *outcome = &s.outcomes[OUTCOME_OUTSIDE];
	bool works[WORKED__COUNT] = {0};
	static char line[100];

	while (n--)
		outside_hosts_take(h, &o, &route, 1000, works);
	for (size_t i = 0; i < WORKED__COUNT; i++)
		worked.has[i] |= works[i];
	outside_hosts_status(h, &worked, &s);
	assert_int_equal(ip_is_set(&outcome->probe.to), outcome->is_pending);
	status_conclude(&s);
	if (s.conditions.first)
		condition_format(conditions_cause(&s.conditions, s.conditions.first), &TEXT(text));
	text_add(&TEXT(line), "%s %s",
		 outcome_is_omitted(OUTCOME_OUTSIDE, outcome) ? "omitted"
							      : outcome_state_names[outcome->state],
		 s.conditions.first
			 ? fault_name(conditions_cause(&s.conditions, s.conditions.first)->fault)
			 : "-");
	return line;
}

static void test_only_a_host_that_has_answered_is_a_fault(void **state _unused_)
{
	const struct outside_route r = by_gateway();
	struct outside_hosts h = {0};

	worked = (struct worked){.run_dir = "/run"};
	assert_string_equal(after(&h, 3, r, SERVICE_REPLY_NONE, 0),
			    "omitted outside-never-reached");
	assert_false(outside_hosts_is_failing(&h, &worked));
	assert_string_equal(after(&h, 1, r, SERVICE_REPLY_NO_LISTENER, 0), "ok -");
	assert_string_equal(after(&h, 3, r, SERVICE_REPLY_DENIED, 0), "unknown -");
	assert_string_equal(after(&h, 3, r, SERVICE_REPLY_UNKNOWN, 0), "unknown -");
	assert_string_equal(after(&h, 2, r, SERVICE_REPLY_NONE, 0), "unknown -");
	assert_true(outside_hosts_is_failing(&h, &worked));
	assert_string_equal(after(&h, 1, r, SERVICE_REPLY_NONE, SERVICE_REPLY_NONE),
			    "failing outside-unreachable");
	assert_non_null(strstr(text, "nor can the node"));
	after(&h, 1, r, SERVICE_REPLY_NONE, SERVICE_REPLY_ARRIVED);
	assert_non_null(strstr(text, "but the node itself can"));
	after(&h, 1, r, SERVICE_REPLY_NONE, SERVICE_REPLY_NONE); /* the other host never answered */
	assert_non_null(strstr(text, "but the node itself can"));
}

static void test_the_route_to_the_internet(void **state _unused_)
{
	struct outside_route none = {.to = outside_hosts_internet(false),
				     .lookup = {.known = true, .none = true, .error = ENETUNREACH}};
	struct outside_route to_pod = by_gateway();
	struct outside_hosts h = {0};

	worked = (struct worked){.run_dir = "/run"};
	assert_string_equal(after(&h, 3, none, SERVICE_REPLY_UNKNOWN, 0),
			    "omitted outside-never-reached");
	assert_string_equal(after(&h, 1, none, SERVICE_REPLY_ARRIVED, 0), "ok -");
	to_pod.is_pod_link = true;
	assert_string_equal(after(&h, 3, to_pod, SERVICE_REPLY_ARRIVED, 0),
			    "ok -"); /* a pod routes */
	assert_string_equal(after(&h, 2, none, SERVICE_REPLY_ARRIVED, 0), "unknown -");
	assert_string_equal(after(&h, 1, none, SERVICE_REPLY_ARRIVED, 0),
			    "failing no-default-route");
	assert_non_null(strstr(text, "delete /run/worked-default-route"));
	none.lookup.error = EXDEV;
	none.lookup.has_rule = true;
	none.lookup.rule_priority = 91;
	after(&h, 1, none, SERVICE_REPLY_ARRIVED, 0);
	assert_non_null(strstr(text, "ip rule 91 now rejects"));
	none.lookup.has_rule = false;
	assert_string_equal(after(&h, 3, none, SERVICE_REPLY_ARRIVED, 0), "ok -");
	worked.has[WORKED_DEFAULT_ROUTE] = false;
	to_pod.lookup.via = (struct ip){0};
	assert_string_equal(after(&h, 3, to_pod, SERVICE_REPLY_NONE, 0),
			    "failing default-route-to-pod");
	assert_non_null(strstr(text, "ip -4 route del default dev eth0 table 254"));
	assert_false(worked.has[WORKED_DEFAULT_ROUTE]);
}

static const char *target(const struct outside_hosts *h, struct round_outside settings,
			  const struct outside_route *route, const char *server)
{
	const struct ip name_server = ip(server);
	const struct service_address to = outside_hosts_target(h, &settings, route, &name_server);
	static char buf[IP_STRLEN];

	return ip_is_set(&to.ip) ? ip_format(&to.ip, buf) : "none";
}

static void test_the_host_is_one_that_the_node_uses(void **state _unused_)
{
	const struct round_outside any = {.has_address = true};
	struct outside_route r = by_gateway();
	struct outside_hosts h = {0};

	assert_string_equal(target(&h, any, &r, "9.9.9.9"), "192.168.0.1");
	assert_string_equal(target(&h, (struct round_outside){0}, &r, "9.9.9.9"), "none");
	assert_string_equal(
		target(&h, (struct round_outside){"", true, {ip("10.1.1.1")}}, &r, "9.9.9.9"),
		"10.1.1.1");
	r.is_pod_link = true;
	assert_string_equal(target(&h, any, &r, "9.9.9.9"), "9.9.9.9");
	r.is_pod_link = false;
	after(&h, 1, r, SERVICE_REPLY_NONE, 0);
	assert_string_equal(target(&h, any, &r, "9.9.9.9"), "9.9.9.9");
	assert_string_equal(target(&h, any, &r, "fd00::53"), "192.168.0.1");
	r.to = outside_hosts_internet(true);
	r.lookup.via = ip("fe80::1");
	assert_string_equal(target(&(struct outside_hosts){0}, any, &r, "fd00::53"), "fd00::53");
	assert_string_equal(target(&h, any, &r, "fe80::1"), "none");
}

static void test_a_silent_router_is_no_outage_while_names_resolve(void **state _unused_)
{
	const struct outside_route r = by_gateway();
	struct outside_hosts h = {.has_other_evidence = true};

	worked = (struct worked){.run_dir = "/run"};
	assert_string_equal(after(&h, 1, r, SERVICE_REPLY_ARRIVED, 0), "ok -");
	assert_string_equal(after(&h, 9, r, SERVICE_REPLY_NONE, SERVICE_REPLY_NONE), "unknown -");
	assert_false(outside_hosts_is_failing(&h, &worked));
	h.has_other_evidence = false;
	assert_string_equal(after(&h, 1, r, SERVICE_REPLY_NONE, SERVICE_REPLY_NONE),
			    "failing outside-unreachable");
	h.has_other_evidence = true;
	assert_string_equal(after(&h, 1, r, SERVICE_REPLY_NONE, SERVICE_REPLY_ARRIVED),
			    "failing outside-unreachable");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_only_a_host_that_has_answered_is_a_fault),
		cmocka_unit_test(test_the_route_to_the_internet),
		cmocka_unit_test(test_the_host_is_one_that_the_node_uses),
		cmocka_unit_test(test_a_silent_router_is_no_outage_while_names_resolve),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
