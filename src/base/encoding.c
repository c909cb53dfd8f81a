/* SPDX-License-Identifier: Apache-2.0 */
#include "base/encoding.h"

#include <errno.h>
#include <string.h>

#define MARK   "\xef\xbb\xbf"
#define MARK_N (sizeof(MARK) - 1)

/* The first four bytes show the encoding: by a byte-order mark, or by the places of NUL bytes ('0'
 * in `pattern`; 'x' is any other byte). The places are known because our files begin with two ASCII
 * characters. UTF-32 comes first, because its mark begins with that of UTF-16. */
static const struct {
	const char *name, *mark, *pattern;
	size_t mark_n;
} wide[] = {
	{"UTF-32", "\xff\xfe\0\0", "x000", 4},
	{"UTF-32", "\0\0\xfe\xff", "000x", 4},
	{"UTF-16", "\xff\xfe", "x0x0", 2},
	{"UTF-16", "\xfe\xff", "0x0x", 2},
};

static bool has_pattern(const char *text, size_t n, const char *pattern)
{
	if (n < 4)
		return false;
	for (size_t i = 0; i < 4; i++) {
		if ((text[i] == '\0') != (pattern[i] == '0'))
			return false;
	}
	return true;
}

/* Returns the length of the UTF-8 character that begins with this byte; 0 = the byte cannot begin a
 * character. */
static size_t sequence_len(unsigned char first)
{
	if (first < 0x80)
		return 1;
	if (first < 0xc2 || first >= 0xf5)
		return 0;
	if (first < 0xe0)
		return 2;
	return first < 0xf0 ? 3 : 4;
}

static bool is_forbidden(const unsigned char *s)
{
	const bool is_overlong = (s[0] == 0xe0 && s[1] < 0xa0) || (s[0] == 0xf0 && s[1] < 0x90);
	const bool is_surrogate = s[0] == 0xed && s[1] > 0x9f;
	const bool is_beyond_unicode = s[0] == 0xf4 && s[1] > 0x8f;

	return is_overlong || is_surrogate || is_beyond_unicode;
}

size_t encoding_utf8_len(const unsigned char *s, size_t n)
{
	const size_t len = sequence_len(s[0]);

	if (len > n)
		return 0;
	for (size_t i = 1; i < len; i++) {
		if ((s[i] & 0xc0) != 0x80)
			return 0;
	}
	return is_forbidden(s) ? 0 : len;
}

int encoding_utf8(const char **text, size_t *n, struct err *err)
{
	for (size_t i = 0; i < ARRAY_SIZE(wide); i++) {
		if ((*n >= wide[i].mark_n && !memcmp(*text, wide[i].mark, wide[i].mark_n)) ||
		    has_pattern(*text, *n, wide[i].pattern))
			return err_set(err, -EINVAL, "this text is %s: save it as UTF-8",
				       wide[i].name);
	}
	if (*n > 0 && (*text)[*n - 1] == '\0')
		return err_set(
			err, -EINVAL,
			"this text ends with a NUL byte: remove it, or save the text as UTF-8");
	while (*n >= MARK_N && !memcmp(*text, MARK, MARK_N)) {
		*text += MARK_N;
		*n -= MARK_N;
	}
	return 0;
}

static uint32_t unit_at(const unsigned char *s, size_t at)
{
	const bool little = s[0] == 0xff;

	return (uint32_t)s[at + little] << 8 | s[at + !little];
}

/* An unpaired surrogate becomes three bytes of invalid UTF-8, so the file's decoder refuses it. */
void encoding_from_utf16(const char **text, size_t *n, struct arena *a)
{
	const unsigned char *s = (const unsigned char *)*text;
	unsigned char *to;

	if (*n < 4 || *n % 2 || unit_at(s, 0) != 0xfeff || !unit_at(s, 2))
		return;
	to = arena_calloc(a, 3, *n / 2);
	*text = (const char *)to;
	for (size_t at = 2; at < *n; at += 2) {
		uint32_t c = unit_at(s, at);
		unsigned more;

		if (c >> 10 == 0x36 && at + 2 < *n && unit_at(s, at + 2) >> 10 == 0x37) {
			at += 2;
			c = 0x10000 + ((c & 0x3ff) << 10 | (unit_at(s, at) & 0x3ff));
		}
		more = c < 0x80 ? 0 : c < 0x800 ? 1 : c < 0x10000 ? 2 : 3;
		*to++ = (unsigned char)(more ? 0xff80u >> more | c >> 6 * more : c);
		while (more--)
			*to++ = 0x80 | (c >> 6 * more & 0x3f);
	}
	*n = (size_t)((const char *)to - *text);
}
