/* SPDX-License-Identifier: Apache-2.0 */
/* NetworkPolicies, case by case: what the planner waits for, limits, and all that is said. */
#include "policy_cases.h"

#include "../unit/advice_scene.h"
#include "../unit/policy_yaml.h"
#include "core/netpol/say.h"
#include "diag/core/netpol/mistakes.h"

/* ---- what the planner waits for ---- */

static void only_what_is_needed_is_watched(void **state)
{
	const unsigned always = NETPOL_BIT(NETPOL_POLICY) | NETPOL_BIT(NETPOL_OWN_POD);
	const unsigned far = NETPOL_BIT(NETPOL_POD);
	uint64_t id;

	begin_without_policies(state, NETPOL_ON);
	assert_int_equal(netpol_needs(&n.np), always);
	assert_int_equal(netpol_for_plugin(&n.np), NETPOL_ON);
	assert_has(admits(0), "has not told");
	id = node_put_policy(&n, "shop", "db", WEB_TO_DB);
	assert_string_equal(admits(0), "the agent waits for the list of Namespaces");
	node_list(&n, ~far);
	node_settle(&n);
	assert_false(netpol_needs(&n.np) & far);
	db = node_put_pod(&n, &(struct node_pod){"shop", "db", "app=db", NULL, "10.0.1.2"});
	assert_true(passes("10.0.2.2", "10.0.1.2", 80)); /* not closed before its peers are known */
	assert_true(netpol_needs(&n.np) & far);
	assert_string_equal(admits(db), "the agent waits for the list of Pods");
	assert_int_equal(netpol_version(&n.np), 0);
	node_list(&n, far);
	assert_string_not_equal(admits(db), "");
	assert_false(passes("10.0.2.2", "10.0.1.2", 80));
	assert_string_equal(admits(db), "");
	assert_has(admits(0), "has not told");
	node_delete(&n, id, NETPOL_POLICY);
	node_settle(&n);
	assert_int_equal(netpol_needs(&n.np), always);
	assert_int_equal(n.np.store.n, 1);
	assert_string_equal(admits(db), "");
	node_set_modes(&n, NETPOL_OFF, NETPOL_OFF);
	node_settle(&n);
	assert_int_equal(netpol_for_plugin(&n.np), NETPOL_OFF);
	assert_int_equal(n.wanted.of[OBJECT_NFT_TABLE].n + n.np.store.n, 0);
}

static void tables_stay_until_all_is_known(void **state)
{
	teardown(state);
	memset(&n, 0, sizeof(n));
	assert_true(netpol_may_sweep(&n.np));
	node_tell(&n,
		  (struct netpol_news){NETPOL_NEWS_MODE, .keeps_mode = true, .problem = "a typo"});
	assert_false(netpol_may_sweep(&n.np));
	assert_has(notes(), "no valid policy mode is known: a typo");
	assert_string_equal(admits(0), "a typo");
	/* The saved mode counts only while no other is known. */
	for (int mode = NETPOL_ON; mode >= NETPOL_OFF; mode--) {
		node_tell(&n,
			  (struct netpol_news){NETPOL_NEWS_MODE, .mode = mode, .keeps_mode = true,
					       .is_saved_mode = true, .problem = "a typo"});
		assert_has(notes(), "the mode is on");
	}
	node_tell(&n, (struct netpol_news){NETPOL_NEWS_MODE, .mode = NETPOL_ON});
	node_settle(&n);
	assert_false(netpol_may_sweep(&n.np));
	assert_int_equal(netpol_for_plugin(&n.np), NETPOL_ON);
	node_tell(&n, (struct netpol_news){NETPOL_NEWS_REFUSED, .problem = "status 500"});
	assert_string_equal(admits(0), "status 500");
	assert_has(notes(), "no new pod can start");
	node_tell(&n, (struct netpol_news){NETPOL_NEWS_REFUSED, .forbidden = true,
					   .problem = "no right"});
	assert_has(notes(), "are not known: no right. Apply the ClusterRole");
	assert_string_equal(admits(0), "no right");
	node_list(&n, netpol_needs(&n.np));
	node_settle(&n);
	assert_true(netpol_may_sweep(&n.np));
	assert_string_equal(notes(), "");
}

static void a_list_removes_what_it_lacks(void **state)
{
	(void)state;
	node_tell(&n, (struct netpol_news){NETPOL_NEWS_BEGIN, NETPOL_POD});
	assert_true(passes("10.0.2.2", "10.0.1.2", 80));
	node_list(&n, NETPOL_BIT(NETPOL_POD));
	assert_false(passes("10.0.2.2", "10.0.1.2", 80));
	node_tell(&n, (struct netpol_news){NETPOL_NEWS_REFUSED, NETPOL_POD, .problem = "no right"});
	assert_has(notes(), "no longer updated");
	node_tell(&n,
		  (struct netpol_news){NETPOL_NEWS_REFUSED, NETPOL_OWN_POD, .problem = "no right"});
	assert_has(notes(), "no new pod can start");
	assert_string_equal(admits(0), "no right");
	node_tell(&n, (struct netpol_news){NETPOL_NEWS_REFUSED, NETPOL_POLICY, .problem = "other"});
	assert_string_equal(admits(0), "no right");
	node_list(&n, NETPOL_BIT(NETPOL_POD));
	node_tell(&n, (struct netpol_news){NETPOL_NEWS_REFUSED, NETPOL_POLICY, .problem = "other"});
	assert_string_equal(admits(0), "other");
}

static void interrupt(enum netpol_kind kind)
{
	node_tell(&n, (struct netpol_news){NETPOL_NEWS_INTERRUPTED, kind});
}

static bool is_in_force(void)
{
	struct netpol_status s;

	node_settle(&n);
	netpol_status(&n.np, n.now_ms, &s);
	return s.in_force;
}

static bool is_saved(uint64_t id)
{
	const struct netpol_item *item;

	for (size_t at = 0; (item = netpol_next_to_save(&n.np, &at)) && item->id != id;)
		;
	return item;
}

static void new_pods_wait_while_a_watch_is_interrupted(void **state)
{
	const uint64_t new = node_put_pod(&n, &(struct node_pod){"shop", "new", "app=new"});

	(void)state;
	interrupt(NETPOL_POLICY);
	interrupt(NETPOL_NAMESPACE);
	assert_false(is_in_force());
	assert_has(admits(new), "watch of NetworkPolicies is interrupted");
	assert_true(n.np.pod_waits);
	assert_false(is_saved(new));
	assert_string_equal(admits(db), ""); /* it has run before */
	node_tell(&n, (struct netpol_news){NETPOL_NEWS_RESUMED, NETPOL_POLICY});
	assert_has(admits(new), "watch of Namespaces is interrupted");
	node_tell(&n, (struct netpol_news){NETPOL_NEWS_END, NETPOL_NAMESPACE});
	assert_true(is_in_force());
	assert_string_equal(admits(new), "");
	assert_true(is_saved(new));
	node_tell(&n, (struct netpol_news){NETPOL_NEWS_REFUSED, .problem = "status 429"});
	assert_string_equal(admits(new), "status 429");
	assert_has(notes(), "no new pod can start");
}

static void saved_pods_do_not_wait_for_a_watch(void **state)
{
	const uint64_t saved = node_put_pod(&n, &(struct node_pod){"shop", "saved", "app=new"});

	(void)state;
	node_tell(&n, (struct netpol_news){NETPOL_NEWS_SAVED, .kinds = netpol_needs(&n.np)});
	interrupt(NETPOL_POLICY);
	assert_true(netpol_holds_back(&n.np, saved)); /* the API server may have newer policies */
	netpol_source_is_away(&n.np);
	assert_false(netpol_holds_back(&n.np, saved));
	assert_true(netpol_holds_back(&n.np, node_put_pod(&n, &(struct node_pod){"shop", "new"})));
}

static void the_first_policy_may_be_behind_a_stalled_watch(void **state)
{
	begin_without_policies(state, NETPOL_ON);
	interrupt(NETPOL_POLICY);
	assert_false(is_in_force());
	assert_has(admits(0), "watch of NetworkPolicies is interrupted");
	node_set_modes(&n, NETPOL_AUDIT, NETPOL_OFF);
	assert_string_equal(admits(0), "");
}

static void audit_drops_nothing(void **state)
{
	(void)state;
	node_tell(&n, (struct netpol_news){NETPOL_NEWS_MODE, .mode = NETPOL_AUDIT});
	assert_true(passes("10.0.2.2", "10.0.1.2", 81));
	assert_string_equal(admits(0), "");
	for (size_t i = 0; i < n.wanted.of[OBJECT_NFT_CHAIN].n; i++) {
		const struct nft_chain *c = netstate_at(&n.wanted, OBJECT_NFT_CHAIN, i).nft_chain;

		for (size_t k = 0; k < c->n_rules; k++)
			assert_true(c->rules[k].action != NFT_DO_DROP &&
				    c->rules[k].field != NFT_FIELD_MAC_DADDR);
	}
}

static void counters_outlast_their_chains(void **state)
{
	struct nft_rule rule = {.action = NFT_DO_DROP};
	const struct nft_chain chain = {
		{.role = NFT_ROLE_POLICY}, "out_denied", .rules = &rule, .n_rules = 1};
	static const uint64_t seen[] = {5, 7, 2};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(seen); i++) {
		rule.n_packets = seen[i];
		netpol_see(&n.np, &(struct object){OBJECT_NFT_CHAIN, {&chain}});
	}
	assert_int_equal(n.np.n_dropped[NETPOL_DROP_OUT], 9);
	assert_true(netpol_depends_on(&(struct op){OP_ADD, {OBJECT_NFT_CHAIN, {&chain}}}));
	node_tell(&n, (struct netpol_news){NETPOL_NEWS_MODE, .mode = NETPOL_AUDIT});
	rule.n_packets++; /* the kernel still has the rules of the other mode */
	netpol_see(&n.np, &(struct object){OBJECT_NFT_CHAIN, {&chain}});
	assert_int_equal(n.np.n_dropped[NETPOL_DROP_OUT], 0);
}

/* ---- links ---- */

static void a_link_decides_who_has_an_address(void **state)
{
	const uint64_t new = node_put_pod(&n, &(struct node_pod){"shop", "new", "app=other"});

	(void)state;
	assert_int_equal(netpol_find_pod(&n.np, &(struct netpol_pod_name){"shop", "new", ""}), new);
	assert_int_equal(netpol_find_pod(&n.np, &(struct netpol_pod_name){"shop", "new", "new"}),
			 new);
	assert_int_equal(netpol_find_pod(&n.np, &(struct netpol_pod_name){"shop", "new", "old"}),
			 0);
	assert_int_equal(netpol_find_pod(&n.np, &(struct netpol_pod_name){"shop", "web", ""}), 0);
	add_port("10.0.1.2", new);
	assert_true(passes("10.0.2.9", "10.0.1.2", 80));
	add_port("10.0.1.3", 12345);
	assert_false(passes("10.0.1.3", "10.0.2.9", 80)); /* its Pod is not known */
	add_port("10.0.1.4", 0);
	assert_true(passes("10.0.1.4", "10.0.2.9", 80)); /* no pod of Kubernetes */
}

static const char *liveness_routes(void)
{
	struct text t = TEXT(words);

	words[0] = '\0';
	node_settle(&n);
	for (size_t i = 0; i < n.wanted.of[OBJECT_LIVENESS_ROUTE].n; i++) {
		const struct object o = netstate_at(&n.wanted, OBJECT_LIVENESS_ROUTE, i);

		object_format(&o, NULL, &t);
	}
	return words;
}

static void only_a_link_that_cannot_exist_counts_as_gone(void **state)
{
	const struct object liveness_route = {OBJECT_LIVENESS_ROUTE,
					      {&(struct liveness_route){.ifindex = 1}}};

	(void)state;
	assert_string_equal(liveness_routes(), "witness 0.0.1.2 of no link");
	add_port(NULL, 0); /* it may be that of db */
	assert_string_equal(liveness_routes(), "");
	n.ports[0].ip[IPV4] = node_ip("10.0.1.2");
	add_port("10.0.1.3", node_put_pod(&n, &(struct node_pod){"shop", "open", "app=other"}));
	assert_string_equal(liveness_routes(), "witness 0.0.1.2 of link 10");
	node_tell(&n, (struct netpol_news){NETPOL_NEWS_MODE, .mode = NETPOL_AUDIT});
	assert_string_equal(liveness_routes(), "");
	assert_false(netpol_depends_on(&(struct op){OP_ADD, liveness_route}));
	assert_true(netpol_depends_on(&(struct op){OP_SET, liveness_route}));
}

static void a_deleted_pod_keeps_its_policies_with_its_link(void **state)
{
	(void)state;
	add_port("10.0.1.2", 0);
	node_settle(&n);
	node_tell(&n, (struct netpol_news){NETPOL_NEWS_BEGIN, NETPOL_OWN_POD});
	node_list(&n, NETPOL_BIT(NETPOL_OWN_POD));
	assert_true(passes("10.0.2.2", "10.0.1.2", 80));
	assert_false(passes("10.0.2.2", "10.0.1.2", 81));
	n.n_ports = 0;
	assert_true(passes("10.0.2.2", "10.0.1.2", 81));
	assert_int_equal(n.np.left.n_of[NETPOL_OWN_POD], 0);
}

static void an_address_counts_as_reused_for_some_minutes(void **state)
{
	const struct ip old[IPV__COUNT] = {node_ip("10.0.1.2")},
			other[IPV__COUNT] = {node_ip("10.0.1.3")};
	const struct reused *r = &n.np.reused;

	(void)state;
	for (int i = 0; i < 2; i++) {
		add_port("10.0.1.2", db);
		node_settle(&n);
		assert_int_equal(reused_has(r, old, 2), i);
		n.n_ports = 0;
		node_settle(&n);
		assert_true(reused_has(r, old, REUSED_MS));
	}
	assert_false(reused_has(r, other, 2) || reused_has(r, old, 1 + REUSED_MS));
	reused_add(&n.np.reused, other, 1 + REUSED_MS);
	assert_int_equal(r->n, 1);
}

static void a_router_needs_annotation_and_namespace(void **state)
{
	(void)state;
	add_port("10.0.1.2", db);
	node_put_pod(&n, &(struct node_pod){"shop", "db", .annotations = NETPOL_ROUTER "=true"});
	node_settle(&n);
	assert_false(netpol_own(&n.np)->v->routes);
	node_tell(&n, (struct netpol_news){NETPOL_NEWS_MODE, .mode = NETPOL_ON,
					   .routers = "a\nshop\n"});
	node_settle(&n);
	assert_true(netpol_own(&n.np)->v->routes);
}

/* What the node tells now; "-" = nothing. */
static const char *announced(void)
{
	const char *text;

	node_settle(&n);
	text = netpol_announce(&n.np);
	assert_null(netpol_announce(&n.np));
	return text ? text : "-";
}

static void attach(uint64_t id, uint32_t host)
{
	static uint32_t ifindex = 100;

	node_attach(&n, &(struct port){++ifindex, .pod = true,
				       .ip = {node_ip(arena_printf(&arena, "10.0.1.%u", host))},
				       .owner = id});
}

static const char *entry(uint64_t id, const char *rest)
{
	return arena_printf(&arena, "%016llx%s", (unsigned long long)id, rest);
}

static bool has_no_subjects(void *arg _unused_, const struct netpol_subject *subject _unused_)
{
	return false;
}

static void a_pod_is_told_when_other_nodes_need_it(void **state)
{
	struct node_pod pod = {"shop", "new", "app=other", "http=80"};
	const uint64_t id = node_put_pod(&n, &pod);
	uint64_t policy;

	(void)state;
	assert_string_equal(announced(), ""); /* in place of an earlier agent's text */
	attach(id, 9);
	assert_string_equal(announced(), "-");
	pod.labels = "app=web";
	node_put_pod(&n, &pod);
	n.np.early.has_subjects = has_no_subjects;
	assert_string_equal(announced(), "-");
	n.np.early.has_subjects = NULL;
	assert_string_equal(announced(), entry(id, "=10.0.1.9"));
	pod.ip = "10.0.1.9";
	node_put_pod(&n, &pod);
	assert_string_equal(announced(), "-");

	pod = (struct node_pod){"shop", "new", "app=other", "http=80"};
	for (int by_port = 0; by_port < 2; by_port++) { /* as the mirror of a static pod */
		node_delete(&n, id, NETPOL_OWN_POD);
		assert_string_equal(announced(), "");
		node_put_pod(&n, &pod);
		assert_string_equal(announced(), "-");
		policy = node_put_policy(
			&n, "shop", "out",
			by_port ? "{podSelector: {}, egress: [{ports: [{port: http}]}]}"
				: "{podSelector: {}, egress: [{to: [{podSelector: {}}]}]}");
		assert_string_equal(announced(), entry(id, "=10.0.1.9"));
		node_delete(&n, policy, NETPOL_POLICY);
	}
}

static void a_new_sandbox_is_told(void **state)
{
	struct node_pod pod = {"shop", "old", "app=web", NULL, "10.0.1.9"};
	const uint64_t id = node_put_pod(&n, &pod),
		       heir = node_put_pod(&n, &(struct node_pod){"shop", "heir", "app=other"});

	(void)state;
	announced();
	attach(heir, 9);
	assert_string_equal(announced(), entry(id, "/109=::"));
	n.n_ports = 0;
	node_delete(&n, heir, NETPOL_OWN_POD);
	attach(id, 10);
	assert_string_equal(announced(), entry(id, "/109=10.0.1.10"));
	attach(id, 9); /* the second link is still there */
	assert_string_equal(announced(), entry(id, "/109=10.0.1.9"));
	attach(id, 11);
	node_put_pod(&n, &pod);
	assert_string_equal(announced(), entry(id, "/109=10.0.1.11"));
	pod.ip = "10.0.1.11";
	node_put_pod(&n, &pod);
	assert_string_equal(announced(), "");
}

static void an_entry_counts_while_the_pod_has_its_status(void **state)
{
	struct node_pod pod = {"shop", "again", "app=web", NULL, "10.0.2.7", .far = true};
	const char *text = entry(node_put_pod(&n, &pod), "/207=10.0.2.8");
	struct netpol_item told;
	const struct netpol_news news = {NETPOL_NEWS_EARLY, NETPOL_POD, &told};

	(void)state;
	assert_true(netpol_early_next(&text, &told));
	node_put_pod(&n, &(struct node_pod){"shop", "again", "app=web", NULL, "10.0.2.8",
					    .far = true}); /* as it was saved */
	node_tell(&n, news);
	node_put_pod(&n, &pod);
	pod.labels = "app=web,more=1";
	node_put_pod(&n, &pod);
	assert_true(passes("10.0.2.8", "10.0.1.2", 80));
	assert_false(passes("10.0.2.7", "10.0.1.2", 80));
	pod.ip = "10.0.2.9";
	node_put_pod(&n, &pod);
	node_tell(&n, news);
	assert_true(passes("10.0.2.9", "10.0.1.2", 80));
	assert_false(passes("10.0.2.8", "10.0.1.2", 80));
	text = entry(told.id, "/209=::"); /* a pod that is not watched has taken its address */
	assert_true(netpol_early_next(&text, &told));
	node_tell(&n, news);
	node_put_pod(&n, &pod);
	assert_false(passes("10.0.2.9", "10.0.1.2", 80));
}

static void new_pods_are_told_early(void **state)
{
	struct netpol_item pod = {.ip = {node_ip("10.0.1.9"), node_ip("fd00:1::9")}}, read;
	const char *text;

	(void)state;
	announced();
	pod.id = node_put_pod(&n, &(struct node_pod){"shop", "other", "app=web"});
	assert_false(netpol_must_forget(&n.np, &pod, 1));
	reused_add(&n.np.reused, pod.ip, 1);
	assert_true(netpol_must_forget(&n.np, &pod, 1));
	node_tell(&n, (struct netpol_news){NETPOL_NEWS_ATTACHED, NETPOL_OWN_POD, &pod});
	assert_string_equal(announced(), entry(pod.id, "=10.0.1.9,fd00:1::9"));
	for (uint32_t i = 0; i <= EARLY_MAX; i++) {
		pod.id = node_put_pod(
			&n, &(struct node_pod){"shop", arena_printf(&arena, "w%u", i), "app=web"});
		attach(pod.id, 20 + i);
	}
	text = announced();
	assert_true(text_begins(text, entry(pod.id, "=")));
	for (int i = 0; i < EARLY_MAX; i++)
		assert_true(netpol_early_next(&text, &read));
	assert_string_equal(text, "");
	node_delete(&n, read.id, NETPOL_OWN_POD);
	assert_has(announced(), "=10.0.1.20"); /* it has waited for a place */
	assert_false(netpol_early_next(&(const char *){"12=10.0.0"}, &read));

	pod = (struct netpol_item){web, .ip = {node_ip("10.0.2.7")}};
	node_tell(&n, (struct netpol_news){NETPOL_NEWS_EARLY, NETPOL_POD, &pod});
	assert_false(passes("10.0.2.7", "10.0.1.2", 80)); /* its status says otherwise */
	pod.id = node_put_pod(&n, &(struct node_pod){"shop", "job", "app=web", .far = true});
	node_tell(&n, (struct netpol_news){NETPOL_NEWS_EARLY, NETPOL_POD, &pod});
	node_put_pod(&n, &(struct node_pod){"shop", "job", "app=web,more=1", .far = true});
	assert_true(passes("10.0.2.7", "10.0.1.2", 80));

	for (int i = 0; i < 8; i++) { /* each takes the address over, whatever its id */
		const struct node_pod next = {"shop", arena_printf(&arena, "n%d", i),
					      i % 2 ? "app=web" : "app=other", .far = true};

		pod.id = node_put_pod(&n, &next);
		node_tell(&n, (struct netpol_news){NETPOL_NEWS_EARLY, NETPOL_POD, &pod});
		node_put_pod(&n, &next);
		assert_int_equal(passes("10.0.2.7", "10.0.1.2", 80), i % 2);
	}
}

static void an_address_may_come_before_its_pod(void **state)
{
	const struct node_pod job = {"shop", "job", "app=web", .far = true};
	struct netpol_item pod = {node_put_pod(&n, &job), .ip = {node_ip("10.0.2.7")}};
	const struct netpol_news news = {NETPOL_NEWS_EARLY, NETPOL_POD, &pod};
	const uint64_t id = pod.id;

	(void)state;
	for (size_t n_others = EARLY_KEPT - 1; n_others <= EARLY_KEPT; n_others++) {
		pod.id = id;
		node_tell(&n, (struct netpol_news){NETPOL_NEWS_GONE, NETPOL_POD, &pod});
		node_tell(&n, news);
		for (size_t i = 0; i < 2 * n_others; i++) { /* each heartbeat repeats them */
			pod.id = 1000 * n_others + i / 2;
			node_tell(&n, news);
		}
		assert_false(passes("10.0.2.7", "10.0.1.2", 80));
		node_put_pod(&n, &job);
		assert_int_equal(passes("10.0.2.7", "10.0.1.2", 80), n_others < EARLY_KEPT);
	}
}

static void replicas_keep_their_names(void **state)
{
	static const char *const names[] = {"api-7d9f8b6c5-aaaaa", "api-7d9f8b6c5-bbbbb",
					    "xpi-7d9f8b6c5-ccccc", "api-0", "a"};
	uint64_t ids[ARRAY_SIZE(names)];

	(void)state;
	for (int round = 0; round < 10; round++) {
		const char *labels = arena_printf(&arena, "app=api,round=%d", round / 2);

		for (size_t i = 0; i < ARRAY_SIZE(names); i++) {
			const size_t k = (i + (size_t)round) % ARRAY_SIZE(names);

			ids[k] = node_put_pod(
				&n, &(struct node_pod){"shop", names[k], labels, .far = true});
		}
		for (size_t i = 0; i < ARRAY_SIZE(names); i++)
			assert_string_equal(NETPOL_NAME(store_find(&n.np.store, ids[i])), names[i]);
	}
}

/* ---- words ---- */

static const char *explain(const char *from, const char *to, uint16_t port)
{
	struct review r = review_begin(&n.np.store, &arena);

	words[0] = '\0';
	explain_with_advice(&r, &(struct review_flow){flow(from, to, port)},
			    (struct suggest_cluster){0}, &TEXT(words));
	return words;
}

/* Applies the policies that were printed last. */
static void apply_advice(void)
{
	struct netpol_yaml y = {"advice", "default", &arena};
	const char *yaml = strstr(words, "---");

	assert_int_equal(netpol_yaml_read(&y, yaml, strlen(yaml), NULL), 0);
	for (size_t i = 0; i < y.n; i++)
		node_tell(&n, (struct netpol_news){NETPOL_NEWS_PUT, NETPOL_POLICY, &y.v[i]});
}

static void why_names_the_rule_and_its_advice_works(void **state)
{
	(void)state;
	node_put_namespace(&n, "ops", "kubernetes.io/metadata.name=ops");
	node_put_pod(&n, &(struct node_pod){"ops", "bare", NULL, NULL, "10.0.1.5"});
	assert_string_equal(explain("10.0.1.5", "10.0.2.2", 80), "");
	assert_string_equal(
		explain("10.0.2.2", "10.0.1.2", 80),
		"NetworkPolicies allow 80/tcp:\n  from shop/web: no policy isolates its egress\n"
		"  to   shop/db, isolated by db: ingress rule 1 of shop/db allows it\n");
	assert_has(explain("10.0.2.2", "10.0.1.2", 81),
		   "rule 1 of shop/db allows this source, but not this port");
	assert_null(strstr(words, "pod-template-hash"));
	apply_advice();
	assert_true(passes("10.0.2.2", "10.0.1.2", 81));
	assert_has(explain("10.0.2.0", "10.0.1.2", 80), "allows this port, but not this source");
	assert_has(words, "Nodes send from such addresses");
	apply_advice();
	assert_true(passes("10.0.2.0", "10.0.1.2", 80));
	node_put_policy(&n, "ops", "closed", "{policyTypes: [Egress]}");
	assert_has(explain("10.0.1.5", "10.0.1.2", 0), "no policy of the pod has an egress rule");
	assert_has(words, "have no stable label");
	node_put_namespace(&n, "shop", "kubernetes.io/metadata.name=shop");
	apply_advice();
	assert_true(passes("10.0.1.5", "10.0.1.2", 0));
	assert_has(explain("10.0.2.9", "10.0.1.2", 9), ",+1: ");
}

static void the_log_names_both_pods(void **state)
{
	const struct netpol_flow f = flow("10.0.2.2", "10.0.1.2", 81);
	const struct local_pods_verdict v = local_pods_judge(netpol_own(&n.np), &f);

	(void)state;
	say_denied(&(struct say_names){netpol_own(&n.np)}, &f, &v, &TEXT(words));
	assert_string_equal(
		words, "from=shop/web to=shop/db port=81/tcp direction=ingress policies=db "
		       "why=\"ingress rule 1 of shop/db allows this source, but not this port\"");
}

static const char *name_node(void *arg, const struct ip *ip)
{
	(void)arg;
	return ip->b[15] ? "" : "far";
}

static const char *logged(const char *from, const char *to, uint8_t protocol, uint32_t port)
{
	const struct netpol_flow f = {node_ip(from), node_ip(to), protocol, 80};
	const struct say_names names = {netpol_own(&n.np), name_node};
	const struct local_pods_verdict v = local_pods_judge(names.own, &f);

	words[0] = '\0';
	if (port)
		say_bridge_denied(&names, &(struct netpol_packet){f, .ifindex = port},
				  &TEXT(words));
	else
		say_denied(&names, &f, &v, &TEXT(words));
	return words;
}

static void the_log_says_what_is_easily_overlooked(void **state)
{
	(void)state;
	assert_has(logged("10.0.2.2", "10.0.1.2", IPPROTO_UDP, 0), "but this port only for TCP");
	assert_has(logged("10.0.2.0", "10.0.1.2", IPPROTO_TCP, 0), "from=node/far to=shop/db");
	node_put_policy(
		&n, "shop", "db",
		"{policyTypes: [Ingress, Egress], egress: [{to: [{ipBlock: {cidr: '::/0'}}]}]}");
	add_port("10.0.1.2", db);
	node_settle(&n);
	assert_has(logged("10.0.1.2", "10.9.0.1", IPPROTO_TCP, 0),
		   "no ipBlock of this address family");
	assert_has(logged("10.0.2.2", "10.0.1.2", IPPROTO_TCP, 0), "so all ingress is denied");
	assert_has(logged("fe80::1", "ff02::fb", IPPROTO_UDP, 10), "fe80::1 is link-local. Such");
}

static void flows_are_summed_by_name(void **state)
{
	const struct review_flow flows[] = {
		{flow("10.0.2.2", "10.0.1.2", 81), .n = 1},
		{flow("10.0.2.2", "10.0.1.2", 80), .n = 2},
		{flow("10.0.2.2", "10.0.1.2", 80), .n = 3},
		{flow("10.0.1.1", "10.0.1.2", 81), true, 1},
		{flow("10.9.0.1", "10.9.0.2", 80), .n = 1},
	};
	struct review r = review_begin(&n.np.store, &arena);
	struct text t = TEXT(words);
	struct review_row *rows;
	const size_t n_rows = review_rows(&r, flows, ARRAY_SIZE(flows), &rows);

	(void)state;
	for (const struct review_row *row = rows; row < rows + n_rows; row++)
		text_add(&t, "%s %s %s %zu %d %s\n", row->from, row->to, row->port, row->n,
			 row->denied, row->why);
	assert_string_equal(
		words,
		"shop/web shop/db 80/tcp 5 0 ingress: db\nshop/web shop/db 81/tcp 1 1 ingress: "
		"db\nthis-node shop/db 81/tcp 1 0 \n");
}

/* Service "db" has port 5432, and leads to "http". */
static size_t services(struct netpol_service **ret)
{
	uint8_t bytes[200];
	struct pb_out o = PB_OUT(bytes);
	size_t outer = pb_begin(&o, 1), inner, target;

	pb_put_text(&o, 1, "db");
	pb_put_text(&o, 3, "shop");
	pb_end(&o, outer);
	outer = pb_begin(&o, 2);
	inner = pb_begin(&o, 1);
	pb_put_int(&o, 3, 5432);
	target = pb_begin(&o, 4);
	pb_put_text(&o, 3, "http");
	pb_end(&o, target);
	pb_end(&o, inner);
	inner = pb_begin(&o, 2);
	pb_put_text(&o, 1, "app");
	pb_put_text(&o, 2, "db");
	pb_end(&o, inner);
	pb_end(&o, outer);
	return kube_netpol_service((struct pb_bytes){bytes, o.n}, &arena, ret);
}

static bool masquerades(unsigned node_port, const char *external_ip, const char *traffic_policy)
{
	uint8_t bytes[200];
	struct pb_out o = PB_OUT(bytes);
	size_t outer = pb_begin(&o, 1), inner;
	struct netpol_service *ports;

	pb_put_text(&o, 1, "web");
	pb_put_text(&o, 3, "shop");
	pb_end(&o, outer);
	outer = pb_begin(&o, 2);
	inner = pb_begin(&o, 1);
	pb_put_int(&o, 5, node_port);
	pb_end(&o, inner);
	pb_put_text(&o, 5, external_ip);
	pb_put_text(&o, 11, traffic_policy);
	pb_end(&o, outer);
	assert_int_equal(kube_netpol_service((struct pb_bytes){bytes, o.n}, &arena, &ports), 1);
	return ports->masquerades;
}

static void published_services_masquerade(void **state)
{
	(void)state;
	assert_false(masquerades(0, "", ""));
	assert_true(masquerades(30080, "", "Cluster"));
	assert_true(masquerades(0, "192.0.2.8", "Cluster"));
	assert_false(masquerades(30080, "192.0.2.8", "Local"));
}

static void mistakes_are_named_and_nothing_else(void **state)
{
	static const char *const rows[][2] = {
		{WEB_TO_DB, ""},
		{"{policyTypes: [Ingress]}", ""},
		{"{podSelector: {matchLabels: {app: bd}}}", "policy-selects-nothing "},
		{"{ingress: [{from: [{podSelector: {matchLabels: {app: agent}}}]}]}",
		 "policy-peer-unmatched "},
		{"{ingress: [{from: [{podSelector: {matchLabels: {app: agent}}, "
		 "namespaceSelector: {}}]}]}",
		 ""},
		{"{ingress: [{from: [{namespaceSelector: {matchLabels: {name: ops}}}]}]}",
		 "policy-peer-unmatched "},
		{"{ingress: [{ports: [{port: https}, {port: x}]}]}", "policy-port-unnamed "},
		{"{ingress: [{ports: [{port: http}]}]}", ""},
		{"{ingress: [{ports: [{port: 5432}]}]}", "policy-service-port "},
		{"{ingress: [{ports: [{port: 5432}, {port: 80}]}]}", ""},
		{"{egress: [{to: [{podSelector: {}}], ports: [{port: 5432}]}]}",
		 "policy-service-port policy-without-dns "},
		{"{egress: [{to: [{ipBlock: {cidr: 10.9.0.0/16}}], ports: [{port: 5432}, {port: "
		 "53, protocol: UDP}]}]}",
		 ""},
		{"{egress: [{ports: [{port: 53}]}]}", "policy-without-dns "},
		{"{egress: [{}]}", ""},
		{"{policyTypes: [Ingress], egress: [{}]}", "policy-rules-ignored "},
		{"{ingress: [{from: [{ipBlock: {cidr: 10.0.0.0/8, except: [10.1.0.0/16]}}]}, "
		 "{from: [{ipBlock: {cidr: 0.0.0.0/0}}]}]}",
		 "policy-except-allowed "},
		{"{ingress: [{from: [{ipBlock: {cidr: 10.0.0.0/8, except: [10.1.0.0/16]}}]}, "
		 "{from: [{ipBlock: {cidr: 10.1.0.0/16}}, {ipBlock: {cidr: '::/0'}}]}, {ports: "
		 "[{port: 80}]}]}",
		 ""},
	};
	struct netpol_service *all;
	const size_t n_services = services(&all);

	(void)state;
	node_put_pod(
		&n, &(struct node_pod){"ops", "agent", "app=agent", NULL, "10.0.2.5", .far = true});
	node_put_pod(
		&n, &(struct node_pod){"shop", "db", "app=db", "http=80", "10.0.1.2", .far = true});
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		const uint64_t id = node_put_policy(&n, "shop", "db", rows[i][0]);
		struct review r = review_begin(&n.np.store, &arena);
		struct mistakes m = {&r, all, n_services, &(struct store){.n = 0}};
		struct text t = TEXT(words);

		words[0] = '\0';
		mistakes_find(&m, store_find(&n.np.store, id));
		for (size_t k = 0; k < m.found.n; k++)
			text_add(&t, "%s ", m.found.v[k].id);
		if (strcmp(words, rows[i][1]) != 0)
			fail_msg("%s: %s", rows[i][0], words);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		CASE(only_what_is_needed_is_watched),
		CASE(tables_stay_until_all_is_known),
		CASE(a_list_removes_what_it_lacks),
		CASE(new_pods_wait_while_a_watch_is_interrupted),
		CASE(saved_pods_do_not_wait_for_a_watch),
		CASE(the_first_policy_may_be_behind_a_stalled_watch),
		CASE(audit_drops_nothing),
		CASE(counters_outlast_their_chains),
		CASE(a_link_decides_who_has_an_address),
		CASE(only_a_link_that_cannot_exist_counts_as_gone),
		CASE(a_deleted_pod_keeps_its_policies_with_its_link),
		CASE(an_address_counts_as_reused_for_some_minutes),
		CASE(a_router_needs_annotation_and_namespace),
		CASE(replicas_keep_their_names),
		CASE(new_pods_are_told_early),
		CASE(a_pod_is_told_when_other_nodes_need_it),
		CASE(a_new_sandbox_is_told),
		CASE(an_entry_counts_while_the_pod_has_its_status),
		CASE(an_address_may_come_before_its_pod),
		CASE(why_names_the_rule_and_its_advice_works),
		CASE(the_log_names_both_pods),
		CASE(the_log_says_what_is_easily_overlooked),
		CASE(flows_are_summed_by_name),
		CASE(published_services_masquerade),
		CASE(mistakes_are_named_and_nothing_else),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
