/* SPDX-License-Identifier: Apache-2.0 */
/* What `why`, `policy allow` and `policy suggest` print survives an upgrade. A seed installs some
 * charts, and chooses one connection. Then all pods are replaced by those of a later release. The
 * connection still works, and the printed text names everyone else whom it admits, also among later
 * installations. `policy try` accepts the suggestion, also without the client's namespace.
 *
 *	policy_advice [SEEDS]
 */
#include <stdio.h>

#include "../unit/suggest_scene.h"
#include "core/flows/replay.h"
#include "diag/core/suggest/advice.h"
#include "diag/core/suggest/drops.h"
#include "diag/core/suggest/verdicts.h"
#include "policy_charts.h"

#define MOST_MEMBERS 24
#define MOST_PODS    3
#define PORT	     5432
#define NOW	     2 /* the revision for which the policies are printed */
#define LATER	     4
#define CLIENT_IP    "203.0.113.7"
#define DENY_ALL(namespace)                                                                    \
	"---\n{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: deny, " \
	"namespace: " namespace "}, spec: {policyTypes: [Ingress, Egress]}}\n"

static unsigned n_seeds = 200, this_seed;
static uint64_t seed;

static unsigned pick(unsigned n)
{
	seed = seed * 6364136223846793005u + 1442695040888963407u;
	return (unsigned)(seed >> 33) % n;
}

/* ---- the cluster ---- */

static struct member {
	const struct chart_workload *of;
	const char *namespace, *release;
	struct flow_pod pods[MOST_PODS]; /* now; the first is of the revision NOW */
	size_t n_pods;
	struct flow_end recorded;
} members[MOST_MEMBERS], *client, *server;

static size_t n_members;

static enum source {
	FROM_POD,
	FROM_HOST_NETWORK, /* a DaemonSet */
	FROM_NODE_PORT,
} source;

static bool is_kind(const struct member *m, const char *kind)
{
	return strcmp(m->of->kind, kind) == 0;
}

static const char *hash_of(unsigned revision)
{
	return arena_printf(&arena, "%uc9bd", 5 + revision);
}

static const char *expand(const char *pattern, const struct member *m, unsigned revision,
			  const char *pod, bool is_primary)
{
	const char *const values[] = {
		['R'] = m->release,
		['V'] = arena_printf(&arena, "1.%u.0", revision),
		['G'] = arena_printf(&arena, "%u", revision),
		['H'] = hash_of(revision),
		['P'] = pod,
		['S'] = is_primary ? "primary" : "replica",
	};
	struct text t = {arena_array(&arena, char, 1000), 1000};

	for (; *pattern; pattern++) {
		if (*pattern == '%')
			text_add(&t, "%s", values[(unsigned char)*++pattern]);
		else
			text_add(&t, "%c",
				 *pattern == '='   ? ' '
				 : *pattern == ',' ? '\n'
						   : *pattern);
	}
	return t.buf;
}

/* Sets the pod's owner and name as its controller does. Returns the labels that this adds. */
static const char *control(const struct member *m, unsigned revision, size_t i,
			   struct flow_pod *pod)
{
	const char *hash = hash_of(revision), *name = pod->owner_name;

	if (is_kind(m, "Deployment") || is_kind(m, "Rollout")) {
		pod->owner_kind = "ReplicaSet";
		pod->owner_name = arena_printf(&arena, "%s-%s", name, hash);
	} else if (is_kind(m, "CronJob")) {
		pod->owner_kind = "Job";
		pod->owner_name = arena_printf(&arena, "%s-%u", name, pod->created_s / 60);
	}
	pod->name = arena_printf(&arena, "%s-%zu", pod->owner_name, i);
	if (strcmp(pod->owner_kind, "Job") == 0)
		return arena_printf(&arena,
				    "job-name %s\nbatch.kubernetes.io/job-name %s\ncontroller-uid "
				    "%s\nbatch.kubernetes.io/controller-uid %s\n",
				    pod->owner_name, pod->owner_name, hash, hash);
	if (strcmp(pod->owner_kind, "ReplicaSet") == 0)
		return arena_printf(&arena, "%spod-template-hash %s\n",
				    is_kind(m, "Rollout") ? "rollouts-" : "", hash);
	if (is_kind(m, "StatefulSet"))
		return arena_printf(&arena,
				    "controller-revision-hash %s\napps.kubernetes.io/pod-index "
				    "%zu\nstatefulset.kubernetes.io/pod-name %s\n",
				    hash, i, pod->name);
	if (is_kind(m, "DaemonSet"))
		return arena_printf(&arena,
				    "controller-revision-hash %s\npod-template-generation %u\n",
				    hash, revision);
	return "";
}

static struct flow_pod pod_of(const struct member *m, unsigned revision, size_t i)
{
	const size_t number = (size_t)(m - members) * MOST_PODS + i;
	struct flow_pod pod = {
		.id = 1 + number,
		.namespace = m->namespace,
		.generate_name = "",
		.owner_kind = m->of->kind,
		.owner_name = expand(m->of->name, m, revision, "", false),
		.ip = {addr(arena_printf(&arena, "10.244.1.%zu", 2 + number))},
		.created_s = BEGIN_S + 3600 * revision,
	};
	const char *added = control(m, revision, i, &pod);
	const char *own = expand(m->of->labels, m, revision, pod.name, i == (revision == LATER));

	pod.labels = netpol_sorted(arena_printf(&arena, "%s%s%s", added, own, own[0] ? "\n" : ""),
				   &arena);
	return pod;
}

static void add_member(const struct chart_workload *w, const char *namespace, const char *release)
{
	struct member *m = &members[n_members++];

	*m = (struct member){w, namespace, release, .n_pods = 1 + pick(MOST_PODS)};
	for (size_t i = 0; i < m->n_pods; i++)
		m->pods[i] = pod_of(m, NOW - (i && pick(3) == 0), i); /* a rollout is under way */
}

static void install_charts(void)
{
	static const char *const releases[] = {"alpha", "beta", "gamma", "delta", "omega"};
	size_t chart = 0;

	n_members = 0;
	for (size_t i = 0, n = 2 + pick(4); i < n; i++) {
		const char *namespace = pick(4) ? "shop" : "ops";

		chart = i && pick(4) == 0 ? chart : pick(ARRAY_SIZE(charts));
		for (const struct chart_workload *w = charts[chart]; w->kind; w++)
			add_member(w, namespace, releases[i]);
	}
	server = &members[pick(n_members)];
	client = &members[pick(n_members)];
	source = pick(4) ? FROM_POD : FROM_HOST_NETWORK + pick(2);
	if (source != FROM_NODE_PORT)
		return;
	/* The Service selects only the server, by a label that no policy uses. */
	add_service(server->namespace, "entry", "entry-hash Exists\n", 80,
		    (struct netpol_port){IPPROTO_TCP, PORT, PORT}, true);
	for (struct flow_pod *p = server->pods; p < server->pods + server->n_pods; p++)
		p->labels =
			netpol_sorted(arena_printf(&arena, "%sentry-hash x\n", p->labels), &arena);
}

/* Records the pod's workload as an agent does, and puts the pod into the store. */
static void put_pod(const struct flow_pod *pod, struct workloads *known)
{
	const struct netpol_profile profile = {pod->namespace, pod->labels, ""};
	const struct workload derived = workloads_derive(pod, &arena);

	workloads_put(known, &derived);
	store_put(&present, &(struct netpol_item){.id = pod->id,
						  .name = pod->name,
						  .profile = &profile,
						  .ip = {pod->ip[IPV4]},
						  .kind = NETPOL_POD});
}

static void record_workload(const struct workload *w)
{
	const struct flow_end end =
		workload(arena_strdup(&arena, w->namespace), arena_strdup(&arena, w->kind),
			 arena_strdup(&arena, w->name), arena_strdup(&arena, w->labels));

	for (struct member *m = members; m < members + n_members; m++) {
		const struct workload own = workloads_derive(&m->pods[0], &arena);

		if (flow_id_of_workload(&own) == flow_id_of_workload(w))
			m->recorded = end;
	}
}

#define FOR_EACH_POD(pod)                                                                    \
	for (const struct member *m_ = members; m_ < members + n_members; m_++)              \
		for (const struct flow_pod *(pod) = m_->pods; (pod) < m_->pods + m_->n_pods; \
		     (pod)++)

static const struct pod_ports no_ports = {"", "", ""};

static void begin_seed(void **state, unsigned number, enum flow_verdict verdict)
{
	const struct known_workload *w;
	struct workloads known = {0};
	struct flow_end from;

	seed = this_seed = number;
	begin_scene(state);
	install_charts();
	FOR_EACH_POD(pod) put_pod(pod, &known);
	for (size_t at = MAP_END; (w = map_previous(&known.by_id, &at));)
		record_workload(w->workload);
	workloads_fini(&known);
	from = source == FROM_POD ? client->recorded : node("worker-b", "10.244.2.0");
	saw(from, server->recorded, PORT)->verdict = verdict;
	templates.namespaces = "shop\nops\n";
	templates_begin(&templates, &history);
	FOR_EACH_POD(pod) templates_put(&templates, pod, &no_ports);
	templates_end(&templates, &history);
	if (verdict == FLOW_DROPPED)
		put_policies(&present, DENY_ALL("shop") DENY_ALL("ops"));
}

/* ---- after the upgrade ---- */

static const char *printed, *said; /* the YAML; all that the user reads, without line breaks */

static struct {
	unsigned working, warned, named, denied;
} totals;

static void begin_printing(void)
{
	printed = said = "";
}

static void print(const char *policies, const char *warnings)
{
	char *words = arena_printf(&arena, "%s%s%s", said, policies, warnings), *at;

	for (at = words; (at = strstr(at, "\n# ")); at++) {
		if (at > words && !strchr(".-", at[-1]))
			memmove(at, at + 2, strlen(at + 2) + 1);
	}
	printed = arena_printf(&arena, "%s%s", printed, policies);
	said = words;
}

static void expect(bool holds, const char *what, const struct member *m)
{
	if (!holds) {
		fputs(said, stderr); /* cmocka would cut it */
		fail_msg("seed %u: %s: %s %s/%s", this_seed, what, m->of->kind, m->namespace,
			 m->pods[0].owner_name);
	}
}

/* Does a warning have this heading, and the workload in its list? */
static bool warns(const char *heading, const struct member *m)
{
	const char *name = m->recorded.workload->name;

	for (const char *at = said; (at = strstr(at, heading)); at++) {
		const char *list = arena_printf(
			&arena, "%.*s", (int)strcspn(strstr(at, ": "), "\n"), strstr(at, ": "));

		if (strstr(list, name))
			return true;
	}
	return false;
}

static struct flow_end upgraded(const struct member *m, size_t i)
{
	const struct flow_pod pod = pod_of(m, LATER, i);
	struct workload *w = arena_new(&arena, struct workload);

	*w = (struct workload){m->namespace, "Pod", pod.name, pod.labels};
	return (struct flow_end){FLOW_END_WORKLOAD, w};
}

/* Workloads that share a policy get one warning about its selector, under the first one's name. */
static bool shares_a_general_selector(const struct member *m)
{
	return warns("each gets the rules of all", m) && strstr(said, "every later pod");
}

/* Does the text say that `m` gets the rules of `meant`? */
static bool is_named(const struct member *m, const struct member *meant)
{
	const bool is_job = is_kind(m, "Job") || is_kind(m, "CronJob");

	if (m == meant)
		return true;
	if (strcmp(m->namespace, meant->namespace) != 0)
		return false;
	if (is_job && strstr(said, "apply to every Job of the namespace"))
		return true;
	if (!m->recorded.workload && m->of == meant->of)
		return warns("every later pod", meant) || shares_a_general_selector(meant);
	return m->recorded.workload && warns("each gets the rules of all", m) &&
	       warns("each gets the rules of all", meant);
}

static void check_needed(struct flow_end from)
{
	for (size_t i = 0; i < MOST_PODS; i++) {
		const bool works = allows(from, upgraded(server, i), PORT);
		const bool is_warned_of =
			(server->of->may_break && warns("may change", server)) ||
			(from.workload && client->of->may_break && warns("may change", client));

		expect(works || is_warned_of, "the upgrade cuts off the server", server);
		expect(!allows(from, upgraded(server, i), PORT + 1), "another port is open",
		       server);
		totals.working += works;
		totals.warned += !works;
	}
}

static void check_others(void)
{
	for (const struct member *to = members; to < members + n_members; to++) {
		const struct flow_end target = upgraded(to, 0);

		if (allows(outside("198.51.100.1"), target, PORT))
			expect(strstr(said, "open to all addresses") && is_named(to, server),
			       "it is open to the internet", to);
		for (const struct member *from = members; from < members + n_members; from++) {
			if (!allows(upgraded(from, 0), target, PORT)) {
				totals.denied++;
				continue;
			}
			expect(is_named(to, server), "this server is not named", to);
			expect(source == FROM_POD && is_named(from, client),
			       "this client is not named", from);
			totals.named += to != server || from != client;
		}
	}
}

static void check_upgrade(void)
{
	static const struct chart_workload later[] = {
		{"Deployment", "%R", "app=%R"}, {"Job", "%R-job", ""}, {"ReplicaSet", "%R", ""}};

	store_fini(&applied);
	applied = (struct store){0};
	put_policies(&applied,
		     arena_printf(&arena, DENY_ALL("shop") DENY_ALL("ops") "%s", printed));
	for (size_t i = 0; source == FROM_POD && i < MOST_PODS; i++)
		check_needed(upgraded(client, i));
	if (source != FROM_POD) {
		check_needed(outside("10.244.1.0"));
		check_needed(outside("10.244.2.0"));
		expect(strstr(said, "and its hostNetwork pods"), "nodes are not named", server);
	}
	if (source == FROM_NODE_PORT) {
		check_needed(outside(CLIENT_IP));
		expect(strstr(said, "externalTrafficPolicy: Local"), "no fix is named", server);
	} else {
		expect(!allows(outside(CLIENT_IP), upgraded(server, 0), PORT), "it is open",
		       server);
	}
	for (size_t i = 0; i < ARRAY_SIZE(later); i++)
		add_member(&later[i], "shop", "stranger");
	add_member(server->of, server->namespace, "later");
	add_member(client->of, client->namespace, "latest");
	check_others();
}

static void report(void)
{
	printf("%u work, %u are in a warning; %u others are named, and %u denied\n", totals.working,
	       totals.warned, totals.named, totals.denied);
	assert_true(totals.working > 10 * totals.warned);
	memset(&totals, 0, sizeof(totals));
}

/* ---- the commands ---- */

static void ask_why(void)
{
	struct review_flow f = {
		{client->pods[0].ip[IPV4], server->pods[0].ip[IPV4], IPPROTO_TCP, PORT}};
	struct review review = review_begin(&present, &arena);
	struct suggestion_advice policies;
	struct advice advice;

	if (source != FROM_POD)
		f.flow.from = addr(source == FROM_NODE_PORT ? CLIENT_IP : "10.244.2.0");
	if (source == FROM_NODE_PORT)
		f.snat = addr("10.244.2.0");
	assert_true(advice_begin(&advice, &review, &f));
	/* The status of a new Pod may lack its address. */
	if (pick(4) == 0)
		server->pods[0].ip[IPV4] = (struct ip){0};
	FOR_EACH_POD(pod) advice_put_pod(&advice, pod, &no_ports);
	policies = advice_finish(&advice, cluster);
	suggested_advice(&policies, &TEXT(yaml));
	advice_fini(&advice);
	print(strstr(yaml, "---\n"), "");
}

static void the_policies_of_why_last(void **state)
{
	for (unsigned i = 0; i < n_seeds; i++) {
		begin_seed(state, i, FLOW_DROPPED);
		put_namespaces();
		begin_printing();
		ask_why();
		check_upgrade();
		expect(!allows(outside("198.51.100.1"), upgraded(server, 0), PORT),
		       "it is open to the internet", server);
	}
	report();
}

static void why_prints_no_policy_for_a_pod_that_is_gone(void **state)
{
	struct suggestion_advice policies;
	struct review_flow f = {{addr(CLIENT_IP), .protocol = IPPROTO_TCP, .port = PORT}};
	struct review review;
	struct advice advice;

	begin_seed(state, 0, FLOW_DROPPED);
	f.flow.to = server->pods[0].ip[IPV4];
	review = review_begin(&present, &arena);
	assert_true(advice_begin(&advice, &review, &f));
	policies = advice_finish(&advice, cluster);
	suggested_advice(&policies, &TEXT(yaml));
	advice_fini(&advice);
	has(yaml, "No policy is suggested: the Pod ");
	has_not(yaml, "---");
}

static void the_policies_of_allow_last(void **state)
{
	for (unsigned i = 0; i < n_seeds; i++) {
		begin_seed(state, i, FLOW_DROPPED);
		cluster.allows_ranges =
			source == FROM_NODE_PORT; /* the client may enter at any node */
		put_namespaces();
		begin_printing();
		for (int ops = 0; ops < 2; ops++) {
			const struct view_filter chosen = {.namespace = ops ? "ops" : "shop"};

			result = drops_allow(&history, &cluster, &chosen, "", &arena);
			suggested_yaml(result, &TEXT(yaml));
			suggested_notes(result, &TEXT(remarks));
			print(yaml, result->n_policies ? remarks : "");
		}
		check_upgrade();
	}
	report();
}

static void the_policies_of_suggest_last(void **state)
{
	for (unsigned i = 0; i < n_seeds; i++) {
		begin_seed(state, i, FLOW_ALLOWED);
		cluster.allows_ranges =
			source == FROM_NODE_PORT; /* the client may enter at any node */
		begin_printing();
		suggest_for(server->namespace);
		print(yaml, remarks);
		if (strcmp(client->namespace, server->namespace) != 0) {
			suggest_for(client->namespace);
			print(yaml, remarks);
		}
		check_upgrade();
	}
	report();
}

static void try_accepts_the_suggestion(void **state)
{
	for (unsigned i = 0; i < n_seeds; i++) {
		struct review before, after;

		begin_seed(state, i, FLOW_ALLOWED);
		if (strcmp(client->namespace, server->namespace) != 0 && pick(2))
			deleted_namespace = client->namespace;
		suggest_for(server->namespace);
		said = yaml;
		before = review_begin(&present, &arena);
		put_policies(&present, yaml);
		after = review_begin(&present, &arena);
		after.subnet[IPV4] = before.subnet[IPV4] = nodes[0].subnet[IPV4];
		verdicts_drop_deleted(&present, &history);
		expect(history.n_records || deleted_namespace[0], "its record is lost", server);
		replay_keep_ending(&history, &before, &before, &after);
		expect(!history.n_records, "policy try finds a denied connection", server);
	}
}

int main(int argc, char **argv)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_teardown(the_policies_of_why_last, end_scene),
		cmocka_unit_test_teardown(why_prints_no_policy_for_a_pod_that_is_gone, end_scene),
		cmocka_unit_test_teardown(the_policies_of_allow_last, end_scene),
		cmocka_unit_test_teardown(the_policies_of_suggest_last, end_scene),
		cmocka_unit_test_teardown(try_accepts_the_suggestion, end_scene),
	};

	if (argc > 1)
		n_seeds = (unsigned)text_number(argv[1]);
	return cmocka_run_group_tests(tests, NULL, NULL);
}
