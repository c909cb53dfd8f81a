/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_PB_WALK_H
#define WIRE_PB_WALK_H
/* Protocol buffers: reads a message of any size, in pieces of any size, while it arrives.
 *
 * pb_stream needs room for one field of the outermost message. That is too much for a list of
 * Nodes, which comes as one field of 58 MB. This walker buffers no field: it enters the messages
 * that the tables (struct pb_want) list, stores the listed values in the caller's struct, and skips
 * all other fields.
 *
 * A repeated message overwrites the same members again and again. So the walker returns a step
 * whenever a message begins or ends and whenever it has stored a value: the caller then takes what
 * it needs. Steps name the row of the table by its id; rows without an id cause no steps.
 *
 * Invalid input affects only the message that contains it: the rest of that message is skipped,
 * because its length is known. The step PB_STEP_BROKEN reports it. PB_STEP_WRONG reports a single
 * field that is skipped. */

#include "wire/pb.h"

enum pb_step_type {
	PB_STEP_FIELD = 1, /* a value was stored */
	PB_STEP_ENTER,	   /* a message begins; pb_walk_choose() may follow */
	PB_STEP_LEAVE,	   /* a message ends */
	PB_STEP_WRONG,	   /* a field has another type than its row, or is nested too deep */
	PB_STEP_BROKEN,	   /* the rest of the message is not valid protobuf */
};

struct pb_step {
	enum pb_step_type type;
	/* The id of the field's row. For WRONG and BROKEN without one: the enclosing message's
	 * id. */
	unsigned id;
	bool cut; /* for PB_STEP_FIELD: the value was truncated to fit its member */
};

#define PB_WALK_DEPTH 10
#define PB_WALK_OPEN  UINT64_MAX /* length of a message that ends where the input ends */

/* Made by pb_walk_start(). */
struct pb_walk {
	void *into; /* the caller's struct, borrowed */

	struct pb_level {
		const struct pb_want *wants;
		uint64_t left; /* bytes, without those of the open field and of deeper levels */
		unsigned id;
	} level[PB_WALK_DEPTH];

	unsigned depth;
	bool is_open;		   /* the length of the outermost message is not known */
	uint8_t head[PB_HEAD_MAX]; /* the incomplete head of a field */
	size_t n_head;
	bool in_bytes;		    /* `left` bytes of a field are still to come */
	const struct pb_want *want; /* row of that field; NULL: skip it */
	uint64_t left;
	size_t n_stored;
	bool cut;
};

/* Begins a message of `n` bytes. The walker never clears the struct `into`. Tables may have INT,
 * TEXT, MESSAGE and WRAPPED. */
void pb_walk_start(struct pb_walk *w, const struct pb_want *wants, void *into, uint64_t n);
/* Stores the next step in *ret. Returns false if the piece is used up, or if the message has ended.
 * Bytes after the end of the message stay in `piece`. */
bool pb_walk_next(struct pb_walk *w, struct pb_bytes *piece, struct pb_step *ret);
/* After PB_STEP_ENTER: reads the message by this table instead of the one in the row; NULL = skips
 * the message. PB_STEP_LEAVE follows in both cases. */
void pb_walk_choose(struct pb_walk *w, const struct pb_want *wants);
/* Returns whether the message has ended. If its length is unknown, returns whether it may end
 * here. */
bool pb_walk_at_end(const struct pb_walk *w);

#endif
