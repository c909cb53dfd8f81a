/* SPDX-License-Identifier: Apache-2.0 */
/* What why takes from doctor's findings, and what it gives to them. */
#include <string.h>

#include "backend/node_of.h"
#include "core/doctor/check.h"
#include "core/why/why.h"
#include "model/fw_fate.h"
#include "model/thing.h"

/* Doctor's findings about the way, not those about kubelet or disks. */
static bool is_about_network(const struct finding *f)
{
	static const struct check_group *const groups[] = {
		&doctor_agent_checks,	&doctor_kernel_checks,	  &doctor_links_checks,
		&doctor_routing_checks, &doctor_leftovers_checks, &doctor_managers_checks};
	bool found = strcmp(f->id, "source-silent") == 0;

	for (size_t g = 0; g < ARRAY_SIZE(groups); g++) {
		for (size_t i = 0; i < groups[g]->n; i++)
			found |= strcmp(groups[g]->checks[i].id, f->id) == 0;
	}
	return found && f->severity != SEVERITY_RISK;
}

bool why_needs_doctor(const struct why *w)
{
	return w->result != HOP_OK && w->n && w->hops[w->n - 1].doctor;
}

void why_add_findings(struct why *w, const struct findings *found, struct arena *a)
{
	struct hop *h = &w->hops[w->n - 1];

	for (const struct finding *f = found->v; f < found->v + found->n; f++) {
		if (h->doctor[0] ? !strstr(f->proof, h->doctor) || f->severity == SEVERITY_RISK
				 : !is_about_network(f))
			continue;
		h->remedy = arena_printf(a, "# %s [%s]\n%s", f->cause, f->id, f->remedy);
		return;
	}
}

static bool names(const char *text, const char *address)
{
	const size_t n = strlen(address);

	for (const char *at = text; (at = strstr(at, address)); at++) {
		if (text_hex_digit(at[n]) < 0 && (at == text || text_hex_digit(at[-1]) < 0))
			return true;
	}
	return false;
}

/* The words of connect()'s errors. */
static bool is_unanswered(const char *problem)
{
	return strstr(problem, "timed out") || strstr(problem, "connection refused") ||
	       strstr(problem, "unreachable") || strstr(problem, "no route");
}

/* The agent's problem names the server that it waits for as ADDRESS:PORT. */
static bool find_server(const char *problem, struct ip *ret_to, uint16_t *ret_port)
{
	struct thing_word w;

	for (const char *at = problem; *at; at += strcspn(at, " "), at += *at == ' ') {
		size_t n = strcspn(at, " ");

		n -= n && at[n - 1] == ':';
		if (thing_read(FACT_NAME("%.*s", (int)n, at), &w, NULL) < 0 || !ip_is_set(&w.ip) ||
		    !text_number(w.port))
			continue;
		*ret_to = w.ip;
		*ret_port = (uint16_t)text_number(w.port);
		return true;
	}
	return false;
}

struct finding *why_find_silence(const char *facts, const struct findings *found, struct ip *ret_to,
				 uint16_t *ret_port)
{
	struct finding *f = found->v;
	struct cidr subnet = {0};
	struct fact lease, net;

	while (f < found->v + found->n && strcmp(f->id, "agent-partly-ready") != 0 &&
	       strcmp(f->id, "agent-not-ready") != 0)
		f++;
	if (f == found->v + found->n || f->after)
		return NULL;
	if (is_unanswered(f->cause) && find_server(f->cause, ret_to, ret_port))
		return f;
	if (!facts_next(&(const char *){facts}, "network/", &net))
		return NULL;
	/* The node that the agent names. Else all are silent, and any will do. */
	while (facts_next(&facts, "lease/", &lease)) {
		const bool named = names(f->cause, lease.name + strlen("lease/"));

		if (named || !cidr_is_set(&subnet))
			cidr_parse(lease.value, &subnet);
		if (named)
			break;
	}
	if (!cidr_is_set(&subnet))
		return NULL;
	*ret_to = node_of_gateway(&subnet, fact_has(&net, "link"));
	*ret_port = strstr(f->cause, "TCP") ? FW_FATE_PLAIN_PORT : 0;
	return f;
}

void why_explain_finding(const struct why *w, struct finding *f, struct arena *a)
{
	const struct hop *last = &w->hops[w->n - 1];

	/* Another node is meant to refuse. Where the agent is in trouble, it knows more. */
	if (w->result != HOP_ENDS || (strcmp(last->what, "port") == 0 && !ip_is_set(&w->nat)) ||
	    (last->doctor && !last->doctor[0]))
		return;
	f->cause = arena_printf(a, "%s. A packet shows: %s", f->cause, last->text);
	f->proof = arena_printf(a, "%s%s\n", f->proof, w->head);
	if (last->remedy[0])
		f->remedy = arena_printf(a, "%s\n", last->remedy);
}
