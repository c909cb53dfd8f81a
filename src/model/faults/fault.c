/* SPDX-License-Identifier: Apache-2.0 */
#include "model/faults/fault.h"

#include <string.h>

#include "model/faults/shared.h"
#include "model/health/outcome.h"

#define SAME_FAULT     NULL
#define FAULTS(...)    ((const enum fault[]){__VA_ARGS__, FAULT_NONE})
#define FAILS(outcome) .fails = OUTCOME_BIT(OUTCOME_##outcome)

const struct fault_row fault_rows[FAULT__COUNT] = {
#define SUBJECT(title)
#define FAULT(symbol, ...) [FAULT_##symbol] = {__VA_ARGS__},
#include "model/faults/catalogue.def"
};

/* Evaluates to the row of `f` if that has `member`, or else to the nearest more general row that
 * has it. */
#define ROW_WITH(f, member)                                    \
	({                                                     \
		const struct fault_row *row_ = &fault_rows[f]; \
                                                               \
		while (!row_->member && row_->within)          \
			row_ = &fault_rows[row_->within];      \
		row_;                                          \
	})

const char *fault_name(enum fault f)
{
	return ROW_WITH(f, name)->name;
}

const struct fault_status *fault_status(enum fault f)
{
	return &ROW_WITH(f, status.id)->status;
}

const struct fault_doctor *fault_doctor(enum fault f)
{
	return &ROW_WITH(f, doctor.id)->doctor;
}

const struct fault_why *fault_why(enum fault f)
{
	return &ROW_WITH(f, why.id)->why;
}

const char *fault_means(enum fault f)
{
	return ROW_WITH(f, means)->means;
}

const char *fault_effect(enum fault f)
{
	return ROW_WITH(f, effect)->effect;
}

const struct fault_row *fault_fix_row(enum fault f)
{
	const struct fault_row *row = &fault_rows[f];

	while (!row->fix && !row->advice && row->within)
		row = &fault_rows[row->within];
	return row;
}

bool fault_is(enum fault f, enum fault general)
{
	while (f && f != general)
		f = fault_rows[f].within;
	return f != FAULT_NONE;
}

bool fault_explains(enum fault cause, enum fault symptom)
{
	const struct fault_row *row = ROW_WITH(cause, name);

	for (const enum fault *f = row->explains; f && *f; f++) {
		if (*f == symptom)
			return true;
	}
	return fault_is(row->within, symptom);
}

bool fault_isolates_node(enum fault f)
{
	return f == FAULT_ALL_NODES_LOST || f == FAULT_PODS_CUT_OFF;
}

void fault_format_tag(enum fault f, const char *id, struct text *t)
{
	if (f && strcmp(fault_name(f), id) != 0)
		text_add(t, "[%s] ", fault_name(f));
	text_add(t, "[%s]", id);
}

enum fault fault_of_condition(const char *id, const char *name)
{
	enum fault by_id = FAULT_NONE;

	for (enum fault f = FAULT_NONE + 1; id && f < FAULT__COUNT; f++) {
		if (strcmp(fault_status(f)->id ?: "", id) != 0 || !id[0])
			continue;
		if (name && strcmp(fault_name(f), name) == 0)
			return f;
		/* Several rows may have this id. Prefer the row whose name equals the id. */
		if (fault_rows[f].status.id && (!by_id || strcmp(fault_name(f), id) == 0))
			by_id = f;
	}
	return by_id;
}
