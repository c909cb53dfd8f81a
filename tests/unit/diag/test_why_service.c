/* SPDX-License-Identifier: Apache-2.0 */
/* What is found about a Service's endpoints is in tests/doctor/names.txt. Here: the ways there. */
#include "diag/core/why/service.h"

#include <setjmp.h>
#include <stdarg.h>
#include <string.h>

#include <cmocka.h>

/* The report, if the way to the one endpoint ends so, and the Service's own address answers so. */
static const char *report(enum hop_result path, enum hop_result own)
{
	static char said[1000];
	struct service_paths paths = {.of = {{.port = 8080, .pod = "cart-1"}}, .n = 1, .port = 80};
	const struct why one = {.hops = {{HOP_OK, "route", "10.244.2.0/24", ""},
					 {path, "port", "10.244.2.7 says something", "ss -ltn"}},
				.n = 2,
				.result = path};
	struct why why = {.head = "Service shop/cart"};
	struct arena arena;

	ip_parse("10.244.2.7", &paths.of[0].ip);
	ip_parse("10.96.0.7", &paths.ip);
	said[0] = '\0';
	arena_init(&arena, 0);
	service_add_path(&paths.of[0], &one, &arena, &why);
	paths.of[0].pod = ""; /* written by hand */
	service_add_path(&paths.of[0], &one, &arena, &why);
	service_add_own(&(struct why){.hops = {{own, "Service", "kube-proxy has no rule", ""}},
				      .n = 1,
				      .result = own},
			&paths, &arena, &why);
	why_report(&why, &TEXT(said));
	arena_fini(&arena);
	return said;
}

#define REMEDY "      do         ss -ltn\n"

static void paths_and_own_address(void **state _unused_)
{
	assert_string_equal(report(HOP_OK, HOP_OK),
			    "Service shop/cart\n"
			    "ok    endpoint   cart-1: 10.244.2.7 says something\n" REMEDY
			    "ok    endpoint   10.244.2.7 says something\n" REMEDY
			    "ok    Service    10.96.0.7 port 80 leads to them\n");
	assert_non_null(strstr(report(HOP_OK, HOP_ENDS),
			       "ENDS  Service    10.96.0.7 port 80 does not work: "
			       "kube-proxy has no rule"));
	assert_non_null(strstr(report(HOP_UNKNOWN, HOP_ENDS), "kube-proxy has no rule"));
	/* If the endpoints do not answer, it says nothing about kube-proxy. */
	assert_null(strstr(report(HOP_ENDS, HOP_ENDS), "kube-proxy"));
}

static void stale_rules_and_flows(void **state _unused_)
{
	_cleanup_(arena_fini) struct arena a = {0};
	struct service_paths paths = {
		.port = 53, .api = kube_facts_parse("endpoint/dns/10.244.2.7 ready\n", &a)};
	struct why path = {
		.hops = {{HOP_ENDS, "arrives", "silent", ""}}, .n = 1, .result = HOP_ENDS};
	struct why why = {0};

	ip_parse("10.244.2.7", &path.nat);
	service_add_own(&path, &paths, &a, &why);
	assert_null(strstr(why.hops[0].text, "no endpoint"));
	ip_parse("10.244.2.6", &path.nat);
	why = (struct why){0};
	service_add_own(&path, &paths, &a, &why);
	assert_non_null(strstr(why.hops[0].text, "leads to 10.244.2.6, which is no endpoint"));

	why = (struct why){0};
	service_add_flows("flows/10.244.2.7 40000\n", &paths, &a, &why);
	assert_int_equal(why.n, 0);
	service_add_flows("flows/10.244.2.7 40000\nflows/10.244.2.6 40001\n", &paths, &a, &why);
	assert_int_equal(why.result, HOP_ENDS);
	assert_non_null(strstr(why.hops[0].text, "from port 40001 to 10.244.2.6"));
}

static const char *own_address(struct why path, struct arena *a)
{
	const struct service_paths paths = {
		.port = 80, .api = kube_facts_parse("endpoint/-/10.244.2.7 ready\n", a)};
	struct why why = {0};

	path.hops[path.n++] = (struct hop){path.result, "arrives", "it answers", ""};
	service_add_own(&path, &paths, a, &why);
	assert_int_not_equal(why.result, HOP_OK);
	return why.hops[0].text;
}

static void somebody_else_answers(void **state _unused_)
{
	_cleanup_(arena_fini) struct arena a = {0};
	struct why path = {.answered = true, .unchanged = true, .nat_rule = {"rule 3", ""}};

	assert_non_null(strstr(own_address(path, &a), "a machine outside answers"));
	path.unchanged = false;
	ip_parse("10.244.2.6", &path.nat);
	assert_non_null(strstr(own_address(path, &a), "rule 3 on this node is out of date"));
	path.nat_rule.foreign = true;
	assert_non_null(strstr(own_address(path, &a), "which answers and is no endpoint"));
}

static void selector_picks_too_much(void **state _unused_)
{
	_cleanup_(arena_fini) struct arena a = {0};
	const struct service_paths paths = {
		{{.pod = "db"}, {.pod = "web"}}, 2, .selector = "part=shop"};
	struct why why = {
		.hops = {{HOP_ENDS, "endpoint", "db: it refuses them", "", .refused = true},
			 {HOP_ENDS, "endpoint", "web: silent", ""}},
		.n = 2};

	service_compare(&paths, &a, &why);
	assert_null(strstr(why.hops[0].text, "selector"));
	why.hops[1].result = HOP_OK;
	service_compare(&paths, &a, &why);
	assert_non_null(strstr(why.hops[0].text, "part=shop picks pods that differ: web takes"));
}

static void headless(void **state _unused_)
{
	_cleanup_(arena_fini) struct arena a = {0};
	struct why why = {.hops = {{HOP_ENDS, "endpoint", "db: it refuses them", ""}}, .n = 1};

	service_compare(&(struct service_paths){.n = 1, .unmapped = "no map", .selector = ""}, &a,
			&why);
	assert_string_equal(why.hops[0].text, "no map. db: it refuses them");
}

static void frontend_or_endpoints(void **state _unused_)
{
	_cleanup_(arena_fini) struct arena a = {0};
	struct service_paths paths = {.n = 1,
				      .api = kube_facts_parse("endpoint/-/10.244.2.7 ready\n", &a)};
	struct why frontend = {
		.hops = {{HOP_ENDS, "", "silent", "", .open = true}}, .n = 1, .result = HOP_ENDS};
	struct why endpoints = {.result = HOP_ENDS};

	assert_true(
		service_frontend_tells(&frontend, &paths, &endpoints)); /* no rule leads to them */
	ip_parse("10.244.2.7", &frontend.nat);
	assert_false(service_frontend_tells(&frontend, &paths, &endpoints));
	frontend.answered = true;
	assert_true(service_frontend_tells(&frontend, &paths, &endpoints));
	frontend.answered = false;
	frontend.hops[0].open = false;
	assert_true(service_frontend_tells(&frontend, &paths, &endpoints));
	paths.no_pods = true;
	assert_false(service_frontend_tells(&frontend, &paths, &endpoints));
	paths.no_pods = false;
	endpoints.result = HOP_OK;
	ip_parse("10.244.2.6", &frontend.nat);
	assert_false(service_frontend_tells(&frontend, &paths, &endpoints)); /* a stale rule */
}

static void only_the_service_leads_there(void **state _unused_)
{
	_cleanup_(arena_fini) struct arena a = {0};
	const struct service_paths paths = {.n = 1, .api = kube_facts_parse("", &a)};
	struct why why = {.hops = {{HOP_ENDS, "endpoint", "", ""}}, .n = 1, .result = HOP_ENDS};

	service_add_own(&(struct why){.n = 1, .blind = "not entered"}, &paths, &a, &why);
	assert_int_equal(why.result, HOP_UNKNOWN);
}

static void both_families(void **state _unused_)
{
	_cleanup_(arena_fini) struct arena a = {0};
	const struct why four = {.hops = {{HOP_OK, "arrives", "it answers", ""}}, .n = 1};
	struct why six = {
		.hops = {{HOP_ENDS, "route", "no route", ""}, {HOP_OK, "endpoint", "", ""}},
		.n = 2,
		.result = HOP_ENDS};

	why_join(&four, &six, "IPv4 arrives. IPv6:", WHY_PREFERRED, &a);
	assert_int_equal(six.result, HOP_ENDS);
	assert_non_null(strstr(six.caveat, "IPv4 arrive"));
	six.hops[0].text = "it refuses them";
	six.hops[0].refused = true;
	why_join(&four, &six, "IPv4 arrives. IPv6:", WHY_PREFERRED, &a);
	assert_int_equal(six.result, HOP_OK);
	assert_string_equal(six.hops[1].text, "it refuses them");
	assert_int_equal(six.hops[1].result, HOP_UNKNOWN);
}

static void what_programs_need_beside(void **state _unused_)
{
	_cleanup_(arena_fini) struct arena a = {0};
	struct why pings = {.hops = {{HOP_OK, "arrives", "it answers", ""}}, .n = 1};
	struct why tcp = {.hops = {{HOP_ENDS, "", "silent", "", .open = true},
				   {HOP_ENDS, "", "a rule", "nft"}},
			  .n = 2,
			  .result = HOP_ENDS};

	why_join(&pings, &tcp, "TCP:", WHY_USUAL, &a);
	assert_int_equal(tcp.result, HOP_UNKNOWN);
	assert_string_equal(why_verdict(&tcp)->text, "TCP: a rule");
	why_add_proxy(&pings, "HTTP_PROXY", "10.96.0.1", &a);
	assert_int_equal(pings.result, HOP_UNKNOWN);
}

static void sender_outside_of_its_subnet(void **state _unused_)
{
	static const char facts[] = "named/from pod/shop/web on a known cidr4 10.244.1.0/24\n";
	_cleanup_(arena_fini) struct arena a = {0};
	struct why why;

	assert_false(why_is_misplaced(facts, "10.244.1.5", &a, &why));
	assert_true(why_is_misplaced(facts, "10.85.0.2", &a, &why));
}

int main(void)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test(paths_and_own_address),
					   cmocka_unit_test(stale_rules_and_flows),
					   cmocka_unit_test(somebody_else_answers),
					   cmocka_unit_test(selector_picks_too_much),
					   cmocka_unit_test(both_families),
					   cmocka_unit_test(headless),
					   cmocka_unit_test(what_programs_need_beside),
					   cmocka_unit_test(frontend_or_endpoints),
					   cmocka_unit_test(only_the_service_leads_there),
					   cmocka_unit_test(sender_outside_of_its_subnet)};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
