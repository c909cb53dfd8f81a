/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/core/doctor/words.h"

#include <string.h>

/* Writes all values of a word for a sentence: "eth0, eth1". */
static void add_values(struct text *t, const char *values)
{
	for (; *values; values++)
		text_add(t, *values == '\n' ? ", " : "%c", *values);
}

static const char *values_of(const struct ask *a, const char *name, size_t n)
{
	for (size_t i = 0; a && i < a->n_words; i++) {
		if (strlen(a->words[i].name) == n && strncmp(a->words[i].name, name, n) == 0)
			return a->words[i].value;
	}
	return NULL;
}

/* Which of its values a word gets: all of them in a sentence, the i-th in a line for a shell. */
#define ALL (-1)

/* Writes the i-th value of a word, or ALL of them. Returns whether more values follow. */
static bool add_word(struct text *t, const struct ask *a, const char *name, size_t n, int i)
{
	const char *value = values_of(a, name, n);
	char whole[FACT_VALUE_SIZE];

	if (!value) {
		for (; n; n--, name++)
			text_add(t, "%c",
				 *name >= 'a' && *name <= 'z' ? *name - ('a' - 'A') : *name);
		return false;
	}
	if (i == ALL) {
		add_values(t, value);
		return false;
	}
	/* If another word of the line has more values, the last one stays. */
	for (; i && strchr(value, '\n'); i--)
		value = strchr(value, '\n') + 1;
	text_add_shell(t, fact_unescape(value, strcspn(value, "\n"), whole));
	return strchr(value, '\n');
}

/* Writes `n` bytes of `words`, with each {name} filled in. Returns whether some word has more
 * values than the i-th. */
static bool add_filled(struct text *t, const char *words, size_t n, const struct ask *a, int i)
{
	const char *end = words + n;
	bool more = false;

	while (words < end) {
		size_t len = MIN(strcspn(words, "{"), (size_t)(end - words));

		text_add(t, "%.*s", (int)len, words);
		words += len;
		if (words == end)
			break;
		len = strcspn(++words, "}");
		if (*words == '.' || *words == ' ') /* kubectl's JSONPath, or a block of nft */
			text_add(t, "{%.*s}", (int)len, words);
		else
			more |= add_word(t, a, words, len, i);
		words += len + (words[len] == '}');
	}
	return more;
}

void words_fill(const char *words, const struct ask *a, struct text *t)
{
	add_filled(t, words, strlen(words), a, ALL);
}

/* Skips a condition such as "{kind=UFW}" at the start of a line. Returns NULL if it does not hold,
 * and the line is left out. If `a` is NULL, it writes the condition's value as a comment. */
static const char *pass_condition(const char *line, const struct ask *a, struct text *t)
{
	const size_t n = line[0] == '{' ? strcspn(line, "}") : 0, name = strcspn(line, "=");
	const char *value = line + name + 1, *have;

	if (name >= n)
		return line;
	if (!a) {
		text_add(t, "# %.*s:\n", (int)(line + n - value), value);
		return line + n + 1;
	}
	have = values_of(a, line + 1, name - 1);
	if (!have || strlen(have) != (size_t)(line + n - value) ||
	    strncmp(have, value, strlen(have)) != 0)
		return NULL;
	return line + n + 1;
}

void words_fill_remedy(const char *lines, const struct ask *a, struct text *t)
{
	while (*lines) {
		const char *end = lines + strcspn(lines, "\n"), *line = pass_condition(lines, a, t);

		end += *end == '\n';
		if (line && text_begins(line, ASK_COMMANDS)) {
			text_add(t, "%s",
				 a ? a->commands.buf
				   : "# allow it; on a node, the finding has the commands\n");
			line = NULL;
		}
		for (int i = 0; line && add_filled(t, line, (size_t)(end - line), a, i); i++)
			text_add(t, "%s", end[-1] == '\n' ? "" : "\n");
		lines = end;
	}
	while (t->cut && t->len && t->buf[t->len - 1] != '\n')
		t->buf[--t->len] = '\0'; /* half a command would be another command */
}
