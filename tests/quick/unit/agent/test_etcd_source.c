/* SPDX-License-Identifier: Apache-2.0 */
/* Leases from etcd, against an etcd that the test plays: is it still the one that was read
 * before? */
#include "agent/source.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#include "base/text.h"

#include "fake_etcd.h"
#include "fake_loop.h"

#define CONFIG "{\"Network\":\"10.5.0.0/16\",\"Backend\":{\"Type\":\"vxlan\"}}"

static struct {
	struct loop loop;
	struct etcd_client_conf client;
	struct opts opts;
	struct source *source;
	unsigned n_lists;
	bool up;
} scene;

/* ---- the rest of the client ---- */

struct etcd_client *etcd_client_new(const struct etcd_client_conf *conf)
{
	scene.client = *conf;
	return &etcd;
}

void etcd_client_free(struct etcd_client *c _unused_)
{
}

struct ip etcd_client_address(const struct etcd_client *c _unused_)
{
	return (struct ip){0};
}

struct dial_unreached etcd_client_unreached(const struct etcd_client *c _unused_)
{
	return (struct dial_unreached){0};
}

const char *etcd_client_name(const struct etcd_client *c _unused_)
{
	return "etcd-1:2379";
}

void etcd_client_confirm(struct etcd_client *c _unused_)
{
}

void etcd_client_fail(struct etcd_client *c, const char *problem)
{
	if (c->up)
		fail_msg("%s", problem);
}

/* Only a lease that is withdrawn has a loop of its own. */
struct loop *loop_new(void)
{
	return NULL;
}

void loop_free(struct loop *l _unused_)
{
}

void loop_run(struct loop *l _unused_)
{
}

void loop_stop(struct loop *l _unused_)
{
}

/* ---- etcd ---- */

/* A range with one pair, or none. */
static void answer_range(const char *value, uint64_t cluster_id, int64_t revision)
{
	struct etcd_request *call = asked(ETCD_METHOD_RANGE);
	struct etcd_range_reply *reply = call->conf.reply;
	uint8_t buf[200];
	struct pb_out kv = PB_OUT(buf);

	*reply = (struct etcd_range_reply){.header = {cluster_id, revision}};
	if (value) {
		pb_put_text(&kv, 1, "/n/config");
		pb_put_text(&kv, 5, value);
		call->conf.item(call->conf.arg, &(struct pb_field){
							.number = ETCD_RANGE_KVS,
							.type = PB_BYTES,
							.bytes = {buf, kv.n},
						});
	}
	answer(ETCD_METHOD_RANGE, GRPC_OK, "");
}

/* Both watches stand, by a header like this. */
static void watches_created(uint64_t cluster_id, int64_t revision)
{
	size_t n = 0;

	for (size_t i = 0; i < FAKE_ETCD_CALLS_MAX; i++) {
		struct etcd_request *call = &etcd.calls[i];

		if (!call->used || strcmp(call->conf.method, ETCD_METHOD_WATCH) != 0)
			continue;
		*(struct etcd_watch_reply *)call->conf.reply = (struct etcd_watch_reply){
			.header = {cluster_id, revision}, .created = true};
		call->conf.message(call->conf.arg);
		n++;
	}
	assert_int_equal(n, 2);
}

static void connect_again(void)
{
	etcd.up = false;
	while (n_calls() > 0)
		answer(ETCD_METHOD_WATCH, GRPC_UNAVAILABLE, "the connection is lost");
	scene.client.lost(scene.client.arg);
	etcd.up = true;
	scene.client.up(scene.client.arg);
}

/* ---- the agent ---- */

static void on_event(void *arg _unused_, const struct event *ev)
{
	scene.n_lists += ev->type == EVENT_LIST_END;
	if (ev->type == EVENT_SOURCE)
		scene.up = ev->source.up;
}

/* Read at revision 100 of cluster 5, and watched. */
static int setup(void **state _unused_)
{
	char *argv[] = {(char[]){"loden"}, NULL};
	struct source_conf conf = {
		.loop = &scene.loop, .fn = on_event, .opts = &scene.opts, .seed = 42};

	memset(&etcd, 0, sizeof(etcd));
	memset(&scene, 0, sizeof(scene));
	opts_parse(1, argv, &scene.opts, NULL);
	scene.opts.etcd_prefix = "/n";
	assert_int_equal(source_etcd.open(&conf, &scene.source, NULL), 0);
	etcd.up = true;
	scene.client.up(scene.client.arg);
	answer_range(CONFIG, 5, 100);
	answer_range(NULL, 5, 103); /* as of revision 100 all the same */
	watches_created(5, 104);
	assert_int_equal(scene.n_lists, 1);
	assert_true(scene.up);
	return 0;
}

static int teardown(void **state _unused_)
{
	source_etcd.close(scene.source);
	return scene.loop.timers || n_calls() ? -1 : 0;
}

static void the_watches_go_on(void **state _unused_)
{
	connect_again();
	watches_created(5, 100);
	assert_int_equal(n_calls(), 2);
}

/* The member that we are connected to may lag; the cluster does not. */
static void a_follower_that_lags(void **state _unused_)
{
	connect_again();
	watches_created(5, 60);
	answer_range(CONFIG, 5, 104);
	fake_loop_pass(&scene.loop, 0);
	assert_int_equal(n_calls(), 2);
	assert_int_equal(scene.n_lists, 1);
}

static void a_proxy_without_a_cluster(void **state _unused_)
{
	connect_again();
	watches_created(0, 101);
	answer_range(CONFIG, 5, 104);
	fake_loop_pass(&scene.loop, 0);
	assert_int_equal(n_calls(), 2);
	assert_int_equal(scene.n_lists, 1);
}

static void listed_anew(void)
{
	fake_loop_pass(&scene.loop, 0);
	answer_range(CONFIG, 6, 60);
	answer_range(NULL, 6, 60);
	watches_created(6, 60);
	assert_int_equal(scene.n_lists, 2);
}

static void restored_from_a_backup(void **state _unused_)
{
	connect_again();
	watches_created(5, 60);
	answer_range(CONFIG, 5, 60);
	listed_anew();
}

static void another_cluster_behind_the_proxy(void **state _unused_)
{
	connect_again();
	watches_created(0, 200);
	answer_range(CONFIG, 6, 200);
	listed_anew();
}

int main(void)
{
#define T(fn) cmocka_unit_test_setup_teardown(fn, setup, teardown)
	const struct CMUnitTest tests[] = {
		T(the_watches_go_on),
		T(a_follower_that_lags),
		T(a_proxy_without_a_cluster),
		T(restored_from_a_backup),
		T(another_cluster_behind_the_proxy),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
