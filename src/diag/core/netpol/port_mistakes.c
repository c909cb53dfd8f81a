/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/core/netpol/port_mistakes.h"

#include <string.h>

#define PODS NETPOL_BIT(NETPOL_POD)

/* Returns a denied packet from or to one of the rule's peers, or NULL. */
static const struct policy_evidence *drop_of_peers(const struct inspection *p)
{
	const struct policy_evidence *e = NULL;

	while ((e = inspection_next_drop(p, p->d, e)) && !inspection_has_peer_of(p, e))
		;
	return e;
}

static void check_name(struct inspection *p, const struct netpol_port *port)
{
	const struct netpol_item *pod;
	bool any = false;

	for (size_t at = 0; (pod = store_next(p->m->review->store, PODS, &at));) {
		if (!inspection_has_target(p, pod))
			continue;
		if (netpol_resolve(pod->profile->ports, port->name))
			return;
		any = true;
	}
	if (any)
		inspection_note(
			p,
			p->rule->n_ports > 1
				? WEIGHT_HINT
				: inspection_shown_by(p, drop_of_peers(p), WEIGHT_RISK),
			FAULT_POLICY_PORT_UNNAMED,
			arena_printf(
				p->a,
				"%s names the %s port %.*s, which no container of its targets has",
				p->name, netpol_protocol_name(port->protocol),
				(int)(strrchr(port->name, '/') - port->name), port->name),
			NULL, NULL);
}

/* Returns the pod's port to which the Service leads, or 0 if the pod is not behind the Service. */
static uint16_t target_port(const struct netpol_service *s, const struct netpol_item *pod)
{
	struct netpol_port target;

	if (!s->selector[0] || strcmp(pod->profile->namespace, s->namespace) != 0 ||
	    !netpol_selects(s->selector, pod->profile->labels) ||
	    !judge_port(&s->target, pod->profile, &target))
		return 0;
	return target.first;
}

/* Returns whether the port is a named container port of the pod, or the target of a Service. */
static bool serves(const struct mistakes *m, const struct netpol_item *pod,
		   const struct netpol_port *port)
{
	char ending[sizeof("/255 65535\n")];

	text_add(&TEXT(ending), "/%u %u\n", port->protocol, port->first);
	for (const struct netpol_service *s = m->services; s < m->services + m->n_services; s++) {
		if (s->target.protocol == port->protocol && target_port(s, pod) == port->first)
			return true;
	}
	return strstr(pod->profile->ports, ending);
}

/* Returns whether any NetworkPolicy of `subject` has a rule for this port of `target`. */
static bool has_rule_for(const struct inspection *p, const struct netpol_item *subject,
			 const struct netpol_item *target, uint8_t protocol, uint16_t number)
{
	const struct judge_pod *pod = review_pod(p->m->review, subject);

	for (size_t i = 0; i < pod->n_policies && pod->policies[i]->kind == NETPOL_POLICY; i++) {
		const struct netpol_side *side = &pod->policies[i]->policy->of[p->d];
		struct inspection other = {p->m, pod->policies[i], .d = p->d};

		for (size_t k = 0; k < side->n; k++) {
			other.rule = &side->rules[k];
			if (inspection_has_port(other.rule, protocol, number, target->profile) &&
			    inspection_has_target(&other, target))
				return true;
		}
	}
	return false;
}

/* Returns a denied packet to the Service's targetPort that matches one of the rule's peers, or
 * NULL. */
static const struct policy_evidence *drop_behind(const struct inspection *p,
						 const struct netpol_service *s)
{
	for (const struct policy_evidence *e = NULL; (e = inspection_next_drop(p, p->d, e));) {
		const struct netpol_item *pod = e->verdict.pod[NETPOL_IN];
		const bool is_to_target = pod && e->flow.protocol == s->target.protocol &&
					  e->flow.port && target_port(s, pod) == e->flow.port;

		if (is_to_target && inspection_has_peer_of(p, e))
			return e;
	}
	return NULL;
}

/* Returns whether the rule has destination pods that are not behind the Service. */
static bool has_other_targets(const struct inspection *p, const struct netpol_service *s)
{
	const struct netpol_item *pod;

	for (size_t at = 0; (pod = store_next(p->m->review->store, PODS, &at));) {
		if (!target_port(s, pod) && inspection_has_target(p, pod))
			return true;
	}
	return false;
}

/* Returns whether a destination pod of the rule is known to serve the port, or the rule has
 * destinations that are not pods. */
static bool is_port_used(const struct inspection *p, const struct netpol_port *port)
{
	const struct netpol_item *pod;

	for (size_t at = 0; (pod = store_next(p->m->review->store, PODS, &at));) {
		if (inspection_has_target(p, pod) && serves(p->m, pod, port))
			return true;
	}
	return p->d == NETPOL_OUT && !inspection_is_only_for_pods(p->rule);
}

/* Returns a pod behind the Service that is a target of the rule, but whose targetPort no rule
 * allows. Returns NULL if there is none. */
static const struct netpol_item *find_closed(const struct inspection *p,
					     const struct netpol_service *s)
{
	const struct netpol_item *pod;

	for (size_t at = 0; (pod = store_next(p->m->review->store, PODS, &at));) {
		const uint16_t number = target_port(s, pod);

		if (number && inspection_has_target(p, pod) &&
		    !has_rule_for(p, p->d == NETPOL_IN ? pod : p->first_pod, pod,
				  s->target.protocol, number))
			return pod;
	}
	return NULL;
}

/* Checks whether the rule names the Service's port in place of its targetPort. The rule may still
 * be right for other pods, and another rule may allow the targetPort for fewer peers. */
static void check_service(struct inspection *p, const struct netpol_port *port,
			  const struct netpol_service *s)
{
	const struct netpol_item *closed = find_closed(p, s);
	const struct policy_evidence *drop = drop_behind(p, s);
	const bool is_used = (closed || drop) && is_port_used(p, port);
	bool is_certain;
	uint16_t number;

	if (!drop && (!closed || is_used))
		return;
	number = drop ? drop->flow.port : target_port(s, closed);
	is_certain = closed && !is_used && !has_other_targets(p, s);
	inspection_note(
		p,
		inspection_shown_by(p, closed ? drop : NULL,
				    is_certain ? WEIGHT_RISK : WEIGHT_LIKELY),
		FAULT_POLICY_SERVICE_PORT,
		arena_printf(
			p->a,
			"%s has port %u of Service %s/%s, but that leads to port %u of its pods",
			p->name, s->port, s->namespace, s->name, number),
		NULL,
		arena_printf(p->a, "%s port %u",
			     is_certain ? "Use" : "If the Service is meant, add", number));
}

void port_mistakes_find(struct inspection *p)
{
	for (const struct netpol_port *port = p->rule->ports;
	     port && port < p->rule->ports + p->rule->n_ports; port++) {
		if (port->name)
			check_name(p, port);
		/* Skip egress rules for all peers, which are mostly meant for external hosts. */
		for (size_t i = 0;
		     !port->name && (p->d == NETPOL_IN || p->rule->n_peers) && i < p->m->n_services;
		     i++) {
			const struct netpol_service *s = &p->m->services[i];
			const bool is_named = s->port == port->first && s->port == port->last &&
					      s->target.protocol == port->protocol;
			const bool is_remapped = s->target.name || s->target.first != s->port;

			if (s->selector[0] && is_named && is_remapped)
				check_service(p, port, s);
		}
	}
}
