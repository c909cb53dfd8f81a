/* SPDX-License-Identifier: Apache-2.0 */
/* ClusterNetworkPolicies, case by case: modes, what is watched and saved, limits and flaws.
 * policies.c checks their verdicts. */
#include <errno.h>

#include "core/netpol/say.h"
#include "policy_cases.h"
#include "wire/kube/netpol_cluster.h"
#include "wire/kube/read.h"
#include "wire/netpol_file.h"
#include "wire/netpol_mode.h"
#include "wire/status/status.h"

#define TIERS NETPOL_BIT(NETPOL_CLUSTER_POLICY)
#define NODES NETPOL_BIT(NETPOL_NODE)

#define ADMIN(rules) "{tier: Admin, priority: 1, subject: {namespaces: {}}, " rules "}"
#define DENY_WEB                                                    \
	ADMIN("ingress: [{name: \"no \\\"web\\\"\", action: Deny, " \
	      "from: [{pods: {podSelector: {matchLabels: {app: web}}}}]}]")
#define NO_MAIL                                                         \
	ADMIN("egress: [{action: Deny, to: [{networks: [0.0.0.0/0]}], " \
	      "protocols: [{tcp: {destinationPort: {number: 25}}}]}]")

static uint64_t put_tier(const char *name, const char *spec)
{
	const uint64_t id = node_put_cluster_policy(&n, name, spec);

	node_put_node(&n, "far", "role=worker", "4=10.0.2.0/24", "InternalIP=192.168.0.2");
	node_list(&n, ~0u);
	return id;
}

static uint64_t enforce(const char *spec)
{
	node_set_modes(&n, NETPOL_ON, NETPOL_ON);
	return put_tier("first", spec);
}

static void delete_network_policy(void)
{
	node_delete(&n, node_put_policy(&n, "shop", "db", "{}"), NETPOL_POLICY);
}

static size_t count_in(const char *set)
{
	size_t count = 0;

	node_settle(&n);
	for (size_t i = 0; i < n.n_elements; i++)
		count += text_begins(n.elements[i].set->name, set);
	return count;
}

static const char *logged(const char *from, const char *to, uint16_t port)
{
	const struct netpol_flow f = flow(from, to, port);
	struct local_pods_verdict v;

	node_settle(&n);
	v = local_pods_judge(netpol_own(&n.np), &f);
	words[0] = '\0';
	if (v.pod)
		say_denied(&(struct say_names){netpol_own(&n.np)}, &f, &v, &TEXT(words));
	return words;
}

static const char *status(void)
{
	struct netpol_status s;

	node_settle(&n);
	netpol_status(&n.np, n.now_ms, &s);
	status_format_netpol(&s, &TEXT(words));
	return words;
}

/* ---- modes ---- */

static void an_audit_changes_no_element(void **state)
{
	(void)state;
	n.n_ops = 0;
	node_set_modes(&n, NETPOL_ON, NETPOL_AUDIT);
	node_put_cluster_policy(&n, "first", DENY_WEB);
	assert_true(passes("10.0.2.2", "10.0.1.2", 80));
	assert_int_equal(n.n_ops, 0);
	assert_string_equal(admits(db), ""); /* although Nodes are not listed */
	assert_true(n.np.scope.all);
	assert_has(logged("10.0.2.2", "10.0.1.2", 80), "would deny it, but is only audited");
	assert_has(logged("10.0.2.2", "10.0.1.2", 81), "policies=db ");
	assert_has(status(), "1 ClusterNetworkPolicy is only audited");

	put_tier("first", ADMIN("ingress: [{action: Accept, from: [{namespaces: {}}]}]"));
	assert_false(passes("10.0.2.2", "10.0.1.2", 81));
}

static void an_audit_alone_leaves_the_address_check_on(void **state)
{
	(void)state;
	node_set_modes(&n, NETPOL_ON, NETPOL_AUDIT);
	put_tier("first", DENY_WEB);
	delete_network_policy();
	assert_true(passes("10.0.2.2", "10.0.1.2", 80));
	assert_false(n.np.conf.audit);
	assert_int_equal(netpol_for_plugin(&n.np), NETPOL_ON);
	assert_has(status(), "on; the cluster has no NetworkPolicy. 1 ClusterNetworkPolicy is");
	node_put_policy(&n, "shop", "db", WEB_TO_DB);
	assert_false(passes("10.0.2.2", "10.0.1.2", 81));
	assert_int_equal(netpol_for_plugin(&n.np), NETPOL_ON);
}

static void the_mode_follows_both_keys(void **state)
{
	enum netpol_mode mode;
	struct err err;

	(void)state;
	enforce(DENY_WEB);
	assert_false(passes("10.0.2.2", "10.0.1.2", 80));
	assert_has(status(), "on; 1 ClusterNetworkPolicy and 1 NetworkPolicy, 1 pod isolated");
	node_set_modes(&n, NETPOL_ON, NETPOL_AUDIT);
	assert_true(passes("10.0.2.2", "10.0.1.2", 80));
	node_set_modes(&n, NETPOL_AUDIT, NETPOL_ON);
	assert_true(passes("10.0.2.2", "10.0.1.2", 80));
	assert_has(status(), "audit; 1 ClusterNetworkPolicy and 1 NetworkPolicy, 1 pod isolated");
	node_set_modes(&n, NETPOL_AUDIT, NETPOL_AUDIT);
	assert_has(status(), "and network-policy, too");
	node_set_modes(&n, NETPOL_ON, NETPOL_ON);
	assert_false(passes("10.0.2.2", "10.0.1.2", 80));
	node_set_modes(&n, NETPOL_ON, NETPOL_OFF);
	assert_true(passes("10.0.2.2", "10.0.1.2", 80));
	assert_false(netpol_needs(&n.np) & (TIERS | NODES));
	assert_int_equal(n.np.store.n_of[NETPOL_CLUSTER_POLICY] + n.np.store.n_of[NETPOL_NODE], 0);
	assert_int_equal(netpol_mode_cluster("onn", 3, &mode, &err), -EINVAL);
	assert_has(err.text, "cluster-network-policy: it must be");
}

/* ---- what is watched ---- */

static void only_a_failure_in_the_mode_on_holds_pods_up(void **state)
{
	struct netpol_news refusal = {NETPOL_NEWS_REFUSED, NETPOL_CLUSTER_POLICY, .problem = "no"};

	(void)state;
	node_set_modes(&n, NETPOL_ON, NETPOL_ON);
	assert_string_equal(admits(db), "the agent waits for the list of ClusterNetworkPolicies");
	node_tell(&n, refusal);
	assert_has(notes(), "no new pod can start");
	refusal.forbidden = true;
	node_tell(&n, refusal);
	node_settle(&n);
	assert_string_equal(admits(db), "");
	assert_has(notes(), "ClusterNetworkPolicies are NOT enforced: no");

	put_tier("first", DENY_WEB);
	assert_string_equal(notes(), "");
	node_tell(&n, (struct netpol_news){NETPOL_NEWS_BEGIN, NETPOL_CLUSTER_POLICY});
	node_tell(&n, refusal);
	assert_false(passes("10.0.2.2", "10.0.1.2", 80));
	assert_has(notes(), "ClusterNetworkPolicies are no longer updated");
	assert_has(status(), "NOT IN FORCE");
}

static void saved_tiers_stand_in_for_a_list_that_fails(void **state)
{
	(void)state;
	node_set_modes(&n, NETPOL_ON, NETPOL_ON);
	node_put_cluster_policy(&n, "first", NO_MAIL);
	node_tell(&n, (struct netpol_news){NETPOL_NEWS_SAVED});
	node_put_pod(&n, &(struct node_pod){"shop", "db", "app=db", NULL, "10.0.1.2"});
	node_list(&n, ~TIERS);
	node_tell(&n, (struct netpol_news){NETPOL_NEWS_REFUSED, NETPOL_CLUSTER_POLICY,
					   .problem = "429"});
	node_settle(&n);
	assert_string_equal(admits(db), "");
	assert_has(notes(), "ClusterNetworkPolicies are no longer updated: 429. Check their CRD");
}

static void networks_need_neither_pods_nor_nodes(void **state)
{
	(void)state;
	enforce(NO_MAIL);
	delete_network_policy();
	scope_fini(&n.np.scope);
	assert_false(passes("10.0.1.2", "1.1.1.1", 25));
	assert_true(passes("10.0.1.2", "1.1.1.1", 0));
	assert_false(netpol_needs(&n.np) & (NODES | NETPOL_BIT(NETPOL_POD)));
}

/* The random rules of policies.c have only TCP and UDP. */
static void sctp_has_its_own_ports(void **state)
{
	struct netpol_flow f = flow("10.0.1.2", "1.1.1.1", 9);

	(void)state;
	enforce(ADMIN("egress: [{action: Deny, to: [{networks: [1.0.0.0/8]}], "
		      "protocols: [{sctp: {destinationPort: {range: {start: 9, end: 99}}}}]}]"));
	assert_true(passes("10.0.1.2", "1.1.1.1", 9));
	f.protocol = IPPROTO_SCTP;
	for (f.port = 1; f.port < 200; f.port++) {
		const bool is_denied = f.port >= 9 && f.port <= 99;

		assert_int_equal(node_passes(&n, &f), !is_denied);
		assert_int_equal(local_pods_judge(netpol_own(&n.np), &f).denied, is_denied);
	}
}

/* ---- what is not known ---- */

static void an_unknown_pod_is_denied_and_a_node_is_not(void **state)
{
	const uint64_t id = node_put_pod(&n, &(struct node_pod){"shop", "new", "app=other"});

	(void)state;
	enforce(DENY_WEB);
	delete_network_policy();
	assert_has(logged("10.0.2.2", "10.0.1.2", 80),
		   "policies=Admin/first why=\"ingress rule 1 (no _web_) of ClusterNetworkPolicy "
		   "first (tier Admin, priority 1) denies it\"");
	assert_false(passes("10.0.2.9", "10.0.1.2", 80));
	assert_has(logged("10.0.2.9", "10.0.1.2", 80), "its Pod is not known");
	assert_true(passes("10.0.2.0", "10.0.1.2", 80));
	assert_true(passes("192.168.0.2", "10.0.1.2", 80));
	node_put_pod(&n,
		     &(struct node_pod){"shop", "p", "app=other", NULL, "10.0.2.9", .far = true});
	assert_true(passes("10.0.2.9", "10.0.1.2", 80));

	node_attach(&n, &(struct port){20, .pod = true, .ip = {node_ip("10.0.1.9")}, .owner = id});
	assert_has(netpol_announce(&n.np) ?: "", "=10.0.1.9");
}

static bool is_in(void *namespace, const struct netpol_subject *subject)
{
	return strcmp(subject->namespace, namespace) == 0;
}

static void a_policy_without_pods_announces_nothing(void **state)
{
	const uint64_t id = node_put_pod(&n, &(struct node_pod){"shop", "new", "app=other"});
	static char with_pods[] = "other";

	(void)state;
	node_put_namespace(&n, "other", "team=other");
	node_put_namespace(&n, "lab", "team=lab");
	enforce("{tier: Admin, priority: 1, subject: {namespaces: {matchLabels: {team: lab}}}, "
		"ingress: [{action: Deny, from: [{namespaces: {}}]}]}");
	n.np.early.has_subjects = is_in;
	n.np.early.arg = with_pods;
	node_attach(&n, &(struct port){20, .pod = true, .ip = {node_ip("10.0.1.9")}, .owner = id});
	assert_string_equal(netpol_announce(&n.np) ?: "", "");
	node_put_namespace(&n, "other", "team=lab");
	node_settle(&n);
	assert_true(n.np.early.stale);
	assert_has(netpol_announce(&n.np) ?: "", "=10.0.1.9");
}

static void too_many_labels_escape_no_deny(void **state)
{
	static char labels[100000];
	struct text t = TEXT(labels);

	(void)state;
	for (int i = 0; i < 1000; i++)
		text_add(&t, "key%d=%070d,", i, 0);
	enforce("{tier: Admin, priority: 1, "
		"subject: {pods: {podSelector: {matchLabels: {app: db}}}}, "
		"ingress: [{action: Deny, "
		"from: [{pods: {podSelector: {matchLabels: {app: web}}}}]}]}");
	delete_network_policy();
	node_put_pod(&n, &(struct node_pod){"shop", "web", labels, NULL, "10.0.2.2", .far = true});
	assert_false(passes("10.0.2.2", "10.0.1.2", 80));
	assert_true(passes("1.1.1.1", "10.0.1.2", 80));
	node_put_pod(&n, &(struct node_pod){"shop", "db", labels, NULL, "10.0.1.2"});
	assert_false(passes("1.1.1.1", "10.0.1.2", 80));
}

static void a_pod_is_closed_until_its_namespace_is_known(void **state)
{
	(void)state;
	enforce("{tier: Baseline, priority: 1, subject: {namespaces: {matchLabels: {jail: a}}}, "
		"egress: [{action: Deny, to: [{networks: [192.168.0.0/16]}]}]}");
	node_put_pod(&n, &(struct node_pod){"new", "p", NULL, NULL, "10.0.1.3"});
	assert_false(passes("10.0.1.3", "192.168.0.2", 80));
	assert_has(logged("10.0.1.3", "192.168.0.2", 80), "its Namespace object is unknown");
	assert_string_equal(notes(), "");
	node_put_namespace(&n, "new", NULL);
	assert_true(passes("10.0.1.3", "192.168.0.2", 80));
}

/* ---- size ---- */

static void put_pods_and_classes(unsigned n_classes)
{
	static char spec[400000];
	struct text t = TEXT(spec);

	for (unsigned i = 1; i < 110; i++)
		node_put_pod(&n,
			     &(struct node_pod){"shop", arena_printf(&arena, "p%u", i), NULL, NULL,
						arena_printf(&arena, "10.0.1.%u", i + 2)});
	node_put_namespace(&n, "tenant", NULL);
	node_put_pod(&n, &(struct node_pod){"tenant", "t", NULL, NULL, "10.0.1.200"});
	text_add(&t, "{ingress: [");
	for (unsigned i = 0; i < n_classes; i++)
		text_add(&t, "{from: [{ipBlock: {cidr: 172.16.%u.%u/32}}]}, ", i / 256, i % 256);
	text_add(&t, "]}");
	node_put_policy(&n, "tenant", "many", spec);
}

static void all_but_one_port_does_not_multiply_with_classes(void **state)
{
	(void)state;
	put_pods_and_classes(20);
	enforce(NO_MAIL);
	/* 125 pieces of TCP, then UDP, SCTP and the other protocols. */
	assert_int_equal(count_in("out_"), 111 * 128);
	put_tier("first", ADMIN("egress: [{action: Deny, to: [{networks: [192.168.0.0/16]}], "
				"protocols: [{tcp: {destinationPort: {number: 25}}}]}]"));
	assert_in_range(count_in("out_"), 111 * 128, 111 * (128 + 25));
	assert_true(passes("10.0.1.2", "1.1.1.1", 25));
	assert_false(passes("10.0.1.2", "192.168.0.2", 25));
}

static void a_tenant_with_many_classes_closes_only_its_own_pods(void **state)
{
	(void)state;
	node_tell(&n, (struct netpol_news){NETPOL_NEWS_MODE, .mode = NETPOL_ON,
					   .cluster_mode = NETPOL_ON, .limit_bytes = 20 << 20});
	put_tier("first", ADMIN("egress: [{action: Deny, to: [{networks: [192.168.0.0/16]}]}]"));
	put_pods_and_classes(1000);
	assert_true(passes("10.0.1.2", "1.1.1.1", 80));
	assert_false(passes("10.0.1.2", "192.168.0.2", 80));
	assert_has(notes(), "NetworkPolicy tenant/many is the largest consumer");
}

static void a_policy_over_the_budget_closes_its_pods(void **state)
{
	static char spec[10000];
	struct text t = TEXT(spec);

	(void)state;
	node_tell(&n, (struct netpol_news){NETPOL_NEWS_MODE, .mode = NETPOL_ON,
					   .cluster_mode = NETPOL_ON, .limit_bytes = 20 << 20});
	text_add(&t, "{tier: Admin, priority: 1, subject: {namespaces: {}}, egress: [");
	for (unsigned i = 1; i <= 25; i++)
		text_add(&t,
			 "{action: Deny, to: [{networks: [172.16.%u.0/24]}], protocols: "
			 "[{tcp: {destinationPort: {number: %u}}}]}, ",
			 i, 2000 * i);
	text_add(&t, "]}");
	put_tier("first", spec);
	assert_in_range(count_in("out_"), 1600, 1650);
	put_pods_and_classes(0);
	assert_false(passes("10.0.1.2", "1.1.1.1", 80));
	assert_has(notes(), "ClusterNetworkPolicy first is the largest consumer");
	node_set_modes(&n, NETPOL_ON, NETPOL_AUDIT);
	assert_true(passes("10.0.1.2", "1.1.1.1", 80));
}

/* Only the engine runs: the kernel of this test is too slow for so many elements. */
static void a_full_node_takes_a_hundred_policies_of_25_rules(void **state)
{
	static char spec[10000];
	struct arena scratch = {0};

	(void)state;
	put_pods_and_classes(0);
	enforce(NO_MAIL);
	node_settle(&n);
	node_delete(&n, node_cluster_policy_id("first"), NETPOL_CLUSTER_POLICY);
	for (unsigned i = 0; i < 100; i++) {
		struct text t = TEXT(spec);

		text_add(&t, "{tier: Admin, priority: %u, subject: {namespaces: {}}, egress: [", i);
		for (unsigned k = 0; k < 25; k++)
			text_add(&t, "{action: %s, to: [{networks: [100.%u.%u.0/24]}]}, ",
				 k % 5 ? "Accept" : "Deny", i, k);
		text_add(&t, "]}");
		node_put_cluster_policy(&n, arena_printf(&arena, "p%u", i), spec);
	}
	while (sync_next(&n.np, WORK_SLICE, n.now_ms, &scratch).type == SYNC_COMPUTED)
		;
	assert_int_equal(n.np.engine->suspended.n, 0);
	assert_in_range(elements_size(&n.np.engine->elements).n_ops, 111 * 2000, 111 * 2200);
	assert_in_range(n.np.engine->total_work, 1, LIMIT_ENGINE_WORK);
	arena_fini(&scratch);
}

static void pods_share_their_port_sets(void **state)
{
	static char spec[10000];
	struct arena scratch = {0};

	(void)state;
	put_pods_and_classes(0);
	enforce(ADMIN("egress: [{action: Deny, to: [{networks: [0.0.0.0/0]}]}]"));
	node_settle(&n);
	for (unsigned i = 0; i < 100; i++) {
		struct text t = TEXT(spec);

		text_add(&t, "{tier: Admin, priority: 0, subject: {namespaces: {}}, egress: [");
		for (unsigned k = 0; k < 12; k++)
			text_add(&t,
				 "{action: Deny, to: [{networks: [100.%u.%u.0/24]}], protocols: "
				 "[{tcp: {destinationPort: {number: %u}}}]}, "
				 "{action: Accept, to: [{networks: [100.%u.%u.0/24]}]}, ",
				 i, k, 20 + k, i, k);
		text_add(&t, "]}");
		node_put_cluster_policy(&n, arena_printf(&arena, "a%u", i), spec);
	}
	while (sync_next(&n.np, WORK_SLICE, n.now_ms, &scratch).type == SYNC_COMPUTED)
		;
	assert_int_equal(n.np.engine->suspended.n, 0);
	assert_int_equal(n.np.engine->cells.portsets.n, 12);
	assert_in_range(elements_size(&n.np.engine->elements).n_ops, 111 * 1200, 111 * 1250);
	arena_fini(&scratch);
}

static void port_sets_with_one_number_stay_apart(void **state)
{
	const struct map *in_use;
	uint64_t second;

	(void)state;
	enforce(ADMIN("egress: [{action: Accept, to: [{networks: [192.168.0.0/16]}], "
		      "protocols: [{tcp: {destinationPort: {number: 80}}}]}, "
		      "{action: Deny, to: [{networks: [0.0.0.0/0]}]}]"));
	assert_int_equal(count_in("shared_"), 1);
	in_use = &n.np.engine->cells.portsets;
	((struct cells_portset *)map_at(in_use, 0))->hash++;
	second = node_put_pod(&n, &(struct node_pod){"shop", "p", NULL, NULL, "10.0.1.3"});
	assert_true(passes("10.0.1.3", "192.168.0.2", 80));
	assert_int_equal(count_in("out_ports_"), 1);
	node_delete(&n, second, NETPOL_OWN_POD);
	assert_int_equal(count_in("out_ports_"), 0);
	assert_true(passes("10.0.1.2", "192.168.0.2", 80));
	node_delete(&n, node_cluster_policy_id("first"), NETPOL_CLUSTER_POLICY);
	assert_int_equal(count_in("shared_") + in_use->n, 0);
}

/* ---- the saved state ---- */

static void earlier_releases_skip_what_they_do_not_know(void **state)
{
	const struct netpol_item *item;
	size_t n_new = 0;

	(void)state;
	enforce(DENY_WEB);
	node_settle(&n);
	for (size_t at = 0; (item = netpol_next_to_save(&n.np, &at));) {
		struct pb_bytes bytes = netpol_file_item(item, &arena);
		struct pb_field f;

		assert_int_equal(pb_next(&bytes, &f), 1);
		assert_int_equal(f.number, item->kind <= NETPOL_POD ? 2 : 4);
		n_new += f.number == 4;
	}
	assert_int_equal(n_new, 1 + NETPOL_GATEWAY_ITEMS + 1);
}

static void the_file_of_an_earlier_release_is_complete(void **state)
{
	teardown(state);
	memset(&n, 0, sizeof(n));
	node_set_modes(&n, NETPOL_ON, NETPOL_ON);
	node_put_policy(&n, "shop", "db", WEB_TO_DB);
	node_put_pod(&n, &(struct node_pod){"shop", "db", "app=db", NULL, "10.0.1.2"});
	node_tell(&n, (struct netpol_news){NETPOL_NEWS_SAVED, .kinds = TIERS - 1});
	assert_false(passes("10.0.2.2", "10.0.1.2", 80));
}

/* ---- decoding ---- */

/* The text has ' in place of ". */
static struct pb_bytes json(const char *text)
{
	char *copy = arena_strdup(&arena, text);

	for (char *c = copy; (c = strchr(c, '\''));)
		*c = '"';
	return (struct pb_bytes){(const uint8_t *)copy, strlen(copy)};
}

static const struct netpol_policy *with_rule(const char *rule)
{
	return kube_netpol_cluster_spec(
		json(arena_printf(
			&arena,
			"{'tier':'Admin','priority':1,'subject':{'namespaces':{}},'egress':[%s]}",
			rule)),
		&arena);
}

static void a_peer_that_is_not_understood_fails_closed(void **state)
{
	static const char *const peers[] = {
		"{}",
		"{'domainNames':['example.org']}",
		"{'serviceAccounts':{}}",
		"{'networks':[]}",
		"{'networks':['10.0.0.0/33']}",
		"{'networks':[1]}",
		"{'nodes':{'other':1}}",
		"{'nodes':{},'namespaces':{}}",
		"{'pods':{}}",
		"{'namespaces':{'matchLabels':{'a b':''}}}",
		"{'namespaces':{'matchLabels':{'a':1}}}",
		"{'namespaces':{'matchExpressions':[{'key':'a','operator':'in','values':['b']}]}}",
		"{'namespaces':{'matchExpressions':[{'key':'a','operator':'In'}]}}",
		"{'namespaces':{'matchExpressions':[{'key':'a','operator':'In','values':[',']}]}}",
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(peers) * NETPOL_ACTION__COUNT; i++) {
		const enum netpol_action action = i % NETPOL_ACTION__COUNT;
		const struct netpol_policy *p = with_rule(arena_printf(
			&arena,
			"{'action':'%s','to':[{'namespaces':{}},%s],'protocols':[{'tcp':{}}]}",
			netpol_action_names[action], peers[i / NETPOL_ACTION__COUNT]));
		const struct netpol_rule *r = p->of[NETPOL_OUT].rules;

		assert_has(p->flaw ?: "", action ? "So it denies all" : "So it allows nothing");
		assert_int_equal(r->action, action ? NETPOL_DENY : NETPOL_ACCEPT);
		assert_int_equal(r->n_peers, !action);
		assert_true(action ? !r->n_ports : !r->peers->pods && !r->peers->is_block);
	}
	assert_has(with_rule("{'action':'Log','to':[{'nodes':{}}]}")->flaw, "unknown action");
	assert_has(with_rule("{'action':'Deny'}")->flaw, "has no peers");
}

static void a_port_that_is_not_understood_fails_closed(void **state)
{
	static const char *const protocols[] = {
		"{}",
		"{'icmp':{}}",
		"{'tcp':{'flags':1}}",
		"{'udp':{'destinationPort':{'number':0}}}",
		"{'sctp':{'destinationPort':{'range':{'start':2,'end':1}}}}",
	};

	(void)state;
	for (size_t i = 0; i < 2 * ARRAY_SIZE(protocols); i++) {
		const struct netpol_policy *p = with_rule(
			arena_printf(&arena, "{'action':'%s','to':[{'nodes':{}}],'protocols':[%s]}",
				     i % 2 ? "Pass" : "Accept", protocols[i / 2]));
		const struct netpol_rule *r = p->of[NETPOL_OUT].rules;

		assert_non_null(p->flaw);
		assert_int_equal(r->n_peers, 1);
		assert_true(i % 2 ? r->action == NETPOL_DENY && !r->n_ports
				  : r->n_ports == 1 && !r->ports->protocol);
	}
}

static void an_unknown_field_opens_no_port(void **state)
{
	const struct netpol_policy *p =
		with_rule("{'action':'Accept','to':[{'nodes':{}}],'ports':[{'namedPort':'a'}]}");
	const struct netpol_rule *r = p->of[NETPOL_OUT].rules;

	(void)state;
	assert_has(p->flaw, "egress rule 1 has an unknown field");
	assert_true(r->n_ports == 1 && !r->ports->protocol);
}

static void a_policy_that_is_not_understood_is_named(void **state)
{
	static const char *const specs[][2] = {
		{"", "its tier"},
		{"{'tier':'Admin','priority':1001}", "its priority"},
		{"{'tier':'Baseline','priority':0,'subject':{},'ingress':[{'action':'Deny'}]}",
		 "its subject"},
	};

	(void)state;
	enforce(NO_MAIL);
	for (size_t i = 0; i < ARRAY_SIZE(specs); i++) {
		const struct netpol_item item = {
			1, "odd", &(struct netpol_profile){NETPOL_CLUSTER, "", ""},
			kube_netpol_cluster_spec(json(specs[i][0]), &arena),
			.kind = NETPOL_CLUSTER_POLICY};

		node_tell(&n, (struct netpol_news){NETPOL_NEWS_PUT, item.kind, &item});
		assert_true(passes("10.0.2.2", "10.0.1.2", 80));
		assert_has(notes(),
			   arena_printf(&arena, "ClusterNetworkPolicy odd: %s", specs[i][1]));
	}
}

/* Feeds the body byte by byte, and describes what comes out. */
static const char *read_body(enum kube_read_mode mode, const char *text)
{
	static struct kube_read r;
	const struct pb_bytes body = json(text);
	struct arena bytes = {0};
	struct text t = TEXT(words);
	struct netpol_item item;
	struct err err;
	int got = 0;

	kube_read_init(&r, mode, "");
	kube_read_whole(&r, "ClusterNetworkPolicy", &bytes);
	kube_read_custom(&r);
	for (size_t i = 0; got >= 0 && i < body.n; i++) {
		got = kube_read_next(&r, &(struct pb_bytes){body.p + i, 1}, &err);
		if (got == KUBE_READ_ITEM &&
		    kube_netpol_decode(NETPOL_CLUSTER_POLICY, r.bytes, &arena, &item) == 0)
			text_add(&t, "%s %s %.*s; ", kube_event_names[r.event], item.name,
				 (int)item.policy->spec_bytes, item.policy->spec);
		if (got == KUBE_READ_LIST_END)
			text_add(&t, "end %s; ", r.list.resource_version);
		if (got == KUBE_READ_BOOKMARK)
			text_add(&t, "bookmark %s; ", r.node.resource_version);
		if (got == KUBE_READ_STATUS)
			text_add(&t, "status %d; ", (int)r.status.code);
	}
	if (got < 0 || kube_read_end(&r, &err) < 0)
		text_add(&t, "%s", err.text);
	arena_fini(&bytes);
	return words;
}

static void nul_spoils_only_its_word(void **state)
{
	const char *read = read_body(
		KUBE_READ_MODE_WATCH,
		"{'type':'ADDED','object':{'metadata':{'name':'a','uid':'u','resourceVersion':'5',"
		"'annotations':{'\\u0000':''}},'spec':{'tier':'Admin','priority':1,"
		"'subject':{'namespaces':{}},'egress':["
		"{'name':'a\\u0000\\\\u0000','action':'Deny','to':[{'namespaces':{}}]},"
		"{'action':'Accept','to':[{'namespaces':{'matchLabels':{'a':'b\\u0000'}}}]}]}}}");
	const struct netpol_policy *p;

	(void)state;
	assert_has(read, "ADDED a {");
	read = strchr(read, '{');
	p = kube_netpol_cluster_spec((struct pb_bytes){(const uint8_t *)read, strlen(read) - 2},
				     &arena);
	assert_has(p->flaw, "egress rule 2 has");
	assert_string_equal(p->of[NETPOL_OUT].rules[0].name, "a__u0000");
	assert_true(p->of[NETPOL_OUT].rules[0].selects_pods);
}

#define OBJECT \
	"{'metadata':{'name':'a','uid':'u','resourceVersion':'5'},'spec':{'z':['}\\'{'],'a':1}}"
#define SPEC "a {\"a\":1,\"z\":[\"}\\\"{\"]}; "

static void lists_and_watches_are_read_as_json(void **state)
{
	(void)state;
	assert_string_equal(read_body(KUBE_READ_MODE_OBJECT,
				      "{'kind':'[{','items':[" OBJECT "," OBJECT "],"
				      "'metadata':{'continue':'','resourceVersion':'7'}}\n"),
			    "LISTED " SPEC "LISTED " SPEC "end 7; ");
	assert_string_equal(
		read_body(KUBE_READ_MODE_WATCH,
			  "{'type':'DELETED','object':" OBJECT "}\n{'type':'NEW'}\n"
			  "{'type':'BOOKMARK','object':{'metadata':{'resourceVersion':'8'}}}\n"
			  "{'type':'ERROR','object':{'code':410}}\n"),
		"DELETED " SPEC "bookmark 8; status 410; ");
	assert_has(read_body(KUBE_READ_MODE_OBJECT, "{'items':[" OBJECT), "ended too early");
	assert_has(read_body(KUBE_READ_MODE_OBJECT, ""), "ended too early");
	assert_has(read_body(KUBE_READ_MODE_OBJECT, "{'items':[{}]}"), "without name");
	assert_has(read_body(KUBE_READ_MODE_WATCH, "{type}"), "not valid JSON");
	assert_has(read_body(KUBE_READ_MODE_WATCH, "<html>"), "no JSON object");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		CASE(an_audit_changes_no_element),
		CASE(an_audit_alone_leaves_the_address_check_on),
		CASE(the_mode_follows_both_keys),
		CASE(saved_tiers_stand_in_for_a_list_that_fails),
		CASE(an_unknown_field_opens_no_port),
		CASE(only_a_failure_in_the_mode_on_holds_pods_up),
		CASE(networks_need_neither_pods_nor_nodes),
		CASE(sctp_has_its_own_ports),
		CASE(an_unknown_pod_is_denied_and_a_node_is_not),
		CASE(a_policy_without_pods_announces_nothing),
		CASE(too_many_labels_escape_no_deny),
		CASE(a_pod_is_closed_until_its_namespace_is_known),
		CASE(all_but_one_port_does_not_multiply_with_classes),
		CASE(a_tenant_with_many_classes_closes_only_its_own_pods),
		CASE(a_policy_over_the_budget_closes_its_pods),
		CASE(a_full_node_takes_a_hundred_policies_of_25_rules),
		CASE(pods_share_their_port_sets),
		CASE(port_sets_with_one_number_stay_apart),
		CASE(earlier_releases_skip_what_they_do_not_know),
		CASE(the_file_of_an_earlier_release_is_complete),
		CASE(a_peer_that_is_not_understood_fails_closed),
		CASE(a_port_that_is_not_understood_fails_closed),
		CASE(a_policy_that_is_not_understood_is_named),
		CASE(nul_spoils_only_its_word),
		CASE(lists_and_watches_are_read_as_json),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
