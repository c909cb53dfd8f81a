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
	/* The id of the field's row in the table. If the row of a PB_STEP_WRONG or PB_STEP_BROKEN
	 * has no id, this is the id of the enclosing message. */
	unsigned id;
	bool cut; /* for PB_STEP_FIELD: the value was truncated to fit its member */
};

#define PB_WALK_DEPTH 10
#define PB_WALK_OPEN  UINT64_MAX /* length of a message that ends where the input ends */

/* The state of a walk through one message. pb_walk_start() initializes the struct. */
struct pb_walk {
	void *into; /* the caller's struct, borrowed */

	struct pb_level {
		const struct pb_want *wants;
		uint64_t left; /* unread bytes, excluding the open field and deeper levels */
		unsigned id;
	} level[PB_WALK_DEPTH];

	unsigned depth;
	bool is_open;		   /* the length of the outermost message is not known */
	uint8_t head[PB_HEAD_MAX]; /* the incomplete head of a field */
	size_t n_head;
	bool in_bytes;		    /* `left` bytes of a field are still to come */
	const struct pb_want *want; /* table row of the field being read; NULL = skip the field */
	uint64_t left;
	size_t n_stored;
	bool cut;
};

/* Begins a message of `n` bytes. The walker never clears the struct `into`. The tables may use
 * every PB_WANT_… macro except PB_WANT_BYTES. */
void pb_walk_start(struct pb_walk *w, const struct pb_want *wants, void *into, uint64_t n);
/* Stores the next step in *ret. Returns false if the piece is used up, or if the message has ended.
 * Bytes after the end of the message stay in `piece`. */
bool pb_walk_next(struct pb_walk *w, struct pb_bytes *piece, struct pb_step *ret);
/* Chooses the table for the message that has just begun with PB_STEP_ENTER, instead of the table in
 * its row. If `wants` is NULL, the message is skipped. PB_STEP_LEAVE follows in both cases. */
void pb_walk_choose(struct pb_walk *w, const struct pb_want *wants);
/* Returns whether the message has ended. If the length is unknown, returns whether the message may
 * end here. */
bool pb_walk_at_end(const struct pb_walk *w);

#endif
