/* SPDX-License-Identifier: Apache-2.0 */
#include "core/outcome/canary_room.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

#define NEVER UINT64_MAX

static void put(struct node_pods *p, uint32_t id, const char *name, bool has_canary_label)
{
	struct node_pod pod = {.id = id,
			       .state = NODE_POD_STARTED,
			       .ip = ip_from_v4(id),
			       .is_canary = has_canary_label};

	text_copy(pod.name, sizeof(pod.name), name);
	node_pods_put(p, &pod, 1000);
}

/* Returns the current Pods of a node that runs only the agent. */
static struct node_pods with_agent(void)
{
	struct node_pods p = {.own_namespace = "kube-flannel"};

	put(&p, 1, "kube-flannel/agent", false);
	node_pods_set_watched(&p, true, 1000);
	return p;
}

static uint64_t due_ms(const struct node_pods *p, struct kube_node node, uint64_t patched_ms)
{
	return canary_room_due_ms(&node, p, patched_ms);
}

static void test_a_full_node_gets_the_label(void **state _unused_)
{
	_cleanup_(node_pods_clear) struct node_pods p = with_agent();
	const struct kube_node node = {.max_pods = 2};

	assert_int_equal(due_ms(&p, node, 0), NEVER);
	put(&p, 2, "shop/false-canary", true);
	assert_int_equal(due_ms(&p, node, 0), 0);
	assert_int_equal(due_ms(&p, node, 7), 7 + CANARY_ROOM_SET_PAUSE_MS);
	put(&p, 2, "kube-flannel/canary", true);
	assert_int_equal(due_ms(&p, node, 0), NEVER);
}

static void test_the_label_goes_with_room(void **state _unused_)
{
	_cleanup_(node_pods_clear) struct node_pods p = with_agent();
	struct kube_node node = {.max_pods = 1, .has_no_canary_label = true};

	assert_int_equal(due_ms(&p, node, 0), NEVER);
	node.max_pods = 2;
	assert_int_equal(due_ms(&p, node, 0), 0);
	assert_int_equal(due_ms(&p, node, 7), 7 + CANARY_ROOM_REMOVE_PAUSE_MS);
}

static void test_pressure_counts_once_the_canary_is_evicted(void **state _unused_)
{
	_cleanup_(node_pods_clear) struct node_pods p = with_agent();
	const struct kube_node node = {.max_pods = 110, .admits_only_critical = true};

	put(&p, 2, "kube-flannel/canary", true);
	assert_int_equal(due_ms(&p, node, 0), NEVER);
	node_pods_remove(&p, 2, 2000);
	assert_int_equal(due_ms(&p, node, 0), 0);
}

static void test_nothing_changes_without_facts(void **state _unused_)
{
	_cleanup_(node_pods_clear) struct node_pods p = with_agent();

	assert_int_equal(due_ms(&p, (struct kube_node){0}, 0), NEVER);
	node_pods_set_watched(&p, false, 2000);
	assert_int_equal(due_ms(&p, (struct kube_node){.max_pods = 1}, 0), NEVER);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_a_full_node_gets_the_label),
		cmocka_unit_test(test_the_label_goes_with_room),
		cmocka_unit_test(test_pressure_counts_once_the_canary_is_evicted),
		cmocka_unit_test(test_nothing_changes_without_facts),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
