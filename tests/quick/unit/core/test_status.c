/* SPDX-License-Identifier: Apache-2.0 */
/* What the planner concludes from probes and settings. */
#include "core/planner/questions.h"

#include <setjmp.h>
#include <stdarg.h>
#include <string.h>

#include <cmocka.h>

#include "running.h"

static struct losses losses_of(const struct planner *pl, const struct reach_peer paths[2])
{
	struct losses losses;

	status_losses(pl, paths, 2, &losses);
	return losses;
}

static void test_losses_are_counted_for_each_family(void **state _unused_)
{
	_cleanup_(running_free) struct planner *pl = running_new();
	struct reach_peer paths[] = {{.node = as_ip("192.0.2.1"), .state = REACH_ANSWERS},
				     {.node = as_ip("fd00::1"), .state = REACH_ANSWERS}};

	assert_unless(losses_of(pl, paths).all_answer, paths[0].state, REACH_SMALL);
	assert_unless(losses_of(pl, paths).all_answer, paths[0].n_lost, 1);
	assert_unless(losses_of(pl, paths).all_answer, paths[0].n_large_lost, 1);
	paths[0].state = REACH_SILENT;
	assert_unless(losses_of(pl, paths).only_ipv6, paths[0].state, REACH_UNKNOWN);
	assert_unless(losses_of(pl, paths).only_ipv6, paths[0].state, REACH_SMALL);
	assert_unless(losses_of(pl, paths).only_ipv6, paths[1].state, REACH_SILENT);
}

static bool pods_reach_pods(const struct planner *pl)
{
	_cleanup_(status_fini) struct status s;

	planner_status(pl, pl->now_ms, &s);
	return !s.outcomes[OUTCOME_POD_TO_POD].reason;
}

static void test_pod_traffic_is_confirmed_only_if_all_probes_pass(void **state _unused_)
{
	_cleanup_(running_free) struct planner *pl = running_new();
	struct learnt *l = &pl->learnt;

	pl->conf.probes = true;
	l->losses = (struct losses){.measured_ms = 1000, .n_answering = 1};
	l->bridge.ports.bridged.n = 1;
	l->pods.forward_probe[IPV4] = REACH_FORWARD_PROBE_PASSES;
	assert_unless(pods_reach_pods(pl), l->losses.measured_ms, 0);
	assert_unless(pods_reach_pods(pl), l->losses.n_unanswering, 1);
	assert_unless(pods_reach_pods(pl), l->losses.n_answering, 0);
	assert_unless(pods_reach_pods(pl), l->bridge.ports.bridged.n, 0);
	assert_unless(pods_reach_pods(pl), l->bridge.ports.n_ptp, 1);
}

static bool is_guarded(const struct planner *pl)
{
	_cleanup_(status_fini) struct status s;

	planner_status(pl, pl->now_ms, &s);
	return s.leak_guard == STATUS_LEAK_GUARD_WHOLE;
}

static void test_the_leak_guard_is_claimed_only_while_it_is_seen(void **state _unused_)
{
	_cleanup_(running_free) struct planner *pl = running_new();
	struct learnt *l = &pl->learnt;

	backend_choose(&l->net, BACKEND_WIREGUARD);
	pl->sealed = OBJECT_ALL;
	assert_unless(is_guarded(pl), pl->sealed, 0);
	assert_unless(is_guarded(pl), pl->dump_problem[0], 'x');
	assert_unless(is_guarded(pl), l->have_own, false);
}

/* Returns whether there is such a condition, with `detail` in its text or its fix. */
static bool reports(const struct planner *pl, enum fault id, const char *detail)
{
	_cleanup_(status_fini) struct status s;
	const struct condition *c;

	planner_status(pl, pl->now_ms, &s);
	c = conditions_find(&s.conditions, id);
	return c && (strstr(c->text, detail) || strstr(c->remedy, detail));
}

static void test_harmful_and_useless_settings_are_reported(void **state _unused_)
{
	_cleanup_(running_free) struct planner *pl = running_new();
	struct learnt *l = &pl->learnt;

	assert_unless(!reports(pl, FAULT_BRIDGE_PORTS_ISOLATED, "cni0"), l->n_blocked_ports, 2);
	assert_unless(!reports(pl, FAULT_SETTING_IGNORED, "--no-masq"), pl->conf.n_no_masq, 1);
	strcpy(l->uplink.internal, "eth1");
	assert_unless(reports(pl, FAULT_UPLINK_NOT_INTERNAL, "--iface=eth1"), l->have_uplink,
		      false);
}

static void test_the_family_is_named_if_the_other_one_works(void **state _unused_)
{
	_cleanup_(running_free) struct planner *pl = running_new();
	struct learnt *l = &pl->learnt;

	pl->verified_generation = 1;
	l->net.enabled[IPV6] = true;
	l->pods.forward_probe[IPV4] = REACH_FORWARD_PROBE_NO_PATH_IN;
	assert_unless(reports(pl, FAULT_PODS_CUT_OFF, "IPv4"), l->net.enabled[IPV6], false);
	assert_unless(reports(pl, FAULT_PODS_CUT_OFF, "IPv4"), l->pods.forward_probe[IPV6],
		      REACH_FORWARD_PROBE_NO_PATH_IN);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_losses_are_counted_for_each_family),
		cmocka_unit_test(test_pod_traffic_is_confirmed_only_if_all_probes_pass),
		cmocka_unit_test(test_the_leak_guard_is_claimed_only_while_it_is_seen),
		cmocka_unit_test(test_harmful_and_useless_settings_are_reported),
		cmocka_unit_test(test_the_family_is_named_if_the_other_one_works),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
