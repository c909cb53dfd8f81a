/* SPDX-License-Identifier: Apache-2.0 */
#ifndef VIEW_JSON_WRITER_H
#define VIEW_JSON_WRITER_H
/* Writes one JSON object with long arrays, an element on each line. Elements are written one by
 * one, because a jansson tree of all elements would take ten times the memory. The functions take
 * ownership of each json_t argument. */

#include <jansson.h>

#include "base/buffer.h"

/* The caller sets `out`, and zeroes the rest. */
struct json_writer {
	struct buffer *out;
	size_t n_members, n_elements;
	bool in_array;
};

/* Appends one value, on one line. */
void json_writer_value(struct buffer *out, json_t *value);
void json_writer_member(struct json_writer *w, const char *name, json_t *value);
/* Begins an array member, which json_writer_element() fills. */
void json_writer_array(struct json_writer *w, const char *name);
void json_writer_element(struct json_writer *w, json_t *value);
/* Ends the object, which must have a member. */
void json_writer_end(struct json_writer *w);

#endif
