/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/kube/read_json.h"

#include <errno.h>
#include <string.h>

#include "wire/kube/fields.h"
#include "wire/kube/netpol_cluster.h"
#include "wire/lines_json.h"

#define HEAD_BYTES (KUBE_NAME_SIZE + KUBE_UID_SIZE + 4 * PB_HEAD_MAX)

static int invalid(struct kube_read *r, const char *what, struct err *err)
{
	r->json.broken = true;
	return err_set(err, -EBADMSG, "the answer %s", what);
}

/* Copies a string member. Returns false if it is absent, empty or too long. */
static bool copy(char *to, size_t size_bytes, const json_t *object, const char *key)
{
	const char *text = lines_json_text(object, key);

	text_copy(to, size_bytes, text);
	return text[0] && strlen(text) < size_bytes;
}

static bool copy_version(char to[KUBE_VERSION_SIZE], const json_t *meta)
{
	return copy(to, KUBE_VERSION_SIZE, meta, "resourceVersion");
}

static int take_object(struct kube_read *r, const json_t *object, struct err *err)
{
	const json_t *meta = json_object_get(object, "metadata");
	const struct pb_bytes spec =
		kube_netpol_cluster_text(json_object_get(object, "spec"), r->arena);
	struct pb_out o = {arena_calloc(r->arena, 1, HEAD_BYTES + spec.n), HEAD_BYTES + spec.n};
	struct kube_node *n = &r->node;
	const size_t begin = pb_begin(&o, RESOURCE_METADATA);

	if (!copy(n->name, sizeof(n->name), meta, "name") ||
	    !copy(n->uid, sizeof(n->uid), meta, "uid") || !copy_version(n->resource_version, meta))
		return invalid(r, "has an object without name, uid or resourceVersion", err);
	pb_put_text(&o, OBJECT_META_NAME, n->name);
	pb_put_text(&o, OBJECT_META_UID, n->uid);
	pb_end(&o, begin);
	pb_put_bytes(&o, RESOURCE_SPEC, spec);
	r->bytes = (struct pb_bytes){o.buf, o.n};
	return KUBE_READ_ITEM;
}

static int take_event(struct kube_read *r, const json_t *event, struct err *err)
{
	const json_t *object = json_object_get(event, "object");
	const char *type = lines_json_text(event, "type");

	if (strcmp(type, "ERROR") == 0) {
		kube_status_set(&r->status, lines_json_text(object, "reason"),
				lines_json_text(object, "message"));
		r->status.code = json_integer_value(json_object_get(object, "code"));
		return KUBE_READ_STATUS;
	}
	if (strcmp(type, "BOOKMARK") == 0 &&
	    copy_version(r->node.resource_version, json_object_get(object, "metadata")))
		return KUBE_READ_BOOKMARK;
	for (r->event = KUBE_EVENT_ADDED; r->event < KUBE_EVENT__COUNT; r->event++) {
		if (strcmp(type, kube_event_names[r->event]) == 0)
			return take_object(r, object, err);
	}
	r->n_unknown++;
	return 0;
}

/* Parses the collected object: a watch event, or else an item or the metadata of a list. */
static int take_part(struct kube_read *r, struct err *err)
{
	json_t *part;
	int ret = 0;

	kube_netpol_cluster_replace_nul(r->json.text, r->json.n);
	part = json_loadb(r->json.text, r->json.n, 0, NULL);
	arena_reset(r->arena);
	r->json.text = NULL;
	r->json.n = r->json.room = 0;
	if (!part)
		return invalid(r, "is not valid JSON", err);
	if (r->mode == KUBE_READ_MODE_WATCH)
		ret = take_event(r, part, err);
	else if (r->json.in_items && r->json.on_item)
		r->json.on_item(r->json.arg, part);
	else if (r->json.in_items)
		ret = take_object(r, part, err);
	else if (copy_version(r->list.resource_version, part))
		copy(r->list.continue_token, sizeof(r->list.continue_token), part, "continue");
	json_decref(part);
	return ret;
}

/* Scans one character of JSON. Returns 1 for an opening brace and -1 for a closing brace, if
 * outside of a string. Otherwise returns 0. */
static int scan(struct kube_read_json *j, char c)
{
	if (j->escaped)
		j->escaped = false;
	else if (c == '"')
		j->in_string = !j->in_string;
	else if (j->in_string)
		j->escaped = c == '\\';
	else if (j->depth == 1 && (c == '[' || c == ']'))
		j->in_items = c == '[';
	else
		return (c == '{') - (c == '}');
	return 0;
}

static int take_char(struct kube_read *r, char c, struct err *err)
{
	/* The depth of braces outside of a watch event or list item. */
	const int outer = r->mode == KUBE_READ_MODE_WATCH ? 0 : 1;
	struct kube_read_json *j = &r->json;
	const int change = scan(j, c);

	if (!j->depth && change <= 0)
		return c == '\n' || c == ' ' ? 0 : invalid(r, "is no JSON object", err);
	if (j->n == LIMIT_KUBE_OBJECT_BYTES)
		return invalid(r, "has an object that is larger than 8 MiB", err);
	if (j->depth > outer || j->depth + change > outer) {
		j->text = arena_room(r->arena, j->text, j->n, &j->room, 1);
		j->text[j->n++] = c;
	}
	j->depth += change;
	if (change >= 0 || j->depth > outer)
		return 0;
	if (j->depth == outer)
		return take_part(r, err);
	r->whole = true;
	return KUBE_READ_LIST_END;
}

int kube_read_json_next(struct kube_read *r, struct pb_bytes *piece, struct err *err)
{
	int ret = r->json.broken ? invalid(r, "was invalid in an earlier part", err) : 0;

	for (; ret == 0 && piece->n; piece->n--)
		ret = take_char(r, (char)*piece->p++, err);
	return ret;
}

int kube_read_json_end(const struct kube_read *r, struct err *err)
{
	if (!r->json.broken && !r->json.depth && (r->whole || r->mode == KUBE_READ_MODE_WATCH))
		return 0;
	return err_set(err, -EBADMSG, "the answer ended too early");
}
