/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/wire/toml.h"

#include <errno.h>
#include <string.h>

#include "base/encoding.h"
#include "base/text.h"

struct reader {
	const char *begin, *at, *end;
	toml_fn *fn;
	void *arg;
	struct err *err;
	struct text path, value;
	unsigned depth;
};

static int fail(const struct reader *r, const char *what)
{
	size_t line = 1;

	for (const char *c = r->begin; c < r->at; c++)
		line += *c == '\n';
	return err_set(r->err, -EINVAL, "line %zu: %s", line, what);
}

/* Returns the next character without consuming it; '\0' at the end. */
static char next(const struct reader *r)
{
	return r->at < r->end ? *r->at : '\0';
}

static bool take(struct reader *r, const char *what)
{
	size_t n = strlen(what);

	if ((size_t)(r->end - r->at) < n || memcmp(r->at, what, n) != 0)
		return false;
	r->at += n;
	return true;
}

static void skip_blanks(struct reader *r)
{
	while (next(r) == ' ' || next(r) == '\t' || next(r) == '\r')
		r->at++;
}

/* Skips blanks, comments and line ends. */
static void skip_space(struct reader *r)
{
	for (skip_blanks(r); next(r) == '\n' || next(r) == '#'; skip_blanks(r)) {
		const char *line = memchr(r->at, '\n', (size_t)(r->end - r->at));

		r->at = line ? line + 1 : r->end;
	}
}

/* Truncates the text to `len`, and sets t->cut to `cut`. */
static void cut_back(struct text *t, size_t len, bool cut)
{
	t->len = len;
	t->buf[len] = '\0';
	t->cut = cut;
}

/* ---- strings ---- */

static int read_code(struct reader *r, size_t n_digits, struct text *t)
{
	uint32_t code = 0;

	for (size_t i = 0; i < n_digits; i++, r->at++) {
		const int digit = text_hex_digit(next(r));

		if (digit < 0)
			return fail(r, "wrong escape in a string");
		code = code << 4 | (uint32_t)digit;
	}
	if (code > 0 && code < 0x80)
		text_add(t, "%c", (char)code);
	else
		/* Discard the value rather than decode it wrongly. Paths rarely have such
		 * escapes. */
		t->cut = true;
	return 0;
}

static int read_escape(struct reader *r, struct text *t)
{
	static const char letters[] = "btnfre\"\\", bytes[] = "\b\t\n\f\r\033\"\\";
	const char c = next(r), *letter = strchr(letters, c);

	if (c == ' ' || c == '\t' || c == '\r' || c == '\n') {
		while (next(r) && strchr(" \t\r\n", next(r)))
			r->at++;
		return 0;
	}
	r->at += c != '\0';
	if (c && letter)
		text_add(t, "%c", bytes[letter - letters]);
	else if (c == 'x' || c == 'u' || c == 'U')
		return read_code(r, c == 'x' ? 2 : c == 'u' ? 4 : 8, t);
	else
		return fail(r, "wrong escape in a string");
	return 0;
}

/* Consumes the closing quotes, if they come next. In a multi-line string, only the last three
 * quotes of a longer run close it. */
static bool take_end(struct reader *r, const char *quotes)
{
	return !(quotes[1] && r->end - r->at > 3 && r->at[3] == quotes[0]) && take(r, quotes);
}

static int read_string(struct reader *r, struct text *t)
{
	static const char *const all[] = {"\"\"\"", "'''", "\"", "'"};
	const char *quotes = NULL;
	int code = 0;

	for (size_t i = 0; !quotes; i++) {
		if (take(r, all[i]))
			quotes = all[i];
	}
	if (quotes[1] && !take(r, "\n"))
		take(r, "\r\n");
	while (code == 0 && !take_end(r, quotes)) {
		if (!next(r) || (next(r) == '\n' && !quotes[1]))
			return fail(r, "a string has no end");
		if (quotes[0] == '"' && take(r, "\\"))
			code = read_escape(r, t);
		else
			text_add(t, "%c", *r->at++);
	}
	return code;
}

/* ---- keys and values ---- */

static bool is_bare(char c)
{
	const bool is_letter = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');

	return is_letter || (c >= '0' && c <= '9') || c == '_' || c == '-';
}

/* Reads a key, and appends it to r->path. A key may have several parts, such as a."1.2".b. */
static int read_key(struct reader *r)
{
	int code = 0;

	do {
		skip_blanks(r);
		if (r->path.len)
			text_add(&r->path, "/");
		if (next(r) == '"' || next(r) == '\'')
			code = read_string(r, &r->path);
		else if (is_bare(next(r)))
			while (is_bare(next(r)))
				text_add(&r->path, "%c", *r->at++);
		else
			code = fail(r, "a key is missing");
		skip_blanks(r);
	} while (code == 0 && take(r, "."));
	return code;
}

/* Returns whether the text can be a number, a date or a boolean. */
static bool is_literal(const char *s)
{
	static const char *const words[] = {"true", "false", "inf", "nan"};

	s += *s == '+' || *s == '-';
	for (size_t i = 0; i < ARRAY_SIZE(words); i++) {
		if (strcmp(s, words[i]) == 0)
			return true;
	}
	return *s >= '0' && *s <= '9' && !s[strspn(s, "0123456789abcdefABCDEFxoTtZz_+-.: ")];
}

static int read_value(struct reader *r);

static int read_pair(struct reader *r)
{
	const size_t len = r->path.len;
	const bool cut = r->path.cut;
	int code = read_key(r);

	if (code == 0 && !take(r, "="))
		code = fail(r, "\"=\" is missing");
	if (code == 0) {
		skip_blanks(r);
		code = read_value(r);
	}
	cut_back(&r->path, len, cut);
	return code;
}

/* Reads an array or an inline table. */
static int read_several(struct reader *r, const char *end, int (*read_one)(struct reader *))
{
	int code = 0;

	if (++r->depth > LIMIT_TOML_DEPTH)
		return fail(r, "too many brackets");
	for (skip_space(r); code == 0 && !take(r, end); skip_space(r)) {
		code = read_one(r);
		skip_space(r);
		if (code == 0 && !take(r, ",") && next(r) != *end)
			code = fail(r, "a bracket has no end");
	}
	r->depth--;
	return code;
}

static int read_value(struct reader *r)
{
	int code = 0;

	if (take(r, "["))
		return read_several(r, "]", read_value);
	if (take(r, "{"))
		return read_several(r, "}", read_pair);
	cut_back(&r->value, 0, false);
	if (next(r) == '"' || next(r) == '\'') {
		code = read_string(r, &r->value);
	} else {
		while (next(r) && !strchr(",]}#\r\n", next(r)))
			text_add(&r->value, "%c", *r->at++);
		while (r->value.len && strchr(" \t", r->value.buf[r->value.len - 1]))
			cut_back(&r->value, r->value.len - 1, r->value.cut);
		if (!r->value.len)
			code = fail(r, "a value is missing");
		else if (!is_literal(r->value.buf))
			code = fail(r, "a value needs plain quotes, or has a no-break space");
	}
	if (code == 0 && !r->path.cut)
		r->fn(r->arg, r->path.buf, r->value.cut ? NULL : r->value.buf);
	return code;
}

static int read_header(struct reader *r)
{
	const char *end = take(r, "[[") ? "]]" : "]";
	int code;

	take(r, "[");
	cut_back(&r->path, 0, false);
	code = read_key(r);
	return code == 0 && !take(r, end) ? fail(r, "\"]\" is missing") : code;
}

int toml_read(const char *text, size_t n, toml_fn *fn, void *arg, struct err *err)
{
	char path[TOML_TEXT_SIZE] = "", value[TOML_TEXT_SIZE] = "";
	struct reader r = {.fn = fn, .arg = arg, .err = err};
	int code = encoding_utf8(&text, &n, err);

	r.begin = r.at = text;
	r.end = text + n;
	r.path = TEXT(path);
	r.value = TEXT(value);
	for (skip_space(&r); code == 0 && r.at < r.end; skip_space(&r)) {
		code = next(&r) == '[' ? read_header(&r) : read_pair(&r);
		skip_blanks(&r);
		if (code == 0 && r.at < r.end && next(&r) != '\n' && next(&r) != '#')
			code = fail(&r, "there is more after the value");
	}
	return code;
}
