/* SPDX-License-Identifier: Apache-2.0 */
#ifndef BASE_BACKOFF_H
#define BASE_BACKOFF_H
/* Random waiting times, so that the nodes of a cluster do not all act at once.
 *
 * struct backoff is for retries: the waits are 0.5, 1, 2, … 30 s, each ± 25 %. It is part of the
 * object that retries; all zeroes is its initial value.
 */

#include "base/base.h"

#define BACKOFF_FIRST_MS 500
#define BACKOFF_MAX_MS	 30000

struct backoff {
	unsigned tries;
};

/* Returns how long to wait before the next retry. `random` must be 64 new random bits. */
uint64_t backoff_next_ms(struct backoff *b, uint64_t random);
/* Restarts the backoff at its shortest wait. Call it after a success. */
void backoff_reset(struct backoff *b);

/* Returns `ms` ± 20 %, for a periodic task. `random` is 64 new random bits. */
uint64_t backoff_interval_ms(uint64_t ms, uint64_t random);

/* Returns the next number of a pseudo-random sequence. *state is the seed at first, and must not be
 * 0. */
uint64_t backoff_random(uint64_t *state);

#endif
