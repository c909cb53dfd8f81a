/* SPDX-License-Identifier: Apache-2.0 */
#include "kubectl/run/trace.h"

#include <string.h>

#include "kubectl/messages.h"

#define SEND_MORE_S 30

/* ---- locating ---- */

/* Returns whether an agent must choose a pod: an end is a Deployment, or the client is a Service.
 * The plugin then uses `cluster resolve`, which an agent of 0.3.0 rejects. With `cluster where`,
 * such an agent would misread the end. */
static bool needs_pod_of_workload(const struct trace_question *q)
{
	static const char deployments[] = "deploy\ndeployment\ndeployments";

	if (strchr(q->to, '/') && text_has_line(deployments, q->to, strcspn(q->to, "./")))
		return true;
	return strchr(q->from, '/') &&
	       (text_has_line(deployments, q->from, strcspn(q->from, "./")) ||
		text_has_line("svc\nservice\nservices", q->from, strcspn(q->from, "/")));
}

static struct agents_pod *agent_on(const struct targets *nodes, const char *name)
{
	for (size_t i = 0; i < nodes->n; i++) {
		if (strcmp(nodes->v[i].name, name) == 0)
			return nodes->v[i].agent;
	}
	return NULL;
}

static void add_nodes(struct session *s, struct trace_route *r)
{
	targets_add(s, &r->nodes, r->ends.node);
	for (size_t i = 0; i < r->ends.n_paths; i++) {
		bool is_new = true;

		for (size_t k = 0; k < r->nodes.n; k++)
			is_new &= strcmp(r->nodes.v[k].name, r->ends.paths[i].node) != 0;
		if (is_new)
			targets_add(s, &r->nodes, r->ends.paths[i].node);
	}
}

int trace_locate(struct session *s, const struct trace_question *q, struct trace_route *ret,
		 const char **ret_commands)
{
	const struct agents_answer answer =
		agents_ask_any(s, NULL, SESSION_EXIT_CANNOT,
			       WORDS("cluster", needs_pod_of_workload(q) ? "resolve" : "where",
				     q->namespace, q->from, q->to));
	const struct kubectl_call *c = answer.call;
	struct trace_route r = {0};

	if (answer.failure && (!c || c->code != SESSION_EXIT_UNKNOWN))
		return session_fail(
			s, "%s%s",
			answer.is_too_old ? "cannot choose a pod of a Deployment or Service: " : "",
			answer.failure);
	buffer_add_text(&s->output.notes, messages_warnings(c, &s->a));
	*ret_commands = buffer_text(&c->out);
	if (c->code != 0)
		return c->code;
	if (!answers_read_ends(buffer_text(&c->out), &s->a, &r.ends))
		return session_fail(s,
				    "the agent on %s has located %s and %s with an invalid name or "
				    "address. Check that node and its image",
				    answer.node, q->from, q->to);
	if (r.ends.place == ANSWERS_OUTSIDE)
		return session_fail(s,
				    "no Node has the address %s. For an external client, give the "
				    "target address and port",
				    r.ends.from);
	if (r.ends.place == ANSWERS_ANYWHERE) {
		r.ends.node = answer.node;
		buffer_printf(&s->output.notes,
			      "No Node has either address, so the probes are injected on %s.\n",
			      answer.node);
	}
	add_nodes(s, &r);
	*ret = r;
	return 0;
}

/* ---- sending ---- */

struct attempt {
	struct session *s;
	const struct trace_question *question;
	const struct trace_route *route;
	const struct answers_path *paths[ANSWERS_PATHS_MAX]; /* the paths that are watched */
	struct kubectl_call *watchers[ANSWERS_PATHS_MAX];
	size_t n_paths;
};

static void start_watchers(struct attempt *a)
{
	struct session *s = a->s;
	/* A watcher's time limit must cover the wait for the other watchers, and then the
	 * probes. */
	const struct call_conf conf = {.awaits_input = true,
				       .limit_s = 2 * (s->request.timeout_s + SEND_MORE_S)};
	const unsigned ready_s = a->question->watchers_ready_s ?: s->request.timeout_s;
	const uint64_t ready_ms = system_now_ms() + ready_s * 1000ull;

	for (size_t i = 0; i < a->n_paths; i++) {
		const struct answers_path *p = a->paths[i];

		a->watchers[i] = agents_start(s, agent_on(&a->route->nodes, p->node), conf,
					      WORDS("why", "--watch", p->from, p->to));
	}
	for (size_t i = 0; i < a->n_paths; i++) {
		const uint64_t end_ms = a->watchers[i]->deadline_ms;

		a->watchers[i]->deadline_ms = ready_ms;
		call_wait_for_line(s, a->watchers[i], "watching");
		a->watchers[i]->deadline_ms = end_ms;
	}
}

/* Copies a watcher's facts, except for a line "end", which would hide the facts of later
 * watchers. */
static void add_seen(const struct kubectl_call *watcher, struct buffer *seen)
{
	_cleanup_(buffer_fini) struct buffer copy = {0};
	const char *text = buffer_text(&watcher->out);

	if (watcher->code == CALL_KILLED || !text_begins(text, "watching\n"))
		return;
	text += strlen("watching\n");
	for (char *line; (line = buffer_next_line(&copy, &text));) {
		if (strcmp(line, "end") != 0)
			buffer_add_line(seen, line);
	}
}

/* Ends the watchers, and collects their facts in `seen`, which becomes the sending agent's
 * input. */
static void end_watchers(struct attempt *a, struct buffer *seen)
{
	_cleanup_(buffer_fini) struct buffer end = {0};

	buffer_add_line(&end, "end");
	for (size_t i = 0; i < a->n_paths; i++)
		call_send(a->s, a->watchers[i], &end);
	for (size_t i = 0; i < a->n_paths; i++) {
		call_wait(a->s, a->watchers[i]);
		add_seen(a->watchers[i], seen);
	}
	for (size_t i = 0; i < a->n_paths; i++)
		buffer_printf(seen, "display/node/%s %s\n", a->paths[i]->address,
			      a->paths[i]->node);
	buffer_add_line(seen, "end");
}

static struct kubectl_call *watch_and_send(struct attempt *a, bool is_tagged)
{
	_cleanup_(buffer_fini) struct buffer seen = {0};
	const struct answers_ends *ends = &a->route->ends;
	struct session *s = a->s;
	const struct call_conf conf = {.awaits_input = true,
				       .limit_s = s->request.timeout_s + SEND_MORE_S};
	struct kubectl_call *sender;

	start_watchers(a);
	sender = agents_start(
		s, a->route->nodes.v->agent, conf,
		WORDS("why", "--far", a->question->json ? "--json" : NULL, ends->from, ends->to,
		      arena_printf(&s->a, "--typed=%s", a->question->to),
		      is_tagged ? arena_printf(&s->a, "--tagged=%s", ends->node) : NULL));
	call_wait_for_line(s, sender, "sent");
	call_extend(sender, 2 * s->request.timeout_s);
	end_watchers(a, &seen);
	call_send(s, sender, &seen);
	call_wait(s, sender);
	return sender;
}

/* Chooses at most `most` paths to watch. The last path, to the Service's own address, is always
 * chosen. */
static void choose_paths(struct attempt *a, size_t most, struct buffer *remarks)
{
	const struct answers_ends *ends = &a->route->ends;

	for (size_t i = 0; i < ends->n_paths; i++) {
		const struct answers_path *p = &ends->paths[i];

		if (i + 1 < most || i + 1 == ends->n_paths)
			a->paths[a->n_paths++] = p;
		else
			buffer_printf(remarks, "The probes to %s were not watched on node %s.\n",
				      p->to, p->node);
	}
}

static void add_unwatched(const struct attempt *a, struct buffer *report)
{
	for (size_t i = 0; i < a->n_paths; i++) {
		const char *line =
			arena_printf(&a->s->a, "Node %s was not watched: %s", a->paths[i]->node,
				     messages_reason(a->watchers[i], &a->s->a));

		if (a->watchers[i]->code != 0 &&
		    !text_has_line(buffer_text(report), line, strlen(line)))
			buffer_add_line(report, line);
	}
}

struct trace_result trace_send(struct session *s, const struct trace_question *q,
			       const struct trace_route *route, size_t most_watchers)
{
	_cleanup_(buffer_fini) struct buffer report = {0};
	_cleanup_(buffer_fini) struct buffer remarks = {0};
	struct attempt a = {s, q, route};
	struct targets sender = {0};
	struct targets_node *n = targets_add(s, &sender, route->ends.node);
	struct trace_result r;

	output_progress(&s->output, "Sending probes");
	choose_paths(&a, most_watchers, &remarks);
	n->agent = route->nodes.v->agent;
	n->call = watch_and_send(&a, true);
	if (targets_refuses_tags(n->call))
		n->call = watch_and_send(&a, false);
	if (messages_lacks_flag(buffer_text(&n->call->err), "--far")) /* agents before 0.3.0 */
		targets_start(s, &sender,
			      &(struct targets_visit){WORDS("why", q->json ? "--json" : NULL,
							    route->ends.from, route->ends.to),
						      .extra_s = SEND_MORE_S});
	targets_take(s, n);
	if (q->json && answers_is_truncated(answers_read_story(n->output, &s->a).report)) {
		targets_fail_truncated(s, n);
		n->exit_code = -1;
	}

	r.story = answers_read_story(targets_text(n, &s->a), &s->a);
	r.is_unreachable = *n->failures;
	r.exit_code = targets_exit_code(&sender);
	if (r.is_unreachable)
		buffer_printf(&report, "NOT KNOWN: %s", n->failures);
	buffer_add_text(&report, r.story.report);
	if (!q->json) {
		add_unwatched(&a, &report);
		buffer_add_text(&report, buffer_text(&remarks));
	}
	r.story.report = arena_strdup(&s->a, buffer_text(&report));
	return r;
}
