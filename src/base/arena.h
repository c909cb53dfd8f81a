/* SPDX-License-Identifier: Apache-2.0 */
#ifndef BASE_ARENA_H
#define BASE_ARENA_H
/* Memory for one pass: allocate as often as needed, release everything at once.
 *
 * The caller of arena_init() owns the arena. Pure layers allocate only from an arena that they are
 * given. If memory runs out, or `limit_bytes` is exceeded, the program aborts. That is a bug,
 * because all input is checked against a LIMIT_ first. The supervisor restarts the agent; the
 * routes in the kernel stay, and pods keep their network.
 */

#include "base/base.h"

struct arena_chunk;

struct arena {
	struct arena_chunk *chunk; /* the list of memory chunks, newest first */
	size_t used_bytes;	   /* allocated since the last reset */
	size_t limit_bytes;	   /* 0 = no limit */
};

void arena_init(struct arena *a, size_t limit_bytes);
/* Releases all allocations. One small chunk is kept for the next pass. */
void arena_reset(struct arena *a);
void arena_fini(struct arena *a);
/* Moves all allocations of `other` to `a`. Pointers to them stay valid. */
void arena_adopt(struct arena *a, struct arena *other);

/* Returns zeroed memory that is aligned for any type; never NULL. Aborts if n * size overflows. */
void *arena_calloc(struct arena *a, size_t n, size_t size);
char *arena_strdup(struct arena *a, const char *s);
char *arena_printf(struct arena *a, const char *fmt, ...) _printf_(2, 3);
/* Returns the words, joined by spaces. `words` ends with NULL. */
char *arena_join(struct arena *a, char *const words[]);

/* Makes room for one more item in an array. The array has *room items, of which `n` are in use;
 * start with NULL and 0. Returns `items`, or if the array is full, a copy with twice the room. A
 * large array that was allocated last is reallocated. Any other old array stays allocated until the
 * arena is reset. */
void *arena_room(struct arena *a, void *items, size_t n, size_t *room, size_t item_bytes);

#define arena_new(a, type)	((type *)arena_calloc((a), 1, sizeof(type)))
#define arena_array(a, type, n) ((type *)arena_calloc((a), (n), sizeof(type)))

#endif
