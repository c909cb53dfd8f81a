/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/kube/policies.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

#include "fake_kube.h"
#include "fake_loop.h"

#define ALL	 "/api/v1/pods?"
#define GROUP	 "/apis/policy.networking.k8s.io"
#define POLICIES "/networkpolicies?"

static struct scene {
	struct loop loop;
	struct source_conf conf;
	struct kube_policies *policies;
	struct netpol_watches wanted;
	char news[500];
} scene;

static void on_event(void *arg _unused_, const struct event *ev)
{
	static const char *const names[] = {
		[NETPOL_NEWS_BEGIN] = "begin",
		[NETPOL_NEWS_PUT] = "put",
		[NETPOL_NEWS_END] = "end",
		[NETPOL_NEWS_REFUSED] = "refused",
		[NETPOL_NEWS_INTERRUPTED] = "interrupted",
		[NETPOL_NEWS_RESUMED] = "resumed",
	};

	const struct netpol_news *news = ev->netpol;
	struct text t = TEXT_MORE(scene.news);

	text_add(&t, "%s:%s ", names[news->type], news->namespace ?: "*");
}

static void reported(const char *want)
{
	assert_string_equal(scene.news, want);
	scene.news[0] = '\0';
}

static void begin(size_t n_nodes, uint64_t seed)
{
	kube = (struct kube_client){.up = true};
	scene = (struct scene){.loop.now_ms = 1000,
			       .conf = {&scene.loop, on_event, .seed = seed},
			       .wanted = {NETPOL_BIT(NETPOL_POD), .n_nodes = n_nodes}};
	scene.policies = kube_policies_new(&scene.conf, &kube, "node-1");
	kube_policies_up(scene.policies);
}

static void end(void)
{
	kube_policies_free(scene.policies);
	assert_null(scene.loop.timers);
	assert_int_equal(n_calls(), 0);
}

static void set_scope(bool all_pods, const char *first, const char *second)
{
	scene.wanted.all_pods = all_pods;
	scene.wanted.namespaces[0] = first;
	scene.wanted.namespaces[1] = second;
	scene.wanted.n_namespaces = (size_t)!!first + !!second;
	scene.wanted.version++;
	kube_policies_want(scene.policies, &scene.wanted);
}

/* Without a namespace: the whole cluster. */
static void scope(const char *first, const char *second)
{
	set_scope(!first, first, second);
}

static void pass(uint64_t ms)
{
	kube_policies_want(scene.policies, &scene.wanted);
	fake_loop_pass(&scene.loop, ms);
}

static uint64_t ms_until_request(void)
{
	const uint64_t began_ms = scene.loop.now_ms;

	for (pass(0); !n_calls(); pass(fake_loop_idle_ms(&scene.loop)))
		assert_non_null(fake_loop_next(&scene.loop));
	return scene.loop.now_ms - began_ms;
}

static void end_list(const char *path, const char *version)
{
	assert_false(asked(path)->conf.watch);
	say_list_end(asked(path), version, "");
	answer(asked(path), 0, "");
}

static void say_pod(const char *path, const char *version)
{
	static const uint8_t pod[] = {0x0a, 6, 0x0a, 1, 'p', 0x1a, 1, 'a', 0x12, 3, 0x52, 1, 'n'};
	static struct kube_read r = {KUBE_EVENT_MODIFIED, .bytes = {pod, sizeof(pod)}};

	text_copy(r.node.resource_version, sizeof(r.node.resource_version), version);
	say(asked(path), KUBE_READ_ITEM, &r);
}

static void test_namespace_leaves_and_returns(void **state _unused_)
{
	begin(3, 7);
	scope("a", "b");
	pass(0);
	end_list("/api/v1/namespaces/a/pods?resourceVersion=0&fieldSelector=", "5");
	answer(asked("/b/pods"), 403, "no");
	reported("begin:a begin:b end:a refused:b ");
	scope("b", NULL);
	scope("b", "a");
	say_pod("/a/pods", "6");
	reported("");
	pass(0);
	end_list("/a/pods?resourceVersion=6&resourceVersionMatch=NotOlderThan", "7");
	reported("begin:a end:a refused:b ");
	scope("a", NULL);
	pass(0);
	end_list("/a/pods", "7");
	reported("begin:a end:a "); /* the refusal is over */
	scene.wanted.kinds = 0;
	pass(60000);
	assert_int_equal(n_calls(), 0);
	end();
}

static void test_switch_never_goes_back_in_time(void **state _unused_)
{
	begin(5000, 7);
	scope("a", NULL);
	ms_until_request();
	end_list("/a/pods", "5");
	set_scope(true, "a", NULL);
	pass(0);
	say_pod("/a/pods", "8");
	reported("begin:a end:a put:a ");
	scene.wanted.pod_waits = true;
	pass(0);
	assert_int_equal(n_calls(), 1);
	say_pod(ALL "resourceVersion=8&resourceVersionMatch=NotOlderThan", "12");
	scope("a", NULL); /* in the middle of the list */
	pass(0);
	assert_int_equal(n_calls(), 1);
	end_list("/a/pods?resourceVersion=12&", "13");
	reported("begin:* put:* begin:a end:a ");
	scene.wanted.n_relists[NETPOL_POD]++;
	pass(0);
	end_list("/a/pods?resourceVersion=13&", "14");
	kube_policies_restart(scene.policies); /* etcd was restored */
	pass(0);
	end_list("/a/pods?resourceVersion=0&", "2");
	end();
}

static void test_lists_are_spread_by_cluster_size(void **state _unused_)
{
	static const uint64_t nodes_and_ms[][2] = {{100, 0}, {1000, 54000}, {5000, 294000}};

	for (size_t i = 0; i < ARRAY_SIZE(nodes_and_ms); i++) {
		const uint64_t most_ms = nodes_and_ms[i][1], n_agents = 100;
		uint64_t first_ms = 0, again_ms = 0;

		for (uint64_t seed = 1; seed <= n_agents; seed++) {
			begin(0, seed);
			scope(NULL, NULL);
			pass(1000);
			assert_int_equal(n_calls(), 0); /* the size is not known yet */
			scene.wanted.n_nodes = nodes_and_ms[i][0];
			first_ms += ms_until_request();
			end_list(ALL, "5");
			pass(300000);
			answer(asked(ALL), 0, "");
			assert_int_equal(ms_until_request(), 0); /* a watch resumes at once */
			answer(asked(ALL), 410, "expired");
			again_ms += ms_until_request();
			end();
		}
		assert_in_range(first_ms / n_agents, most_ms / 3, most_ms * 2 / 3);
		assert_in_range(again_ms / n_agents, most_ms / 3, most_ms * 2 / 3 + 5000);
	}
}

static void test_backs_off_after_list_timeouts(void **state _unused_)
{
	begin(3, 7);
	scene.wanted.pod_waits = true;
	scope(NULL, NULL);
	pass(60000);
	answer(asked(ALL), 504, "timeout");
	assert_in_range(ms_until_request(), 36000, 54000);
	pass(60000);
	answer(asked(ALL "resourceVersion=0"), -1, "aborted"); /* still from the cache */
	assert_in_range(ms_until_request(), 108000, 162000);
	pass(65000);
	kube_policies_lost(scene.policies);
	kube_policies_up(scene.policies);
	assert_in_range(ms_until_request(), 240000, 360000);
	end_list(ALL, "5");
	answer(asked(ALL), 500, "error");
	assert_in_range(ms_until_request(), 1000, 10000);
	end();
}

static bool is_stale(void)
{
	_cleanup_(conditions_clear) struct conditions found = {0};
	char text[500] = "";

	kube_policies_conditions(scene.policies, &found);
	conditions_format(&found, &TEXT(text));
	return text[0];
}

static void test_reports_a_late_relist(void **state _unused_)
{
	begin(5000, 7);
	scope(NULL, NULL);
	ms_until_request();
	end_list(ALL, "5");
	pass(60000);
	answer(asked(ALL), 410, "expired");
	assert_false(is_stale());
	pass(10000);
	assert_true(is_stale());
	ms_until_request();
	end_list(ALL, "6");
	assert_false(is_stale());
	end();
}

static void test_watches_until_the_relist_begins(void **state _unused_)
{
	unsigned waited_s = 0;

	begin(5000, 7);
	scope(NULL, NULL);
	ms_until_request();
	end_list(ALL, "5");
	scene.wanted.n_relists[NETPOL_POLICY]++; /* another kind */
	pass(300000);
	reported("begin:* end:* ");
	for (; asked(ALL)->conf.watch; waited_s++) {
		assert_in_range(waited_s, 0, 294);
		say_pod(ALL, "6");
		reported("put:* ");
		scene.wanted.n_relists[NETPOL_POD]++;
		pass(1000);
	}
	assert_true(waited_s > 1);
	end_list(ALL "resourceVersion=6&", "7");
	pass(300000);
	reported("begin:* end:* ");
	end();
}

static void test_relist_waits_for_a_list_or_a_connection(void **state _unused_)
{
	begin(3, 7);
	scope(NULL, NULL);
	pass(0);
	scene.wanted.n_relists[NETPOL_POD]++;
	pass(1000);
	end_list(ALL, "5");
	kube_policies_lost(scene.policies);
	pass(60000);
	reported("begin:* end:* ");
	kube_policies_up(scene.policies);
	pass(5000);
	end_list(ALL, "6");
	reported("begin:* end:* ");
	end();
}

static void test_namespaces_start_until_the_cluster_wide_list(void **state _unused_)
{
	begin(5000, 7);
	scope(NULL, NULL);
	pass(0);
	set_scope(true, "a", NULL);
	assert_in_range(ms_until_request(), 0, 9800);
	end_list("/a/pods", "5");
	reported("begin:a end:a ");
	scene.wanted.pod_waits = true;
	pass(0);
	set_scope(true, "a", "b"); /* they could overtake the list */
	pass(0);
	assert_int_equal(n_calls(), 1);
	end_list(ALL "resourceVersion=5&", "6");
	reported("begin:* end:* ");
	end();
}

static void watch_kind(enum netpol_kind kind)
{
	begin(3, 7);
	scene.wanted.kinds = NETPOL_BIT(kind);
	pass(0);
}

/* Returns how long the watch runs after a lost connection, before a list confirms it. */
static uint64_t ms_until_confirmed(size_t n_nodes, uint64_t seed, bool pod_waits)
{
	uint64_t began_ms, waited_ms;

	begin(n_nodes, seed);
	scene.wanted.kinds = NETPOL_BIT(NETPOL_POLICY);
	scene.wanted.pod_waits = pod_waits;
	ms_until_request();
	end_list(POLICIES, "50");
	kube_policies_lost(scene.policies);
	kube_policies_up(scene.policies);
	began_ms = scene.loop.now_ms;
	for (ms_until_request(); asked(POLICIES)->conf.watch; pass(100))
		assert_in_range(scene.loop.now_ms - began_ms, 0, 60000);
	waited_ms = scene.loop.now_ms - began_ms;
	end_list(POLICIES "resourceVersion=50&", "60");
	pass(300000);
	assert_true(asked(POLICIES)->conf.watch);
	end();
	return waited_ms;
}

static void test_a_list_confirms_a_resumed_watch(void **state _unused_)
{
	for (int pod_waits = 0; pod_waits < 2; pod_waits++) {
		uint64_t longest_ms = 0;

		for (uint64_t seed = 1; seed <= 50; seed++) {
			const uint64_t ms = ms_until_confirmed(5000, seed, pod_waits);

			assert_in_range(ms_until_confirmed(3, seed, pod_waits), 1000, 5100);
			longest_ms = MAX(longest_ms, ms);
		}
		assert_in_range(longest_ms, 10000, 15000);
	}
}

static void test_an_expired_watch_lists_only_once(void **state _unused_)
{
	begin(3, 7);
	scope(NULL, NULL);
	ms_until_request();
	end_list(ALL, "50");
	kube_policies_lost(scene.policies);
	kube_policies_up(scene.policies);
	ms_until_request();
	answer(asked(ALL), 410, "too old");
	ms_until_request();
	end_list(ALL, "60");
	pass(300000);
	reported("begin:* end:* begin:* end:* ");
	end();
}

static void test_reports_interruptions(void **state _unused_)
{
	watch_kind(NETPOL_POLICY);
	end_list(POLICIES, "5");
	begin_answer(asked(POLICIES));
	pass(300000);
	answer(asked(POLICIES), 0, ""); /* the regular end of a watch is none */
	pass(0);
	begin_answer(asked(POLICIES));
	pass(300000);
	reported("begin:* end:* ");
	answer(asked(POLICIES), 0, "");
	pass(2000); /* the next one stays in the server's queue */
	reported("interrupted:* ");
	begin_answer(asked(POLICIES));
	pass(1000);
	kube_policies_lost(scene.policies);
	reported("resumed:* interrupted:* ");
	kube_policies_up(scene.policies);
	pass(0);
	begin_answer(asked(POLICIES)); /* that proves nothing yet */
	say_status(asked(POLICIES), 410, "expired");
	ms_until_request();
	end_list(POLICIES, "6");
	reported("begin:* end:* ");
	for (const uint64_t end_ms = scene.loop.now_ms + 10000; scene.loop.now_ms < end_ms;) {
		answer(asked(POLICIES), KUBE_BUSY, "busy");
		ms_until_request();
	}
	reported("interrupted:* ");
	answer(asked(POLICIES), KUBE_BUSY, "busy");
	reported("refused:* ");
	end();
}

static void test_a_watch_behind_a_burst_resumes_at_once(void **state _unused_)
{
	watch_kind(NETPOL_OWN_POD);
	end_list(ALL, "5");
	say_pod(ALL, "6");
	answer(asked(ALL), 0, "");
	assert_int_equal(ms_until_request(), 0);
	say_pod(ALL "resourceVersion=6&", "6");
	answer(asked(ALL), 0, "");
	assert_int_equal(ms_until_request(), 5000);
	end();
}

static void test_an_evicted_namespace_is_watched_apart(void **state _unused_)
{
	watch_kind(NETPOL_POLICY);
	scene.wanted.apart_policies = (struct netpol_apart){{"a", "b"}, 2};
	pass(0);
	assert_int_equal(n_calls(), 1); /* the first list has all */
	end_list(POLICIES, "5");
	pass(0);
	begin_answer(asked("/v1/networkpolicies?resourceVersion=5&fieldSelector="
			   "metadata.namespace!%3Da,metadata.namespace!%3Db&watch"));
	answer(asked("/v1/namespaces/b/networkpolicies?resourceVersion=5&"), 500, "error");
	pass(900);
	reported("begin:* end:* begin:a begin:b ");
	scene.wanted.n_relists[NETPOL_POLICY]++;
	pass(0);
	end_list("!%3Da,", "6");
	end_list("/a/networkpolicies", "7");
	assert_non_null(strstr(scene.news, "begin:a"));
	scene.news[0] = '\0';
	scene.wanted.apart_policies = (struct netpol_apart){{"b"}, 1};
	pass(0);
	assert_int_equal(n_calls(), 2);
	end_list("resourceVersion=7&resourceVersionMatch=NotOlderThan&fieldSelector="
		 "metadata.namespace!%3Db",
		 "8");
	reported("begin:* interrupted:* end:* ");
	end();
}

static void answer_json(const char *path, const char *json)
{
	asked(path)->conf.data(asked(path)->conf.arg, json, strlen(json));
	answer(asked(path), 0, "");
}

static void lists_are_not_found(void)
{
	ms_until_request();
	answer(asked("/v1beta1/clusternetworkpolicies"), 404, "");
	ms_until_request();
	answer(asked("/v1alpha2/clusternetworkpolicies"), 404, "");
	ms_until_request();
}

static void discover(const char *version, const char *resource)
{
	char json[200];

	ms_until_request();
	text_add(&TEXT(json), "{\"versions\":[{\"version\":\"%s\"}]}", version);
	answer_json(GROUP, json);
	text_add(&TEXT(json), "{\"resources\":[{\"name\":\"%s\"}]}", resource);
	answer_json(version, json);
}

static void test_only_discovery_proves_that_the_crd_is_gone(void **state _unused_)
{
	watch_kind(NETPOL_CLUSTER_POLICY);
	end_list(GROUP, "5");
	pass(500);
	begin_answer(asked(GROUP));
	pass(60000);
	answer(asked(GROUP), 0, "");
	reported("begin:* end:* ");
	lists_are_not_found();
	discover("v1beta1", "clusternetworkpolicies"); /* it lags behind */
	lists_are_not_found();
	answer_json(GROUP, "{\"versions\":[{\"version\":\"../pods\"}]}");
	assert_int_equal(n_calls(), 0);
	ms_until_request();
	answer_json(GROUP, "{\"versions\":[{\"version\":\"v1beta1\"}]}");
	answer(asked("v1beta1"), 404, "");
	assert_null(strstr(scene.news, "end"));
	scene.news[0] = '\0';
	discover("v9", "clusternetworkpolicies");
	reported("refused:* ");
	discover("v1alpha1", "adminnetworkpolicies");
	reported("begin:* end:* ");
	ms_until_request();
	answer(asked(GROUP), 404, "");
	reported("");
	discover("v1alpha2", "clusternetworkpolicies");
	lists_are_not_found();
	answer(asked(GROUP), 403, ""); /* then the lists decide */
	reported("begin:* begin:* begin:* end:* ");
	assert_int_equal(ms_until_request(), 60000);
	end();
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_namespace_leaves_and_returns),
		cmocka_unit_test(test_switch_never_goes_back_in_time),
		cmocka_unit_test(test_lists_are_spread_by_cluster_size),
		cmocka_unit_test(test_reports_a_late_relist),
		cmocka_unit_test(test_backs_off_after_list_timeouts),
		cmocka_unit_test(test_watches_until_the_relist_begins),
		cmocka_unit_test(test_relist_waits_for_a_list_or_a_connection),
		cmocka_unit_test(test_namespaces_start_until_the_cluster_wide_list),
		cmocka_unit_test(test_a_list_confirms_a_resumed_watch),
		cmocka_unit_test(test_an_expired_watch_lists_only_once),
		cmocka_unit_test(test_reports_interruptions),
		cmocka_unit_test(test_a_watch_behind_a_burst_resumes_at_once),
		cmocka_unit_test(test_an_evicted_namespace_is_watched_apart),
		cmocka_unit_test(test_only_discovery_proves_that_the_crd_is_gone),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
