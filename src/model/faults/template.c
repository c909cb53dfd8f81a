/* SPDX-License-Identifier: Apache-2.0 */
#include "model/faults/template.h"

#include <string.h>

#include "model/health/facts.h"

#define COMMANDS     "{commands}"
#define NAME_LETTERS "abcdefghijklmnopqrstuvwxyz0123456789"

/* Writes all values of a placeholder for a sentence: "eth0, eth1". */
static void add_list(struct text *t, const char *list)
{
	for (; *list; list++)
		text_add(t, *list == '\n' ? ", " : "%c", *list);
}

static const char *values_of(const struct template_values *values, const char *name, size_t n)
{
	for (size_t i = 0; i < values->n; i++) {
		if (strlen(values->v[i].name) == n && strncmp(values->v[i].name, name, n) == 0)
			return values->v[i].value;
	}
	return NULL;
}

const char *template_get(const struct template_values *values, const char *name)
{
	return values_of(values, name, strlen(name));
}

void template_set(struct template_values *values, const char *name, const char *value)
{
	struct text t;
	size_t i = 0;

	while (i < values->n && strcmp(values->v[i].name, name) != 0)
		i++;
	assert(i < TEMPLATE_VALUES);
	t = TEXT(values->v[i].value);
	t.len = i < values->n ? strlen(values->v[i].value) : 0;
	/* Omit a value that does not fit: in a command, a cut name would mean something else. */
	if (t.len + 1 + strlen(value) >= t.size_bytes)
		return;
	text_add(&t, "%s%s", t.len ? "\n" : "", value);
	values->v[i].name = name;
	values->n = MAX(values->n, i + 1);
}

const struct template_values *template_set_all(struct template_values *values,
					       const char *const *pairs)
{
	for (; *pairs; pairs += 2)
		template_set(values, pairs[0], pairs[1]);
	return values;
}

/* A special value for the index `i` of a placeholder's value. It selects all values, as a sentence
 * needs. A shell command gets only the i-th value. */
#define ALL (-1)

/* Writes the i-th value of a placeholder, or ALL of them. Returns whether more values follow. */
static bool add_word(struct text *t, const struct template_values *values, const char *name,
		     size_t n, int i)
{
	const char *value = values_of(values, name, n);
	char whole[FACT_VALUE_SIZE];

	if (!value) {
		for (; n; n--, name++)
			text_add(t, "%c",
				 *name >= 'a' && *name <= 'z' ? *name - ('a' - 'A') : *name);
		return false;
	}
	if (i == ALL) {
		add_list(t, value);
		return false;
	}
	/* Find the i-th value. If there are fewer values, use the last one. */
	for (; i && strchr(value, '\n'); i--)
		value = strchr(value, '\n') + 1;
	text_add_shell(t, fact_unescape(value, strcspn(value, "\n"), whole));
	return strchr(value, '\n');
}

/* Writes `n` bytes of `words`, with each {name} filled in. Returns whether some placeholder has
 * more values than the i-th. */
static bool add_filled(struct text *t, const char *words, size_t n,
		       const struct template_values *values, int i)
{
	const char *end = words + n;
	bool more = false;

	while (words < end) {
		size_t len = MIN(strcspn(words, "{"), (size_t)(end - words));

		text_add(t, "%.*s", (int)len, words);
		words += len;
		if (words == end)
			break;
		len = strspn(++words, NAME_LETTERS);
		/* No placeholder, but JSONPath, YAML or an nft block. */
		if (!len || words[len] != '}') {
			text_add(t, "{");
			continue;
		}
		more |= add_word(t, values, words, len, i);
		words += len + 1;
	}
	return more;
}

bool template_has_placeholders(const char *text)
{
	for (; (text = strchr(text, '{')); text++) {
		const size_t n = strspn(text + 1, NAME_LETTERS);

		if (n && (text[n + 1] == '}' || text[n + 1] == '='))
			return true;
	}
	return false;
}

void template_fill(const char *sentence, const struct template_values *values, struct text *t)
{
	add_filled(t, sentence, strlen(sentence), values, ALL);
}

/* Skips a condition such as "{kind=UFW}" at the start of a line. Returns NULL if the condition is
 * false, which means that the line is omitted. */
static const char *pass_condition(const char *line, const struct template_values *values)
{
	const size_t n = line[0] == '{' ? strcspn(line, "}") : 0, name = strcspn(line, "=");
	const char *value = line + name + 1, *have;

	if (name >= n)
		return line;
	have = values_of(values, line + 1, name - 1);
	if (!have || strlen(have) != (size_t)(line + n - value) ||
	    strncmp(have, value, strlen(have)) != 0)
		return NULL;
	return line + n + 1;
}

void template_fill_fix(const char *lines, const struct template_values *values, struct text *t)
{
	for (const char *end; *lines; lines = end + (*end == '\n')) {
		const char *line = pass_condition(lines, values);
		bool more = line != NULL;

		end = lines + strcspn(lines, "\n");
		if (line && text_begins(line, COMMANDS)) {
			text_add(t, "%s", values->commands ?: "");
			continue;
		}
		for (int i = 0; more; i++) {
			more = add_filled(t, line, (size_t)(end - line), values, i);
			text_add(t, "\n");
		}
	}
	while (t->cut && t->len && t->buf[t->len - 1] != '\n')
		/* Remove the cut line, because half a command could do harm. */
		t->buf[--t->len] = '\0';
}
