/* SPDX-License-Identifier: Apache-2.0 */
#include "kubectl/complete.h"

#include <stdlib.h>
#include <string.h>

#include "diag/core/explain/ids.h"

/* cobra's completion directives: with FILES, the shell also offers file names. */
#define FILES	 ":0"
#define NO_FILES ":4"

struct completion {
	struct session *s;
	const char *typed; /* the words that are not flags, each followed by a blank */
	const char *previous, *current;
	const struct commands_row *command; /* NULL = the command's name is not complete yet */
	const char *last_choice;
};

static void offer(struct completion *c, const char *choice)
{
	if (text_begins(choice, c->current) && strcmp(choice, c->last_choice) != 0)
		buffer_add_line(&c->s->output.data, choice);
	c->last_choice = choice;
}

/* Runs kubectl, and offers each line of its output. If `prefix` is set, it replaces the "KIND/" in
 * front of each name. */
static void offer_listed(struct completion *c, struct words words, const char *prefix)
{
	const struct kubectl_call *list = call_run(c->s, NULL, words);
	const struct words lines = words_split(&c->s->a, buffer_text(&list->out), '\n');

	for (size_t i = 0; i < lines.n; i++) {
		const char *slash = prefix ? strrchr(lines.v[i], '/') : NULL;

		offer(c, slash ? arena_printf(&c->s->a, "%s%s", prefix, slash + 1) : lines.v[i]);
	}
}

static void offer_objects(struct completion *c, const char *resource, const char *prefix)
{
	offer_listed(c, WORDS("--request-timeout=3s", "get", resource, "-o", "name"), prefix);
}

static void offer_flags(struct completion *c, const struct commands_flag *list)
{
	for (const struct commands_flag *f = list; f && f->name; f++) {
		if (text_begins(f->name, "--"))
			offer(c, f->name);
	}
}

/* Offers the next word of each command that begins with the typed words. */
static void offer_commands(struct completion *c)
{
	for (const struct commands_row *row = commands_table; row->name; row++) {
		const char *rest = row->name + MIN(strlen(c->typed), strlen(row->name));

		if (text_begins(row->name, c->typed))
			offer(c, arena_printf(&c->s->a, "%.*s", (int)strcspn(rest, " "), rest));
	}
}

static void offer_ends(struct completion *c)
{
	const bool has_kind = strchr(c->current, '/');

	if (!has_kind)
		offer_objects(c, "pods", "");
	if (!has_kind || text_begins(c->current, "deploy/"))
		offer_objects(c, "deployments", "deploy/");
	if (!has_kind || text_begins(c->current, "svc/"))
		offer_objects(c, "services", "svc/");
	if (text_begins(c->current, "node/"))
		offer_objects(c, "nodes", "node/");
}

static int by_text(const void *one, const void *other)
{
	return strcmp(*(const char *const *)one, *(const char *const *)other);
}

/* Offers the names of all faults, and the ids that each command uses for them. */
static void offer_ids(struct completion *c)
{
	struct words ids = {0};

	for (enum fault f = FAULT_NONE + 1; f < FAULT__COUNT; f++) {
		words_add(&c->s->a, &ids, fault_name(f));
		for (enum ids_command command = 0; command < IDS__COUNT; command++)
			words_add(&c->s->a, &ids, ids_of(f, command) ?: fault_name(f));
	}
	qsort((void *)ids.v, ids.n, sizeof(*ids.v), by_text);
	for (size_t i = 0; i < ids.n; i++)
		offer(c, ids.v[i]);
}

static bool takes_value(const struct completion *c, const char *flag)
{
	const struct commands_flag *f = commands_find_flag(commands_common_flags, flag);

	if (!f && c->command)
		f = commands_find_flag(c->command->flags, flag);
	return (f && f->value) || strcmp(flag, "--kubeconfig") == 0;
}

/* Offers the values of the previous flag. Returns the shell's directive: FILES or NO_FILES. */
static const char *offer_value(struct completion *c)
{
	if (words_is_one_of(c->previous, "-o\n--output"))
		offer(c, "json");
	else if (words_is_one_of(c->previous, "-n\n--namespace\n--loden-namespace"))
		offer_objects(c, "namespaces", "");
	else if (words_is_one_of(c->previous, "--node"))
		offer_objects(c, "nodes", "");
	else if (words_is_one_of(c->previous, "--context"))
		offer_listed(c, WORDS("config", "get-contexts", "-o", "name"), NULL);
	return words_is_one_of(c->previous, "-f\n--filename\n--kubeconfig") ? FILES : NO_FILES;
}

static const char *offer_operand(struct completion *c)
{
	switch (c->command->operands) {
	case COMMANDS_NODE:
		offer_objects(c, "nodes", "");
		break;
	case COMMANDS_ENDS:
		offer_ends(c);
		break;
	case COMMANDS_FILE:
	case COMMANDS_FILES:
		return FILES;
	case COMMANDS_TEXT:
		offer_ids(c);
		break;
	case COMMANDS_NOTHING:
		break;
	}
	return NO_FILES;
}

/* Parses one completed word of the command line. Flags such as --namespace are kept, because they
 * select the objects to offer. */
static void take_word(struct completion *c, const char *word)
{
	struct arena *a = &c->s->a;
	const bool is_value = takes_value(c, c->previous);
	const char *flag = is_value ? arena_printf(a, "%s=%s", c->previous, word) : word;

	if (text_begins(flag, "-n="))
		flag = arena_printf(a, "--namespace%s", flag + strlen("-n"));
	if (text_has_line("--namespace\n--context\n--kubeconfig", flag, strcspn(flag, "=")) &&
	    strchr(flag, '='))
		words_add(a, &c->s->request.connection, flag);
	if (*flag != '-' && !c->command && strcmp(word, "help") != 0) {
		c->command = commands_find(arena_printf(a, "%s%s", c->typed, word));
		c->typed = arena_printf(a, "%s%s ", c->typed, word);
	}
	c->previous = is_value ? "" : word;
}

void complete_print(struct session *s, struct words words)
{
	struct completion c = {.s = s, .typed = "", .previous = "", .last_choice = ""};
	const char *directive = NO_FILES;

	c.current = words.n ? words.v[words.n - 1] : "";
	for (size_t i = 0; i + 1 < words.n; i++)
		take_word(&c, words.v[i]);
	if (takes_value(&c, c.previous)) {
		directive = offer_value(&c);
	} else if (*c.current == '-') {
		offer_flags(&c, c.command ? c.command->flags : NULL);
		offer_flags(&c, commands_common_flags);
	} else if (c.command) {
		directive = offer_operand(&c);
	} else {
		offer_commands(&c);
	}
	buffer_add_line(&s->output.data, directive);
}
