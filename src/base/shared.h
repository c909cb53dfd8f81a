/* SPDX-License-Identifier: Apache-2.0 */
#ifndef BASE_SHARED_H
#define BASE_SHARED_H
/* Reference-counted memory, for objects that are created and freed one by one. As with an arena,
 * the program aborts if there is no memory. Blocks are aligned to 8 bytes. */

#include "base/base.h"

/* Returns a zeroed block with one reference; never NULL. */
void *shared_new(size_t bytes);
/* Resizes a block like realloc(). `block` must have exactly one reference, or be NULL. New bytes
 * are not zeroed. */
void *shared_resize(void *block, size_t bytes);

/* Add or drop a reference. `block` may be NULL. */
void shared_ref(const void *block);
void shared_unref(const void *block);
size_t shared_refs(const void *block);
/* Returns the memory that the block uses, including the allocator's overhead. */
size_t shared_bytes(const void *block);

#endif
