/* SPDX-License-Identifier: Apache-2.0 */
#include "view/json_writer.h"

static int on_bytes(const char *bytes, size_t n, void *out)
{
	buffer_add(out, bytes, n);
	return 0;
}

void json_writer_value(struct buffer *out, json_t *value)
{
	json_dump_callback(value ?: json_null(), on_bytes, out, JSON_ENCODE_ANY);
	json_decref(value);
}

static void end_array(struct json_writer *w)
{
	if (w->in_array)
		buffer_add_text(w->out, "\n  ]");
	w->in_array = false;
}

static void begin_member(struct json_writer *w, const char *name)
{
	end_array(w);
	buffer_printf(w->out, "%s\n  \"%s\": ", w->n_members++ ? "," : "{", name);
}

void json_writer_member(struct json_writer *w, const char *name, json_t *value)
{
	begin_member(w, name);
	json_writer_value(w->out, value);
}

void json_writer_array(struct json_writer *w, const char *name)
{
	begin_member(w, name);
	buffer_add_text(w->out, "[");
	w->in_array = true;
	w->n_elements = 0;
}

void json_writer_element(struct json_writer *w, json_t *value)
{
	buffer_add_text(w->out, w->n_elements++ ? ",\n    " : "\n    ");
	json_writer_value(w->out, value);
}

void json_writer_end(struct json_writer *w)
{
	end_array(w);
	buffer_add_text(w->out, "\n}\n");
}
