/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/pb_walk.h"

#include <errno.h>
#include <string.h>

void pb_walk_start(struct pb_walk *w, const struct pb_want *wants, void *into, uint64_t n)
{
	*w = (struct pb_walk){.into = into, .is_open = n == PB_WALK_OPEN};
	w->level[0] = (struct pb_level){.wants = wants, .left = n};
}

bool pb_walk_at_end(const struct pb_walk *w)
{
	return w->depth == 0 && !w->in_bytes && w->n_head == 0 &&
	       (w->is_open || w->level[0].left == 0);
}

static void skip(struct pb_bytes *piece, size_t n)
{
	piece->p += n;
	piece->n -= n;
}

/* Reads the next field's tag, and its value or length. Returns 1, 0 if they are incomplete, or
 * -EBADMSG. */
static int head_take(struct pb_walk *w, struct pb_bytes *piece, struct pb_field *ret)
{
	struct pb_level *l = &w->level[w->depth];
	int r;

	/* Usually the field's tag and length lie within one piece of input, and need no copy. */
	if (w->n_head == 0) {
		r = pb_head_decode((struct pb_bytes){piece->p, (size_t)MIN(piece->n, l->left)},
				   ret);
		if (r != 0) {
			skip(piece, (size_t)MAX(r, 0));
			l->left -= (uint64_t)MAX(r, 0);
			return MIN(r, 1);
		}
	}
	while (piece->n > 0 && l->left > 0) {
		/* w->head cannot overflow, because pb_head_decode() needs at most two varints. */
		w->head[w->n_head++] = piece->p[0];
		skip(piece, 1);
		l->left--;
		r = pb_head_decode((struct pb_bytes){w->head, w->n_head}, ret);
		if (r != 0) {
			w->n_head = 0;
			return MIN(r, 1);
		}
	}
	/* An incomplete head is an error if its message ends here. */
	return l->left == 0 ? -EBADMSG : 0;
}

/* Fills in a step for a field with the row `want`, which may be NULL. Returns whether to report the
 * step, which is the case for errors and for rows with an id. */
static bool step(const struct pb_walk *w, enum pb_step_type type, const struct pb_want *want,
		 struct pb_step *ret)
{
	const unsigned id = want ? want->id : 0;

	*ret = (struct pb_step){.type = type, .id = id ? id : w->level[w->depth].id};
	return id || type == PB_STEP_WRONG || type == PB_STEP_BROKEN;
}

static bool broken(struct pb_walk *w, const struct pb_want *want, struct pb_step *ret)
{
	w->n_head = 0;
	pb_walk_choose(w, NULL);
	return step(w, PB_STEP_BROKEN, want, ret);
}

/* Begins a field whose head is complete. Returns whether *ret is a step to report. */
static bool field_begin(struct pb_walk *w, const struct pb_field *f, struct pb_step *ret)
{
	struct pb_level *l = &w->level[w->depth];
	const struct pb_want *want = pb_want_find(l->wants, f->number);

	w->want = NULL;
	if (f->type == PB_BYTES) {
		if (f->value > l->left)
			return broken(w, want, ret);
		l->left -= f->value;
		w->in_bytes = true;
		w->left = f->value;
		w->n_stored = 0;
		w->cut = false;
	}
	if (!want)
		return false;
	if (f->type != (want->kind == PB_KIND_INT64 ? PB_VARINT : PB_BYTES) ||
	    (want->kind == PB_KIND_MESSAGE &&
	     (f->value < want->size_bytes || w->depth + 1 == PB_WALK_DEPTH)))
		return step(w, PB_STEP_WRONG, want, ret);
	if (want->kind == PB_KIND_INT64) {
		memcpy((uint8_t *)w->into + want->offset, &f->value, sizeof(f->value));
		return step(w, PB_STEP_FIELD, want, ret);
	}
	w->want = want;
	return false;
}

/* Stores bytes of the field in its member, at most `room`. */
static void bytes_store(struct pb_walk *w, struct pb_bytes *piece, size_t room)
{
	const size_t n = (size_t)MIN(MIN(w->left, room), piece->n);

	if (n > 0)
		memcpy((uint8_t *)w->into + w->want->offset + w->n_stored, piece->p, n);
	skip(piece, n);
	w->n_stored += n;
	w->left -= n;
}

static void bytes_skip(struct pb_walk *w, struct pb_bytes *piece)
{
	const size_t n = (size_t)MIN(w->left, piece->n);

	skip(piece, n);
	w->left -= n;
}

static bool text_take(struct pb_walk *w, struct pb_bytes *piece, struct pb_step *ret)
{
	const size_t room = w->want->size_bytes - 1;

	bytes_store(w, piece, room - w->n_stored);
	((char *)w->into)[w->want->offset + w->n_stored] = '\0';
	if (w->left > 0 && w->n_stored == room) {
		w->cut = true;
		bytes_skip(w, piece);
	}
	if (w->left > 0)
		return false;
	w->in_bytes = false;
	if (!step(w, PB_STEP_FIELD, w->want, ret))
		return false;
	ret->cut = w->cut;
	return true;
}

static bool message_enter(struct pb_walk *w, struct pb_bytes *piece, struct pb_step *ret)
{
	bytes_store(w, piece, w->want->size_bytes - w->n_stored);
	if (w->n_stored < w->want->size_bytes)
		return false;
	w->level[++w->depth] = (struct pb_level){w->want->message, w->left, w->want->id};
	w->in_bytes = false;
	return step(w, PB_STEP_ENTER, w->want, ret);
}

/* Consumes the current field's bytes. Returns true if *ret is a step to report, and false if the
 * piece or the field is used up. */
static bool bytes_take(struct pb_walk *w, struct pb_bytes *piece, struct pb_step *ret)
{
	if (w->want)
		return w->want->kind == PB_KIND_TEXT ? text_take(w, piece, ret)
						     : message_enter(w, piece, ret);
	bytes_skip(w, piece);
	w->in_bytes = w->left > 0;
	return false;
}

void pb_walk_choose(struct pb_walk *w, const struct pb_want *wants)
{
	struct pb_level *l = &w->level[w->depth];

	l->wants = wants;
	if (!wants) {
		w->want = NULL;
		w->left = l->left;
		w->in_bytes = true;
		l->left = 0;
	}
}

bool pb_walk_next(struct pb_walk *w, struct pb_bytes *piece, struct pb_step *ret)
{
	struct pb_field f;
	int r;

	for (;;) {
		if (w->in_bytes) {
			if (bytes_take(w, piece, ret))
				return true;
			if (w->in_bytes)
				return false;
		} else if (w->level[w->depth].left == 0) {
			if (w->depth == 0)
				return false;
			*ret = (struct pb_step){
				.type = PB_STEP_LEAVE,
				.id = w->level[w->depth].id,
			};
			w->depth--;
			if (ret->id)
				return true;
		} else if (piece->n == 0) {
			return false;
		} else {
			r = head_take(w, piece, &f);
			if (r == 0)
				return false;
			if (r < 0 ? broken(w, NULL, ret) : field_begin(w, &f, ret))
				return true;
		}
	}
}
