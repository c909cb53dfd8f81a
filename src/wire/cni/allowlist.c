/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/cni/allowlist.h"

#include <errno.h>
#include <regex.h>
#include <string.h>

#include "base/text.h"

#define BLANKS	    " \t\r\v\f"
#define LIMIT_REGEX 1000 /* bytes of one expression */

/* Returns the characters of the class \d, \w or \s that `letter` names, for use between brackets.
 * Returns NULL for any other letter. */
static const char *class_of(char letter)
{
	switch (letter) {
	case 'd':
		return "0-9";
	case 'w':
		return "0-9A-Za-z_";
	case 's':
		return "[:space:]";
	default:
		return NULL;
	}
}

static bool is_alnum(char c)
{
	return (c >= '0' && c <= '9') || ((c | 0x20) >= 'a' && (c | 0x20) <= 'z');
}

/* Translates a bracket expression, such as [a-z]. Returns a pointer to its last character, or NULL
 * for Go-only syntax. */
static const char *translate_set(const char *p, struct text *t)
{
	const size_t open = strspn(p + 1, "^") > 0 ? 2 : 1;
	const char *end, *begin = p;

	text_add(t, "%.*s", (int)open, p);
	for (p += open; *p && (*p != ']' || p == begin + open); p++) {
		end = text_begins(p, "[:") ? strstr(p, ":]") : NULL;
		if (end) {
			text_add(t, "%.*s", (int)(end + 2 - p), p);
			p = end + 1;
		} else {
			const bool escaped = *p == '\\';
			const char *class = escaped ? class_of(*++p) : NULL;

			if (escaped && !class && (!*p || is_alnum(*p) || strchr("]^-\\", *p)))
				return NULL;
			if (class)
				text_add(t, "%s", class);
			else
				text_add(t, "%c", *p);
		}
	}
	text_add(t, "]");
	return *p ? p : NULL;
}

/* Writes Go's expression as a POSIX extended one. Returns false for Go-only syntax. */
static bool translate(const char *p, struct text *t)
{
	for (; *p; p++) {
		if (*p == '[') {
			p = translate_set(p, t);
			if (!p)
				return false;
		} else if (*p == '\\' && class_of(p[1])) {
			text_add(t, "[%s]", class_of(*++p));
		} else if (*p == '\\') {
			if (!*++p || is_alnum(*p))
				return false;
			text_add(t, "\\%c", *p);
		} else if (text_begins(p, "(?:")) {
			text_add(t, "(");
			p += 2;
		} else if (text_begins(p, "(?")) {
			return false;
		} else {
			text_add(t, "%c", *p);
			/* Drop the "?" of a lazy repetition, which does not affect whether a text
			 * matches. */
			p += strchr("*+?}", *p) && p[1] == '?';
		}
	}
	return !t->cut;
}

/* Returns 1 if `regex` matches `key`, 0 if not, or -EINVAL if `regex` is invalid. */
static int match(const char *regex, const char *key)
{
	char buf[2 * LIMIT_REGEX] = "";
	struct text t = TEXT(buf);
	regex_t re;
	int r;

	if (!translate(regex, &t) || regcomp(&re, buf, REG_EXTENDED | REG_NOSUB) != 0)
		return -EINVAL;
	r = regexec(&re, key, 0, NULL, 0) == 0;
	regfree(&re);
	return r;
}

/* Returns the next line without surrounding blanks, and moves *text past the line. */
static const char *next_line(const char **text, struct arena *a)
{
	const char *begin = *text + strspn(*text, BLANKS), *end = begin + strcspn(begin, "\n");

	*text = end + (*end == '\n');
	while (end > begin && strchr(BLANKS, end[-1]))
		end--;
	return arena_printf(a, "%.*s", (int)(end - begin), begin);
}

int cni_allowlist_check(const char *text, const char *key, struct arena *a, struct err *err)
{
	const char *all = "";

	while (*text) {
		const char *line = next_line(&text, a);
		int r = *line ? match(line, key) : 0;

		if (r < 0)
			return err_set(err, r,
				       "the list of allowed sysctls has a line that is not a POSIX "
				       "extended regular expression: %s",
				       TEXT_ESCAPED(line));
		if (r > 0)
			return 0;
		if (*line)
			all = arena_printf(a, "%s%s%s", all, *all ? " " : "", line);
	}
	return err_set(err, -EPERM,
		       "Sysctl %s is not allowed. Only the following sysctls are allowed: [%s]",
		       key, all);
}
