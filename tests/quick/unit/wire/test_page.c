/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/status/page.h"

#include <ctype.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "conditions.h"
#include "vary.h"

#include "backend/backend.h"
#include "base/base64.h"
#include "base/sha512.h"

#define NOW_MS 100000000

/* A node, its status and all that belongs to a page. */
struct scene {
	struct status s;
	struct reach_peer peers[REACH_PEERS];
	struct page_flows flows;
	struct page page;
};

static struct ip addr(const char *text)
{
	struct ip ip = {0};

	assert_true(ip_parse(text, &ip));
	return ip;
}

static struct cidr net(const char *text)
{
	struct cidr c = {0};

	assert_true(cidr_parse(text, &c));
	return c;
}

static int setup(void **state)
{
	struct scene *x = calloc(1, sizeof(*x));
	struct status *s = &x->s;

	*s = (struct status){
		.ready = READY_YES,
		.have_config = true,
		.config = netconf_defaults(),
		.uplink = {.ifindex = 2, .name = "eth0", .up = true},
		.have_lease = true,
		.source_up = true,
		.source = "etcd http://192.0.2.9:2379",
		.n_peers = 4,
		.n_verified = 4,
		.n_answering = 1,
		.families[FAMILY_V4] = {.enabled = true, .works = true},
		.verified_at_ms = NOW_MS - 3100,
		.now_ms = NOW_MS,
		.started_ms = NOW_MS - 93000000,
		.n_repairs = 14,
		.rss_bytes = 5100000,
		.n_recent = 1,
		.pod_mtu_bytes[IPV4] = 1450,
		.last_exit = "SIGTERM",
	};
	s->config.network[IPV4] = net("10.244.0.0/16");
	backend_choose(&s->config, BACKEND_VXLAN);
	s->own.half[IPV4].subnet = net("10.244.1.0/24");
	s->uplink.public_ip[IPV4] = addr("192.0.2.1");
	s->recent[0] = (struct repair){
		.at_ms = NOW_MS - 720000,
		.n_ops = 3,
		.what = "route.add 10.244.2.0/24",
		.who = {.pid = 812, .comm = "dhclient", .unit = "ifup@eth0.service"},
	};
	x->peers[0] = (struct reach_peer){
		.subnet = net("10.244.2.0/24"),
		.node = addr("192.0.2.2"),
		.version = "0.2.0",
		.to = addr("10.244.2.0"),
		.state = REACH_ANSWERS,
		.took_us = 412,
	};
	x->page = (struct page){
		.status = s,
		.time = "2026-12-20 11:30:15 UTC",
		.whole = true,
		.node = "node1",
		.peers = x->peers,
		.n_peers = 1,
		.no_peers = "",
	};
	*state = x;
	return 0;
}

static int teardown(void **state)
{
	status_fini(&((struct scene *)*state)->s);
	free(*state);
	return 0;
}

/* Every element that is opened is closed, in order, and nothing but these elements is there. */
static void check_elements(const char *html)
{
	static const char known[] =
		" html head title style body header svg div h1 h2 h3 small p dl dt "
		"dd section ul li code table thead tbody tr th td b span time a "
		"footer g text ";
	static const char empty[] = " !doctype meta link path circle ";
	char open[20][12], name[12], word[14];
	size_t depth = 0;

	for (const char *c = strchr(html, '<'); c; c = strchr(c + 1, '<')) {
		const bool closes = c[1] == '/';

		assert_int_equal(sscanf(c + 1 + closes, "%11[!a-z0-9]", name), 1);
		snprintf(word, sizeof(word), " %s ", name);
		if (strstr(empty, word))
			continue;
		assert_non_null(strstr(known, word));
		if (closes) {
			assert_true(depth > 0);
			assert_string_equal(open[--depth], name);
		} else {
			assert_true(depth < ARRAY_SIZE(open));
			strcpy(open[depth++], name);
		}
	}
	assert_int_equal(depth, 0);
}

static const char *format(const struct scene *x)
{
	static char html[PAGE_MAX];
	struct text t = TEXT(html);

	html[0] = '\0';
	page_format(&x->page, &t);
	assert_false(t.cut);
	check_elements(html);
	return html;
}

static void has(const char *html, const char *part)
{
	if (!strstr(html, part))
		fail_msg("not in the page: %s\n%s", part, html);
}

static void has_not(const char *html, const char *part)
{
	if (strstr(html, part))
		fail_msg("in the page: %s\n%s", part, html);
}

static void a_node_that_works(void **state)
{
	struct scene *x = *state;
	const char *html = format(x);

	has(html, "<title>node1: The pod network works</title>");
	has(html, "<header class=\"ok\">");
	has(html, "<small>Loden on <b>node1</b></small>");
	has(html, "<dd>3.1 s ago</dd>");
	has(html, "<dt>Other nodes</dt><dd>4</dd><dd>all set up</dd>");
	has(html, "<dt>Repairs</dt><dd>14</dd><dd>in 25 h 50 min</dd>");
	has(html, "<span>192.0.2.2</span> <small>10.244.2.0/24, version 0.2.0</small></th>"
		  "<td class=\"ok\"><b>arrive</b> <small>after 0.41 ms</small></td><td>start</td>");
	has(html, "<time>12 min ago</time>, changed by <b>dhclient</b> "
		  "<small>pid 812, ifup@eth0.service</small>"
		  "<p>route.add 10.244.2.0/24 and 2 more</p>");
	has(html, "<dt>Address</dt><dd>192.0.2.1</dd>");
	has(html, "<dt>Pod subnet</dt><dd>10.244.1.0/24</dd>");
	has(html, "<dt>Backend</dt><dd>vxlan, MTU 1450</dd>");
	has(html, "As of 2026-12-20 11:30:15 UTC.");
	has_not(html, "What to do");
	has_not(html, "<code>");
	x->s.n_answering = 0;
	has_not(format(x), "network works");
	/* It had ended before its name could be read. */
	x->s.recent[0].who = (struct culprit){.pid = 812};
	has(format(x), ", changed by <small>pid 812</small>");
	x->s.recent[0].who.pid = 0;
	has(format(x), "<time>12 min ago</time><p>");
}

static void what_is_wrong_and_the_command(void **state)
{
	struct scene *x = *state;
	struct condition *c;
	const char *html;

	x->s.source_up = false;
	give_condition(&x->s, FAULT_SETUP_INCOMPLETE, "the uplink eth0 is down");
	strcpy(x->page.prefix, "kubectl exec pod1 -- /");
	give_condition(&x->s, FAULT_SETTING_IGNORED, "first");
	give_condition(&x->s, FAULT_SETTING_IGNORED, "second");
	c = give_condition(&x->s, FAULT_CNI_UNUSABLE, "Two agents run");
	strcpy(c->remedy, "# either of them:\nsystemctl stop one\n");
	strcpy(c->diagnose, "loden status");
	html = format(x);
	has(html, "<header class=\"bad\">");
	has(html, "The pod network does not work</h1>\n<p>the uplink eth0 is down.</p>");
	has(html, "<code>kubectl loden doctor node1</code><p><small>Without the kubectl plugin:"
		  "</small></p><code>kubectl exec pod1 -- /loden doctor</code>");
	has(html, "<li class=\"bad\" data-condition=\"cni-unusable\"><p>Two agents run.</p>"
		  "<p>either of them:</p><code>systemctl stop one</code>"
		  "<code>kubectl exec pod1 -- /loden status</code></li>");
	has(html, "<p>first.</p></li>\n<li class=\"part\" "
		  "data-condition=\"setting-ignored\"><p>second.</p></li>\n");
	assert_true(strstr(html, "second.") < strstr(html, "loden doctor"));
	has(html, ":2379, does not answer</dd>");
	x->s.source_seen_ms = NOW_MS - 200000;
	c->severity = SEVERITY_FAULT;
	html = format(x);
	has(html, ":2379, does not answer; it last did 3 min ago</dd>");
	has(html, "<li class=\"part\" data-condition=\"cni-unusable\">");
}

static void commands_get_a_box(void **state)
{
	struct scene *x = *state;
	struct condition *c;
	const char *html;

	give_condition(&x->s, FAULT_SETTING_IGNORED, "words that may drop in: run: nothing");
	has(format(x), "<header class=\"ok\">");
	has_not(format(x), "<code>");
	c = give_condition(&x->s, FAULT_FIREWALL_MAY_DROP, "chain c may drop them");
	condition_command(c, "nft add rule dport '{ 1, 2 }' accept");
	html = format(x);
	has(html, "<header class=\"part\">");
	has(html,
	    "<p>chain c may drop them.</p><code>nft add rule dport '{ 1, 2 }' accept</code></li>");
	c = give_condition(&x->s, FAULT_SETUP_INCOMPLETE, "this kernel has no module ipip");
	condition_command(c, "modprobe ipip");
	condition_advise(c, "which says why");
	html = format(x);
	has(html, "</h1>\n<p>this kernel has no module ipip.</p>");
	has(html, "<code>modprobe ipip</code><p>which says why</p>");
	has_not(html, "loden doctor");
}

static void the_cause_comes_first(void **state)
{
	struct scene *x = *state;
	const char *html;

	give_condition(&x->s, FAULT_DNS_UNANSWERED, "DNS fails");
	give_condition(&x->s, FAULT_POLICY_LAG, "policies lag");
	give_condition(&x->s, FAULT_ALL_NODES_LOST, "probes fail");
	condition_command(give_condition(&x->s, FAULT_VXLAN_PORT_CLOSED, "UFW drops"), "ufw allow");
	html = format(x);
	has(html, "</h1>\n<p>UFW drops.</p>");
	has(html,
	    "<ul>\n<li class=\"part\" data-condition=\"firewall-may-drop\"><code>ufw allow</code>"
	    "<p><small>It causes: DNS fails.</small></p></li>\n"
	    "<li class=\"part\" data-condition=\"policy-lag\"><p>policies lag.</p></li>\n</ul>");
}

static size_t count(const char *html, const char *part)
{
	size_t n = 0;

	for (; (html = strstr(html, part)); html++)
		n++;
	return n;
}

static void many_nodes_with_one_fault(void **state)
{
	static const char *const names[] = {"n10", "n2", "n1"};
	struct scene *x = *state;
	const char *html;

	for (size_t i = 0; i < ARRAY_SIZE(names); i++) {
		x->peers[i] = x->peers[0];
		x->peers[i].state = REACH_SILENT;
		strcpy(x->peers[i].name, names[i]);
	}
	x->page.n_peers = x->s.n_lossy = 3;
	x->s.n_answering = 0;
	give_condition(&x->s, FAULT_SOME_NODES_LOST, "packets get lost");
	html = format(x);
	has(html, "<header class=\"bad\">");
	has(html, "This node reaches no other node</h1>");
	has(html, "<span>n1</span> <small>192.0.2.2, 10.244.2.0/24");
	has(html, "check this node first");
	has_not(html, "all set up");
	assert_int_equal(count(html, "<code>"), 1);
	assert_true(strstr(html, ">n1<") < strstr(html, ">n2<"));
	assert_true(strstr(html, ">n2<") < strstr(html, ">n10<"));
	assert_true(strstr(html, "<table>") < strstr(html, "<dt>Repairs"));

	x->peers[2].state = REACH_ANSWERS;
	x->s.n_answering = 1;
	x->s.only_ipv6 = true;
	has(format(x), "<header class=\"bad\">");
	x->s.only_ipv6 = false;
	x->page.port = 8081;
	html = format(x);
	has(html, "<header class=\"part\">");
	has(html, "<a href=\"http://192.0.2.2:8081/\">n2</a>");
	has_not(html, "check this node first");
	assert_true(strstr(html, ">n10<") < strstr(html, ">n1<"));
}

static void a_note_is_no_fix_for_lost_packets(void **state)
{
	struct scene *x = *state;
	struct condition *loss = give_condition(&x->s, FAULT_SOME_NODES_LOST, "packets get lost");

	x->peers[0].state = REACH_SILENT;
	x->s.n_lossy = 1;
	give_condition(&x->s, FAULT_SETTING_IGNORED, "a setting has no effect");
	has(format(x), "<h2>Worth knowing</h2>");

	condition_advise(loss, "Open the port");
	has(format(x), "<h2>What to do</h2>");
	loss->remedy[0] = '\0';

	give_condition(&x->s, FAULT_POLICY_LAG, "policies lag")->severity = SEVERITY_FAULT;
	has(format(x), "<h2>What to do</h2>");
}

static void nodes_that_do_not_answer(void **state)
{
	struct scene *x = *state;
	const char *html;

	x->peers[0].state = REACH_SILENT;
	x->peers[0].since_ms = NOW_MS - 240000;
	x->peers[0].took_us = 0;
	give_condition(&x->s, FAULT_SOME_NODES_LOST, "packets get lost");
	x->s.n_lossy = 1;
	html = format(x);
	has(html, "<header class=\"part\">");
	has(html, "<td class=\"bad\"><b>lost</b></td><td>4 min</td>");
	has(html, "the network drops pings, too.</span><code>loden why 10.244.2.0</code>");
	strcpy(x->page.prefix, "kubectl exec pod1 -- /");
	has(format(x), "<code>kubectl loden why node/node1 10.244.2.0</code>");
	x->peers[0].state = REACH_UNKNOWN;
	conditions_clear(&x->s.conditions);
	x->s.n_lossy = 0;
	has_not(format(x), "<code>"); /* it is no fault */
	x->page.n_peers = 0;
	x->page.no_peers = "No other node is known yet.\n";
	has(format(x), "<p>No other node is known yet.\n</p>");
}

static void flows_are_drawn(void **state)
{
	struct scene *x = *state;
	const char *html;

	has_not(format(x), "Pod connections");
	has_not(format(x), "<dt>Policy drops");
	x->s.netpol = (struct netpol_status){NETPOL_ON, .n_policies = 1, .n_dropped = {3, 4}};
	x->page.flows = &x->flows;
	has(format(x), "No pod of this node has a connection now.");
	strcpy(x->flows.problem, "no conntrack");
	has(format(x), "<p>Connections are not known: no conntrack</p></div>");
	x->flows = (struct page_flows){
		{{"ops/agent", "shop/db", "9187/tcp", "ingress: db", 0, true},
		 {"shop/web", "shop/db", "5432/tcp", "ingress: db", 12},
		 {"shop/web", "kube-system/coredns-with-a-long-name-66bc5c9577-x7k2p", "53/udp", "",
		  1}},
		3};
	html = format(x);
	has(html, "<dt>Policy drops</dt><dd>7</dd><dd>packets dropped</dd>");
	has(html, "<path class=\"bad\" d=\"M290 39C410 51 410 51 530 39\" ");
	has(html, "<path class=\"pass busy\" d=\"M290 65C410 65 410 39 530 39\" ");
	assert_int_equal(count(html, "<circle"), 4);
	has(html, "y=\"5\">kube-system/coredns-wit...-x7k2p</text>");
	has(html, "<td>ops/agent</td><td>shop/db</td><td>9187/tcp</td><td>none</td>"
		  "<td class=\"bad\"><b>denied</b><small>ingress: db</small>");
	has(html, "<td>12</td><td class=\"pass\"><b>allowed</b>");
	has(html, "<td>1</td><td class=\"pass\"><b>no policy</b>");
	has_not(html, "There are more");
	x->flows.more = true;
	x->s.netpol.mode = NETPOL_AUDIT;
	html = format(x);
	has(html, "There are more");
	has(html, "<td class=\"part\"><b>would be dropped</b>");
	has_not(html, "class=\"bad\"");
	x->page.whole = false;
	html = format(x);
	has(html, "<dd>7</dd><dd>would be dropped</dd>");
	has_not(html, "shop");
}

/* A node that has just started. */
static void what_is_not_known_yet(void **state)
{
	struct scene *x = *state;
	const char *html;

	x->s = (struct status){.now_ms = NOW_MS, .started_ms = NOW_MS - 2000};
	html = format(x);
	has(html, "<p>Pods on this node may not reach other nodes.</p>");
	has(html, "<dt>Address</dt><dd>none yet</dd>");
	has(html, "<dt>Pod subnet</dt><dd>none yet</dd>");
	has(html, "<dt>Other nodes</dt><dd>0</dd><dd>none known yet</dd>");
	has_not(html, "Latest repairs");
	has_not(html, "Backend");
	has_not(html, "of memory");
	x->s.n_peers = 3;
	x->s.n_verified = 1;
	has(format(x), "<dd>3</dd><dd>1 set up</dd>");
}

/* Others see only numbers: no name, no address, no cause, no command. */
static void others_see_only_numbers(void **state)
{
	static const char *const ours[] = {"node1",   "192.0.2.", "10.244.", "eth0",   "dhclient",
					   "secret",  "etcd",	  "<code>",  "vxlan",  "SIGTERM",
					   "What to", "<table",	  "Latest",  "onlink", "This node"};
	struct scene *x = *state;
	const char *html;

	x->page.whole = false;
	for (int ready = 1; ready >= 0; ready--) {
		const enum fault id = ready ? FAULT_LEASE_REJECTED : FAULT_SETUP_INCOMPLETE;

		condition_command(give_condition(&x->s, id, "secret"), "secret");
		x->s.n_refused = 1;
		html = format(x);
		for (size_t i = 0; i < ARRAY_SIZE(ours); i++)
			has_not(html, ours[i]);
		has(html, ready ? "The pod network is degraded" : "network does not work");
		has(html, "<dd>5</dd><dd>4 set up, 1 without a route</dd>");
		has(html, "kubectl port-forward");
	}
}

/* In every text that somebody else can choose, as long as it can be. */
static void text_is_no_markup(void **state)
{
	static const char bad[] = "</code></style><script>x</script><img src=x onerror=\"y\">&lt;"
				  "\x1b[31m\xff\xe2\x80\xae";
	struct scene *x = *state;
	struct status *s = &x->s;
	const char *html;

#define FILL(array)                                        \
	for (size_t at = 0; at < sizeof(array) - 1; at++)  \
		(array)[at] = bad[at % (sizeof(bad) - 1)]; \
	(array)[sizeof(array) - 1] = '\0'
	FILL(s->source);
	FILL(s->last_exit);
	FILL(s->uplink.name);
	FILL(x->page.node);
	FILL(x->page.prefix);
	s->n_recent = STATUS_REPAIRS_MAX;
	for (size_t i = 0; i < STATUS_REPAIRS_MAX; i++) {
		FILL(s->recent[i].what);
		FILL(s->recent[i].who.comm);
		FILL(s->recent[i].who.unit);
	}
	for (enum fault id = 1; id < LIMIT_CONDITIONS; id++) {
		struct condition *c = give_condition(s, id, "");

		FILL(c->text);
		FILL(c->remedy);
		FILL(c->diagnose);
	}
	give_condition(s, FAULT_SETTING_IGNORED, bad);
	x->page.n_peers = REACH_PEERS;
	for (size_t i = 0; i < REACH_PEERS; i++) {
		x->peers[i].state = REACH_SILENT;
		FILL(x->peers[i].name);
	}
	x->page.flows = &x->flows;
	x->flows.n = PAGE_FLOWS_MAX;
	FILL(x->flows.problem);
	for (size_t i = 0; i < PAGE_FLOWS_MAX; i++) {
		FILL(x->flows.v[i].from);
		FILL(x->flows.v[i].to);
		FILL(x->flows.v[i].port);
		FILL(x->flows.v[i].policies);
		x->flows.v[i].from[1] = x->flows.v[i].to[1] = (char)('a' + i);
	}
	html = format(x);
	has(html, "<p>&#60;/code&#62;&#60;/style&#62;&#60;script&#62;x&#60;/script&#62;"
		  "&#60;img src=x onerror=&#34;y&#34;&#62;&#38;lt;?[31m???"
		  "?.</p>");
}

/* The policy allows the page's own style, and the page needs nothing else. */
static void the_policy_fits(void **state)
{
	const char *html = format(*state), *begin = strstr(html, "<style>") + strlen("<style>");
	char policy[PAGE_POLICY_SIZE], hash[BASE64_ENCODED_SIZE(SHA512_BYTES)], part[200];
	uint8_t bytes[SHA512_BYTES];

	sha512(begin, (size_t)(strstr(begin, "</style>") - begin), bytes);
	base64_encode(bytes, sizeof(bytes), hash);
	snprintf(part, sizeof(part), "default-src 'none'; style-src 'sha512-%s'; ", hash);
	page_policy(policy);
	has(policy, part);
	has(policy, "; frame-ancestors 'none'");
	has_not(html, " style=");
	has_not(html, "src=");
}

static void features_appear_when_they_are_on(void **state)
{
	struct scene *x = *state;

	has(format(x), ">eth0<");
	has(format(x), "10.244.0.0/16");
	has(format(x), "SIGTERM");
	has(format(x), "5.1 MB");
	has(format(x), "other nodes answer");
	assert_unless(!strstr(format(x), "flows: it is off"), x->s.fast.asked, true);
	assert_unless(!strstr(format(x), "Shortcut"), x->s.fast.shortcut.asked, true);
	assert_unless(!strstr(format(x), "NetworkPolicies"), x->s.netpol.mode, NETPOL_ON);
	assert_unless(!strstr(format(x), "Encryption"), x->s.leak_guard,
		      STATUS_LEAK_GUARD_NONE + 1);
	assert_unless(!strstr(format(x), "handshake never"), x->peers[0].handshake.state,
		      REACH_HANDSHAKE_NEVER);
	assert_unless(!strstr(format(x), "never<"), x->s.verified_at_ms, 0);
	x->s.change = (struct status_change){"vxlan", "wireguard"};
	has(format(x), "from vxlan to wireguard");
	x->s.netpol.mode = NETPOL_ON;
	assert_unless(!strstr(format(x), "Policy drops"), x->s.netpol.n_policies, 1);
	assert_unless(!strstr(format(x), "Policy drops"), x->s.netpol.n_cluster_policies, 1);
	assert_unless(strstr(format(x), "10.244.0.0/16"), x->s.have_config, false);
	assert_unless(strstr(format(x), "10.244.0.0/16"), x->s.config.enabled[IPV4], false);
	assert_unless(strstr(format(x), "10.244.1.0/24"), x->s.have_lease, false);
}

static void silent_peers_are_the_headline_only_if_the_node_is_set_up(void **state)
{
	struct scene *x = *state;

	x->s.n_answering = 0;
	assert_unless(!strstr(format(x), "None of the probed"), x->s.n_lossy, 1);
	x->s.n_lossy = 1;
	x->s.families[FAMILY_V4].works = false;
	assert_unless(!strstr(format(x), "reaches no other"), x->s.families[FAMILY_V6].works, true);
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, setup, teardown)
	const struct CMUnitTest tests[] = {
		TEST(a_node_that_works),
		TEST(what_is_wrong_and_the_command),
		TEST(a_note_is_no_fix_for_lost_packets),
		TEST(nodes_that_do_not_answer),
		TEST(what_is_not_known_yet),
		TEST(others_see_only_numbers),
		TEST(text_is_no_markup),
		TEST(the_policy_fits),
		TEST(commands_get_a_box),
		TEST(the_cause_comes_first),
		TEST(many_nodes_with_one_fault),
		TEST(flows_are_drawn),
		TEST(features_appear_when_they_are_on),
		TEST(silent_peers_are_the_headline_only_if_the_node_is_set_up),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
