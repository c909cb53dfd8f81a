/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/command.h"

#include <string.h>

/* Returns the length of the Unicode White_Space character at `s`, or 0 for any other character. */
static size_t space_len(const char *s, size_t n)
{
	static const char wide[][4] = {
		"\xc2\x85", "\u00a0", "\u1680", "\u2000", "\u2001", "\u2002", "\u2003",
		"\u2004",   "\u2005", "\u2006", "\u2007", "\u2008", "\u2009", "\u200a",
		"\u2028",   "\u2029", "\u202f", "\u205f", "\u3000",
	};

	if (*s == ' ' || (*s >= '\t' && *s <= '\r'))
		return 1;
	for (size_t i = 0; i < ARRAY_SIZE(wide); i++) {
		const size_t len = strlen(wide[i]);

		if (len <= n && memcmp(s, wide[i], len) == 0)
			return len;
	}
	return 0;
}

size_t command_trim(const char **text, size_t n)
{
	size_t begin = 0, end = 0;

	for (size_t at = 0; at < n;) {
		const size_t space = space_len(*text + at, n - at);

		if (!space && !end)
			begin = at;
		at += space ? space : 1;
		if (!space)
			end = at;
	}
	*text += begin;
	return end - begin;
}

static const char *value_of(char *const environment[], const char *name, size_t n)
{
	for (; n && *environment; environment++) {
		if (strncmp(*environment, name, n) == 0 && (*environment)[n] == '=')
			return *environment + n + 1;
	}
	return "";
}

/* Returns the value of the variable whose name follows a "$", and moves *s past the name. */
static const char *take_variable(const char **s, char *const environment[])
{
	static const char letters[] =
		"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_";
	const char *name = *s, *brace = strchr(name, '}');
	size_t n;

	if (*name == '{') {
		*s = brace ? brace + 1 : name + 1;
		return value_of(environment, name + 1, brace ? (size_t)(brace - name - 1) : 0);
	}
	n = strspn(name, "*#$@!?-0123456789") ? 1 : strspn(name, letters);
	*s += n;
	return n ? value_of(environment, name, n) : "$";
}

/* Expands the variables in `word` into `ret`, which may be NULL. Returns the resulting length. */
static size_t expand(const char *word, char *const environment[], char *ret)
{
	size_t len = 0;

	while (*word) {
		const char *part = word++;
		size_t n = 1;

		if (*part == '$') {
			part = take_variable(&word, environment);
			n = strlen(part);
		}
		if (ret)
			memcpy(ret + len, part, n);
		len += n;
	}
	return len;
}

char **command_parse(const char *text, char *const environment[], struct arena *a)
{
	const size_t len = strlen(text);
	char **words = arena_array(a, char *, len / 2 + 2), *copy = arena_strdup(a, text);
	size_t n = 0;

	for (size_t at = 0; at < len; at++) {
		memset(copy + at, 0, space_len(text + at, len - at));
		if (copy[at] && (at == 0 || !copy[at - 1]))
			words[n++] = copy + at;
	}
	for (size_t i = 0; i < n; i++) {
		char *word = arena_array(a, char, expand(words[i], environment, NULL) + 1);

		expand(words[i], environment, word);
		words[i] = word;
	}
	return words;
}

bool command_expects_shell(const char *text)
{
	const size_t blanks = strspn(text, " \t\r\n");

	return strpbrk(text, "|&;<>`'\"") || strstr(text, "$(") ||
	       strncmp(text + blanks, "export ", strlen("export ")) == 0;
}
