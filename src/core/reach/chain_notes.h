/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_REACH_CHAIN_NOTES_H
#define CORE_REACH_CHAIN_NOTES_H
/* Hides the warnings ("notes") that another program's firewall chain may drop packets, once probes
 * have passed that chain's netfilter hook. A probe counts only if it was sent after the notes last
 * changed. */

#include "base/hash.h"
#include "model/health/condition.h"

struct chain_notes {
	struct conditions conditions;
	uint64_t hash; /* the hash of `conditions` at the end of the last round */
	/* The number of rounds in a row in which probes have passed and `hash` has not changed. */
	uint8_t n_passed;
};

/* Records whether this round's probes have passed the hook. */
static inline void chain_notes_take_round(struct chain_notes *notes, bool passed)
{
	const uint64_t hash = conditions_hash(&notes->conditions, HASH_SEED);

	notes->n_passed = !passed		? 0
			  : hash == notes->hash ? MIN(notes->n_passed + 1, UINT8_MAX)
						: 1;
	notes->hash = hash;
}

/* Returns whether probes have passed the hook since the notes last changed. `n_rounds` is 1 for
 * probes that are evaluated at once. It is 2 for those that are evaluated a round later, because
 * the first of them may be older than the change. */
static inline bool chain_notes_are_refuted(const struct chain_notes *notes, unsigned n_rounds)
{
	return notes->n_passed >= n_rounds &&
	       notes->hash == conditions_hash(&notes->conditions, HASH_SEED);
}

#endif
