/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/lines_json.h"

#include <string.h>

#include "base/text.h"

json_t *lines_json_string(const char *s)
{
	json_t *j = json_string(s);

	return j ? j : json_string(TEXT_ESCAPED(s));
}

json_t *lines_json_or_null(const char *s)
{
	return s && *s ? lines_json_string(s) : json_null();
}

json_t *lines_json(const char *text)
{
	json_t *lines = json_array();

	while (*text) {
		const size_t n = strcspn(text, "\n");
		json_t *line = json_stringn(text, n);

		if (!line) {
			char buf[4096] = "";

			text_add_escaped(&TEXT(buf), text, n);
			line = json_string(buf);
		}
		if (n)
			json_array_append_new(lines, line);
		else
			json_decref(line);
		text += n + (text[n] == '\n');
	}
	return lines;
}

const char *lines_json_text(const json_t *o, const char *key)
{
	return json_string_value(json_object_get(o, key)) ?: "";
}

uint64_t lines_json_count(const json_t *o, const char *key)
{
	const json_int_t n = json_integer_value(json_object_get(o, key));

	return n > 0 ? (uint64_t)n : 0;
}

char *lines_json_print(json_t *all)
{
	char *text = MUST(json_dumps(all, JSON_INDENT(2)));

	json_decref(all);
	return text;
}
