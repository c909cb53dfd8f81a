/* SPDX-License-Identifier: Apache-2.0 */
#include "core/status/local_cause.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

#include "running.h"

static bool blames_runtime(enum ready ready, enum fault one, enum fault other, uint64_t unready_ms)
{
	_cleanup_(status_fini) struct status s = {.ready = ready, .started_ms = 1000};

	conditions_add(&s.conditions, one, "one");
	conditions_add(&s.conditions, other, "other");
	local_cause_add_runtime("/etc/cni/net.d", unready_ms, &s);
	return conditions_find(&s.conditions, FAULT_RUNTIME_NEEDS_RESTART);
}

static void test_a_runtime_is_blamed_only_with_proof(void **state _unused_)
{
	const enum fault outage = FAULT_RUNTIME_WITHOUT_NETWORK;
	const enum fault note = FAULT_SETTING_IGNORED;

	assert_true(blames_runtime(READY_YES, outage, note, 9000));
	assert_false(blames_runtime(READY_YES, note, note, 9000));
	assert_false(blames_runtime(READY_YES, outage, note, 900000)); /* a later outage */
	/* The configuration may be missing. */
	assert_false(blames_runtime(READY_NO, outage, note, 9000));
	assert_false(blames_runtime(READY_YES, outage, FAULT_CNI_UNUSABLE, 9000));
}

/* Returns whether this cause is reported, with `detail` in its text. */
static bool blames(const struct planner *pl, enum fault id, const char *detail)
{
	_cleanup_(conditions_clear) struct conditions found = {0};
	const struct condition *c = local_cause_add(pl, &found);

	return c && c->fault == id && strstr(c->text, detail);
}

static void test_a_missing_carrier_is_a_cause_only_during_an_outage(void **state _unused_)
{
	_cleanup_(running_free) struct planner *pl = running_new();
	struct learnt *l = &pl->learnt;

	l->uplink.no_carrier = true;
	assert_unless(!blames(pl, FAULT_UPLINK_NO_CARRIER, "eth0"), l->losses.n, 1);
	assert_unless(!blames(pl, FAULT_UPLINK_NO_CARRIER, "eth0"), l->losses.all_silent, true);
	assert_unless(!blames(pl, FAULT_UPLINK_NO_CARRIER, "eth0"), l->source_problem[0], 'x');
}

/* Returns whether this fault is reported after a round of probes to these peers. */
static bool blames_route(struct planner *pl, const struct reach_peer peers[2], enum fault id,
			 const char *detail)
{
	status_losses(pl, peers, 2, &pl->learnt.losses);
	return blames(pl, id, detail);
}

static struct reach_peer silent_peer(const char *node, const char *subnet)
{
	return (struct reach_peer){.node = as_ip(node),
				   .subnet = as_cidr(subnet),
				   .to = as_cidr(subnet).ip,
				   .state = REACH_SILENT,
				   .n_lost = REACH_LOST};
}

static struct route_lookup route(const char *value)
{
	struct fact f = {.name = "route/to"};

	text_copy(f.value, sizeof(f.value), value);
	return route_lookup_parse(&f);
}

static void test_a_foreign_route_to_the_pods_of_a_peer_is_a_cause(void **state _unused_)
{
	_cleanup_(running_free) struct planner *pl = running_new();
	struct reach_peer peers[] = {silent_peer("192.168.0.3", "10.244.3.0/24"),
				     silent_peer("192.168.0.2", "10.244.1.0/24")};
	struct route_lookup *r = &peers[1].pod_route;

	*r = route("unicast 10.244.1.0/25 dev tun0 table 254 main 10.244.1.0/25 proto 4");
	assert_true(blames_route(pl, peers, FAULT_ROUTE_HIDES_PODS, "10.244.1.0/25"));
	*r = route("none error 13 Permission denied rule 5");
	assert_true(blames_route(pl, peers, FAULT_IP_RULE, "rule of this node rejects"));
	*r = route("none error 13 Permission denied");
	assert_true(blames_route(pl, peers, FAULT_REJECT_ROUTE, "route of this node rejects"));
	*r = route("unicast default dev flannel.1 table 52");
	assert_false(blames_route(pl, peers, FAULT_IP_RULE, ""));
	*r = route("unicast default dev eth0 table 52");
	assert_true(blames_route(pl, peers, FAULT_IP_RULE,
				 "192.168.0.2 fails, and the route default in table 52"));
	assert_unless(blames_route(pl, peers, FAULT_IP_RULE, ""), pl->learnt.net.backend,
		      BACKEND_ALLOC);

	/* One lost probe is no outage, unless the forward probe fails, too. */
	peers[0].state = peers[1].state = REACH_ANSWERS;
	peers[0].n_lost = peers[1].n_lost = 1;
	assert_unless(!blames_route(pl, peers, FAULT_IP_RULE, ""),
		      pl->learnt.pods.forward_probe[IPV4], REACH_FORWARD_PROBE_NO_PATH_OUT);
}

static void test_another_table_for_an_on_link_node_is_a_cause(void **state _unused_)
{
	_cleanup_(running_free) struct planner *pl = running_new();
	struct reach_peer peers[] = {silent_peer("192.168.0.3", "10.244.3.0/24"),
				     silent_peer("192.168.0.2", "10.244.1.0/24")};
	struct route_lookup *r = &peers[1].node_route;

	*r = route("unicast default dev tun0 table 52 tunnel main 192.168.0.0/24 proto 2 on-link");
	assert_unless(blames_route(pl, peers, FAULT_IP_RULE, "for it to tun0"), r->table, 254);
	assert_unless(blames_route(pl, peers, FAULT_IP_RULE, "for it to tun0"), r->main.on_link,
		      false);
	strcpy(r->dev, "eth0");
	assert_false(blames_route(pl, peers, FAULT_IP_RULE, ""));
}

static void test_a_published_on_link_address_that_the_node_lacks_is_a_cause(void **state _unused_)
{
	_cleanup_(running_free) struct planner *pl = running_new();
	struct learnt *l = &pl->learnt;
	const struct iface_addr address = {as_cidr("192.168.0.9/24")};
	const struct iface eth0 = {.name = "eth0", .up = true, .n_addrs = 1, .addrs = &address};

	l->losses.all_silent = true;
	l->uplink.public_ip[IPV4] = address.cidr.ip;
	assert_unless(blames(pl, FAULT_PUBLIC_IP_WRONG, ""), l->losses.all_silent, false);
	assert_unless(blames(pl, FAULT_PUBLIC_IP_WRONG, ""), l->uplink.public_ip[IPV4],
		      as_ip("192.0.2.1"));
	host_learn(&l->host, &(struct ifaces){&eth0, 1}, "", NULL);
	assert_false(blames(pl, FAULT_PUBLIC_IP_WRONG, ""));
}

static void test_duplicates_and_a_silent_source_are_causes_only_of_losses(void **state _unused_)
{
	_cleanup_(running_free) struct planner *pl = running_new();
	struct learnt *l = &pl->learnt;

	l->losses = (struct losses){.n = 1, .duplicate = {{2}}};
	assert_unless(blames(pl, FAULT_NODE_IP_DUPLICATE, ""), l->losses.n, 0);
	assert_unless(blames(pl, FAULT_NODE_IP_DUPLICATE, ""), l->losses.duplicate.b[0], 0);
	l->losses = (struct losses){.first.state = REACH_SILENT};
	strcpy(l->source_problem, "timeout");
	assert_unless(blames(pl, FAULT_PEERS_STALE, ""), l->losses.first.state, REACH_SMALL);
	assert_unless(blames(pl, FAULT_PEERS_STALE, ""), l->source_problem[0], 0);
}

static enum severity severity_of_cause(const struct planner *pl)
{
	_cleanup_(conditions_clear) struct conditions found = {0};

	return local_cause_add(pl, &found)->severity;
}

static void test_a_full_table_explains_losses_until_they_are_measured_again(void **state _unused_)
{
	_cleanup_(running_free) struct planner *pl = running_new();
	struct learnt *l = &pl->learnt;
	const struct shortage none = {0};

	local_cause_record_shortage(pl, &(struct shortage){FAULT_CONNTRACK_FULL, 96, 100});
	assert_true(blames(pl, FAULT_CONNTRACK_FULL, "nf_conntrack_max is 100"));
	assert_unless(severity_of_cause(pl) == SEVERITY_RISK, l->losses.n, 1);
	assert_unless(severity_of_cause(pl) == SEVERITY_RISK, l->shortage.n_entries, 100);
	assert_unless(severity_of_cause(pl) == SEVERITY_RISK, l->pods.forward_probe[IPV6],
		      REACH_FORWARD_PROBE_NO_PATH_OUT);
	local_cause_record_shortage(pl, &none);
	assert_false(blames(pl, FAULT_CONNTRACK_FULL, ""));

	l->losses.n = 1;
	local_cause_record_shortage(pl, &(struct shortage){FAULT_NEIGHBOURS_FULL, 1024, 1024, 1});
	pl->now_ms += 20000;
	local_cause_record_shortage(pl, &none);
	assert_true(blames(pl, FAULT_NEIGHBOURS_FULL, "gc_thresh3 is 1024"));
	pl->now_ms += 40000;
	local_cause_record_shortage(pl, &none);
	assert_false(blames(pl, FAULT_NEIGHBOURS_FULL, ""));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_a_full_table_explains_losses_until_they_are_measured_again),
		cmocka_unit_test(test_a_runtime_is_blamed_only_with_proof),
		cmocka_unit_test(test_a_missing_carrier_is_a_cause_only_during_an_outage),
		cmocka_unit_test(test_a_foreign_route_to_the_pods_of_a_peer_is_a_cause),
		cmocka_unit_test(test_another_table_for_an_on_link_node_is_a_cause),
		cmocka_unit_test(test_a_published_on_link_address_that_the_node_lacks_is_a_cause),
		cmocka_unit_test(test_duplicates_and_a_silent_source_are_causes_only_of_losses),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
