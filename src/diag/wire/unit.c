/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/wire/unit.h"

#include <string.h>

#include "base/text.h"

#define BLANKS	  " \t\r\n"
#define WORD_SIZE 1024 /* the size limit of a word after ${NAME} has been expanded */

static void add(struct unit_words *w, char *word, struct arena *a)
{
	if (w->n == LIMIT_UNIT_WORDS)
		return;
	w->v = arena_room(a, w->v, w->n, &w->room, sizeof(*w->v));
	w->v[w->n++] = word;
	w->v = arena_room(a, w->v, w->n, &w->room, sizeof(*w->v));
	w->v[w->n] = NULL;
}

static char *trim(char *s)
{
	size_t n;

	s += strspn(s, BLANKS);
	for (n = strlen(s); n && strchr(BLANKS, s[n - 1]);)
		s[--n] = '\0';
	return s;
}

/* Returns a writable copy of the text, without a byte-order mark. */
static char *copy(const char *text, struct arena *a)
{
	return arena_strdup(a, text + (text_begins(text, "\xef\xbb\xbf") ? 3 : 0));
}

/* Returns the text up to the first unquoted character of `ends`, without quotes and backslashes,
 * and advances *at. With `anywhere`, a quote may open at any position. Otherwise a quote opens only
 * at the start. */
static char *cut(char **at, const char *ends, bool anywhere)
{
	char *begin = *at, *to = begin, *c = begin, quote = '\0';
	bool quotes = true;

	for (; *c && (quote || !strchr(ends, *c)); c++) {
		if (*c == '\\' && c[1] && quote != '\'') {
			c += c[1] == '\r' && c[2] == '\n' ? 2 : 1;
			if (*c != '\n')
				*to++ = *c;
		} else if (quote ? *c == quote : quotes && (*c == '"' || *c == '\'')) {
			quote = (char)(quote ? '\0' : *c);
		} else {
			quotes = quotes && (anywhere || quote);
			*to++ = *c;
		}
	}
	*at = c + (*c != '\0');
	*to = '\0';
	return begin;
}

/* Returns the next word; NULL = there are no more. */
static char *next_word(char **at)
{
	*at += strspn(*at, BLANKS);
	return **at ? cut(at, BLANKS, true) : NULL;
}

/* ---- variables ---- */

static char **find(const struct unit *u, const char *name, size_t n)
{
	for (size_t i = 0; i < u->variables.n; i++) {
		if (strncmp(u->variables.v[i], name, n) == 0 && u->variables.v[i][n] == '=')
			return &u->variables.v[i];
	}
	return NULL;
}

static const char *value_of(const struct unit *u, const char *name, size_t n)
{
	char **variable = find(u, name, n);

	return variable ? *variable + n + 1 : "";
}

static void set(struct unit *u, char *variable)
{
	const size_t n = strcspn(variable, "=");
	char **old = find(u, variable, n);

	if (variable[n] && old)
		*old = variable;
	else if (variable[n])
		add(&u->variables, variable, u->a);
}

void unit_read_variables(struct unit *u, const char *text)
{
	for (char *at = copy(text, u->a); *(at += strspn(at, BLANKS));) {
		const size_t n = strcspn(at, "=\n");
		char *name = at;

		if (*at == '#' || *at == ';' || at[n] != '=') {
			at += strcspn(at, "\n");
			continue;
		}
		at[n] = '\0';
		at += n + 1 + strspn(at + n + 1, " \t");
		set(u, arena_printf(u->a, "%s=%s", trim(name), trim(cut(&at, "\n", false))));
	}
}

/* ---- the unit ---- */

/* Returns the next line, joined with its continuation lines. Comment lines between the continuation
 * lines are skipped. */
static char *next_line(char **at)
{
	char *begin = *at, *to = begin;

	while (**at) {
		char *line = *at;
		size_t n = strcspn(line, "\n");

		*at += n + (line[n] != '\0');
		line[n] = '\0';
		line = trim(line);
		if (*line == '#' || *line == ';')
			continue;
		n = strlen(line);
		memmove(to, line, n);
		to += n;
		if (!n || to[-1] != '\\')
			break;
		to[-1] = ' ';
	}
	*to = '\0';
	return begin;
}

/* Applies one setting of the section [Service]. An empty value clears a list. */
static void take(struct unit *u, const char *key, char *value)
{
	if (strcmp(key, "ExecStart") == 0) {
		u->start = (struct unit_words){0};
		for (char *word; (word = next_word(&value));)
			add(&u->start, word, u->a);
	} else if (strcmp(key, "Environment") == 0) {
		if (!*value)
			u->variables = (struct unit_words){0};
		for (char *word; (word = next_word(&value));)
			set(u, word);
	} else if (strcmp(key, "EnvironmentFile") == 0) {
		if (*value)
			add(&u->files, value + (*value == '-'), u->a);
		else
			u->files = (struct unit_words){0};
	} else if (strcmp(key, "WorkingDirectory") == 0) {
		u->dir = value + (*value == '-');
	}
}

void unit_read(struct unit *u, const char *text)
{
	bool service = false;

	for (char *at = copy(text, u->a); *at;) {
		char *line = next_line(&at), *value = strchr(line, '=');

		if (*line == '[') {
			service = strcmp(line, "[Service]") == 0;
		} else if (service && value) {
			*value++ = '\0';
			take(u, trim(line), trim(value));
		}
	}
}

/* ---- the unit's command ---- */

/* Expands each ${NAME} in the word. The value stays a part of the word, and is not split. */
static char *expand(const struct unit *u, const char *word)
{
	char buf[WORD_SIZE] = "";
	struct text t = TEXT(buf);

	for (const char *from, *to; (from = strstr(word, "${")) && (to = strchr(from, '}'));
	     word = to + 1)
		text_add(&t, "%.*s%.*s", (int)(from - word), word, WORD_SIZE,
			 value_of(u, from + 2, (size_t)(to - from - 2)));
	text_add(&t, "%s", word);
	return arena_strdup(u->a, buf);
}

char **unit_command(const struct unit *u)
{
	struct unit_words args = {0};

	for (size_t i = 0; i < u->start.n && args.n < LIMIT_UNIT_WORDS; i++) {
		const char *word = u->start.v[i];
		char *value;

		if (word[0] != '$' || word[1] == '{') {
			add(&args, expand(u, word), u->a);
			continue;
		}
		/* $NAME is split into words at blanks. */
		value = arena_strdup(u->a, value_of(u, word + 1, strlen(word + 1)));
		for (char *part; (part = next_word(&value));)
			add(&args, part, u->a);
	}
	return args.v ? args.v : arena_new(u->a, char *);
}
