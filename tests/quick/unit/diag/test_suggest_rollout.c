/* SPDX-License-Identifier: Apache-2.0 */
/* Suggested policies hold after the next rollout, or a warning says why they may not. */
#include "../suggest_scene.h"
#include "core/flows/apps.h"

#define OLD_S (BEGIN_S - 100)
#define NEW_S (BEGIN_S + 100)

static const struct pod_ports no_ports = {"", "", ""};

/* Call templates_begin() first. */
static void put_pod(const char *kind, const char *name, const char *labels, uint32_t created_s,
		    const struct pod_ports *ports)
{
	const bool has_ended = strcmp(kind, "CronJob") == 0 || strcmp(kind, "Job") == 0;
	const struct flow_pod pod = {1,		"shop",	  name, "",
				     labels,	kind,	  name, {addr("10.244.1.7")},
				     created_s, has_ended};

	templates_put(&templates, &pod, ports);
}

static void put_app(const char *name, uint32_t created_s, const struct pod_ports *ports)
{
	put_pod("Deployment", name, arena_printf(&arena, "app %s\n", name), created_s, ports);
}

static void suggest_with_pods(void)
{
	templates_end(&templates, &history);
	suggest_for("shop");
}

static void add_tcp_service(const char *name, const char *selector, uint16_t target)
{
	add_service("shop", name, selector, 443, (struct netpol_port){IPPROTO_TCP, target, target},
		    false);
}

static struct flow_record *briefly(struct flow_record *r, uint32_t at_s, bool answered)
{
	r->first_s = r->last_s = at_s;
	r->count = 1;
	r->answered = answered;
	return r;
}

static void workloads_without_a_recorded_start_are_named(void **state _unused_)
{
	const struct flow_end db = app("shop", "db");

	saw(app("shop", "cart"), db, 5432);
	templates_begin(&templates, &history);
	put_app("cart", OLD_S, &no_ports);
	put_app("db", NEW_S, &no_ports);
	put_app("db", OLD_S, &no_ports);
	put_pod("StatefulSet", "queue", "app queue\n", OLD_S, &no_ports);
	put_pod("CronJob", "monthly", "app monthly\n", OLD_S, &no_ports);
	put_pod("Job", "done", "app done\n", OLD_S, &no_ports);
	suggest_with_pods();
	has(remarks, " Record a new pod of: CronJob monthly. Record a restart, or with the "
		     "update strategy OnDelete delete a pod: kubectl -n shop "
		     "rollout restart deployment/cart statefulset/queue\n");
	assert_int_equal(result->notes[SUGGESTION_WARNINGS].n, 1);
}

static void closed_ports_are_listed_and_probes_are_no_clients(void **state _unused_)
{
	const struct flow_end web = app("shop", "web"), db = app("shop", "db");

	saw(web, db, 5432);
	saw(node("a", "10.244.1.1"), app("shop", "probed"), 80)->from_own_node = true;
	add_tcp_service("db", "app In db\n", 5432);
	add_tcp_service("front", "app In probed\n", 80);
	put_policies(&present,
		     "apiVersion: networking.k8s.io/v1\nkind: NetworkPolicy\n"
		     "metadata: {name: metrics}\nspec: {podSelector: {matchLabels: {app: web}}, "
		     "ingress: [{ports: [{port: metrics}]}]}\n");
	templates_begin(&templates, &history);
	put_app("web", NEW_S, &(struct pod_ports){"9090/6\n", "", "metrics/6 9090\n"});
	put_app("db", NEW_S, &(struct pod_ports){"5432/6\n9187/6\n", "", ""});
	put_app("probed", NEW_S, &(struct pod_ports){"80/6\n", "80/6\n", ""});
	suggest_with_pods();
	has(remarks, "to these ports in shop: db 9187/tcp, probed 80/tcp (Service front).\n");
	assert_string_equal(notes(SUGGESTION_SILENT), "Deployment probed\n");
	has_not(remarks, "have no probe");
	suggested_json(result, &TEXT(yaml));
	has(yaml, "\"workload\": \"db\",\n      \"port\": \"9187/tcp\",\n      \"service\": null");
	has(yaml, "\"port\": \"80/tcp\",\n      \"service\": \"front\"");
}

static void a_client_reaches_all_workloads_of_the_service(void **state _unused_)
{
	const struct flow_end web = app("shop", "web"), far = app("ops", "far");
	const struct flow_end v1 = workload("shop", "Deployment", "v1", "app r\nversion v1\n");
	const struct flow_end v2 = workload("shop", "Deployment", "v2", "app r\nversion v2\n");
	const struct flow_end job = workload("shop", "Job", "job", "app r\njob-name job\n");

	saw(web, v1, 80);
	saw(far, v1, 81);
	add_service("shop", "r", "app In r\n", 443,
		    (struct netpol_port){IPPROTO_TCP, .name = "http/6"}, false);
	templates_begin(&templates, &history);
	put_pod("Deployment", "v1", v1.workload->labels, NEW_S,
		&(struct pod_ports){"80/6\n", "", "http/6 80\n"});
	put_pod("Deployment", "v2", v2.workload->labels, NEW_S,
		&(struct pod_ports){"8080/6\n", "", "http/6 8080\n"});
	suggest_with_pods();
	assert_true(allows(web, v1, 80) && allows(web, v2, 8080));
	assert_false(allows(web, v2, 80) || allows(far, v2, 81) || allows(far, v2, 8080));
	assert_false(allows(web, job, 80));
	has(yaml, "# Deployment shop/v2: not seen, but the Service has several workloads\n");

	put_policies(&present,
		     "apiVersion: networking.k8s.io/v1\nkind: NetworkPolicy\n"
		     "metadata: {name: v2}\nspec: {podSelector: {matchLabels: {version: v2}}}\n");
	suggest_for("shop");
	assert_false(allows(web, v2, 8080));
	has(remarks, "v2 8080/tcp (Service r)");
}

static void a_label_that_was_added_is_used(void **state _unused_)
{
	const struct flow_end target = outside("192.168.1.1");

	saw(workload("shop", "CronJob", "backup", "app ...\njob-name ...\n"), target, 80);
	saw(workload("shop", "CronJob", "export", "app export\njob-name ...\n"), target, 81);
	saw(workload("shop", "StatefulSet", "db", "a.io/build ...\ntier db\n"), target, 82);
	saw(workload("shop", "Deployment", "web", "app ...\nrun web\n"), target, 83);
	templates_begin(&templates, &history);
	put_pod("CronJob", "backup", "app backup\njob-name backup-2\n", NEW_S, &no_ports);
	put_pod("CronJob", "backup", "job-name backup-1\n", OLD_S, &no_ports);
	put_pod("StatefulSet", "db", "a.io/build nine\ntier db\n", NEW_S, &no_ports);
	/* Its old pod still runs, and must not be cut off. */
	put_pod("Deployment", "web", "run web\n", OLD_S, &no_ports);
	put_pod("Deployment", "web", "app web\nrun web\n", NEW_S, &no_ports);
	suggest_with_pods();
	assert_true(text_begins(selector_of("allow-backup"), "app In backup\n"));
	assert_true(text_begins(selector_of("allow-export"), "app In export\n"));
	assert_string_equal(selector_of("allow-db"), "tier In db\n");
	assert_string_equal(selector_of("allow-web"), "run In web\n");
	has_not(remarks, "stable label");
}

static void no_selector_names_a_node(void **state _unused_)
{
	const struct flow_end one =
		workload("shop", "Manager", "one", "part engine\nplace worker-a\n");
	const struct flow_end two =
		workload("shop", "Manager", "two", "part engine\nplace worker-b\n");
	const struct flow_end old =
		workload("shop", "Manager", "old", "part disk\nx.io/node gone\n");

	for (uint16_t port = 10000; port < 10003; port++)
		saw(one, two, port);
	saw(old, workload("shop", "Manager", "older", "part disk\nx.io/node lost\n"), 80);
	suggest_for("shop");
	assert_string_equal(selector_of("allow-one"), "part In engine\n");
	assert_string_equal(selector_of("allow-old"), "part In disk\n");
	has(remarks, "allow a range with endPort: shop/one.\n");
}

static void a_client_on_the_own_node_may_move(void **state _unused_)
{
	const struct flow_end web = app("shop", "web"), own = node("a", "10.244.1.1");

	for (uint16_t port = 80; port < 83; port++)
		saw(own, web, port)->from_own_node = true;
	saw(node("b", "10.244.2.0"), web, 82);
	saw(own, web, 84)->from_own_node = true;
	add_service("shop", "entry", "app In web\n", 84, (struct netpol_port){IPPROTO_TCP, 84, 84},
		    true);
	saw(outside("127.0.0.1"), web, 83)->from_own_node = true;
	templates_begin(&templates, &history);
	put_app("web", NEW_S, &(struct pod_ports){"", "81/6\n", ""});
	suggest_with_pods();
	assert_true(allows(outside("10.244.2.0"), web, 80));
	assert_false(allows(outside("192.168.77.50"), web, 80));
	assert_false(allows(outside("10.244.2.0"), web, 81));
	assert_false(allows(outside("10.244.2.0"), web, 84));
	has(remarks, "allow the nodes with ipBlocks: web 84/tcp.\n");
	assert_true(allows(outside("10.244.2.0"), web, 83));
	has_not(yaml, "127.0.0.1");
}

static void the_pods_of_an_app_are_its_template(void **state _unused_)
{
	struct workload hub;

	assert_true(apps_of(&(struct workload){"shop", "Pod", "alice", "app hub\nuser alice\n"},
			    &arena, &hub));
	saw(workload("shop", "Pod", hub.name, hub.labels), app("shop", "db"), 5432);
	templates_begin(&templates, &history);
	put_pod("", "bob", "app hub\nuser bob\n", NEW_S, &no_ports);
	put_pod("", "carol", "app hub\nuser carol\n", NEW_S, &no_ports);
	put_app("db", NEW_S, &no_ports);
	suggest_with_pods();
	assert_string_equal(templates_find(&templates, &hub)->running_labels,
			    "app hub\nuser ...\n");
	assert_null(templates_of(&templates, "shop")[2]);
	has(yaml, "name: allow-hub-");
	has_not(yaml, "user");
}

static void put_host_pod(const char *kind, const char *name, const char *ip)
{
	templates_put_host_pod(&templates,
			       &(struct flow_pod){1, "ops", name, "", "", kind, name, {addr(ip)}});
}

static void a_host_pod_beside_a_probed_port_is_named(void **state _unused_)
{
	saw(node("a", "10.244.1.1"), app("shop", "web"), 80)->from_own_node = true;
	templates_begin(&templates, &history);
	put_app("web", NEW_S, &(struct pod_ports){"", "80/6\n", ""});
	put_host_pod("Node", "etcd", "192.168.77.1");
	put_host_pod("Deployment", "elsewhere", "192.168.77.2");
	put_host_pod("DaemonSet", "proxy", "192.168.77.1");
	put_host_pod("DaemonSet", "proxy", "192.168.77.2");
	suggest_with_pods();
	has_not(remarks, "hostNetwork pods, whose");
	put_host_pod("DaemonSet", "ingress", "192.168.77.1");
	suggest_for("shop");
	has(remarks, "on another node: web 80/tcp (beside ops/ingress).\n");
	cluster.n_nodes = 1;
	suggest_for("shop");
	has_not(remarks, "hostNetwork pods, whose");
}

static void one_way_udp_to_a_declared_port_gets_a_rule(void **state _unused_)
{
	const struct flow_end web = app("shop", "web"), statsd = app("shop", "statsd");

	for (uint16_t port = 8125; port < 8127; port++)
		briefly(saw(web, statsd, port), NEW_S, false)->protocol = IPPROTO_UDP;
	templates_begin(&templates, &history);
	put_app("statsd", NEW_S, &(struct pod_ports){"8125/17\n8126/6\n", "", ""});
	suggest_with_pods();
	assert_true(allows_protocol(web, statsd, IPPROTO_UDP, 8125));
	assert_false(allows_protocol(web, statsd, IPPROTO_UDP, 8126));
	has(remarks, "declares the port: shop/web -> shop/statsd 8125/udp.\n");
	has(notes(SUGGESTION_LEFT_OUT), "8126/udp");
}

static void monitoring_and_drops_are_no_scan(void **state _unused_)
{
	const struct flow_end scraper = app("ops", "scraper"), web = app("shop", "web");
	const struct flow_end db = app("shop", "db"), admin = app("shop", "admin");

	saw(scraper, web, 9090)->count = 1;
	briefly(saw(scraper, db, 9090), NEW_S, true);
	briefly(saw(web, db, 5432), NEW_S, true);
	saw(admin, db, 5432)->count = 1;
	for (uint16_t i = 0; i < 25; i++) {
		const struct flow_end host =
			outside(arena_printf(&arena, "192.168.77.%d", 100 + i));

		saw(scraper, host, 10249)->answered = false;
		briefly(saw(web, db, 100 + i), NEW_S, false)->verdict = FLOW_DROPPED;
		briefly(saw(admin, host, 22), NEW_S, false);
	}
	suggest_for("shop");
	assert_true(allows(scraper, web, 9090) && allows(scraper, db, 9090));
	assert_true(allows(web, db, 5432) && allows(admin, db, 5432));
	assert_string_equal(notes(SUGGESTION_SCANS),
			    "shop/admin briefly tried 20 or more targets that never replied.\n");
}

static void a_second_suggestion_is_the_same_or_says_what_it_removes(void **state _unused_)
{
	const struct flow_end web = app("shop", "web"), db = app("shop", "db");
	const struct netpol_profile ops = {"ops", "kubernetes.io/metadata.name ops\n", ""};
	const char *first;

	store_put(&present, &(struct netpol_item){netpol_id("ops", ""), "ops", &ops,
						  .kind = NETPOL_NAMESPACE});
	make_dual_stack();
	saw(web, db, 5432);
	cluster.allows_ranges = true;
	saw(MANY, web, 80);
	saw(node("a", "10.244.1.0"), web, 81);
	saw(app("ops", "backup"), db, 22);
	suggest_for("shop");
	first = arena_strdup(&arena, yaml);
	put_policies(&present, first);
	history.to_s += 1000;
	for (size_t i = 0; i < history.n_records; i++) {
		history.records[i].count *= 2;
		history.records[i].last_s += 1000;
	}
	suggest_for("shop");
	assert_string_equal(yaml, first);
	has_not(remarks, "existing policies");
	has_not(remarks, "not in this file");
	history.n_records--;
	suggest_for("shop");
	has(remarks, "no rare connection needs them: allow-db ingress rule 1.\n");
}

static void suggest_beside_canary(const char *agents_namespace)
{
	saw(app("shop", "web"), app("shop", "db"), 5432);
	templates.agents_namespace = agents_namespace;
	templates_begin(&templates, &history);
	put_pod("DaemonSet", "loden-canary", "loden-part canary\n", OLD_S, &no_ports);
	suggest_with_pods();
}

static struct flow_end canary(void)
{
	static const struct workload w = {"shop", "DaemonSet", "loden-canary",
					  "loden-part canary\n"};

	return (struct flow_end){FLOW_END_WORKLOAD, &w};
}

static void the_canary_keeps_its_egress_and_draws_no_warning(void **state _unused_)
{
	const struct flow_end gateway = {FLOW_END_OUTSIDE, .ip = addr("192.0.2.1")};

	suggest_beside_canary("shop");
	assert_true(allows(canary(), gateway, 53));
	assert_false(allows(app("shop", "web"), gateway, 53));
	assert_false(allows(gateway, canary(), 53));
	assert_false(allows(canary(), app("shop", "db"), 5432));
	has_not(remarks, "canary");
	put_policies(&present, yaml);
	suggest_for("shop");
	has_not(remarks, "canary");
}

static void the_canary_label_gets_a_tenant_no_rule(void **state _unused_)
{
	const struct flow_end gateway = {FLOW_END_OUTSIDE, .ip = addr("192.0.2.1")};

	suggest_beside_canary("kube-flannel");
	assert_false(allows(canary(), gateway, 53));
	has(remarks, "daemonset/loden-canary");
}

static void a_rule_with_other_exceptions_counts_as_removed(void **state _unused_)
{
	char *edited, *exception;

	cluster.allows_ranges = true;
	saw(MANY, app("shop", "web"), 80);
	suggest_for("shop");
	edited = arena_strdup(&arena, yaml);
	exception = strstr(edited, "10.244.0.0/16");
	assert_non_null(exception);
	exception[strlen("10.24")] = '5';
	put_policies(&present, edited);
	suggest_for("shop");
	has(remarks, "allow-web ingress rule 1.\n");
}

static void dns_is_there_once_and_no_step_of_apply_denies_the_rest(void **state _unused_)
{
	const struct flow_end web = app("shop", "web"), db = app("shop", "db");
	const struct flow_end dns =
		workload("kube-system", "Deployment", "coredns", "k8s-app kube-dns\n");

	saw(web, db, 5432);
	saw(db, dns, 53);
	suggest_for("shop");
	assert_int_equal(count(yaml, "# DNS\n"), 1);
	assert_true(allows(web, dns, 53) && allows(db, dns, 53));
	for (char *last; (last = strstr(yaml, "\n---\n")); last[1] = '\0') {
		store_fini(&applied);
		applied = (struct store){0};
		put_policies(&applied, yaml);
		assert_true(allows(web, db, 5432) && allows(db, dns, 53));
		while (strstr(last + 1, "\n---\n"))
			last = strstr(last + 1, "\n---\n");
	}
}

static void a_drop_keeps_the_rule_that_it_has_got(void **state _unused_)
{
	const struct flow_end web = app("shop", "web"), db = app("shop", "db");

	saw(web, db, 80);
	for (uint16_t port = 80; port < 83; port++)
		briefly(saw(web, db, port), NEW_S, false)->verdict = FLOW_DROPPED;
	put_policies(&present, "{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: "
			       "{name: allow-db}, spec: {podSelector: {matchLabels: {app: db}}, "
			       "ingress: [{from: [{podSelector: {}}], ports: [{port: 81}]}, "
			       "{from: [{podSelector: {}}]}]}}");
	suggest_for("shop");
	assert_true(allows(web, db, 80) && allows(web, db, 81));
	assert_false(allows(web, db, 82));
	assert_int_equal(result->notes[SUGGESTION_LEFT_OUT].n, 1);
	has(notes(SUGGESTION_LEFT_OUT), "82/tcp");
}

static void the_dns_cache_is_allowed_without_a_record(void **state _unused_)
{
	const struct ip cache[] = {addr("169.254.20.10"), addr("198.51.100.10")};
	const struct flow_end web = app("shop", "web");

	cluster.dns_cache = cache;
	cluster.n_dns_cache = ARRAY_SIZE(cache);
	suggest_for("shop");
	has(yaml, "  # DNS\n  # NodeLocal DNSCache\n  - to:\n");
	assert_true(allows_protocol(web, outside("169.254.20.10"), IPPROTO_UDP, 53));
	assert_true(allows(web, outside("198.51.100.10"), 53));
	assert_false(allows(web, outside("169.254.20.10"), 80));
}

static void pods_for_each_user_or_request_share_a_selector(void **state _unused_)
{
#define USER(name) "app hub\ncomponent server\nuser " name "\n"
	const struct flow_end hub = app("shop", "proxy");
	const struct flow_end web = workload("shop", "Pod", "web", "app x\ntier web\n");

	saw(hub, workload("shop", "Pod", "alice", USER("alice")), 8888);
	saw(hub, workload("shop", "Pod", "bob", USER("bob")), 8888);
	saw(hub, workload("shop", "Challenge", "a", "solver true\ntoken 702931457\n"), 8089);
	saw(hub, workload("shop", "Challenge", "b", "solver true\ntoken 129045773\n"), 8089);
	saw(web, workload("shop", "Pod", "db", "app x\ntier db\n"), 5432);
	saw(workload("shop", "Pod", "client", "run client\n"), web, 80);
	workload("shop", "Pod", "other", "run other\n");
	suggest_for("shop");
	has(remarks, "different app labels: Challenge shop/a (and Challenge b), "
		     "Pod shop/alice (and Pod bob).\n");
	assert_true(allows(hub, workload("shop", "Pod", "carol", USER("carol")), 8888));
	assert_true(
		allows(hub, workload("shop", "Challenge", "c", "solver true\ntoken 1\n"), 8089));
	assert_string_equal(selector_of("allow-web"), "app In x\ntier In web\n");
	assert_string_equal(selector_of("allow-client"), "run In client\n");
}

static void an_ephemeral_port_draws_a_warning(void **state _unused_)
{
	const struct flow_end driver = app("shop", "driver");

	saw(driver, app("shop", "executor"), 40317);
	saw(driver, app("shop", "grpc"), 50051);
	add_tcp_service("grpc", "app In grpc\n", 50051);
	suggest_for("shop");
	has(remarks, "allow a range with endPort: shop/executor.\n");
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, begin_scene, end_scene)
	const struct CMUnitTest tests[] = {
		TEST(workloads_without_a_recorded_start_are_named),
		TEST(closed_ports_are_listed_and_probes_are_no_clients),
		TEST(a_client_reaches_all_workloads_of_the_service),
		TEST(a_label_that_was_added_is_used),
		TEST(no_selector_names_a_node),
		TEST(a_client_on_the_own_node_may_move),
		TEST(the_pods_of_an_app_are_its_template),
		TEST(a_host_pod_beside_a_probed_port_is_named),
		TEST(one_way_udp_to_a_declared_port_gets_a_rule),
		TEST(monitoring_and_drops_are_no_scan),
		TEST(a_second_suggestion_is_the_same_or_says_what_it_removes),
		TEST(the_canary_keeps_its_egress_and_draws_no_warning),
		TEST(the_canary_label_gets_a_tenant_no_rule),
		TEST(a_rule_with_other_exceptions_counts_as_removed),
		TEST(dns_is_there_once_and_no_step_of_apply_denies_the_rest),
		TEST(a_drop_keeps_the_rule_that_it_has_got),
		TEST(the_dns_cache_is_allowed_without_a_record),
		TEST(pods_for_each_user_or_request_share_a_selector),
		TEST(an_ephemeral_port_draws_a_warning),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
