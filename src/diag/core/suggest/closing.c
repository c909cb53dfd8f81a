/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/core/suggest/closing.h"

#include <stdlib.h>
#include <string.h>

#include "diag/core/suggest/notes.h"

/* ---- ports ---- */

struct search {
	const struct closing *closing;
	const struct closing_policies *before, *after;
	struct suggestion_closed closed;
	size_t first; /* the index in `closed` of the current workload's first entry */
};

/* One port of a workload's newest pod. */
struct target {
	const struct workload *workload;
	struct netpol_profile pod;
	struct netpol_flow flow; /* only the protocol and the port are set */
};

void closing_add_policy(struct closing_policies *all, const struct netpol_policy *p,
			struct arena *a)
{
	all->v = arena_room(a, all->v, all->n, &all->room, sizeof(const struct netpol_policy *));
	all->v[all->n++] = p;
}

static bool is_port_of(const struct netpol_port *p, const struct target *t)
{
	struct netpol_port numbers;

	return judge_port(p, &t->pod, &numbers) && numbers.protocol == t->flow.protocol &&
	       numbers.first <= t->flow.port && t->flow.port <= numbers.last;
}

static bool has_port(const struct netpol_rule *r, const struct target *t)
{
	for (size_t i = 0; i < r->n_ports; i++) {
		if (is_port_of(&r->ports[i], t))
			return true;
	}
	return !r->n_ports;
}

static bool is_closed(const struct closing_policies *all, const struct target *t)
{
	bool is_isolated = false;

	for (size_t i = 0; i < all->n; i++) {
		const struct netpol_side *ingress = &all->v[i]->of[NETPOL_IN];

		if (!ingress->isolates || !netpol_selects(all->v[i]->pods, t->pod.labels))
			continue;
		is_isolated = true;
		for (size_t k = 0; k < ingress->n; k++) {
			if (has_port(&ingress->rules[k], t))
				return false;
		}
	}
	return is_isolated;
}

static bool selects(const struct netpol_service *s, const struct netpol_profile *pod)
{
	return s->selector[0] && strcmp(s->namespace, pod->namespace) == 0 &&
	       netpol_selects(s->selector, pod->labels);
}

/* Returns the first Service that leads to the port, or NULL. */
static const struct netpol_service *first_service(const struct closing *c, const struct target *t)
{
	for (size_t i = 0; i < c->n_services; i++) {
		if (selects(&c->services[i], &t->pod) && is_port_of(&c->services[i].target, t))
			return &c->services[i];
	}
	return NULL;
}

static void check_port(struct search *s, const struct target *t)
{
	struct arena *a = s->closing->templates->a;
	struct suggestion_closed *all = &s->closed;
	const struct netpol_service *service;
	char port[sizeof("65535/sctp")] = "";

	if (!is_closed(s->after, t) || is_closed(s->before, t))
		return;
	netpol_format_port(&t->flow, &TEXT(port));
	for (size_t i = s->first; i < all->n; i++) {
		if (strcmp(all->v[i].port, port) == 0)
			return;
	}
	service = first_service(s->closing, t);
	all->v = arena_room(a, all->v, all->n, &all->room, sizeof(*all->v));
	all->v[all->n++] = (struct suggestion_closed_port){
		.kind = t->workload->kind,
		.workload = t->workload->name,
		.port = arena_strdup(a, port),
		.service = service ? service->name : NULL,
	};
}

static void check_workload(struct search *s, const struct templates_entry *e)
{
	const struct closing *c = s->closing;
	struct target t = {&e->workload, {c->namespace, e->pod_labels, e->ports.named}};
	struct netpol_port port;

	s->first = s->closed.n;
	for (size_t i = 0; i < c->n_services; i++) {
		if (!selects(&c->services[i], &t.pod) ||
		    !judge_port(&c->services[i].target, &t.pod, &port))
			continue;
		t.flow = (struct netpol_flow){.protocol = port.protocol, .port = port.first};
		check_port(s, &t);
	}
	for (const char *line = e->ports.declared; *line; line = strchr(line, '\n') + 1) {
		t.flow = (struct netpol_flow){.port = (uint16_t)text_number(line)};
		t.flow.protocol = (uint8_t)text_number(strchr(line, '/') + 1);
		check_port(s, &t);
	}
}

static const char *warning_of(const struct suggestion_closed *all, const char *namespace,
			      struct arena *a)
{
	struct suggestion_notes items = {0};

	for (const struct suggestion_closed_port *p = all->v; p < all->v + all->n; p++) {
		const char *service =
			p->service ? arena_printf(a, " (Service %s)", p->service) : "";

		notes_add(&items, arena_printf(a, "%s %s%s", p->workload, p->port, service), a);
	}
	return arena_printf(a, "No NetworkPolicy would admit any client to these ports in %s: %s.",
			    namespace, notes_join(&items, a));
}

struct suggestion_closed closing_ports(const struct closing *c,
				       const struct closing_policies *before,
				       const struct closing_policies *after)
{
	struct search s = {c, before, after};

	for (const struct templates_entry **e = templates_of(c->templates, c->namespace); *e; e++) {
		if ((*e)->running_labels)
			check_workload(&s, *e);
	}
	if (s.closed.n)
		s.closed.warning = warning_of(&s.closed, c->namespace, c->templates->a);
	return s.closed;
}

/* ---- starts ---- */

/* Returns the name of a workload kind for `kubectl rollout restart`, or NULL if kubectl cannot
 * restart this kind. */
static const char *restartable_as(const char *kind)
{
	static const char *const resources[] = {"deployment", "statefulset", "daemonset"};

	for (size_t i = 0; i < ARRAY_SIZE(resources); i++) {
		if (strcasecmp(kind, resources[i]) == 0)
			return resources[i];
	}
	return NULL;
}

static const char *restart_command(const struct closing *c, const struct suggestion_notes *names)
{
	struct arena *a = c->templates->a;
	const char *command = arena_printf(a, "kubectl -n %s rollout restart", c->namespace);

	for (size_t i = 0; i < names->n; i++)
		command = arena_printf(a, "%s %s", command, names->v[i]);
	return names->n_more ? arena_printf(a, "%s # and %zu more", command, names->n_more)
			     : command;
}

const char *closing_starts(const struct closing *c, uint32_t from_s)
{
	struct suggestion_notes restartable = {0}, others = {0};
	struct arena *a = c->templates->a;
	const char *line = arena_printf(
		a,
		"Some workloads in %s started no pod during the recording, so what a new pod "
		"connects to may be denied.",
		c->namespace);

	for (const struct templates_entry **e = templates_of(c->templates, c->namespace); *e; e++) {
		const struct workload *w = &(*e)->workload;
		const char *resource = restartable_as(w->kind);
		const bool runs_again = (*e)->running_labels || strcmp(w->kind, "CronJob") == 0;

		if (!runs_again || (*e)->created_s >= from_s)
			continue;
		if (resource)
			notes_add(&restartable, arena_printf(a, "%s/%s", resource, w->name), a);
		else
			notes_add(&others, arena_printf(a, "%s %s", w->kind, w->name), a);
	}
	if (others.n)
		line = arena_printf(a, "%s Record a new pod of: %s.", line, notes_join(&others, a));
	if (restartable.n)
		line = arena_printf(a,
				    "%s Record a restart, or with the update strategy OnDelete "
				    "delete a pod: %s",
				    line, restart_command(c, &restartable));
	return restartable.n || others.n ? line : NULL;
}
