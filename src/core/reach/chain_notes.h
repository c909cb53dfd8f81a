/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_REACH_CHAIN_NOTES_H
#define CORE_REACH_CHAIN_NOTES_H
/* Conditions on foreign chains of one hook that may drop packets. They are not shown once probes
 * have passed that hook. A probe counts only if it was sent after they last changed. */

#include "base/hash.h"
#include "model/health/condition.h"

struct chain_notes {
	struct conditions conditions;
	uint64_t hash;	  /* of these, when the last probes were judged */
	uint8_t n_passed; /* rounds in a row since */
};

static inline void chain_notes_take_round(struct chain_notes *notes, bool passed)
{
	const uint64_t hash = conditions_hash(&notes->conditions, HASH_SEED);

	notes->n_passed = !passed		? 0
			  : hash == notes->hash ? MIN(notes->n_passed + 1, UINT8_MAX)
						: 1;
	notes->hash = hash;
}

/* `n_rounds`: 1 if a probe is judged when it is sent; 2 if that is in the next round. */
static inline bool chain_notes_are_refuted(const struct chain_notes *notes, unsigned n_rounds)
{
	return notes->n_passed >= n_rounds &&
	       notes->hash == conditions_hash(&notes->conditions, HASH_SEED);
}

#endif
