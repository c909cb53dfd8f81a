/* SPDX-License-Identifier: Apache-2.0 */
#include "kubectl/run/doctor.h"

#include <stdlib.h>
#include <string.h>

#include "kubectl/host_pods.h"
#include "kubectl/run.h"
#include "kubectl/run/migration.h"

#define DOCTOR_MORE_S 10
#define EXIT_RISK     1
#define EXIT_FAULT    3
#define EXIT_CUT_OFF  4
#define LOG_LINES     3

int run_doctor_on(struct session *s, struct targets *t, struct words flags, bool on_hosts)
{
	const struct words words = words_join(&s->a, WORDS("doctor"), flags);
	const struct host_pods_spec spec = {words, .is_tagged = true};
	const int r = on_hosts ? host_pods_run(s, t, &spec) : 0;

	if (r == 0 && !request_has(&s->request, "--fix"))
		targets_visit(s, t,
			      &(struct targets_visit){words, .extra_s = DOCTOR_MORE_S,
						      .is_tagged = true});
	return r;
}

/* ---- agents that do not run: the taints or the log explain why ---- */

static void explain_missing(struct session *s, struct targets_node *n)
{
	const struct words taints = census_taints(s, n->name);

	for (size_t i = 0; i < taints.n; i++) {
		n->appendix = arena_printf(
			&s->a,
			"%s@item %d\nBROKEN: No agent runs on this node: %s\n"
			"  do      # add that toleration to the DaemonSet, or remove the taint\n",
			n->appendix, TAGS_BROKEN, taints.v[i]);
		n->exit_code = EXIT_CUT_OFF;
	}
}

static void explain_down(struct session *s, struct targets_node *n, struct kubectl_call *log)
{
	const struct listings_pod *pod = &n->agent->pod;
	struct words lines;

	call_wait(s, log);
	lines = words_split(&s->a, buffer_text(&log->out), '\n');
	n->appendix = arena_printf(&s->a,
				   "@item %d key agent-down\nFAULT: The agent pod is not running\n"
				   "  seen    %s/%s is %s\n",
				   TAGS_FAULT, n->agent->set->namespace, pod->name, pod->state);
	for (size_t i = 0; i < MIN(lines.n, (size_t)LOG_LINES); i++)
		n->appendix =
			arena_printf(&s->a, "%s          its log: %s\n", n->appendix, lines.v[i]);
}

void run_doctor_print(struct session *s, struct targets *t, struct merge_conf conf)
{
	struct kubectl_call **logs = arena_array(&s->a, struct kubectl_call *, t->n);

	for (size_t i = 0; i < t->n; i++) {
		if (t->v[i].agent && !agents_is_running(t->v[i].agent))
			logs[i] = agents_start_log(s, t->v[i].agent, LOG_LINES, false);
	}
	for (size_t i = 0; i < t->n; i++) {
		if (!t->v[i].agent)
			explain_missing(s, &t->v[i]);
		else if (logs[i])
			explain_down(s, &t->v[i], logs[i]);
	}
	targets_print_merged(s, t, conf);
}

/* ---- the command ---- */

static bool has_no_fault(const struct targets_node *n)
{
	return (n->exit_code == 0 || n->exit_code == EXIT_RISK) && !*n->failures;
}

static int risks_first(const void *one, const void *other)
{
	const struct targets_node *a = one, *b = other;

	return b->exit_code - a->exit_code ?: strcmp(a->name, b->name);
}

/* Moves the nodes without a fault to the end, and sorts them. The previous order came from the
 * agents' reports, which are older than doctor's results. */
static void put_healthy_last(struct session *s, struct targets *t)
{
	struct targets_node *healthy = arena_array(&s->a, struct targets_node, t->n);
	size_t n_healthy = 0, n_others = 0;

	for (size_t i = 0; i < t->n; i++) {
		if (has_no_fault(&t->v[i]))
			healthy[n_healthy++] = t->v[i];
		else
			t->v[n_others++] = t->v[i];
	}
	qsort(healthy, n_healthy, sizeof(*healthy), risks_first);
	memcpy(t->v + n_others, healthy, n_healthy * sizeof(*healthy));
}

/* Reports or removes another pod network's leftovers in the Kubernetes API, which doctor on a node
 * cannot see. Returns the exit code for these leftovers. */
static int check_cluster(struct session *s)
{
	const char *allowed = request_value(&s->request, "--allow") ?: "";
	const bool may_remove = request_has(&s->request, "--yes") &&
				strstr(arena_printf(&s->a, ",%s,", allowed), ",leftovers,");
	const enum migration_leftovers left =
		run_migration_report(s, may_remove, session_remarks(s));

	if (left == MIGRATION_TAINTS_LEFT)
		return EXIT_FAULT;
	return left == MIGRATION_POLICIES_LEFT ? EXIT_RISK : 0;
}

/* Returns the --namespace flag that passes -n on to doctor, or NULL. -n is not passed on if it has
 * selected the agents' namespace. */
static const char *namespace_flag(struct session *s)
{
	const struct request *r = &s->request;
	const bool selects_agents =
		r->loden_namespace && r->loden_namespace == r->maybe_loden_namespace;

	if (!r->namespace || selects_agents || request_has(r, "--fix"))
		return NULL;
	return arena_printf(&s->a, "--namespace=%s", r->namespace);
}

/* Runs doctor again without --namespace on the nodes that have rejected that flag, as agents before
 * 0.7.0 do. */
static int repeat_without_namespace(struct session *s, struct targets *t)
{
	struct targets old = {0};
	struct targets_node **places = arena_array(&s->a, struct targets_node *, t->n);
	int r;

	for (struct targets_node *n = t->v; n < t->v + t->n; n++) {
		if (n->exit_code != SESSION_EXIT_CANNOT)
			continue;
		places[old.n] = n;
		targets_add(s, &old, n->name);
	}
	if (!old.n)
		return 0;
	buffer_add_line(session_remarks(s),
			"Agents before 0.7.0 ignore -n, and check the policies of all namespaces.");
	r = run_doctor_on(s, &old, s->request.flags, true);
	for (size_t i = 0; i < old.n; i++)
		*places[i] = old.v[i];
	return r;
}

static int visit(struct session *s, struct targets *t)
{
	const char *flag = namespace_flag(s);
	const int r = run_doctor_on(s, t, words_join(&s->a, s->request.flags, WORDS(flag)), true);

	return r == 0 && flag ? repeat_without_namespace(s, t) : r;
}

int run_doctor(struct session *s)
{
	_cleanup_(census_fini) struct census census = {0};
	const struct request *request = &s->request;
	const bool fixes = request_has(request, "--fix");
	struct targets t;
	int r, of_cluster;

	if (fixes && !request->node)
		return session_fail(s,
				    "--fix changes one node, so it needs its name: kubectl loden "
				    "doctor NODE --fix");
	if (!fixes && (request_has(request, "--yes") || request_has(request, "--allow")))
		return session_fail(s, "--yes and --allow require --fix");
	r = targets_choose_worst(s, CENSUS_REPORTS, &census, &t);
	r = r ?: visit(s, &t);
	if (r != 0)
		return r;
	put_healthy_last(s, &t);
	if (request->json)
		targets_print_json(s, &t, &s->output.data);
	else if (request->flags.n)
		targets_print(s, &t, &s->output.text);
	else
		run_doctor_print(s, &t, (struct merge_conf){.nodes = &census.records});
	of_cluster = check_cluster(s);
	r = targets_conclude(s, &t);
	return MAX(r, of_cluster);
}
