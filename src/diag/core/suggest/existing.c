/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/core/suggest/existing.h"

#include <string.h>

static bool has_all_terms(const char *selector, const char *terms)
{
	for (size_t n; *terms; terms += n + 1) {
		n = strcspn(terms, "\n");
		if (!text_has_line(selector, terms, n))
			return false;
	}
	return true;
}

static bool is_same_selector(const char *a, const char *b)
{
	return a && b ? has_all_terms(a, b) && has_all_terms(b, a) : a == b;
}

/* Returns whether every network in the `except` list of `a` is in the `except` list of `b`. */
static bool has_all_exceptions(const struct netpol_peer *a, const struct netpol_peer *b)
{
	size_t n_found = 0;

	for (size_t i = 0; i < a->n_except; i++) {
		for (size_t k = 0; k < b->n_except; k++) {
			if (cidr_eq(&a->except[i], &b->except[k])) {
				n_found++;
				break;
			}
		}
	}
	return n_found == a->n_except;
}

static bool is_same_peer(const struct netpol_peer *a, const struct netpol_peer *b)
{
	/* The decoder turns ::/0 into an unset block, and gives a peer with only a
	 * namespaceSelector an empty podSelector. */
	if (a->is_block && b->is_block) {
		const bool are_all_v6 = !a->block.len && !b->block.len && !ip_is_v4(&a->block.ip) &&
					!ip_is_v4(&b->block.ip);

		return (are_all_v6 || cidr_eq(&a->block, &b->block)) && has_all_exceptions(a, b) &&
		       has_all_exceptions(b, a);
	}
	if (a->is_block || b->is_block || !is_same_selector(a->namespaces, b->namespaces))
		return false;
	return is_same_selector(a->pods ?: "", b->pods ?: "");
}

static bool has_pair(const struct suggestion_rule *r, const struct netpol_peer *peer,
		     const struct netpol_port *port)
{
	bool has_peer = false, has_port = false;

	for (size_t i = 0; i < r->n_peers; i++)
		has_peer |= is_same_peer(&r->peers[i], peer);
	for (const struct netpol_port *p = r->ports; p < r->ports + r->n_ports; p++)
		has_port |= p->protocol == port->protocol && p->first == port->first &&
			    p->last == port->last;
	return has_peer && has_port;
}

static bool allows(const struct suggestion_policy *p, enum netpol_direction at,
		   const struct netpol_peer *peer, const struct netpol_port *port)
{
	for (size_t i = 0; i < p->n_rules[at]; i++) {
		if (has_pair(&p->rules[at][i], peer, port))
			return true;
	}
	return false;
}

static bool allows_all(const struct suggestion_policy *p, enum netpol_direction at)
{
	return p->n_rules[at] && !p->rules[at]->n_peers && !p->rules[at]->n_ports;
}

/* Returns whether the new policy still allows everything that an old rule allowed. The rules of the
 * default-deny policy count as well, because that policy selects all pods. */
static bool keeps_rule(const struct suggestion *s, const struct suggestion_policy *new,
		       enum netpol_direction at, const struct netpol_rule *old)
{
	const struct suggestion_policy *default_deny = &s->policies[s->n_policies - 1];

	if (allows_all(new, at))
		return true;
	for (size_t i = 0; i < old->n_peers * old->n_ports; i++) {
		const struct netpol_peer *peer = &old->peers[i / old->n_ports];
		const struct netpol_port *port = &old->ports[i % old->n_ports];

		if (!allows(new, at, peer, port) && !allows(default_deny, at, peer, port))
			return false;
	}
	return old->n_peers && old->n_ports;
}

static void list_losses(struct draft *d, const struct netpol_policy *old,
			const struct suggestion_policy *new)
{
	if (!is_same_selector(old->pods, new->pods))
		draft_list(d, DRAFT_LOST_RULES, "%s podSelector", new->name);
	for (enum netpol_direction at = 0; at < NETPOL_DIRECTION__COUNT; at++) {
		for (size_t i = 0; i < old->of[at].n; i++) {
			if (!keeps_rule(d->result, new, at, &old->of[at].rules[i]))
				draft_list(d, DRAFT_LOST_RULES, "%s %s rule %zu", new->name,
					   netpol_direction_names[at], i + 1);
		}
	}
}

static const struct suggestion_policy *named(const struct suggestion *s, const char *name)
{
	for (size_t i = 0; i < s->n_policies; i++) {
		if (strcmp(s->policies[i].name, name) == 0)
			return &s->policies[i];
	}
	return NULL;
}

static const struct netpol_policy *ingress_of(const struct suggestion_policy *p, struct arena *a)
{
	const size_t n = p->n_rules[NETPOL_IN];
	struct netpol_rule *rules = arena_array(a, struct netpol_rule, n);
	struct netpol_policy *policy = arena_new(a, struct netpol_policy);

	for (size_t i = 0; i < n; i++) {
		rules[i].ports = p->rules[NETPOL_IN][i].ports;
		rules[i].n_ports = p->rules[NETPOL_IN][i].n_ports;
	}
	policy->pods = p->pods;
	policy->of[NETPOL_IN] = (struct netpol_side){.isolates = true, .rules = rules, .n = n};
	return policy;
}

struct closing_policies existing_compare(struct draft *d)
{
	struct closing_policies after = {0};

	for (size_t i = 0; i < d->result->n_policies; i++)
		closing_add_policy(&after, ingress_of(&d->result->policies[i], d->a), d->a);
	for (size_t i = 0; i < d->policies.n; i++) {
		const struct netpol_item *old = d->policies.v[i];
		const struct suggestion_policy *new = named(d->result, old->name);

		if (strcmp(old->profile->namespace, d->result->namespace) != 0)
			continue;
		if (new) {
			list_losses(d, old->policy, new);
		} else {
			draft_list(d, DRAFT_OTHER_POLICIES, "%s", old->name);
			closing_add_policy(&after, old->policy, d->a);
		}
	}
	return after;
}
