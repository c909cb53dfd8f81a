/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/wire/yaml_writer.h"

#include <string.h>
#include <strings.h>

#include "base/encoding.h"

#define COLUMNS 100

/* Writes a YAML comment, wrapped at blanks. The text is escaped, so that a line break in a name
 * cannot end the comment. */
static void add_comment(struct text *t, int indent, const char *s)
{
	for (size_t n; *s; s += n + (s[n] == ' ')) {
		n = strcspn(s, " ");
		while (s[n] && n + strcspn(s + n + 1, " ") < (size_t)(COLUMNS - indent - 2))
			n += 1 + strcspn(s + n + 1, " ");
		text_add(t, "%*s# ", indent, "");
		text_add_escaped(t, s, n);
		text_add(t, "\n");
	}
}

/* Returns whether YAML 1.1 reads the unquoted text as a string. An IPv4 CIDR cannot be misread as a
 * number, because a number has at most one dot, and no slash. */
static bool is_plain(const char *s)
{
	static const char *const keywords[] = {"y",   "n",    "yes",   "no",  "on",
					       "off", "true", "false", "null"};
	const bool has_letter_first = (*s | 0x20) >= 'a' && (*s | 0x20) <= 'z';
	const bool is_v4_cidr = *s >= '0' && *s <= '9' && strchr(s, '/');

	for (size_t i = 0; i < ARRAY_SIZE(keywords); i++) {
		if (strcasecmp(s, keywords[i]) == 0)
			return false;
	}
	return (has_letter_first || is_v4_cidr) &&
	       !s[strspn(s, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_./")];
}

/* Decodes one non-ASCII character of `n` bytes of UTF-8. */
static unsigned code_point(const unsigned char *s, size_t n)
{
	unsigned c = s[0] & (0xffu >> (n + 1));

	for (size_t i = 1; i < n; i++)
		c = c << 6 | (s[i] & 0x3fu);
	return c;
}

static void add_string(struct text *t, const char *s)
{
	const char *quote = is_plain(s) ? "" : "\"";

	text_add(t, "%s", quote);
	for (size_t n, n_left = strlen(s); n_left; s += n, n_left -= n) {
		n = MAX(encoding_utf8_len((const unsigned char *)s, n_left), (size_t)1);
		if (n == 1)
			text_add_escaped(t, s, 1);
		else
			text_add(t, "\\U%08x", code_point((const unsigned char *)s, n));
	}
	text_add(t, "%s", quote);
}

static void add_mapping(struct text *t, json_t *o, int indent, bool is_item);

/* Writes what follows "KEY:". Lists of strings take one line. */
static void add_value(struct text *t, json_t *v, int indent)
{
	if (json_object_size(v)) {
		text_add(t, "\n");
		add_mapping(t, v, indent + 2, false);
	} else if (json_is_object(json_array_get(v, 0))) {
		text_add(t, "\n");
		for (size_t i = 0; i < json_array_size(v); i++)
			add_mapping(t, json_array_get(v, i), indent, true);
	} else if (json_is_array(v)) {
		text_add(t, " [");
		for (size_t i = 0; i < json_array_size(v); i++) {
			text_add(t, "%s", i ? ", " : "");
			add_string(t, json_string_value(json_array_get(v, i)) ?: "");
		}
		text_add(t, "]\n");
	} else if (json_is_string(v)) {
		text_add(t, " ");
		add_string(t, json_string_value(v));
		text_add(t, "\n");
	} else if (json_is_integer(v)) {
		text_add(t, " %lld\n", (long long)json_integer_value(v));
	} else {
		text_add(t, " {}\n");
	}
}

static void add_mapping(struct text *t, json_t *o, int indent, bool is_item)
{
	const char *key, *dash = is_item ? "- " : "";
	json_t *value;

	if (is_item && !json_object_size(o))
		text_add(t, "%*s- {}\n", indent, "");
	json_object_foreach(o, key, value)
	{
		if (strcmp(key, YAML_WRITER_COMMENT) == 0) {
			for (size_t i = 0; i < json_array_size(value); i++)
				add_comment(t, indent,
					    json_string_value(json_array_get(value, i)) ?: "");
			continue;
		}
		text_add(t, "%*s%s", indent, "", dash);
		add_string(t, key);
		text_add(t, ":");
		add_value(t, value, indent + 2 * is_item);
		dash = is_item ? "  " : "";
	}
}

void yaml_writer_document(json_t *o, struct text *t)
{
	text_add(t, "---\n");
	add_mapping(t, o, 0, false);
}
