/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_KUBE_READ_H
#define WIRE_KUBE_READ_H
/* Reads the body of an API server's response, in pieces of any size, and returns one Node at a
 * time.
 *
 * Requests ask for application/vnd.kubernetes.protobuf. An object is the bytes "k8s\0" and a
 * runtime.Unknown, which contains the kind and the object itself. A watch is a sequence of frames:
 * a length (32 bits, big-endian) and a metav1.WatchEvent, which contains such an object. The field
 * numbers are in wire/kube/fields.h.
 *
 * The memory does not depend on the input: a list of 58 MB or a Node of 100 MB needs only this
 * struct.
 *
 * An error inside an object affects only that object (KUBE_READ_BAD). An error outside of objects
 * ends the body (-EBADMSG); `err` then describes the input. */

#include "base/arena.h"
#include "base/err.h"
#include "model/kube.h"
#include "wire/kube/status.h"
#include "wire/pb_walk.h"

enum kube_read_mode {
	KUBE_READ_MODE_OBJECT,	/* a successful GET, LIST or PATCH */
	KUBE_READ_MODE_WATCH,	/* a successful watch */
	KUBE_READ_MODE_FAILURE, /* a response with another HTTP status than 2xx */
};

/* The results of kube_read_next(); in brackets, the members that are valid until the next call. */
enum kube_read_type {
	KUBE_READ_ITEM = 1, /* [event, node, bytes] an object of any kind */
	KUBE_READ_BOOKMARK, /* [node.resource_version] */
	KUBE_READ_STATUS,   /* [status] an ERROR event, or a Status instead of an object */
	KUBE_READ_LIST_END, /* [list] there are no more items */
	KUBE_READ_SERVER,   /* [server] an address that the API server gives in `GET /api` */
	KUBE_READ_BAD,	    /* [node, incomplete] an invalid object; `err` has the reason */
};

enum kube_event {
	KUBE_EVENT_LISTED, /* not from a watch: an item of a list, or a single object */
	KUBE_EVENT_ADDED,
	KUBE_EVENT_MODIFIED,
	KUBE_EVENT_DELETED, /* with the last state of the Node */
	KUBE_EVENT__COUNT,
};

extern const char *const kube_event_names[KUBE_EVENT__COUNT]; /* "LISTED", and types of events */

#define KUBE_SERVER_SIZE       64   /* an IPv6 address in brackets and a port have 47 */
#define LIMIT_KUBE_TOKEN_BYTES 4095 /* of `continue`; real tokens have about 300 */
#define LIMIT_KUBE_TEXT_BYTES  4096 /* of a failure's body; the rest is ignored */
/* The largest watch event; objects in etcd have at most 1.5 MiB. A body that is text is detected by
 * this limit, because its first four characters read as a larger length. */
#define LIMIT_KUBE_FRAME_BYTES (128u << 20)

#define LIMIT_KUBE_OBJECT_BYTES (8u << 20) /* with kube_read_whole() */

/* metav1.ListMeta. */
struct kube_list {
	char resource_version[KUBE_VERSION_SIZE];
	bool continue_cut; /* the token is longer than the limit: request the list without pages */
	char continue_token[LIMIT_KUBE_TOKEN_BYTES + 1]; /* "" = this was the last page */
};

/* Values that are stored before it is known whether they are needed. */
struct kube_read_raw {
	char kind[32];
	char event[16];
	char key[320];		       /* of an annotation; it has at most 317 bytes */
	char value[NETPOL_EARLY_SIZE]; /* of an annotation, or a manager's fields */
	bool value_cut;
	char cidr[KUBE_CIDR_SIZE];
	char condition_type[32];
	struct kube_condition condition;
	char address_type[16], address[KUBE_CIDR_SIZE];
	int64_t code, retry_after_s;
	char reason[64], message[300];
};

struct json_t;
typedef void kube_read_item_fn(void *arg, const struct json_t *item);

/* Made by kube_read_init(). The members before `mode` are for the caller. */
struct kube_read {
	enum kube_event event;
	struct kube_node node;
	/* spec.nodeName, if `node` is the metadata of a Pod; "" = none. */
	char pod_node[KUBE_NAME_SIZE];
	char server[KUBE_SERVER_SIZE]; /* "10.0.0.1:6443", not escaped; "" = none, or too long */
	struct kube_status status;
	struct kube_list list;
	struct pb_bytes bytes; /* the object, with kube_read_whole() */
	uint64_t n_unknown;    /* ignored events of unknown types */

	enum kube_read_mode mode;
	const char *prefix; /* of annotations, from kube_prefix_parse(); borrowed */
	size_t n_prefix;
	const char *kind;    /* the kind whose objects are kept as bytes; NULL = none */
	struct arena *arena; /* for those bytes */
	uint8_t *to;	     /* where they are copied to; NULL = not copying now */
	unsigned state;	     /* enum read_state */
	uint8_t begin[4];    /* the magic of an object, or the length of a frame */
	size_t n_begin;
	struct pb_walk walk;
	uint8_t magic[4]; /* of an event's object */
	/* Table of the object in the runtime.Unknown; NULL = none yet, or an unexpected kind. */
	const struct pb_want *object;
	bool in_item;
	bool whole;	   /* the object or list of this body is complete */
	const char *wrong; /* the invalid field of the item or event; NULL = none */
	const char *wrong_how;
	struct kube_read_raw raw;
	uint8_t text[LIMIT_KUBE_TEXT_BYTES]; /* FAILURE: a body that is not protobuf */
	size_t n_text;

	struct kube_read_json {
		bool used, broken;
		bool in_string, escaped, in_items;
		int depth; /* of braces */
		kube_read_item_fn *on_item;
		void *arg;
		char *text; /* of the item or event under way; in `arena` */
		size_t n, room;
	} json;
};

void kube_read_init(struct kube_read *r, enum kube_read_mode mode, const char *prefix);
/* Makes the reader expect objects of `kind` instead of Nodes. `node` then has only an object's
 * metadata, and `bytes` has the whole object. Each object resets the arena. */
void kube_read_whole(struct kube_read *r, const char *kind, struct arena *a);
/* Expects a list or a watch in JSON (wire/kube/read_json.h). Call it after kube_read_whole(). */
void kube_read_custom(struct kube_read *r);
/* Passes a list's items to `on_item` instead of returning them. Call after kube_read_custom(). */
void kube_read_items(struct kube_read *r, kube_read_item_fn *on_item, void *arg);
/* Consumes `piece`, the next piece of the body. Returns an enum kube_read_type; 0 = the piece is
 * used up; -EBADMSG = the body is invalid from here on. In FAILURE mode it always returns 0. */
int kube_read_next(struct kube_read *r, struct pb_bytes *piece, struct err *err);
/* Ends the body. Returns 0, or -EBADMSG if it is incomplete; a watch may end between two frames. In
 * FAILURE mode it always returns KUBE_READ_STATUS, taken from a Status in protobuf or JSON, or else
 * from the first printable words of the body. */
int kube_read_end(struct kube_read *r, struct err *err);

#endif
