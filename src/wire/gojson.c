/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/gojson.h"

#include <errno.h>
#include <float.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/encoding.h"
#include "base/text.h"

#define INTEGER_DIGITS 18 /* a number with at most 18 digits fits into an int64_t */

/* ---- reading ---- */

/* The state for rewriting JSON that Go accepts but jansson refuses into a form that jansson
 * accepts. */
struct repair {
	const unsigned char *s;
	size_t n, i;
	char *out; /* the output, with room for 3 * n + 1 bytes */
	size_t len;
	bool in_string;
	size_t odd; /* offset of the first non-ASCII byte outside of strings; n = none */
};

static void put(struct repair *r, const char *bytes, size_t n)
{
	memcpy(r->out + r->len, bytes, n);
	r->len += n;
}

static void copy(struct repair *r, size_t n)
{
	put(r, (const char *)r->s + r->i, n);
	r->i += n;
}

/* Returns the value of the \uXXXX escape at offset i, or -1 if there is none. */
static int escaped(const struct repair *r, size_t i)
{
	int v = 0;

	if (i + 6 > r->n || r->s[i] != '\\' || r->s[i + 1] != 'u')
		return -1;
	for (size_t k = i + 2; k < i + 6; k++) {
		const int digit = text_hex_digit((char)r->s[k]);

		if (digit < 0)
			return -1;
		v = v << 4 | digit;
	}
	return v;
}

/* Copies one character of a string. Invalid UTF-8 and single surrogates become U+FFFD. */
static void repair_text(struct repair *r)
{
	const size_t len = encoding_utf8_len(r->s + r->i, r->n - r->i);
	const int u = escaped(r, r->i);

	if (len == 0) {
		put(r, "\xef\xbf\xbd", 3);
		r->i++;
	} else if (u >= 0xd800 && u <= 0xdbff && escaped(r, r->i + 6) >= 0xdc00 &&
		   escaped(r, r->i + 6) <= 0xdfff) {
		copy(r, 12);
	} else if (u >= 0xd800 && u <= 0xdfff) {
		put(r, "\\ufffd", 6);
		r->i += 6;
	} else if (r->s[r->i] == '\\' && r->i + 1 < r->n) {
		copy(r, 1);
		if (encoding_utf8_len(r->s + r->i, r->n - r->i) > 0)
			copy(r, 1);
	} else {
		copy(r, len);
	}
}

static size_t number_len(const struct repair *r)
{
	size_t n = 0;

	while (r->i + n < r->n && memchr("+-.0123456789eE", r->s[r->i + n], 15))
		n++;
	return n;
}

/* Parses the exponent of a number. Parsing stops once the value is too large for any double. */
static int exponent_of(const char *s, size_t n)
{
	const bool negative = n > 0 && *s == '-';
	int v = 0;

	for (size_t i = negative || (n > 0 && *s == '+'); i < n && v <= DBL_MAX_10_EXP; i++) {
		if (s[i] < '0' || s[i] > '9')
			break;
		v = v * 10 + (s[i] - '0');
	}
	return negative ? -v : v;
}

/* Copies a number. An integer that is too large for jansson becomes a double, as in Go's maps. A
 * number that is too large for a double becomes 1e99. That is harmless: keys that Loden reads need
 * an integer, so 1e99 is refused there, and the value of any other key is ignored. */
static void repair_number(struct repair *r, size_t n)
{
	const char *s = (const char *)r->s + r->i;
	size_t whole = *s == '-', e = 0;

	while (whole < n && s[whole] >= '0' && s[whole] <= '9')
		whole++;
	while (e < n && (s[e] | 0x20) != 'e')
		e++;
	if ((int)MIN(whole, 1000u) + (e < n ? exponent_of(s + e + 1, n - e - 1) : 0) >
	    DBL_MAX_10_EXP) {
		put(r, "1e99", 4);
		r->i += n;
		return;
	}
	copy(r, n);
	if (whole == n && n > INTEGER_DIGITS)
		put(r, ".0", 2);
}

static void repair_rest(struct repair *r)
{
	const size_t n = number_len(r);

	if (n > 0)
		repair_number(r, n);
	else
		copy(r, 1);
}

static char *repaired(const char *bytes, size_t n, struct arena *a, size_t *ret_n, size_t *ret_odd)
{
	struct repair r = {.s = (const unsigned char *)bytes, .n = n, .odd = n};

	r.out = arena_calloc(a, 3, n + 1);
	while (r.i < n) {
		if (r.s[r.i] == '"') {
			r.in_string = !r.in_string;
			copy(&r, 1);
		} else if (r.in_string) {
			repair_text(&r);
		} else {
			if (r.s[r.i] >= 0x80 && r.odd == n)
				r.odd = r.i;
			repair_rest(&r);
		}
	}
	*ret_n = r.len;
	*ret_odd = r.odd;
	return r.out;
}

static json_t *load(const char *bytes, size_t n, json_error_t *why)
{
	return json_loadb(bytes, n, JSON_ALLOW_NUL | JSON_DECODE_ANY, why);
}

/* Reports a non-ASCII byte outside of strings, at offset n. The usual cause is a word processor or
 * web page that has replaced plain quotes and blanks with typographic ones. */
static void complain_odd(const char *bytes, size_t n, struct err *err)
{
	int line = 1, column = 1;

	for (size_t i = 0; i < n; i++) {
		column = bytes[i] == '\n' ? 1 : column + ((bytes[i] & 0xc0) != 0x80);
		line += bytes[i] == '\n';
	}
	err_set(err, 0,
		"line %d, column %d: invalid outside of quotes; if it looks like a quote or a "
		"blank, type it again",
		line, column);
}

/* Returns a hint for common mistakes in hand-written JSON, or "". */
static const char *hint(const char *text, size_t n, const json_error_t *why)
{
	size_t i = (size_t)MAX(why->position, 0); /* the end of the unexpected token */

	if (i == 0 || i > n)
		return "";
	if (text[i - 1] == '/' || text[i - 1] == '#')
		return " (JSON has no comments)";
	if (text[i - 1] != '}' && text[i - 1] != ']')
		return "";
	for (i--; i > 0 && strchr(" \t\r\n", text[i - 1]);)
		i--;
	return i > 0 && text[i - 1] == ',' ? " (remove the comma before it)" : "";
}

/* Removes "near 'TOKEN'" from the end of jansson's message if TOKEN is longer than one character,
 * because it may be a key or a password. */
static const char *without_token(json_error_t *why)
{
	char *near = strstr(why->text, " near '");

	if (near && strlen(near) > strlen(" near 'x'"))
		*near = '\0';
	return why->text;
}

static json_t *load_repaired(const char *bytes, size_t n, struct err *err)
{
	json_error_t why;
	struct arena a;
	size_t n_text, odd;
	const char *text;
	json_t *v;

	arena_init(&a, 0);
	text = repaired(bytes, n, &a, &n_text, &odd);
	v = load(text, n_text, &why);
	if (v)
		;
	else if (odd < n)
		complain_odd(bytes, odd, err);
	else if (json_error_code(&why) == json_error_premature_end_of_input)
		err_set(err, 0, "unexpected end of JSON input");
	else
		err_set(err, 0, "line %d, column %d: %s%s", why.line, why.column,
			without_token(&why), hint(text, n_text, &why));
	arena_fini(&a);
	return v;
}

int gojson_parse(const char *bytes, size_t n, json_t **ret, struct err *err)
{
	int r = encoding_utf8(&bytes, &n, err);
	json_t *v;

	if (r < 0)
		return r;
	v = load(bytes, n, NULL);
	if (!v)
		v = load_repaired(bytes, n, err);
	if (!v)
		return -EINVAL;
	*ret = v;
	return 0;
}

static bool same_key(const char *a, const char *b)
{
	for (; *a && *b; a++, b++) {
		char x = *a >= 'A' && *a <= 'Z' ? (char)(*a | 0x20) : *a;
		char y = *b >= 'A' && *b <= 'Z' ? (char)(*b | 0x20) : *b;

		if (x != y)
			return false;
	}
	return *a == *b;
}

json_t *gojson_get(const json_t *o, const char *key)
{
	json_t *v, *found = NULL;
	const char *k;

	json_object_foreach((json_t *)o, k, v)
	{
		if (!json_is_null(v) && same_key(k, key))
			found = v;
	}
	return found;
}

const char *gojson_type_name(const json_t *v)
{
	switch (json_typeof(v)) {
	case JSON_OBJECT:
		return "an object";
	case JSON_ARRAY:
		return "an array";
	case JSON_STRING:
		return "a string";
	case JSON_INTEGER:
		return "a number";
	case JSON_REAL:
		return "a number with a fraction or exponent";
	case JSON_TRUE:
	case JSON_FALSE:
		return "a boolean";
	case JSON_NULL:
		return "null";
	}
	return "unknown";
}

static int mismatch(const char *key, const char *wanted, const json_t *v, struct err *err)
{
	return err_set(err, -EINVAL, "%s: must be %s, is %s", key, wanted, gojson_type_name(v));
}

int gojson_get_bool(const json_t *o, const char *key, bool *ret, struct err *err)
{
	const json_t *v = gojson_get(o, key);

	if (v && !json_is_boolean(v))
		return mismatch(key, "true or false", v, err);
	if (v)
		*ret = json_is_true(v);
	return 0;
}

int gojson_get_int(const json_t *o, const char *key, int32_t *ret, struct err *err)
{
	const json_t *v = gojson_get(o, key);
	json_int_t i;

	if (!v)
		return 0;
	if (!json_is_integer(v))
		return mismatch(key, "an integer", v, err);
	i = json_integer_value(v);
	if (i < INT32_MIN || i > INT32_MAX)
		return err_set(err, -EINVAL, "%s: %lld is out of range", key, (long long)i);
	*ret = (int32_t)i;
	return 0;
}

int gojson_get_u64(const json_t *o, const char *key, uint64_t *ret, struct err *err)
{
	const json_t *v = gojson_get(o, key);

	if (!v)
		return 0;
	if (!json_is_integer(v))
		return mismatch(key, "an integer", v, err);
	if (json_integer_value(v) < 0)
		return err_set(err, -EINVAL, "%s: must not be negative", key);
	*ret = (uint64_t)json_integer_value(v);
	return 0;
}

int gojson_text(const json_t *v, const char **ret, struct err *err)
{
	if (json_is_null(v))
		return 0;
	if (!json_is_string(v))
		return err_set(err, -EINVAL, "must be a string, is %s", gojson_type_name(v));
	if (strlen(json_string_value(v)) != json_string_length(v))
		return err_set(err, -EINVAL, "contains a zero byte");
	*ret = json_string_value(v);
	return 0;
}

int gojson_check_object(const json_t *v, struct err *err)
{
	if (json_is_object(v) || json_is_null(v))
		return 0;
	return err_set(err, -EINVAL, "must be an object, is %s", gojson_type_name(v));
}

int gojson_get_text(const json_t *o, const char *key, const char **ret, struct err *err)
{
	const json_t *v = gojson_get(o, key);
	int r = v ? gojson_text(v, ret, err) : 0;

	return r < 0 ? err_wrap(err, r, "%s", key) : 0;
}

int gojson_get_object(const json_t *o, const char *key, json_t **ret, struct err *err)
{
	json_t *v = gojson_get(o, key);

	if (v && !json_is_object(v))
		return mismatch(key, "an object", v, err);
	if (v)
		*ret = v;
	return 0;
}

int gojson_get_array(const json_t *o, const char *key, json_t **ret, struct err *err)
{
	json_t *v = gojson_get(o, key);

	if (v && !json_is_array(v))
		return mismatch(key, "an array", v, err);
	if (v)
		*ret = v;
	return 0;
}

/* ---- writing ---- */

struct out {
	struct arena *a;
	char *buf;
	size_t len, size;
	unsigned style;
};

static void add(struct out *o, const char *s, size_t n)
{
	if (o->size - o->len <= n) {
		size_t size = MAX(o->size * 2, o->len + n + 512);
		char *bigger = arena_calloc(o->a, 1, size);

		if (o->len > 0)
			memcpy(bigger, o->buf, o->len);
		o->buf = bigger;
		o->size = size;
	}
	memcpy(o->buf + o->len, s, n);
	o->len += n;
	o->buf[o->len] = '\0';
}

static void add_str(struct out *o, const char *s)
{
	add(o, s, strlen(s));
}

/* Writes the escape sequence for the character at `s`, or "". Returns the bytes consumed. As in Go,
 * characters that would break surrounding HTML or JavaScript are escaped too (encoding/json,
 * HTMLEscape). */
static size_t escape(const char *s, size_t n, char ret[7])
{
	unsigned char c = (unsigned char)s[0];
	const char *letter = c ? strchr("\bb\ff\nn\rr\tt", c) : NULL;

	if (c == '"' || c == '\\') {
		snprintf(ret, 7, "\\%c", c);
	} else if (c < 0x20 && letter) {
		snprintf(ret, 7, "\\%c", letter[1]);
	} else if (c < 0x20 || c == '<' || c == '>' || c == '&') {
		snprintf(ret, 7, "\\u%04x", c);
	} else if (n >= 3 &&
		   (memcmp(s, "\xe2\x80\xa8", 3) == 0 || memcmp(s, "\xe2\x80\xa9", 3) == 0)) {
		snprintf(ret, 7, "\\u202%x", s[2] & 0xf);
		return 3;
	} else {
		ret[0] = '\0';
	}
	return 1;
}

static void add_text(struct out *o, const char *s, size_t n)
{
	size_t begin = 0, used;
	char esc[7];

	add(o, "\"", 1);
	for (size_t i = 0; i < n; i += used) {
		used = escape(s + i, n - i, esc);
		if (!esc[0])
			continue;
		add(o, s + begin, i - begin);
		add_str(o, esc);
		begin = i + used;
	}
	add(o, s + begin, n - begin);
	add(o, "\"", 1);
}

static void newline(struct out *o, unsigned depth)
{
	if (!(o->style & GOJSON_PRETTY))
		return;
	add(o, "\n", 1);
	while (depth-- > 0)
		add(o, "    ", 4);
}

static void add_value(struct out *o, const json_t *v, unsigned depth);

static int key_cmp(const void *a, const void *b)
{
	return strcmp(*(const char *const *)a, *(const char *const *)b);
}

static void add_object(struct out *o, const json_t *v, unsigned depth)
{
	size_t n = json_object_size(v), i = 0;
	const char **keys = arena_array(o->a, const char *, n);
	const char *key;
	json_t *member;

	json_object_foreach((json_t *)v, key, member) keys[i++] = key;
	if (o->style & GOJSON_SORTED)
		qsort(keys, n, sizeof(*keys), key_cmp);
	add(o, "{", 1);
	for (i = 0; i < n; i++) {
		if (i > 0)
			add(o, ",", 1);
		newline(o, depth + 1);
		add_text(o, keys[i], strlen(keys[i]));
		add_str(o, o->style & GOJSON_PRETTY ? ": " : ":");
		add_value(o, json_object_get(v, keys[i]), depth + 1);
	}
	if (n > 0)
		newline(o, depth);
	add(o, "}", 1);
}

static void add_array(struct out *o, const json_t *v, unsigned depth)
{
	size_t n = json_array_size(v);

	add(o, "[", 1);
	for (size_t i = 0; i < n; i++) {
		if (i > 0)
			add(o, ",", 1);
		newline(o, depth + 1);
		add_value(o, json_array_get(v, i), depth + 1);
	}
	if (n > 0)
		newline(o, depth);
	add(o, "]", 1);
}

/* Writes a double. With 15 digits, a number appears as it was written. If 15 digits lose precision,
 * 17 are used, which are enough for any double. */
static void add_real(struct out *o, double value)
{
	char number[40];
	json_t *again;
	int n;

	n = snprintf(number, sizeof(number), "%.15g", value);
	again = load(number, (size_t)n, NULL);
	if (json_number_value(again) != value)
		snprintf(number, sizeof(number), "%.17g", value);
	json_decref(again);
	add_str(o, number);
}

/* Writes a value recursively. jansson's parser limits the depth (JSON_PARSER_MAX_DEPTH, 2048). */
static void add_value(struct out *o, const json_t *v, unsigned depth)
{
	char number[40];

	switch (json_typeof(v)) {
	case JSON_OBJECT:
		add_object(o, v, depth);
		return;
	case JSON_ARRAY:
		add_array(o, v, depth);
		return;
	case JSON_STRING:
		add_text(o, json_string_value(v), json_string_length(v));
		return;
	case JSON_INTEGER:
		snprintf(number, sizeof(number), "%lld", (long long)json_integer_value(v));
		add_str(o, number);
		return;
	case JSON_REAL:
		add_real(o, json_real_value(v));
		return;
	case JSON_TRUE:
		add_str(o, "true");
		return;
	case JSON_FALSE:
		add_str(o, "false");
		return;
	case JSON_NULL:
		add_str(o, "null");
		return;
	}
}

char *gojson_print(const json_t *v, unsigned style, struct arena *a, size_t *ret_n)
{
	struct out o = {.a = a, .style = style};

	add_value(&o, v, 0);
	if (ret_n)
		*ret_n = o.len;
	return o.buf;
}

const char *gojson_quote(const char *s, struct arena *a)
{
	struct out o = {.a = a};

	add(&o, "\"", 1);
	for (; *s; s++) {
		unsigned char c = (unsigned char)*s;
		const char *letter = strchr("\aa\bb\ff\nn\rr\tt\vv", c);
		char esc[8];

		if (c == '"' || c == '\\')
			snprintf(esc, sizeof(esc), "\\%c", c);
		else if (c < 0x20 && letter)
			snprintf(esc, sizeof(esc), "\\%c", letter[1]);
		else if (c < 0x20 || c == 0x7f)
			snprintf(esc, sizeof(esc), "\\x%02x", c);
		else
			snprintf(esc, sizeof(esc), "%c", c);
		add_str(&o, esc);
	}
	add(&o, "\"", 1);
	return o.buf;
}
