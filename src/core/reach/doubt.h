/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_REACH_DOUBT_H
#define CORE_REACH_DOUBT_H
/* Notes on foreign chains of one hook that may drop packets. They are not shown once probes have
 * passed that hook. A probe counts only if it was sent after the notes last changed. */

#include "base/hash.h"

struct doubt {
	char notes[1200];
	uint64_t hash;	  /* of the notes, when the last probes were judged */
	uint8_t n_passed; /* rounds in a row since */
};

static inline void doubt_probed(struct doubt *d, bool passed)
{
	const uint64_t hash = hash_text(HASH_SEED, d->notes);

	d->n_passed = !passed ? 0 : hash == d->hash ? MIN(d->n_passed + 1, UINT8_MAX) : 1;
	d->hash = hash;
}

/* `n_rounds`: 1 if a probe is judged when it is sent; 2 if that is in the next round. */
static inline const char *doubt_notes(const struct doubt *d, unsigned n_rounds)
{
	return d->n_passed >= n_rounds && d->hash == hash_text(HASH_SEED, d->notes) ? "" : d->notes;
}

#endif
