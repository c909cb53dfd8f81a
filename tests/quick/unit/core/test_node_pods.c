/* SPDX-License-Identifier: Apache-2.0 */
#include "core/outcome/node_pods.h"

#include <setjmp.h>
#include <stdarg.h>
#include <string.h>

#include <cmocka.h>

#define LATE_MS (2000 + NODE_PODS_GRACE_MS)

static void put(struct node_pods *p, uint64_t id, enum node_pod_state state, uint32_t address,
		uint64_t now_ms)
{
	const struct node_pod pod = {
		.id = id, .state = state, .ip = ip_from_v4(address), .link = "cni0"};

	node_pods_put(p, &pod, now_ms);
}

/* One pod runs. */
static struct node_pods watched(void)
{
	struct node_pods p = {0};

	put(&p, 1, NODE_POD_STARTED, 1, 1000);
	node_pods_set_watched(&p, true, 1000);
	return p;
}

/* "NEW_PODS ADDRESSES PROBLEM" */
static const char *judge_now(const struct node_pods *p, uint64_t now_ms)
{
	_cleanup_(status_fini) struct status s = {.source_up = true, .now_ms = now_ms};
	static char line[100];

	node_pods_status(p, &s);
	status_conclude(&s);
	text_add(&TEXT(line), "%s %s %s", outcome_state_names[s.outcomes[OUTCOME_NEW_PODS].state],
		 outcome_state_names[s.outcomes[OUTCOME_UNIQUE_ADDRESSES].state],
		 fault_status(s.problem_id)->id ?: "-");
	return line;
}

static void see(struct node_pods *p, uint32_t n, uint32_t n_down, uint64_t now_ms)
{
	const struct port_summary ports = {.n_bridged = n, .n_down = n_down};

	node_pods_set_interfaces(p, &ports, n ? "cni0" : "", now_ms);
}

static const char *judge(struct node_pods *p, uint32_t n_interfaces, uint64_t now_ms)
{
	see(p, n_interfaces, 0, now_ms);
	return judge_now(p, now_ms);
}

static void test_pods_of_another_network_do_not_count(void **state)
{
	_cleanup_(node_pods_clear) struct node_pods p = watched();
	_cleanup_(status_fini) struct status s = {0};

	(void)state;
	conditions_add(&s.conditions, FAULT_MIGRATION_PENDING, "Cilium");
	node_pods_status(&p, &s);
	assert_false(s.has_pods);
	conditions_clear(&s.conditions);
	node_pods_status(&p, &s);
	assert_true(s.has_pods);
}

static void test_a_pod_waits(void **state)
{
	_cleanup_(node_pods_clear) struct node_pods p = watched();

	(void)state;
	put(&p, 2, NODE_POD_WAITING, 0, 2000);
	put(&p, 2, NODE_POD_WAITING, 0, 30000);
	assert_string_equal(judge(&p, 1, LATE_MS), "unknown ok -"); /* a volume may be missing */
	node_pods_netns_created(&p, 2000);
	node_pods_netns_connected(&p);
	assert_string_equal(judge(&p, 2, LATE_MS), "unknown ok -"); /* it pulls its image */
	node_pods_netns_created(&p, 2000);
	node_pods_netns_created(&p, LATE_MS - 1);
	assert_string_equal(judge(&p, 1, LATE_MS - 1), "ok ok -");
	assert_string_equal(judge(&p, 1, LATE_MS), "failing ok pods-without-network");
	assert_string_equal(judge(&p, 0, LATE_MS), "unknown ok -"); /* ipvlan */
	put(&p, 3, NODE_POD_STARTED, 3, LATE_MS);
	assert_string_equal(judge(&p, 2, 9ull * LATE_MS), "ok ok -");
}

static void test_a_plugin_cannot_run(void **state)
{
	_cleanup_(node_pods_clear) struct node_pods p = watched();
	_cleanup_(status_fini) struct status s = {.source_up = true, .now_ms = LATE_MS};

	(void)state;
	put(&p, 2, NODE_POD_WAITING, 0, 2000);
	see(&p, 2, 0, 2000);
	conditions_add(&s.conditions, FAULT_CNI_PLUGIN_INVALID, "loopback");
	node_pods_status(&p, &s);
	status_conclude(&s);
	assert_int_equal(s.problem_id, FAULT_PODS_WITHOUT_NETWORK);
	assert_non_null(strstr(s.conditions.first->text, "loopback"));
	assert_string_equal(s.conditions.first->diagnose, "loden doctor");
}

static void test_attempts_that_prove_nothing(void **state _unused_)
{
	_cleanup_(node_pods_clear) struct node_pods p = watched();

	node_pods_netns_created(&p, 1000); /* long before the pod */
	put(&p, 2, NODE_POD_WAITING, 0, 20000);
	assert_string_equal(judge(&p, 1, 90000), "unknown ok -");
	node_pods_netns_connected(&p);
	node_pods_netns_created(&p, 89000); /* the plugins may still run */
	assert_string_equal(judge(&p, 1, 90000), "unknown ok -");
	assert_string_equal(judge(&p, 1, 99000), "failing ok pods-without-network");
}

static void test_an_annotation_may_be_refused(void **state)
{
	_cleanup_(node_pods_clear) struct node_pods p = watched();
	const struct node_pod pod = {
		.id = 2, .state = NODE_POD_WAITING, .has_network_annotation = true};

	(void)state;
	node_pods_put(&p, &pod, 2000);
	put(&p, 3, NODE_POD_WAITING, 0, 2000);
	node_pods_netns_created(&p, 2000);
	assert_string_equal(judge(&p, 1, LATE_MS), "unknown ok -");
	node_pods_put(&p, &(struct node_pod){.id = 2, .state = NODE_POD_OTHER}, LATE_MS);
	assert_string_equal(judge(&p, 1, LATE_MS), "unknown ok -");
	node_pods_remove(&p, 3, LATE_MS);
	assert_string_equal(judge(&p, 1, LATE_MS), "ok ok -");
	node_pods_remove(&p, 1, LATE_MS);
	assert_string_equal(judge(&p, 0, LATE_MS), "unknown ok -");
}

static void test_time_without_the_api_server(void **state)
{
	_cleanup_(node_pods_clear) struct node_pods p = watched();

	(void)state;
	put(&p, 2, NODE_POD_WAITING, 0, 2000);
	node_pods_set_watched(&p, false, 3000);
	assert_string_equal(judge(&p, 1, LATE_MS), "unknown unknown -");
	node_pods_set_watched(&p, true, LATE_MS);
	assert_string_equal(judge(&p, 1, LATE_MS), "ok ok -");
}

static void test_the_runtime_has_no_network(void **state)
{
	_cleanup_(node_pods_clear) struct node_pods p = watched();

	(void)state;
	node_pods_set_runtime(&p, true, 2000);
	node_pods_set_runtime(&p, true, 30000);
	assert_string_equal(judge(&p, 1, LATE_MS - 1), "unknown ok -");
	assert_string_equal(judge(&p, 1, LATE_MS), "failing ok runtime-without-network");
	node_pods_set_runtime(&p, false, LATE_MS);
	assert_string_equal(judge(&p, 1, LATE_MS), "ok ok -");
}

static void test_one_address_twice(void **state)
{
	_cleanup_(node_pods_clear) struct node_pods p = watched();

	(void)state;
	put(&p, 2, NODE_POD_STARTED, 1, 2000);
	assert_string_equal(judge(&p, 2, LATE_MS - 1), "ok unknown -");
	assert_string_equal(judge(&p, 2, LATE_MS), "ok failing pod-address-shared");
	put(&p, 1, NODE_POD_OTHER, 1, LATE_MS); /* it terminates */
	assert_string_equal(judge(&p, 1, LATE_MS), "ok ok -");
}

static void test_an_interface_is_lost(void **state)
{
	_cleanup_(node_pods_clear) struct node_pods p = watched();
	const uint64_t late_ms = 3000 + NODE_PODS_LOST_MS;

	(void)state;
	put(&p, 2, NODE_POD_STARTED, 2, 1000);
	node_pods_put(&p, &(struct node_pod){.id = 9, .state = NODE_POD_STARTED, .link = "cali1"},
		      1000);
	see(&p, 2, 0, 2000);
	assert_string_equal(judge_now(&p, late_ms), "ok ok -");
	see(&p, 2, 1, 3000);
	assert_string_equal(judge_now(&p, late_ms - 1), "ok ok -");
	assert_string_equal(judge_now(&p, late_ms), "ok ok pod-interface-lost");
	see(&p, 2, 0, 3000);
	assert_string_equal(judge_now(&p, late_ms), "ok ok -");

	see(&p, 1, 0, 3000);
	put(&p, 3, NODE_POD_STARTED, 3, 4000);
	assert_string_equal(judge_now(&p, late_ms), "ok ok pod-interface-lost");
	put(&p, 3, NODE_POD_OTHER, 3, 4000); /* both may be Jobs that have finished */
	assert_string_equal(judge_now(&p, late_ms), "ok ok -");
	assert_string_equal(judge_now(&p, late_ms + 1000), "ok ok pod-interface-lost");
	node_pods_remove(&p, 2, 5000);
	assert_string_equal(judge_now(&p, 9 * late_ms), "ok ok -");
}

static void test_the_limit(void **state)
{
	_cleanup_(node_pods_clear) struct node_pods p = watched();

	(void)state;
	for (uint32_t id = 2; id < 2 * LIMIT_NODE_PODS; id++)
		put(&p, id, NODE_POD_WAITING, 0, 2000);
	assert_int_equal(p.all.n, LIMIT_NODE_PODS);
	assert_string_equal(judge(&p, 1, LATE_MS), "unknown unknown -");
}

static void test_only_a_watched_start_proves_that_pods_can_start(void **state _unused_)
{
	struct node_pods watch = {0};

	node_pods_put(&watch, &(struct node_pod){1, NODE_POD_STARTED}, 1000);
	watch.watched_ms = 1000;
	node_pods_put(&watch, &(struct node_pod){2, NODE_POD_WAITING}, 2000);
	assert_int_equal(watch.started_ms, 0);
	node_pods_put(&watch, &(struct node_pod){2, NODE_POD_STARTED}, 3000);
	assert_int_equal(watch.started_ms, 3000);
	map_fini(&watch.all);
}

static void test_ready_dns_pods_take_turns(void **state _unused_)
{
	_cleanup_(node_pods_clear) struct node_pods p = watched();

	assert_null(node_pods_dns_server(&p, 0));
	for (uint64_t id = 2; id < 5; id++)
		node_pods_put(&p,
			      &(struct node_pod){.id = id,
						 .state = NODE_POD_STARTED,
						 .is_ready = id != 3,
						 .is_dns_server = true},
			      1000);
	for (unsigned turn = 0; turn < 4; turn++)
		assert_int_equal(node_pods_dns_server(&p, turn)->id, turn % 2 ? 4 : 2);
}

static void test_a_tenant_cannot_be_the_canary(void **state _unused_)
{
	_cleanup_(node_pods_clear) struct node_pods p = {.own_namespace = "kube-flannel"};
	struct node_pod pod = {.id = 1,
			       .state = NODE_POD_STARTED,
			       .is_canary = true,
			       .ip = ip_from_v4(1),
			       .name = "kube-flannel2/c"};

	node_pods_put(&p, &pod, 1000);
	assert_null(node_pods_canary(&p));
	text_copy(pod.name, sizeof(pod.name), "kube-flannel/c");
	node_pods_put(&p, &pod, 1000);
	assert_non_null(node_pods_canary(&p));
	pod.state = NODE_POD_WAITING;
	node_pods_put(&p, &pod, 1000);
	assert_null(node_pods_canary(&p));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_pods_of_another_network_do_not_count),
		cmocka_unit_test(test_a_pod_waits),
		cmocka_unit_test(test_a_plugin_cannot_run),
		cmocka_unit_test(test_attempts_that_prove_nothing),
		cmocka_unit_test(test_an_annotation_may_be_refused),
		cmocka_unit_test(test_time_without_the_api_server),
		cmocka_unit_test(test_the_runtime_has_no_network),
		cmocka_unit_test(test_one_address_twice),
		cmocka_unit_test(test_an_interface_is_lost),
		cmocka_unit_test(test_the_limit),
		cmocka_unit_test(test_only_a_watched_start_proves_that_pods_can_start),
		cmocka_unit_test(test_ready_dns_pods_take_turns),
		cmocka_unit_test(test_a_tenant_cannot_be_the_canary),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
