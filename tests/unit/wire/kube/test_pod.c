/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/kube/pod.h"

#include <setjmp.h>
#include <stdarg.h>
#include <string.h>

#include <cmocka.h>

enum {
	EMPTY_DIR = 2,
	CLAIM = 10,
	DOWNWARD_API = 16,
	CONFIG_MAP = 19,
	PROJECTED = 26,
};

enum {
	RUNTIME_CLASS_NAME = 29,
	RESOURCE_CLAIMS = 39,
};

struct row {
	const char *namespace, *name, *volume, *ip, *sandbox;
	uint32_t source;
	uint32_t spec_field; /* is set, too */
	bool host_network, is_new, is_deleted;
	/* Expected: */
	bool has_prerequisites;
	enum node_pod_state state;
};

static void put_volume(struct pb_out *o, const struct row *row)
{
	const size_t volume = pb_begin(o, 1), source = pb_begin(o, 2);

	pb_put_text(o, row->source, "");
	pb_end(o, source);
	pb_put_text(o, 1, row->volume ?: "data");
	pb_end(o, volume);
}

static void put_pod(struct pb_out *o, const struct row *row)
{
	size_t part = pb_begin(o, 1), condition;

	pb_put_text(o, 1, row->name ?: "web");
	pb_put_text(o, 3, row->namespace ?: "shop");
	if (row->is_deleted)
		pb_put_text(o, 9, "\10\1");
	pb_end(o, part);
	part = pb_begin(o, 2);
	if (row->source)
		put_volume(o, row);
	if (row->spec_field)
		pb_put_text(o, row->spec_field, "x");
	pb_put_int(o, 11, row->host_network);
	pb_end(o, part);
	part = pb_begin(o, 3);
	condition = pb_begin(o, 2);
	pb_put_text(o, 1, row->sandbox ? "PodReadyToStartContainers" : "Ready");
	pb_put_text(o, 2, row->sandbox ?: "False");
	pb_end(o, condition);
	pb_put_text(o, 6, row->ip ?: "");
	if (!row->is_new)
		pb_put_text(o, 7, "\10\1");
	pb_end(o, part);
}

static void test_states(void **state)
{
	static const struct row rows[] = {
		{.is_new = true, .state = NODE_POD_OTHER},
		{.ip = "10.244.1.2", .state = NODE_POD_STARTED},
		{.sandbox = "True", .state = NODE_POD_STARTED},
		{.ip = "10.244.1.2", .sandbox = "False", .state = NODE_POD_WAITING},
		{.is_deleted = true, .state = NODE_POD_OTHER},
		{.spec_field = RUNTIME_CLASS_NAME,
		 .state = NODE_POD_WAITING,
		 .has_prerequisites = true},
		{.spec_field = RESOURCE_CLAIMS,
		 .state = NODE_POD_WAITING,
		 .has_prerequisites = true},
		{"kube-system", "etcd-1", .host_network = true, .state = NODE_POD_OTHER},
		{.source = DOWNWARD_API, .state = NODE_POD_WAITING},
		{.source = EMPTY_DIR, .state = NODE_POD_WAITING},
		{.source = PROJECTED, .volume = "kube-api-access-x", .state = NODE_POD_WAITING},
		{.source = CLAIM, .state = NODE_POD_WAITING, .has_prerequisites = true},
		{"kube-system", "coredns-1", .source = CONFIG_MAP, .state = NODE_POD_WAITING},
		{"shop", "coredns-1", .source = CONFIG_MAP, .state = NODE_POD_WAITING,
		 .has_prerequisites = true},
		{"kube-system", "kube-proxy-1", .host_network = true, .state = NODE_POD_KUBE_PROXY},
		{"shop", "kube-proxy-1", .host_network = true, .state = NODE_POD_OTHER},
	};

	(void)state;
	for (const struct row *row = rows; row < rows + ARRAY_SIZE(rows); row++) {
		uint8_t bytes[500];
		struct pb_out o = PB_OUT(bytes);
		struct node_pod pod;

		put_pod(&o, row);
		pod = kube_pod_decode((struct pb_bytes){bytes, o.n});
		if (pod.state != row->state || pod.has_prerequisites != row->has_prerequisites)
			fail_msg("row %td", row - rows);
		assert_int_equal(ip_is_set(&pod.ip), row->ip != NULL);
		assert_int_equal(kube_pod_decode((struct pb_bytes){bytes, o.n - 1}).state,
				 NODE_POD_OTHER);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_states),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
