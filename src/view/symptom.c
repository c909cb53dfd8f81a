/* SPDX-License-Identifier: Apache-2.0 */
#include "view/symptom.h"

/* The conditions that report failing traffic without naming a cause. */
static const enum fault symptoms[] = {
	FAULT_PODS_CUT_OFF,	    FAULT_ALL_NODES_LOST,      FAULT_SOME_NODES_LOST,
	FAULT_SERVICES_UNREACHABLE, FAULT_KUBE_PROXY_DOWN,     FAULT_DNS_UNANSWERED,
	FAULT_DNS_OUTSIDE_FAILING,  FAULT_OUTSIDE_UNREACHABLE,
};

static bool is_symptom(enum fault f)
{
	for (size_t i = 0; i < ARRAY_SIZE(symptoms); i++) {
		if (f == symptoms[i])
			return true;
	}
	return false;
}

/* Returns the traffic outcome that fails because of this fault; OUTCOME__COUNT = none. */
static enum outcome_id failed_outcome(enum fault f)
{
	static const enum outcome_id traffic[] = {OUTCOME_POD_TO_POD, OUTCOME_SERVICES, OUTCOME_DNS,
						  OUTCOME_OUTSIDE};

	for (size_t i = 0; i < ARRAY_SIZE(traffic); i++) {
		if (fault_status(f)->fails & OUTCOME_BIT(traffic[i]))
			return traffic[i];
	}
	return OUTCOME__COUNT;
}

/* Returns the root cause of the node's worst condition that makes traffic fail; NULL = there is no
 * such condition. Conditions with the fault `ignored` are skipped. */
static const struct status_note *find_root(const struct overview_node *n, enum fault ignored)
{
	/* Skip a node that has no problem, or whose problem is from an earlier report. */
	if (n->problem == FAULT_NONE || n->old)
		return NULL;
	for (size_t i = 0; i < n->status.n_notes; i++) {
		const struct status_note *note = &n->status.notes[i];

		if (note->fault != ignored && failed_outcome(note->fault) != OUTCOME__COUNT)
			return note->cause;
	}
	return NULL;
}

static struct symptom describe(const struct overview_node *n, enum outcome_id id)
{
	const struct outcome_probe *probe = &n->status.outcomes[id].probe;
	struct symptom s = {.outcome = id, .is_unreachable = n->record->failure};

	text_add(&TEXT(s.node), "%s", n->record->name);
	if (probe->port) {
		s.from = probe->from;
		s.to = probe->to;
		s.port = probe->port;
		s.is_udp = probe->name;
	}
	for (size_t i = 0; i < n->status.n_notes; i++)
		s.is_proxy_down |= n->status.notes[i].fault == FAULT_KUBE_PROXY_DOWN;
	return s;
}

static struct symptom of_condition(const struct overview *o, const struct overview_node *n,
				   const struct status_note *note)
{
	struct symptom s = describe(n, failed_outcome(note->fault));

	s.fault = note->fault;
	s.peer = note->peer;
	for (size_t i = 0; i < o->n && ip_is_set(&s.peer); i++) {
		if (ip_eq(&o->v[i].object.ip[!ip_is_v4(&s.peer)], &s.peer))
			text_add(&TEXT(s.peer_name), "%s", o->v[i].record->name);
	}
	return s;
}

/* Returns whether the node's outcomes are current. For a node that is ok again, only the text of
 * its past fault is old. */
static bool has_current_status(const struct overview_node *n)
{
	return !n->old || n->state == OVERVIEW_EARLIER;
}

/* Returns the symptom of a node whose DNS outcome is unknown, because its pods query an address in
 * the Service range that leads nowhere. */
static struct symptom of_stray_query(const struct overview *o)
{
	for (const struct overview_node *n = o->v; n < o->v + o->n; n++) {
		const struct outcome *dns = &n->status.outcomes[OUTCOME_DNS];
		struct symptom s;

		if (!has_current_status(n) || dns->state != OUTCOME_UNKNOWN || !dns->probe.name ||
		    dns->probe.port)
			continue;
		s = describe(n, OUTCOME_DNS);
		s.fault = FAULT_CLUSTER_DNS_WRONG_ADDRESS;
		s.to = dns->probe.to;
		return s;
	}
	return (struct symptom){0};
}

/* Returns the symptom of a node whose last probe was lost, and whose agent reports no fault yet.
 * Probes to destinations outside the cluster are ignored, because these may be blocked on
 * purpose. */
static struct symptom of_lost_probe(const struct overview *o)
{
	static const enum outcome_id inside[] = {OUTCOME_SERVICES, OUTCOME_DNS};

	for (const struct overview_node *n = o->v; n < o->v + o->n; n++) {
		for (size_t i = 0; i < ARRAY_SIZE(inside); i++) {
			const struct outcome *outcome = &n->status.outcomes[inside[i]];

			if (has_current_status(n) && outcome->state == OUTCOME_UNKNOWN &&
			    outcome->probe.port)
				return describe(n, inside[i]);
		}
	}
	return (struct symptom){0};
}

struct symptom symptom_choose(const struct overview *o)
{
	/* The first pass ignores failures to resolve outside names, because any fault on the node
	 * of a DNS pod causes them. */
	static const enum fault ignored[] = {FAULT_DNS_OUTSIDE_FAILING, FAULT_NONE};
	struct symptom stray;

	for (size_t i = 0; i < ARRAY_SIZE(ignored); i++) {
		for (const struct overview_node *n = o->v; n < o->v + o->n_faults; n++) {
			const struct status_note *root = find_root(n, ignored[i]);

			if (root && is_symptom(root->fault))
				return of_condition(o, n, root);
			if (root)
				return (struct symptom){0};
		}
	}
	stray = of_stray_query(o);
	return *stray.node || o->n_faults ? stray : of_lost_probe(o);
}
