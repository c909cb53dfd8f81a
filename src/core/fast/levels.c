/* SPDX-License-Identifier: Apache-2.0 */
#include "core/fast/levels.h"

enum fast_level levels_of_keys(enum fast_level acceleration, enum fast_level shortcut)
{
	if (shortcut == FAST_LEVEL_OFF || shortcut == FAST_LEVEL_UNKNOWN)
		return shortcut;
	return acceleration == FAST_LEVEL_UNSET ? shortcut : acceleration;
}

static bool or_default(enum levels_flag flag, bool by_default)
{
	return flag == LEVELS_NOT_GIVEN ? by_default : flag == LEVELS_GIVEN_ON;
}

struct levels levels_choose(struct levels_flags flags, enum fast_level level)
{
	const bool key_has_cache =
		level == FAST_LEVEL_FLOW_CACHE && flags.shortcut != LEVELS_GIVEN_OFF;
	const bool flow_cache = or_default(flags.flow_cache, key_has_cache);
	const bool shortcut = level == FAST_LEVEL_UNSET ? flow_cache : level != FAST_LEVEL_OFF;

	return (struct levels){or_default(flags.shortcut, shortcut), flow_cache};
}

bool levels_yield_to_accounting(struct levels_flags flags, bool conntrack_counts)
{
	return conntrack_counts && flags.flow_cache != LEVELS_GIVEN_ON;
}
