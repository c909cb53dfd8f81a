/* SPDX-License-Identifier: Apache-2.0 */
#include "core/choose/rival.h"

#define QUICK_MS     15000 /* an agent restores its overwritten address within this time */
#define FORGOTTEN_MS (RIVAL_RETRY_MS + 2 * QUICK_MS)
/* A rival is proven after this many address changes. Fewer may come from an operator or a restored
 * backup. */
#define PROVEN_AT    4
#define YIELD_AT     5

void rival_see(struct rival *r, const struct ip *published, uint64_t now_ms)
{
	const bool was_published = r->is_published, is_same = ip_eq(published, &r->theirs);
	const uint64_t pause_ms = now_ms - r->found_ms;

	r->is_published =
		ip_is_set(&r->ours) && ip_is_set(published) && !ip_eq(published, &r->ours);
	if (!r->is_published || (was_published && is_same))
		return;
	if (!is_same || pause_ms > FORGOTTEN_MS)
		*r = (struct rival){.ours = r->ours, .theirs = *published, .is_published = true};
	else if (pause_ms > QUICK_MS && r->n_found < YIELD_AT)
		r->n_found = 0;
	r->n_found++;
	r->is_proven |= r->n_found >= PROVEN_AT;
	r->found_ms = now_ms;
}

uint64_t rival_yields_until_ms(const struct rival *r)
{
	return r->is_published && r->n_found >= YIELD_AT ? r->found_ms + RIVAL_RETRY_MS : 0;
}

void rival_conditions(const struct rival *r, const char *node, uint64_t now_ms,
		      struct conditions *ret)
{
	char ours[IP_STRLEN], theirs[IP_STRLEN];
	struct condition *c;

	if (!r->is_proven || now_ms - r->found_ms > FORGOTTEN_MS)
		return;
	c = conditions_add(ret, FAULT_NODE_NAME_SHARED,
			   "two machines write to Node %s: this one at %s, and another at %s. Pod "
			   "traffic reaches only %s",
			   node, ip_format(&r->ours, ours), ip_format(&r->theirs, theirs),
			   r->is_published ? "the other one" : "this one");
	if (rival_yields_until_ms(r)) {
		c->unready = true;
		c->severity = SEVERITY_BROKEN;
	}
	c->peer = r->theirs;
}
