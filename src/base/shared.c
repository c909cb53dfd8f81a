/* SPDX-License-Identifier: Apache-2.0 */
#include "base/shared.h"

#include <stdlib.h>

#define OVERHEAD_BYTES 24 /* the block's header, malloc's header, and padding */

struct head {
	uint32_t refs, bytes;
};

static struct head *head_of(const void *block)
{
	return block ? (struct head *)block - 1 : NULL;
}

static void *init(struct head *head, size_t bytes)
{
	if (!head || bytes > INT32_MAX)
		abort();
	*head = (struct head){1, (uint32_t)bytes};
	return head + 1;
}

void *shared_new(size_t bytes)
{
	return init(calloc(1, sizeof(struct head) + bytes), bytes);
}

void *shared_resize(void *block, size_t bytes)
{
	return init(realloc(head_of(block), sizeof(struct head) + bytes), bytes);
}

void shared_ref(const void *block)
{
	if (block)
		head_of(block)->refs++;
}

void shared_unref(const void *block)
{
	if (block && --head_of(block)->refs == 0)
		free(head_of(block));
}

size_t shared_refs(const void *block)
{
	return block ? head_of(block)->refs : 0;
}

size_t shared_bytes(const void *block)
{
	return block ? head_of(block)->bytes + OVERHEAD_BYTES : 0;
}
