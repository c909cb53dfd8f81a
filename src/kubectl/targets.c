/* SPDX-License-Identifier: Apache-2.0 */
#include "kubectl/targets.h"

#include <string.h>

#include "kubectl/answers.h"
#include "kubectl/messages.h"

#define NOT_KNOWN  "NOT KNOWN: "
#define GAPS_SHOWN 3

/* ---- choosing ---- */

struct targets_node *targets_add(struct session *s, struct targets *t, const char *node)
{
	t->v = arena_room(&s->a, t->v, t->n, &t->room, sizeof(*t->v));
	t->v[t->n] = (struct targets_node){
		.name = node,
		.agent = agents_of(s, node),
		.warnings = "",
		.exit_code = -1,
		.failures = "",
		.appendix = "",
	};
	return &t->v[t->n++];
}

int targets_check_node(struct session *s, const char *node)
{
	const struct kubectl_call *c = call_run(
		s, NULL,
		WORDS("get", "node", node, "-o", "jsonpath={.metadata.labels.kubernetes\\.io/os}"));

	if (c->code != 0)
		return session_fail(s, "%s", messages_reason(c, &s->a));
	if (c->out.len && strcmp(c->out.text, "linux") != 0)
		return session_fail(s, "the node %s does not run Linux", node);
	return 0;
}

/* Adds the Linux nodes that have a subnet of the pod network, but no agent pod. A Node on which no
 * agent or flanneld has published a lease, such as a virtual kubelet, is not part of the
 * network. */
static void add_without_agent(struct session *s, const struct census *census, struct targets *t)
{
	const struct map *all = &census->records.by_name;

	for (size_t i = 0; i < all->n; i++) {
		const struct node_record *r = map_at(all, i);
		const bool has_subnet = r->object.is_listed && r->object.leased;

		/* Copy the node name, because targets may be used after `census` is freed. */
		if (has_subnet && !r->object.is_windows && !agents_of(s, r->name))
			targets_add(s, t, arena_strdup(&s->a, r->name))->has_no_data = true;
	}
	t->unlisted = census->nodes.failure;
}

int targets_choose_all(struct session *s, const struct census *census, struct targets *ret)
{
	const char *node = s->request.node;

	*ret = (struct targets){0};
	if (node)
		return targets_add(s, ret, node)->agent ? 0 : targets_check_node(s, node);
	for (size_t i = 0; i < s->agents.n_nodes; i++)
		targets_add(s, ret, s->agents.by_node[i]->pod.node);
	if (!ret->n)
		return session_fail(s, "the DaemonSet has no pod");
	add_without_agent(s, census, ret);
	return 0;
}

int targets_find_all(struct session *s, struct targets *ret)
{
	_cleanup_(census_fini) struct census census = {0};
	const int r = agents_find(s);

	if (r == 0 && !s->request.node)
		census_read_nodes(s, &census);
	return r ?: targets_choose_all(s, &census, ret);
}

void targets_add_agents(struct session *s, struct targets *t, const char *only)
{
	for (int is_ready = 0; is_ready <= 1; is_ready++) {
		for (size_t i = 0; i < s->agents.n_nodes; i++) {
			const struct agents_pod *agent = s->agents.by_node[i];
			const bool is_wanted = !only || strcmp(only, agent->pod.node) == 0;

			if (is_wanted && agents_is_ready(agent) == is_ready)
				targets_add(s, t, agent->pod.node);
		}
	}
}

/* Adds the Linux nodes as targets, those in the worst state first. If the Nodes could not be
 * listed, adds the nodes that have agent pods. */
static void add_worst_first(struct session *s, const struct census *census, struct targets *t)
{
	const struct overview all = census_judge(s, census, NULL);

	for (size_t i = 0; i < all.n; i++) {
		if (all.v[i].state != OVERVIEW_NOT_LINUX)
			targets_add(s, t, all.v[i].name);
	}
	if (!all.n)
		targets_add_agents(s, t, NULL);
	t->unlisted = census->nodes.failure;
}

int targets_choose_worst(struct session *s, enum census_depth depth, struct census *census,
			 struct targets *ret)
{
	const struct request *request = &s->request;
	const char *command = request->command->name;
	struct targets t = {0};
	int r;

	if (request->node)
		return targets_find_all(s, ret);
	r = agents_find_loden(s);
	if (r < 0)
		return r;
	output_progress(&s->output, "Reading the status of all nodes");
	r = census_read(s, depth, census);
	if (r < 0)
		return r;
	add_worst_first(s, census, &t);
	if (!t.n)
		return session_fail(s,
				    "the DaemonSet has no pod, so no node is known. Name one: "
				    "kubectl loden %s NODE",
				    command);
	if (t.n > request->nodes_max)
		buffer_printf(
			session_remarks(s),
			"Checking %u of %zu nodes, worst first. For another: kubectl loden %s "
			"%s\n",
			request->nodes_max, t.n, command, t.v[request->nodes_max].name);
	t.n = MIN(t.n, (size_t)request->nodes_max);
	*ret = t;
	return 0;
}

/* ---- visits ---- */

void targets_fail(struct session *s, struct targets_node *n, const char *reason)
{
	n->failures = arena_printf(&s->a, "%s%s\n", n->failures, reason);
}

void targets_fail_truncated(struct session *s, struct targets_node *n)
{
	if (!*n->failures)
		targets_fail(s, n, ANSWERS_TRUNCATED);
	n->output = "";
}

void targets_expect_json(struct session *s, struct targets_node *n)
{
	const char *output = n->output ?: "";
	const bool is_lost = n->exit_code == 0 && !*output && !*n->failures;

	if (is_lost || answers_is_truncated(output))
		targets_fail_truncated(s, n);
}

void targets_start_one(struct session *s, struct targets_node *n, const struct targets_visit *visit)
{
	const struct call_conf conf = {.input = visit->input,
				       .limit_s = s->request.timeout_s + visit->extra_s};
	const bool is_tagged = visit->is_tagged && !n->is_untagged;
	const char *tag = is_tagged ? arena_printf(&s->a, "--tagged=%s", n->name) : NULL;

	if (!n->output)
		n->call = agents_start(s, n->agent, conf,
				       words_join(&s->a, visit->words, WORDS(tag)));
}

void targets_start(struct session *s, struct targets *t, const struct targets_visit *visit)
{
	if (!request_has(&s->request, "--wait"))
		output_progress(&s->output, "Running loden %s in the agent pods",
				visit->words.v[0]);
	for (size_t i = 0; i < t->n; i++)
		targets_start_one(s, &t->v[i], visit);
}

void targets_take(struct session *s, struct targets_node *n)
{
	if (n->output)
		return;
	call_wait(s, n->call);
	n->output = "";
	if (!messages_has_run(n->call)) {
		targets_fail(s, n,
			     arena_printf(&s->a, "cannot reach its agent: %s",
					  messages_reason(n->call, &s->a)));
		return;
	}
	n->output = buffer_text(&n->call->out);
	n->warnings = messages_warnings(n->call, &s->a);
	n->exit_code = n->call->code;
	n->agent->has_answered = true;
	if (n->exit_code == 0 && !text_ends(n->output, "\n"))
		targets_fail_truncated(s, n);
}

void targets_release(struct targets_node *n)
{
	if (n->call)
		call_release(n->call);
	n->output = "";
}

bool targets_refuses_tags(const struct kubectl_call *c)
{
	return c->code == SESSION_EXIT_CANNOT && !c->out.len;
}

void targets_visit(struct session *s, struct targets *t, const struct targets_visit *visit)
{
	targets_start(s, t, visit);
	for (size_t i = 0; visit->is_tagged && i < t->n; i++) {
		struct targets_node *n = &t->v[i];

		if (n->output || call_wait(s, n->call) || !targets_refuses_tags(n->call))
			continue;
		n->is_untagged = true;
		targets_start_one(s, n, visit);
	}
	for (size_t i = 0; i < t->n; i++) {
		if (i && i % SYSTEM_CHILDREN_MAX == 0)
			output_progress(&s->output, "Queried %zu agents", i);
		targets_take(s, &t->v[i]);
	}
}

int targets_exit_code(const struct targets *t)
{
	int worst = 0;

	for (size_t i = 0; i < t->n; i++) {
		worst = MAX(worst, t->v[i].exit_code);
		if (*t->v[i].failures)
			worst = MAX(worst, SESSION_EXIT_CANNOT);
	}
	return worst;
}

/* Prints which nodes are missing from the result, and returns the number of nodes with a
 * failure. */
static size_t note_gaps(struct session *s, const struct targets *t)
{
	struct buffer *notes = &s->output.notes;
	size_t n_failed = 0;

	if (t->unlisted)
		buffer_printf(notes, "Partial result: cannot list the Nodes: %s\n", t->unlisted);
	for (const struct targets_node *n = t->v; n < t->v + t->n; n++) {
		if (*n->failures && n_failed++ < GAPS_SHOWN)
			buffer_printf(notes, "Partial result: node %s: %.*s\n", n->name,
				      (int)strcspn(n->failures, "\n"), n->failures);
	}
	if (n_failed > GAPS_SHOWN)
		buffer_printf(notes, "Partial result: and %zu more\n", n_failed - GAPS_SHOWN);
	return n_failed;
}

/* Returns whether the result lacks a node that the command needs. */
static bool lacks_needed_node(const struct targets *t, enum commands_coverage coverage)
{
	bool has_gap = t->unlisted, has_failed_agent = false;

	for (const struct targets_node *n = t->v; n < t->v + t->n; n++) {
		has_gap |= *n->failures != '\0';
		has_failed_agent |= *n->failures && !n->has_no_data;
	}
	switch (coverage) {
	case COMMANDS_EACH_AGENT:
		return has_failed_agent;
	case COMMANDS_EACH_NODE:
		return has_gap;
	case COMMANDS_ANY_NODE:
		break;
	}
	return false;
}

int targets_conclude(struct session *s, const struct targets *t)
{
	const size_t n_failed = s->request.node ? 0 : note_gaps(s, t);
	const bool is_partial = (n_failed || t->unlisted) && n_failed < t->n;
	int worst = 0;

	if (!is_partial)
		return targets_exit_code(t);
	if (!s->request.allows_partial && lacks_needed_node(t, s->request.command->coverage)) {
		buffer_add_line(&s->output.notes, "To accept that, add --allow-partial.");
		worst = SESSION_EXIT_CANNOT;
	}
	for (size_t i = 0; i < t->n; i++)
		worst = MAX(worst, t->v[i].exit_code);
	return worst;
}

/* ---- output ---- */

const char *targets_text(const struct targets_node *n, struct arena *a)
{
	const char *output = n->output ?: "";
	const bool lacks_feed = *output && !text_ends(output, "\n");

	return arena_printf(a, "%s%s%s%s", output, lacks_feed ? "\n" : "", n->warnings,
			    n->appendix);
}

static void print_failures(const struct targets_node *n, struct buffer *out)
{
	_cleanup_(buffer_fini) struct buffer copy = {0};
	const char *failures = n->failures;

	for (char *line; (line = buffer_next_line(&copy, &failures));)
		buffer_printf(out, NOT_KNOWN "%s\n", line);
}

void targets_print(struct session *s, const struct targets *t, struct buffer *out)
{
	_cleanup_(arena_fini) struct arena a = {0};

	for (size_t i = 0; i < t->n; i++, arena_reset(&a)) {
		if (!s->request.node)
			buffer_printf(out, "\n==== node %s\n", t->v[i].name);
		print_failures(&t->v[i], out);
		answers_add_untagged(targets_text(&t->v[i], &a), out);
	}
}

static const char *adapted(struct session *s, const char *text, const char *node)
{
	_cleanup_(buffer_fini) struct buffer out = {0};

	messages_adapt_advice(text, node, &out);
	return arena_strdup(&s->a, buffer_text(&out));
}

void targets_adapt_advice(struct session *s, struct targets *t)
{
	for (size_t i = 0; i < t->n; i++) {
		struct targets_node *n = &t->v[i];

		n->output = adapted(s, n->output ?: "", n->name);
		n->warnings = adapted(s, n->warnings, n->name);
	}
}

void targets_merge_one(struct session *s, const struct targets_node *n, struct merge *m)
{
	static const struct merge_finding unknown = {.rank = TAGS_UNKNOWN, .key = ""};
	_cleanup_(buffer_fini) struct buffer copy = {0};
	_cleanup_(arena_fini) struct arena a = {0};
	const char *text = targets_text(n, &a), *failures = n->failures;

	if (s->request.json) {
		merge_result(m, &(struct merge_result){n->name, n->exit_code, failures, text});
		return;
	}
	merge_node(m, n->name);
	for (char *line; (line = buffer_next_line(&copy, &failures));)
		merge_finding(m, &unknown, arena_printf(&a, NOT_KNOWN "%s\n", line));
	merge_text(m, text);
}

void targets_print_merged(struct session *s, const struct targets *t, struct merge_conf conf)
{
	_cleanup_(merge_fini) struct merge m = {conf};

	m.conf.out = &s->output.text;
	for (size_t i = 0; i < t->n; i++)
		targets_merge_one(s, &t->v[i], &m);
	merge_print(&m);
}

void targets_print_all_json(struct session *s, const struct targets *t, bool with_flows,
			    const char *about_cluster)
{
	_cleanup_(merge_fini) struct merge m = {.conf.out = &s->output.data};

	for (size_t i = 0; i < t->n; i++)
		targets_merge_one(s, &t->v[i], &m);
	merge_print_json(&m, with_flows, about_cluster);
}

void targets_print_json(struct session *s, struct targets *t, struct buffer *out)
{
	for (size_t i = 0; i < t->n; i++)
		targets_expect_json(s, &t->v[i]);
	if (!s->request.node) {
		targets_print_all_json(s, t, false, "");
		return;
	}
	print_failures(t->v, &s->output.notes);
	buffer_add_text(&s->output.notes, t->v->warnings);
	buffer_add_text(out, t->v->output ?: "");
}
