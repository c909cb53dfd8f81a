/* SPDX-License-Identifier: Apache-2.0 */
#include "kubectl/answers.h"

#include <string.h>

#include "view/node_facts.h"

#define COMMAND_TAG "@command "

static bool is(const char *word, const char *other)
{
	return strcmp(word, other) == 0;
}

/* ---- lists ---- */

static const char *cell(const json_t *cells, size_t i)
{
	return json_string_value(json_array_get(cells, i)) ?: "";
}

static bool add_pod(const json_t *cells, const char *speaker, struct buffer *lines)
{
	enum {
		NAME,
		READY,
		STATUS,
		NODE = 6
	};

	const char *name = cell(cells, NAME), *node = cell(cells, NODE);

	if (!words_is_name(name) || (!words_is_name(node) && !is(node, "<none>")))
		return false;
	if (!words_is_plain(cell(cells, READY)) || !words_is_plain(cell(cells, STATUS)))
		return false;
	buffer_printf(lines, "%s %s %s - - - %s - - %s\n", name, cell(cells, READY),
		      cell(cells, STATUS), node, is(name, speaker) ? "loden-part=agent" : "-");
	return true;
}

bool answers_read_pods(const char *json, const char *speaker, struct buffer *lines)
{
	json_auto_t *table = json_loads(json, 0, NULL);
	const json_t *rows = json_object_get(table, "rows");

	for (size_t i = 0; i < json_array_size(rows); i++) {
		if (!add_pod(json_object_get(json_array_get(rows, i), "cells"), speaker, lines))
			return false;
	}
	return json_is_array(rows);
}

bool answers_read_nodes(const char *text, struct node_records *all)
{
	_cleanup_(buffer_fini) struct buffer copy = {0};
	struct node_fact f;

	for (char *line; (line = buffer_next_line(&copy, &text));) {
		if (is(line, "end"))
			return true;
		if (!node_facts_split(line, &f))
			continue;
		if (!words_is_name(f.node))
			return false;
		node_facts_read_node(f, all);
	}
	return false;
}

const char *answers_read_selector(const char *text, const char *service, struct arena *a)
{
	_cleanup_(buffer_fini) struct buffer copy = {0};
	_cleanup_(buffer_fini) struct buffer terms = {0};

	for (char *line; (line = buffer_next_line(&copy, &text));) {
		if (is(text_take_word(&line), "selector") && is(text_take_word(&line), service))
			buffer_add_line(&terms, line);
	}
	return terms.len ? arena_strdup(a, terms.text) : NULL;
}

/* ---- one agent ---- */

bool answers_is_truncated(const char *text)
{
	json_auto_t *o = json_loads(text, JSON_DISABLE_EOF_CHECK | JSON_ALLOW_NUL, NULL);

	return *text == '{' && !o;
}

void answers_add_untagged(const char *text, struct buffer *out)
{
	_cleanup_(buffer_fini) struct buffer copy = {0};

	for (char *line; (line = buffer_next_line(&copy, &text));) {
		if (*line != '@')
			buffer_add_line(out, line);
	}
}

const char *answers_read_part(const char *text, const char *tag, struct arena *a)
{
	_cleanup_(buffer_fini) struct buffer copy = {0};
	_cleanup_(buffer_fini) struct buffer part = {0};
	bool is_inside = false;

	for (char *line; (line = buffer_next_line(&copy, &text));) {
		if (*line == '@')
			is_inside = is(line, tag);
		else if (is_inside)
			buffer_add_line(&part, line);
	}
	return arena_strdup(a, buffer_text(&part));
}

const char *answers_without_clear(const char *text, struct arena *a, bool *ret_has_history)
{
	_cleanup_(buffer_fini) struct buffer copy = {0};
	_cleanup_(buffer_fini) struct buffer rest = {0};

	*ret_has_history = false;
	for (char *line; (line = buffer_next_line(&copy, &text));) {
		if (!text_begins(line, "@clear ")) {
			buffer_add_line(&rest, line);
			continue;
		}
		*ret_has_history |= is(line, "@clear recorded");
		buffer_next_line(&copy, &text);
	}
	return arena_strdup(a, buffer_text(&rest));
}

/* ---- why ---- */

/* Parses the remaining two words of a line. Returns false if they are invalid, or if more words
 * follow. */
static bool take_operands(char *line, struct arena *a, const char **ret_from, const char **ret_to)
{
	const char *from = text_take_word(&line), *to = text_take_word(&line);

	if (!words_is_operand(from) || !words_is_operand(to) || *line)
		return false;
	*ret_from = arena_strdup(a, from);
	*ret_to = arena_strdup(a, to);
	return true;
}

static bool read_path(char *line, struct arena *a, struct answers_path *p)
{
	p->node = arena_strdup(a, text_take_word(&line));
	p->address = arena_strdup(a, text_take_word(&line));
	return words_is_name(p->node) && words_is_operand(p->address) &&
	       take_operands(line, a, &p->from, &p->to);
}

bool answers_read_ends(const char *text, struct arena *a, struct answers_ends *ret)
{
	_cleanup_(buffer_fini) struct buffer copy = {0};
	char *line = buffer_next_line(&copy, &text);
	struct answers_ends e = {0};

	if (!line)
		return false;
	e.node = arena_strdup(a, text_take_word(&line));
	if (words_is_one_of(e.node, "-\n+"))
		e.place = is(e.node, "-") ? ANSWERS_OUTSIDE : ANSWERS_ANYWHERE;
	else if (!words_is_name(e.node))
		return false;
	if (!take_operands(line, a, &e.from, &e.to))
		return false;
	while (e.n_paths < ANSWERS_PATHS_MAX && (line = buffer_next_line(&copy, &text))) {
		if (!read_path(line, a, &e.paths[e.n_paths++]))
			return false;
	}
	*ret = e;
	return true;
}

static void read_flags(char *flags, struct arena *a, struct answers_story *s)
{
	while (*flags && !s->has_next) {
		const char *flag = text_take_word(&flags);

		s->is_open |= is(flag, "open");
		s->is_unexplained |= is(flag, "unexplained");
		s->is_blind |= is(flag, "blind");
		s->is_judged |= is(flag, "judged");
		s->is_tagged |= is(flag, "tagged");
		s->has_sidecar |= is(flag, "sidecar");
		s->has_second_interface |= is(flag, "second-interface");
		s->has_next = is(flag, "next");
	}
	if (s->has_next)
		take_operands(flags, a, &s->next_from, &s->next_to);
}

struct answers_story answers_read_story(const char *text, struct arena *a)
{
	_cleanup_(buffer_fini) struct buffer copy = {0};
	_cleanup_(buffer_fini) struct buffer report = {0};
	_cleanup_(buffer_fini) struct buffer commands = {0};
	struct answers_story s = {0};

	for (char *line; (line = buffer_next_line(&copy, &text));) {
		if (is(line, "story") || text_begins(line, "story "))
			read_flags(line, a, &s);
		else if (text_begins(line, COMMAND_TAG))
			buffer_add_line(&commands, line);
		else if (*line != '@' && !is(line, "sent"))
			buffer_add_line(&report, line);
	}
	s.report = arena_strdup(a, buffer_text(&report));
	s.commands = arena_strdup(a, buffer_text(&commands));
	return s;
}

/* ---- suggested commands ----
 * The commands that an agent suggests run with the user's permissions. So a command is accepted
 * only if it reads the Corefile, or has this form:
 *
 *	kubectl [-n WORD] VERB [RESOURCE] [NAME] [FLAG]… [[-o yaml] | grep -wF WORD] */

/* Consumes the words `wanted` from the front of `rest`, and returns whether they were there. In
 * `wanted`, NULL matches a flag's value. */
static bool take(struct words *rest, struct words wanted)
{
	if (rest->n < wanted.n)
		return false;
	for (size_t i = 0; i < wanted.n; i++) {
		const char *word = rest->v[i];
		const bool is_value = words_is_plain(word) && *word != '-' && !strpbrk(word, "[]@");

		if (wanted.v[i] ? !is(word, wanted.v[i]) : !is_value)
			return false;
	}
	*rest = (struct words){rest->v + wanted.n, rest->n - wanted.n};
	return true;
}

static bool take_one_of(struct words *rest, const char *lines)
{
	return rest->n && words_is_one_of(rest->v[0], lines) && take(rest, WORDS(rest->v[0]));
}

static bool take_verb(struct words *rest, struct answers_read *r)
{
	if (take(rest, WORDS("logs"))) {
		r->verb = ANSWERS_LOGS;
		return true;
	}
	if (take(rest, WORDS("describe"))) {
		r->verb = ANSWERS_DESCRIBE;
		return take_one_of(rest, "pod\nservice");
	}
	if (take(rest, WORDS("get", "configmap", "coredns"))) /* agents up to 0.5.0 suggest this */
		return true;
	return take(rest, WORDS("get")) &&
	       take_one_of(rest, "pods\nservice\nservices\nnodes\nnetworkpolicies\nendpointslices");
}

static bool take_flag(struct words *rest)
{
	return take_one_of(rest, "-A\n--show-labels") || take(rest, WORDS("-o", "wide")) ||
	       take(rest, WORDS("-l", NULL)) || take(rest, WORDS("--field-selector", NULL));
}

static bool read_command(const char *line, struct arena *a, struct answers_read *r)
{
	const struct words all = words_split(a, line, ' ');
	struct words rest = all;
	bool is_yaml = false;

	if (!take(&rest, WORDS("kubectl")))
		return false;
	take(&rest, WORDS("-n", NULL));
	r->verb = ANSWERS_GET;
	/* No flag may follow this command, because a second -o would show other keys of the
	 * ConfigMaps. */
	if (!take(&rest, WORDS("get", "configmaps", "-o", "jsonpath={..Corefile}"))) {
		if (!take_verb(&rest, r))
			return false;
		if (rest.n && words_is_name(rest.v[0]))
			take(&rest, WORDS(rest.v[0]));
		while (take_flag(&rest))
			;
		is_yaml = take(&rest, WORDS("-o", "yaml"));
	}
	r->line = arena_strdup(a, line);
	r->words = (struct words){all.v + 1, all.n - 1 - rest.n};
	r->filter = NULL;
	if (take(&rest, WORDS("|", "grep", "-wF")) && rest.n == 1)
		r->filter = rest.v[0];
	return r->filter ? words_is_plain(r->filter) : !is_yaml && r->words.n == all.n - 1;
}

size_t answers_read_commands(const char *text, struct arena *a,
			     struct answers_read ret[ANSWERS_READS_MAX])
{
	_cleanup_(buffer_fini) struct buffer copy = {0};
	size_t n = 0;

	for (char *line; n < ANSWERS_READS_MAX && (line = buffer_next_line(&copy, &text));) {
		bool is_new = text_begins(line, COMMAND_TAG) &&
			      read_command(line + strlen(COMMAND_TAG), a, &ret[n]);

		for (size_t i = 0; is_new && i < n; i++)
			is_new = !is(ret[i].line, ret[n].line);
		n += is_new;
	}
	return n;
}
