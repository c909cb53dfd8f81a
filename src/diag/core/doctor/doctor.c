/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/core/doctor/doctor.h"

#include <string.h>

#include "diag/core/doctor/agent.h"
#include "model/health/talos.h"
#include "model/service.h"

#define LINES_SIZE 4096
#define SPARE_EFFECT \
	"The backend change is blocked. Peers that have not moved still use the old backend"

const struct check_group *const doctor_groups[] = {
	&doctor_kernel_checks,	 &doctor_load_checks,	  &doctor_links_checks,
	&doctor_routing_checks,	 &doctor_managers_checks, &doctor_leftovers_checks,
	&doctor_firewall_checks, &doctor_disks_checks,	  &doctor_cni_checks,
	&doctor_pods_checks,	 &doctor_cluster_checks,  &doctor_api_checks,
	&doctor_service_checks,	 &doctor_dns_checks,	  &doctor_agent_checks,
};

static const char *fill(const char *sentence, const struct ask *a, struct arena *arena)
{
	char buf[LINES_SIZE] = "";

	template_fill(sentence, &a->values, &TEXT(buf));
	return arena_strdup(arena, buf);
}

static const char *fill_fix(enum fault fault, struct ask *a, struct arena *arena)
{
	char buf[LINES_SIZE] = "";

	a->values.commands = a->commands.buf;
	template_fill_fix(fault_fix_row(fault)->fix, &a->values, &TEXT(buf));
	return arena_strdup(arena, buf);
}

/* ---- checks ---- */

struct visit {
	const char *facts;
	struct arena *arena;
	struct findings *ret;
	size_t findings_room, unchecked_room;
};

/* Returns whether the node runs Talos, as shown by either the kernel's release or kubelet's
 * service. Both are needed: the agent's pod sees only the kernel, and Talos in a container has the
 * kernel of its host. */
static bool is_talos(const char *facts)
{
	struct fact f;

	return (facts_find(facts, "kernel/release", &f) && talos_is_kernel(f.value)) ||
	       (facts_find(facts, "kubelet/service", &f) && strcmp(f.value, "talos") == 0);
}

/* Returns this node's public IP, or an unset address. */
static struct ip own_address(const char *facts)
{
	struct fact f;

	return facts_next(&facts, "network/", &f) ? fact_ip(&f, "node") : (struct ip){0};
}

static void add_finding(struct visit *v, struct finding f)
{
	struct findings *r = v->ret;
	const struct ip node = own_address(v->facts);
	char remedy[TALOS_FIX_SIZE] = "";

	if (talos_rewrite(f.remedy, is_talos(v->facts), &node, &TEXT(remedy))) {
		f.remedy = arena_strdup(v->arena, remedy);
		f.fix = NULL;
	}
	r->v = arena_room(v->arena, r->v, r->n, &v->findings_room, sizeof(*r->v));
	r->v[r->n++] = f;
}

static void add_unchecked(struct visit *v, enum fault fault, const char *missing)
{
	struct findings *r = v->ret;

	r->unchecked = arena_room(v->arena, r->unchecked, r->n_unchecked, &v->unchecked_room,
				  sizeof(*r->unchecked));
	r->unchecked[r->n_unchecked++] =
		(struct unchecked){fault_doctor(fault)->id, arena_strdup(v->arena, missing)};
}

static void make_check(struct visit *v, const struct check *c)
{
	char proof[LINES_SIZE] = "", missing[LINES_SIZE] = "", commands[LINES_SIZE] = "";
	struct ask ask = {.facts = v->facts,
			  .proof = TEXT(proof),
			  .missing = TEXT(missing),
			  .commands = TEXT(commands)};
	const struct fault_doctor *row = fault_doctor(c->fault);
	struct fact change;
	const bool spare = c->overlay && facts_find(v->facts, "agent/change/from", &change);

	if (c->found(&ask)) {
		const struct finding f = {
			.id = row->id,
			.fault = c->fault,
			.severity = spare ? SEVERITY_FAULT : row->severity,
			.cause = fill(row->message ?: fault_means(c->fault), &ask, v->arena),
			.proof = arena_strdup(v->arena, proof),
			.effect =
				spare ? SPARE_EFFECT : fill(fault_effect(c->fault), &ask, v->arena),
			.remedy = fill_fix(c->fault, &ask, v->arena),
			.fix = c->fix,
			.hint = c->hint,
		};

		add_finding(v, f);
	} else if (missing[0]) {
		add_unchecked(v, c->fault, missing);
	} else {
		v->ret->n_fine++;
	}
}

/* Adds a finding for each condition of the agent. All conditions together count as one check. */
static void take_conditions(struct visit *v)
{
	_cleanup_(conditions_clear) struct conditions conditions = {0};
	char proof[LINES_SIZE] = "", missing[LINES_SIZE] = "";
	struct ask ask = {.facts = v->facts, .missing = TEXT(missing)};
	struct finding f;

	if (!agent_read_conditions(&ask, &conditions))
		add_unchecked(v, FAULT_AGENT_NOT_READY, missing);
	else if (!conditions.first)
		v->ret->n_fine++;
	for (const struct condition *c = conditions.first; c; c = c->next) {
		ask.proof = TEXT(proof);
		if (agent_finding(c, &ask, v->arena, &f))
			add_finding(v, f);
	}
}

/* ---- causes and their symptoms ---- */

static bool explains(const struct finding *cause, const struct finding *f)
{
	const bool is_one_fault = fault_is(cause->fault, f->fault);
	const bool is_milder = cause->severity == SEVERITY_RISK && f->severity != SEVERITY_RISK;

	if (ip_is_set(&cause->peer) && ip_is_set(&f->peer) && !ip_eq(&cause->peer, &f->peer))
		return false;
	/* For the same fault, doctor's own finding is the cause, because it has more evidence than
	 * the agent's condition. */
	if (cause->fault == f->fault)
		return f->condition && !cause->condition;
	if (is_one_fault && is_milder)
		return false;
	return fault_explains(cause->fault, f->fault);
}

/* Returns the root cause of `f`, which may be `f` itself. The catalogue has no cycles. */
static struct finding *cause_of(const struct findings *all, struct finding *f)
{
	for (struct finding *cause = all->v; cause < all->v + all->n; cause++) {
		if (explains(cause, f))
			return cause_of(all, cause);
	}
	return f;
}

static int rank_of(const struct finding *f)
{
	return f->hint ? -1 : (int)f->severity;
}

/* Links each finding to its root cause, and raises the cause's severity to that of the finding.
 * Then sorts the causes by severity, and puts the symptoms after their cause. */
static void sort_by_cause(struct findings *all, struct arena *a)
{
	struct finding **causes = arena_array(a, struct finding *, all->n);
	struct finding *sorted = arena_array(a, struct finding, all->n);
	size_t n = 0;

	for (size_t i = 0; i < all->n; i++)
		causes[i] = cause_of(all, &all->v[i]);
	for (size_t i = 0; i < all->n; i++) {
		if (causes[i] == &all->v[i])
			continue;
		all->v[i].after = causes[i]->id;
		causes[i]->severity = MAX(causes[i]->severity, all->v[i].severity);
		causes[i]->hint &= all->v[i].hint;
	}
	for (int rank = SEVERITY__COUNT - 1; rank >= -1; rank--) {
		for (const struct finding *cause = all->v; cause < all->v + all->n; cause++) {
			if (cause->after || rank_of(cause) != rank)
				continue;
			sorted[n++] = *cause;
			for (size_t i = 0; i < all->n; i++) {
				if (all->v[i].after && causes[i] == cause)
					sorted[n++] = all->v[i];
			}
		}
	}
	assert(n == all->n);
	all->v = sorted;
}

void doctor(const char *facts, bool pre, struct arena *a, struct findings *ret)
{
	struct visit v = {.facts = facts, .arena = a, .ret = ret};

	*ret = (struct findings){0};
	for (size_t i = 0; i < ARRAY_SIZE(doctor_groups); i++) {
		for (size_t j = 0; j < doctor_groups[i]->n; j++) {
			if (!pre || doctor_groups[i]->checks[j].pre)
				make_check(&v, &doctor_groups[i]->checks[j]);
		}
	}
	if (!pre)
		take_conditions(&v);
	sort_by_cause(ret, a);
}

struct finding *doctor_find_symptom(const char *facts, const struct findings *found,
				    enum fault fault, struct ip *ret_to, uint16_t *ret_port)
{
	const bool is_dns = fault != FAULT_SERVICE_ADDRESS_DEAD;
	struct fact service;

	for (size_t i = 0; i < found->n; i++) {
		struct finding *f = &found->v[i];

		if (f->after || f->fault != fault ||
		    !facts_find(facts, is_dns ? "service/dns" : "service/kubernetes", &service))
			continue;
		*ret_port = is_dns ? SERVICE_DNS_PORT : (uint16_t)fact_number(&service, "port");
		service.value[strcspn(service.value, " ")] = '\0';
		return ip_parse(service.value, ret_to) ? f : NULL;
	}
	return NULL;
}
