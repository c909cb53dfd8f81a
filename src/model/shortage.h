/* SPDX-License-Identifier: Apache-2.0 */
#ifndef MODEL_SHORTAGE_H
#define MODEL_SHORTAGE_H
/* Decides when a kernel table counts as full. Status and doctor both use it. */

#include "model/faults/fault.h"
#include "model/faults/template.h"

/* How much of a kernel table is used. A field that is 0 is unknown. */
struct shortage {
	enum fault fault; /* FAULT_CONNTRACK_FULL or FAULT_NEIGHBOURS_FULL */
	uint64_t n_entries, limit;
	uint64_t n_overflows; /* how often the neighbour table has overflowed */
};

/* Returns whether the table is nearly full. */
bool shortage_is_present(const struct shortage *s);
/* Sets the values for the fault's fix. */
void shortage_fill(const struct shortage *s, struct template_values *ret);

#endif
