/* SPDX-License-Identifier: Apache-2.0 */
#include "core/netpol/refusals.h"

#include "model/netpol/netpol.h"

static bool is_recent(const struct refusal *one, uint64_t now_ms)
{
	return one->id && now_ms - one->last_ms < REFUSALS_SHOWN_MS;
}

/* Returns the pod's entry, or else an unused entry. Returns NULL if all entries are in use, and the
 * pod is then not reported. */
static struct refusal *find_entry(struct refusals *r, uint64_t id, uint64_t now_ms)
{
	struct refusal *unused = NULL;

	for (struct refusal *one = r->v; one < r->v + REFUSALS_MAX; one++) {
		if (!is_recent(one, now_ms))
			unused = one;
		else if (one->id == id)
			return one;
	}
	return unused;
}

void refusals_answer(struct refusals *r, const char *namespace, const char *name, const char *why,
		     uint64_t now_ms)
{
	const uint64_t id = netpol_id(namespace, name);
	struct refusal *one = find_entry(r, id, now_ms);

	if (!one)
		return;
	if (!why[0]) {
		one->id = 0;
		return;
	}
	if (!is_recent(one, now_ms))
		one->first_ms = now_ms;
	one->id = id;
	one->last_ms = now_ms;
	text_add(&TEXT(one->pod), "%s/%s", TEXT_ESCAPED(namespace), TEXT_ESCAPED(name));
	text_add(&TEXT(one->why), "%s", why);
}

void refusals_conditions(const struct refusals *r, uint64_t now_ms, struct conditions *ret)
{
	for (const struct refusal *one = r->v; one < r->v + REFUSALS_MAX; one++) {
		if (!is_recent(one, now_ms) || one->last_ms - one->first_ms < REFUSALS_AFTER_MS)
			continue;
		conditions_add(ret, FAULT_POLICY_POD_REFUSED, "pod %s cannot start: %s", one->pod,
			       one->why);
	}
}
