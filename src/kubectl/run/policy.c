/* SPDX-License-Identifier: Apache-2.0 */
#include <string.h>

#include "kubectl/answers.h"
#include "kubectl/exports.h"
#include "kubectl/files.h"
#include "kubectl/messages.h"
#include "kubectl/run.h"
#include "model/health/facts.h"

#define TRY_MORE_S    30
#define TRY_EXIT_ENDS 1

#define LACKS_INTERNET "--internet: there is no such flag" /* the error of agents up to 0.6.0 */

/* ---- policy try ---- */

static const char *namespace_flag(struct session *s)
{
	const char *namespace = s->request.namespace;

	return namespace ? arena_printf(&s->a, "--namespace=%s", namespace) : NULL;
}

static void mark_unmerged(struct session *s, struct targets *t)
{
	for (struct targets_node *n = t->v; n < t->v + t->n; n++) {
		if (n->is_untagged && n->exit_code >= 0 && n->exit_code != SESSION_EXIT_CANNOT)
			n->output = arena_printf(
				&s->a,
				"@item %d\nThis result is not merged, because the agent "
				"is older than 0.4.0:\n%s",
				TAGS_UNKNOWN, n->output);
	}
}

/* Marks a result as truncated if it announces more checks with "@clear current more", but lacks the
 * final "@clear all" (docs/design/plugin.md). */
static void expect_ends(struct session *s, struct targets *t)
{
	for (struct targets_node *n = t->v; n < t->v + t->n; n++) {
		if (n->exit_code == 0 && strstr(n->output, "@clear current more\n") &&
		    !strstr(n->output, "\n@clear all\n"))
			targets_fail_truncated(s, n);
	}
}

/* The number of nodes with each result of `policy try`. */
struct tally {
	size_t n_ending, n_unknown, n_with_history;
	bool has_notes; /* a node has printed more than its verdict */
};

/* Counts the nodes' results, and removes each node's own verdict line from its output. */
static struct tally take_verdicts(struct session *s, struct targets *t)
{
	struct tally all = {0};

	for (struct targets_node *n = t->v; n < t->v + t->n; n++) {
		bool has_history;

		n->output = answers_without_clear(n->output ?: "", &s->a, &has_history);
		all.has_notes |= n->output[strspn(n->output, "\n")] != '\0';
		all.n_with_history += has_history;
		if (n->exit_code == TRY_EXIT_ENDS)
			all.n_ending++;
		else if (n->exit_code != 0 || *n->failures)
			all.n_unknown++;
	}
	return all;
}

static void print_verdict(const struct tally *all, size_t n_nodes, struct buffer *out)
{
	const char *of_nodes = FACT_NAME("%zu node%s", n_nodes, n_nodes == 1 ? "" : "s");

	if (all->n_ending)
		buffer_printf(out, "BROKEN: these policies would deny connections on %zu of %s\n",
			      all->n_ending, of_nodes);
	else if (all->n_unknown)
		buffer_printf(out, "UNKNOWN: %zu of %s could not judge all connections\n",
			      all->n_unknown, of_nodes);
	else
		buffer_printf(out,
			      "OK: these policies would deny no current %sconnection on %s%s\n",
			      all->n_with_history == n_nodes ? "or recorded " : "", of_nodes,
			      all->has_notes ? ". Read the notes above" : "");
}

static void print_tried(struct session *s, struct targets *t)
{
	const struct tally all = take_verdicts(s, t);

	mark_unmerged(s, t);
	targets_print_merged(s, t, (struct merge_conf){.joins_text = true});
	print_verdict(&all, t->n, &s->output.text);
}

int run_policy_try(struct session *s)
{
	_cleanup_(files_fini) struct files files = {0};
	const struct words operands = s->request.operands;
	const char *since = request_value(&s->request, "--since");
	struct targets t;
	struct words words;
	int r;

	if (!operands.n)
		return session_fail(
			s, "policy try needs a file, a directory with .yaml, .yml or .json "
			   "files, or - for standard input");
	r = context_open(s);
	for (size_t i = 0; r == 0 && i < operands.n; i++)
		r = files_add_policies(s, &files, operands.v[i]);
	if (r == 0 && !files.policies.n)
		r = session_fail(s, "%s has no NetworkPolicy", files.name);
	r = r ?: targets_find_all(s, &t) ?: context_choose_namespace(s);
	if (r < 0)
		return r;
	words = words_join(&s->a, WORDS("policy", "try", "-", namespace_flag(s)),
			   WORDS(since ? arena_printf(&s->a, "--since=%s", since) : NULL));
	targets_visit(s, &t,
		      &(struct targets_visit){words, &files.stream, TRY_MORE_S, .is_tagged = true});
	if (files_were_refused(s, &files, &t))
		return SESSION_EXIT_CANNOT;
	expect_ends(s, &t);
	if (s->request.json)
		targets_print_all_json(s, &t, true, "");
	else
		print_tried(s, &t);
	return targets_conclude(s, &t);
}

/* ---- policy suggest and policy allow ---- */

/* Appends a node's exported flow history to `document`, in the format of cli/flow_input.h. */
static void add_export(void *document, const char *node, const char *lines)
{
	buffer_printf(document, "@node %s\n", node);
	answers_add_untagged(lines, document);
}

/* Copies an agent's policies without their tags. Agents up to 0.5.0 send neither "@begin" nor
 * "@end". */
static int take_policies(struct session *s, const char *answer, struct buffer *policies)
{
	_cleanup_(buffer_fini) struct buffer untagged = {0};

	if (!text_ends(answer, text_begins(answer, "@begin\n") ? "\n@end\n" : "\n"))
		return session_fail(s, ANSWERS_TRUNCATED);
	answers_add_untagged(answer, &untagged);
	output_clean(buffer_text(&untagged), policies);
	return 0;
}

/* Fails unless kubectl reads the text as NetworkPolicies of the namespace. This is checked because
 * the user will apply the text. */
static int check_suggestion(struct session *s, const struct buffer *text, const char *speaker)
{
	const struct kubectl_call *c =
		call_run(s, text,
			 WORDS("create", "--dry-run=client", "--validate=false", "-f", "-", "-o",
			       "jsonpath={.apiVersion} {.kind} {.metadata.namespace}{\"\\n\"}"));
	const struct words kinds = words_split(&s->a, buffer_text(&c->out), '\n');
	const char *wanted =
		arena_printf(&s->a, "networking.k8s.io/v1 NetworkPolicy %s", s->request.namespace);
	bool is_valid = kinds.n > 0;

	if (c->code != 0)
		return session_fail(s,
				    "cannot check the policies that the agent on %s suggests: %s",
				    speaker, messages_reason(c, &s->a));
	for (size_t i = 0; i < kinds.n; i++)
		is_valid &= strcmp(kinds.v[i], wanted) == 0;
	if (is_valid)
		return 0;
	return session_fail(
		s,
		"the agent on %s suggests other objects than NetworkPolicies of %s. Check "
		"that node and its image",
		speaker, s->request.namespace);
}

/* Has an agent generate the policies, and prints them. An agent is needed because generating reads
 * all Pods, Services and policies. `since` is the first release whose agents have `command`. */
static int print_policies(struct session *s, const char *command, const char *since)
{
	_cleanup_(buffer_fini) struct buffer document = {0};
	_cleanup_(buffer_fini) struct buffer policies = {0};
	struct agents_answer answer;
	struct targets t;
	struct words words;
	int r = targets_find_all(s, &t) ?: context_choose_namespace(s);

	if (r < 0)
		return r;
	s->request.namespace = s->request.namespace ?: "default";
	exports_read(s, &t, NULL, add_export, &document);
	if (targets_conclude(s, &t) != 0)
		return session_fail(s, "no policies are printed, because they could deny the "
				       "connections of the missing nodes");
	buffer_add_line(&document, "@end");
	words = words_join(&s->a, WORDS(command, namespace_flag(s)), s->request.flags);
	words_add(&s->a, &words, "--tagged=any");
	output_progress(&s->output, "Writing the policies");
	answer = agents_ask_any(s, &document, SESSION_EXIT_UNKNOWN, words);
	if (answer.is_too_old)
		return session_fail(s, "the agent on %s is older than %s. Upgrade it", answer.node,
				    since);
	if (answer.failure)
		return session_fail(s, "%s", answer.failure);
	if (answer.call->code != 0) {
		/* A wrapper or a login program may have printed lines before the agent's error. */
		const char *lines = messages_without_program(messages_warnings(answer.call, &s->a));

		if (text_has_line(lines, LACKS_INTERNET, strlen(LACKS_INTERNET)))
			return session_fail(s,
					    "the agent on %s is older than 0.7.0, and lacks "
					    "--internet. Upgrade it",
					    answer.node);
		return session_fail(s, "%.*s", (int)strlen(lines) - 1, lines);
	}
	r = take_policies(s, buffer_text(&answer.call->out), &policies)
		    ?: check_suggestion(s, &policies, answer.node);
	if (r < 0)
		return r;
	buffer_add_text(&s->output.data, buffer_text(&policies));
	buffer_add_text(&s->output.notes, messages_warnings(answer.call, &s->a));
	return 0;
}

int run_policy_suggest(struct session *s)
{
	return print_policies(s, "suggest-policies", "0.4.0");
}

/* Requires --from or --to: any pod can cause drops, so the user must choose which ones to allow. */
int run_policy_allow(struct session *s)
{
	if (!request_value(&s->request, "--from") && !request_value(&s->request, "--to"))
		return session_fail(s, "choose the drops with --from or --to. To list them: "
				       "kubectl loden flows --dropped");
	return print_policies(s, "allow-drops", "0.5.0");
}
