/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_PB_H
#define WIRE_PB_H
/* Protocol buffers: reading, decoding by table, writing.
 *
 * A message is a sequence of fields. A field has a tag (number << 3 | wire type) as a varint, then
 * a varint, 4 or 8 bytes, or a length and that many bytes
 * (protobuf.dev/programming-guides/encoding). A nested message is a field of bytes. As the format
 * demands, unknown fields are skipped, and the last value of a repeated scalar wins. Groups (wire
 * types 3 and 4) are deprecated and refused.
 *
 * Ways to read:
 *
 *	pb_next()		a message that is complete in memory
 *	pb_stream_next()	a message in pieces, field by field: each field must fit into a
 *				buffer, the message may be larger
 *	pb_walk.h		a message in pieces whose fields may be of any size
 *
 * pb_apply() and pb_decode() fill a struct: a table says which field belongs to which member.
 */

#include "base/base.h"

enum pb_type {
	PB_VARINT = 0,
	PB_FIXED64 = 1,
	PB_BYTES = 2,
	PB_FIXED32 = 5,
};

struct pb_bytes {
	const uint8_t *p; /* borrowed */
	size_t n;
};

struct pb_field {
	uint32_t number;
	enum pb_type type;
	uint64_t value; /* the value of a numeric field; 0 for PB_BYTES */
	/* The content of a PB_BYTES field. It points into the input or into the stream's buffer. */
	struct pb_bytes bytes;
	bool cut; /* the field exceeds the stream's buffer, so `bytes` is truncated */
};

/* Decodes the first field, and removes it from `in`. Returns 1 on success, 0 if `in` is empty, or
 * -EBADMSG. */
int pb_next(struct pb_bytes *in, struct pb_field *ret);

/* Skips to the next nested message in field `number`, and consumes it. Returns false at the end. */
bool pb_next_message(struct pb_bytes *in, uint32_t number, struct pb_bytes *ret);

#define PB_HEAD_MAX 20 /* bytes of two varints: a field's tag, and its value or length */

/* Decodes the head of the first field in `in`: the tag, and the value or length. For PB_BYTES,
 * ret->value is the length. Returns the size of the head, 0 if the head is incomplete, or
 * -EBADMSG. */
int pb_head_decode(struct pb_bytes in, struct pb_field *ret);

/* Reads a message that arrives in pieces. The caller sets `buf` and `size_bytes`; the other members
 * are 0. */
struct pb_stream {
	uint8_t *buf; /* borrowed: holds the bytes of a field that comes in several pieces */
	size_t size_bytes;
	uint8_t head[PB_HEAD_MAX]; /* the incomplete head of a field */
	size_t n_head;
	bool in_bytes;	       /* `left` bytes of `field` are still to come */
	struct pb_field field; /* only if in_bytes */
	uint64_t left;
};

/* Like pb_next(), but returns 0 when the piece is used up. ret->bytes is valid until the next call.
 * After -EBADMSG only pb_stream_end() may follow. */
int pb_stream_next(struct pb_stream *s, struct pb_bytes *piece, struct pb_field *ret);
/* Ends the message, and resets the stream for the next one. Returns 0, or -EBADMSG if the message
 * ended within a field. */
int pb_stream_end(struct pb_stream *s);

enum pb_kind {
	PB_KIND_INT64, /* int64_t or uint64_t; also enums and bools, which are varints too */
	PB_KIND_BYTES, /* struct pb_bytes, borrowed */
	PB_KIND_TEXT,  /* char[]; terminated, cut if longer; not escaped */
	/* A nested message. With PB_WANT_WRAPPED, the bytes in front of the message are stored in
	 * the member. */
	PB_KIND_MESSAGE,
};

/* Describes one protobuf field to decode. Create the struct with the PB_WANT_… macros. A table of
 * these structs ends with PB_WANT_END. */
struct pb_want {
	uint32_t number;
	enum pb_kind kind;
	uint32_t offset;
	uint32_t size_bytes; /* of the member */
	/* The table for a nested message. Its offsets refer to the same struct as the outer table's
	 * offsets. */
	const struct pb_want *message;
	/* Identifies this row in the steps that pb_walk_next() returns; 0 = the row causes no
	 * steps. */
	unsigned id;
};

/* Each PB_WANT_… macro takes an optional last argument, which sets pb_want.id. */
#define PB_WANT_(number, kind, type, member, message, ...) \
	{number, kind, offsetof(type, member), sizeof(((type *)0)->member), message, __VA_ARGS__}
#define PB_WANT_INT(number, type, member, ...) \
	PB_WANT_(number, PB_KIND_INT64, type, member, NULL, __VA_ARGS__)
#define PB_WANT_BYTES(number, type, member, ...) \
	PB_WANT_(number, PB_KIND_BYTES, type, member, NULL, __VA_ARGS__)
#define PB_WANT_TEXT(number, type, member, ...) \
	PB_WANT_(number, PB_KIND_TEXT, type, member, NULL, __VA_ARGS__)
#define PB_WANT_WRAPPED(number, type, member, table, ...) \
	PB_WANT_(number, PB_KIND_MESSAGE, type, member, table, __VA_ARGS__)
#define PB_WANT_MESSAGE(number, table, ...) {number, PB_KIND_MESSAGE, 0, 0, table, __VA_ARGS__}
#define PB_WANT_END			    {0, PB_KIND_INT64, 0, 0, NULL}

/* Returns the row of field `number`, or NULL if the field is not wanted. */
const struct pb_want *pb_want_find(const struct pb_want *wants, uint32_t number);
/* Stores a field in the struct `ret` if the table `wants` lists the field. A truncated field is
 * stored in part. Returns 0, or -EBADMSG for a wrong wire type or an invalid nested message. */
int pb_apply(const struct pb_want *wants, const struct pb_field *field, void *ret);
/* Calls pb_apply() for each field. The caller must clear `ret` first. On -EBADMSG the fields before
 * the invalid field are set, so that an error message can name the object. */
int pb_decode(const struct pb_want *wants, struct pb_bytes in, void *ret);

/* The state for encoding into the caller's buffer. If a field does not fit, `cut` is set, and
 * nothing more is written. */
struct pb_out {
	uint8_t *buf;
	size_t size_bytes;
	size_t n;
	bool cut;
};

#define PB_OUT(array) ((struct pb_out){.buf = (array), .size_bytes = sizeof(array)})

void pb_put_int(struct pb_out *o, uint32_t number, int64_t value);
/* Writes only the tag and length of a field. The caller then writes the field's `n` bytes. */
void pb_put_head(struct pb_out *o, uint32_t number, size_t n);
void pb_put_bytes(struct pb_out *o, uint32_t number, struct pb_bytes bytes);
void pb_put_text(struct pb_out *o, uint32_t number, const char *text);
/* All fields between pb_begin() and pb_end() belong to the nested message `number`. */
size_t pb_begin(struct pb_out *o, uint32_t number);
void pb_end(struct pb_out *o, size_t begin);

#endif
