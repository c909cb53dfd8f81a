/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/kube/read.h"

#include <errno.h>
#include <string.h>

#include "base/byte_order.h"
#include "base/text.h"
#include "wire/kube/fields.h"
#include "wire/kube/lease.h"
#include "wire/kube/read_json.h"
#include "wire/kube/read_node.h"

const char *const kube_event_names[] = {
	[KUBE_EVENT_LISTED] = "LISTED",
	[KUBE_EVENT_ADDED] = "ADDED",
	[KUBE_EVENT_MODIFIED] = "MODIFIED",
	[KUBE_EVENT_DELETED] = "DELETED",
};
static_assert(ARRAY_SIZE(kube_event_names) == KUBE_EVENT__COUNT, "an event without name");

/* The magic bytes in front of each object (k8s.io/apimachinery,
 * pkg/runtime/serializer/protobuf). */
static const uint8_t magic[4] = {'k', '8', 's', 0};

enum read_state {
	READ_BEGIN, /* the first bytes of a body or frame */
	READ_WALK,
	READ_TEXT, /* collects the body of an error response as text */
	READ_DONE, /* ignores the rest of the body */
	READ_BROKEN,
};

/* ---- tables ---- */

/* Ids for the rows of the decoding tables. step() acts on each id, and error messages use the id's
 * name. */
enum part {
	PART_ANSWER, /* 0, the id of rows that have none */
	PART_KIND,
	PART_OBJECT,
	PART_EVENT_TYPE,
	PART_EVENT_OBJECT,
	PART_EVENT_RAW, /* the raw bytes of a watch event's object */
	PART_LIST,
	PART_LIST_VERSION,
	PART_LIST_CONTINUE,
	PART_ITEM,
	PART_META,
	PART_NAME,
	PART_UID,
	PART_VERSION,
	PART_CREATED,
	PART_LABEL,
	PART_ANNOTATION,
	PART_ANNOTATION_VALUE,
	PART_MANAGED_FIELDS,
	PART_SPEC,
	PART_POD_CIDR,
	PART_POD_CIDRS,
	PART_POD_NODE,
	PART_STATUS,
	PART_ALLOCATABLE,
	PART_CONDITION,
	PART_ADDRESS,
	PART_SERVER,
	PART_SERVER_ADDRESS,
	PART__COUNT,
};

static const char *const part_names[] = {
	[PART_ANSWER] = "the answer",
	[PART_KIND] = "the object's type",
	[PART_OBJECT] = "the object",
	[PART_EVENT_TYPE] = "the event's type",
	[PART_EVENT_OBJECT] = "the event's object",
	[PART_EVENT_RAW] = "the event's object",
	[PART_LIST] = "the list's metadata",
	[PART_LIST_VERSION] = "the list's resourceVersion",
	[PART_LIST_CONTINUE] = "the list's continue",
	[PART_ITEM] = "an item of the list",
	[PART_META] = "metadata",
	[PART_NAME] = "metadata.name",
	[PART_UID] = "metadata.uid",
	[PART_VERSION] = "metadata.resourceVersion",
	[PART_CREATED] = "metadata.creationTimestamp",
	[PART_LABEL] = "metadata.labels",
	[PART_ANNOTATION] = "metadata.annotations",
	[PART_ANNOTATION_VALUE] = "metadata.annotations",
	[PART_MANAGED_FIELDS] = "metadata.managedFields",
	[PART_SPEC] = "spec",
	[PART_POD_CIDR] = "spec.podCIDR",
	[PART_POD_CIDRS] = "spec.podCIDRs",
	[PART_POD_NODE] = "spec.nodeName",
	[PART_STATUS] = "status",
	[PART_ALLOCATABLE] = "status.allocatable",
	[PART_CONDITION] = "status.conditions",
	[PART_ADDRESS] = "status.addresses",
	[PART_SERVER] = "serverAddressByClientCIDRs",
	[PART_SERVER_ADDRESS] = "serverAddressByClientCIDRs",
};
static_assert(ARRAY_SIZE(part_names) == PART__COUNT, "a part without a name");

/* These two macros define table rows that store a field in a member of struct kube_read. */
#define INT(number, member, ...)   PB_WANT_INT(number, struct kube_read, member, __VA_ARGS__)
#define TEXT_(number, member, ...) PB_WANT_TEXT(number, struct kube_read, member, __VA_ARGS__)

static const struct pb_want nothing[] = {PB_WANT_END};

static const struct pb_want time_wants[] = {
	INT(TIME_SECONDS, node.created_s),
	PB_WANT_END,
};

static const struct pb_want label_wants[] = {
	TEXT_(MAP_ENTRY_KEY, raw.key),
	TEXT_(MAP_ENTRY_VALUE, raw.value),
	PB_WANT_END,
};

static const struct pb_want annotation_wants[] = {
	TEXT_(MAP_ENTRY_KEY, raw.key),
	TEXT_(MAP_ENTRY_VALUE, raw.value, PART_ANNOTATION_VALUE),
	PB_WANT_END,
};

static const struct pb_want fields_wants[] = {
	TEXT_(FIELDS_V1_RAW, raw.value, PART_MANAGED_FIELDS),
	PB_WANT_END,
};

static const struct pb_want manager_wants[] = {
	PB_WANT_MESSAGE(MANAGED_FIELDS_ENTRY_FIELDS_V1, fields_wants),
	PB_WANT_END,
};

static const struct pb_want meta_wants[] = {
	TEXT_(OBJECT_META_NAME, node.name, PART_NAME),
	TEXT_(OBJECT_META_UID, node.uid, PART_UID),
	TEXT_(OBJECT_META_RESOURCE_VERSION, node.resource_version, PART_VERSION),
	PB_WANT_MESSAGE(OBJECT_META_CREATION_TIMESTAMP, time_wants, PART_CREATED),
	PB_WANT_MESSAGE(OBJECT_META_LABELS, label_wants, PART_LABEL),
	PB_WANT_MESSAGE(OBJECT_META_ANNOTATIONS, annotation_wants, PART_ANNOTATION),
	PB_WANT_MESSAGE(OBJECT_META_MANAGED_FIELDS, manager_wants, PART_MANAGED_FIELDS),
	PB_WANT_END,
};

static const struct pb_want spec_wants[] = {
	TEXT_(NODE_SPEC_POD_CIDR, node.pod_cidr, PART_POD_CIDR),
	TEXT_(NODE_SPEC_POD_CIDRS, raw.cidr, PART_POD_CIDRS),
	PB_WANT_END,
};

static const struct pb_want condition_wants[] = {
	TEXT_(NODE_CONDITION_TYPE, raw.condition_type),
	TEXT_(NODE_CONDITION_STATUS, raw.condition.status),
	TEXT_(NODE_CONDITION_REASON, raw.condition.reason),
	TEXT_(NODE_CONDITION_MESSAGE, raw.condition.message),
	PB_WANT_END,
};

static const struct pb_want address_wants[] = {
	TEXT_(NODE_ADDRESS_TYPE, raw.address_type),
	TEXT_(NODE_ADDRESS_ADDRESS, raw.address),
	PB_WANT_END,
};

static const struct pb_want quantity_wants[] = {
	TEXT_(QUANTITY_STRING, raw.value),
	PB_WANT_END,
};

static const struct pb_want allocatable_wants[] = {
	TEXT_(MAP_ENTRY_KEY, raw.key),
	PB_WANT_MESSAGE(MAP_ENTRY_VALUE, quantity_wants),
	PB_WANT_END,
};

static const struct pb_want node_status_wants[] = {
	PB_WANT_MESSAGE(NODE_STATUS_ALLOCATABLE, allocatable_wants, PART_ALLOCATABLE),
	PB_WANT_MESSAGE(NODE_STATUS_CONDITIONS, condition_wants, PART_CONDITION),
	PB_WANT_MESSAGE(NODE_STATUS_ADDRESSES, address_wants, PART_ADDRESS),
	PB_WANT_END,
};

static const struct pb_want node_wants[] = {
	PB_WANT_MESSAGE(RESOURCE_METADATA, meta_wants, PART_META),
	PB_WANT_MESSAGE(RESOURCE_SPEC, spec_wants, PART_SPEC),
	PB_WANT_MESSAGE(RESOURCE_STATUS, node_status_wants, PART_STATUS),
	PB_WANT_END,
};

static const struct pb_want pod_spec_wants[] = {
	TEXT_(POD_SPEC_NODE_NAME, pod_node, PART_POD_NODE),
	PB_WANT_END,
};

static const struct pb_want pod_wants[] = {
	PB_WANT_MESSAGE(RESOURCE_METADATA, meta_wants, PART_META),
	PB_WANT_MESSAGE(RESOURCE_SPEC, pod_spec_wants, PART_SPEC),
	PB_WANT_END,
};

static const struct pb_want server_wants[] = {
	TEXT_(SERVER_ADDRESS_BY_CLIENT_CIDR_SERVER_ADDRESS, server, PART_SERVER_ADDRESS),
	PB_WANT_END,
};

static const struct pb_want versions_wants[] = {
	PB_WANT_MESSAGE(API_VERSIONS_SERVER_ADDRESS_BY_CLIENT_CIDRS, server_wants, PART_SERVER),
	PB_WANT_END,
};

static const struct pb_want partial_wants[] = {
	PB_WANT_MESSAGE(RESOURCE_METADATA, meta_wants, PART_META),
	PB_WANT_END,
};

static const struct pb_want list_meta_wants[] = {
	TEXT_(LIST_META_RESOURCE_VERSION, list.resource_version, PART_LIST_VERSION),
	TEXT_(LIST_META_CONTINUE, list.continue_token, PART_LIST_CONTINUE),
	PB_WANT_END,
};

static const struct pb_want node_list_wants[] = {
	PB_WANT_MESSAGE(RESOURCE_LIST_METADATA, list_meta_wants, PART_LIST),
	PB_WANT_MESSAGE(RESOURCE_LIST_ITEMS, node_wants, PART_ITEM),
	PB_WANT_END,
};

static const struct pb_want partial_list_wants[] = {
	PB_WANT_MESSAGE(RESOURCE_LIST_METADATA, list_meta_wants, PART_LIST),
	PB_WANT_MESSAGE(RESOURCE_LIST_ITEMS, partial_wants, PART_ITEM),
	PB_WANT_END,
};

static const struct pb_want details_wants[] = {
	INT(STATUS_DETAILS_RETRY_AFTER_SECONDS, raw.retry_after_s),
	PB_WANT_END,
};

static const struct pb_want status_wants[] = {
	TEXT_(STATUS_MESSAGE, raw.message),
	TEXT_(STATUS_REASON, raw.reason),
	PB_WANT_MESSAGE(STATUS_DETAILS, details_wants),
	INT(STATUS_CODE, raw.code),
	PB_WANT_END,
};

static const struct pb_want type_wants[] = {
	TEXT_(TYPE_META_KIND, raw.kind),
	PB_WANT_END,
};

/* The decoding table for runtime.Unknown. The kind in typeMeta selects the table for the raw
 * bytes. */
static const struct pb_want unknown_wants[] = {
	PB_WANT_MESSAGE(UNKNOWN_TYPE_META, type_wants, PART_KIND),
	PB_WANT_MESSAGE(UNKNOWN_RAW, nothing, PART_OBJECT),
	PB_WANT_END,
};

static const struct pb_want extension_wants[] = {
	PB_WANT_WRAPPED(RAW_EXTENSION_RAW, struct kube_read, magic, unknown_wants, PART_EVENT_RAW),
	PB_WANT_END,
};

static const struct pb_want event_wants[] = {
	TEXT_(WATCH_EVENT_TYPE, raw.event, PART_EVENT_TYPE),
	PB_WANT_MESSAGE(WATCH_EVENT_OBJECT, extension_wants, PART_EVENT_OBJECT),
	PB_WANT_END,
};

static const struct {
	const char *kind;
	const struct pb_want *wants;
} kinds[] = {
	{"Node", node_wants},
	{"NodeList", node_list_wants},
	{"Pod", pod_wants},
	{"APIVersions", versions_wants},
	{"PartialObjectMetadata", partial_wants},
	{"PartialObjectMetadataList", partial_list_wants},
	{"Status", status_wants},
};

/* ---- one Node ---- */

static bool is_node(const struct pb_want *object)
{
	return object == node_wants || object == partial_wants || object == pod_wants;
}

/* Begins a new item. `object` is the item's decoding table; NULL = not known yet. */
static void item_begin(struct kube_read *r, const struct pb_want *object)
{
	r->node = (struct kube_node){.metadata_only = object != node_wants};
	r->pod_node[0] = '\0';
	r->in_item = true;
	r->wrong = NULL;
}

/* Starts to copy the object's bytes for kube_read_whole(). Call this function when the object's
 * message begins. */
static void keep_bytes(struct kube_read *r)
{
	const uint64_t n = r->walk.level[r->walk.depth].left;

	if (!r->kind)
		return;
	arena_reset(r->arena);
	r->to = n <= LIMIT_KUBE_OBJECT_BYTES ? arena_calloc(r->arena, 1, (size_t)n) : NULL;
	r->bytes = (struct pb_bytes){r->to, 0};
	if (!r->to) {
		r->wrong = part_names[PART_OBJECT];
		r->wrong_how = "is larger than 8 MiB";
	}
}

/* Makes the current item or event invalid. */
static void spoil(struct kube_read *r, const struct pb_step *s, const char *how)
{
	r->wrong = part_names[s->id];
	r->wrong_how = how;
}

static int bad(const struct kube_read *r, struct err *err, const char *what, const char *how)
{
	/* A name that grows by escaping is truncated, so that `err` still has room for the
	 * reason. */
	char name[KUBE_NAME_SIZE] = "", uid[4 * KUBE_UID_SIZE] = "";
	struct text t = TEXT(name), u = TEXT(uid);
	const char *kind = r->kind ? r->kind : "Node";

	text_add_escaped(&t, r->node.name, strlen(r->node.name));
	text_add_escaped(&u, r->node.uid, strlen(r->node.uid));
	if (t.len > 0)
		err_set(err, 0, "%s \"%s\": %s %s", kind, name, what, how);
	else if (u.len > 0)
		err_set(err, 0, "%s with uid \"%s\": %s %s", kind, uid, what, how);
	else
		err_set(err, 0, "a %s without name: %s %s", kind, what, how);
	return KUBE_READ_BAD;
}

static int item_end(struct kube_read *r, struct err *err)
{
	r->in_item = false;
	if (r->wrong)
		return bad(r, err, r->wrong, r->wrong_how);
	if (!r->node.name[0])
		return bad(r, err, "metadata.name", "is missing");
	if (!r->node.uid[0])
		return bad(r, err, "metadata.uid", "is missing");
	return KUBE_READ_ITEM;
}

static void map_entry_begin(struct kube_read *r)
{
	r->raw.key[0] = r->raw.value[0] = '\0';
	r->raw.value_cut = false;
}

static void condition_begin(struct kube_read *r)
{
	r->raw.condition = (struct kube_condition){0};
	r->raw.condition_type[0] = '\0';
}

static void address_begin(struct kube_read *r)
{
	r->raw.address_type[0] = r->raw.address[0] = '\0';
}

/* ---- steps of the walk: 0 = go on, an enum kube_read_type, or -EBADMSG ---- */

/* Chooses the table for the object in a runtime.Unknown, by its kind. */
static int object_begin(struct kube_read *r, struct err *err)
{
	char kind[4 * sizeof(r->raw.kind)] = "";
	struct text t = TEXT(kind);

	r->object = NULL;
	for (size_t i = 0; i < ARRAY_SIZE(kinds); i++)
		if (strcmp(kinds[i].kind, r->raw.kind) == 0 &&
		    (!r->kind || kinds[i].wants == status_wants))
			r->object = kinds[i].wants;
	if (r->kind && text_begins(r->raw.kind, r->kind)) {
		const char *rest = r->raw.kind + strlen(r->kind);

		r->object = !rest[0]			? partial_wants
			    : strcmp(rest, "List") == 0 ? partial_list_wants
							: NULL;
	}
	if (r->object == status_wants) {
		r->raw.code = r->raw.retry_after_s = 0;
		r->raw.reason[0] = r->raw.message[0] = '\0';
	} else if (r->mode == KUBE_READ_MODE_FAILURE ||
		   (r->mode == KUBE_READ_MODE_WATCH &&
		    (!is_node(r->object) || r->object == pod_wants))) {
		r->object = NULL;
	}
	if (is_node(r->object)) {
		const char *spoilt = r->wrong;

		item_begin(r, r->object);
		r->wrong = spoilt;
		keep_bytes(r);
	}
	pb_walk_choose(&r->walk, r->object);
	if (r->object || r->mode != KUBE_READ_MODE_OBJECT)
		return 0;
	text_add_escaped(&t, r->raw.kind, strlen(r->raw.kind));
	return err_set(err, -EBADMSG, "expected a %s, got an object of kind \"%s\"",
		       r->kind ? r->kind : "Node", kind);
}

static int status_end(struct kube_read *r)
{
	kube_status_set(&r->status, r->raw.reason, r->raw.message);
	kube_status_set_retry(&r->status, r->raw.retry_after_s);
	r->status.code = r->raw.code;
	return KUBE_READ_STATUS;
}

static int object_end(struct kube_read *r, struct err *err)
{
	switch (r->mode) {
	case KUBE_READ_MODE_WATCH:
		return 0; /* the frame is not complete: event_end() follows */
	case KUBE_READ_MODE_FAILURE:
		r->whole = r->object != NULL;
		if (r->whole)
			status_end(r);
		r->state = READ_DONE;
		return 0;
	case KUBE_READ_MODE_OBJECT:
		r->whole = true;
		r->state = READ_DONE;
		break;
	}
	if (r->object == status_wants)
		return status_end(r);
	return is_node(r->object) ? item_end(r, err) : KUBE_READ_LIST_END;
}

static int invalid(struct kube_read *r, const struct pb_step *s, struct err *err)
{
	const char *how = s->type == PB_STEP_WRONG ? "has the wrong type" : "is not valid protobuf";

	if (r->mode == KUBE_READ_MODE_OBJECT && !r->in_item)
		return err_set(err, -EBADMSG, "%s %s", part_names[s->id], how);
	spoil(r, s, how);
	return 0;
}

/* Handles one step of the walk. A protobuf message causes two steps: one at its start, and one at
 * its end. */
static int step(struct kube_read *r, const struct pb_step *s, struct err *err)
{
	const bool begins = s->type == PB_STEP_ENTER;

	if (s->type == PB_STEP_WRONG || s->type == PB_STEP_BROKEN)
		return invalid(r, s, err);
	if (s->type == PB_STEP_LEAVE && (s->id == PART_OBJECT || s->id == PART_ITEM))
		r->to = NULL;
	switch ((enum part)s->id) {
	case PART_OBJECT:
		return begins ? object_begin(r, err) : object_end(r, err);
	case PART_ITEM:
		if (!begins)
			return item_end(r, err);
		item_begin(r, r->object == node_list_wants ? node_wants : partial_wants);
		keep_bytes(r);
		return 0;
	case PART_LABEL:
		if (begins)
			map_entry_begin(r);
		else
			kube_read_node_label(&r->raw, &r->node);
		return 0;
	case PART_ANNOTATION:
		if (begins)
			map_entry_begin(r);
		else if (strncmp(r->raw.key, r->prefix, r->n_prefix) == 0)
			kube_lease_take_annotation(&r->node, r->raw.key + r->n_prefix, r->raw.value,
						   r->raw.value_cut);
		return 0;
	case PART_ALLOCATABLE:
		if (begins)
			map_entry_begin(r);
		else
			kube_read_node_allocatable(&r->raw, &r->node);
		return 0;
	case PART_CONDITION:
		if (begins)
			condition_begin(r);
		else
			kube_read_node_condition(&r->raw, &r->node);
		return 0;
	case PART_ADDRESS:
		if (begins)
			address_begin(r);
		else
			kube_read_node_address(&r->raw, &r->node);
		return 0;
	case PART_SERVER:
		if (!begins)
			return KUBE_READ_SERVER;
		r->server[0] = '\0';
		return 0;
	case PART_EVENT_RAW:
		if (begins && memcmp(r->magic, magic, sizeof(magic)) != 0) {
			spoil(r, s, "is not protobuf");
			pb_walk_choose(&r->walk, NULL);
		}
		return 0;
	case PART_NAME:
	case PART_UID:
	case PART_VERSION:
	case PART_POD_NODE:
		if (s->cut)
			spoil(r, s, "is too long");
		return 0;
	case PART_ANNOTATION_VALUE:
		r->raw.value_cut = s->cut;
		return 0;
	case PART_MANAGED_FIELDS:
		if (begins && (r->kind || !r->node.metadata_only))
			pb_walk_choose(&r->walk, NULL);
		else if (s->type == PB_STEP_FIELD)
			kube_lease_take_managed(&r->node, r->raw.value);
		return 0;
	case PART_POD_CIDRS:
		kube_read_node_pod_cidr(&r->raw, &r->node);
		return 0;
	case PART_SERVER_ADDRESS:
		if (s->cut)
			r->server[0] = '\0';
		return 0;
	case PART_LIST_VERSION:
		return s->cut ? err_set(err, -EBADMSG, "%s is too long", part_names[s->id]) : 0;
	case PART_LIST_CONTINUE:
		r->list.continue_cut = s->cut;
		return 0;
	case PART_ANSWER:
	case PART_KIND:
	case PART_EVENT_TYPE:
	case PART_EVENT_OBJECT:
	case PART_LIST:
	case PART_META:
	case PART_CREATED:
	case PART_SPEC:
	case PART_POD_CIDR:
	case PART_STATUS:
	case PART__COUNT:
		break; /* these ids only name parts in error messages */
	}
	return 0;
}

/* ---- bodies ---- */

void kube_read_init(struct kube_read *r, enum kube_read_mode mode, const char *prefix)
{
	*r = (struct kube_read){.mode = mode, .prefix = prefix, .n_prefix = strlen(prefix)};
}

void kube_read_whole(struct kube_read *r, const char *kind, struct arena *a)
{
	r->kind = kind;
	r->arena = a;
}

void kube_read_custom(struct kube_read *r)
{
	r->json.used = r->mode != KUBE_READ_MODE_FAILURE;
}

void kube_read_items(struct kube_read *r, kube_read_item_fn *on_item, void *arg)
{
	r->json.on_item = on_item;
	r->json.arg = arg;
}

static int foreign(struct kube_read *r, const struct pb_bytes *piece, struct err *err)
{
	uint8_t bytes[128];
	char what[300];
	struct text t = TEXT(what);
	const size_t n = MIN(piece->n, sizeof(bytes) - sizeof(r->begin));

	memcpy(bytes, r->begin, sizeof(r->begin));
	if (n > 0)
		memcpy(bytes + sizeof(r->begin), piece->p, n);
	kube_status_describe((struct pb_bytes){bytes, sizeof(r->begin) + n}, &t);
	r->state = READ_BROKEN;
	return err_set(err, -EBADMSG, "the answer is %s", what);
}

static void frame_begin(struct kube_read *r, uint32_t n)
{
	r->n_begin = 0;
	r->object = NULL;
	r->raw.event[0] = r->raw.kind[0] = '\0';
	item_begin(r, NULL);
	pb_walk_start(&r->walk, event_wants, r, n);
	r->state = READ_WALK;
}

/* Decides from the first four bytes how to read the body or frame. Returns 0 or -EBADMSG. */
static int begin(struct kube_read *r, const struct pb_bytes *piece, struct err *err)
{
	const uint8_t *b = r->begin;
	const uint32_t n = get_be32(b);

	if (r->mode == KUBE_READ_MODE_WATCH) {
		if (n > LIMIT_KUBE_FRAME_BYTES)
			return foreign(r, piece, err);
		frame_begin(r, n);
		return 0;
	}
	if (memcmp(b, magic, sizeof(magic)) == 0) {
		pb_walk_start(&r->walk, unknown_wants, r, PB_WALK_OPEN);
		r->state = READ_WALK;
		return 0;
	}
	if (r->mode == KUBE_READ_MODE_OBJECT)
		return foreign(r, piece, err);
	memcpy(r->text, b, sizeof(r->begin));
	r->n_text = sizeof(r->begin);
	r->state = READ_TEXT;
	return 0;
}

static int event_bad(struct kube_read *r, struct err *err)
{
	char event[4 * sizeof(r->raw.event)] = "", kind[4 * sizeof(r->raw.kind)] = "";
	struct text e = TEXT(event), k = TEXT(kind);

	if (r->wrong)
		return bad(r, err, r->wrong, r->wrong_how);
	text_add_escaped(&e, r->raw.event, strlen(r->raw.event));
	text_add_escaped(&k, r->raw.kind, strlen(r->raw.kind));
	err_set(err, 0, "a watch event of type %s with an object of kind \"%s\"", event, kind);
	return KUBE_READ_BAD;
}

/* Returns the result of a complete watch frame; 0 = the event is ignored. */
static int event_end(struct kube_read *r, struct err *err)
{
	const char *type = r->raw.event;

	r->state = READ_BEGIN;
	if (strcmp(type, "ERROR") == 0)
		return r->object == status_wants ? status_end(r) : event_bad(r, err);
	if (strcmp(type, "BOOKMARK") == 0)
		return is_node(r->object) && !r->wrong && r->node.resource_version[0]
			       ? KUBE_READ_BOOKMARK
			       : event_bad(r, err);
	for (int e = KUBE_EVENT_ADDED; e < KUBE_EVENT__COUNT; e++) {
		if (strcmp(type, kube_event_names[e]) != 0)
			continue;
		r->event = (enum kube_event)e;
		return is_node(r->object) ? item_end(r, err) : event_bad(r, err);
	}
	if (r->wrong)
		return event_bad(r, err);
	r->n_unknown++;
	return 0;
}

/* Handles all steps in the piece. The loop continues even when the piece is used up, because the
 * steps at the end of a message need no more bytes. */
static int walk(struct kube_read *r, struct pb_bytes *piece, struct err *err)
{
	int ret = 0;

	while (ret == 0 && r->state == READ_WALK) {
		const struct pb_bytes before = *piece;
		struct pb_step s;
		const bool stepped = pb_walk_next(&r->walk, piece, &s);

		if (r->to && before.n > piece->n) {
			memcpy(r->to + r->bytes.n, before.p, before.n - piece->n);
			r->bytes.n += before.n - piece->n;
		}
		if (stepped)
			ret = step(r, &s, err);
		else if (r->mode == KUBE_READ_MODE_WATCH && pb_walk_at_end(&r->walk))
			return event_end(r, err);
		else
			return 0;
	}
	if (ret < 0)
		r->state = READ_BROKEN;
	return ret;
}

static size_t take(uint8_t *to, size_t room, struct pb_bytes *piece)
{
	const size_t n = MIN(room, piece->n);

	if (n > 0)
		memcpy(to, piece->p, n);
	piece->p += n;
	piece->n -= n;
	return n;
}

static void rest(struct pb_bytes *piece)
{
	piece->p += piece->n;
	piece->n = 0;
}

int kube_read_next(struct kube_read *r, struct pb_bytes *piece, struct err *err)
{
	int ret = 0;

	if (r->json.used)
		return kube_read_json_next(r, piece, err);
	do {
		switch ((enum read_state)r->state) {
		case READ_BEGIN:
			r->n_begin +=
				take(r->begin + r->n_begin, sizeof(r->begin) - r->n_begin, piece);
			if (r->n_begin == sizeof(r->begin))
				ret = begin(r, piece, err);
			break;
		case READ_WALK:
			ret = walk(r, piece, err);
			break;
		case READ_TEXT:
			r->n_text += take(r->text + r->n_text, sizeof(r->text) - r->n_text, piece);
			if (r->n_text == sizeof(r->text))
				r->state = READ_DONE;
			break;
		case READ_DONE:
			rest(piece);
			break;
		case READ_BROKEN:
			return err_set(err, -EBADMSG, "an earlier part of the answer was invalid");
		}
	} while (ret == 0 && piece->n > 0);
	return ret;
}

static int failure_end(struct kube_read *r)
{
	const bool protobuf = r->n_text == 0 && r->n_begin == sizeof(r->begin);

	if (r->whole)
		return KUBE_READ_STATUS;
	if (protobuf) {
		kube_status_set(&r->status, "", "an answer in protobuf, but not a complete Status");
		return KUBE_READ_STATUS;
	}
	if (r->n_text == 0) {
		memcpy(r->text, r->begin, r->n_begin);
		r->n_text = r->n_begin;
	}
	kube_status_decode((struct pb_bytes){r->text, r->n_text}, &r->status);
	return KUBE_READ_STATUS;
}

int kube_read_end(struct kube_read *r, struct err *err)
{
	if (r->json.used)
		return kube_read_json_end(r, err);
	switch (r->mode) {
	case KUBE_READ_MODE_FAILURE:
		return failure_end(r);
	case KUBE_READ_MODE_WATCH:
		if (r->state == READ_BEGIN && r->n_begin == 0)
			return 0;
		return err_set(err, -EBADMSG, "the watch ended in the middle of an event");
	case KUBE_READ_MODE_OBJECT:
		break;
	}
	if (r->whole)
		return 0;
	if (r->n_begin == 0)
		return err_set(err, -EBADMSG, "the answer is empty");
	if (r->in_item)
		bad(r, err, "the answer", "ended in the middle of it");
	else
		err_set(err, 0, "the answer ended too early");
	return -EBADMSG;
}
