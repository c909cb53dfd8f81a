/* SPDX-License-Identifier: Apache-2.0 */
/* Uses doctor's findings to explain hops, and traces to explain doctor's findings. */
#include <string.h>

#include "backend/node_of.h"
#include "diag/core/doctor/doctor.h"
#include "diag/core/why/walk.h"
#include "model/faults/shared.h"

/* Returns whether the finding is a condition that explains no lost packet, such as one about
 * NetworkPolicies or CNI files. */
static bool is_unrelated_condition(const struct finding *f)
{
	const struct fault_status *status = fault_status(f->fault);

	return f->condition && !status->in_doctor && !status->primary;
}

/* Returns whether a finding is about the packets' path, and not about kubelet or disks. */
static bool is_about_network(const struct finding *f)
{
	static const struct check_group *const groups[] = {
		&doctor_agent_checks,	&doctor_kernel_checks,	  &doctor_links_checks,
		&doctor_routing_checks, &doctor_leftovers_checks, &doctor_managers_checks};
	const bool is_of_old_agent =
		f->fault == FAULT_AGENT_NOT_READY || f->fault == FAULT_AGENT_PARTLY_READY;
	bool found = f->condition || is_of_old_agent || f->fault == FAULT_SOURCE_UNAVAILABLE;

	for (size_t g = 0; g < ARRAY_SIZE(groups); g++) {
		for (size_t i = 0; i < groups[g]->n; i++)
			found |= groups[g]->checks[i].fault == f->fault;
	}
	return found && f->severity != SEVERITY_RISK && !is_unrelated_condition(f);
}

static bool asks_doctor(const struct hop *h)
{
	return h->doctor.any || h->doctor.fault;
}

bool why_needs_doctor(const struct why *w)
{
	bool asks = false;

	for (const struct hop *h = w->hops; h < w->hops + w->n; h++)
		asks |= asks_doctor(h) && !h->node;
	return asks && w->result != HOP_OK;
}

/* Returns whether the chain is in the finding's proof, which lists facts as "NAME: VALUE". */
static bool is_about_chain(const struct finding *f, const char *chain)
{
	struct fact fact;

	for (const char *at = f->proof; facts_next(&at, "firewall/", &fact);)
		if (text_ends(fact.name, FACT_NAME("%s:", chain)))
			return true;
	return false;
}

static bool explains_hop(const struct finding *f, const struct hop *h)
{
	const struct hop_query *q = &h->doctor;

	if (q->any)
		return is_about_network(f);
	if (f->severity == SEVERITY_RISK || f->fault == h->cause)
		return false;
	if (q->chain && !is_about_chain(f, q->chain))
		return false;
	if (ip_is_set(&q->peer) && !ip_eq(&q->peer, &f->peer))
		return false;
	return fault_is(f->fault, q->fault) || fault_explains(f->fault, q->fault);
}

/* Returns the root cause of the finding that explains a hop, or NULL. In `found`, a cause precedes
 * its consequences. */
static const struct finding *find_cause(const struct hop *h, const struct findings *found)
{
	const struct finding *cause = found->v;

	for (const struct finding *f = found->v; f < found->v + found->n; f++) {
		cause = f->after ? cause : f;
		if (explains_hop(f, h))
			return cause;
	}
	return NULL;
}

static void add_finding(struct hop *h, const struct findings *found, struct arena *a)
{
	const struct finding *f = find_cause(h, found);

	if (!f) {
		if (h->unexplained)
			h->unexplained =
				arena_printf(a, "%s\n# doctor's checks of this node find no cause",
					     h->unexplained);
		return;
	}
	/* If the hop accepts any network finding, the finding is its root cause only if the
	 * catalogue links the two faults. */
	if (!h->doctor.any || fault_explains(f->fault, h->cause))
		h->root = f->fault;
	if (h->unexplained)
		h->remedy = arena_printf(a, "%s%s# %s [%s]\n%s", h->remedy,
					 h->remedy[0] ? "\n" : "", f->cause, f->id, f->remedy);
	else if (!h->doctor.keeps_fix) /* commands first, because the headline has the cause */
		h->remedy = arena_printf(a, "%s# %s [%s]", f->remedy, f->cause, f->id);
	h->unexplained = NULL;
}

void why_add_findings(struct why *w, const struct findings *found, struct arena *a)
{
	for (struct hop *h = w->hops; h < w->hops + w->n; h++) {
		if (asks_doctor(h) && !h->node)
			add_finding(h, found, a);
	}
}

bool why_sees_firewall_drop(const char *facts)
{
	_cleanup_(arena_fini) struct arena a = {0};
	const struct evidence *e = &walk_new(facts, &a)->e;
	const struct rule_hit *const lists[] = {e->hits, e->predicted};

	for (size_t i = 0; i < ARRAY_SIZE(lists); i++)
		FOR_EACH(r, lists[i])
			if (r->action == RULE_DROP && !text_begins(r->in.table, "loden"))
				return true;
	return false;
}

void why_add_peer_findings(struct why *w, const char *peer_facts, struct arena *a)
{
	const size_t size_bytes = strlen(peer_facts) + 1;
	struct text facts = {arena_array(a, char, size_bytes), size_bytes};
	struct hop *h = &w->hops[why_verdict(w) - w->hops];
	struct findings found;

	if (!h->node || !h->doctor.chain)
		return;
	for (struct fact f; facts_next(&peer_facts, "", &f);) {
		if (text_begins(f.name, "doctor/"))
			text_add(&facts, "%s %s\n", f.name + strlen("doctor/"), f.value);
		else if (text_begins(f.name, "network/"))
			text_add(&facts, "%s %s\n", f.name, f.value);
	}
	doctor(facts.buf, false, a, &found);
	add_finding(h, &found, a);
}

/* Returns whether the finding says that the agent gets no answers, and names no cause. */
static bool is_silence(const struct finding *f)
{
	static const enum fault silences[] = {SYMPTOMS_LOST_NODES, SYMPTOMS_NOT_READY,
					      FAULT_PODS_CUT_OFF, FAULT_PEERS_STALE,
					      FAULT_SOURCE_UNAVAILABLE};

	for (size_t i = 0; i < ARRAY_SIZE(silences); i++) {
		if (f->fault == silences[i])
			return !f->after;
	}
	return false;
}

struct finding *why_find_silence(const char *facts, const struct findings *found, struct ip *ret_to,
				 uint16_t *ret_port)
{
	_cleanup_(arena_fini) struct arena a = {0};
	const struct evidence *e = &walk_new(facts, &a)->e;
	const struct address_info *peer;
	struct finding *f = found->v;
	bool by_source;

	while (f < found->v + found->n && !is_silence(f))
		f++;
	if (f == found->v + found->n)
		return NULL;
	/* An agent that still waits for its first list of leases reports no
	 * FAULT_SOURCE_UNAVAILABLE, so trace to the datastore in that case as well. */
	by_source = f->fault == FAULT_SOURCE_UNAVAILABLE;
	if (ip_is_set(&e->datastore) && (by_source || !e->source_problem[0])) {
		*ret_to = e->datastore;
		*ret_port = (uint16_t)e->datastore_port;
		return f;
	}
	if (by_source || !e->networks || !e->peers)
		return NULL;
	/* Trace to the node that the agent reports. If the agent reports no node, all nodes are
	 * silent, so any node is suitable. */
	peer = evidence_address(e->peers, &f->peer);
	*ret_to = node_of_gateway(peer->known ? &peer->subnet : &e->peers->subnet,
				  e->networks->link[0]);
	*ret_port = 0;
	return f;
}

/* Moves other findings with the same fault, such as one from a counter of the agent, below `cause`
 * as its details. */
static void adopt_duplicate(struct findings *found, struct finding *cause)
{
	for (struct finding *f = cause + 1; f < found->v + found->n; f++) {
		const struct finding duplicate = *f;

		if (f->fault != cause->fault || f->after)
			continue;
		memmove(cause + 2, cause + 1, (size_t)(f - cause - 1) * sizeof(*f));
		cause[1] = duplicate;
		cause[1].after = cause->id;
	}
}

void why_explain_finding(const struct why *w, struct findings *found, struct finding *f,
			 struct arena *a)
{
	const struct hop *last = &w->hops[w->n - 1];
	char fix[WHY_FIX_SIZE] = "";

	if (w->result == HOP_OK)
		f->remedy =
			arena_printf(a, "%s%s# doctor's own probes get replies: %s\n", f->remedy,
				     text_ends(f->remedy, "\n") ? "" : "\n", w->head);
	/* Keep the finding unchanged if the trace only shows a refusal by another node, which is
	 * expected, or shows that the agent is at fault. */
	if (w->result != HOP_ENDS || (last->refused && !ip_is_set(&w->nat)) || last->doctor.any)
		return;
	f->cause = arena_printf(a, "%s. A packet trace shows: %s", f->cause, last->headline);
	f->proof = arena_printf(a, "%s%s\n%s\n", f->proof, w->head, last->text);
	f->needs_trace = last->open && w->advises_both;
	why_format_fix(last, &TEXT(fix));
	if (last->remedy[0])
		f->remedy = arena_strdup(a, fix);
	if (last->open)
		return;
	f->fault = why_fault(last);
	adopt_duplicate(found, f);
}
