/* SPDX-License-Identifier: Apache-2.0 */
#include "kubectl/run/why.h"

#include <stdlib.h>
#include <string.h>

#include "kubectl/host_pods.h"
#include "kubectl/messages.h"
#include "kubectl/run.h"
#include "kubectl/run/doctor.h"
#include "kubectl/run/trace.h"
#include "wire/lines_json.h"

/* The most paths that are watched in the first trace, so that it takes at most 8 calls of
 * kubectl. */
#define FIRST_WATCHERS 3
#define READ_LINES     10
#define EVENT_LINES    8
#define UNTRACED       "The client's own packets were not traced."

enum {
	EXIT_WORKS,
	EXIT_FAILS,
	EXIT_CANNOT,
	EXIT_UNKNOWN
};

struct inquiry {
	struct trace_question question;
	struct trace_route route;
	struct trace_result result; /* the result to report */
	bool lacks_inside_view;	    /* privileged pods could find out more, but have not run */
	bool is_observed;	    /* the client pod itself has already tried the connection */
};

/* ---- suggested commands ---- */

static bool is_word_byte(char c)
{
	return c == '_' || (c >= '0' && c <= '9') || ((c | 0x20) >= 'a' && (c | 0x20) <= 'z');
}

/* Returns whether the line has the whole word, as grep -wF does. */
static bool has_word(const char *line, const char *word)
{
	for (const char *at = line; (at = strstr(at, word)); at++) {
		if ((at == line || !is_word_byte(at[-1])) && !is_word_byte(at[strlen(word)]))
			return true;
	}
	return false;
}

static struct words last_of(struct words lines, size_t most)
{
	return lines.n <= most ? lines : (struct words){lines.v + lines.n - most, most};
}

/* Returns the lines of a command's output to show. With a filter, these are the matching lines.
 * Otherwise they are the last lines of a log, the last Events of `describe`, or all lines of
 * `get`. */
static struct words select_lines(const struct answers_read *r, const char *text, struct arena *a)
{
	struct words lines = words_split(a, text, '\n');
	const char **kept = arena_array(a, const char *, lines.n);
	bool in_events = false;
	size_t n = 0;

	for (size_t i = 0; i < lines.n; i++) {
		in_events |= text_begins(lines.v[i], "Events:");
		if (r->filter ? has_word(lines.v[i], r->filter)
			      : r->verb != ANSWERS_DESCRIBE || in_events)
			kept[n++] = lines.v[i];
	}
	lines = (struct words){kept, n};
	if (r->filter || r->verb == ANSWERS_GET)
		return lines;
	return last_of(lines, r->verb == ANSWERS_LOGS ? READ_LINES : EVENT_LINES);
}

static void print_read(struct session *s, const struct answers_read *r, struct kubectl_call *c,
		       struct buffer *out)
{
	struct words lines;

	buffer_printf(out, "\n$ %s\n", r->line);
	if (!call_wait(s, c)) {
		buffer_printf(out, "  %s%s\n", messages_is_not_found(c) ? "" : "NOT KNOWN: ",
			      messages_reason(c, &s->a));
		return;
	}
	lines = select_lines(r, buffer_text(&c->out), &s->a);
	for (size_t i = 0; i < MIN(lines.n, (size_t)READ_LINES); i++)
		buffer_printf(out, "  %s\n", lines.v[i]);
	if (lines.n > READ_LINES)
		buffer_printf(out, "  and %zu more lines\n", lines.n - READ_LINES);
	if (!lines.n)
		buffer_add_line(out, "  nothing");
}

/* Runs the read-only commands that an agent suggests, and prints their output. */
static void run_reads(struct session *s, const char *commands, struct buffer *out)
{
	struct answers_read reads[ANSWERS_READS_MAX];
	struct kubectl_call *calls[ANSWERS_READS_MAX];
	const size_t n = answers_read_commands(commands, &s->a, reads);

	for (size_t i = 0; i < n; i++)
		calls[i] = call_start(s, (struct call_conf){0}, reads[i].words);
	for (size_t i = 0; i < n; i++)
		print_read(s, &reads[i], calls[i], out);
}

/* ---- one connection ---- */

/* Returns the report without the label of its verdict, such as "BROKEN: ". */
static const char *without_label(const char *report)
{
	const char *end = report + strspn(report, "ABCDEFGHIJKLMNOPQRSTUVWXYZ ");

	return text_begins(end, ": ") ? end + strlen(": ") : report;
}

/* Adds a note to a JSON report, and sets the report's "result" unless `result` is NULL. Returns
 * false if the report is not JSON. */
static bool amend_json(struct session *s, struct inquiry *q, const char *result, const char *note)
{
	const char **report = &q->result.story.report;
	json_t *all = q->question.json ? json_loads(*report, 0, NULL) : NULL;
	char *text;

	if (!all)
		return false;
	if (result)
		json_object_set_new(all, "result", json_string(result));
	json_array_append_new(json_object_get(all, "notes"), json_string(note));
	text = lines_json_print(all);
	*report = arena_printf(&s->a, "%s\n", text);
	free(text);
	return true;
}

/* Changes the result to unknown, with this reason. */
static void make_unsure(struct session *s, struct inquiry *q, const char *reason)
{
	const char **report = &q->result.story.report;

	q->result.exit_code = EXIT_UNKNOWN;
	if (!amend_json(s, q, "unknown", reason))
		*report = arena_printf(&s->a, "NOT SURE: %s%s\n", without_label(*report), reason);
}

/* Judges a verdict whose probes only used the client's address, and were not sent by the client.
 * The verdict becomes unknown if the client's own packets may take another path. Otherwise a JSON
 * report gets a note. */
static void judge_blind(struct session *s, struct inquiry *q)
{
	if (q->result.story.has_sidecar)
		make_unsure(s, q,
			    UNTRACED " It has a sidecar or a mesh, which may intercept them.");
	else if (q->result.story.has_second_interface)
		make_unsure(s, q, UNTRACED " It has a second interface, which they may use.");
	else
		amend_json(s, q, NULL, UNTRACED);
}

/* Starts privileged pods, which replace the agent pods for the following traces. Returns whether
 * any has started. Unlike the agents, privileged pods can enter other pods and read the kernel's
 * drop reasons. */
static bool start_privileged(struct session *s, struct targets *nodes)
{
	struct buffer *notes = &s->output.notes;
	const char *refusal;

	buffer_add_line(notes, "Starting temporary privileged pods on these nodes, to inspect the "
			       "pods from inside.");
	if (!host_pods_start_agents(s, nodes, &refusal)) {
		if (refusal)
			buffer_printf(notes, "Cannot create the privileged pods: %s\n", refusal);
		else
			buffer_add_line(notes, "The privileged pods did not start.");
		return false;
	}
	for (const struct targets_node *n = nodes->v; n < nodes->v + nodes->n; n++) {
		if (n->agent == agents_of(s, n->name))
			buffer_printf(notes,
				      "The pod on %s did not start, so that node's pods are not "
				      "inspected. Try --timeout 60\n",
				      n->name);
	}
	return true;
}

/* Repeats the trace from inside the client pod, using privileged pods. The new result replaces the
 * result from the agents. */
static void look_closer(struct session *s, struct inquiry *q)
{
	const bool has_worked = q->result.exit_code == EXIT_WORKS;
	const bool has_failed = q->result.exit_code == EXIT_FAILS;
	const char *first = without_label(q->result.story.report);
	struct trace_result closer;

	if (!start_privileged(s, &q->route.nodes))
		return;
	closer = trace_send(s, &q->question, &q->route, ANSWERS_PATHS_MAX);
	if (closer.exit_code == EXIT_CANNOT) {
		buffer_printf(&s->output.notes, "The test from inside the pods has not run:\n%s",
			      closer.story.report);
		return;
	}
	q->result = closer;
	q->lacks_inside_view = closer.story.is_blind;
	/* A pod with its own network stack, such as in gVisor, does not pass probes that are sent
	 * from its network namespace. */
	if (has_worked && closer.exit_code == EXIT_FAILS && closer.story.is_open &&
	    !closer.story.is_judged)
		make_unsure(s, q, "Probes that the node sends with the pod's address get replies.");
	if (has_failed && closer.exit_code == EXIT_UNKNOWN && !q->question.json)
		q->result.story.report = arena_printf(
			&s->a, "%sProbes that the node sends with the pod's address fail: %.*s\n",
			closer.story.report, (int)strcspn(first, "\n"), first);
}

static bool leaves_cause_open(const struct trace_result *r)
{
	return r->story.is_open || r->story.is_unexplained;
}

/* Traces the connection, and sets q->route and q->result. A positive return value is the command's
 * exit code, and means that neither field is set. */
static int inquire(struct session *s, struct inquiry *q)
{
	const char *commands;
	const int r = trace_locate(s, &q->question, &q->route, &commands);

	if (r > 0)
		run_reads(s, commands, &s->output.notes);
	if (r != 0)
		return r;
	q->result = trace_send(s, &q->question, &q->route, FIRST_WATCHERS);
	q->lacks_inside_view = leaves_cause_open(&q->result) || q->result.story.is_blind;
	if (q->lacks_inside_view && !request_has(&s->request, "--quick"))
		look_closer(s, q);
	if (q->result.story.is_blind && q->result.exit_code <= EXIT_FAILS && !q->is_observed)
		judge_blind(s, q);
	return 0;
}

static void print_limits(const struct inquiry *q, struct buffer *out)
{
	if (q->lacks_inside_view)
		buffer_add_line(out, "The agents cannot see the routes, rules, sockets and DNS "
				     "settings inside pods, or why the kernel drops a packet.");
}

/* ---- after the verdict ---- */

/* Traces the next path that the agent has suggested. For example, if a name does not resolve, the
 * path to the DNS server can show why. The verdict and the exit code do not change. */
static int inquire_next(struct session *s, struct inquiry *q)
{
	const struct trace_result first = q->result;
	int r;

	if (!first.story.next_from) {
		buffer_printf(&s->output.notes, "The agent on %s has named an invalid next path.\n",
			      q->route.ends.node);
		return 0;
	}
	q->question.from = first.story.next_from;
	q->question.to = first.story.next_to;
	buffer_printf(&s->output.text, "\nNext, from %s to %s:\n", q->question.from,
		      q->question.to);
	session_delete_now(s, NULL);
	r = inquire(s, q);
	if (r == 0)
		buffer_add_text(&s->output.text, without_label(q->result.story.report));
	q->result.exit_code = first.exit_code;
	q->result.story.commands =
		arena_printf(&s->a, "%s%s", first.story.commands, q->result.story.commands);
	return r;
}

/* Runs doctor on the nodes of the path, if doctor's findings can add to the result. If the client's
 * agent has not even begun to trace, doctor runs in temporary pods. */
static int ask_doctor(struct session *s, struct inquiry *q)
{
	const struct trace_result *result = &q->result;
	const bool works = result->exit_code == EXIT_WORKS;
	const bool may_work = works || result->story.is_blind;
	const bool lacks_ends = result->exit_code == EXIT_UNKNOWN && !result->story.is_tagged &&
				!result->story.is_open && !result->story.is_blind;
	const bool on_hosts =
		lacks_ends || (result->exit_code == EXIT_CANNOT && result->is_unreachable);
	int r;

	if (!on_hosts && !leaves_cause_open(result) && !(may_work && result->story.is_tagged))
		return 0;
	r = run_doctor_on(s, &q->route.nodes, (struct words){0}, on_hosts);
	if (r == 0)
		run_doctor_print(
			s, &q->route.nodes,
			(struct merge_conf){.last_rank = works ? TAGS_FAULT : TAGS_UNKNOWN});
	return r;
}

/* ---- the command ---- */

/* Traces the connection, and returns the exit code. *ret receives the JSON report, or "" if an end
 * of the connection was not found. */
static int inquire_json(struct session *s, struct inquiry *q, const char **ret)
{
	const int r = inquire(s, q);
	const char *report = r == 0 ? q->result.story.report : "";

	if (r == 0 && q->result.exit_code == EXIT_CANNOT)
		return session_fail(s, "%.*s", (int)strlen(report) - text_ends(report, "\n"),
				    report);
	print_limits(q, &s->output.notes);
	*ret = report;
	return r ?: q->result.exit_code;
}

int run_why_json(struct session *s, const char *from, const char *to, const char **ret)
{
	struct inquiry q = {.question = {from, to, .namespace = "default", .json = true},
			    .is_observed = true};
	struct session_deletion *earlier = s->deletions;
	const int r = inquire_json(s, &q, ret);

	session_delete_now(s, earlier);
	return r;
}

int run_why(struct session *s)
{
	const struct request *request = &s->request;
	const char *json = "";
	struct inquiry q;
	int r;

	if (request->operands.n < 2)
		return session_fail(s, "why needs two pods, nodes, Services or addresses: kubectl "
				       "loden why A B[:PORT]");
	r = agents_find(s) ?: context_choose_namespace(s);
	if (r < 0)
		return r;
	q = (struct inquiry){.question = {request->operands.v[0], request->operands.v[1],
					  request->namespace ?: "default", request->json}};
	if (request->json) {
		r = inquire_json(s, &q, &json);
		buffer_add_text(&s->output.data, json);
		return r;
	}
	r = inquire(s, &q);
	if (r != 0)
		return r;
	buffer_add_text(&s->output.text, q.result.story.report);
	print_limits(&q, &s->output.text);
	if (request_has(request, "--quick"))
		return q.result.exit_code;
	r = q.result.story.has_next ? inquire_next(s, &q) : 0;
	if (r == 0 && q.result.exit_code != EXIT_WORKS)
		run_reads(s, q.result.story.commands, &s->output.plain);
	return r ?: ask_doctor(s, &q) ?: q.result.exit_code;
}
