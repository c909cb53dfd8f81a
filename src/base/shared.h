/* SPDX-License-Identifier: Apache-2.0 */
#ifndef BASE_SHARED_H
#define BASE_SHARED_H
/* Reference-counted memory, for objects that are created and freed one by one. As with an arena,
 * the program aborts if there is no memory. Blocks are aligned to 8 bytes. */

#include "base/base.h"

/* Zeroed, with one reference. Never NULL. */
void *shared_new(size_t bytes);
/* Like realloc(), for a block with one reference or NULL. New bytes are not zeroed. */
void *shared_resize(void *block, size_t bytes);

/* These accept NULL. */
void shared_ref(const void *block);
void shared_unref(const void *block);
size_t shared_refs(const void *block);
/* Returns the memory that the block uses, including the allocator's overhead. */
size_t shared_bytes(const void *block);

#endif
