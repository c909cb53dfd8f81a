/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/kube/netpol_yaml.h"

#include <string.h>

#include "wire/kube/netpol.h"
#include "wire/kube/netpol_cluster.h"

#define SPEC_BYTES (3u << 19) /* etcd takes no larger object */
#define MERGES_MAX 100	      /* mappings that "<<" brings into one selector */

enum shape {
	SHAPE_TEXT,
	SHAPE_NUMBER,
	SHAPE_PORT, /* a number or a name */
	SHAPE_LABELS,
	SHAPE_MESSAGE,
};

/* A table ends with a row without a key. */
struct key {
	const char *name;
	uint32_t number;
	enum shape shape;
	bool repeated;
	const struct key *message;
};

static const struct key expression[] = {
	{"key", 1}, {"operator", 2}, {"values", 3, .repeated = true}, {0}};
static const struct key selector[] = {{"matchLabels", 1, SHAPE_LABELS},
				      {"matchExpressions", 2, SHAPE_MESSAGE, true, expression},
				      {0}};
static const struct key block[] = {{"cidr", 1}, {"except", 2, .repeated = true}, {0}};
static const struct key peer[] = {
	{"podSelector", 1, SHAPE_MESSAGE, false, selector},
	{"namespaceSelector", 2, SHAPE_MESSAGE, false, selector},
	{"ipBlock", 3, SHAPE_MESSAGE, false, block},
	{0},
};
static const struct key port[] = {
	{"protocol", 1}, {"port", 2, SHAPE_PORT}, {"endPort", 3, SHAPE_NUMBER}, {0}};
static const struct key ingress[] = {
	{"ports", 1, SHAPE_MESSAGE, true, port}, {"from", 2, SHAPE_MESSAGE, true, peer}, {0}};
static const struct key egress[] = {
	{"ports", 1, SHAPE_MESSAGE, true, port}, {"to", 2, SHAPE_MESSAGE, true, peer}, {0}};
static const struct key object[] = {{"apiVersion"}, {"kind"},	{"metadata"},
				    {"spec"},	    {"status"}, {0}};
static const struct key spec[] = {
	{"podSelector", 1, SHAPE_MESSAGE, false, selector},
	{"ingress", 2, SHAPE_MESSAGE, true, ingress},
	{"egress", 3, SHAPE_MESSAGE, true, egress},
	{"policyTypes", 4, .repeated = true},
	{0},
};

/* Of a ClusterNetworkPolicy. Its decoder refuses unknown keys further down. */
static const struct key cluster_spec[] = {{"tier"},    {"priority"}, {"subject"},
					  {"ingress"}, {"egress"},   {0}};
static const struct key cluster_rules[NETPOL_DIRECTION__COUNT][5] = {
	{{"name"}, {"action"}, {"from"}, {"protocols"}},
	{{"name"}, {"action"}, {"to"}, {"protocols"}},
};

struct reader {
	struct netpol_yaml *y;
	struct yaml_tree tree;
	struct pb_out out;
	size_t left_bytes; /* of all specs: aliases could make them far larger than the file */
};

static bool goes_on(const struct reader *r)
{
	return !r->tree.failed && !r->out.cut;
}

static void put_message(struct reader *r, const struct key *keys, const yaml_node_t *map,
			const char *name);

/* Without quotes, kubectl takes true and 1.0 for no text, and the API server refuses them. */
static bool is_text(struct reader *r, const yaml_node_t *node, const char *name)
{
	json_t *value =
		node->type == YAML_SCALAR_NODE ? yaml_tree_json(&r->tree, node, name) : NULL;
	const bool is = !json_is_boolean(value) && !json_is_number(value);

	json_decref(value);
	return is;
}

struct labels {
	const struct key *key;
	const yaml_node_t *map;
	unsigned n_merges;
};

static void put_label(struct reader *r, const struct labels *l, const yaml_node_t *key)
{
	const char *name = yaml_tree_text(&r->tree, key, l->key->name, false);
	const yaml_node_t *value = yaml_tree_get(&r->tree, l->map, name);
	const size_t begin = pb_begin(&r->out, l->key->number);

	if (value && !is_text(r, value, name))
		yaml_tree_bad(&r->tree, value, l->key->name, "this value needs quotes", false);
	pb_put_text(&r->out, 1, name);
	pb_put_text(&r->out, 2, value ? yaml_tree_text(&r->tree, value, l->key->name, false) : "");
	pb_end(&r->out, begin);
}

/* `part` has some of the keys: it is the mapping, or what that merges in. A key may come twice. */
static void put_labels(struct reader *r, struct labels *l, const yaml_node_t *part)
{
	if (!part)
		return;
	if (l->n_merges++ > MERGES_MAX || part->type == YAML_SCALAR_NODE)
		yaml_tree_bad(&r->tree, part, "<<", "must name a few mappings", false);
	for (size_t i = 0; goes_on(r) && part->type == YAML_SEQUENCE_NODE && i < yaml_tree_n(part);
	     i++)
		put_labels(r, l, yaml_tree_at(&r->tree, part, i));
	for (size_t i = 0; goes_on(r) && i < yaml_tree_n_keys(part); i++) {
		const yaml_node_t *key = yaml_tree_key(&r->tree, part, i);

		if (yaml_tree_is(key, "<<"))
			put_labels(r, l, yaml_tree_get(&r->tree, part, "<<"));
		else
			put_label(r, l, key);
	}
}

static void put_scalar(struct reader *r, const struct key *key, const yaml_node_t *node)
{
	const char *text = yaml_tree_text(&r->tree, node, key->name, false), *rest = text;
	uint32_t number = 0;
	const bool is_number =
		text_take_number(&rest, INT32_MAX, &number) && (!*rest || strcmp(rest, ".0") == 0);
	size_t begin;

	if (key->shape == SHAPE_TEXT && !is_text(r, node, key->name)) {
		yaml_tree_bad(&r->tree, node, key->name, "this value needs quotes", false);
	} else if (key->shape != SHAPE_TEXT && is_number &&
		   node->data.scalar.style != YAML_PLAIN_SCALAR_STYLE) {
		yaml_tree_bad(&r->tree, node, key->name, "a number must not have quotes", false);
	} else if (key->shape == SHAPE_TEXT) {
		pb_put_text(&r->out, key->number, text);
	} else if (key->shape == SHAPE_PORT) {
		begin = pb_begin(&r->out, key->number);
		pb_put_int(&r->out, is_number ? 2 : 1, is_number ? number : 1);
		pb_put_text(&r->out, 3, is_number ? "" : text);
		pb_end(&r->out, begin);
	} else if (is_number) {
		pb_put_int(&r->out, key->number, number);
	} else {
		yaml_tree_bad(&r->tree, node, key->name, "must be a number", false);
	}
}

static bool is_rule(const struct key *keys)
{
	return keys == ingress || keys == egress;
}

/* Reads the field that begins at `at` as if a policy had nothing else. So its flaw has a place. */
static void check_field(struct reader *r, const struct key *key, const yaml_node_t *node, size_t at,
			bool in_rule)
{
	_cleanup_(arena_fini) struct arena a = {0};
	struct pb_bytes field = {r->out.buf + at, r->out.n - at};
	struct pb_out rule = {arena_calloc(&a, 1, field.n + 16), field.n + 16};
	const char *flaw;

	pb_put_bytes(&rule, 2, field);
	flaw = kube_netpol_spec(in_rule ? (struct pb_bytes){rule.buf, rule.n} : field, &a)->flaw;
	if (flaw)
		yaml_tree_bad(&r->tree, node, key->name, flaw, true);
}

static void put_value(struct reader *r, const struct key *keys, const struct key *key,
		      const yaml_node_t *node)
{
	const size_t at = r->out.n;

	if (key->shape == SHAPE_MESSAGE) {
		const size_t begin = pb_begin(&r->out, key->number);

		put_message(r, key->message, node, key->name);
		pb_end(&r->out, begin);
	} else {
		put_scalar(r, key, node);
	}
	if (goes_on(r) && (is_rule(keys) || (keys == spec && !is_rule(key->message))))
		check_field(r, key, node, at, is_rule(keys));
}

static void check_keys(struct reader *r, const struct key *keys, const yaml_node_t *map,
		       const char *name)
{
	for (size_t i = 0; goes_on(r) && i < yaml_tree_n_keys(map); i++) {
		const yaml_node_t *given = yaml_tree_key(&r->tree, map, i);
		const struct key *key = keys;
		char words[200] = "has no such key, only";

		for (; key->name && !yaml_tree_is(given, key->name); key++)
			text_add(&(struct text[]){TEXT_MORE(words)}[0], "%s %s",
				 key == keys ? "" : ",", key->name);
		if (!key->name && !yaml_tree_is(given, "<<"))
			yaml_tree_bad(&r->tree, given, name, words, false);
	}
}

/* An item of a list that is null counts as {}, as it does for the API server. */
static void put_message(struct reader *r, const struct key *keys, const yaml_node_t *map,
			const char *name)
{
	if (map->type != YAML_MAPPING_NODE && !yaml_tree_is_null(map))
		yaml_tree_bad(&r->tree, map, name, "must be a mapping", false);
	check_keys(r, keys, map, name);
	for (const struct key *key = keys; goes_on(r) && key->name; key++) {
		const yaml_node_t *node = yaml_tree_get(&r->tree, map, key->name);

		if (key->shape == SHAPE_LABELS) {
			node = yaml_tree_get_map(&r->tree, map, key->name);
			put_labels(r, &(struct labels){key, node}, node);
		} else if (key->repeated) {
			node = yaml_tree_get_list(&r->tree, map, key->name);
			for (size_t i = 0; goes_on(r) && i < yaml_tree_n(node); i++)
				put_value(r, keys, key, yaml_tree_at(&r->tree, node, i));
		} else if (node) {
			put_value(r, keys, key, node);
		}
	}
}

static bool is_name(const char *text)
{
	return text[0] &&
	       kube_netpol_is_word((struct pb_bytes){(const uint8_t *)text, strlen(text)});
}

uint64_t netpol_yaml_id(const struct netpol_item *policy)
{
	char uid[2 * NETPOL_NAME_SIZE];

	text_add(&TEXT(uid), "file %s", policy->name);
	return netpol_id(policy->profile->namespace, uid);
}

static void add_policy(struct netpol_yaml *y, const struct netpol_item *item)
{
	if (y->put) {
		y->put(y->arg, item);
	} else {
		y->v = arena_room(y->a, y->v, y->n, &y->room, sizeof(*y->v));
		y->v[y->n] = *item;
	}
	y->n++;
}

static void read_policy(struct reader *r, const yaml_node_t *root)
{
	struct netpol_yaml *y = r->y;
	const yaml_node_t *meta = yaml_tree_get_map(&r->tree, root, "metadata");
	const yaml_node_t *map = yaml_tree_get_map(&r->tree, root, "spec");
	const char *name = yaml_tree_get_text(&r->tree, meta, "name", false);
	const char *namespace = yaml_tree_get_text(&r->tree, meta, "namespace", false);
	struct arena *a = y->put ? r->tree.a : y->a;
	struct netpol_profile *profile = arena_new(a, struct netpol_profile);
	struct netpol_item item = {.name = arena_strdup(a, name), .profile = profile};

	*profile = (struct netpol_profile){namespace[0] ? arena_strdup(a, namespace) : y->namespace,
					   "", ""};
	check_keys(r, object, root, "NetworkPolicy");
	if (!is_name(name) || !is_name(profile->namespace))
		yaml_tree_bad(&r->tree, meta ? meta : root, "metadata",
			      "needs a valid name and namespace", false);
	r->out = (struct pb_out){r->out.buf, MIN(r->left_bytes, SPEC_BYTES)};
	if (map)
		put_message(r, spec, map, "spec");
	if (r->out.cut)
		yaml_tree_bad(&r->tree, map, "spec", "is too large", false);
	if (r->tree.failed)
		return;
	r->left_bytes -= r->out.n;
	item.id = netpol_yaml_id(&item);
	item.policy = kube_netpol_spec(
		(struct pb_bytes){memcpy(arena_calloc(a, 1, r->out.n), r->out.buf, r->out.n),
				  r->out.n},
		a);
	add_policy(y, &item);
	y->n_defaulted += !namespace[0];
}

static void check_cluster_keys(struct reader *r, const yaml_node_t *root, const yaml_node_t *map)
{
	const char *version = yaml_tree_get_text(&r->tree, root, "apiVersion", false);

	if (strcmp(version, KUBE_NETPOL_CLUSTER_GROUP "/v1beta1") != 0 &&
	    strcmp(version, KUBE_NETPOL_CLUSTER_GROUP "/v1alpha2") != 0)
		yaml_tree_bad(&r->tree, yaml_tree_get(&r->tree, root, "apiVersion") ?: root,
			      "apiVersion", "must be " KUBE_NETPOL_CLUSTER_GROUP "/v1beta1", false);
	check_keys(r, object, root, "ClusterNetworkPolicy");
	check_keys(r, cluster_spec, map, "spec");
	for (size_t d = 0; d < NETPOL_DIRECTION__COUNT; d++) {
		const char *side = netpol_direction_names[d];
		const yaml_node_t *rules = yaml_tree_get_list(&r->tree, map, side);

		for (size_t i = 0; i < yaml_tree_n(rules); i++)
			check_keys(r, cluster_rules[d], yaml_tree_at(&r->tree, rules, i), side);
	}
}

static void read_cluster_policy(struct reader *r, const yaml_node_t *root)
{
	static const struct netpol_profile profile = {NETPOL_CLUSTER, "", ""};
	const yaml_node_t *meta = yaml_tree_get_map(&r->tree, root, "metadata");
	const yaml_node_t *map = yaml_tree_get_map(&r->tree, root, "spec");
	struct arena *a = r->y->put ? r->tree.a : r->y->a;
	struct netpol_item item = {
		.name = arena_strdup(a, yaml_tree_get_text(&r->tree, meta, "name", false)),
		.profile = &profile,
		.kind = NETPOL_CLUSTER_POLICY,
	};
	json_t *json = map ? yaml_tree_json(&r->tree, map, "spec") : NULL;
	const struct pb_bytes text = kube_netpol_cluster_text(json, a);

	json_decref(json);
	r->out.cut = false;
	check_cluster_keys(r, root, map);
	if (!is_name(item.name))
		yaml_tree_bad(&r->tree, meta ?: root, "metadata", "needs a valid name", false);
	if (text.n > MIN(r->left_bytes, SPEC_BYTES))
		yaml_tree_bad(&r->tree, map, "spec", "is too large", false);
	if (r->tree.failed)
		return;
	r->left_bytes -= text.n;
	item.id = netpol_yaml_id(&item);
	item.policy = kube_netpol_cluster_spec(text, a);
	if (item.policy->flaw)
		yaml_tree_bad(&r->tree, map ?: root, "spec", item.policy->flaw, true);
	else
		add_policy(r->y, &item);
}

static void read_namespace(struct reader *r, const yaml_node_t *root)
{
	const yaml_node_t *meta = yaml_tree_get_map(&r->tree, root, "metadata");
	const char *name = yaml_tree_get_text(&r->tree, meta, "name", false);
	const struct netpol_profile profile = {name, "", ""};

	r->y->put(r->y->arg, &(struct netpol_item){netpol_id(name, ""), name, &profile,
						   .kind = NETPOL_NAMESPACE});
}

static bool is_admin_kind(const char *kind)
{
	for (size_t i = 0; i < KUBE_NETPOL_ADMIN_KINDS; i++) {
		if (strcmp(kind, kube_netpol_admin_kinds[i].kind) == 0)
			return true;
	}
	return false;
}

/* Calico has a kind of the same name. Items of a list of one kind need not name it. */
static void read_object(void *arg, const yaml_node_t *root, const char *list)
{
	struct reader *r = arg;
	const bool is_policy = strcmp(list, "NetworkPolicyList") == 0;
	const char *version = yaml_tree_get_text(&r->tree, root, "apiVersion", false),
		   *kind = yaml_tree_get_text(&r->tree, root, "kind", false);

	if (root->type != YAML_MAPPING_NODE)
		yaml_tree_bad(&r->tree, root, "", "is no object of Kubernetes", false);
	else if (r->y->put && strcmp(kind, "Namespace") == 0)
		read_namespace(r, root);
	else if (strcmp(kind, "ClusterNetworkPolicy") == 0)
		read_cluster_policy(r, root);
	else if (is_admin_kind(kind))
		yaml_tree_bad(&r->tree, yaml_tree_get(&r->tree, root, "kind"), "kind",
			      "is not enforced by Loden. Convert it to a ClusterNetworkPolicy",
			      false);
	else if (!is_policy && strcasecmp(kind, "NetworkPolicy") != 0)
		r->y->n_others++;
	else if (!is_policy && strcmp(kind, "NetworkPolicy") != 0)
		yaml_tree_bad(&r->tree, yaml_tree_get(&r->tree, root, "kind"), "kind",
			      "must be NetworkPolicy", false);
	else if (is_policy || strcmp(version, "networking.k8s.io/v1") == 0)
		read_policy(r, root);
	else
		yaml_tree_bad(&r->tree, yaml_tree_get(&r->tree, root, "apiVersion") ?: root,
			      "apiVersion", "must be networking.k8s.io/v1", false);
}

int netpol_yaml_stream(struct netpol_yaml *y, kube_manifest_read_fn *read, void *file,
		       struct err *err)
{
	_cleanup_(arena_fini) struct arena texts = {0}, buffer = {0};
	struct reader r = {y,
			   {y->path, &texts, err},
			   .out.buf = arena_calloc(&buffer, 1, SPEC_BYTES),
			   .left_bytes = LIMIT_NETPOL_YAML_BYTES};

	return kube_manifest_read(
		&(struct kube_manifest){&r.tree, read, file, "NetworkPolicy", read_object, &r});
}

static size_t read_text(void *file, void *buf, size_t size_bytes)
{
	struct pb_bytes *rest = file;
	const size_t n = MIN(size_bytes, rest->n);

	memcpy(buf, rest->p, n);
	*rest = (struct pb_bytes){rest->p + n, rest->n - n};
	return n;
}

int netpol_yaml_read(struct netpol_yaml *y, const char *text, size_t n, struct err *err)
{
	return netpol_yaml_stream(y, read_text, &(struct pb_bytes){(const uint8_t *)text, n}, err);
}
