/* SPDX-License-Identifier: Apache-2.0 */
/* What the planner answers to the rest of the agent. */
#include "core/planner/questions.h"

#include <setjmp.h>
#include <stdarg.h>
#include <string.h>

#include <cmocka.h>

#include "running.h"

static void test_bridged_and_ptp_pods_both_count(void **state _unused_)
{
	_cleanup_(running_free) struct planner *pl = running_new();
	struct learnt *l = &pl->learnt;

	assert_unless(!planner_has_pods(pl), l->bridge.ports.bridged.n, 1);
	assert_unless(!planner_has_pods(pl), l->bridge.ports.n_ptp, 1);
}

static void test_only_a_waiting_change_is_blamed_on_the_last_pod(void **state _unused_)
{
	_cleanup_(running_free) struct planner *pl = running_new();
	struct bridge_use *use = &pl->learnt.bridge;

	use->used = true;
	use->ports.bridged.n = use->ports.n_bridged = 1;
	assert_unless(!planner_waits_for_last_pod(pl), use->pods_mtu_bytes, 1400);
	assert_unless(!planner_waits_for_last_pod(pl), use->next[0], 'b');
	pl->learnt.next_own.node = 7;
	assert_unless(planner_waits_for_last_pod(pl), use->used, false);
	assert_unless(planner_waits_for_last_pod(pl), use->ports.n_bridged, 2);
	assert_unless(planner_waits_for_last_pod(pl), use->ports.n_ptp, 1);
	assert_unless(planner_waits_for_last_pod(pl), use->ports.bridged.n, 2);
}

static void test_new_pods_get_the_mtu_of_running_ones(void **state _unused_)
{
	_cleanup_(running_free) struct planner *pl = running_new();

	pl->learnt.bridge.backend_mtu_bytes = 1500;
	assert_int_equal(planner_pod_mtu(pl), 1500);
	pl->learnt.bridge.pods_mtu_bytes = 1450;
	assert_int_equal(planner_pod_mtu(pl), 1450);
}

static void test_the_bridge_is_named_only_if_all_pods_are_routed_over_it(void **state _unused_)
{
	_cleanup_(running_free) struct planner *pl = running_new();
	struct learnt *l = &pl->learnt;

	l->bridge.ports.bridged.n = 1;
	assert_string_equal(planner_pods_bridge(pl, IPV4), "cni0");
	assert_null(planner_pods_bridge(pl, IPV6));
	assert_unless(planner_pods_bridge(pl, IPV4), l->have_uplink, false);
	assert_unless(planner_pods_bridge(pl, IPV4), l->bridge.ports.bridged.n, 0);
	assert_unless(planner_pods_bridge(pl, IPV4), l->bridge.ports.n_ptp, 1);
	assert_unless(planner_pods_bridge(pl, IPV4), l->bridge.yields[IPV4], true);
	assert_unless(planner_pods_bridge(pl, IPV4), l->net.backend, BACKEND_ALLOC);
}

static void test_a_fault_of_any_family_ends_the_verified_state(void **state _unused_)
{
	_cleanup_(running_free) struct planner *pl = running_new();

	assert_unless(!planner_is_verified(pl), pl->verified_generation, 1);
	pl->verified_generation = 1;
	for (size_t i = 0; i < FAMILY__COUNT; i++)
		assert_unless(planner_is_verified(pl), pl->fault[i], true);
}

static void test_the_backend_is_final_once_the_source_has_decided(void **state _unused_)
{
	_cleanup_(running_free) struct planner *pl = running_new();
	struct learnt *l = &pl->learnt;

	assert_unless(planner_backend_stays(pl), l->have_config, false);
	assert_unless(planner_backend_stays(pl), l->saved.conf, true);
	assert_unless(planner_backend_stays(pl), l->default_backend.origin,
		      DEFAULT_BACKEND_PENDING);
}

static void test_only_a_complete_and_confirmed_state_is_saved(void **state _unused_)
{
	_cleanup_(running_free) struct planner *pl = running_new();
	struct learnt *l = &pl->learnt;

	assert_unless(planner_snapshot_version(pl), l->have_config, false);
	assert_unless(planner_snapshot_version(pl), l->config_problem[0], 'x');
	assert_unless(planner_snapshot_version(pl), l->listed, false);
	assert_unless(planner_snapshot_version(pl), l->have_own, false);
	assert_unless(planner_snapshot_version(pl), l->saved.own, true);
	assert_unless(planner_snapshot_version(pl), l->own_problem[0], 'x');
}

static void test_a_subnet_that_peers_can_reach_is_not_foreign(void **state _unused_)
{
	_cleanup_(running_free) struct planner *pl = running_new();

	pl->foreign_subnet = as_cidr("10.244.9.0/24");
	assert_unless(planner_foreign_subnet(pl).len, pl->foreign_subnet, as_cidr("10.244.0.0/25"));
	assert_unless(planner_foreign_subnet(pl).len, pl->foreign_subnet,
		      as_cidr("192.168.0.0/24"));
}

static void test_pods_are_checked_once_for_each_subnet(void **state _unused_)
{
	_cleanup_(running_free) struct planner *pl = running_new();
	struct learnt *l = &pl->learnt;

	pl->checked_subnet = as_cidr("10.244.9.0/24");
	assert_unless(planner_unchecked_network(pl).len, pl->checked_subnet,
		      l->own.half[IPV4].subnet);
	assert_unless(planner_unchecked_network(pl).len, l->own.half[IPV4].subnet,
		      (struct cidr){0});
}

static void test_policies_are_assumed_from_rules_until_they_are_listed(void **state _unused_)
{
	_cleanup_(running_free) struct planner *pl = running_new();
	struct learnt *l = &pl->learnt;
	struct netpol_flow flow = {.from = ip_from_v4(0x0af40102)};

	l->canary = flow.from;
	assert_unless(!planner_may_deny_probe(pl, &flow, false), pl->enforcers, 1);
	assert_unless(!planner_may_deny_probe(pl, &flow, false), l->netpol.tables_seen, true);
	pl->enforcers = 1;
	assert_unless(planner_may_deny_probe(pl, &flow, false), flow.from, ip_from_v4(1));
	assert_unless(planner_may_deny_probe(pl, &flow, false), l->netpol.listed,
		      NETPOL_BIT(NETPOL_POLICY));
}

static void test_flow_history_knows_whether_pods_share_the_bridge(void **state _unused_)
{
	_cleanup_(running_free) struct planner *pl = running_new();
	struct learnt *l = &pl->learnt;

	l->flow_retention_s = 60;
	l->bridge.ports.bridged.n = 2;
	assert_int_equal(planner_flows(pl).subnet[IPV4].len, 24);
	assert_true(planner_flows(pl).table[0]);
	assert_unless(planner_flows(pl).pods_share_bridge, l->flow_retention_s, 0);
	assert_unless(planner_flows(pl).pods_share_bridge, l->have_own, false);
	assert_unless(planner_flows(pl).pods_share_bridge, l->bridge.ports.bridged.n, 0);
	assert_unless(planner_flows(pl).pods_share_bridge, l->bridge.ports.any_isolated, true);
}

static void test_held_peers_and_a_change_to_host_gw_need_host_routes(void **state _unused_)
{
	_cleanup_(running_free) struct planner *pl = running_new();
	struct learnt *l = &pl->learnt;

	assert_unless(!planner_second_by_routes(pl), l->any_held, true);
	assert_unless(!planner_second_by_routes(pl), l->change.second.backend, BACKEND_HOST_GW);
}

static const char *facts(const struct planner *pl, uint64_t now_ms)
{
	static char buf[4000];

	buf[0] = '\0';
	planner_facts(pl, now_ms, &TEXT(buf));
	return buf;
}

static void test_a_healthy_node_reports_each_fact(void **state _unused_)
{
	_cleanup_(running_free) struct planner *pl = running_new();

	assert_string_equal(facts(pl, 1000), "agent/flanneld none\n"
					     "agent/flanneld/rules-back none\n"
					     "agent/backend vxlan\n"
					     "agent/backend/next none\n"
					     "agent/saved-state/unused none\n"
					     "agent/source none\n"
					     "agent/lease valid\n"
					     "agent/leases/shrank none\n"
					     "agent/leases/malformed none\n"
					     "agent/bridge cni0\n"
					     "agent/bridge/shortcuts none\n"
					     "agent/refused none\n"
					     "agent/guard/source none\n"
					     "agent/guard/unknown none\n"
					     "agent/guard/dropped none\n"
					     "agent/guard/dropped/age 0\n"
					     "agent/guard/pods none\n"
					     "agent/guard/pods/age 0\n");
}

static void test_faults_become_facts(void **state _unused_)
{
	_cleanup_(running_free) struct planner *pl = running_new();
	struct learnt *l = &pl->learnt;

	l->flanneld = (struct culprit){.pid = 7, .unit = "flanneld.service"};
	l->n_malformed = 3;
	l->mass_delete.from = 9;
	l->unreached = as_ip("192.0.2.1");
	l->unreached_port = 2379;
	l->source_up = false;
	strcpy(l->source_problem, "timeout");
	assert_non_null(strstr(facts(pl, 1000), "/flanneld pid 7, flanneld.service\n"));
	assert_non_null(strstr(facts(pl, 1000), "/malformed 3\n"));
	assert_non_null(strstr(facts(pl, 1000), "/shrank 9 to 0\n"));
	assert_non_null(strstr(facts(pl, 1000), "/unreached address 192.0.2.1 port 2379\n"));
	assert_unless(strstr(facts(pl, 1000), "/source timeout"), l->source_up, true);
	assert_unless(strstr(facts(pl, 1000), "/source timeout"), l->have_own, false);
	pl->conf.no_nf_tables = true;
	assert_null(strstr(facts(pl, 1000), "agent/seal"));
	backend_choose(&l->net, BACKEND_WIREGUARD);
	assert_non_null(strstr(facts(pl, 1000), "agent/seal/in none"));
	assert_unless(strstr(facts(pl, 1000), "seal no nf_tables"), pl->conf.no_nf_tables, false);
}

/* Returns whether the facts about this address, or with NULL about all peers, contain `part`. */
static bool tells(struct planner *pl, const char *address, const char *part)
{
	const struct ip ip = address ? as_ip(address) : (struct ip){0};
	char buf[4000] = "";

	planner_node_of(pl, address ? &ip : NULL, &TEXT(buf));
	return strstr(buf, part);
}

static void test_the_flag_that_prevents_masquerading_is_named(void **state _unused_)
{
	_cleanup_(running_free) struct planner *pl = running_new();
	struct planner_conf *c = &pl->conf;

	c->masq[IPV4] = true;
	assert_false(tells(pl, "192.0.2.1", "no-masq"));
	assert_unless(tells(pl, "fd00::1", "--ipv6-masq=false"), c->masq[IPV4], false);
	assert_unless(tells(pl, "fd00::1", "--ipv6-masq=false"), c->masq[IPV6], true);
	c->no_masq[c->n_no_masq++] = as_cidr("192.0.2.0/24");
	assert_unless(tells(pl, "192.0.2.1", "--no-masq=192.0.2.0/24"), c->masq[IPV4], false);
	assert_false(tells(pl, "198.51.100.1", "no-masq"));
	c->masq[IPV6] = true;
	c->no_masq[0] = as_cidr("::/0");
	assert_true(tells(pl, "fd00::1", "--no-masq="));
	assert_false(tells(pl, "192.0.2.1", "no-masq"));
}

static void test_an_address_is_traced_to_its_lease(void **state _unused_)
{
	const struct lease good = running_lease("10.244.1.0/24", "192.168.0.2");
	const struct lease outside = running_lease("10.9.0.0/24", "192.168.0.3");
	_cleanup_(running_free) struct planner *pl =
		running_new_with((struct lease[]){good, outside}, 2);

	assert_unless(tells(pl, "10.244.0.5", "holder/10.244.0.5 ours"), pl->learnt.have_own,
		      false);
	assert_true(tells(pl, "10.244.1.5", "subnet 10.244.1.0/24 node 192.168.0.2"));
	assert_false(tells(pl, "10.244.1.5", "agent/note"));
	assert_true(tells(pl, "10.244.2.5", "holder/10.244.2.5 none"));
	assert_unless(tells(pl, "10.9.0.5", "agent/note/10.9.0.5"), pl->learnt.have_own, false);
	assert_true(tells(pl, NULL, "10.244.0.0/16"));
	assert_true(tells(pl, NULL, "192.168.0.2"));
	assert_false(tells(pl, NULL, "192.168.0.3"));
}

static uint16_t arrival_port(const struct planner *pl)
{
	struct fw_arrival a;

	planner_arrival(pl, &a);
	return a.port[IPV4];
}

static void test_the_port_is_known_with_a_configuration_and_an_uplink(void **state _unused_)
{
	_cleanup_(running_free) struct planner *pl = running_new();
	struct learnt *l = &pl->learnt;

	assert_unless(arrival_port(pl) == 8472, l->have_config, false);
	assert_unless(arrival_port(pl) == 8472, l->have_uplink, false);
}

static void test_a_new_host_address_in_the_pod_subnet_is_reported_at_once(void **state _unused_)
{
	_cleanup_(running_free) struct planner *pl = running_new();
	const struct iface_addr address = {as_cidr("10.244.0.9/24")};
	const struct iface docker = {9, "docker0", .up = true, .n_addrs = 1, .addrs = &address};
	const struct uplink uplink = pl->learnt.uplink;

	pl->conf.bridge = true;
	running_feed(pl,
		     (struct event){.type = EVENT_UPLINK,
				    .uplink = {&uplink, .ifaces = &(struct ifaces){&docker, 1}}});
	assert_non_null(conditions_find(&pl->host_conditions, FAULT_ADDRESS_CONFLICT));
}

static void test_only_answered_probes_refute_a_note_about_the_firewall(void **state _unused_)
{
	_cleanup_(running_free) struct planner *pl = running_new();
	struct reach_peer peer = {
		.to = as_ip("10.244.1.0"), .state = REACH_ANSWERS, .got_bytes = 64};
	const struct event round = {.type = EVENT_MEASURED,
				    .measured = {&peer, 1, &(struct reach_needs){0}}};

	running_feed(pl, round);
	assert_true(chain_notes_are_refuted(&pl->input_notes, 1));
	peer = (struct reach_peer){.to = peer.to, .state = REACH_SILENT, .n_lost = REACH_LOST};
	running_feed(pl, round);
	assert_false(chain_notes_are_refuted(&pl->input_notes, 1));
}

static void test_a_new_pod_causes_no_address_dump_without_host_ports(void **state _unused_)
{
	_cleanup_(running_free) struct planner *pl = running_new();

	running_feed(pl, (struct event){.type = EVENT_NOTICE, .notice = {OBJECT_BIT(OBJECT_PORT)}});
	assert_int_equal(pl->learnt.host_ms, RESYNC_NEVER);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_bridged_and_ptp_pods_both_count),
		cmocka_unit_test(test_the_bridge_is_named_only_if_all_pods_are_routed_over_it),
		cmocka_unit_test(test_a_fault_of_any_family_ends_the_verified_state),
		cmocka_unit_test(test_the_backend_is_final_once_the_source_has_decided),
		cmocka_unit_test(test_only_a_complete_and_confirmed_state_is_saved),
		cmocka_unit_test(test_a_subnet_that_peers_can_reach_is_not_foreign),
		cmocka_unit_test(test_pods_are_checked_once_for_each_subnet),
		cmocka_unit_test(test_policies_are_assumed_from_rules_until_they_are_listed),
		cmocka_unit_test(test_flow_history_knows_whether_pods_share_the_bridge),
		cmocka_unit_test(test_held_peers_and_a_change_to_host_gw_need_host_routes),
		cmocka_unit_test(test_only_a_waiting_change_is_blamed_on_the_last_pod),
		cmocka_unit_test(test_new_pods_get_the_mtu_of_running_ones),
		cmocka_unit_test(test_a_healthy_node_reports_each_fact),
		cmocka_unit_test(test_faults_become_facts),
		cmocka_unit_test(test_the_flag_that_prevents_masquerading_is_named),
		cmocka_unit_test(test_an_address_is_traced_to_its_lease),
		cmocka_unit_test(test_the_port_is_known_with_a_configuration_and_an_uplink),
		cmocka_unit_test(test_a_new_host_address_in_the_pod_subnet_is_reported_at_once),
		cmocka_unit_test(test_only_answered_probes_refute_a_note_about_the_firewall),
		cmocka_unit_test(test_a_new_pod_causes_no_address_dump_without_host_ports),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
