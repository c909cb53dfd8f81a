/* SPDX-License-Identifier: Apache-2.0 */
#include "model/flows/flow_entry.h"

#include <string.h>

#include "model/netpol/netpol.h"

static_assert(sizeof(struct flow_key) == 2 * sizeof(union flow_id) + 8, "it has no padding");

void flow_entry_add(struct flow_entry *sum, const struct flow_entry *more)
{
	sum->first_s = sum->count ? MIN(sum->first_s, more->first_s) : more->first_s;
	sum->last_s = MAX(sum->last_s, more->last_s);
	/* Limit the count to what a line of the history can store. */
	sum->count = MIN(sum->count + more->count, (uint64_t)INT64_MAX);
	sum->answered |= more->answered;
}

uint64_t flow_id_of_workload(const struct workload *w)
{
	return netpol_hash(netpol_id(w->namespace, w->name), w->kind, strlen(w->kind));
}
