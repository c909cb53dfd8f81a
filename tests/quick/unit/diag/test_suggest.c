/* SPDX-License-Identifier: Apache-2.0 */
#include <jansson.h>

#include "../suggest_scene.h"

#include "diag/core/suggest/verdicts.h"

#define POLICY "apiVersion: networking.k8s.io/v1\nkind: NetworkPolicy\n"

static void put_pod(const char *name, const char *labels, const char *ports)
{
	const struct netpol_profile profile = {"shop", labels, ports};

	store_put(&present, &(struct netpol_item){netpol_id("shop", labels), name, &profile,
						  .ip = {addr("10.244.1.7")}, .kind = NETPOL_POD});
}

static void it_reads_as_a_person_writes(void **state)
{
	const struct flow_end web = app("shop", "web"), db = app("shop", "db");
	const struct flow_end dns =
		workload("kube-system", "Deployment", "coredns", "k8s-app kube-dns\n");

	(void)state;
	saw(web, db, 5432);
	saw(app("ops", "backup"), db, 5432)->count = 1;
	saw(db, dns, 53)->protocol = IPPROTO_UDP;
	saw(app("ops", "other"), dns, 53);
	suggest_for("shop");
	assert_string_equal(
		remarks,
		"Recorded from 2027-01-01T00:00:00Z to 2027-01-08T00:00:00Z (7 d 0 h) on 2 of 2 "
		"nodes.\n");
	has(yaml, "policy try FILE\n"
		  "---\n"
		  "# Deployment db\n" POLICY "metadata:\n"
		  "  name: allow-db\n"
		  "  namespace: shop\n"
		  "  labels:\n"
		  "    loden-policy: suggested\n"
		  "spec:\n"
		  "  podSelector:\n"
		  "    matchLabels:\n"
		  "      app: db\n"
		  "  policyTypes: [Ingress]\n"
		  "  ingress:\n"
		  "  # Deployment ops/backup\n"
		  "  # Deployment shop/web\n"
		  "  - from:\n"
		  "    - namespaceSelector:\n"
		  "        matchLabels:\n"
		  "          kubernetes.io/metadata.name: ops\n"
		  "      podSelector:\n"
		  "        matchLabels:\n"
		  "          app: backup\n"
		  "    - podSelector:\n"
		  "        matchLabels:\n"
		  "          app: web\n"
		  "    ports:\n"
		  "    - protocol: TCP\n"
		  "      port: 5432\n"
		  "---\n");
	assert_true(allows(db, dns, 53));
	assert_string_equal(result->policies[2].name, "default-deny");
	assert_true(allows(web, dns, 53) && allows_protocol(web, dns, IPPROTO_UDP, 53));
	assert_true(allows(app("shop", "new"), dns, 53));
	assert_false(allows(db, web, 5432));
	assert_null(suggest(&history, &cluster, "shoop", &arena));
}

static void names_stay_strings_and_fit(void **state)
{
	static const char *const names[] = {"on",   "No", "1e3", "0x1f",      "007",
					    "null", "y",  "1.5", "2001-01-01"};
	const struct flow_end target = app("no", "db");
	char longest[254] = "";

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(names); i++)
		saw(app("no", names[i]), target, 80);
	memset(longest, 'a', sizeof(longest) - 1);
	longest[229] = '.';
	saw(workload("no", "Pod", longest, "on off\n"), target, 80);
	saw(workload("no", "CronJob", "db", "job db\n"), target, 80);
	saw(workload("no", "Odd\nkind: Secret", "x", "app x\n"), target, 80);
	suggest_for("no");
	for (size_t i = 0; i < ARRAY_SIZE(names); i++)
		has(yaml, arena_printf(&arena, "app: \"%s\"\n", names[i]));
	has(yaml, "namespace: \"no\"\n");
	has(yaml, "\"on\": \"off\"\n");
	has(yaml, "name: allow-db\n");
	has(yaml, "name: allow-db-");
	has_not(yaml, ".-");
	has_not(yaml, "\nkind: Secret");
}

static void the_api_server_has_all_its_endpoints(void **state)
{
	const struct flow_end web = app("shop", "web"), metrics = app("shop", "metrics");

	(void)state;
	saw(web, node("a", "192.168.77.1"), 6443);
	saw(metrics, node("a", "192.168.77.1"), 10250);
	saw(metrics, node("a", "169.254.20.10"), 53)->protocol = IPPROTO_UDP;
	suggest_for("shop");
	assert_true(allows(web, outside("192.168.77.9"), 6443));
	assert_false(allows(web, outside("192.168.77.2"), 6443));
	assert_true(allows(metrics, outside("192.168.77.2"), 10250));
	assert_true(allows(metrics, outside("169.254.20.10"), 53));
	assert_false(allows(metrics, outside("192.168.77.2"), 53));
}

static void nodes_may_change_their_roles(void **state)
{
	static const char *const of_nodes[] = {"10.244.1.0",   "10.244.2.0",	 "10.244.2.1",
					       "192.168.77.2", "fd00:244:0:1::", "fd77::1",
					       "10.9.9.9"};
	const struct flow_end hook = app("shop", "hook");

	(void)state;
	make_dual_stack();
	saw(node("a", "10.244.1.0"), hook, 9443);
	saw(node(NULL, "10.9.9.9"), hook, 9443);
	saw(node("a", "10.244.1.1"), hook, 8081)->from_own_node = true;
	saw(node("a", "192.168.77.1"), hook, 8082);
	suggest_for("shop");
	for (size_t i = 0; i < ARRAY_SIZE(of_nodes); i++)
		assert_true(allows(outside(of_nodes[i]), hook, 9443));
	assert_false(allows(outside("10.244.2.2"), hook, 9443));
	assert_false(allows(outside("203.0.113.7"), hook, 9443));
	assert_false(allows(outside("10.244.2.0"), hook, 8081));
	assert_true(allows(outside("10.244.1.0"), hook, 8082));
	assert_string_equal(notes(SUGGESTION_OWN_NODE), "shop/hook 8081/tcp\n");
	has(notes(SUGGESTION_WARNINGS),
	    "A node's ipBlock admits every client that the node masquerades");
}

static void clients_of_a_node_port_may_enter_anywhere(void **state)
{
	const struct flow_end web = app("shop", "web"), client = outside("192.168.1.5");

	(void)state;
	put_pod("web-1", "app web\n", "http/6 80\n");
	add_service("shop", "web", "app In web\n", 80,
		    (struct netpol_port){IPPROTO_TCP, .name = "http/6"}, true);
	add_service("shop", "admin", "app In web\n", 81, (struct netpol_port){IPPROTO_TCP, 81, 81},
		    true);
	add_service("shop", "local", "app In web\n", 82, (struct netpol_port){IPPROTO_TCP, 82, 82},
		    false);
	add_service("shop", "other", "app In db\n", 82, (struct netpol_port){IPPROTO_TCP, 82, 82},
		    true);
	add_service("ops", "web", "app In web\n", 82, (struct netpol_port){IPPROTO_TCP, 82, 82},
		    true);
	saw(node("a", "10.244.1.0"), web, 80);
	saw(client, web, 81);
	saw(client, web, 82);
	suggest_for("shop");
	assert_true(allows(outside("10.244.2.0"), web, 80) && allows(client, web, 81));
	assert_false(allows(client, web, 80) || allows(outside("10.244.2.0"), web, 81));
	has(remarks, "and record again: web port 80 (Service web).");
	has(remarks, "the flag --ranges: web port 81 (Service admin).");

	cluster.allows_ranges = true;
	suggest_for("shop");
	assert_true(allows(client, web, 80));
	assert_false(allows(app("ops", "x"), web, 80));
	has(notes(SUGGESTION_WARNINGS), "externalTrafficPolicy: Local: web port 80 (Service web).");
	assert_true(allows(outside("10.244.2.0"), web, 81));
	assert_false(allows(outside("192.168.1.6"), web, 81));
	assert_false(allows(outside("10.244.2.0"), web, 82));
}

static void no_rule_is_left_without_peers(void **state)
{
	const struct flow_end web = app("shop", "web");

	(void)state;
	saw(node("a", "10.244.1.0"), web, 80);
	saw(node("a", "10.244.1.0"), web, 81);
	saw(outside("192.168.1.5"), web, 81);
	cluster.n_nodes = 0;
	suggest_for("shop");
	assert_true(allows(outside("10.244.1.0"), web, 80));
	assert_false(allows(outside("10.244.2.0"), web, 80));
}

static void a_rule_lists_all_nodes_of_a_large_cluster(void **state)
{
	const struct flow_end web = app("shop", "web");

	(void)state;
	cluster.n_nodes = ARRAY_SIZE(nodes);
	for (size_t i = 2; i < cluster.n_nodes; i++)
		nodes[i] = (struct suggest_node){
			{addr(arena_printf(&arena, "192.168.%zu.%zu", i / 100, 2 * (i % 100)))}};
	saw(node("a", "10.244.1.0"), web, 80);
	suggest_for("shop");
	assert_true(allows(outside("192.168.2.198"), web, 80));
	assert_false(allows(outside("192.168.2.197"), web, 80));
	has(notes(SUGGESTION_WARNINGS), "With more than 250 nodes");
}

static void many_addresses_are_listed(void **state)
{
	const struct flow_end web = app("shop", "web");

	(void)state;
	make_dual_stack();
	for (int i = 0; i < 100; i++) {
		saw(outside(arena_printf(&arena, "203.0.113.%d", 2 * i)), web, 80);
		saw(web, outside(arena_printf(&arena, "2001:db8::%d", 2 * i)), 443);
	}
	suggest_for("shop");
	assert_null(result->overflowed_ports);
	assert_true(allows(outside("203.0.113.198"), web, 80));
	assert_true(allows(web, outside("2001:db8::198"), 443));
	assert_false(allows(outside("203.0.113.197"), web, 80));
	assert_false(allows(web, outside("2001:db8::197"), 443));

	saw(MANY, web, 80);
	saw(web, MANY, 25);
	suggest_for("shop");
	assert_string_equal(result->overflowed_ports, "web ingress port 80, web egress port 25");
	has_not(yaml, "/0\n");
}

static void many_addresses_become_a_range(void **state)
{
	const struct flow_end web = app("shop", "web");

	(void)state;
	cluster.allows_ranges = true;
	nodes[0].published[IPV4] = addr("198.51.100.77");
	make_dual_stack();
	for (int i = 0; i < 11; i++)
		saw(web, outside(arena_printf(&arena, "203.0.113.%d", i)), 443);
	saw(web, outside("192.168.1.5"), 443);
	saw(web, outside("203.0.113.1"), 80);
	saw(web, outside("203.0.113.1"), 25);
	saw(web, MANY, 25);
	saw(MANY, web, 8080);
	suggest_for("shop");
	assert_true(allows(web, outside("198.51.100.1"), 443) &&
		    allows(web, outside("2001:db8::9"), 25));
	assert_true(allows(web, outside("192.168.1.5"), 443));
	assert_false(allows(web, outside("192.168.1.6"), 443) ||
		     allows(web, outside("169.254.169.254"), 25));
	assert_false(allows(web, outside("198.51.100.1"), 80));
	assert_false(allows(web, outside("198.51.100.77"), 443));
	assert_true(allows(outside("192.168.1.6"), web, 8080));
	assert_false(allows(app("ops", "x"), web, 8080) ||
		     allows(outside("fd00:244::5"), web, 8080));
	has(notes(SUGGESTION_WARNINGS), "web egress port 443 (all public ones)");
	has(notes(SUGGESTION_WARNINGS), "policy allow: web to 203.0.113.1.");
	cluster.network[IPV6] = net("2001:db8:1::/56");
	suggest_for("shop");
	assert_false(allows(web, outside("2001:db8:1::5"), 443));
}

static void all_pods_of_a_workload_with_a_varying_label_get_its_rules(void **state)
{
	const struct flow_end web = app("shop", "web");
	const struct flow_end front = workload("shop", "Deployment", "a", "app x\ntier front\n");
	const struct flow_end mixed = workload("shop", "Deployment", "c", "app x\ntier ...\n");

	(void)state;
	workload("shop", "Deployment", "b", "app x\ntier back\n");
	saw(web, front, 80);
	saw(web, mixed, 81);
	suggest_for("shop");
	assert_true(allows(web, workload("shop", "Pod", "c-1", "app x\ntier other\n"), 81));
	has(remarks, "Deployment shop/a (and Deployment b, Deployment c)");
}

static void two_workloads_differ_only_in_labels_that_last(void **state)
{
	static const struct {
		const char *labels, *other, *selector, *warning;
	} rows[] = {
		{"app x\nversion blue\n", "app x\nversion green\n", "app In x\nversion In blue\n"},
		{"app x\nistio.io/rev 1-22\n", "app x\nistio.io/rev 1-23\n", "app In x\n", "apart"},
		{"app x\nrelease 1.2\n", "app x\nrelease 1.3\n", "app In x\n", "apart"},
		{"app x\nrole primary\n", "app x\nrole replica\n", "app In x\nrole In primary\n",
		 "a failover may change"},
		{"job-name ...\n", "job-name ...\n", "job-name Exists\n",
		 "every Job of the namespace"},
	};

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		struct flow_end one;

		begin_scene(state);
		one = workload("shop", "CronJob", "one", rows[i].labels);
		workload("shop", "CronJob", "other", rows[i].other);
		saw(one, outside("192.168.5.5"), 80);
		suggest_for("shop");
		assert_string_equal(selector_of("allow-one"), rows[i].selector);
		has(remarks, rows[i].warning ?: "");
	}
}

static void a_doubtful_label_is_named_for_all_twins(void **state)
{
	(void)state;
	workload("shop", "StatefulSet", "a", "role primary\n");
	saw(app("shop", "web"), workload("shop", "StatefulSet", "b", "role primary\n"), 80);
	suggest_for("shop");
	has(remarks, "StatefulSet shop/a (role=primary)");
}

static void a_long_list_of_twins_is_cut(void **state)
{
	const struct flow_end web = app("shop", "web");

	(void)state;
	for (int i = 0; i < 60; i++)
		saw(web, workload("shop", "Job", arena_printf(&arena, "twin-%02d", i), "app x\n"),
		    80);
	suggest_for("shop");
	has(remarks, "Job shop/twin-00 (and Job twin-01, Job twin-02, ");
	has(remarks, "Job twin-47, and 12 more).");
}

static void a_listed_client_of_a_node_port_stands_for_all(void **state)
{
	(void)state;
	add_service("shop", "entry", "app In web\n", 80, (struct netpol_port){IPPROTO_TCP, 80, 80},
		    true);
	saw(outside("192.168.5.5"), app("shop", "web"), 80);
	cluster.allows_ranges = true;
	suggest_for("shop");
	has(remarks, "in place of the nodes: web port 80 (Service entry).");
	cluster.n_nodes = 1;
	suggest_for("shop");
	has_not(remarks, "externalTrafficPolicy");
}

static void the_flag_allows_the_internet_and_no_more(void **state)
{
	static const char *const closed[] = {
		"10.0.0.1",	"100.64.0.1",	 "169.254.169.254",   "172.16.0.1",
		"192.168.0.1",	"fd00::1",	 "fe80::1",	      "198.51.100.1",
		"198.51.100.9", "2001:db8:7::1", "2001:db8:244:1::7",
	};
	const struct flow_end web = app("shop", "web"), backup = app("shop", "backup");

	(void)state;
	make_dual_stack();
	cluster.network[IPV6] = net("2001:db8:244::/48");
	nodes[0].published[IPV4] = addr("198.51.100.1");
	nodes[0].internal[IPV6] = addr("2001:db8:7::1");
	api_servers[1].ip = addr("198.51.100.9");
	saw(backup, outside("203.0.113.1"), 443);
	saw(backup, outside("192.168.5.5"), 443);
	saw(backup, outside("192.168.5.5"), 22);
	saw(backup, outside("224.0.0.251"), 5353);
	saw(web, outside("198.51.100.9"), 8443);
	saw(web, node("worker-a", "198.51.100.1"), 9100);
	saw(web, outside("2001:db8:7::1"), 9100);
	saw(outside("203.0.113.2"), web, 80);
	suggest_for("shop");
	assert_false(allows(backup, outside("203.0.113.77"), 443));
	has(remarks, "--internet of policy suggest or policy allow: backup to 203.0.113.1.\n");

	cluster.allows_internet = true;
	suggest_for("shop");
	has_not(remarks, "--internet");
	has(remarks, "A new node needs its own exception.");
	has(remarks, "clients by public addresses, which may change: web from 203.0.113.2.\n");
	has(yaml, "# The internet: all public addresses outside the cluster\n");
	assert_true(allows(backup, outside("203.0.113.77"), 443));
	assert_true(allows(backup, outside("2001:db8:99::1"), 443));
	assert_true(allows(backup, outside("192.168.5.5"), 443));
	assert_true(allows(web, outside("198.51.100.9"), 8443));
	assert_true(allows(web, outside("198.51.100.1"), 9100));
	for (size_t i = 0; i < ARRAY_SIZE(closed); i++)
		assert_false(allows(backup, outside(closed[i]), 443));
	assert_false(allows(backup, outside("203.0.113.77"), 22));
	assert_false(allows(backup, outside("203.0.113.77"), 5353));
	assert_false(allows(web, outside("203.0.113.77"), 443));
	assert_false(allows(web, outside("203.0.113.77"), 8443));
	assert_false(allows(web, outside("203.0.113.77"), 9100));
	assert_false(allows(outside("203.0.113.77"), web, 80));
}

static void the_internet_stands_for_further_public_addresses(void **state)
{
	const struct flow_end web = app("shop", "web");

	(void)state;
	cluster.allows_internet = true;
	for (uint16_t port = 1; port <= 3; port++)
		saw(web, MANY, port);
	saw(web, outside("203.0.113.1"), 1);
	saw(web, outside("203.0.113.1"), 2);
	saw(web, outside("192.168.5.5"), 2);
	suggest_for("shop");
	assert_string_equal(result->overflowed_ports, "web egress port 2, web egress port 3");
	cluster.allows_ranges = true;
	suggest_for("shop");
	has_not(remarks, "exception");
	assert_true(allows(web, outside("203.0.113.77"), 1));
	assert_false(allows(web, outside("192.168.5.6"), 1));
	assert_true(allows(web, outside("192.168.5.6"), 2));
	assert_true(allows(web, outside("192.168.5.6"), 3));
}

static void too_many_public_nodes_are_not_excepted(void **state)
{
	const struct flow_end web = app("shop", "web");

	(void)state;
	cluster.allows_internet = true;
	for (size_t i = 0; i <= 250; i++)
		nodes[i] = (struct suggest_node){{addr(arena_printf(&arena, "198.51.100.%zu", i))}};
	saw(web, outside("203.0.113.1"), 443);
	cluster.n_nodes = 250;
	suggest_for("shop");
	assert_false(allows(web, outside("198.51.100.249"), 443));
	cluster.n_nodes = 251;
	suggest_for("shop");
	has_not(yaml, "198.51.100.");
	has(remarks, "the rules for the internet allow the nodes, too");
}

static void a_deleted_namespace_gets_no_rule(void **state)
{
	const struct flow_end web = app("shop", "web"), preview = app("preview", "web");

	(void)state;
	saw(preview, web, 80);
	saw(web, preview, 81);
	saw(app("ops", "probe"), web, 82);
	deleted_namespace = "preview";
	suggest_for("shop");
	has_not(yaml, "preview");
	has(yaml, "ops/probe");
	assert_int_equal(count(notes(SUGGESTION_LEFT_OUT), "namespace was deleted"), 2);

	/* It may be recreated with its policies. */
	suggest_for("preview");
	assert_true(allows(preview, web, 80));

	verdicts_drop_deleted(&present, &history);
	assert_int_equal(history.n_records, 1);
	assert_int_equal(history.records[0].port, 82);
}

static void the_rest_is_listed(void **state)
{
	const struct flow_end web = app("shop", "web"), db = app("shop", "db");
	struct flow_record *r;

	(void)state;
	saw(web, db, 1)->verdict = FLOW_DROPPED;
	saw(web, db, 2)->verdict = FLOW_WOULD_DROP;
	saw(web, db, 3)->answered = false;
	r = saw(web, db, 4);
	r->answered = false;
	r->protocol = IPPROTO_UDP;
	saw(web, db, 0)->protocol = IPPROTO_ICMP;
	saw((struct flow_end){FLOW_END_POD, .ip = addr("10.244.1.9")}, db, 5);
	history.gaps[history.n_gaps++] =
		(struct flow_gap){"a", FLOW_GAP_NOT_RUNNING, BEGIN_S, END_S};
	history.to_s = BEGIN_S + 600;
	suggest_for("shop");
	has_not(yaml, "ingress:");
	has(notes(SUGGESTION_LEFT_OUT),
	    "shop/web -> shop/db 1/tcp (100x, last 2027-01-08T00:00:00Z): a policy dropped it.");
	assert_int_equal(result->notes[SUGGESTION_LEFT_OUT].n, 6);
	has(notes(SUGGESTION_LEFT_OUT), "one-way UDP");
	has(remarks, "  Node a from 2027-01-01T00:00:00Z to 2027-01-08T00:00:00Z: "
		     "the agent was not recording.");
	has(notes(SUGGESTION_WARNINGS), "covers only 10 min");
	has(notes(SUGGESTION_WARNINGS), "has gaps");
	has(notes(SUGGESTION_WARNINGS), "Some recorded connections get no rule");
	for (uint16_t port = 1000; port < 1000 + LIMIT_SUGGESTION_NOTES; port++)
		saw(web, db, port)->verdict = FLOW_WOULD_DROP;
	suggest_for("shop");
	has(remarks, "  and 186 more; -o json lists up to 200\n");
	assert_int_equal(result->notes[SUGGESTION_LEFT_OUT].n_more, 6);
}

static struct flow_record *once(struct flow_record *r, uint32_t at_s, bool answered)
{
	r->first_s = r->last_s = BEGIN_S + at_s;
	r->count = 1;
	r->answered = answered;
	return r;
}

static void what_a_scan_finds_stays_closed(void **state)
{
	const struct flow_end web = app("shop", "web"), db = app("shop", "db"),
			      far = outside("192.168.1.5");

	(void)state;
	saw(web, db, 5432);
	for (uint16_t port = 100; port < 120; port++)
		once(saw(web, db, port), 1000, false);
	once(saw(web, db, 22), 1001, true);
	once(saw(web, db, 9000), 5000, true);
	once(saw(far, db, 0), 1000, false)->many_ports = true;
	once(saw(far, db, 5432), 990, true);
	suggest_for("shop");
	assert_true(allows(web, db, 5432) && allows(web, db, 9000));
	assert_false(allows(web, db, 22) || allows(far, db, 5432));
	has(notes(SUGGESTION_SCANS), "shop/web briefly tried 20 or more targets");
	has(notes(SUGGESTION_SCANS), "192.168.1.5 ");
	assert_int_equal(result->notes[SUGGESTION_LEFT_OUT].n, 2);
}

static void what_policies_deny_now_is_not_reopened(void **state)
{
	const struct flow_end web = app("shop", "web"), db = app("shop", "db"),
			      old = app("shop", "old");

	(void)state;
	put_pod("db-1", "app db\n", "sql/6 5432\n");
	put_pod("web-1", "app web\nclient yes\n", "");
	put_policies(&present, POLICY
		     "metadata: {name: db}\nspec: {podSelector: {matchLabels: {app: db}}, "
		     "ingress: [{from: [{podSelector: {matchLabels: {client: 'yes'}}}], "
		     "ports: [{port: sql}]}]}\n"
		     "---\n" POLICY
		     "metadata: {name: allow-web}\nspec: {podSelector: {matchLabels: {a: b}}}\n"
		     "---\n" POLICY "metadata: {name: far, namespace: ops}\n");
	saw(web, db, 5432);
	saw(old, db, 5432);
	saw(MANY, db, 5432);
	saw(node("a", "10.244.1.1"), db, 80)->from_own_node = true;
	suggest_for("shop");
	assert_true(allows(web, db, 5432));
	assert_false(allows(old, db, 5432) || allows(outside("203.0.113.9"), db, 5432));
	assert_int_equal(count(notes(SUGGESTION_LEFT_OUT), "a policy of the cluster denies it now"),
			 2);
	assert_string_equal(notes(SUGGESTION_OWN_NODE), "shop/db 80/tcp\n");
	has(notes(SUGGESTION_WARNINGS), "what they allow stays allowed: db.");
	has(notes(SUGGESTION_WARNINGS), "needs them: allow-web podSelector.");
	has_not(remarks, "far");
}

#define TIER(name, tier, rules)                                                           \
	"---\napiVersion: policy.networking.k8s.io/v1beta1\nkind: ClusterNetworkPolicy\n" \
	"metadata: {name: " name "}\nspec: {tier: " tier                                  \
	", priority: 1, subject: {namespaces: {}}, " rules "}\n"

static void what_a_tier_denies_gets_no_rule(void **state)
{
	const struct flow_end web = app("shop", "web"), db = app("shop", "db"),
			      podless = app("shop", "job");

	(void)state;
	put_pod("db-1", "app db\n", "");
	put_policies(&present, TIER("ssh", "Admin",
				    "egress: [{action: Deny, to: [{networks: [10.0.0.0/8]}], "
				    "protocols: [{tcp: {destinationPort: {number: 22}}}]}]"));
	put_policies(&present, TIER("ftp", "Baseline",
				    "ingress: [{action: Deny, from: [{namespaces: {}}], "
				    "protocols: [{tcp: {destinationPort: {number: 21}}}]}]"));
	saw(web, db, 5432);
	saw(web, db, 21);
	saw(web, db, 22);
	saw(web, podless, 22);
	for (int audits = 0; audits < 2; audits++) {
		present.audits_tiers = audits;
		suggest_for("shop");
		assert_true(allows(web, db, 5432));
		assert_int_equal(allows(web, db, 21), audits);
		assert_false(allows(web, db, 22));
		assert_false(allows(web, podless, 22));
		assert_int_equal(count(notes(SUGGESTION_WARNINGS), "ClusterNetworkPolicy"), 2);
		has(notes(SUGGESTION_WARNINGS), "ssh (tier Admin) selects pods here. What it");
		has(notes(SUGGESTION_WARNINGS), "ftp (tier Baseline) selects pods here. After");
	}
}

static void put_dns_pod(void)
{
	const struct netpol_profile profile = {"kube-system", "k8s-app kube-dns\n", ""};

	store_put(&present,
		  &(struct netpol_item){netpol_id("kube-system", "dns"), "coredns", &profile,
					.ip = {addr("10.244.2.5")}, .kind = NETPOL_POD});
}

static void dns_gets_no_rule_that_an_admin_deny_overrides(void **state)
{
	const struct flow_end web = app("shop", "web"), db = app("shop", "db");
	const struct flow_end dns =
		workload("kube-system", "Deployment", "coredns", "k8s-app kube-dns\n");

	(void)state;
	put_dns_pod();
	saw(web, db, 5432);
	saw(web, dns, 53)->protocol = IPPROTO_UDP;
	put_policies(&present, TIER("base", "Baseline",
				    "egress: [{action: Deny, to: [{networks: [10.244.2.0/24]}]}]"));
	put_policies(&present, TIER("tcp", "Admin",
				    "ingress: [{action: Deny, from: [{namespaces: {}}], "
				    "protocols: [{tcp: {destinationPort: {number: 53}}}]}]"));
	suggest_for("shop");
	assert_true(allows_protocol(web, dns, IPPROTO_UDP, 53));
	assert_false(allows(web, dns, 53) || allows(app("shop", "new"), dns, 53));
	has(notes(SUGGESTION_WARNINGS), "The ingress rule 1 of ClusterNetworkPolicy tcp (tier "
					"Admin, priority 1) denies DNS over TCP");

	put_policies(&present, TIER("all", "Admin",
				    "egress: [{action: Deny, to: [{networks: [10.244.2.0/24]}]}]"));
	suggest_for("shop");
	has_not(yaml, "kube-dns");
	has(yaml, "# Denies all that the policies above do not allow. Apply");
	assert_string_equal(result->policies[result->n_policies - 1].name, "default-deny");

	/* DNS works while the Deny is only audited, so the file must not cut it off. */
	present.audits_tiers = true;
	suggest_for("shop");
	assert_true(allows(web, dns, 53) && allows_protocol(db, dns, IPPROTO_UDP, 53));
	has_not(notes(SUGGESTION_WARNINGS), "denies DNS");
}

static void dns_stays_for_pods_that_the_deny_does_not_select(void **state)
{
	const struct flow_end web = app("shop", "web"), db = app("shop", "db");
	const struct flow_end dns =
		workload("kube-system", "Deployment", "coredns", "k8s-app kube-dns\n");

	(void)state;
	put_dns_pod();
	saw(web, db, 5432);
	put_policies(&present,
		     "apiVersion: policy.networking.k8s.io/v1beta1\nkind: ClusterNetworkPolicy\n"
		     "metadata: {name: db}\nspec: {tier: Admin, priority: 1, subject: {pods: "
		     "{namespaceSelector: {}, podSelector: {matchLabels: {app: db}}}}, "
		     "egress: [{action: Deny, to: [{namespaces: {}}]}]}\n");
	suggest_for("shop");
	assert_true(allows(web, dns, 53) && allows(app("shop", "new"), dns, 53));
	assert_string_equal(result->policies[0].name, "allow-db");
	assert_int_equal(result->policies[0].n_rules[NETPOL_OUT], 0);
	has(notes(SUGGESTION_WARNINGS), "priority 1) denies DNS over UDP");
}

static void dns_is_found_and_stays_open_to_all(void **state)
{
	const struct flow_end dns = workload("kube-system", "Deployment", "dns", "app dns\n");

	(void)state;
	saw(app("shop", "web"), dns, 1053);
	cluster.n_services = 0;
	suggest_for("shop");
	has(notes(SUGGESTION_WARNINGS), "No DNS Service was found");
	has(yaml, "k8s-app: kube-dns\n");
	add_service("kube-system", "rke2", "app In dns\n", 53,
		    (struct netpol_port){IPPROTO_UDP, 1053, 1053}, false);
	suggest_for("kube-system");
	assert_true(allows_protocol(app("new", "x"), dns, IPPROTO_UDP, 1053));
	assert_true(allows(outside("10.244.2.0"), dns, 1053));
	assert_false(allows(history.records[0].from, dns, 9153));
}

static void json_has_the_same_policies(void **state)
{
	const struct flow_end web = app("shop", "web"), db = app("shop", "db");
	json_t *list, *silent;

	(void)state;
	saw(web, db, 5432);
	app("shop", "idle");
	suggest_for("shop");
	suggested_json(result, &TEXT(yaml));
	store_fini(&applied);
	applied = (struct store){0};
	put_policies(&applied, yaml);
	assert_true(allows(web, db, 5432) && !allows(db, web, 5432));
	has_not(yaml, "#");
	list = json_loads(yaml, 0, NULL);
	silent = json_object_get(json_object_get(list, "notes"), "silent");
	assert_string_equal(json_string_value(json_array_get(silent, 0)), "Deployment idle");
	json_decref(list);
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, begin_scene, end_scene)
	const struct CMUnitTest tests[] = {
		TEST(it_reads_as_a_person_writes),
		TEST(names_stay_strings_and_fit),
		TEST(the_api_server_has_all_its_endpoints),
		TEST(nodes_may_change_their_roles),
		TEST(clients_of_a_node_port_may_enter_anywhere),
		TEST(no_rule_is_left_without_peers),
		TEST(a_rule_lists_all_nodes_of_a_large_cluster),
		TEST(many_addresses_are_listed),
		TEST(many_addresses_become_a_range),
		TEST(all_pods_of_a_workload_with_a_varying_label_get_its_rules),
		TEST(two_workloads_differ_only_in_labels_that_last),
		TEST(a_doubtful_label_is_named_for_all_twins),
		TEST(a_long_list_of_twins_is_cut),
		TEST(a_listed_client_of_a_node_port_stands_for_all),
		TEST(the_flag_allows_the_internet_and_no_more),
		TEST(the_internet_stands_for_further_public_addresses),
		TEST(too_many_public_nodes_are_not_excepted),
		TEST(a_deleted_namespace_gets_no_rule),
		TEST(the_rest_is_listed),
		TEST(what_a_scan_finds_stays_closed),
		TEST(what_policies_deny_now_is_not_reopened),
		TEST(what_a_tier_denies_gets_no_rule),
		TEST(dns_gets_no_rule_that_an_admin_deny_overrides),
		TEST(dns_stays_for_pods_that_the_deny_does_not_select),
		TEST(dns_is_found_and_stays_open_to_all),
		TEST(json_has_the_same_policies),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
