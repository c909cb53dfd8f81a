/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/core/conntest/plan.h"

#include "base/hash.h"
#include "diag/core/conntest/excuse.h"
#include "model/health/facts.h"

/* The nodes that each client probes. */
enum scope {
	SCOPE_NONE,
	SCOPE_OWN,
	SCOPE_OTHERS,
	SCOPE_ALL,
};

enum via {
	VIA_POD,
	VIA_SERVICE,
	VIA_NODE_PORT,
	VIA_API_SERVICE,
	VIA_TARGET,
};

static const struct kind {
	const char *id, *title;
	enum conntest_probe probe;
	enum scope scope;
	enum via via;
	const char *role; /* the role of the pod that answers, such as "server" */
	/* The check cannot pass if the pod-to-pod check fails for the same nodes. */
	bool needs_path;
} kinds[] = {
	{"pod-local", "pod to pod on one node", CONNTEST_PROBE_POD, SCOPE_OWN, VIA_POD, "server"},
	{"pod-remote", "pod to pod across nodes", CONNTEST_PROBE_POD, SCOPE_OTHERS, VIA_POD,
	 "server"},
	{"full-size", "full-size packets", CONNTEST_PROBE_FULL_SIZE, SCOPE_ALL, VIA_POD, "server",
	 true},
	{"service-local", "ClusterIP, local endpoint", CONNTEST_PROBE_POD, SCOPE_OWN, VIA_SERVICE,
	 "server", true},
	{"service-remote", "ClusterIP, remote endpoint", CONNTEST_PROBE_POD, SCOPE_OTHERS,
	 VIA_SERVICE, "server", true},
	{"hairpin", "hairpin", CONNTEST_PROBE_POD, SCOPE_OWN, VIA_SERVICE, "client"},
	{"node-port", "NodePort", CONNTEST_PROBE_POD, SCOPE_ALL, VIA_NODE_PORT, "server"},
	{"dns", "DNS", CONNTEST_PROBE_DNS, SCOPE_NONE, VIA_SERVICE, "client"},
	{"api-server", "API server", CONNTEST_PROBE_TLS, SCOPE_NONE, VIA_API_SERVICE, "client"},
	{"policy-allow", "NetworkPolicy allows", CONNTEST_PROBE_POD, SCOPE_ALL, VIA_POD, "isolated",
	 true},
	{"policy-deny", "NetworkPolicy denies", CONNTEST_PROBE_DENIED, SCOPE_ALL, VIA_POD,
	 "isolated"},
	{"target", "target", CONNTEST_PROBE_TARGET, SCOPE_NONE, VIA_TARGET, "client"},
};

struct planning {
	const struct conntest_input *in;
	struct conntest *test;
	struct arena *a;
	bool has_family[IPV__COUNT];
	const struct conntest_check *path[IPV__COUNT][CONNTEST_NODES_MAX][CONNTEST_NODES_MAX];
};

const struct conntest_item *conntest_plan_find(const struct conntest_input *in, const char *key)
{
	static const struct conntest_item missing = {.error = "", .policy_mode = ""};

	for (const struct conntest_item *i = in->items; i; i = i->next) {
		if (strcmp(i->key, key) == 0)
			return i;
	}
	return &missing;
}

static const struct conntest_item *agent_on(const struct planning *p, const char *node)
{
	return conntest_plan_find(p->in, FACT_NAME("agent/%s", node));
}

/* ---- the nodes ---- */

/* Chooses nodes that are evenly spread over the node list. The choice varies between runs. A
 * control plane node is included, because such a node often has a different firewall. */
static void choose_nodes(struct planning *p)
{
	const char **usable = arena_array(p->a, const char *, p->in->n_nodes);
	struct conntest *test = p->test;
	size_t n = 0, first = hash_text(HASH_SEED, p->in->space) % MAX(p->in->n_nodes, (size_t)1);
	const char *control_plane = NULL;

	for (size_t i = 0; i < p->in->n_nodes; i++) {
		const struct conntest_node *node = &p->in->nodes[i];

		if (!node->ready || !node->has_agent)
			continue;
		usable[n++] = node->name;
		if (node->control_plane && (!control_plane || i <= first))
			control_plane = node->name;
	}
	test->n_usable = n;
	test->n_nodes = MIN(n, (size_t)CONNTEST_NODES_MAX);
	first = n > test->n_nodes ? first : 0;
	for (size_t i = 0; i < test->n_nodes; i++) {
		test->nodes[i] = usable[(first + i * n / test->n_nodes) % n];
		if (test->nodes[i] == control_plane)
			control_plane = NULL;
	}
	test->nodes[0] = control_plane ?: test->nodes[0];
}

static void read_agents(struct planning *p)
{
	for (size_t i = 0; i < p->test->n_nodes; i++) {
		const struct conntest_item *agent = agent_on(p, p->test->nodes[i]);
		const struct conntest_item *pod =
			conntest_plan_find(p->in, FACT_NAME("Pod/client-%zu", i));

		p->test->has_policy |= !p->in->no_policy && strcmp(agent->policy_mode, "on") == 0;
		p->test->has_cluster_policies |= agent->has_cluster_policies;
		for (int v6 = 0; v6 < IPV__COUNT; v6++)
			p->has_family[v6] |= ip_is_set(&agent->ip[v6]) || ip_is_set(&pod->ip[v6]);
	}
	p->has_family[IPV4] |= !p->has_family[IPV6];
}

/* ---- preconditions: each function sets a reason and returns false if a check cannot run ---- */

static bool cannot_run(struct conntest_check *c, enum conntest_result result, const char *reason)
{
	c->result = result;
	c->detail = reason;
	return false;
}

static bool exists(struct planning *p, const char *key, struct conntest_check *c)
{
	const struct conntest_item *o = conntest_plan_find(p->in, key);
	const char *error = *o->error ? o->error : conntest_plan_find(p->in, "objects")->error;

	if (o->exists)
		return true;
	if (o->detail)
		return cannot_run(c, CONNTEST_UNKNOWN,
				  arena_printf(p->a, "%s is %s%s%s", key, o->detail,
					       *o->error ? ": " : "", o->error));
	return cannot_run(
		c, CONNTEST_UNKNOWN,
		arena_printf(p->a, "an object of the test is missing: %s", *error ? error : key));
}

/* Sets the check's address to the address of the pod or Service that `key` names. */
static bool use_object(struct planning *p, const char *key, struct conntest_check *c)
{
	const int version = c->family == IPV6 ? 6 : 4;
	const char *what =
		c->probe == CONNTEST_PROBE_TLS ? "the Service kubernetes has" : "Services get";

	c->ip = conntest_plan_find(p->in, key)->ip[c->family];
	if (!exists(p, key, c))
		return false;
	if (ip_is_set(&c->ip))
		return true;
	if (text_begins(key, "Service/"))
		return cannot_run(c, CONNTEST_SKIPPED,
				  arena_printf(p->a, "%s no IPv%d address", what, version));
	return cannot_run(c, CONNTEST_BROKEN,
			  arena_printf(p->a, "%s has no IPv%d address", key, version));
}

static bool is_enforced(struct planning *p, struct conntest_check *c)
{
	const struct conntest_item *agent = agent_on(p, c->to);

	if (p->in->no_policy)
		return cannot_run(c, CONNTEST_SKIPPED, "--no-policy is given");
	if (!*agent->policy_mode)
		return cannot_run(c, CONNTEST_UNKNOWN,
				  arena_printf(p->a, "the policy mode of node %s is unknown: %s",
					       c->to, agent->error));
	if (strcmp(agent->policy_mode, "on") == 0)
		return exists(p, "NetworkPolicy/isolated", c);
	if (p->test->has_policy)
		return cannot_run(c, CONNTEST_UNKNOWN,
				  arena_printf(p->a,
					       "the policy mode is %s on node %s, unlike on others",
					       agent->policy_mode, c->to));
	return cannot_run(c, CONNTEST_SKIPPED,
			  arena_printf(p->a, "the policy mode is %s", agent->policy_mode));
}

static bool find_destination(struct planning *p, enum via via, size_t to, struct conntest_check *c)
{
	switch (via) {
	case VIA_POD:
		return true;
	case VIA_SERVICE:
		return use_object(p, FACT_NAME("Service/%s", c->name), c);
	case VIA_NODE_PORT:
		c->name = "server-0";
		if (!use_object(p, "Pod/server-0", c) || !use_object(p, "Service/node-port", c))
			return false;
		c->port = conntest_plan_find(p->in, "Service/node-port")->node_port;
		c->ip = conntest_plan_find(p->in, FACT_NAME("Pod/server-%zu", to))
				->node_ip[c->family];
		return ip_is_set(&c->ip) ||
		       cannot_run(c, CONNTEST_SKIPPED, "the node has no address of this IP family");
	case VIA_API_SERVICE:
		c->port = 443;
		return use_object(p, "Service/kubernetes", c);
	case VIA_TARGET:
		c->name = p->in->target;
		c->port = p->in->target_port;
	}
	return true;
}

/* ---- results ---- */

/* Sets the cause for a connection that has succeeded although it should be denied. For such a
 * connection, `why` can only find out whether a policy of the Admin tier accepts it. */
static void explain_open_port(struct planning *p, struct conntest_check *c)
{
	const struct conntest_item *agent = agent_on(p, c->to);
	char ip[IP_STRLEN];

	if (p->in->other_ingress) {
		cannot_run(c, CONNTEST_UNKNOWN,
			   arena_printf(p->a,
					"another program has added the NetworkPolicy %s, "
					"which may allow this connection",
					p->in->other_ingress));
		return;
	}
	c->needs_why = agent->has_cluster_policies;
	c->destination = arena_printf(p->a, c->family == IPV6 ? "[%s]:%d" : "%s:%d",
				      ip_format(&c->ip, ip), CONNTEST_DENIED_PORT);
	if (!c->cause || !c->cause->accepted_by)
		c->cause = agent->cause;
}

static void read_result(struct planning *p, struct conntest_check *c)
{
	const struct conntest_item *seen = conntest_plan_find(p->in, c->key);

	if (!seen->exists) {
		cannot_run(c, CONNTEST_UNKNOWN,
			   arena_printf(p->a, "the pod on node %s gave no result: %s", c->from,
					conntest_plan_find(p->in, FACT_NAME("probe/%s", c->client))
						->error));
		return;
	}
	c->result = seen->result;
	c->detail = seen->detail;
	c->destination = seen->destination;
	c->cause = seen->cause;
	if (c->result != CONNTEST_BROKEN)
		return;
	if (c->probe == CONNTEST_PROBE_DENIED) {
		explain_open_port(p, c);
		return;
	}
	c->needs_why = true;
	if (*seen->error) {
		struct conntest_cause *none = arena_new(p->a, struct conntest_cause);

		*none = (struct conntest_cause){"", "`why` could not run", seen->error, ""};
		c->cause = none;
	}
}

static void add_check(struct planning *p, const struct kind *k, int family, size_t from, size_t to)
{
	struct conntest_check *c = &p->test->checks[p->test->n_checks++];
	const struct conntest_check **path = &p->path[family][from][to];

	*c = (struct conntest_check){
		.key = arena_printf(p->a, "%s/%d/%zu/%zu", k->id, family, from, to),
		.id = k->id,
		.title = k->title,
		.from = p->test->nodes[from],
		.to = k->scope == SCOPE_NONE ? "" : p->test->nodes[to],
		.family = family,
		.probe = k->probe,
		.client = arena_printf(p->a, "client-%zu", from),
		.name = arena_printf(p->a, "%s-%zu", k->role, to),
		.port = CONNTEST_PORT,
	};
	if (k->scope == SCOPE_OTHERS && from == to) {
		cannot_run(c, CONNTEST_SKIPPED, "only one node is tested");
		return;
	}
	if (strcmp(k->role, "isolated") == 0 && !is_enforced(p, c))
		return;
	c->runnable = use_object(p, FACT_NAME("Pod/%s", c->client), c) &&
		      use_object(p, FACT_NAME("Pod/%s", c->name), c) &&
		      find_destination(p, k->via, to, c);
	if (c->runnable)
		read_result(p, c);
	if (!*path)
		*path = c; /* the first check of two nodes is their pod-to-pod check */
	if (k->needs_path && c->needs_why && (*path)->needs_why) {
		c->needs_why = false;
		c->cause = (*path)->cause;
	}
}

static void add_kind(struct planning *p, const struct kind *k, int family)
{
	const size_t n = p->test->n_nodes;
	const bool has_own = k->scope != SCOPE_OTHERS || n == 1;
	const bool has_others = k->scope == SCOPE_OTHERS || k->scope == SCOPE_ALL;

	for (size_t from = 0; from < n; from++) {
		for (size_t to = 0; to < n; to++) {
			if (from == to ? has_own : has_others)
				add_check(p, k, family, from, to);
		}
	}
}

/* Adds each kind of check for each IP family of the cluster. */
static void add_kinds(struct planning *p)
{
	for (const struct kind *k = kinds; k < kinds + ARRAY_SIZE(kinds); k++) {
		if (k->via == VIA_TARGET && !*p->in->target)
			continue;
		for (int family = 0; family < IPV__COUNT; family++) {
			if (p->has_family[family])
				add_kind(p, k, family);
		}
	}
}

/* Adds a check with an unknown result for each node that cannot be tested. */
static void add_untested_nodes(const struct conntest_input *in, struct conntest *test)
{
	for (size_t i = 0; i < in->n_nodes; i++) {
		const struct conntest_node *n = &in->nodes[i];

		if (n->ready && n->has_agent)
			continue;
		test->checks[test->n_checks++] = (struct conntest_check){
			.key = "",
			.id = "node",
			.title = "untested nodes",
			.from = n->name,
			.to = "",
			.family = IPV__COUNT,
			.result = CONNTEST_UNKNOWN,
			.detail = n->ready ? "no agent pod runs on the node"
					   : "the node is not Ready",
		};
	}
}

/* Chooses the failed checks for which `why` runs. The first failure of each kind of check and IP
 * family has priority. */
static void limit_whys(struct conntest *test, struct arena *a)
{
	bool *chosen = arena_array(a, bool, test->n_checks);
	const struct conntest_check *last = NULL;
	size_t n = 0;

	for (size_t pass = 0; pass < 2; pass++) {
		for (size_t i = 0; i < test->n_checks && n < CONNTEST_WHY_MAX; i++) {
			const struct conntest_check *c = &test->checks[i];
			const bool repeats = last && last->id == c->id && last->family == c->family;

			if (!c->needs_why || chosen[i] || (repeats && pass == 0))
				continue;
			chosen[i] = true;
			last = c;
			n++;
		}
	}
	for (size_t i = 0; i < test->n_checks; i++)
		test->checks[i].needs_why = chosen[i];
}

void conntest_plan(const struct conntest_input *in, struct arena *a, struct conntest *ret)
{
	const size_t max_pairs = (size_t)CONNTEST_NODES_MAX * CONNTEST_NODES_MAX;
	const size_t max_checks = ARRAY_SIZE(kinds) * IPV__COUNT * max_pairs + in->n_nodes;
	struct planning p = {.in = in, .test = ret, .a = a};

	*ret = (struct conntest){
		.result = in->n_nodes ? CONNTEST_OK : CONNTEST_UNKNOWN,
		.checks = arena_array(a, struct conntest_check, max_checks),
	};
	choose_nodes(&p);
	read_agents(&p);
	add_kinds(&p);
	add_untested_nodes(in, ret);
	limit_whys(ret, a);
	conntest_excuse(ret, a);
	for (size_t i = 0; i < ret->n_checks; i++)
		ret->result = MAX(ret->result, ret->checks[i].result);
}
