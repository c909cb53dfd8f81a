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
 * Memory use does not depend on the input: a list of 58 MB or a Node of 100 MB needs only this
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

/* The results of kube_read_next(). Each comment lists in brackets the members of struct kube_read
 * that the result sets. These members are valid until the next call. */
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

/* The name of each value: "LISTED", or the type of the watch event. */
extern const char *const kube_event_names[KUBE_EVENT__COUNT];

#define KUBE_SERVER_SIZE       64 /* "[IPv6 address]:port" has at most 47 characters */
/* Limits the length of a list's continue token. Real tokens have about 300 bytes. */
#define LIMIT_KUBE_TOKEN_BYTES 4095
/* The reader keeps this many bytes of an error response's body, and ignores the rest. */
#define LIMIT_KUBE_TEXT_BYTES  4096
/* Limits the size of a watch event. Objects in etcd have at most 1.5 MiB. The limit also detects a
 * plain-text body, whose first four characters decode to a larger frame length. */
#define LIMIT_KUBE_FRAME_BYTES (128u << 20)

#define LIMIT_KUBE_OBJECT_BYTES (8u << 20) /* limits an object that kube_read_whole() keeps */

/* The metadata of a list response (metav1.ListMeta). */
struct kube_list {
	char resource_version[KUBE_VERSION_SIZE];
	bool continue_cut; /* continue_token was too long, so list again without pagination */
	char continue_token[LIMIT_KUBE_TOKEN_BYTES + 1]; /* "" = this was the last page */
};

/* Temporary values. The reader stores them before it knows whether they are needed. */
struct kube_read_raw {
	char kind[32];
	char event[16];
	char key[320];		       /* a map key, which has at most 317 bytes */
	char value[NETPOL_EARLY_SIZE]; /* a map value, or a managedFields entry */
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

/* The state of a response reader. kube_read_init() initializes the struct. Callers read only the
 * members before `mode`. */
struct kube_read {
	enum kube_event event;
	struct kube_node node;
	/* spec.nodeName, if `node` is the metadata of a Pod; "" = none. */
	char pod_node[KUBE_NAME_SIZE];
	/* The API server's address, such as "10.0.0.1:6443". The text is not escaped. It is "" if
	 * the address is missing or too long. */
	char server[KUBE_SERVER_SIZE];
	struct kube_status status;
	struct kube_list list;
	struct pb_bytes bytes; /* the encoded object, if kube_read_whole() was called */
	uint64_t n_unknown;    /* number of watch events ignored for their unknown type */

	enum kube_read_mode mode;
	const char *prefix; /* the annotation prefix, from kube_prefix_parse(); borrowed */
	size_t n_prefix;
	const char *kind;    /* the kind whose objects are kept as bytes; NULL = none */
	struct arena *arena; /* holds the bytes of kept objects */
	uint8_t *to;	     /* where an object's bytes are being copied; NULL = nowhere */
	unsigned state;	     /* enum read_state */
	uint8_t begin[4];    /* the magic of an object, or the length of a frame */
	size_t n_begin;
	struct pb_walk walk;
	uint8_t magic[4]; /* the first bytes of a watch event's object, normally "k8s\0" */
	/* The decoding table for the object inside the runtime.Unknown; NULL = no object has begun,
	 * or its kind is unexpected. */
	const struct pb_want *object;
	bool in_item;
	bool whole;	   /* the object or list of this body is complete */
	const char *wrong; /* the invalid field of the item or event; NULL = none */
	const char *wrong_how;
	struct kube_read_raw raw;
	uint8_t text[LIMIT_KUBE_TEXT_BYTES]; /* the body of an error response, if not protobuf */
	size_t n_text;

	struct kube_read_json {
		bool used, broken;
		bool in_string, escaped, in_items;
		int depth; /* the nesting depth of braces */
		kube_read_item_fn *on_item;
		void *arg;
		char *text; /* the item or event being collected, allocated from `arena` */
		size_t n, room;
	} json;
};

void kube_read_init(struct kube_read *r, enum kube_read_mode mode, const char *prefix);
/* Makes the reader expect objects of `kind` instead of Nodes. `node` then has only an object's
 * metadata, and `bytes` has the whole object. Each object resets the arena. */
void kube_read_whole(struct kube_read *r, const char *kind, struct arena *a);
/* Expects a list or a watch in JSON (wire/kube/read_json.h). Call kube_read_whole() first. */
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
