/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_FAST_LEVELS_H
#define CORE_FAST_LEVELS_H
/* Decides which levels of acceleration are on, from the agent's flags and the ConfigMap.
 *
 * The key `acceleration` chooses the level. The older key `shortcut` applies if `acceleration` is
 * absent. "shortcut: off" always overrides `acceleration`, because that is how earlier releases
 * turn eBPF off. A flag overrides the ConfigMap for its own level. */

#include "model/fast/fast.h"

enum levels_flag {
	LEVELS_NOT_GIVEN,
	LEVELS_GIVEN_OFF,
	LEVELS_GIVEN_ON,
};

struct levels_flags {
	enum levels_flag shortcut, flow_cache; /* --shortcut and --fast-path */
};

struct levels {
	bool shortcut, flow_cache;
};

/* Returns the level that results from the ConfigMap's keys `acceleration` and `shortcut`. */
enum fast_level levels_of_keys(enum fast_level acceleration, enum fast_level shortcut);
/* Returns the levels to turn on. `level` must not be FAST_LEVEL_UNKNOWN. */
struct levels levels_choose(struct levels_flags flags, enum fast_level level);
/* Returns whether the flow cache must stay off because conntrack accounting is on, whose counters
 * would miss cached packets. An explicit --fast-path keeps the flow cache on anyway. */
bool levels_yield_to_accounting(struct levels_flags flags, bool conntrack_counts);

#endif
