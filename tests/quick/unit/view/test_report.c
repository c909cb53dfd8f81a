/* SPDX-License-Identifier: Apache-2.0 */
#include <errno.h>

#include "../suggest_scene.h"
#include "core/flows/replay.h"
#include "view/report_page.h"

#define STATUS(name, ip, ready, problem)                                     \
	"@status " name "\n{\n\"ready\": " ready ", \"problem\": \"" problem \
	"\", \"backend\": {\"type\": \"vxlan\"},\n"                          \
	"\"network_policy\": {\"mode\": \"on\", \"policies\": 0}, "          \
	"\"uplink\": {\"public_ip\": \"" ip "\"}}\n"
#define PEER(ip, answers)                                \
	"{\"node\": \"" ip "\", \"answers\": \"" answers \
	"\", \"round_trip_us\": 410, \"why\": \"\"}"
#define PEERS(name, peers) "@nodes " name "\n{\"nodes\": [" peers "]}\n"
#define A		   STATUS("a", "192.0.2.1", "true", "")
#define B		   STATUS("b", "192.0.2.2", "true", "")

static struct report_page page;
static struct node_records records;

static int setup(void **state)
{
	(void)state;
	begin_history();
	page = (struct report_page){.now_s = END_S};
	return 0;
}

static int teardown(void **state)
{
	(void)state;
	arena_fini(&arena);
	node_records_fini(&records);
	records = (struct node_records){0};
	return 0;
}

static int read_input(const char *input)
{
	struct overview all;

	node_records_fini(&records);
	records = (struct node_records){0};
	report_input_read(arena_strdup(&arena, input), &records);
	all = overview(&records, 0, &arena);
	return report_input_select(&all, &arena, &page.input, NULL);
}

static const char *format(const char *input)
{
	static char html[1 << 20];
	struct text t = TEXT(html);

	assert_int_equal(read_input(input), 0);
	page.history = history;
	report_page_format(&page, &arena, &t);
	assert_false(t.cut);
	return html;
}

static void the_heading_says_only_what_was_observed(void **state)
{
	static const char *const rows[][2] = {
		{A, "The pod network is set up"},
		{A B PEERS("a", PEER("192.0.2.2", "unknown")), "The pod network is set up"},
		{A B PEERS("a", PEER("192.0.2.2", "yes")), "The pod network works"},
		{"@cluster\na\nb\nc\n" A B PEERS("a", PEER("192.0.2.2", "yes")),
		 "The pod network works on the checked nodes"},
		{A B PEERS("a", PEER("192.0.2.2", "small")),
		 "Pod traffic between some nodes fails"},
		{A STATUS("b", "", "true", "slow"), "The pod network is degraded"},
		{A STATUS("b", "", "false", "no lease"), "Not all nodes are ready"},
		{A "@status b\ntimed out\n", "The state of some nodes is unknown"},
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		const char *html = format(rows[i][0]);

		has(html, arena_printf(&arena, "</small>%s</h1>", rows[i][1]));
	}
}

static void the_matrix_has_the_worse_family(void **state)
{
	const char *html = format(
		B A
		"@later\nx\n@status c\ntimed out\nagain\n@status d\ntimed out\n"
		"@cluster\nb 192.0.2.2 fd00::2\nc 192.0.2.3 -\n" PEERS(
			"a", PEER("fd00::2", "no") "," PEER("192.0.2.2", "yes") "," PEER(
				     "192.0.2.3", "small") ", 7")
			PEERS("b", PEER("192.0.2.1", "yes") "," PEER("192.0.2.9", "no") "," PEER(
					   "192.0.2.3", "new"))
				PEERS("nobody", PEER("192.0.2.1", "no")) "@nodes c\ntimed out\n");

	(void)state;
	has(html, "<th>a</th><td class=\"ok\"><b>ready</b></td><td>vxlan</td><td>on</td>"
		  "<td class=\"to part\" title=\"only small packets\">only small packets</td>"
		  "<td class=\"to\"></td><td class=\"to\"></td>"
		  "<td class=\"to bad\" title=\"lost\">lost</td></tr>");
	has(html, "<td class=\"to ok\" title=\"ok\">0.41 ms</td><td class=\"to\"></td></tr>");
	has(html, "<p>c: its agent could not be queried: timed out</p><p>also on d</p>"
		  "<code>kubectl loden doctor c</code>");
	has(html, "<b>2 of 4</b></dd><dd>are healthy");
	has(html, "<b>1 of 3</b></dd><dd>between nodes work");
}

static void the_number_of_nodes_is_limited(void **state)
{
	const char *input = A B PEERS("a", PEER("192.0.2.2", "yes")), *html;

	(void)state;
	for (int i = 2; i < LIMIT_REPORT_NODES; i++)
		input = arena_printf(&arena, "%s@status n%d\n", input, i);
	html = format(input);
	has(html, "title=\"ok\">&check;</td>");
	assert_int_equal(read_input(arena_printf(&arena, "%s@status x", input)), -E2BIG);
	assert_int_equal(read_input(""), -EINVAL);
}

#define LOSES(name, ip, id, peer)                                                              \
	"@status " name                                                                        \
	"\n{\"ready\": true, \"problem\": \"x. Try: loden why\", \"problem_id\": \"" id "\", " \
	"\"uplink\": {\"public_ip\": \"" ip "\"}, \"conditions\": [{\"id\": \"" id "\", "      \
	"\"text\": \"" peer " is lost\", \"peer\": \"" peer "\"}]}\n"

static void the_node_with_the_cause_comes_first(void **state _unused_)
{
	const char *html =
		format(LOSES("a", "192.0.2.1", "some-nodes-lost", "192.0.2.2")
			       LOSES("b", "192.0.2.2", "all-nodes-lost", "192.0.2.3")
				       LOSES("c", "192.0.2.3", "some-nodes-lost", "192.0.2.2"));

	has(html, "<p>b: c (192.0.2.3) is lost  [all-nodes-lost]</p><p>unreachable from a, c</p>"
		  "<code>kubectl loden doctor b</code></li>\n</ul>");
	assert_int_equal(count(html, "<code>"), 1);
	has_not(html, "loden why");
	has(html, "<b>0 of 3</b></dd><dd>are healthy");
	has(html, "<tbody>\n<tr><th>b</th><td class=\"part\"><b>degraded");
	assert_int_equal(count(html, ">affected<"), 2);
}

static void the_map_begins_with_drops(void **state)
{
	const struct flow_end web = app("shop", "web"), db = app("shop", "db"),
			      dns = app("base", "dns");
	const char *html;

	(void)state;
	app("idle", "x");
	saw(web, db, 5432);
	saw(web, db, 5433)->answered = false;
	saw(web, dns, 53);
	saw(node("a", "10.244.1.1"), db, 8081)->from_own_node = true;
	saw(web, outside("203.0.113.1"), 443);
	saw(web, MANY, 443);
	saw(app("ops", "scan"), db, 0)->many_ports = true;
	saw(app("test", "t"), web, 80)->verdict = FLOW_WOULD_DROP;
	html = format(A);
	has(html, "<dd class=\"part\"><b>100</b></dd><dd>would be dropped");
	saw(db, web, 80)->verdict = FLOW_DROPPED;
	html = format(A);
	has(html, "<dd class=\"bad\"><b>100</b></dd><dd>connections denied");
	assert_true(strstr(html, "<b>shop</b>") < strstr(html, "<b>test</b>"));
	assert_true(strstr(html, "<b>test</b>") < strstr(html, "<b>ops</b>"));
	assert_true(strstr(html, "<b>ops</b>") < strstr(html, "<b>base</b>"));
	has(html, "<tbody>\n<tr data-line=\"0\" data-kind=\"drop\">"
		  "<td>shop/db</td><td>shop/web</td><td>80/tcp</td>");
	has(html, "<td>5433/tcp</td><td class=\"pass\"><b>no reply</b>");
	has(html, "class=\"home\">web</text>");
	has(html, "<path class=\"bad busy\" d=\"M290 39C410 51 410 51 530 39\"");
	assert_int_equal(count(html, "data-kind=\"routine\""), 3);
	assert_int_equal(count(html, "<title>outside</title>"), 1);
	page.namespace = "ops";
	html = format(A);
	assert_int_equal(count(html, "<details"), 1);
	has(html, "<b>0</b></dd><dd>connections denied");
	page.namespace = "none";
	html = format(A);
	has(html, "class=\"card\">No connection matches");
}

static void the_most_frequent_drop_comes_first(void **state _unused_)
{
	const struct flow_end web = app("shop", "web"), db = app("shop", "db");
	const char *html;

	saw(db, web, 80)->verdict = FLOW_DROPPED;
	saw(web, db, 5432)->verdict = FLOW_DROPPED;
	history.records[history.n_records - 1].count++;
	html = format(A);
	has(html,
	    "<tbody>\n<tr data-line=\"0\" data-kind=\"drop\"><td>shop/web</td><td>shop/db</td>");
}

static const char *format_with_deniers(void)
{
	struct review now = review_begin(&present, &arena);

	now.subnet[IPV4] = net("10.244.1.0/24");
	replay_name_deniers(&history, &now);
	return format(A);
}

static void a_drop_names_the_policies_that_deny_it_now(void **state)
{
	static const struct netpol_profile profile = {"shop", "app db\n", ""};
	const struct flow_end web = app("shop", "web"), db = app("shop", "db");
	const char *html;

	store_put(&present, &(struct netpol_item){1, "db-0", &profile, .ip = {addr("10.244.2.7")},
						  .kind = NETPOL_POD});
	put_policies(&present,
		     "apiVersion: policy.networking.k8s.io/v1beta1\nkind: ClusterNetworkPolicy\n"
		     "metadata: {name: lan}\n"
		     "spec: {tier: Admin, priority: 1, subject: {namespaces: {}}, egress: [\n"
		     " {action: Deny, to: [{networks: [10.244.1.0/24]}]},\n"
		     " {action: Deny, to: [{networks: [192.168.0.0/16]}]}]}\n"
		     "---\napiVersion: networking.k8s.io/v1\nkind: NetworkPolicy\n"
		     "metadata: {name: db}\nspec: {podSelector: {matchLabels: {app: db}}}\n");
	saw(web, outside("192.168.1.1"), 80)->verdict = FLOW_DROPPED;
	saw(web, db, 81)->verdict = FLOW_DROPPED;
	saw(web, outside("203.0.113.1"), 82)->verdict = FLOW_DROPPED;
	saw(MANY, db, 83)->verdict = FLOW_DROPPED;
	saw(web, db, 84);
	html = format_with_deniers();
	has(html,
	    "80/tcp</td><td class=\"bad\"><b>denied</b><small>now by egress: Admin/lan rule 2<");
	has(html, "81/tcp</td><td class=\"bad\"><b>denied</b><small>now by ingress: db<");
	assert_int_equal(count(html, "now by "), 2);
	has_not(html, "are not known");
	present.audits_tiers = true;
	has(format_with_deniers(), "now by egress: Admin/lan rule 2 (audited)<");
	page.no_policies = "<timeout>";
	has(format(A), "The policies behind the drops are not known: &#60;timeout");
	end_scene(state);
}

static void it_says_what_it_lacks(void **state)
{
	const struct flow_end web = app("shop", "web");
	const char *html;

	(void)state;
	for (int i = 0; i < 4; i++)
		app(arena_printf(&arena, "ops%d", i), "x");
	for (uint16_t port = 1000; port < 1510; port++)
		saw(web, web, port);
	while (history.n_gaps < 12)
		history.gaps[history.n_gaps++] = (struct flow_gap){"b", FLOW_GAP_UNREACHABLE};
	html = format(A);
	has(html, "10 more rows are not shown");
	has(html, "Gap: Node b: the node's history could not be read.<br>There are 2 more gaps.");
	has_not(html, " open data-open");
	history.n_recording = 0;
	html = format(A);
	has(html, "No node has a flow history.");
	has_not(html, "<dt>Policies");
}

static void names_stay_text(void **state)
{
#define BAD "</script><img/src=x>"
	const char *html;

	(void)state;
	page.cluster = BAD;
	saw(app(BAD, BAD), node(BAD, "192.0.2.1"), 80);
	history.gaps[history.n_gaps++] = (struct flow_gap){BAD};
	html = format(STATUS(BAD, "192.0.2.1", "false", BAD) "@status b\n" BAD "\n" PEERS(
		BAD, "{\"node\": \"192.0.2.1\", \"answers\": \"no\", \"why\": \"\\\"" BAD "\"}"));
	has_not(html, "<img");
	has(html, "title=\"&#34;&#60;/script");
	assert_int_equal(count(html, "</script>"), 1);
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, setup, teardown)
	const struct CMUnitTest tests[] = {
		TEST(the_heading_says_only_what_was_observed),
		TEST(the_matrix_has_the_worse_family),
		TEST(the_number_of_nodes_is_limited),
		TEST(the_node_with_the_cause_comes_first),
		TEST(the_map_begins_with_drops),
		TEST(the_most_frequent_drop_comes_first),
		TEST(a_drop_names_the_policies_that_deny_it_now),
		TEST(it_says_what_it_lacks),
		TEST(names_stay_text),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
