/* SPDX-License-Identifier: Apache-2.0 */
#include "view/overview_outcomes.h"

static const char *const subjects[OUTCOME__COUNT] = {
	[OUTCOME_POD_TO_POD] = "pod traffic",
	[OUTCOME_SERVICES] = "Services",
	[OUTCOME_DNS] = "DNS",
	[OUTCOME_NEW_PODS] = "new pods",
	[OUTCOME_UNIQUE_ADDRESSES] = "addresses",
	[OUTCOME_OUTSIDE] = "outside hosts",
};

static bool has_state(const struct overview_node *n, enum outcome_id id, enum outcome_state state)
{
	const struct outcome *o = &n->status.outcomes[id];

	return n->state != OVERVIEW_NOT_LINUX && o->state == state && !outcome_is_omitted(id, o);
}

size_t overview_outcomes_count(const struct overview *o, enum outcome_id id,
			       enum outcome_state state)
{
	size_t n = 0;

	for (size_t i = 0; i < o->n; i++)
		n += has_state(&o->v[i], id, state);
	return n;
}

bool overview_outcomes_is_listed(const struct overview *o, enum outcome_id id)
{
	for (size_t i = 0; i < o->n; i++) {
		if (!outcome_is_omitted(id, &o->v[i].status.outcomes[id]))
			return true;
	}
	return id != OUTCOME_OUTSIDE;
}

/* Returns whether the node may have pods, and looks healthy. */
static bool could_hide_outage(const struct overview_node *n)
{
	return !n->status.is_idle && !overview_needs_attention(n);
}

/* Returns a node on which the outcome is unknown, or NULL. Prefers a node that looks healthy and
 * may have pods, because such a node could hide an outage. */
static const struct overview_node *find_unknown(const struct overview *o, enum outcome_id id)
{
	const struct overview_node *other = NULL;

	for (const struct overview_node *n = o->v; n < o->v + o->n; n++) {
		if (!has_state(n, id, OUTCOME_UNKNOWN))
			continue;
		if (could_hide_outage(n))
			return n;
		other = other ?: n;
	}
	return other;
}

void overview_outcomes_add_unknown(const struct overview *o, struct text *t)
{
	const struct overview_node *first = NULL;
	bool needs_test = false;

	for (enum outcome_id id = 0; id < OUTCOME__COUNT; id++) {
		const struct overview_node *n = find_unknown(o, id);

		if (!n || !could_hide_outage(n) || (id == OUTCOME_POD_TO_POD && o->n == 1))
			continue;
		text_add(t, "%s%s", first ? ", " : " Unknown: ", subjects[id]);
		/* Only `kubectl loden test` can check pod-to-pod traffic and Services, because
		 * `doctor` opens no connection between pods. */
		needs_test |= id == OUTCOME_POD_TO_POD || id == OUTCOME_SERVICES;
		first = first ?: n;
	}
	if (needs_test)
		text_add(t, ". Try: kubectl loden test");
	else if (first)
		text_add(t, ". Try: kubectl loden doctor %s", TEXT_SHELL(first->name));
}

static bool has_reports(const struct overview *o)
{
	for (size_t i = 0; i < o->n; i++) {
		const struct status_summary *s = o->v[i].record->status;

		if (s && s->outcomes[OUTCOME_POD_TO_POD].reason)
			return true;
	}
	return false;
}

void overview_outcomes_add_table(const struct overview *o, struct text *t)
{
	static const enum outcome_state order[] = {OUTCOME_OK, OUTCOME_FAILING, OUTCOME_UNKNOWN};

	if (!has_reports(o))
		return;
	for (enum outcome_id id = 0; id < OUTCOME__COUNT; id++) {
		const struct overview_node *example = find_unknown(o, id);
		const char *separator = ":";

		if (!overview_outcomes_is_listed(o, id))
			continue;
		text_add(t, "%-11s %s", id ? "" : "outcomes", outcome_kinds[id].text);
		for (size_t i = 0; i < ARRAY_SIZE(order); i++) {
			const size_t n = overview_outcomes_count(o, id, order[i]);

			if (!n)
				continue;
			text_add(t, "%s %s on %zu", separator, outcome_state_names[order[i]], n);
			separator = ",";
		}
		if (example && *example->status.outcomes[id].reason)
			text_add(t, " (%s: %s)", example->name,
				 example->status.outcomes[id].reason);
		text_add(t, "\n");
	}
}
