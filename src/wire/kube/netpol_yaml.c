/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/kube/netpol_yaml.h"

#include <string.h>

#include "wire/kube/fields.h"
#include "wire/kube/netpol.h"
#include "wire/kube/netpol_cluster.h"

#define SPEC_BYTES (3u << 19) /* 1.5 MiB, the largest object that etcd accepts */
#define MERGES_MAX 100	      /* the most mappings that "<<" may merge into one selector */

enum shape {
	SHAPE_TEXT,
	SHAPE_NUMBER,
	SHAPE_PORT, /* a number or a name */
	SHAPE_LABELS,
	SHAPE_MESSAGE,
};

/* Describes one YAML key of a policy. A table of these structs ends with a row whose `name` is
 * NULL. */
struct key {
	const char *name;
	uint32_t number;
	enum shape shape;
	bool repeated;
	const struct key *message;
	const char *choices; /* the valid values of a string, one on each line; NULL = any */
};

static const struct key expression[] = {
	{"key", LABEL_SELECTOR_REQUIREMENT_KEY},
	{"operator", LABEL_SELECTOR_REQUIREMENT_OPERATOR},
	{"values", LABEL_SELECTOR_REQUIREMENT_VALUES, .repeated = true},
	{0},
};
static const struct key selector[] = {
	{"matchLabels", LABEL_SELECTOR_MATCH_LABELS, SHAPE_LABELS},
	{"matchExpressions", LABEL_SELECTOR_MATCH_EXPRESSIONS, SHAPE_MESSAGE, true, expression},
	{0},
};
static const struct key block[] = {
	{"cidr", IP_BLOCK_CIDR},
	{"except", IP_BLOCK_EXCEPT, .repeated = true},
	{0},
};
static const struct key peer[] = {
	{"podSelector", NETWORK_POLICY_PEER_POD_SELECTOR, SHAPE_MESSAGE, false, selector},
	{"namespaceSelector", NETWORK_POLICY_PEER_NAMESPACE_SELECTOR, SHAPE_MESSAGE, false,
	 selector},
	{"ipBlock", NETWORK_POLICY_PEER_IP_BLOCK, SHAPE_MESSAGE, false, block},
	{0},
};
static const struct key port[] = {
	{"protocol", NETWORK_POLICY_PORT_PROTOCOL},
	{"port", NETWORK_POLICY_PORT_PORT, SHAPE_PORT},
	{"endPort", NETWORK_POLICY_PORT_END_PORT, SHAPE_NUMBER},
	{0},
};
static const struct key ingress[] = {
	{"ports", NETWORK_POLICY_INGRESS_RULE_PORTS, SHAPE_MESSAGE, true, port},
	{"from", NETWORK_POLICY_INGRESS_RULE_FROM, SHAPE_MESSAGE, true, peer},
	{0},
};
static const struct key egress[] = {
	{"ports", NETWORK_POLICY_EGRESS_RULE_PORTS, SHAPE_MESSAGE, true, port},
	{"to", NETWORK_POLICY_EGRESS_RULE_TO, SHAPE_MESSAGE, true, peer},
	{0},
};
static const struct key object[] = {{"apiVersion"}, {"kind"},	{"metadata"},
				    {"spec"},	    {"status"}, {0}};
static const struct key spec[] = {
	{"podSelector", NETWORK_POLICY_SPEC_POD_SELECTOR, SHAPE_MESSAGE, false, selector},
	{"ingress", NETWORK_POLICY_SPEC_INGRESS, SHAPE_MESSAGE, true, ingress},
	{"egress", NETWORK_POLICY_SPEC_EGRESS, SHAPE_MESSAGE, true, egress},
	{"policyTypes", NETWORK_POLICY_SPEC_POLICY_TYPES, .repeated = true},
	{0},
};

/* The keys of a ClusterNetworkPolicy. Its decoder reads JSON, so these tables only serve to report
 * the line and column of a mistake. */
static const struct key pods[] = {{"namespaceSelector", 0, SHAPE_MESSAGE, false, selector},
				  {"podSelector", 0, SHAPE_MESSAGE, false, selector},
				  {0}};
static const struct key subject[] = {{"namespaces", 0, SHAPE_MESSAGE, false, selector},
				     {"pods", 0, SHAPE_MESSAGE, false, pods},
				     {0}};
static const struct key target[] = {
	{"namespaces", 0, SHAPE_MESSAGE, false, selector},
	{"pods", 0, SHAPE_MESSAGE, false, pods},
	{"nodes", 0, SHAPE_MESSAGE, false, selector},
	{"networks", .repeated = true},
	{"domainNames", .repeated = true},
	{0},
};
static const struct key range[] = {{"start", 0, SHAPE_NUMBER}, {"end", 0, SHAPE_NUMBER}, {0}};
static const struct key numbers[] = {
	{"number", 0, SHAPE_NUMBER}, {"range", 0, SHAPE_MESSAGE, false, range}, {0}};
static const struct key transport[] = {{"destinationPort", 0, SHAPE_MESSAGE, false, numbers}, {0}};
static const struct key protocol[] = {
	{"tcp", 0, SHAPE_MESSAGE, false, transport},
	{"udp", 0, SHAPE_MESSAGE, false, transport},
	{"sctp", 0, SHAPE_MESSAGE, false, transport},
	{"destinationNamedPort"},
	{0},
};

#define ACTIONS "Accept\nDeny\nPass"

static const struct key cluster_ingress[] = {
	{"name"},
	{"action", .choices = ACTIONS},
	{"from", 0, SHAPE_MESSAGE, true, subject},
	{"protocols", 0, SHAPE_MESSAGE, true, protocol},
	{0},
};
static const struct key cluster_egress[] = {
	{"name"},
	{"action", .choices = ACTIONS},
	{"to", 0, SHAPE_MESSAGE, true, target},
	{"protocols", 0, SHAPE_MESSAGE, true, protocol},
	{0},
};
static const struct key cluster_spec[] = {
	{"tier", .choices = "Admin\nBaseline"},
	{"priority", 0, SHAPE_NUMBER},
	{"subject", 0, SHAPE_MESSAGE, false, subject},
	{"ingress", 0, SHAPE_MESSAGE, true, cluster_ingress},
	{"egress", 0, SHAPE_MESSAGE, true, cluster_egress},
	{0},
};

struct reader {
	struct netpol_yaml *y;
	struct yaml_tree tree;
	struct pb_out out;
	/* The bytes that are left of LIMIT_NETPOL_YAML_BYTES. YAML aliases could otherwise expand
	 * the specs far beyond the file's size. */
	size_t left_bytes;
};

static bool goes_on(const struct reader *r)
{
	return !r->tree.failed && !r->out.cut;
}

static void put_message(struct reader *r, const struct key *keys, const yaml_node_t *map,
			const char *name);

/* Returns whether kubectl reads the value as a string. kubectl reads an unquoted true or 1.0 as a
 * boolean or number, which the API server then refuses. */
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
	pb_put_text(&r->out, MAP_ENTRY_KEY, name);
	pb_put_text(&r->out, MAP_ENTRY_VALUE,
		    value ? yaml_tree_text(&r->tree, value, l->key->name, false) : "");
	pb_end(&r->out, begin);
}

/* Writes the labels in `part`, which is the label mapping itself or a value that the mapping merges
 * in (<<). The output may have the same key twice. */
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

static void refuse_choice(struct reader *r, const struct key *key, const yaml_node_t *node)
{
	char *words = arena_printf(r->tree.a, "must be one of %s", key->choices);

	for (char *c = words; (c = strchr(c, '\n'));)
		*c = '|';
	yaml_tree_bad(&r->tree, node, key->name, words, false);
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
	} else if (key->choices && !text_has_line(key->choices, text, strlen(text))) {
		refuse_choice(r, key, node);
	} else if (key->shape == SHAPE_TEXT) {
		pb_put_text(&r->out, key->number, text);
	} else if (key->shape == SHAPE_PORT) {
		begin = pb_begin(&r->out, key->number);
		pb_put_int(&r->out, is_number ? INT_OR_STRING_INT_VAL : INT_OR_STRING_TYPE,
			   is_number ? number : INT_OR_STRING_IS_STRING);
		pb_put_text(&r->out, INT_OR_STRING_STR_VAL, is_number ? "" : text);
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

/* Decodes the field at offset `at` as a policy of its own, so that a flaw can be reported with the
 * field's position in the file. */
static void check_field(struct reader *r, const struct key *key, const yaml_node_t *node, size_t at,
			bool in_rule)
{
	_cleanup_(arena_fini) struct arena a = {0};
	struct pb_bytes field = {r->out.buf + at, r->out.n - at};
	struct pb_out rule = {arena_calloc(&a, 1, field.n + 16), field.n + 16};
	const char *flaw;

	pb_put_bytes(&rule, NETWORK_POLICY_SPEC_INGRESS, field);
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

/* Encodes a YAML mapping as a protobuf message. A null list item counts as {}, as it does for the
 * API server. */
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

static bool is_whole_real(const json_t *value)
{
	const double number = json_real_value(value);

	return json_is_real(value) && number >= 0 && number <= INT32_MAX &&
	       number == (int32_t)number;
}

/* Removes null members, and turns 10.0 into 10, as kubectl and the API server do. */
static void normalize(json_t *json)
{
	const char *key;
	json_t *value;
	void *next;

	for (size_t i = 0; i < json_array_size(json); i++)
		normalize(json_array_get(json, i));
	json_object_foreach_safe(json, next, key, value)
	{
		if (json_is_null(value))
			json_object_del(json, key);
		else if (is_whole_real(value))
			json_object_set_new(json, key,
					    json_integer((json_int_t)json_real_value(value)));
		else
			normalize(value);
	}
}

static struct pb_bytes cluster_spec_text(struct reader *r, const yaml_node_t *map, struct arena *a)
{
	struct pb_bytes text;
	json_t *json;

	r->out = (struct pb_out){r->out.buf, SPEC_BYTES};
	if (map)
		put_message(r, cluster_spec, map, "spec");
	json = map && goes_on(r) ? yaml_tree_json(&r->tree, map, "spec") : NULL;
	normalize(json);
	text = kube_netpol_cluster_text(json, a);
	json_decref(json);
	if (r->out.cut || text.n > MIN(r->left_bytes, SPEC_BYTES))
		yaml_tree_bad(&r->tree, map, "spec", "is too large", false);
	return text;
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
	struct pb_bytes text;
	const char *mistake;

	check_keys(r, object, root, "ClusterNetworkPolicy");
	if (!is_name(item.name))
		yaml_tree_bad(&r->tree, meta ?: root, "metadata", "needs a valid name", false);
	text = cluster_spec_text(r, map, a);
	if (r->tree.failed)
		return;
	r->left_bytes -= text.n;
	item.id = netpol_yaml_id(&item);
	item.policy = kube_netpol_cluster_read(text, a, &mistake);
	if (mistake)
		yaml_tree_bad(&r->tree, map ?: root, "spec", mistake, true);
	else
		add_policy(r->y, &item);
}

/* Reads a ClusterNetworkPolicy. Checks kind and apiVersion first, because Antrea also has a kind
 * ClusterNetworkPolicy. */
static void read_cluster_object(struct reader *r, const yaml_node_t *root, const char *kind)
{
	const char *version = yaml_tree_get_text(&r->tree, root, "apiVersion", false);

	if (strcmp(kind, "ClusterNetworkPolicy") != 0)
		yaml_tree_bad(&r->tree, yaml_tree_get(&r->tree, root, "kind"), "kind",
			      "must be ClusterNetworkPolicy", false);
	else if (strcmp(version, KUBE_NETPOL_CLUSTER_GROUP "/v1beta1") != 0 &&
		 strcmp(version, KUBE_NETPOL_CLUSTER_GROUP "/v1alpha2") != 0)
		yaml_tree_bad(&r->tree, yaml_tree_get(&r->tree, root, "apiVersion") ?: root,
			      "apiVersion", "must be " KUBE_NETPOL_CLUSTER_GROUP "/v1beta1", false);
	else
		read_cluster_policy(r, root);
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
		if (strcmp(kind, kube_netpol_cluster_old_kinds[i].kind) == 0)
			return true;
	}
	return false;
}

/* Reads one object. Checks its apiVersion, because Calico also has a kind NetworkPolicy. Items of a
 * typed list, such as NetworkPolicyList, need not name their kind. */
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
	else if (strcmp(list, "ClusterNetworkPolicyList") == 0)
		read_cluster_policy(r, root);
	else if (strcasecmp(kind, "ClusterNetworkPolicy") == 0)
		read_cluster_object(r, root, kind);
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

	return kube_manifest_read(&(struct kube_manifest){
		.tree = &r.tree,
		.read = read,
		.file = file,
		.kind = "NetworkPolicy",
		.object = read_object,
		.arg = &r,
	});
}
