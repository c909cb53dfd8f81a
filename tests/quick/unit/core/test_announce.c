/* SPDX-License-Identifier: Apache-2.0 */
#include "core/status/announce.h"

#include <setjmp.h>
#include <stdarg.h>
#include <string.h>

#include <cmocka.h>

#define MIN_MS 60000

/* What is learnt at some minutes, and the Events that follow: "MINUTE COUNT PROBLEM". A problem in
 * capitals makes the node unready, and "cut" is about its pods. */
static const struct {
	const char *what;

	struct {
		double at_min;
		const char *problem;
	} learnt[6];

	const char *events;
} cases[] = {
	{"short ones are worth nothing", {{1, "SETUP"}, {1.4, ""}, {2, "REPAIR"}, {2.1, ""}}, ""},
	{"one that lasts is counted up",
	 {{1, "MTU"}, {25, ""}},
	 "1.5 1 MTU\n11.5 2 MTU\n21.5 3 MTU\n25 3 over\n"},
	{"its words may change at first",
	 {{1, "MTU 1"}, {1.3, "MTU 2"}, {5, ""}},
	 "1.5 1 MTU 2\n5 1 over\n"},
	{"another kind replaces it",
	 {{1, "lost"}, {3, "DOWN"}, {5, "old"}, {9, ""}},
	 "1.5 1 lost\n3.5 1 DOWN\n5.5 1 old\n9 1 over\n"},
	{"other words wait", {{1, "a"}, {3, "b"}, {5, "c"}}, "1.5 1 a\n11.5 2 c\n21.5 3 c\n"},
	{"it comes back",
	 {{1, "DOWN"}, {2, ""}, {3, "DOWN"}, {13, ""}},
	 "1.5 1 DOWN\n2 1 over\n3.5 1 DOWN\n13 1 over\n"},
	{"pods that are cut off wait only for a repeat",
	 {{1, "DOWN"}, {2, "cut"}, {2.25, ""}, {2.3, "cut"}, {9, ""}},
	 "1.5 1 DOWN\n2 1 cut\n2.25 1 over\n2.5 1 cut\n9 1 over\n"},
};

static void learn(struct announce *a, const char *problem, uint64_t now_ms)
{
	struct status s = {.ready = problem[0] < 'A' || problem[0] > 'Z'};

	s.problem_id = strcmp(problem, "cut") ? FAULT_NONE : FAULT_PODS_CUT_OFF;
	text_copy(s.problem, sizeof(s.problem), problem);
	announce_update(a, &s, now_ms);
}

static void events_of_problems(void **state _unused_)
{
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		struct announce a = {0};
		uint64_t wake_ms = 0;
		char events[500] = "";
		struct text t = TEXT(events);

		for (uint64_t now_ms = 0, n = 0; now_ms < 30 * MIN_MS; now_ms += 1000) {
			const struct announce_event *e;
			const char *problem = cases[i].learnt[n].problem;
			const bool news = problem && now_ms >= cases[i].learnt[n].at_min * MIN_MS;

			if (news) {
				learn(&a, problem, now_ms);
				n++;
			}
			if (!news && (!wake_ms || now_ms < wake_ms))
				continue;
			e = announce_next(&a, now_ms, &wake_ms);
			if (!e)
				continue;
			text_add(&t, "%g %u %s\n", (double)now_ms / MIN_MS, e->count,
				 e->is_over ? "over" : e->problem);
			assert_true(e->id || e->is_over ||
				    e->last_ms - e->first_ms >= ANNOUNCE_AFTER_MS);
			assert_null(announce_next(&a, now_ms, &wake_ms));
		}
		if (strcmp(events, cases[i].events) != 0)
			fail_msg("%s:\n%swanted:\n%s", cases[i].what, events, cases[i].events);
	}
}

/* The API server was away, and that was the problem. */
static void what_ends_with_the_connection(void **state _unused_)
{
	struct announce a = {0};
	uint64_t wake_ms;

	learn(&a, "no API server", 1000);
	learn(&a, "no API server yet", 5 * MIN_MS);
	announce_begin(&a, 6 * MIN_MS);
	assert_null(announce_next(&a, 6 * MIN_MS, &wake_ms));
	assert_int_equal(wake_ms, 6 * MIN_MS + ANNOUNCE_AFTER_MS);
	learn(&a, "", 6 * MIN_MS + 100);
	assert_null(announce_next(&a, wake_ms, &wake_ms));
	assert_int_equal(wake_ms, 0);
	announce_adopt(&a);
	assert_true(announce_next(&a, 7 * MIN_MS, &wake_ms)->is_over);
	announce_adopt(&a);
	assert_null(announce_next(&a, 7 * MIN_MS, &wake_ms));
	announce_retry(&a);
	assert_true(announce_next(&a, 8 * MIN_MS, &wake_ms)->is_over);
}

static void a_cause_that_is_found_later_replaces_the_event(void **state _unused_)
{
	struct status s = {.ready = READY_YES, .problem = "lost"};
	struct announce a = {0};
	uint64_t wake_ms;

	s.problem_id = s.cause = FAULT_ALL_NODES_LOST;
	announce_update(&a, &s, 0);
	assert_non_null(announce_next(&a, ANNOUNCE_AFTER_MS, &wake_ms));
	s.cause = FAULT_VXLAN_PORT_CLOSED;
	announce_update(&a, &s, ANNOUNCE_AFTER_MS);
	assert_null(announce_next(&a, ANNOUNCE_AFTER_MS, &wake_ms));
	assert_int_equal(wake_ms, 2 * ANNOUNCE_AFTER_MS);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(events_of_problems),
		cmocka_unit_test(what_ends_with_the_connection),
		cmocka_unit_test(a_cause_that_is_found_later_replaces_the_event),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
