/* SPDX-License-Identifier: Apache-2.0 */
#include "model/shortage.h"

#include <inttypes.h>

#include "model/health/facts.h"

#define LEAST_NEIGHBOURS UINT64_C(32768) /* the lowest limit that the fix sets */

static bool is_filled(const struct shortage *s, unsigned percent)
{
	return s->limit && s->n_entries * 100 >= s->limit * percent;
}

bool shortage_is_present(const struct shortage *s)
{
	/* Permanent neighbours do not count for the limit, but only the total can be read. */
	if (s->fault == FAULT_NEIGHBOURS_FULL)
		return s->n_overflows && is_filled(s, 90);
	return is_filled(s, 95);
}

void shortage_fill(const struct shortage *s, struct template_values *ret)
{
	const bool is_neighbours = s->fault == FAULT_NEIGHBOURS_FULL;
	const uint64_t limit = MAX(s->limit * 2, is_neighbours ? LEAST_NEIGHBOURS : 0);

	template_set(ret, "value", FACT_NAME("%" PRIu64, limit));
	if (!is_neighbours)
		return;
	template_set(ret, "half", FACT_NAME("%" PRIu64, limit / 2));
	template_set(ret, "quarter", FACT_NAME("%" PRIu64, limit / 4));
}
