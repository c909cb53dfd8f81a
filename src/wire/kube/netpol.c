/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/kube/netpol.h"

#include <errno.h>
#include <netinet/in.h>
#include <stdlib.h>
#include <string.h>

#include "model/kube.h"
#include "wire/kube/fields.h"
#include "wire/kube/netpol_cluster.h"

/* The annotation of a mirror pod that holds the UID which kubelet uses for the static pod. */
#define MIRROR	     "kubernetes.io/config.mirror"
#define LIMIT_WORD   317 /* bytes; the longest valid word is a label key */
#define SHOWN(bytes) (int)(bytes).n, (bytes).n ? (const char *)(bytes).p : ""

const struct kube_netpol_resource kube_netpol_resources[NETPOL_KIND__COUNT] = {
	[NETPOL_POLICY] = {"NetworkPolicy", "NetworkPolicies",
			   "/apis/networking.k8s.io/v1/networkpolicies"},
	[NETPOL_NAMESPACE] = {"Namespace", "Namespaces", "/api/v1/namespaces"},
	[NETPOL_OWN_POD] = {"Pod", "Pods", "/api/v1/pods"},
	[NETPOL_POD] = {"Pod", "Pods", "/api/v1/pods"},
	[NETPOL_CLUSTER_POLICY] = {"ClusterNetworkPolicy", "ClusterNetworkPolicies",
				   KUBE_NETPOL_CLUSTER_PATH("v1beta1")},
	[NETPOL_NODE] = {"Node", "Nodes", "/api/v1/nodes"},
};

/* ---- fields ---- */

struct reader {
	struct arena *a;
	bool broken;
	const char *flaw;
	size_t n_entries;
	enum netpol_limit over;
};

static bool next_field(struct reader *r, struct pb_bytes *rest, uint32_t number, enum pb_type type,
		       struct pb_field *ret)
{
	int more = 0;

	while (rest->n && (more = pb_next(rest, ret)) > 0) {
		if (ret->number != number)
			continue;
		r->broken |= ret->type != type;
		return ret->type == type;
	}
	r->broken |= more < 0;
	return false;
}

/* Takes the next value of a repeated field off the message. */
static bool next(struct reader *r, struct pb_bytes *rest, uint32_t number, struct pb_bytes *ret)
{
	struct pb_field f;

	if (!next_field(r, rest, number, PB_BYTES, &f))
		return false;
	*ret = f.bytes;
	return true;
}

/* Returns a field's bytes. `p` is NULL if the field is absent, but not if the field is empty. */
static struct pb_bytes field(struct reader *r, struct pb_bytes message, uint32_t number)
{
	struct pb_bytes value = {0};

	next(r, &message, number, &value);
	return value;
}

static uint64_t number_of(struct reader *r, struct pb_bytes message, uint32_t number)
{
	struct pb_field f;

	return next_field(r, &message, number, PB_VARINT, &f) ? f.value : 0;
}

static size_t count(struct reader *r, struct pb_bytes message, uint32_t number)
{
	struct pb_bytes value;
	size_t n = 0;

	while (next(r, &message, number, &value))
		n++;
	return n;
}

static bool is(struct pb_bytes bytes, const char *text)
{
	return bytes.n == strlen(text) && (!bytes.n || memcmp(bytes.p, text, bytes.n) == 0);
}

bool kube_netpol_is_word(struct pb_bytes text)
{
	for (size_t i = 0; i < text.n; i++) {
		const uint8_t c = text.p[i], letter = c | 0x20;

		if (!(letter >= 'a' && letter <= 'z') && !(c >= '-' && c <= '9') && c != '_')
			return false;
	}
	return text.n <= LIMIT_WORD;
}

static bool is_key(struct pb_bytes text)
{
	return text.n && kube_netpol_is_word(text);
}

static struct text new_text(struct reader *r, size_t bytes)
{
	return (struct text){.buf = arena_calloc(r->a, 1, bytes + 1), .size_bytes = bytes + 1};
}

/* Copies the bytes into a string. Printing them with "%.*s" would take ten times as long. */
static const char *as_text(struct reader *r, struct pb_bytes bytes)
{
	char *text = arena_calloc(r->a, 1, bytes.n + 1);

	return bytes.n ? memcpy(text, bytes.p, bytes.n) : text;
}

static void flaw(struct reader *r, const char *what, struct pb_bytes value)
{
	char shown[200] = "";

	text_add_escaped(&TEXT(shown), value.n ? (const char *)value.p : "", MIN(value.n, 48u));
	if (!r->flaw)
		r->flaw = arena_printf(r->a, value.p ? "%s: \"%s\"" : "%s", what, shown);
}

/* Returns the IP protocol number for "TCP", "UDP" or "SCTP". An empty name means TCP. Returns 0 for
 * any other name. */
static uint8_t protocol_of(struct pb_bytes name)
{
	return !name.n || is(name, "TCP") ? IPPROTO_TCP
	       : is(name, "UDP")	  ? IPPROTO_UDP
	       : is(name, "SCTP")	  ? IPPROTO_SCTP
					  : 0;
}

/* ---- selectors as text ---- */

bool kube_netpol_add_label(struct text *t, struct pb_bytes key, struct pb_bytes value)
{
	text_add(t, "%.*s In %.*s\n", SHOWN(key), SHOWN(value));
	return is_key(key) && kube_netpol_is_word(value);
}

bool kube_netpol_add_operator(struct text *t, struct pb_bytes key, struct pb_bytes op,
			      size_t n_values)
{
	text_add(t, "%.*s %.*s%c", SHOWN(key), SHOWN(op), n_values ? ' ' : '\n');
	if (!is_key(key))
		return false;
	return n_values ? is(op, "In") || is(op, "NotIn")
			: is(op, "Exists") || is(op, "DoesNotExist");
}

bool kube_netpol_add_value(struct text *t, struct pb_bytes value, bool is_last)
{
	text_add(t, "%.*s%c", SHOWN(value), is_last ? '\n' : ',');
	return kube_netpol_is_word(value);
}

/* ---- policies ---- */

/* Allocates room for a repeated field's values. If the policy exceeds LIMIT_NETPOL_ENTRIES, empties
 * *message instead. */
static void *new_entries(struct reader *r, struct pb_bytes *message, uint32_t number, size_t size)
{
	size_t n = count(r, *message, number);

	r->n_entries += n;
	if (r->n_entries > LIMIT_NETPOL_ENTRIES) {
		r->over = NETPOL_OVER_ENTRIES;
		n = message->n = 0;
	}
	return arena_calloc(r->a, n, size);
}

static bool add_requirement(struct reader *r, struct pb_bytes message, struct text *t)
{
	const struct pb_bytes key = field(r, message, LABEL_SELECTOR_REQUIREMENT_KEY);
	const struct pb_bytes op = field(r, message, LABEL_SELECTOR_REQUIREMENT_OPERATOR);
	size_t n_left = is_key(key) ? count(r, message, LABEL_SELECTOR_REQUIREMENT_VALUES) : 0;
	bool valid = kube_netpol_add_operator(t, key, op, n_left);
	struct pb_bytes value;

	while (valid && next(r, &message, LABEL_SELECTOR_REQUIREMENT_VALUES, &value))
		valid = kube_netpol_add_value(t, value, --n_left == 0);
	if (!valid)
		flaw(r, "a selector has an expression that is not valid, for the key", key);
	return valid;
}

static bool add_label(struct reader *r, struct pb_bytes entry, struct text *t)
{
	const struct pb_bytes key = field(r, entry, MAP_ENTRY_KEY);
	const bool valid = kube_netpol_add_label(t, key, field(r, entry, MAP_ENTRY_VALUE));

	if (!valid)
		flaw(r, "a selector has a label that is not valid", key);
	return valid;
}

static const char *read_selector(struct reader *r, struct pb_bytes message)
{
	struct pb_bytes rest = message, entry;
	bool valid = true;
	struct text t;

	if (message.n > LIMIT_NETPOL_LABEL_BYTES)
		r->over = NETPOL_OVER_SELECTOR;
	if (r->over || !message.n)
		return "";
	t = new_text(r, 2 * message.n);

	while (valid && next(r, &rest, LABEL_SELECTOR_MATCH_LABELS, &entry))
		valid = add_label(r, entry, &t);
	for (rest = message; valid && next(r, &rest, LABEL_SELECTOR_MATCH_EXPRESSIONS, &entry);)
		valid = add_requirement(r, entry, &t);
	return valid ? t.buf : NETPOL_SELECT_NONE;
}

/* Parses a CIDR. Old objects may have host bits, and IPv4 octets with leading zeros (decimal). */
static bool read_cidr(struct reader *r, struct pb_bytes text, struct cidr *ret)
{
	const bool v4 = text.n && !memchr(text.p, ':', text.n);
	char buf[CIDR_STRLEN] = "";
	size_t n = 0, i;

	for (i = 0; i < text.n && text.p[i] && n + 1 < sizeof(buf); i++) {
		const bool begins = !n || buf[n - 1] == '.';

		if (!v4 || !begins || text.p[i] != '0' || i + 1 == text.n || text.p[i + 1] < '0')
			buf[n++] = (char)text.p[i];
	}
	if (i < text.n || !cidr_parse(buf, ret)) {
		flaw(r, "an ipBlock has a network that is not valid", text);
		return false;
	}
	*ret = cidr_masked(ret);
	return true;
}

static int by_address(const void *a, const void *b)
{
	return cidr_cmp(a, b);
}

static struct netpol_peer read_block(struct reader *r, struct pb_bytes message)
{
	struct cidr *except = new_entries(r, &message, IP_BLOCK_EXCEPT, sizeof(*except));
	struct netpol_peer p = {.except = except};
	struct pb_bytes text;

	p.is_block = read_cidr(r, field(r, message, IP_BLOCK_CIDR), &p.block);
	while (p.is_block && next(r, &message, IP_BLOCK_EXCEPT, &text)) {
		p.is_block = read_cidr(r, text, &except[p.n_except]);
		p.n_except += ip_is_v4(&except[p.n_except].ip) == ip_is_v4(&p.block.ip);
	}
	qsort(except, p.n_except, sizeof(*except), by_address);
	return p.is_block ? p : (struct netpol_peer){0};
}

static struct netpol_peer read_peer(struct reader *r, struct pb_bytes message)
{
	const struct pb_bytes pods = field(r, message, NETWORK_POLICY_PEER_POD_SELECTOR);
	const struct pb_bytes namespaces =
		field(r, message, NETWORK_POLICY_PEER_NAMESPACE_SELECTOR);
	const struct pb_bytes block = field(r, message, NETWORK_POLICY_PEER_IP_BLOCK);

	if (block.p && !pods.p && !namespaces.p)
		return read_block(r, block);
	if (block.p || (!pods.p && !namespaces.p)) {
		flaw(r, "a peer must have either ipBlock, or podSelector and namespaceSelector",
		     (struct pb_bytes){0});
		return (struct netpol_peer){0};
	}
	return (struct netpol_peer){namespaces.p ? read_selector(r, namespaces) : NULL,
				    read_selector(r, pods)};
}

static struct netpol_port read_port(struct reader *r, struct pb_bytes message)
{
	const struct pb_bytes port = field(r, message, NETWORK_POLICY_PORT_PORT);
	const struct pb_bytes name = field(r, port, INT_OR_STRING_STR_VAL);
	const uint64_t first = number_of(r, port, INT_OR_STRING_INT_VAL);
	const uint64_t end = number_of(r, message, NETWORK_POLICY_PORT_END_PORT);
	const uint64_t last = end ? end : first;
	struct netpol_port p = {protocol_of(field(r, message, NETWORK_POLICY_PORT_PROTOCOL)), 0,
				UINT16_MAX};

	if (!p.protocol) {
		flaw(r, "the protocol is not TCP, UDP or SCTP",
		     field(r, message, NETWORK_POLICY_PORT_PROTOCOL));
	} else if (number_of(r, port, INT_OR_STRING_TYPE) == INT_OR_STRING_IS_STRING &&
		   is_key(name) && !end) {
		p.name = arena_printf(r->a, "%.*s/%u", SHOWN(name), p.protocol);
	} else if (first && first <= last && last <= UINT16_MAX) {
		p.first = (uint16_t)first;
		p.last = (uint16_t)last;
	} else if (port.p || end) {
		flaw(r, "a port is neither a name, nor from 1 to 65535 and below its endPort",
		     (struct pb_bytes){0});
		p.protocol = 0;
	}
	return p;
}

/* Reads an ingress or egress rule. Both kinds of rule have the same field numbers. */
static struct netpol_rule read_rule(struct reader *r, struct pb_bytes message)
{
	struct netpol_port *ports =
		new_entries(r, &message, NETWORK_POLICY_INGRESS_RULE_PORTS, sizeof(*ports));
	struct netpol_peer *peers =
		new_entries(r, &message, NETWORK_POLICY_INGRESS_RULE_FROM, sizeof(*peers));
	struct netpol_rule rule = {peers, ports};
	struct pb_bytes rest = message, part;

	while (next(r, &rest, NETWORK_POLICY_INGRESS_RULE_PORTS, &part))
		ports[rule.n_ports++] = read_port(r, part);
	while (next(r, &message, NETWORK_POLICY_INGRESS_RULE_FROM, &part))
		peers[rule.n_peers++] = read_peer(r, part);
	return rule;
}

const struct netpol_policy *kube_netpol_spec(struct pb_bytes spec, struct arena *a)
{
	struct netpol_policy *p = arena_new(a, struct netpol_policy);
	struct reader r = {.a = a};
	struct pb_bytes rest = spec, part;

	p->pods = read_selector(&r, field(&r, spec, NETWORK_POLICY_SPEC_POD_SELECTOR));
	/* Apply the defaults for policyTypes. The API server always sets that field, but a policy
	 * from a file may lack it. */
	p->of[NETPOL_IN].isolates = !count(&r, spec, NETWORK_POLICY_SPEC_POLICY_TYPES);
	p->of[NETPOL_OUT].isolates = !count(&r, spec, NETWORK_POLICY_SPEC_POLICY_TYPES) &&
				     count(&r, spec, NETWORK_POLICY_SPEC_EGRESS);
	while (next(&r, &rest, NETWORK_POLICY_SPEC_POLICY_TYPES, &part)) {
		if (is(part, "Ingress") || is(part, "Egress"))
			p->of[is(part, "Ingress") ? NETPOL_IN : NETPOL_OUT].isolates = true;
		else
			flaw(&r, "policyTypes has another word than Ingress or Egress", part);
	}
	for (uint32_t d = 0; d < NETPOL_DIRECTION__COUNT; d++) {
		/* The field number of egress is that of ingress plus 1. */
		const uint32_t number = NETWORK_POLICY_SPEC_INGRESS + d;
		struct pb_bytes side = spec;
		struct netpol_rule *rules = new_entries(&r, &side, number, sizeof(*rules));

		p->of[d].rules = rules;
		p->of[d].ignored = !p->of[d].isolates && count(&r, spec, number);
		while (p->of[d].isolates && next(&r, &side, number, &part))
			rules[p->of[d].n++] = read_rule(&r, part);
	}
	p->flaw = r.over ? NULL : r.flaw;
	p->over = r.over;
	if (r.over)
		p->of[NETPOL_IN].n = p->of[NETPOL_OUT].n = 0;
	if (r.broken)
		*p = (struct netpol_policy){"", {{true}, {true}}, "its spec cannot be read"};
	p->spec = spec.p;
	p->spec_bytes = spec.n;
	return p;
}

const struct netpol_policy *kube_netpol_policy(enum netpol_kind kind, struct pb_bytes spec,
					       struct arena *a)
{
	if (kind == NETPOL_CLUSTER_POLICY)
		return kube_netpol_cluster_spec(spec, a);
	return kind == NETPOL_POLICY ? kube_netpol_spec(spec, a) : NULL;
}

/* ---- pods ---- */

static char *append(char *to, struct pb_bytes word, char end)
{
	if (word.n)
		memcpy(to, word.p, word.n);
	to[word.n] = end;
	return to + word.n + 1;
}

static const char *read_labels(struct reader *r, struct pb_bytes meta)
{
	char *text = new_text(r, MIN(meta.n, (size_t)LIMIT_NETPOL_LABEL_BYTES)).buf, *end = text;
	struct pb_bytes entry;

	while (next(r, &meta, OBJECT_META_LABELS, &entry)) {
		const struct pb_bytes key = field(r, entry, MAP_ENTRY_KEY);
		const struct pb_bytes value = field(r, entry, MAP_ENTRY_VALUE);

		if (!is_key(key) || !kube_netpol_is_word(value))
			continue;
		if ((size_t)(end - text) + key.n + value.n + 2 > LIMIT_NETPOL_LABEL_BYTES)
			return NETPOL_LABELS_UNKNOWN;
		end = append(append(end, key, ' '), value, '\n');
	}
	return text;
}

static struct pb_bytes annotation(struct reader *r, struct pb_bytes meta, const char *key)
{
	struct pb_bytes entry;

	while (next(r, &meta, OBJECT_META_ANNOTATIONS, &entry)) {
		if (is(field(r, entry, MAP_ENTRY_KEY), key))
			return field(r, entry, MAP_ENTRY_VALUE);
	}
	return (struct pb_bytes){0};
}

static void add_ports(struct reader *r, struct pb_bytes container, struct text *t)
{
	struct pb_bytes port;

	while (next(r, &container, CONTAINER_PORTS, &port)) {
		const struct pb_bytes name = field(r, port, CONTAINER_PORT_NAME);

		if (is_key(name))
			text_add(t, "%.*s/%u %u\n", SHOWN(name),
				 protocol_of(field(r, port, CONTAINER_PORT_PROTOCOL)),
				 (uint16_t)number_of(r, port, CONTAINER_PORT_CONTAINER_PORT));
	}
}

/* Returns the pod's named ports, or NULL if the pod is unscheduled or uses the host network. Reads
 * the spec in one pass, because the spec is the largest part of a Pod. Among init containers, only
 * sidecars count. */
static const char *read_spec(struct reader *r, struct pb_bytes spec)
{
	/* The text line for a port is less than twice as long as the port's protobuf encoding. */
	struct text ports = new_text(r, 2 * spec.n);
	bool has_node = false;
	struct pb_field f;

	while (pb_next(&spec, &f) > 0) {
		if (f.number == POD_SPEC_CONTAINERS ||
		    (f.number == POD_SPEC_INIT_CONTAINERS &&
		     is(field(r, f.bytes, CONTAINER_RESTART_POLICY), "Always")))
			add_ports(r, f.bytes, &ports);
		has_node |= f.number == POD_SPEC_NODE_NAME && f.bytes.n;
		if (f.number == POD_SPEC_HOST_NETWORK && f.value)
			return NULL;
	}
	return has_node ? ports.buf : NULL;
}

static void read_addresses(struct reader *r, struct pb_bytes status, struct ip ret[IPV__COUNT])
{
	struct pb_bytes entry;

	kube_keep_first_ip(ret, as_text(r, field(r, status, POD_STATUS_POD_IP)));
	while (next(r, &status, POD_STATUS_POD_IPS, &entry))
		kube_keep_first_ip(ret, as_text(r, field(r, entry, POD_IP_IP)));
}

static bool has_ended(struct reader *r, struct pb_bytes status)
{
	const struct pb_bytes phase = field(r, status, POD_STATUS_PHASE);

	return is(phase, "Succeeded") || is(phase, "Failed");
}

static int read_pod(struct reader *r, struct pb_bytes object, struct netpol_profile *profile,
		    struct netpol_item *pod)
{
	const struct pb_bytes status = field(r, object, RESOURCE_STATUS);
	const char *ports = read_spec(r, field(r, object, RESOURCE_SPEC));

	if (!ports || has_ended(r, status))
		return KUBE_NETPOL_NONE;
	if (strlen(ports) > LIMIT_NETPOL_LABEL_BYTES)
		profile->labels = NETPOL_LABELS_UNKNOWN;
	else
		profile->ports = ports;
	read_addresses(r, status, pod->ip);
	pod->routes = is(annotation(r, field(r, object, RESOURCE_METADATA), NETPOL_ROUTER), "true");
	return 0;
}

static struct pb_bytes namespace_of(struct reader *r, enum netpol_kind kind, struct pb_bytes meta)
{
	if (NETPOL_BIT(kind) & NETPOL_CLUSTER_KINDS)
		return (struct pb_bytes){(const uint8_t *)NETPOL_CLUSTER, strlen(NETPOL_CLUSTER)};
	return field(r, meta, kind == NETPOL_NAMESPACE ? OBJECT_META_NAME : OBJECT_META_NAMESPACE);
}

int kube_netpol_decode(enum netpol_kind kind, struct pb_bytes object, struct arena *a,
		       struct netpol_item *ret)
{
	const bool is_pod = kind == NETPOL_OWN_POD || kind == NETPOL_POD;
	struct netpol_profile *profile = arena_new(a, struct netpol_profile);
	struct reader r = {.a = a};
	const struct pb_bytes meta = field(&r, object, RESOURCE_METADATA);
	const struct pb_bytes name = field(&r, meta, OBJECT_META_NAME);
	const struct pb_bytes namespace = namespace_of(&r, kind, meta);
	struct pb_bytes uid = is_pod ? annotation(&r, meta, MIRROR) : (struct pb_bytes){0};
	const bool is_static = uid.n;

	if (!uid.n && kind != NETPOL_NAMESPACE)
		uid = field(&r, meta, OBJECT_META_UID);
	if (!is_key(name) || !is_key(namespace))
		return -EBADMSG;
	*profile = (struct netpol_profile){as_text(&r, namespace),
					   kind == NETPOL_POLICY ? "" : read_labels(&r, meta), ""};
	*ret = (struct netpol_item){
		.id = netpol_id(profile->namespace, as_text(&r, uid)),
		.name = as_text(&r, name),
		.profile = profile,
		.policy = kube_netpol_policy(kind, field(&r, object, RESOURCE_SPEC), a),
		.created_s = (uint32_t)number_of(
			&r, field(&r, meta, OBJECT_META_CREATION_TIMESTAMP), TIME_SECONDS),
		.kind = kind,
		.is_static = is_static,
	};
	if (kind == NETPOL_POD)
		ret->id = netpol_remote_id(ret->id,
					   as_text(&r, field(&r, field(&r, object, RESOURCE_SPEC),
							     POD_SPEC_NODE_NAME)));
	return is_pod ? read_pod(&r, object, profile, ret) : 0;
}

static void read_controller(struct reader *r, struct pb_bytes meta, struct flow_pod *pod)
{
	struct pb_bytes owner;

	while (next(r, &meta, OBJECT_META_OWNER_REFERENCES, &owner)) {
		const struct pb_bytes kind = field(r, owner, OWNER_REFERENCE_KIND);
		const struct pb_bytes name = field(r, owner, OWNER_REFERENCE_NAME);

		if (!number_of(r, owner, OWNER_REFERENCE_CONTROLLER) || !is_key(kind) ||
		    !is_key(name))
			continue;
		pod->owner_kind = as_text(r, kind);
		pod->owner_name = as_text(r, name);
	}
}

bool kube_netpol_flow_pod(struct pb_bytes object, struct arena *a, struct flow_pod *ret)
{
	struct reader r = {.a = a};
	const struct pb_bytes meta = field(&r, object, RESOURCE_METADATA);
	const struct pb_bytes status = field(&r, object, RESOURCE_STATUS);
	const struct pb_bytes name = field(&r, meta, OBJECT_META_NAME);
	const struct pb_bytes generate_name = field(&r, meta, OBJECT_META_GENERATE_NAME);
	const struct pb_bytes namespace = field(&r, meta, OBJECT_META_NAMESPACE);

	if (!is_key(name) || !is_key(namespace))
		return false;
	*ret = (struct flow_pod){
		.namespace = as_text(&r, namespace),
		.name = as_text(&r, name),
		.generate_name = is_key(generate_name) ? as_text(&r, generate_name) : "",
		.labels = read_labels(&r, meta),
		.owner_kind = "",
		.owner_name = "",
		.created_s = (uint32_t)number_of(
			&r, field(&r, meta, OBJECT_META_CREATION_TIMESTAMP), TIME_SECONDS),
		.has_ended = has_ended(&r, status),
	};
	ret->id = netpol_id(ret->namespace, as_text(&r, field(&r, meta, OBJECT_META_UID)));
	read_controller(&r, meta, ret);
	read_addresses(&r, status, ret->ip);
	return true;
}

/* ---- Nodes ---- */

static void add_subnet(struct reader *r, struct pb_bytes text, struct netpol_item *gateways)
{
	struct cidr subnet;

	if (!cidr_parse(as_text(r, text), &subnet))
		return;
	subnet = cidr_masked(&subnet);
	for (uint32_t i = 0; i < NETPOL_GATEWAY_ITEMS; i++)
		gateways[i].ip[!ip_is_v4(&subnet.ip)] = ip_add(&subnet.ip, i);
}

/* Sets the gateway addresses from a Node's subnets. Annotations are matched by their suffix,
 * because their prefix is configurable. */
static void read_subnets(struct reader *r, struct pb_bytes object, struct netpol_item *gateways)
{
	struct pb_bytes meta = field(r, object, RESOURCE_METADATA);
	struct pb_bytes spec = field(r, object, RESOURCE_SPEC);
	struct pb_bytes entry;

	while (next(r, &meta, OBJECT_META_ANNOTATIONS, &entry)) {
		if (text_ends(as_text(r, field(r, entry, MAP_ENTRY_KEY)),
			      kube_ann_suffixes[KUBE_ANN_IPV6_SUBNET]))
			add_subnet(r, field(r, entry, MAP_ENTRY_VALUE), gateways);
	}
	add_subnet(r, field(r, spec, NODE_SPEC_POD_CIDR), gateways);
	while (next(r, &spec, NODE_SPEC_POD_CIDRS, &entry))
		add_subnet(r, entry, gateways);
}

int kube_netpol_node(struct pb_bytes object, struct arena *a,
		     struct netpol_item ret[NETPOL_NODE_ITEMS])
{
	static const struct netpol_profile gateway = {NETPOL_CLUSTER, NETPOL_GATEWAY " \n", ""};
	size_t n[IPV__COUNT] = {NETPOL_GATEWAY_ITEMS, NETPOL_GATEWAY_ITEMS};
	struct reader r = {.a = a};
	struct pb_bytes status = field(&r, object, RESOURCE_STATUS), entry;
	struct netpol_item node;
	struct ip ip;

	if (kube_netpol_decode(NETPOL_NODE, object, a, &node) < 0)
		return -EBADMSG;
	for (size_t i = 0; i < NETPOL_NODE_ITEMS; i++) {
		ret[i] = node;
		ret[i].id = netpol_hash(node.id, &(uint8_t){(uint8_t)i}, 1) ?: 1;
		ret[i].profile = i < NETPOL_GATEWAY_ITEMS ? &gateway : node.profile;
	}
	read_subnets(&r, object, ret);
	while (next(&r, &status, NODE_STATUS_ADDRESSES, &entry)) {
		if (ip_parse(as_text(&r, field(&r, entry, NODE_ADDRESS_ADDRESS)), &ip) &&
		    n[!ip_is_v4(&ip)] < NETPOL_NODE_ITEMS)
			ret[n[!ip_is_v4(&ip)]++].ip[!ip_is_v4(&ip)] = ip;
	}
	return 0;
}

/* ---- Services ---- */

static size_t take_ip(struct pb_bytes text, struct ip *ret)
{
	char buf[IP_STRLEN + 1];

	text_add(&TEXT(buf), "%.*s", SHOWN(text));
	return ip_parse(buf, ret);
}

/* Reads the clusterIPs, the externalIPs, and the load balancer's IPs unless ipMode is Proxy. */
static void read_ips(struct reader *r, struct pb_bytes object, struct netpol_service *s)
{
	const struct pb_bytes spec = field(r, object, RESOURCE_SPEC);
	struct pb_bytes balancer =
		field(r, field(r, object, RESOURCE_STATUS), SERVICE_STATUS_LOAD_BALANCER);
	struct pb_bytes entry;
	struct ip *ips = arena_array(r->a, struct ip,
				     count(r, spec, SERVICE_SPEC_CLUSTER_IPS) +
					     count(r, spec, SERVICE_SPEC_EXTERNAL_IPS) +
					     count(r, balancer, LOAD_BALANCER_STATUS_INGRESS));

	for (struct pb_bytes rest = spec; next(r, &rest, SERVICE_SPEC_CLUSTER_IPS, &entry);)
		s->n_ips += take_ip(entry, &ips[s->n_ips]);
	s->n_cluster_ips = s->n_ips;
	for (struct pb_bytes rest = spec; next(r, &rest, SERVICE_SPEC_EXTERNAL_IPS, &entry);)
		s->n_ips += take_ip(entry, &ips[s->n_ips]);
	while (next(r, &balancer, LOAD_BALANCER_STATUS_INGRESS, &entry)) {
		if (!is(field(r, entry, LOAD_BALANCER_INGRESS_IP_MODE), "Proxy"))
			s->n_ips +=
				take_ip(field(r, entry, LOAD_BALANCER_INGRESS_IP), &ips[s->n_ips]);
	}
	s->ips = ips;
}

size_t kube_netpol_service(struct pb_bytes object, struct arena *a, struct netpol_service **ret)
{
	struct reader r = {.a = a};
	const struct pb_bytes meta = field(&r, object, RESOURCE_METADATA);
	const struct pb_bytes name = field(&r, meta, OBJECT_META_NAME);
	const struct pb_bytes namespace = field(&r, meta, OBJECT_META_NAMESPACE);
	struct pb_bytes spec = field(&r, object, RESOURCE_SPEC), rest = spec, entry;
	struct text selector = new_text(&r, 2 * spec.n);
	const bool stays_local = is(field(&r, spec, SERVICE_SPEC_EXTERNAL_TRAFFIC_POLICY), "Local");
	struct netpol_service all = {0};
	size_t n = 0;

	read_ips(&r, object, &all);
	*ret = arena_array(a, struct netpol_service, count(&r, spec, SERVICE_SPEC_PORTS));
	while (next(&r, &rest, SERVICE_SPEC_SELECTOR, &entry))
		add_label(&r, entry, &selector);
	while (!r.flaw && is_key(name) && is_key(namespace) &&
	       next(&r, &spec, SERVICE_SPEC_PORTS, &entry)) {
		const struct pb_bytes target = field(&r, entry, SERVICE_PORT_TARGET_PORT);
		const struct pb_bytes target_name = field(&r, target, INT_OR_STRING_STR_VAL);
		const uint16_t number = (uint16_t)number_of(&r, target, INT_OR_STRING_INT_VAL);
		const uint8_t protocol = protocol_of(field(&r, entry, SERVICE_PORT_PROTOCOL));
		const bool is_published = number_of(&r, entry, SERVICE_PORT_NODE_PORT) ||
					  all.n_ips > all.n_cluster_ips;

		(*ret)[n++] = (struct netpol_service){
			.namespace = as_text(&r, namespace),
			.name = as_text(&r, name),
			.selector = selector.buf,
			.port = (uint16_t)number_of(&r, entry, SERVICE_PORT_PORT),
			.target = {protocol, number, number,
				   is_key(target_name) ? arena_printf(a, "%.*s/%u",
								      SHOWN(target_name), protocol)
						       : NULL},
			.ips = all.ips,
			.n_ips = all.n_ips,
			.n_cluster_ips = all.n_cluster_ips,
			.masquerades = is_published && !stays_local,
		};
	}
	return n;
}

/* ---- the agent's own pod ---- */

static bool is_agent(struct reader *r, struct pb_bytes meta)
{
	struct pb_bytes label;

	while (next(r, &meta, OBJECT_META_LABELS, &label)) {
		if (is(field(r, label, MAP_ENTRY_KEY), "loden-part"))
			return is(field(r, label, MAP_ENTRY_VALUE), "agent");
	}
	return false;
}

bool kube_netpol_is_being_deleted(struct pb_bytes object)
{
	struct reader r = {0};

	return field(&r, field(&r, object, RESOURCE_METADATA), OBJECT_META_DELETION_TIMESTAMP).p;
}

void kube_netpol_daemonset_of(struct pb_bytes pod, struct text *ret)
{
	struct reader r = {0};
	struct pb_bytes meta = field(&r, pod, RESOURCE_METADATA), owner;
	const bool has_label = is_agent(&r, meta);

	while (has_label && !ret->len && next(&r, &meta, OBJECT_META_OWNER_REFERENCES, &owner)) {
		const struct pb_bytes name = field(&r, owner, OWNER_REFERENCE_NAME);

		if (is(field(&r, owner, OWNER_REFERENCE_KIND), "DaemonSet") && is_key(name))
			text_add(ret, "%.*s", SHOWN(name));
	}
}

bool kube_netpol_makes_others(struct pb_bytes daemonset)
{
	struct reader r = {0};
	const struct pb_bytes spec = field(&r, daemonset, RESOURCE_SPEC);
	const struct pb_bytes template = field(&r, spec, DAEMON_SET_SPEC_TEMPLATE);
	const struct pb_bytes meta = field(&r, template, POD_TEMPLATE_SPEC_METADATA);

	return count(&r, meta, OBJECT_META_LABELS) && !is_agent(&r, meta) && !r.broken;
}

/* Appends a word of a selector, percent-encoded. */
static void add_query_word(const char *word, struct text *t)
{
	for (size_t i = 0, n = strcspn(word, " \n"); i < n; i++) {
		if (word[i] >= 'a' && word[i] <= 'z')
			text_add(t, "%c", word[i]);
		else
			text_add(t, "%%%02X", (unsigned char)word[i]);
	}
}

void kube_netpol_label_selector(const char *selector, struct text *t)
{
	const char *separator = "&labelSelector=";

	for (struct netpol_term term; netpol_next_term(&selector, "", &term); separator = ",") {
		text_add(t, "%s%s", separator, term.excludes && !term.values ? "!" : "");
		add_query_word(term.key, t);
		if (!term.values)
			continue;
		text_add(t, "+%s+(", term.excludes ? "notin" : "in");
		add_query_word(term.values, t);
		text_add(t, ")");
	}
}
