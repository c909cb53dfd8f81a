/* SPDX-License-Identifier: Apache-2.0 */
#include "core/outcome/outside_names.h"

#include <setjmp.h>
#include <stdarg.h>
#include <string.h>

#include <cmocka.h>

static struct worked worked = {.run_dir = "/run"};
static char text[CONDITION_TEXT_SIZE];

static struct round of_canary(enum service_reply outside, enum service_reply search)
{
	return (struct round){{
		[ROUND_INSIDE_NAME] = {.reply = SERVICE_REPLY_ARRIVED},
		[ROUND_OUTSIDE_NAME] = {.name = "example.com", .reply = outside},
		[ROUND_SEARCH_DOMAIN] = {.name = "example.com.lan", .reply = search},
	}};
}

/* Takes the round `n` times, and returns "STATE CONDITION". The outcome begins as ok. */
static const char *after(struct outside_names *names, int n, struct round canary,
			 enum service_reply at_pod)
{
	_cleanup_(status_fini) struct status s = {.outcomes[OUTCOME_DNS].state = OUTCOME_OK};
	const struct round node = {.of[ROUND_DNS_POD].reply = at_pod};
	static char line[100];

	text_copy(names->queried_pod, sizeof(names->queried_pod), "kube-system/dns");
	while (n--)
		outside_names_take(names, &canary, &node, 1000, &worked, worked.has);
	outside_names_status(names, &worked, &s);
	status_conclude(&s);
	text_copy(text, sizeof(text), s.conditions.first ? s.conditions.first->text : "");
	text_add(&TEXT(line), "%s %s", outcome_state_names[s.outcomes[OUTCOME_DNS].state],
		 s.conditions.first ? fault_name(s.conditions.first->fault) : "-");
	return line;
}

static void test_only_what_has_worked_is_a_fault(void **state _unused_)
{
	const struct round failing = of_canary(SERVICE_REPLY_ERROR, SERVICE_REPLY_ERROR);
	struct outside_names n = {0};

	assert_string_equal(after(&n, 2, failing, 0), "ok -");
	assert_true(outside_names_is_due(&n, &worked, 1000) &&
		    outside_names_is_failing(&n, &worked));
	assert_string_equal(after(&n, 1, failing, 0), "ok dns-inside-only");
	assert_false(outside_names_is_failing(&n, &worked));
	assert_false(outside_names_is_due(&n, &worked, 999 + OBSERVATION_BACKOFF_MS));
	assert_true(outside_names_is_due(&n, &worked, 1000 + OBSERVATION_BACKOFF_MS));
	assert_string_equal(after(&n, 9, of_canary(0, 0), 0), "ok dns-inside-only");
	assert_string_equal(after(&n, 1, of_canary(SERVICE_REPLY_NO_NAME, 0), 0), "ok -");
	assert_string_equal(after(&n, 2, failing, 0), "unknown -");
	assert_string_equal(after(&n, 1, failing, 0), "failing dns-outside-failing");
	assert_true(text_begins(text, "cluster DNS at"));
	assert_true(outside_names_is_due(&n, &worked, 1000));
}

static void test_one_failing_replica_is_found(void **state _unused_)
{
	const struct round well = of_canary(SERVICE_REPLY_ARRIVED, 0);
	struct outside_names n = {0};

	assert_string_equal(after(&n, 1, well, SERVICE_REPLY_ARRIVED), "ok -");
	assert_string_equal(after(&n, 3, well, SERVICE_REPLY_NONE), "failing dns-outside-failing");
	assert_true(text_begins(text, "the DNS pod kube-system/dns"));
	assert_int_equal(n.pod_turn, 1);
}

static void test_a_silent_server_is_not_about_outside_names(void **state _unused_)
{
	struct round silent = of_canary(SERVICE_REPLY_NONE, SERVICE_REPLY_NONE);

	silent.of[ROUND_INSIDE_NAME].reply = SERVICE_REPLY_NONE;
	assert_string_equal(after(&(struct outside_names){0}, 3, silent, 0), "ok -");
}

static void test_a_wildcard_keeps_its_turn(void **state _unused_)
{
	const struct round wild = of_canary(SERVICE_REPLY_ARRIVED, SERVICE_REPLY_ARRIVED);
	struct outside_names n = {0};

	assert_string_equal(after(&n, 2, wild, 0), "unknown -");
	assert_string_equal(after(&n, 1, wild, 0), "failing dns-search-wildcard");
	assert_true(text_begins(text, "the search domain lan has"));
	assert_int_equal(n.search_turn, 0);
	assert_string_equal(
		after(&n, 1, of_canary(SERVICE_REPLY_ARRIVED, SERVICE_REPLY_NO_NAME), 0), "ok -");
	assert_int_equal(n.search_turn, 1);
}

static void test_nxdomain_is_a_fault_only_for_both_names_after_a_record(void **state _unused_)
{
	const struct round found = of_canary(SERVICE_REPLY_ARRIVED, 0);
	const struct round missing = of_canary(SERVICE_REPLY_NO_NAME, 0);
	struct outside_names n = {0};

	worked = (struct worked){.run_dir = "/run"};
	assert_string_equal(after(&n, 4, missing, SERVICE_REPLY_NO_NAME), "ok -");
	assert_string_equal(after(&n, 1, found, 0), "ok -");
	assert_string_equal(outside_names_choose(&n, "example.com"), "example.com");

	/* The upstream server begins to filter the default name. */
	assert_string_equal(after(&n, 1, missing, 0), "unknown -");
	assert_string_equal(after(&n, 3, found, 0), "ok -");
	assert_string_equal(outside_names_choose(&n, "example.com"), "a.root-servers.net");
	assert_string_equal(outside_names_choose(&n, "nas.lan"), "nas.lan");

	assert_string_equal(after(&n, 3, missing, 0), "failing dns-outside-failing");
	assert_non_null(strstr(text, "NXDOMAIN for example.com"));
	assert_string_equal(after(&n, 3, found, SERVICE_REPLY_NO_NAME),
			    "failing dns-outside-failing");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_only_what_has_worked_is_a_fault),
		cmocka_unit_test(test_one_failing_replica_is_found),
		cmocka_unit_test(test_a_silent_server_is_not_about_outside_names),
		cmocka_unit_test(test_a_wildcard_keeps_its_turn),
		cmocka_unit_test(test_nxdomain_is_a_fault_only_for_both_names_after_a_record),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
