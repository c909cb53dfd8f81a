/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_LINES_JSON_H
#define WIRE_LINES_JSON_H

#include <jansson.h>
#include <stdint.h>

/* Returns an array of the text's non-empty lines. A line that is not UTF-8 is escaped. */
json_t *lines_json(const char *text);

/* Returns a JSON string. Text that is not UTF-8 is escaped, because JSON must be UTF-8. */
json_t *lines_json_string(const char *s);
/* Like lines_json_string(), but returns JSON's null for NULL and "". */
json_t *lines_json_or_null(const char *s);

/* These two functions return a member of the object `o`, which may be NULL. They return "" or 0 if
 * the member is missing or has another type. */
const char *lines_json_text(const json_t *o, const char *key);
uint64_t lines_json_count(const json_t *o, const char *key);

/* Releases `all`, and returns it as indented text, which the caller frees. */
char *lines_json_print(json_t *all);

#endif
