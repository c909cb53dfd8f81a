/* SPDX-License-Identifier: Apache-2.0 */
/* Implements `kubectl loden test` (docs/connectivity-test.md). The test's state is a text in the
 * line format of diag/wire/conntest/input.h. Each step appends lines, and plans the test again from
 * the whole text. The client pods get the same lines. */

#include <stdlib.h>
#include <string.h>

#include "base/hash.h"
#include "base/map.h"
#include "diag/core/conntest/plan.h"
#include "diag/core/conntest/report.h"
#include "diag/wire/conntest/input.h"
#include "diag/wire/conntest/output.h"
#include "kubectl/messages.h"
#include "kubectl/run.h"
#include "kubectl/run/why.h"
#include "wire/lines_json.h"

#define TEXT_SIZE    (1u << 20) /* the buffer size for the manifests, and for the report */
#define PROBE_MORE_S 60

struct test_run {
	struct session *s;
	const char *namespace;
	struct buffer lines;
	struct conntest_input input;
	struct conntest plan;
};

/* ---- the lines of the test's state ---- */

static int plan(struct test_run *t)
{
	struct err err;

	if (conntest_input_read(t->lines.text, &t->s->a, &t->input, &err) < 0)
		return session_fail(t->s, "%s", err.text);
	conntest_plan(&t->input, &t->s->a, &t->plan);
	return 0;
}

static void add_error(struct test_run *t, const char *key, const char *reason)
{
	buffer_printf(&t->lines, "error %s %.*s\n", key, (int)strcspn(reason, "\n"), reason);
}

/* Appends the line "KIND KEY JSON" to the test's state. The JSON is joined into one line. */
static void add_json(struct test_run *t, const char *kind, const char *key, const char *json)
{
	_cleanup_(buffer_fini) struct buffer copy = {0};

	buffer_printf(&t->lines, "%s %s ", kind, key);
	for (char *line; (line = buffer_next_line(&copy, &json));)
		buffer_add_text(&t->lines, line + strspn(line, " "));
	buffer_add_text(&t->lines, "\n");
}

static void add_output(struct test_run *t, const char *kind, const char *key,
		       struct kubectl_call *c)
{
	call_wait(t->s, c);
	if (c->out.len)
		add_json(t, kind, key, c->out.text);
	if (!c->out.len || !messages_has_run(c))
		add_error(t, key, messages_reason(c, &t->s->a));
}

/* Adds the status of each tested node. Returns false if all agents are older than 0.4.0, and so
 * cannot run the test's probes. */
static bool add_statuses(struct test_run *t)
{
	struct kubectl_call *calls[CONNTEST_NODES_MAX];
	const char *const *nodes = t->plan.nodes;
	struct session *s = t->s;
	const size_t n = t->plan.n_nodes;
	size_t n_old = 0;

	for (size_t i = 0; i < n; i++)
		calls[i] = agents_start(s, agents_of(s, nodes[i]), (struct call_conf){0},
					WORDS("status", "--json"));
	for (size_t i = 0; i < n; i++) {
		json_auto_t *status = NULL;

		add_output(t, "status", arena_printf(&s->a, "agent/%s", nodes[i]), calls[i]);
		status = json_loads(buffer_text(&calls[i]->out), 0, NULL);
		n_old += status && !json_object_get(status, "conditions");
	}
	return n_old < n;
}

static int add_nodes(struct test_run *t)
{
	_cleanup_(buffer_fini) struct buffer copy = {0};
	struct session *s = t->s;
	const char *named = request_value(&s->request, "--nodes"), *list;
	const struct words chosen =
		named ? words_join(&s->a, WORDS("--"), words_split(&s->a, named, ','))
		      : WORDS("-l", "kubernetes.io/os=linux");
	struct kubectl_call *c = call_start(
		s, (struct call_conf){0},
		words_join(&s->a, WORDS("get", "nodes", "--no-headers", "--chunk-size=0"), chosen));
	_cleanup_(map_fini) struct map seen = {0};
	const int r = agents_list(s, &s->sets.loden, true);

	if (r < 0)
		return r;
	if (!call_wait(s, c))
		return session_fail(s, "%s", messages_reason(c, &s->a));
	list = buffer_text(&c->out);
	for (char *line; (line = buffer_next_line(&copy, &list));) {
		const char *name = text_take_word(&line), *status = text_take_word(&line);
		const uint64_t hash = hash_text(HASH_SEED, name);

		if (!map_find(&seen, &hash))
			buffer_printf(&t->lines, "node %s %s %s %s\n", name, status,
				      text_take_word(&line),
				      agents_is_running(agents_of(s, name)) ? "agent" : "");
		MAP_GET(&seen, uint64_t, &hash);
	}
	return 0;
}

/* ---- objects ---- */

/* Creates the objects, and prints any errors. The call's output has the value of `field` for each
 * object. */
static struct kubectl_call *create(struct session *s, const char *manifests, const char *field)
{
	_cleanup_(buffer_fini) struct buffer input = {0};
	struct kubectl_call *c;

	buffer_add_text(&input, manifests);
	c = call_start(s, (struct call_conf){.input = &input, .limit_s = 2 * s->request.timeout_s},
		       WORDS("create", "--validate=false", "-f", "-", "-o",
			     arena_printf(&s->a, "jsonpath={%s} ", field)));
	if (!call_wait(s, c))
		buffer_add_text(&s->output.notes, buffer_text(&c->err));
	return c;
}

/* Creates the objects that the plan needs next. */
static struct kubectl_call *create_next(struct test_run *t, const char *field)
{
	struct text manifests = {arena_array(&t->s->a, char, TEXT_SIZE), TEXT_SIZE};

	conntest_output_manifests(&t->input, &t->plan, &manifests);
	return create(t->s, manifests.buf, field);
}

/* Creates a policy that allows the test's traffic, if the test's namespace has received other
 * policies, such as a default deny. Without other policies, the clients and servers stay
 * non-isolated, as most pods are. */
static void allow_own_traffic(struct test_run *t)
{
	const bool is_created = t->plan.has_policy && t->plan.has_cluster_policies;
	char manifest[1024];

	if (!t->input.has_other_policy || t->input.no_policy || is_created)
		return;
	conntest_output_open_policy(&t->input, &TEXT(manifest));
	create(t->s, manifest, ".metadata.name");
}

static int create_namespace(struct test_run *t)
{
	struct session *s = t->s;
	struct session_deletion *earlier = s->deletions;
	const struct kubectl_call *c;
	struct words uids;

	session_delete_later(
		s, WORDS("delete", "namespace", t->namespace, "--ignore-not-found"),
		arena_printf(&s->lasting, "Cannot delete the namespace %s", t->namespace));
	c = create_next(t, ".metadata.uid");
	uids = words_split(&s->a, buffer_text(&c->out), ' ');
	/* Creation was refused, so cancel the deletion: a namespace of that name belongs to
	 * somebody else. */
	if (c->code == 1 && !uids.n)
		s->deletions = earlier;
	if (c->code != 0 || !uids.n)
		return session_fail(s, "cannot create the namespace %s and its Job: %s",
				    t->namespace, messages_reason(c, &s->a));
	buffer_printf(&t->lines, "owner %s\n", uids.v[uids.n - 1]);
	return plan(t);
}

static void copy_secret(struct test_run *t, const char *from, const char *name)
{
	_cleanup_(buffer_fini) struct buffer input = {0};
	struct session *s = t->s;
	struct kubectl_call *c =
		call_run(s, NULL, WORDS("get", "secret", "-n", from, name, "-o", "json"));
	json_auto_t *secret = json_loads(buffer_text(&c->out), 0, NULL);

	if (secret) {
		char *copy = lines_json_print(json_pack(
			"{s:s, s:s, s:s, s:{s:s, s:[{s:s, s:s, s:s, s:s}]}, s:O?}", "apiVersion",
			"v1", "kind", "Secret", "type", lines_json_text(secret, "type"), "metadata",
			"name", name, "ownerReferences", "apiVersion", "batch/v1", "kind", "Job",
			"name", "owner", "uid", t->input.owner_uid, "data",
			json_object_get(secret, "data")));

		buffer_add_text(&input, copy);
		free(copy);
		c = call_run(s, &input,
			     WORDS("create", "--validate=false", "-n", t->namespace, "-f", "-"));
	}
	if (c->code != 0)
		buffer_printf(&s->output.notes, "Cannot copy the pull secret %s: %s\n", name,
			      messages_reason(c, &s->a));
}

/* Makes the IPAddress object of one of the test's Services the owner of the test's namespace, so
 * that Kubernetes deletes the namespace with the Service. This needs Kubernetes 1.33. The Job
 * cannot own a namespace. */
static void give_namespace_an_owner(struct test_run *t, const char *address)
{
	struct session *s = t->s;
	const struct kubectl_call *c = call_run(
		s, NULL, WORDS("get", "ipaddress", address, "-o", "jsonpath={.metadata.uid}"));
	const char *patch = arena_printf(
		&s->a,
		"{\"metadata\": {\"ownerReferences\": [{\"apiVersion\": \"networking.k8s.io/v1\", "
		"\"kind\": \"IPAddress\", \"name\": \"%s\", \"uid\": \"%s\"}]}}",
		address, buffer_text(&c->out));

	if (c->code == 0)
		call_run(s, NULL, WORDS("patch", "namespace", t->namespace, "-p", patch));
}

static void create_workloads(struct test_run *t)
{
	struct session *s = t->s;
	const struct kubectl_call *c = create_next(t, ".spec.clusterIP");
	const struct words addresses = words_split(&s->a, buffer_text(&c->out), ' ');
	const unsigned timeout_s = s->request.timeout_s;
	const bool has_several_errors = words_split(&s->a, buffer_text(&c->err), '\n').n > 1;

	if (c->code != 0)
		add_error(t, "objects",
			  has_several_errors
				  ? "it could not be created. See the errors of kubectl above"
				  : messages_reason(c, &s->a));
	if (addresses.n)
		give_namespace_an_owner(t, addresses.v[0]);
	output_progress(&s->output, "Waiting for the pods to start");
	call_wait(s, call_start(s, (struct call_conf){.limit_s = 5 * timeout_s},
				WORDS("wait", "-n", t->namespace, "pods", "--all",
				      "--for=condition=Ready",
				      arena_printf(&s->a, "--timeout=%us", 4 * timeout_s))));
	add_output(t, "objects", "objects",
		   call_run(s, NULL,
			    WORDS("get", "-n", t->namespace, "pods,services,networkpolicies,events",
				  "-o", "json")));
}

/* Adds the agents' status, the API Service, the image and the pull secrets to the test's state. The
 * image comes from the DaemonSet, because a node can forge a mirror pod. The secrets come from the
 * pod, because the pod also lists the pull secrets of its ServiceAccount. */
static int read_cluster(struct test_run *t, const struct agents_pod *agent)
{
	struct session *s = t->s;
	struct kubectl_call *secrets =
		call_start(s, (struct call_conf){0},
			   WORDS("get", "pod", "-n", agent->set->namespace, agent->pod.name, "-o",
				 "jsonpath={.spec.imagePullSecrets[*].name}"));
	struct kubectl_call *api =
		call_start(s, (struct call_conf){0},
			   WORDS("get", "services", "-n", "default", "--field-selector",
				 "metadata.name=kubernetes", "-o", "json"));
	struct words names;

	if (!add_statuses(t))
		return session_fail(
			s, "the agent on %s: it is too old for this command: upgrade Loden",
			agent->pod.node);
	add_output(t, "objects", "Service/kubernetes", api);
	if (!call_wait(s, secrets))
		return session_fail(s, "%s", messages_reason(secrets, &s->a));
	names = words_split(&s->a, buffer_text(&secrets->out), ' ');
	for (size_t i = 0; i < names.n; i++) {
		if (words_is_name(names.v[i]))
			buffer_printf(&t->lines, "secret %s\n", names.v[i]);
	}
	buffer_printf(&t->lines, "image %s\n", agent->set->image);
	return plan(t);
}

static int start(struct test_run *t)
{
	const struct agents_pod *agent = t->plan.n_nodes ? agents_of(t->s, t->plan.nodes[0]) : NULL;
	int r;

	if (!agent)
		return session_fail(t->s,
				    "no Ready node has a running agent. See: kubectl loden status");
	r = read_cluster(t, agent);
	if (r < 0)
		return r;
	buffer_printf(&t->s->output.notes, "Starting pods in the temporary namespace %s.\n",
		      t->namespace);
	r = create_namespace(t);
	if (r < 0)
		return r;
	for (size_t i = 0; i < t->input.n_secrets; i++)
		copy_secret(t, agent->set->namespace, t->input.secrets[i]);
	create_workloads(t);
	return plan(t);
}

/* ---- probes ---- */

static bool is_check_of(const struct test_run *t, const char *client, const char *key)
{
	for (size_t i = 0; i < t->plan.n_checks; i++) {
		const struct conntest_check *c = &t->plan.checks[i];

		if (c->runnable && strcmp(c->key, key) == 0)
			return strcmp(c->client, client) == 0;
	}
	return false;
}

/* Adds the results that a client pod has printed, but only for the checks that belong to that
 * client. */
static void add_results(struct test_run *t, const char *client, struct kubectl_call *c)
{
	_cleanup_(buffer_fini) struct buffer copy = {0};
	const char *text = buffer_text(&c->out);
	bool any = false;

	for (char *line; (line = buffer_next_line(&copy, &text));) {
		const bool is_result = strcmp(text_take_word(&line), "result") == 0;
		const char *key = text_take_word(&line);

		if (!is_result || !is_check_of(t, client, key))
			continue;
		buffer_printf(&t->lines, "result %s %s\n", key, line);
		any = true;
	}
	if (!any || !messages_has_run(c))
		add_error(t, arena_printf(&t->s->a, "probe/%s", client),
			  messages_reason(c, &t->s->a));
}

/* Has the agent on node `i` mark the traffic of that node's client pod as Loden's own
 * (model/firewall/own_traffic.h). Agents up to 0.5.0 reject the command, and record the traffic. */
static struct kubectl_call *declare_client(struct test_run *t, size_t i)
{
	struct session *s = t->s;
	const struct conntest_item *pod =
		conntest_plan_find(&t->input, arena_printf(&s->a, "Pod/client-%zu", i));
	const char *ips[IPV__COUNT] = {0};

	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		if (ip_is_set(&pod->ip[v6]))
			ips[v6] = ip_format(&pod->ip[v6], arena_array(&s->a, char, IP_STRLEN));
	}
	return agents_start(s, agents_of(s, t->plan.nodes[i]), (struct call_conf){0},
			    WORDS("connectivity", "declare", ips[IPV4], ips[IPV6]));
}

static int probe(struct test_run *t)
{
	_cleanup_(buffer_fini) struct buffer input = {0};
	struct session *s = t->s;
	const struct call_conf conf = {.input = &input,
				       .limit_s = s->request.timeout_s + PROBE_MORE_S};
	const size_t n = t->plan.n_nodes;
	const char *clients[CONNTEST_NODES_MAX];
	struct kubectl_call *calls[CONNTEST_NODES_MAX];

	allow_own_traffic(t);
	output_progress(&s->output, "Running the checks");
	for (size_t i = 0; i < n; i++)
		calls[i] = declare_client(t, i);
	for (size_t i = 0; i < n; i++)
		call_wait(s, calls[i]);
	buffer_printf(&input, "%send\n", t->lines.text);
	for (size_t i = 0; i < n; i++) {
		clients[i] = arena_printf(&s->a, "client-%zu", i);
		calls[i] = call_start(s, conf,
				      WORDS("exec", "-n", t->namespace, clients[i], "-c", "loden",
					    "--stdin", "--", "/loden", "connectivity", "probe",
					    clients[i]));
	}
	for (size_t i = 0; i < n; i++) {
		call_wait(s, calls[i]);
		add_results(t, clients[i], calls[i]);
	}
	add_statuses(t);
	return plan(t);
}

static void trace_failure(struct test_run *t, const struct conntest_check *c)
{
	struct session *s = t->s;
	const char *from = arena_printf(&s->a, "pod/%s/%s", t->namespace, c->client), *json = "";
	int r;

	if (!words_is_operand(c->destination)) {
		add_error(t, c->key, "its pod has named an invalid destination");
		return;
	}
	buffer_printf(&s->output.notes, "Tracing a failure from %s to %s.\n", c->client,
		      c->destination);
	s->output.is_quiet = true;
	r = run_why_json(s, from, c->destination, &json);
	s->output.is_quiet = false;
	if (*json)
		add_json(t, "why", c->key, json);
	else
		add_error(t, c->key, r < 0 ? s->failure : "its ends were not found");
}

/* ---- the command ---- */

static int report(struct test_run *t)
{
	struct session *s = t->s;
	struct text text = {arena_array(&s->a, char, TEXT_SIZE), TEXT_SIZE};

	if (s->request.json) {
		char *json = conntest_output_json(&t->plan);

		buffer_add_line(&s->output.data, json);
		free(json);
	} else {
		conntest_report(&t->plan, &s->a, &text);
		buffer_add_text(&s->output.text, text.buf);
	}
	return t->plan.result == CONNTEST_UNKNOWN ? SESSION_EXIT_UNKNOWN
						  : t->plan.result == CONNTEST_BROKEN;
}

int run_test(struct session *s)
{
	struct test_run t = {s, session_new_name(s, "test")};
	const char *target = request_value(&s->request, "--target");
	int r;

	buffer_printf(&t.lines, "namespace %s\n", t.namespace);
	if (target)
		buffer_printf(&t.lines, "target %s\n", target);
	if (request_has(&s->request, "--no-policy"))
		buffer_add_line(&t.lines, "no-policy");
	r = agents_find_loden(s) ?: add_nodes(&t) ?: plan(&t);
	r = r ?: start(&t) ?: probe(&t);
	for (size_t i = 0; r == 0 && i < t.plan.n_checks; i++) {
		if (t.plan.checks[i].needs_why)
			trace_failure(&t, &t.plan.checks[i]);
	}
	r = r ?: plan(&t) ?: report(&t);
	buffer_fini(&t.lines);
	return r;
}
