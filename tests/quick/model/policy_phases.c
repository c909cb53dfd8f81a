/* SPDX-License-Identifier: Apache-2.0 */
/* While the planner waits for an uplink or a lease, it follows policies, and nothing else. */
#include <setjmp.h>
#include <stdarg.h>
#include <string.h>

#include <cmocka.h>

#include "../unit/core/running.h"
#include "../unit/policy_yaml.h"
#include "rig.h"

static struct scene {
	struct sim kernel;
	struct rig rig;
	struct netconf net;
	struct netpol *np;
	uint64_t policy;
	size_t n_other_ops; /* on objects that policies do not own */
} s;

static void on_plan(void *arg _unused_, const struct plan *plan, const struct repair *r _unused_)
{
	for (size_t i = 0; i < plan->n; i++)
		s.n_other_ops += !netpol_has(&plan->ops[i].object);
}

/* Lets the engine and the planner run. The simulated kernel does not get the set elements. */
static void settle(void)
{
	struct arena a = {0};

	for (int round = 0; round < 5; round++) {
		struct sync_job job = {SYNC_COMPUTED};

		while (s.np->engine && job.type != SYNC_IDLE) {
			job = sync_next(s.np, WORK_SLICE, s.rig.now_ms, &a);
			if (job.type == SYNC_LIST)
				sync_listed(s.np, NULL, s.rig.now_ms);
			if (job.type == SYNC_APPLY)
				sync_applied(s.np, &job.plan, NULL, 0, s.rig.now_ms);
		}
		rig_feed(&s.rig, (struct event){.type = EVENT_TIMER});
		rig_run(&s.rig, s.rig.now_ms + 100);
	}
	arena_fini(&a);
}

static void tell(struct netpol_news news)
{
	rig_feed(&s.rig, (struct event){.type = EVENT_NETPOL, .netpol = &news});
}

static void add_policy(void)
{
	static const char text[] = "{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, "
				   "metadata: {name: deny}, spec: {podSelector: {}}}";
	struct arena a = {0};
	struct netpol_yaml y = {"test", "shop", &a};

	assert_int_equal(netpol_yaml_read(&y, text, strlen(text), &(struct err){""}), 0);
	s.policy = y.v->id;
	tell((struct netpol_news){NETPOL_NEWS_PUT, NETPOL_POLICY, y.v});
	tell((struct netpol_news){NETPOL_NEWS_END, NETPOL_NAMESPACE});
	tell((struct netpol_news){NETPOL_NEWS_END, NETPOL_OWN_POD});
	arena_fini(&a);
	settle();
}

static void delete_policy(void)
{
	tell((struct netpol_news){NETPOL_NEWS_GONE, NETPOL_POLICY,
				  &(struct netpol_item){s.policy}});
	settle();
}

static bool judges_connections(void)
{
	const struct nft_chain *chains = (const void *)s.kernel.of[OBJECT_NFT_CHAIN].items;

	for (size_t i = 0; i < s.kernel.of[OBJECT_NFT_CHAIN].n; i++) {
		if (chains[i].table.role == NFT_ROLE_POLICY && strcmp(chains[i].name, "post") == 0)
			return true;
	}
	return false;
}

static void set_pod_cidr(const char *text)
{
	const struct uplink_hints hints = {.pod_cidr[IPV4] = as_cidr(text)};

	rig_feed(&s.rig, (struct event){.type = EVENT_HINTS, .hints = &hints});
}

static void set_uplink(bool exists)
{
	s.rig.uplink.ifindex = exists ? s.kernel.devs.dev[DEV_UPLINK].ifindex : 0;
	rig_uplink(&s.rig);
	settle();
}

/* Starts an agent without an uplink. `had_subnet_file` means that pods may run. */
static void start(bool had_subnet_file)
{
	const struct planner_conf conf = {
		.bridge = true,
		.bridge_name = "cni0",
		.masq = {true},
		.audit_ms = 30000,
		.previous_mtu_bytes = had_subnet_file ? 1450 : 0,
	};
	char problem[200];

	s = (struct scene){.net = netconf_defaults()};
	sim_init(&s.kernel);
	sim_uplink(&s.kernel, "eth0", 1500);
	rig_init(&s.rig, &conf, &s.kernel);
	s.rig.hooks.plan = on_plan;
	s.rig.uplink = (struct uplink){.name = "eth0", .mtu_bytes = 1500, .up = true, .len = {24}};
	s.rig.uplink.ip[IPV4] = s.rig.uplink.public_ip[IPV4] = as_ip("192.168.0.1");
	s.np = planner_netpol(s.rig.planner);
	backend_choose(&s.net, BACKEND_VXLAN);
	s.net.network[IPV4] = as_cidr("10.244.0.0/16");
	assert_int_equal(netconf_derive(&s.net, &TEXT(problem)), 0);
	tell((struct netpol_news){NETPOL_NEWS_MODE, .mode = NETPOL_ON});
	rig_feed(&s.rig, (struct event){.type = EVENT_CONFIG, .config = {&s.net}});
	tell((struct netpol_news){NETPOL_NEWS_END, NETPOL_POLICY});
	tell((struct netpol_news){NETPOL_NEWS_END, NETPOL_OWN_POD});
}

static int teardown(void **state _unused_)
{
	rig_fini(&s.rig);
	sim_fini(&s.kernel);
	return 0;
}

static void follows_in(enum phase phase)
{
	assert_int_equal(planner_phase(s.rig.planner), phase);
	s.n_other_ops = 0;
	add_policy();
	assert_true(judges_connections());
	assert_true(netpol_is_settled(s.np));
	assert_int_equal(s.np->unverified, 0);
	delete_policy();
	assert_false(judges_connections());
	assert_int_equal(s.n_other_ops, 0);
}

static void policies_wait_for_no_phase(void **state _unused_)
{
	start(true);
	set_pod_cidr("10.244.1.0/24");
	follows_in(PHASE_WAIT_UPLINK);
	set_uplink(true);
	follows_in(PHASE_WAIT_LEASES);
	assert_false(s.rig.is_published);
	rig_list(&s.rig, NULL, 0, 0);
	settle();
	follows_in(PHASE_WAIT_LEASE);
	assert_true(s.rig.is_published);
	assert_int_equal(s.kernel.of[OBJECT_ENVFILE].n, 0);
	s.rig.subnet = as_cidr("10.244.1.0/24");
	rig_own(&s.rig);
	settle();
	assert_true(planner_is_verified(s.rig.planner));
	assert_int_equal(s.kernel.of[OBJECT_ENVFILE].n, 1);
}

static void a_lost_uplink_leaves_the_network_alone(void **state _unused_)
{
	start(false);
	s.rig.subnet = as_cidr("10.244.1.0/24");
	set_uplink(true);
	rig_list(&s.rig, NULL, 0, 0);
	settle();
	set_uplink(false);
	follows_in(PHASE_WAIT_UPLINK);
	set_uplink(true);
	assert_int_equal(s.n_other_ops, 0);
	assert_true(planner_is_verified(s.rig.planner));
}

static void a_new_node_waits_for_its_lease(void **state _unused_)
{
	start(false);
	set_pod_cidr("10.244.1.0/24");
	add_policy();
	assert_int_equal(s.rig.n_dumps, 0);
}

static void the_subnet_must_be_in_the_network(void **state _unused_)
{
	start(true);
	add_policy();
	set_pod_cidr("10.99.1.0/24");
	settle();
	assert_int_equal(s.rig.n_dumps, 0);
	set_pod_cidr("10.244.1.0/24");
	settle();
	assert_true(judges_connections());
}

static void pods_keep_ipv6_rules_without_an_ipv6_uplink(void **state _unused_)
{
	struct port port = {.ifindex = 9, .name = "veth9", .pod = true, .owner = 5};
	const struct cidr subnet4 = as_cidr("10.244.1.0/24");
	struct cidr subnet6;

	start(true);
	s.net.given = s.net.ipv6_from_ipv4 = s.net.enabled[IPV6] = true;
	s.net.network[IPV6] = as_cidr("fd00:10::/48");
	s.rig.planner->learnt.net = s.net;
	subnet6 = netconf_ipv6_subnet(&s.net, &subnet4);
	set_pod_cidr("10.244.1.0/24");
	set_uplink(true);
	add_policy();
	assert_false(cidr_is_set(&s.np->conf.subnet[IPV6]));
	port.ip[IPV6] = cidr_last(&subnet6);
	assert_true(netpol_add_port(s.np, &port));
	rig_feed(&s.rig, (struct event){.type = EVENT_TIMER});
	assert_true(cidr_eq(&s.np->conf.subnet[IPV6], &subnet6));
}

static void the_own_lease_is_no_peer_before_it_is_judged(void **state _unused_)
{
	const struct lease own = running_lease("10.244.1.0/24", "192.168.0.1");

	start(true);
	rig_list(&s.rig, &own, 1, 0);
	assert_int_not_equal(s.rig.planner->learnt.leases.peers[0].state[IPV4], PEER_OK);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_teardown(policies_wait_for_no_phase, teardown),
		cmocka_unit_test_teardown(a_lost_uplink_leaves_the_network_alone, teardown),
		cmocka_unit_test_teardown(a_new_node_waits_for_its_lease, teardown),
		cmocka_unit_test_teardown(the_subnet_must_be_in_the_network, teardown),
		cmocka_unit_test_teardown(pods_keep_ipv6_rules_without_an_ipv6_uplink, teardown),
		cmocka_unit_test_teardown(the_own_lease_is_no_peer_before_it_is_judged, teardown),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
