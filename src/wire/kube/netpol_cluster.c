/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/kube/netpol_cluster.h"

#include <netinet/in.h>
#include <string.h>

#include "wire/kube/netpol.h"

#define PRIORITY_MAX 1000
#define NAME_BYTES   100 /* the most bytes of a rule's name that are kept */

static const struct {
	const char *key;
	uint8_t number;
} protocols[] = {{"tcp", IPPROTO_TCP}, {"udp", IPPROTO_UDP}, {"sctp", IPPROTO_SCTP}};

const struct kube_netpol_cluster_old_kind kube_netpol_cluster_old_kinds[KUBE_NETPOL_ADMIN_KINDS] = {
	{"AdminNetworkPolicy", "adminnetworkpolicies"},
	{"BaselineAdminNetworkPolicy", "baselineadminnetworkpolicies"},
};

static const char domain_names[] = "has domainNames, which Loden does not support";

struct reader {
	struct arena *a;
	struct netpol_policy *policy;
	enum netpol_direction d;
	size_t number; /* the number of the current rule, counted from 1 */
	const char **mistake;
	struct netpol_rule rule;
	struct netpol_peer *peers;
	struct netpol_port *ports;
	size_t room_peers, room_ports;
};

bool kube_netpol_cluster_knows(const char *version)
{
	return strcmp(version, "v1beta1") == 0 || strcmp(version, "v1alpha2") == 0;
}

static bool is(const json_t *value, const char *text)
{
	return json_is_string(value) && strcmp(json_string_value(value), text) == 0;
}

/* Returns the bytes of a string. NULL counts as "". */
static struct pb_bytes bytes_of(const char *text)
{
	return (struct pb_bytes){(const uint8_t *)text, text ? strlen(text) : 0};
}

static bool is_word(const char *text)
{
	return text && kube_netpol_is_word(bytes_of(text));
}

static bool is_key(const char *text)
{
	return is_word(text) && text[0];
}

static bool is_between(const json_t *value, json_int_t first, json_int_t last)
{
	return json_is_integer(value) && first <= json_integer_value(value) &&
	       json_integer_value(value) <= last;
}

/* ---- selectors ---- */

static bool add_expression(const json_t *e, struct text *t)
{
	const char *key = json_string_value(json_object_get(e, "key"));
	const char *op = json_string_value(json_object_get(e, "operator"));
	const json_t *values = json_object_get(e, "values");
	const size_t n = json_array_size(values);
	bool valid = kube_netpol_add_operator(t, bytes_of(key), bytes_of(op), n);

	for (size_t i = 0; valid && i < n; i++) {
		const char *value = json_string_value(json_array_get(values, i));

		valid = value && kube_netpol_add_value(t, bytes_of(value), i + 1 == n);
	}
	return valid;
}

/* Returns a selector as text, or NULL if it is absent, too large or not valid. The CRD does not
 * check operators and labels. */
static const char *read_selector(struct reader *r, json_t *selector)
{
	json_t *labels = json_object_get(selector, "matchLabels"), *value;
	const json_t *expressions = json_object_get(selector, "matchExpressions");
	const size_t n_known = (size_t)json_is_object(labels) + json_is_array(expressions);
	bool valid = json_is_object(selector) && json_object_size(selector) == n_known;
	/* A selector as text is less than twice as long as its JSON. */
	const size_t bytes = valid ? 2 * json_dumpb(selector, NULL, 0, JSON_COMPACT) + 1 : 1;
	struct text t = {arena_calloc(r->a, 1, bytes), bytes};
	const char *key;

	json_object_foreach(labels, key, value)
	{
		const char *text = json_string_value(value);

		valid = valid && text && kube_netpol_add_label(&t, bytes_of(key), bytes_of(text));
	}
	for (size_t i = 0; valid && i < json_array_size(expressions); i++)
		valid = add_expression(json_array_get(expressions, i), &t);
	return valid && t.len <= LIMIT_NETPOL_LABEL_BYTES ? t.buf : NULL;
}

/* Reads a subject, or a peer with `namespaces` or `pods`. Returns false if it is not valid. */
static bool read_pods(struct reader *r, const json_t *from, struct netpol_peer *ret)
{
	json_t *pods = json_object_get(from, "pods");
	json_t *spaces = json_object_get(pods ?: from, pods ? "namespaceSelector" : "namespaces");

	*ret = (struct netpol_peer){pods && !spaces ? "" : read_selector(r, spaces),
				    pods ? read_selector(r, json_object_get(pods, "podSelector"))
					 : ""};
	return json_object_size(from) == 1 && ret->namespaces && ret->pods;
}

/* ---- rules ---- */

static void add_peer(struct reader *r, struct netpol_peer peer)
{
	r->peers = arena_room(r->a, r->peers, r->rule.n_peers, &r->room_peers, sizeof(peer));
	r->peers[r->rule.n_peers++] = peer;
}

static void add_port(struct reader *r, struct netpol_port port)
{
	r->ports = arena_room(r->a, r->ports, r->rule.n_ports, &r->room_ports, sizeof(port));
	r->ports[r->rule.n_ports++] = port;
}

static bool read_networks(struct reader *r, const json_t *networks)
{
	for (size_t i = 0; i < json_array_size(networks); i++) {
		const char *text = json_string_value(json_array_get(networks, i));
		struct cidr block;

		if (!text || !cidr_parse(text, &block))
			return false;
		add_peer(r, (struct netpol_peer){.is_block = true, .block = cidr_masked(&block)});
	}
	return json_array_size(networks) > 0;
}

static bool read_nodes(struct reader *r, json_t *nodes)
{
	const char *selector = read_selector(r, nodes);

	if (!selector)
		return false;
	selector = arena_printf(r->a, "%s" NETPOL_GATEWAY " DoesNotExist\n", selector);
	add_peer(r, (struct netpol_peer){.pods = selector, .of_nodes = true});
	r->policy->cluster.needs_nodes = true;
	return true;
}

/* Adds a peer to the rule. Returns what is wrong with the peer, or NULL. */
static const char *read_peer(struct reader *r, const json_t *from)
{
	const bool may_be_no_pod = r->d == NETPOL_OUT && json_object_size(from) == 1;
	json_t *networks = json_object_get(from, "networks"),
	       *nodes = json_object_get(from, "nodes");
	struct netpol_peer peer;

	if (json_object_get(from, "domainNames"))
		return domain_names;
	if (!json_object_size(from))
		return "has an empty peer, as when the CRD lacks its field";
	if (may_be_no_pod && networks)
		return read_networks(r, networks) ? NULL : "has a network that is not valid";
	if (may_be_no_pod && nodes)
		return read_nodes(r, nodes) ? NULL : "has a selector that is not valid";
	if (!read_pods(r, from, &peer))
		return "has a peer with an unknown field, or a selector that is not valid";
	add_peer(r, peer);
	r->rule.selects_pods = r->rule.needs_pods = true;
	return NULL;
}

static bool read_numbers(struct reader *r, uint8_t protocol, const json_t *from)
{
	const json_t *port = json_object_get(from, "destinationPort");
	const json_t *number = json_object_get(port, "number"),
		     *range = json_object_get(port, "range");
	const json_t *first = number ?: json_object_get(range, "start");
	const json_t *last = number ?: json_object_get(range, "end");

	if (json_is_object(from) && !json_object_size(from)) {
		add_port(r, (struct netpol_port){protocol, 0, UINT16_MAX});
		return true;
	}
	if (json_object_size(from) != 1 || json_object_size(port) != 1 ||
	    !is_between(first, 1, UINT16_MAX) ||
	    !is_between(last, json_integer_value(first), UINT16_MAX))
		return false;
	add_port(r, (struct netpol_port){protocol, (uint16_t)json_integer_value(first),
					 (uint16_t)json_integer_value(last)});
	return true;
}

/* Reads an entry of `protocols`. A named port is added for every protocol, because the pod's spec
 * decides which protocol the port has. */
static bool read_protocol(struct reader *r, const json_t *from)
{
	const char *name = json_string_value(json_object_get(from, "destinationNamedPort"));

	if (json_object_size(from) != 1)
		return false;
	for (size_t i = 0; i < ARRAY_SIZE(protocols); i++) {
		const json_t *numbers = json_object_get(from, protocols[i].key);
		const uint8_t protocol = protocols[i].number;

		if (numbers)
			return read_numbers(r, protocol, numbers);
		if (is_key(name))
			add_port(r,
				 (struct netpol_port){protocol, 0, UINT16_MAX,
						      arena_printf(r->a, "%s/%u", name, protocol)});
	}
	r->rule.needs_pods |= is_key(name) && r->d == NETPOL_OUT;
	return is_key(name);
}

static void flaw(const struct reader *r, const char *what, const char *effect)
{
	const char *cause =
		arena_printf(r->a, "%s rule %zu %s", netpol_direction_names[r->d], r->number, what);

	if (!r->policy->flaw)
		r->policy->flaw = arena_printf(r->a, "%s. So %s", cause, effect);
	if (!*r->mistake && what != domain_names)
		*r->mistake = cause;
}

static void fail_ports(struct reader *r, const char *what)
{
	if (r->rule.action == NETPOL_ACCEPT) {
		flaw(r, what, "that part allows nothing");
		add_port(r, (struct netpol_port){0});
	} else {
		flaw(r, what, "it denies all ports of its peers");
		r->rule.action = NETPOL_DENY;
		r->rule.n_ports = 0;
	}
}

static void read_protocols(struct reader *r, const json_t *list)
{
	bool valid = !list || json_is_array(list);

	for (size_t i = 0; i < json_array_size(list); i++)
		valid &= read_protocol(r, json_array_get(list, i));
	if (!valid)
		fail_ports(r, "has an invalid or unsupported protocol or port");
}

/* Returns whether the rule has an unknown field. In another version of the CRD, such a field may
 * restrict the rule, as `ports` once did. */
static bool has_unknown_field(const struct reader *r, const json_t *rule)
{
	const char *const keys[] = {"name", "action", "protocols",
				    r->d == NETPOL_IN ? "from" : "to"};
	size_t n_known = 0;

	for (size_t i = 0; i < ARRAY_SIZE(keys); i++)
		n_known += json_object_get(rule, keys[i]) != NULL;
	return json_object_size(rule) > n_known;
}

static void fail_closed(struct reader *r, const char *what)
{
	const bool accepts = r->rule.action == NETPOL_ACCEPT;

	flaw(r, what, accepts ? "it allows nothing" : "it denies all traffic in its direction");
	r->rule = (struct netpol_rule){.action = accepts ? NETPOL_ACCEPT : NETPOL_DENY};
	if (accepts)
		add_peer(r, (struct netpol_peer){0});
}

/* Returns a rule's name, sanitized for messages and the log. The API allows any text. */
static const char *read_name(const struct reader *r, const char *name)
{
	char *copy = name && name[0] ? arena_printf(r->a, "%.*s", NAME_BYTES, name) : NULL;

	for (char *c = copy; c && *c; c++) {
		if (*c != ' ' && !is_word((const char[]){*c, '\0'}))
			*c = '_';
	}
	return copy;
}

static struct netpol_rule read_rule(struct reader *r, const json_t *from)
{
	const json_t *peers = json_object_get(from, r->d == NETPOL_IN ? "from" : "to");
	const char *problem = "has an unknown action";

	r->rule.action = NETPOL_DENY;
	for (enum netpol_action action = 0; action < NETPOL_ACTION__COUNT; action++) {
		if (is(json_object_get(from, "action"), netpol_action_names[action])) {
			r->rule.action = action;
			problem = json_array_size(peers) ? NULL : "has no peers";
		}
	}
	for (size_t i = 0; !problem && i < json_array_size(peers); i++)
		problem = read_peer(r, json_array_get(peers, i));
	if (problem)
		fail_closed(r, problem);
	else if (has_unknown_field(r, from))
		fail_ports(r, "has an unknown field, such as the `ports` of early CRDs");
	else
		read_protocols(r, json_object_get(from, "protocols"));
	r->rule.peers = r->peers;
	r->rule.ports = r->ports;
	r->rule.name = read_name(r, json_string_value(json_object_get(from, "name")));
	return r->rule;
}

static void read_side(struct netpol_policy *p, enum netpol_direction d, const json_t *list,
		      struct arena *a, const char **mistake)
{
	struct netpol_rule *rules = arena_array(a, struct netpol_rule, json_array_size(list));
	struct netpol_side *side = &p->of[d];

	for (side->rules = rules; side->n < json_array_size(list); side->n++) {
		struct netpol_rule *rule = &rules[side->n];

		*rule = read_rule(
			&(struct reader){
				.a = a,
				.policy = p,
				.d = d,
				.number = side->n + 1,
				.mistake = mistake,
			},
			json_array_get(list, side->n));
		side->denies |= rule->action == NETPOL_DENY;
		p->cluster.restricts |= rule->action != NETPOL_ACCEPT;
		p->cluster.needs_pods |= rule->needs_pods;
		p->cluster.denies_pods |= rule->needs_pods && rule->action != NETPOL_ACCEPT;
	}
	p->cluster.needs_nodes |= p->cluster.denies_pods;
}

/* Reads the tier, priority and subject. Returns what is wrong with them, or NULL. */
static const char *read_head(struct netpol_policy *p, const json_t *spec, struct arena *a)
{
	const json_t *tier = json_object_get(spec, "tier"),
		     *priority = json_object_get(spec, "priority");
	struct netpol_peer subject;

	if (is(tier, netpol_tier_names[NETPOL_TIER_BASELINE]))
		p->cluster.tier = NETPOL_TIER_BASELINE;
	else if (!is(tier, netpol_tier_names[NETPOL_TIER_ADMIN]))
		return "its tier is neither Admin nor Baseline";
	if (!is_between(priority, 0, PRIORITY_MAX))
		return "its priority is not a number from 0 to 1000";
	p->cluster.priority = (uint16_t)json_integer_value(priority);
	if (!read_pods(&(struct reader){a}, json_object_get(spec, "subject"), &subject))
		return "its subject has an unknown field, or a selector that is not valid";
	p->cluster.namespaces = subject.namespaces;
	p->pods = subject.pods;
	return NULL;
}

const struct netpol_policy *kube_netpol_cluster_read(struct pb_bytes spec, struct arena *a,
						     const char **ret_mistake)
{
	json_t *json = spec.n ? json_loadb((const char *)spec.p, spec.n, 0, NULL) : NULL;
	struct netpol_policy *p = arena_new(a, struct netpol_policy);
	const char *problem;

	*p = (struct netpol_policy){"", .spec = spec.p, .spec_bytes = spec.n,
				    .cluster = {NETPOL_SELECT_NONE, .tier = NETPOL_TIER_ADMIN}};
	problem = read_head(p, json, a);
	*ret_mistake = problem;
	if (problem)
		p->flaw = arena_printf(a, "%s. So it selects no pod", problem);
	for (enum netpol_direction d = 0; !problem && d < NETPOL_DIRECTION__COUNT; d++)
		read_side(p, d, json_object_get(json, netpol_direction_names[d]), a, ret_mistake);
	json_decref(json);
	return p;
}

const struct netpol_policy *kube_netpol_cluster_spec(struct pb_bytes spec, struct arena *a)
{
	const char *mistake;

	return kube_netpol_cluster_read(spec, a, &mistake);
}

void kube_netpol_cluster_replace_nul(char *text, size_t n)
{
	static const char nul[] = "\\u0000";

	for (size_t i = 0; i + strlen(nul) <= n; i += text[i] == '\\' ? 2 : 1) {
		if (memcmp(text + i, nul, strlen(nul)) == 0)
			text[i + strlen(nul) - 1] = '1';
	}
}

struct pb_bytes kube_netpol_cluster_text(const json_t *spec, struct arena *a)
{
	const size_t flags = JSON_COMPACT | JSON_SORT_KEYS;
	const size_t n = json_dumpb(spec, NULL, 0, flags);
	char *text = arena_calloc(a, 1, n + 1);

	json_dumpb(spec, text, n, flags);
	kube_netpol_cluster_replace_nul(text, n);
	return (struct pb_bytes){(const uint8_t *)text, n};
}
