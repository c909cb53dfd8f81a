/* SPDX-License-Identifier: Apache-2.0 */
#include "kubectl/run/status.h"

#include <stdlib.h>
#include <string.h>

#include "kubectl/messages.h"
#include "kubectl/run.h"
#include "kubectl/run/cause.h"
#include "kubectl/run/migration.h"
#include "kubectl/targets.h"
#include "model/health/status_report.h"
#include "view/overview_json.h"
#include "view/table.h"
#include "wire/lines_json.h"

#define WAIT_S	      300 /* the total time for --wait if --timeout is not given */
/* The time limit for each request with --wait. --timeout then limits the total time. */
#define REQUEST_S     15
#define FIRST_CHECK_S 10 /* the least time for the first check, even with a shorter --timeout */
#define PAUSE_MS      2000
#define EXIT_FAULT    1
/* The size of the report's buffer in bytes. --all adds 4 times the size of the node records, and
 * NODE_SIZE bytes for each node. */
#define REPORT_SIZE   (256u << 10)
#define NODE_SIZE     4096
#define LABEL	      "%-11s "

/* What one round of `status` has found. */
struct status_round {
	struct buffer out;
	struct symptom symptom;
};

static void round_fini(struct status_round *round)
{
	buffer_fini(&round->out);
}

/* ---- --for ---- */

static bool is_setting(const char *wanted, struct arena *a)
{
	for (size_t i = 0; i < SETTING__COUNT; i++) {
		const struct words values = words_split(a, overview_settings[i].values, '|');

		for (size_t k = 0; k < values.n; k++) {
			if (strcmp(wanted, arena_printf(a, "%s=%s", overview_settings[i].name,
							values.v[k])) == 0)
				return true;
		}
	}
	return false;
}

static int check_settings(struct session *s, const char *list)
{
	const struct words wanted = words_split(&s->a, list, ',');
	bool are_valid = wanted.n && !strstr(arena_printf(&s->a, ",%s,", list), ",,");
	const char *all = "";

	if (s->request.node)
		return session_fail(s, "--for waits for all nodes, so it takes no NODE");
	for (size_t i = 0; i < wanted.n; i++)
		are_valid &= is_setting(wanted.v[i], &s->a);
	for (size_t i = 0; i < SETTING__COUNT; i++)
		all = arena_printf(&s->a, "%s%s%s=(%s)", all, i ? ", " : "",
				   overview_settings[i].name, overview_settings[i].values);
	return are_valid ? 0 : session_fail(s, "--for takes %s", all);
}

static bool waits(const struct request *r)
{
	return request_has(r, "--wait") || request_has(r, "--for");
}

/* ---- without the Nodes ---- */

static void set_pod_cells(const void *arg, size_t i, struct arena *a, const char *ret[])
{
	const struct listings_pod *pod = &((const struct targets_node *)arg)[i].agent->pod;

	ret[0] = pod->node;
	ret[1] = arena_printf(a, "%s, %s", pod->ready, pod->state);
}

/* Lists the agent pods, first those that are not ready. */
static int report_pods(struct session *s, const struct census *census, struct buffer *out)
{
	const struct request *r = &s->request;
	struct table table = {.columns = {{"NODE"}, {"AGENT"}}, .cells = set_pod_cells};
	struct targets pods = {0};
	bool any_down;

	targets_add_agents(s, &pods, r->node);
	any_down = pods.n && !agents_is_ready(pods.v->agent);
	table.arg = pods.v;
	table.n_rows = request_has(r, "--all") ? pods.n : MIN(pods.n, (size_t)r->nodes_max);
	table_print(&table, out);
	if (table.n_rows < pods.n)
		buffer_printf(out, "and %zu more\n", pods.n - table.n_rows);
	buffer_printf(out, "NOT KNOWN: the conditions of the Nodes: %s\n", census->nodes.failure);
	return any_down && !r->json ? EXIT_FAULT : SESSION_EXIT_CANNOT;
}

/* ---- all nodes ---- */

static void add_notes(struct session *s, const struct census *census, const struct overview *all,
		      struct buffer *out)
{
	const struct overview_node *bare = all->v;
	struct words taints = {0};

	while (bare < all->v + all->n && bare->state != OVERVIEW_NO_AGENT)
		bare++;
	if (bare < all->v + all->n)
		taints = census_taints(s, bare->name);
	for (size_t i = 0; i < taints.n; i++)
		buffer_printf(out, LABEL "%s\n", "note", taints.v[i]);
	if (census->reports.failure)
		buffer_printf(out, LABEL "the agents' reports cannot be read: %s\n", "note",
			      census->reports.failure);
	if (census->events.failure)
		buffer_printf(out, LABEL "the age of reports is unknown: %s\n", "note",
			      census->events.failure);
}

/* Returns the nodes that decide the exit code. --allow-partial leaves out those that have not
 * answered, unless none has. */
static struct overview deciding_nodes(struct session *s, const struct overview *all)
{
	struct overview rest = *all;
	bool any_known = false;

	if (!s->request.allows_partial)
		return *all;
	rest.v = arena_array(&s->a, struct overview_node, all->n);
	rest.n = 0;
	for (const struct overview_node *n = all->v; n < all->v + all->n; n++) {
		if (n->state == OVERVIEW_NOT_KNOWN) {
			rest.n_faults--;
			continue;
		}
		rest.v[rest.n++] = *n;
		any_known |= n->state != OVERVIEW_NOT_LINUX;
	}
	return any_known ? rest : *all;
}

/* Returns whether --wait must continue, and appends the reasons to `report`. */
static bool add_pending(struct session *s, const struct overview *nodes, struct text *report)
{
	const char *wanted = request_value(&s->request, "--for");

	if (overview_pending(nodes, wanted ?: "", report))
		return true;
	/* Wait for a ready DNS pod. In a new cluster no node has pods yet, so no agent probes
	 * DNS. */
	if (wanted || nodes->n_faults || !census_awaits_dns(s, nodes))
		return false;
	text_add(report, LABEL "for a ready pod of cluster DNS\n", "waiting");
	return true;
}

/* Prints the status of the nodes in the census, and returns the exit code. */
static int report_cluster(struct session *s, const struct census *census, bool json,
			  struct buffer *out, struct symptom *ret_symptom)
{
	const struct request *r = &s->request;
	struct text report = {.size_bytes = REPORT_SIZE};
	_cleanup_(arena_fini) struct arena a = {0};
	struct overview all, deciding;
	bool is_pending;

	if (census->forbidden)
		buffer_add_line(out,
				"You may not query the agents (pods/exec), so this is what they "
				"have reported to Kubernetes.");
	if (census->nodes.failure)
		return report_pods(s, census, out);
	all = census_judge(s, census, r->node);
	if (!census->forbidden)
		*ret_symptom = symptom_choose(&all);
	report.size_bytes +=
		request_has(r, "--all") ? 4 * census->records.a.used_bytes + NODE_SIZE * all.n : 0;
	report.buf = arena_array(&a, char, report.size_bytes);
	if (!json) {
		census_adapt_advice(s, &all);
		overview_report(&all, request_has(r, "--all"), &report);
	}
	deciding = deciding_nodes(s, &all);
	is_pending = waits(r) && add_pending(s, &deciding, &report);
	if (json) {
		overview_json(&all, out);
	} else {
		buffer_add_text(out, report.buf);
		add_notes(s, census, &all, out);
	}
	return deciding.n_faults || is_pending ? EXIT_FAULT : 0;
}

void run_status_print(struct session *s, const struct census *census, struct buffer *out)
{
	report_cluster(s, census, false, out, &(struct symptom){0});
}

/* Reads and prints the status. `forbidden` is an earlier call that was denied pods/exec, or
 * NULL. */
static int check_cluster(struct session *s, const struct kubectl_call *forbidden,
			 struct status_round *round)
{
	_cleanup_(census_fini) struct census census = {.forbidden = forbidden};
	const bool needs_all = request_has(&s->request, "--for");
	const enum census_depth depth = needs_all ? CENSUS_ALL : CENSUS_STATUS;
	const int r = census_read(s, forbidden ? CENSUS_REPORTS : depth, &census);

	if (r < 0)
		return r;
	if (census.forbidden && (s->request.json || needs_all))
		return session_fail(s, "-o json and --for need to query the agents: %s",
				    messages_reason(census.forbidden, &s->a));
	return report_cluster(s, &census, s->request.json, &round->out, &round->symptom);
}

/* ---- one node ---- */

/* Returns the exit code for the agent's JSON answer. The exit code of `loden status` is not enough,
 * because that code only shows whether the node is ready. */
static int judge_node(struct session *s, const struct targets_node *n, struct symptom *ret_symptom)
{
	_cleanup_(node_records_fini) struct node_records all = {0};
	struct overview_node node;

	if (!node_records_add_answer(&all, n->name, n->output, n->exit_code))
		return 0;
	node_records_get(&all, n->name)->pod_state = n->agent->pod.state;
	node = overview_judge(node_records_get(&all, n->name), 0, &s->a);
	*ret_symptom =
		symptom_choose(&(struct overview){&node, 1, overview_needs_attention(&node)});
	return overview_needs_attention(&node) ? EXIT_FAULT : 0;
}

/* Prints the report from an agent's Lease as JSON. The report has a subset of the members of `loden
 * status --json`, so the same JSON queries work on both. */
static void print_report_json(const char *report, int64_t age_s, struct buffer *out)
{
	json_t *status = json_loads(report, JSON_DISABLE_EOF_CHECK, NULL) ?: json_object();
	char *text;

	json_object_set_new(status, "report_age_s", json_integer(age_s));
	text = lines_json_print(status);
	buffer_add_line(out, text);
	free(text);
}

/* Prints what the node has reported to Kubernetes, if its agent has a current report. */
static void print_report(struct session *s, const struct targets_node *n,
			 struct status_round *round)
{
	_cleanup_(census_fini) struct census census = {
		.lease_name = arena_printf(&s->a, STATUS_REPORT_PREFIX "%s", n->name)};
	const struct node_record *record;

	census_add_failure(&census, n->name, messages_reason(n->call, &s->a));
	if (census_read(s, CENSUS_REPORTS, &census) != 0 || census.nodes.failure)
		return;
	record = node_records_get(&census.records, n->name);
	if (record->source != NODE_SOURCE_REPORT)
		return;
	buffer_clear(&round->out);
	if (s->request.json) {
		const struct overview node = census_judge(s, &census, n->name);

		round->symptom = symptom_choose(&node);
		print_report_json(census.report_json, record->report_age_s, &round->out);
	} else {
		report_cluster(s, &census, false, &round->out, &round->symptom);
	}
}

static int check_node(struct session *s, struct status_round *round)
{
	struct buffer *out = &round->out;
	const struct targets_visit as_json = {WORDS("status", "--json")};
	struct targets t, text = {0};
	const struct targets *shown = s->request.json ? &t : &text;
	const int r = targets_find_all(s, &t);

	if (r < 0)
		return r;
	if (!s->request.json)
		targets_add(s, &text, t.v->name);
	targets_start(s, &t, &as_json);
	targets_visit(s, &text, &(struct targets_visit){WORDS("status")});
	targets_take(s, t.v);
	if (messages_is_exec_forbidden(t.v->call))
		return check_cluster(s, t.v->call, round);
	if (s->request.json) {
		targets_print_json(s, &t, out);
	} else {
		targets_expect_json(s, t.v);
		if (!*text.v->failures) /* without the JSON, the exit code is not known */
			text.v->failures = t.v->failures;
		targets_adapt_advice(s, &text);
		targets_print(s, &text, out);
	}
	if (shown->v->exit_code < 0 && agents_is_running(t.v->agent))
		print_report(s, t.v, round);
	return MAX(judge_node(s, t.v, &round->symptom), targets_exit_code(shown));
}

/* ---- the command ---- */

static struct buffer *stream_for(struct session *s, int code, const struct buffer *status)
{
	const bool is_failure =
		code == SESSION_EXIT_CANNOT && !text_begins(buffer_text(status), "{");

	if (!s->request.json)
		return &s->output.text;
	return is_failure ? &s->output.notes : &s->output.data;
}

static int check(struct session *s, struct status_round *round)
{
	return s->request.node ? check_node(s, round) : check_cluster(s, NULL, round);
}

/* Repeats the check until everything is ready, or until s->deadline_ms. Each round that ends in
 * time replaces `last`. Returns the exit code of the last such round, or `code` if there is
 * none. */
static int wait_until_ready(struct session *s, int code, struct status_round *last)
{
	for (uint64_t now_ms; code != 0 && (now_ms = system_now_ms()) < s->deadline_ms;) {
		_cleanup_(round_fini) struct status_round next = {0};
		const char *failure = s->failure;
		int r;

		output_progress(&s->output, "Waiting for all to be ready");
		session_end_round(s, code,
				  (unsigned)MIN(s->deadline_ms - now_ms, (uint64_t)PAUSE_MS));
		r = check(s, &next);
		if (system_now_ms() > s->deadline_ms) {
			/* End this round's calls, because they may still write to the round's
			 * census, which is already freed. */
			calls_fini(&s->calls);
			s->failure = failure;
			break;
		}
		code = r;
		last->symptom = next.symptom;
		buffer_clear(&last->out);
		buffer_add_text(&last->out, buffer_text(&next.out));
	}
	return code;
}

/* Searches for the cause of the symptom, and inserts the result in front of the status. Returns
 * whether a cause is proven. */
static bool add_cause(struct session *s, struct status_round *round)
{
	const struct cause cause = run_cause_find(s, &round->symptom);

	if (s->request.json)
		cause_insert_json(&cause, &round->out);
	else
		cause_insert_text(&cause, &round->out);
	return cause.trace.result == CAUSE_PROVEN;
}

/* Prints the status, and the leftovers of another pod network. Returns whether the leftovers
 * include taints. Taints are a fault, so they are printed before the status. */
static bool print_with_migration(struct session *s, int code, const struct buffer *status)
{
	_cleanup_(buffer_fini) struct buffer migration = {0};
	bool has_taints = false;

	s->deadline_ms = 0;
	if (code >= 0 && !s->request.node)
		has_taints = run_migration_report(s, false, &migration) == MIGRATION_TAINTS_LEFT;
	if (has_taints)
		buffer_add_text(session_remarks(s), buffer_text(&migration));
	buffer_add_text(stream_for(s, code, status), buffer_text(status));
	if (!has_taints)
		buffer_add_text(session_remarks(s), buffer_text(&migration));
	return has_taints;
}

int run_status(struct session *s)
{
	_cleanup_(round_fini) struct status_round round = {0};
	struct request *r = &s->request;
	const char *wanted = request_value(r, "--for");
	const unsigned limit_s = waits(r) ? r->given_timeout_s ?: WAIT_S : 0;
	const unsigned first_s = MAX(limit_s, (unsigned)FIRST_CHECK_S);
	uint64_t began_ms;
	bool has_taints;
	int code = wanted ? check_settings(s, wanted) : 0;

	if (limit_s)
		r->timeout_s = MIN(first_s, (unsigned)REQUEST_S);
	code = code ?: context_open(s);
	began_ms = system_now_ms();
	if (limit_s)
		s->deadline_ms = began_ms + first_s * 1000ull;
	code = code ?: agents_find_loden(s);
	output_progress(&s->output, "Reading the status");
	code = code ?: check(s, &round);
	if (limit_s && (code > 0 || s->saw_outage)) {
		s->deadline_ms = began_ms + limit_s * 1000ull;
		code = wait_until_ready(s, code, &round);
	}
	/* With --wait, search for the cause only once, after the wait has failed. The cause of a
	 * lost probe does not change an exit code of 0, because probes are also lost while CoreDNS
	 * restarts. */
	if (code == 0 && round.symptom.fault == FAULT_CLUSTER_DNS_WRONG_ADDRESS)
		code = add_cause(s, &round) ? EXIT_FAULT : 0;
	else if (code > 0 || (code == 0 && !limit_s))
		add_cause(s, &round);
	has_taints = print_with_migration(s, code, &round.out);
	if (code > 0 && limit_s)
		buffer_printf(&s->output.notes, "kubectl-loden: still not ready after %u s\n",
			      limit_s);
	return has_taints ? MAX(code, EXIT_FAULT) : code;
}
