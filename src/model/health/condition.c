/* SPDX-License-Identifier: Apache-2.0 */
#include "model/health/condition.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "base/hash.h"

#define ADVICE "# "

bool condition_is_fault(const struct condition *c)
{
	return c->severity >= SEVERITY_FAULT;
}

bool condition_is_about_firewall(const struct condition *c)
{
	return c->fault == FAULT_FIREWALL_MAY_DROP || fault_is(c->fault, FAULT_FIREWALL_DROP);
}

/* ---- writing ---- */

/* Replaces line breaks with spaces. Texts may quote servers and files, and a line break in such a
 * quote could inject a command. */
static void join_lines(char *text)
{
	while ((text = strchr(text, '\n')))
		*text = ' ';
}

_printf_(3, 0) static void add_remedy(struct condition *c, const char *mark, const char *fmt,
				      va_list args)
{
	struct text t = TEXT_MORE(c->remedy);
	const size_t len = t.len;
	char line[sizeof(c->remedy)];

	vsnprintf(line, sizeof(line), fmt, args);
	join_lines(line);
	text_add(&t, "%s%s\n", mark, line);
	if (t.cut)
		c->remedy[len] = '\0';
}

void condition_name_peer(struct condition *c, const char *name)
{
	char address[IP_STRLEN], unnamed[IP_STRLEN + 8], was[sizeof(c->text)];
	const char *at;
	size_t n;

	text_add_escaped(&TEXT(c->peer_name), name, strlen(name));
	n = (size_t)snprintf(unnamed, sizeof(unnamed), "node %s", ip_format(&c->peer, address));
	memcpy(was, c->text, sizeof(was));
	at = strstr(was, unnamed);
	if (at && name[0] && !strspn(at + n, "0123456789abcdef"))
		text_add(&TEXT(c->text), "%.*snode %s%s", (int)(at - was), was, c->peer_name,
			 at + n);
}

bool condition_plugin_command(const char *command, const char *node, struct text *t)
{
	static const char why[] = "loden why ";
	const bool takes_node = strcmp(command, "loden doctor") == 0 ||
				strcmp(command, "loden nodes") == 0 ||
				strcmp(command, "loden flows") == 0;
	struct ip ip;

	if (takes_node)
		text_add(t, "kubectl %s %s", command, TEXT_SHELL(node));
	else if (text_begins(command, why) && ip_parse(command + strlen(why), &ip))
		text_add(t, "kubectl loden why node/%s %s", TEXT_SHELL(node),
			 command + strlen(why));
	else
		return false;
	return true;
}

void condition_set_fix(struct condition *c, const struct template_values *values)
{
	c->remedy[0] = '\0';
	template_fill_fix(fault_fix_row(c->fault)->fix, values, &TEXT(c->remedy));
}

void condition_advise(struct condition *c, const char *fmt, ...)
{
	va_list args;

	va_start(args, fmt);
	add_remedy(c, ADVICE, fmt, args);
	va_end(args);
}

void condition_command(struct condition *c, const char *fmt, ...)
{
	va_list args;

	va_start(args, fmt);
	add_remedy(c, "", fmt, args);
	va_end(args);
}

/* ---- lists ---- */

void conditions_clear(struct conditions *list)
{
	arena_fini(&list->arena);
	*list = (struct conditions){0};
}

static struct condition *append(struct conditions *list, enum fault fault)
{
	struct condition **end = &list->first;
	size_t n_alike = 0;

	for (; *end; end = &(*end)->next)
		n_alike += (*end)->fault == fault;
	if (n_alike >= LIMIT_CONDITIONS_OF_KIND)
		end = &list->excess;
	if (!*end)
		*end = arena_new(&list->arena, struct condition);
	return *end;
}

struct condition *conditions_add(struct conditions *list, enum fault fault, const char *fmt, ...)
{
	const struct fault_status *kind = fault_status(fault);
	const char *fix = fault_fix_row(fault)->fix;
	struct condition *c = append(list, fault);
	va_list args;

	*c = (struct condition){
		.fault = fault, .severity = kind->severity, .unready = kind->unready};
	va_start(args, fmt);
	vsnprintf(c->text, sizeof(c->text), fmt, args);
	va_end(args);
	join_lines(c->text);
	if (fix && !template_has_placeholders(fix))
		text_add(&TEXT(c->remedy), "%s\n", fix);
	return c;
}

void conditions_add_lines(struct conditions *list, enum fault fault, const char *lines)
{
	for (size_t n; *lines; lines += n + (lines[n] == '\n')) {
		n = strcspn(lines, "\n");
		conditions_add(list, fault, "%.*s", (int)n, lines);
	}
}

void conditions_put(struct conditions *list, const struct condition *c)
{
	struct condition *copy = append(list, c->fault);

	*copy = *c;
	copy->next = NULL;
}

void conditions_append(struct conditions *list, const struct conditions *more)
{
	for (const struct condition *c = more->first; c; c = c->next)
		conditions_put(list, c);
}

static bool is_worse(const struct condition *a, const struct condition *b)
{
	if (a->unready != b->unready)
		return a->unready;
	if (a->severity != b->severity)
		return a->severity > b->severity;
	/* Sort by the order of the catalogue. A special case sorts like the row whose id it
	 * uses. */
	return fault_status(a->fault) < fault_status(b->fault);
}

void conditions_sort(struct conditions *list)
{
	struct condition *rest = TAKE_PTR(list->first), **place;

	while (rest) {
		struct condition *c = rest;

		rest = c->next;
		place = &list->first;
		while (*place && !is_worse(c, *place))
			place = &(*place)->next;
		c->next = *place;
		*place = c;
	}
	place = &list->first;
	for (size_t n = 0; *place && n < LIMIT_CONDITIONS; n++)
		place = &(*place)->next;
	*place = NULL;
}

const struct condition *conditions_find(const struct conditions *list, enum fault fault)
{
	const struct condition *c = list->first;

	while (c && c->fault != fault)
		c = c->next;
	return c;
}

const struct condition *conditions_cause(const struct conditions *list, const struct condition *c)
{
	for (const struct condition *cause = list->first; cause; cause = cause->next) {
		const bool has_other_peer = ip_is_set(&cause->peer) && ip_is_set(&c->peer) &&
					    !ip_eq(&cause->peer, &c->peer);

		if (!has_other_peer && fault_explains(cause->fault, c->fault))
			return conditions_cause(list, cause); /* the catalogue has no cycles */
	}
	return c;
}

uint64_t conditions_hash(const struct conditions *list, uint64_t seed)
{
	for (const struct condition *c = list->first; c; c = c->next)
		seed = hash_text(seed + 2ull * c->fault + c->unready, c->text);
	return seed;
}

/* ---- in one line ---- */

/* Returns the punctuation before a line of a fix. `before` is the previous line; NULL = none. */
static const char *separator(const char *before, const char *line)
{
	if (before && text_begins(before, ADVICE))
		return " ";
	if (!text_begins(line, ADVICE))
		return before ? "; " : ": run: ";
	line += strlen(ADVICE);
	return *line >= 'A' && *line <= 'Z' ? ". " : ": ";
}

static void add_if_it_fits(struct text *t, const char *words)
{
	if (t->len + strlen(words) < t->size_bytes)
		text_add(t, "%s", words);
}

void condition_describe(const struct condition *c, struct text *t)
{
	char buf[CONDITION_LINE_SIZE] = "";
	struct text remedy = TEXT(buf);
	const char *before = NULL;

	for (const char *line = c->remedy; *line; line += *line == '\n') {
		const size_t n = strcspn(line, "\n");
		const size_t mark = text_begins(line, ADVICE) ? strlen(ADVICE) : 0;

		text_add(&remedy, "%s%.*s", separator(before, line), (int)(n - mark), line + mark);
		before = line;
		line += n;
	}
	text_add(t, "%s", c->text);
	add_if_it_fits(t, buf);
}

void condition_format(const struct condition *c, struct text *t)
{
	char hint[sizeof(c->diagnose) + 8] = "";

	condition_describe(c, t);
	if (c->diagnose[0])
		text_add(&TEXT(hint), ". Try: %s", c->diagnose);
	add_if_it_fits(t, hint);
}

void conditions_format(const struct conditions *list, struct text *t)
{
	for (const struct condition *c = list->first; c; c = c->next) {
		condition_format(c, t);
		text_add(t, "\n");
	}
}
