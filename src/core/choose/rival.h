/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_CHOOSE_RIVAL_H
#define CORE_CHOOSE_RIVAL_H
/* Detects a second machine that writes its address to our Node, because it has the same node name.
 *
 * Each agent counts how often it finds the other's address there. The newcomer finds it first, so
 * it reaches the limit first and yields, and the pods of the other machine keep their network. It
 * writes once more after each RIVAL_RETRY_MS, which shows both agents whether the conflict
 * persists. */

#include "model/health/condition.h"

#define RIVAL_RETRY_MS 300000

/* A zeroed struct is ready to use. */
struct rival {
	struct ip ours, theirs;
	bool is_published; /* the Node object currently has the address `theirs` */
	bool is_proven;
	unsigned n_found;  /* how often the Node had `theirs` in quick succession */
	uint64_t found_ms; /* when `theirs` was last found */
};

/* Records the address that the Node object has. Call this for each version of the Node, and when
 * r->ours changes. */
void rival_see(struct rival *r, const struct ip *published, uint64_t now_ms);
/* Returns the time until which this agent must not write to the Node; 0 = it may write. */
uint64_t rival_yields_until_ms(const struct rival *r);
void rival_conditions(const struct rival *r, const char *node, uint64_t now_ms,
		      struct conditions *ret);

#endif
