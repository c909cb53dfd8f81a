/* SPDX-License-Identifier: Apache-2.0 */
#include "base/text.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "base/encoding.h"

struct text text_more(char *buf, size_t size_bytes)
{
	return (struct text){.buf = buf, .size_bytes = size_bytes, .len = strlen(buf)};
}

void text_add(struct text *t, const char *fmt, ...)
{
	size_t room = t->size_bytes - t->len;
	va_list ap;
	int n;

	va_start(ap, fmt);
	n = vsnprintf(t->buf + t->len, room, fmt, ap);
	va_end(ap);
	if (n < 0)
		return;
	if ((size_t)n >= room) {
		t->cut = true;
		t->len = t->size_bytes - 1;
		return;
	}
	t->len += (size_t)n;
}

void text_add_lines(struct text *t, int indent, const char *label, const char *lines)
{
	for (size_t n; *lines; lines += n + (lines[n] == '\n')) {
		n = strcspn(lines, "\n");
		text_add(t, "%-*s%.*s\n", indent, label, (int)n, lines);
		label = "";
	}
}

void text_add_duration(struct text *t, uint64_t ms)
{
	const unsigned long long s = ms / 1000;

	if (s < 10)
		text_add(t, "%llu.%llu s", s, (unsigned long long)ms % 1000 / 100);
	else if (s < 120)
		text_add(t, "%llu s", s);
	else if (s < 7200)
		text_add(t, "%llu min", s / 60);
	else if (s < 172800)
		text_add(t, "%llu h %llu min", s / 3600, s % 3600 / 60);
	else
		text_add(t, "%llu d %llu h", s / 86400, s % 86400 / 3600);
}

#define DAY_S  86400
#define LAST_S 253402300799 /* 9999-12-31T23:59:59Z, the last time of RFC 3339 */

static bool is_leap(unsigned year)
{
	return year % 4 == 0 && (year % 100 != 0 || year % 400 == 0);
}

const char *text_time(char buf[TEXT_TIME_SIZE], int64_t unix_s)
{
	static const uint8_t month_days[] = {31, 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31};
	const int64_t at = MAX(0, MIN(unix_s, LAST_S));
	unsigned days = (unsigned)(at / DAY_S), year = 1970, month = 0, n;
	const unsigned second = (unsigned)(at % DAY_S);

	for (; days >= (n = is_leap(year) ? 366 : 365); year++)
		days -= n;
	for (; days >= (n = month_days[month] + (month == 1 && is_leap(year))); month++)
		days -= n;
	text_add(&(struct text){buf, TEXT_TIME_SIZE}, "%04u-%02u-%02uT%02u:%02u:%02uZ", year,
		 month + 1, days + 1, second / 3600, second / 60 % 60, second % 60);
	return buf;
}

void text_add_escaped(struct text *t, const char *s, size_t n)
{
	for (size_t i = 0; i < n && !t->cut; i++) {
		unsigned char c = (unsigned char)s[i];

		if (c >= 0x20 && c < 0x7f && c != '"' && c != '\\')
			text_add(t, "%c", c);
		else
			text_add(t, "\\x%02x", c);
	}
}

static bool may_be_invisible(const unsigned char *s)
{
	switch (s[0]) {
	case 0xc2:
		return s[1] <= 0xa0;
	case 0xe2:
		return s[1] <= 0x81;
	case 0xe3:
		return s[1] == 0x80 && s[2] == 0x80;
	case 0xef:
		return s[1] >= 0xbb;
	default:
		return false;
	}
}

/* Outside ASCII the check is coarse. It refuses the controls and spaces of Latin-1, the ideographic
 * space, and characters that begin like the byte-order mark. It also refuses all of General
 * Punctuation, because some of that is invisible or changes the direction of the line. */
size_t text_plain_len(const char *text)
{
	const unsigned char *s = (const unsigned char *)text;
	const size_t n = encoding_utf8_len(s, strlen(text));

	if (n == 1)
		return *s > ' ' && *s < 0x7f && *s != '"' && *s != '\\';
	return n && may_be_invisible(s) ? 0 : n;
}

size_t text_visible_len(const char *text)
{
	return *text >= ' ' && *text <= '~' ? 1 : text_plain_len(text);
}

static bool is_visible(const char *s)
{
	while (*s && text_visible_len(s))
		s += text_visible_len(s);
	return !*s;
}

void text_add_shell(struct text *t, const char *s)
{
	static const char plain[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789"
				    "@%+=:,./_-";

	if (*s && !s[strspn(s, plain)]) {
		text_add(t, "%s", s);
	} else if (is_visible(s)) {
		text_add(t, "'");
		for (; *s; s++)
			text_add(t, *s == '\'' ? "'\\''" : "%c", *s);
		text_add(t, "'");
	} else {
		text_add(t, "\"$(printf '");
		for (; *s; s++)
			text_add(t, strchr(plain, *s) && !strchr("%-", *s) ? "%c" : "\\%03o",
				 (unsigned char)*s);
		text_add(t, "')\"");
	}
}

const char *text_shell(char buf[TEXT_SHOWN_SIZE], const char *s)
{
	struct text t = {.buf = buf, .size_bytes = TEXT_SHOWN_SIZE};

	text_add_shell(&t, s);
	return t.cut ? "NAME" : buf;
}

void text_add_value(struct text *t, const char *s)
{
	const char *c = s;
	size_t n;

	/* Without quotes a backslash needs no escape. */
	while (*c && (*c == '\\' || text_plain_len(c) > 0))
		c += MAX(text_plain_len(c), (size_t)1);
	if (*s && !*c) {
		text_add(t, "%s", s);
		return;
	}
	text_add(t, "\"");
	for (; *s; s += MAX(n, (size_t)1)) {
		n = text_plain_len(s);
		if (n > 0)
			text_add(t, "%.*s", (int)n, s);
		else
			text_add_escaped(t, s, 1);
	}
	text_add(t, "\"");
}

void text_add_escaped_whole(struct text *t, const char *s)
{
	text_add_escaped(t, s, strlen(s));
}

const char *text_shown(char buf[TEXT_SHOWN_SIZE], const char *s,
		       void (*add)(struct text *t, const char *s))
{
	struct text t = {.buf = buf, .size_bytes = TEXT_SHOWN_SIZE};

	add(&t, s);
	if (t.cut)
		memcpy(buf + TEXT_SHOWN_SIZE - 4, "...", 4);
	return buf;
}

bool text_copy(char *dst, size_t size_bytes, const char *s)
{
	size_t n = strlen(s);

	if (n >= size_bytes) {
		dst[0] = '\0';
		return false;
	}
	memcpy(dst, s, n + 1);
	return true;
}

int text_headline(const char *message, const char **ret_rest)
{
	const char *end = strstr(message, ". ");

	*ret_rest = end ? end + strlen(". ") : "";
	return end ? (int)(end - message) : (int)strlen(message);
}

char *text_take_word(char **line)
{
	char *word = *line + strspn(*line, " "), *end = word + strcspn(word, " ");

	*line = end + strspn(end, " ");
	*end = '\0';
	return word;
}

bool text_begins(const char *s, const char *with)
{
	return strncmp(s, with, strlen(with)) == 0;
}

bool text_ends(const char *s, const char *with)
{
	const size_t n = strlen(s), m = strlen(with);

	return n >= m && strcmp(s + n - m, with) == 0;
}

uint64_t text_number(const char *s)
{
	uint64_t n = 0;

	for (; *s >= '0' && *s <= '9'; s++) {
		if (__builtin_mul_overflow(n, 10, &n) || __builtin_add_overflow(n, *s - '0', &n))
			return UINT64_MAX;
	}
	return n;
}

bool text_take_number(const char **s, uint32_t max, uint32_t *ret)
{
	const size_t n_digits = strspn(*s, "0123456789");
	const uint64_t n = text_number(*s);

	if (!n_digits || n > max)
		return false;
	*s += n_digits;
	*ret = (uint32_t)n;
	return true;
}

uint64_t text_duration_s(const char *text)
{
	static const char units[] = "smhdw";
	static const uint32_t unit_s[] = {1, 60, 3600, 86400, 7 * 86400};
	uint64_t sum_s = 0;

	for (const char *unit; *text; text++) {
		uint32_t n;

		if (!text_take_number(&text, UINT32_MAX, &n) || !*text)
			return 0;
		unit = strchr(units, *text);
		if (!unit || sum_s > UINT32_MAX)
			return 0;
		sum_s += (uint64_t)n * unit_s[unit - units];
	}
	return sum_s;
}

/* Counts the year from March, so that a leap day is its last day. */
int64_t text_unix_time(const char *text)
{
	static const char ends[] = "--T::Z";
	uint32_t part[sizeof(ends) - 1];
	int64_t year, month, days;

	for (size_t i = 0; i < ARRAY_SIZE(part); i++) {
		if (!text_take_number(&text, 9999, &part[i]) || *text++ != ends[i])
			return -1;
	}
	year = (int64_t)part[0] - (part[1] < 3);
	month = (part[1] + 9) % 12;
	days = year * 365 + year / 4 - year / 100 + year / 400 + (153 * month + 2) / 5 + part[2] -
	       719469;
	return ((days * 24 + part[3]) * 60 + part[4]) * 60 + part[5];
}

int text_hex_digit(char c)
{
	if (c >= '0' && c <= '9')
		return c - '0';
	c |= 0x20;
	return c >= 'a' && c <= 'f' ? c - 'a' + 10 : -1;
}

bool text_has_line(const char *text, const char *line, size_t n)
{
	for (; *text; text += strcspn(text, "\n"), text += *text == '\n') {
		if (strcspn(text, "\n") == n && !memcmp(text, line, n))
			return true;
	}
	return false;
}

/* ---- misspelt names ---- */

#define NAME_BYTES 128 /* longer names are not compared */

/* Ignores case, and reads '_' as '-', because people write FLANNELD_ETCD-PREFIX. */
static char plain(char c)
{
	return c >= 'A' && c <= 'Z' ? (char)(c | 0x20) : c == '_' ? '-' : c;
}

/* Computes the optimal string alignment distance, and keeps only three rows of its matrix. */
size_t text_distance(const char *a, size_t n, const char *b)
{
	size_t rows[3][NAME_BYTES + 1];
	size_t *before = rows[0], *above = rows[1], *row = rows[2], *free_row;
	const size_t m = strlen(b);

	if (MAX(n, m) > NAME_BYTES)
		return SIZE_MAX;
	for (size_t k = 0; k <= m; k++)
		above[k] = k;
	for (size_t i = 1; i <= n; i++) {
		row[0] = i;
		for (size_t k = 1; k <= m; k++) {
			const bool same = plain(a[i - 1]) == plain(b[k - 1]);

			row[k] = MIN(MIN(above[k], row[k - 1]) + 1, above[k - 1] + !same);
			if (i > 1 && k > 1 && plain(a[i - 1]) == plain(b[k - 2]) &&
			    plain(a[i - 2]) == plain(b[k - 1]))
				row[k] = MIN(row[k], before[k - 2] + 1);
		}
		free_row = before;
		before = above;
		above = row;
		row = free_row;
	}
	return above[m] <= MAX(n, m) / 3 ? above[m] : SIZE_MAX;
}
