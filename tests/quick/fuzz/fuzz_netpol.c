/* SPDX-License-Identifier: Apache-2.0 */
/* All that is read about NetworkPolicies: whatever it is, rules can be made of it. */
#include <stdlib.h>
#include <string.h>

#include "../unit/policy_yaml.h"
#include "core/netpol/engine.h"
#include "diag/wire/kube/kube_ports.h"
#include "wire/kube/netpol.h"
#include "wire/kube/netpol_discovery.h"
#include "wire/kube/pod.h"
#include "wire/kube/read.h"
#include "wire/kube/service.h"
#include "wire/netpol_file.h"
#include "wire/netpol_mode.h"
#include "wire/nl/nflog.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void put(void *store, const struct netpol_item *item)
{
	store_put(store, item);
}

static void decode(struct pb_bytes object, struct store *store, struct arena *a)
{
	struct netpol_service *services;
	struct netpol_item item, nodes[NETPOL_NODE_ITEMS];

	if (kube_netpol_node(object, a, nodes) == 0)
		put(store, &nodes[NETPOL_GATEWAY_ITEMS]);
	for (enum netpol_kind kind = NETPOL_NODE; kind-- > 0;) {
		if (kube_netpol_decode(kind, object, a, &item) == 0)
			put(store, &item);
	}
	kube_netpol_service(object, a, &services);
	kube_netpol_flow_pod(object, a, &(struct flow_pod){0});
	kube_ports_decode(object, a);
	kube_netpol_is_being_deleted(object);
	kube_netpol_daemonset_of(object, &TEXT((char[300]){0}));
	kube_netpol_makes_others(object);
	kube_pod_decode(object);
	kube_service_is_proxy_unsynced(
		arena_printf(a, "%.*s", (int)object.n, object.n ? (const char *)object.p : ""));
	kube_service_decode(object, &(struct service_query){.id = SERVICE_DNS},
			    &(struct probed_service){0});
	kube_service_decode_slice(object, &(struct probed_service){0});
}

static void read_answer(struct pb_bytes piece, enum kube_read_mode mode, bool is_custom,
			struct store *store, struct arena *a)
{
	static struct kube_read r;
	struct arena bytes = {0};
	struct err err;
	int got;

	kube_read_init(&r, mode, "x/");
	kube_read_whole(&r, "NetworkPolicy", &bytes);
	if (is_custom)
		kube_read_custom(&r);
	while ((got = kube_read_next(&r, &piece, &err)) > 0) {
		if (got == KUBE_READ_ITEM)
			decode(r.bytes, store, a);
	}
	kube_read_end(&r, &err);
	arena_fini(&bytes);
}

static void build(struct store *store)
{
	static const struct netpol_profile profile = {"default", "app web\n", "http/6 80\n"};

	struct tables_conf conf = {"t", .bridge_mac = {{2}}};
	struct netpol_item pod = {1, "pod", &profile, .kind = NETPOL_OWN_POD};
	struct local_pods_input own = {store, store, .routers = ""};
	struct scope scope = {0};
	struct engine *engine;

	cidr_parse("10.0.1.0/24", &conf.subnet[IPV4]);
	cidr_parse("fd00::/64", &conf.subnet[IPV6]);
	for (int v6 = 0; v6 < IPV__COUNT; v6++)
		pod.ip[v6] = ip_add(&conf.subnet[v6].ip, 2);
	put(store, &pod);
	memcpy(own.subnet, conf.subnet, sizeof(own.subnet));
	memcpy(store->network, conf.subnet, sizeof(store->network));
	engine = engine_new(&conf, &scope);
	engine_begin(engine,
		     &(struct engine_input){&own, .has_all_pods = true, .budget_bytes = 1 << 20});
	while (engine->phase != ENGINE_COMPUTED)
		engine_compute(engine, WORK_SLICE);
	engine_free(engine);
	scope_fini(&scope);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	const struct pb_bytes bytes = {data, size};
	struct arena a = {0};
	struct netpol_yaml y = {"f", "default", &a};
	const char *text = memcpy(arena_calloc(&a, 1, size + 1), data, size);
	struct nl_bytes rest = {data, size};
	char routers[NETPOL_ROUTERS_SIZE];
	struct store store = {0};
	struct netpol_item pod;
	struct netpol_packet packet;
	enum netpol_mode mode;
	struct nl_msg m;
	struct err err;

	decode(bytes, &store, &a);
	for (int is_custom = 0; is_custom < 2; is_custom++) {
		read_answer(bytes, KUBE_READ_MODE_OBJECT, is_custom, &store, &a);
		read_answer(bytes, KUBE_READ_MODE_WATCH, is_custom, &store, &a);
	}
	kube_netpol_discovery_read_group(bytes, &(struct kube_netpol_discovery_versions){0});
	kube_netpol_discovery_read_version(bytes);
	kube_netpol_discovery_read_webhook(bytes,
					   &TEXT((char[KUBE_NETPOL_DISCOVERY_VERSION_SIZE]){0}));
	netpol_file_read(bytes, put, &store);
	netpol_yaml_read(&y, text, size, &err);
	for (size_t i = 0; i < y.n; i++)
		put(&store, &y.v[i]);
	build(&store);
	netpol_mode_decode(text, size, &mode, &err);
	netpol_mode_cluster(text, size, &mode, &err);
	netpol_mode_switch("key", text, size, &(bool){false}, &err);
	netpol_mode_acceleration(text, size, &(enum fast_level){0}, &err);
	netpol_mode_routers(text, size, &TEXT(routers), &err);
	while (netpol_early_next(&text, &pod))
		;
	while (nl_msg_next(&rest, &m))
		nl_nflog_decode(&m, &packet);
	store_fini(&store);
	arena_fini(&a);
	return 0;
}
