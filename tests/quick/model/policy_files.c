/* SPDX-License-Identifier: Apache-2.0 */
/* NetworkPolicies, case by case: how files and objects of the API are read. */
#include "../unit/policy_yaml.h"
#include "policy_cases.h"
#include "wire/netpol_file.h"
#include "wire/netpol_mode.h"

#define HEAD "apiVersion: networking.k8s.io/v1\nkind: NetworkPolicy\nmetadata: {name: p}\n"
#define TIER                                                                         \
	"apiVersion: policy.networking.k8s.io/v1beta1\nkind: ClusterNetworkPolicy\n" \
	"metadata: {name: p}\n"
#define TIER_SPEC TIER "spec: {tier: Admin, priority: 1, subject: {namespaces: {}},\n  "

static void files_are_read_or_refused_with_the_cause(void **state)
{
	static const char *const rows[][2] = {
		{HEAD, "1 0"},
		{"kind: Pod\r---\r" HEAD, "1 1"},
		{"{\n \"kind\": \"Pod\"\n}\r\n{\"kind\": \"Pod\"}\n{\"kind\": []}", "f:5:10: kind"},
		{"\xef\xbb\xbf# c\r\n---\r\n" HEAD "--- # d\nkind: Pod\n---\n\n---", "1 1"},
		{"kind: List\nitems:\n- {kind: Service}\n- {apiVersion: networking.k8s.io/v1, "
		 "kind: NetworkPolicy, metadata: {name: a}}",
		 "1 1"},
		{"{\"kind\": \"NetworkPolicyList\", \"items\": [{\"metadata\": {\"name\": \"a\"},"
		 " \"spec\": {\"ingress\": [null]}}]}",
		 "1 0"},
		{HEAD
		 "spec: {ingress: [{from: [{ipBlock: {cidr: 010.001.0.9/16, except: ['::/1']}}]}]}",
		 "1 0"},
		{"\xff\xfek", "UTF-16"},
		{"kind: BaselineAdminNetworkPolicy", "f:1:7: kind: is not enforced by Loden"},
		{"kind: ClusterNetworkpolicy", "f:1:7: kind: must be ClusterNetworkPolicy"},
		{"apiVersion: crd.antrea.io/v1beta1\nkind: ClusterNetworkPolicy",
		 "f:1:13: apiVersion"},
		{TIER
		 "spec: {tier: Admin, priority: 10.0, subject: {namespaces: {matchLabels: }},\n"
		 "  ingress: [{action: Deny, from: [{namespaces: {}}], protocols: }]}",
		 "1 0"},
		{TIER "status: &r {action: Deny, from: [{namespaces: {}}]}\n"
		      "spec: {<<: [{tier: Admin}, {priority: 1}], subject: {namespaces: {}}, "
		      "ingress: [{<<: *r, name: a}]}",
		 "1 0"},
		{"kind: ClusterNetworkPolicyList\nitems: [{metadata: {name: a}, "
		 "spec: {tier: Admin, priority: 1, subject: {namespaces: {}}}}]",
		 "1 0"},
		{TIER_SPEC "egress: [{action: Accept, to: [{domainNames: [example.org]}]}]}",
		 "1 0"},
		{TIER_SPEC "egress: [{action: Allow}]}",
		 "f:5:21: action: must be one of Accept|Deny|Pass"},
		{TIER_SPEC "egress: [{to: [{nodes: {matchLabel: {}}}]}]}",
		 "f:5:27: nodes: has no such key"},
		{TIER_SPEC "egress: [{action: Deny, to: [{networks: [a]}]}]}",
		 "spec: egress rule 1 has a network that is not valid"},
		{TIER "spec: {priority: 1.5}", "f:4:18: priority: must be a number"},
		{TIER, "its tier is neither"},
		{"kind: networkpolicy", "f:1:7: kind: must be NetworkPolicy"},
		{HEAD "spec: {ingress: [{ports: [{port: '80'}]}]}",
		 "f:4:34: port: a number must not"},
		{HEAD "spec: {podSelector: {matchLabels: {a: true}}}", "needs quotes: \"true\""},
		{HEAD "spec: {podSelector: {matchLabels: {a: 'true', b: }}}", "1 0"},
		{HEAD
		 "spec: {podSelector: {matchExpressions: [{key: a, operator: In, values: [1]}]}}",
		 "values: this value needs quotes"},
		{HEAD "status: &l {a: 'b c'}\nspec: {podSelector: {matchLabels: {<<: [*l]}}}",
		 "a label that is not valid"},
		{HEAD "status: &l {a: 'b c'}\nspec: {podSelector: {matchLabels: {<<: *l, a: b}}}",
		 "1 0"},
		{HEAD "spec: {podSelector: {matchLabels: &l {<<: *l}}}",
		 "must name a few mappings"},
		{HEAD "spec: {podSelector: {matchLabels: {<<: a}}}", "must name a few mappings"},
		{"items:\n- {metadata: {name: a}}\n- {metadata: {name: b}}\nkind: "
		 "NetworkPolicyList",
		 "2 0"},
		{"items:\n- {kind: Pod, spec: [{a: &l {a: 'b c'}}]}\n- {kind: Pod, metadata: {a: "
		 "b}}\n"
		 "- {apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: a},\n"
		 "   spec: {podSelector: {matchLabels: *l}}}\nkind: List",
		 "f:5:24: podSelector: a selector has a label"},
		{"kind: &a Pod\n---\nkind: *a", "f:3:7: not YAML: found undefined alias"},
		{"kind: List\nitems: [{*a : b}]", "undefined alias"},
		{"kind: Pod\n" HEAD, "f:3:7: kind is given twice"},
		{HEAD "status: \"\\ud83d\\uDE00\"\nspec: {ingress: [{ports: [{port: 80.0, endPort: "
		      "81}]}]}",
		 "1 0"},
		{"", "0 0"},
		{"words", "is no object of Kubernetes"},
		{"kind: Pod\n---\n" HEAD "spec:\n\tx", "f:7:1: not YAML"},
		{"apiVersion: projectcalico.org/v3\nkind: NetworkPolicy",
		 "f:1:13: apiVersion: must be networking.k8s.io/v1"},
		{HEAD "spec: {}\ningress: []", "f:5:1: NetworkPolicy: has no such key"},
		{"apiVersion: networking.k8s.io/v1\nkind: NetworkPolicy", "needs a valid name"},
		{HEAD "spec: {ingress: [{to: []}]}",
		 "f:4:19: ingress: has no such key, only ports, from: \"to\""},
		{HEAD "spec: {podSelector: app}", "podSelector: must be a mapping"},
		{HEAD "spec: {ingress: {}}", "ingress"},
		{HEAD "spec: {policyTypes: [ingress]}",
		 "f:4:22: policyTypes: policyTypes has another word than Ingress or Egress"},
		{HEAD "spec: {ingress: [{ports: [{port: 1},\n {protocol: tcp}]}]}",
		 "f:5:2: ports: the protocol is not TCP"},
		{HEAD "spec: {ingress: [{ports: [{port: 9, endPort: 8}]}]}", "below its endPort"},
		{HEAD "spec: {ingress: [{ports: [{port: 9, endPort: x}]}]}", "must be a number"},
		{HEAD "spec: {egress: [{}, {to: [{}]}]}", "f:4:27: to: a peer must have"},
		{HEAD "spec: {ingress: [{from: [{ipBlock: {cidr: 10.0.0.1}}]}]}",
		 "not valid: \"10.0.0.1\""},
		{HEAD "spec: {podSelector: {matchLabels: {a: 'b c'}}}",
		 "f:4:21: podSelector: a selector has a label that is not valid"},
		{HEAD
		 "spec: {podSelector: {matchExpressions: [{key: a, operator: Gt, values: ['1']}]}}",
		 "expression that is not valid"},
		{HEAD "spec: {podSelector: {matchExpressions: [{key: a, operator: In}]}}",
		 "expression that is not valid"},
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		struct netpol_yaml y = {"f", "default", &arena};
		struct err err;

		if (netpol_yaml_read(&y, rows[i][0], strlen(rows[i][0]), &err) == 0)
			err_set(&err, 0, "%zu %zu", y.n, y.n_others);
		assert_has(err.text, rows[i][1]);
	}
}

/* As PowerShell's ">" writes it. */
static void a_file_may_be_utf16(void **state)
{
	static const uint16_t wide[] =
		u"\ufeff# \u00e4\u20ac\r\n" HEAD "---\r\n" HEAD "\u00e4\u20ac\U0001f600: 1";
	uint16_t swapped[ARRAY_SIZE(wide)];

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(wide); i++)
		swapped[i] = __builtin_bswap16(wide[i]);
	for (int i = 0; i < 2; i++) {
		struct netpol_yaml y = {"f", "default", &arena};
		struct err err;

		netpol_yaml_read(&y, (const char *)(i ? swapped : wide), sizeof(wide) - 2, &err);
		assert_int_equal(y.n, 1);
		assert_has(err.text, "f:9:1: ");
		assert_has(err.text, TEXT_ESCAPED("\u00e4\u20ac\U0001f600"));
	}
}

static void count_kind(void *counts, const struct netpol_item *item)
{
	((size_t *)counts)[item->kind]++;
}

static void large_files_are_streamed(void **state)
{
	static const struct {
		const char *head, *part;
		size_t n;
		const char *tail, *result;
	} rows[] = {
		{"kind: CustomResourceDefinition\nspec:\n", "- a\n", LIMIT_MANIFEST_NODES,
		 "---\n" HEAD, "1 0"},
		{"items:\n",
		 "- {kind: Namespace, metadata: {name: a, b: [c, c, c, c, c, c, c, c, c]}}\n",
		 30000, "kind: List", "0 30000"},
		{HEAD "spec:\n ingress:\n - from:\n", "   - ipBlock: {cidr: 10.0.0.0/8}\n", 5000,
		 "", "1 0"},
		{"", "- a\n", LIMIT_MANIFEST_NODES, "", "too many levels or values"},
		{"", "[", 2000, "", "too many levels or values"},
		{"", "#%TAG\n", 2000, "", "too many %TAG"},
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		size_t counts[NETPOL_KIND__COUNT] = {0};
		struct netpol_yaml y = {"f", "default", .put = count_kind, .arg = counts};
		struct text t = {arena_calloc(&arena, 1, 3 << 20), 3 << 20};
		struct err err;

		text_add(&t, "%s", rows[i].head);
		for (size_t k = 0; k < rows[i].n; k++)
			text_add(&t, "%s", rows[i].part);
		text_add(&t, "%s", rows[i].tail);
		if (netpol_yaml_read(&y, t.buf, t.len, &err) == 0)
			err_set(&err, 0, "%zu %zu", counts[NETPOL_POLICY],
				counts[NETPOL_NAMESPACE]);
		assert_has(err.text, rows[i].result);
	}
}

static void a_chunk_may_end_inside_a_utf16_pair(void **state)
{
	static const uint16_t tail[] = u"\n" HEAD;
	uint16_t wide[5003 + ARRAY_SIZE(tail)] = u"\ufeff# ";
	struct netpol_yaml y = {"f", "default", &arena};

	(void)state;
	for (size_t i = 3; i < 5003; i++)
		wide[i] = i % 2 ? 0xd83d : 0xde00;
	memcpy(wide + 5003, tail, sizeof(tail));
	assert_int_equal(netpol_yaml_read(&y, (const char *)wide, sizeof(wide) - 2, NULL), 0);
	assert_int_equal(y.n, 1);
}

static void a_broken_spec_closes_its_namespace(void **state)
{
	const struct netpol_profile shop = {"shop", "", ""};
	const struct netpol_item item = {
		7, "broken", &shop,
		kube_netpol_spec((struct pb_bytes){(const uint8_t *)"\x12\x7f", 2}, &arena)};

	(void)state;
	node_tell(&n, (struct netpol_news){NETPOL_NEWS_PUT, NETPOL_POLICY, &item});
	assert_false(passes("10.0.1.2", "10.0.2.2", 80));
	assert_has(notes(), "NetworkPolicy shop/broken: its spec cannot be read");
}

static void some_pods_are_none(void **state)
{
	struct netpol_item item;

	(void)state;
	assert_int_equal(kube_netpol_decode(NETPOL_POD,
					    node_encode_pod(&(struct node_pod){
						    "a", "b", .host_network = true}),
					    &arena, &item),
			 KUBE_NETPOL_NONE);
	assert_true(kube_netpol_decode(NETPOL_POD, node_encode_pod(&(struct node_pod){"a", "b\n"}),
				       &arena, &item) < 0);
	assert_int_equal(
		node_put_pod(&n,
			     &(struct node_pod){"a", "b",
						.annotations = "kubernetes.io/config.mirror=abc"}),
		netpol_id("a", "abc"));
	kube_netpol_selector(NETPOL_POD, "n1", &TEXT(words));
	assert_has(words, ",spec.nodeName!%3Dn1");
}

static void count_item(void *count, const struct netpol_item *item)
{
	*(size_t *)count += item->id == db;
}

static void a_saved_state_that_is_cut_gives_nothing(void **state)
{
	const struct pb_bytes parts[] = {netpol_file_head(&arena),
					 netpol_file_item(store_find(&n.np.store, db), &arena),
					 netpol_file_tail(5, &arena)};
	uint8_t bytes[500];
	size_t n_bytes = 0, count = 0;

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(parts); n_bytes += parts[i++].n)
		memcpy(bytes + n_bytes, parts[i].p, parts[i].n);
	for (size_t i = 0; i <= n_bytes; i++)
		assert_int_equal(netpol_file_read((struct pb_bytes){bytes, i}, count_item, &count),
				 i < n_bytes ? 0 : 5);
	assert_int_equal(count, 1);
}

static void the_mode_is_read_as_people_type_it(void **state)
{
	static const char *const rows[][2] = {
		{"on", "on"},
		{" \"On\"\r\n", "on"},
		{"true\n", "on"},
		{"\xef\xbb\xbf"
		 "false",
		 "off"},
		{"", "audit"},
		{"on off", "must be off, audit or on: \"on off\""},
		{"yes\n", ": \"yes\""},
		{"\xff\xfeon", "UTF-16"},
	};
	enum fast_level level = FAST_LEVEL_UNSET;
	bool on = false;
	struct err err;

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		enum netpol_mode mode = NETPOL_AUDIT;

		if (netpol_mode_decode(rows[i][0], strlen(rows[i][0]), &mode, &err) == 0)
			assert_string_equal(netpol_mode_names[mode], rows[i][1]);
		else
			assert_has(err.text, rows[i][1]);
	}
	assert_true(netpol_mode_switch("key", "True\n", 5, &on, &err) == 0 && on);
	assert_true(netpol_mode_switch("key", " ", 1, &on, &err) == 0 && on);
	assert_true(netpol_mode_switch("key", "of", 2, &on, &err) < 0 && on);
	assert_true(netpol_mode_switch("key", "audit", 5, &on, &err) < 0 && on);
	assert_string_equal(err.text, "key: it must be off or on: \"audit\"");
	assert_true(netpol_mode_switch("key", "off", 3, &on, &err) == 0 && !on);
	assert_int_equal(netpol_mode_acceleration("\"Flow-Cache\"\r\n", 14, &level, &err), 0);
	assert_int_equal(level, FAST_LEVEL_FLOW_CACHE);
	assert_true(netpol_mode_acceleration("on", 2, &level, &err) < 0);
	assert_string_equal(err.text,
			    "acceleration: it must be off, shortcut or flow-cache: \"on\"");
	assert_true(netpol_mode_acceleration("off shortcut", 12, &level, &err) < 0);
	assert_true(netpol_mode_acceleration("\xff\xfe\x00", 3, &level, &err) < 0);
	assert_true(netpol_mode_acceleration("\n", 1, &level, &err) == 0);
	assert_int_equal(level, FAST_LEVEL_FLOW_CACHE);
	assert_true(netpol_mode_acceleration("false", 5, &level, &err) == 0);
	assert_int_equal(level, FAST_LEVEL_OFF);
	assert_int_equal(netpol_mode_routers("a, b\r\nc", 7, &TEXT(words), &err), 0);
	assert_string_equal(words, "a\nb\nc\n");
	assert_true(netpol_mode_routers("a *", 3, &TEXT(words), &err) < 0 && !words[0]);
	assert_true(netpol_mode_routers("abc def", 7, &(struct text){words, 6}, &err) < 0);
}

/* The metadata of a Pod or a template, inside `depth` fields of the number 2. */
static struct pb_bytes with_metadata(unsigned depth, const char *part, const char *owner,
				     bool deleted)
{
	static uint8_t bytes[200];
	struct pb_out o = PB_OUT(bytes);
	size_t open[3], entry;

	for (unsigned i = 0; i <= depth; i++)
		open[i] = pb_begin(&o, i < depth ? 2 : 1);
	entry = pb_begin(&o, 11);
	pb_put_text(&o, 1, part ? "loden-part" : "app");
	pb_put_text(&o, 2, part ? part : "flannel");
	pb_end(&o, entry);
	entry = pb_begin(&o, 13);
	pb_put_text(&o, 1, owner);
	pb_put_text(&o, 3, "ds");
	pb_end(&o, entry);
	if (deleted) {
		entry = pb_begin(&o, 9);
		pb_put_int(&o, 1, 1);
		pb_end(&o, entry);
	}
	for (unsigned i = depth + 1; i-- > 0;)
		pb_end(&o, open[i]);
	return (struct pb_bytes){bytes, o.n};
}

static void only_a_proof_shows_an_older_successor(void **state)
{
	struct pb_bytes cut;
	char name[20] = "";
	struct text t = TEXT(name);

	(void)state;
	assert_false(kube_netpol_is_being_deleted(with_metadata(0, "agent", "DaemonSet", false)));
	assert_true(kube_netpol_is_being_deleted(with_metadata(0, "agent", "DaemonSet", true)));
	kube_netpol_daemonset_of(with_metadata(0, NULL, "DaemonSet", true), &t);
	kube_netpol_daemonset_of(with_metadata(0, "agent", "Node", true), &t);
	assert_string_equal(name, "");
	kube_netpol_daemonset_of(with_metadata(0, "agent", "DaemonSet", true), &t);
	assert_string_equal(name, "ds");
	assert_false(kube_netpol_makes_others(with_metadata(2, "agent", "x", false)));
	assert_true(kube_netpol_makes_others(with_metadata(2, NULL, "x", false)));
	for (cut = with_metadata(2, NULL, "x", false); cut.n--;)
		assert_false(kube_netpol_makes_others(cut));
}

static void start_from_saved(unsigned kinds)
{
	node_fini(&n);
	memset(&n, 0, sizeof(n));
	node_set_modes(&n, NETPOL_ON, NETPOL_ON);
	if (kinds & NETPOL_BIT(NETPOL_OWN_POD)) {
		node_put_policy(&n, "shop", "db", "{podSelector: {}}");
		node_put_cluster_policy(&n, "all",
					"{tier: Admin, priority: 1, subject: {namespaces: {}}}");
		db = node_put_pod(&n, &(struct node_pod){"shop", "db", "app=db", NULL, "10.0.1.2"});
	}
	node_tell(&n, (struct netpol_news){NETPOL_NEWS_SAVED, .kinds = kinds});
	node_settle(&n);
	assert_false(n.np.has_news);
}

static void after_a_reboot_pods_wait_until_the_api_server_was_tried(void **state _unused_)
{
	start_from_saved(
		NETPOL_BIT(NETPOL_POLICY)); /* release 0.7.0 saved no Pods without policies */
	netpol_source_is_away(&n.np);
	assert_string_equal(admits(0), "the agent waits for the list of Pods");

	start_from_saved(~NETPOL_BIT(NETPOL_POD));
	assert_false(passes("10.0.2.2", "10.0.1.2", 80));
	assert_string_equal(admits(db), "the agent waits for the list of NetworkPolicies");
	netpol_source_is_away(&n.np);
	assert_string_equal(admits(db), "");
}

static void only_a_change_outdates_the_saved_state(void **state _unused_)
{
	const unsigned kinds = ~NETPOL_BIT(NETPOL_POD);

	start_from_saved(kinds);
	node_tell(&n, (struct netpol_news){NETPOL_NEWS_BEGIN, NETPOL_POLICY});
	node_put_policy(&n, "shop", "db", "{podSelector: {}}");
	node_list(&n, NETPOL_BIT(NETPOL_CLUSTER_POLICY));
	assert_false(n.np.has_news);
	node_put_policy(&n, "shop", "db", WEB_TO_DB);
	assert_true(n.np.has_news);

	start_from_saved(kinds);
	node_tell(&n, (struct netpol_news){NETPOL_NEWS_BEGIN, NETPOL_CLUSTER_POLICY});
	node_list(&n, NETPOL_BIT(NETPOL_CLUSTER_POLICY));
	assert_true(n.np.has_news);

	start_from_saved(kinds);
	node_delete(&n, node_cluster_policy_id("all"), NETPOL_CLUSTER_POLICY);
	assert_true(n.np.has_news);

	start_from_saved(kinds);
	node_list(&n, NETPOL_BIT(NETPOL_POLICY));
	assert_true(n.np.has_news);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		CASE(files_are_read_or_refused_with_the_cause),
		CASE(a_file_may_be_utf16),
		CASE(large_files_are_streamed),
		CASE(a_chunk_may_end_inside_a_utf16_pair),
		CASE(a_broken_spec_closes_its_namespace),
		CASE(some_pods_are_none),
		CASE(a_saved_state_that_is_cut_gives_nothing),
		CASE(after_a_reboot_pods_wait_until_the_api_server_was_tried),
		CASE(only_a_change_outdates_the_saved_state),
		CASE(the_mode_is_read_as_people_type_it),
		CASE(only_a_proof_shows_an_older_successor),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
