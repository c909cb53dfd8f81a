/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_GOJSON_H
#define WIRE_GOJSON_H
/* JSON as Go's encoding/json reads and writes it, based on jansson.
 *
 * Loden reads files that were written for Go programs, and Go programs read what Loden writes. So
 * the leniency of Go is part of the format: keys match in any case (ASCII letters), the last of
 * several equal keys wins, null leaves the default, unknown keys may have any value, and invalid
 * UTF-8 becomes U+FFFD. Numbers and booleans are strict: 1.0, "5" and "true" are errors.
 *
 * Getters return 0 and set *ret. If the key is absent or null, they leave *ret alone. -EINVAL: the
 * value has the wrong type; `err` names the key. Strings, objects and arrays point into `o`.
 */

#include <jansson.h>

#include "base/arena.h"
#include "base/err.h"

/* Parses one value of any type. Only white space and a byte-order mark may surround it. If the text
 * is not UTF-8, `err` names its encoding (base/encoding.h). The caller must json_decref() *ret. */
int gojson_parse(const char *bytes, size_t n, json_t **ret, struct err *err);

/* Returns the value of `key`, or NULL if the key is absent or null, or if `o` is NULL. */
json_t *gojson_get(const json_t *o, const char *key);

int gojson_get_bool(const json_t *o, const char *key, bool *ret, struct err *err);
int gojson_get_int(const json_t *o, const char *key, int32_t *ret, struct err *err);
int gojson_get_u64(const json_t *o, const char *key, uint64_t *ret, struct err *err);
int gojson_get_text(const json_t *o, const char *key, const char **ret, struct err *err);
int gojson_get_object(const json_t *o, const char *key, json_t **ret, struct err *err);
int gojson_get_array(const json_t *o, const char *key, json_t **ret, struct err *err);

/* These two functions check the type of an array element. If the element is null, gojson_text()
 * leaves *ret alone, and gojson_check_object() accepts it as an object without keys. For a wrong
 * type they return -EINVAL, with a message that names no key. */
int gojson_text(const json_t *v, const char **ret, struct err *err);
int gojson_check_object(const json_t *v, struct err *err);

/* Returns the value's type for messages, such as "a string" or "an object". */
const char *gojson_type_name(const json_t *v);

enum gojson_style {
	GOJSON_COMPACT = 0,
	GOJSON_PRETTY = 1, /* indented by four blanks per level */
	GOJSON_SORTED = 2, /* keys in byte order; otherwise in the order in which they were added */
};

/* Returns `v` as NUL-terminated JSON. Unless `ret_n` is NULL, *ret_n is the length without the
 * NUL. */
char *gojson_print(const json_t *v, unsigned style, struct arena *a, size_t *ret_n);

/* Returns `s` in quotes and escaped, as Go prints it with %q. */
const char *gojson_quote(const char *s, struct arena *a);

#endif
