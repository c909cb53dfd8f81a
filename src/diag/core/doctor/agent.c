/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/core/doctor/agent.h"

#include <string.h>

#include "model/health/condition_facts.h"

/* The facts by which agents of version 0.3.0 and earlier report their conditions. These agents do
 * not send the conditions themselves. */
static const struct {
	enum fault fault;
	const char *name; /* the fact's name; a final "/" means a list of facts */
} condition_facts[] = {
	{FAULT_AGENT_NOT_READY, "agent/problem"},
	{FAULT_CONFIGURATION_REFUSED, "agent/bad-configuration"},
	{FAULT_AGENT_PARTLY_READY, "agent/flaw"},
	{FAULT_FLANNELD_RUNS_TOO, "agent/flanneld"},
	{FAULT_FLANNEL_RULES_BACK, "agent/flanneld/rules-back"},
	{FAULT_BACKEND_WAITS, "agent/backend/next"},
	{FAULT_CHANGE_STUCK, "agent/change/stuck"},
	{FAULT_SAVED_STATE_UNUSED, "agent/saved-state/unused"},
	{FAULT_LEASE_EXPIRED, "agent/lease"},
	{FAULT_LEASES_VANISHED, "agent/leases/shrank"},
	{FAULT_BRIDGE_NETFILTER_OFF, "agent/bridge/shortcuts"},
	{FAULT_LEASES_MALFORMED, "agent/leases/malformed"},
	{FAULT_CHANGE_REFUSED, "agent/refused"},
	{FAULT_VXLAN_PORT_OPEN, "agent/guard/source"},
	{FAULT_SENDERS_UNKNOWN, "agent/guard/unknown"},
	{FAULT_UNKNOWN_TUNNEL_SOURCE, "agent/guard/dropped"},
	{FAULT_VXLAN_OF_PODS_DROPPED, "agent/guard/pods"},
	{FAULT_UNENCRYPTED_DROPPED, "agent/seal/in"},
	{FAULT_CLEAR_PACKETS_PASS, "agent/seal"},
	{FAULT_AGENT_NOTES, "agent/note/"},
};

static bool holds(const struct fact *f)
{
	return strcmp(f->value, "none") != 0 && strcmp(f->value, "valid") != 0;
}

/* Adds the condition that a fact of an old agent stands for. */
static void add_old_condition(enum fault fault, const struct fact *f, struct conditions *ret)
{
	const char *advice = fault_fix_row(fault)->advice;
	struct condition *c;

	if (!holds(f))
		return;
	if (!fault_status(fault)->id) {
		conditions_add(ret, fault, "%s", f->value)->severity =
			fault_doctor(fault)->severity;
		return;
	}
	c = conditions_add(ret, fault, "%s", fault_means(fault));
	if (advice)
		condition_advise(c, "%s", advice);
}

bool agent_read_conditions(struct ask *a, struct conditions *ret)
{
	struct fact f;

	if (condition_facts_read(a->facts, ret))
		return true;
	/* Every agent that answers sends "agent/problem". Some other facts are sent only while
	 * their condition applies. */
	if (!ask_fact(a, "agent/problem", &f))
		return false;
	for (size_t i = 0; i < ARRAY_SIZE(condition_facts); i++) {
		const char *name = condition_facts[i].name, *at = a->facts;

		if (!text_ends(name, "/") && facts_find(a->facts, name, &f))
			add_old_condition(condition_facts[i].fault, &f, ret);
		while (text_ends(name, "/") && facts_next(&at, name, &f))
			add_old_condition(condition_facts[i].fault, &f, ret);
	}
	return true;
}

/* Returns the general fault under which doctor reports a condition that has no doctor id of its
 * own. */
static enum fault general_finding(const struct condition *c)
{
	if (c->severity == SEVERITY_BROKEN)
		return FAULT_AGENT_NOT_READY;
	if (!condition_is_fault(c))
		return FAULT_AGENT_NOTES;
	if (fault_status(c->fault)->primary || fault_is(c->fault, FAULT_HANDSHAKE_MISSING) ||
	    c->fault == FAULT_AGENT_PARTLY_READY)
		return FAULT_AGENT_PARTLY_READY;
	return FAULT_AGENT_FAULT;
}

static void prove_condition(const struct condition *c, struct ask *a)
{
	struct fact f;

	for (size_t i = 0; i < ARRAY_SIZE(condition_facts); i++) {
		const char *name = condition_facts[i].name;

		if (condition_facts[i].fault == c->fault && !text_ends(name, "/") &&
		    facts_find(a->facts, name, &f) && holds(&f)) {
			ask_prove(a, &f);
			return;
		}
	}
	text_add(&a->proof, "the agent reports the condition %s\n",
		 fault_status(c->fault)->id ?: "of another version");
}

static bool may_be_intended(enum fault f)
{
	return f == FAULT_DNS_INSIDE_ONLY || f == FAULT_OUTSIDE_NEVER_REACHED ||
	       f == FAULT_PEER_DOWN;
}

bool agent_finding(const struct condition *c, struct ask *a, struct arena *arena,
		   struct finding *ret)
{
	const struct fault_status *status = fault_status(c->fault);
	const enum fault shown_as = status->in_doctor ? c->fault : general_finding(c);
	const char *own_fix = fault_fix_row(shown_as)->fix;
	struct fact f;

	/* Prefer doctor's firewall checks, which follow packets through all rules. The agent does
	 * not evaluate what the zones of a firewall accept. */
	if (condition_is_about_firewall(c) && facts_find(a->facts, "firewall/pods-out/", &f))
		return false;
	prove_condition(c, a);
	*ret = (struct finding){
		.id = status->in_doctor ? status->id : fault_doctor(shown_as)->id,
		.fault = c->fault ?: shown_as,
		.severity = c->severity,
		.cause = arena_strdup(arena, c->text),
		.proof = arena_strdup(arena, a->proof.buf),
		.effect = fault_effect(c->fault) ?: fault_effect(shown_as),
		.remedy = arena_strdup(arena, c->remedy),
		.fix = c->fault == FAULT_BRIDGE_NETFILTER_OFF ? "bridge-netfilter" : NULL,
		.hint = may_be_intended(c->fault),
		.condition = status->id,
		.peer = c->peer,
	};
	/* --fix runs only commands from this program's catalogue, never commands that came from the
	 * agent's socket. */
	if (own_fix && (ret->fix || !c->remedy[0]))
		ret->remedy = arena_printf(arena, "%s\n", own_fix);
	return true;
}

static bool agent_is_away(struct ask *a)
{
	struct fact f;

	if (facts_find(a->facts, "agent/run-dir", &f))
		ask_fill(a, "agent", "other");
	else
		ask_fill(a, "agent",
			 facts_find(a->facts, "process/flanneld", &f) ? "flannel" : "usual");
	if (!ask_fact(a, "agent/silent", &f) || !holds(&f))
		return false;
	ask_prove(a, &f);
	ask_fill_once(a, "text", f.value);
	return true;
}

/* Returns whether the agent is down while policies are enforced. The CNI plugin then waits for the
 * agent, so new pods do not start. */
static bool pods_wait_for_agent(struct ask *a)
{
	struct fact f;

	if (!facts_find(a->facts, "/run/flannel/subnet.env/LODEN_POLICY", &f) || !agent_is_away(a))
		return false;
	ask_prove(a, &f);
	return true;
}

static const struct check checks[] = {
	{FAULT_AGENT_DOWN, agent_is_away},
	{FAULT_PODS_WAIT_FOR_AGENT, pods_wait_for_agent},
};

const struct check_group doctor_agent_checks = {checks, ARRAY_SIZE(checks)};
