/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/core/netpol/policy_evidence.h"

#include <string.h>

#include "core/netpol/say.h"

#define END_SIZE      400
#define SELECTOR_SIZE 120 /* bytes for a selector's text; a longer text is truncated */

static bool is_in(const struct netpol_item *pod, const char *namespace)
{
	return pod && strcmp(pod->profile->namespace, namespace) == 0;
}

static bool concerns(const struct review_verdict *v, const char *namespace)
{
	return !namespace || is_in(v->pod[NETPOL_IN], namespace) ||
	       is_in(v->pod[NETPOL_OUT], namespace) || is_in(v->port_of, namespace);
}

size_t policy_evidence_judge(struct review *r, const struct review_flow *packets, size_t n,
			     const char *namespace, const struct policy_evidence **ret)
{
	struct policy_evidence *all = arena_array(r->a, struct policy_evidence, n + 1);
	size_t n_kept = 0;

	for (size_t i = 0; i < n; i++) {
		const struct review_verdict v = review_judge(r, &packets[i]);

		if ((v.denied || v.audited) && concerns(&v, namespace))
			all[n_kept++] = (struct policy_evidence){packets[i].flow, v};
	}
	*ret = all;
	return n_kept;
}

const char *policy_evidence_proof(const struct policy_evidence *e, struct arena *a)
{
	char from[END_SIZE] = "", to[END_SIZE] = "", port[END_SIZE] = "";

	say_end(e->verdict.pod[NETPOL_OUT], &e->flow.from, &TEXT(from));
	say_end(e->verdict.pod[NETPOL_IN], &e->flow.to, &TEXT(to));
	netpol_format_port(&e->flow, &TEXT(port));
	return arena_printf(a, "a denied packet from %s to %s %s, in the last ten minutes\n", from,
			    to, port);
}

/* Writes a selector term in the syntax of `kubectl get -l`. */
static void add_term(const struct netpol_term *term, struct text *t)
{
	const int n_key = (int)strcspn(term->key, " \n");
	const int n_values = term->values ? (int)strcspn(term->values, "\n") : 0;

	if (!term->values)
		text_add(t, "%s%.*s", term->excludes ? "!" : "", n_key, term->key);
	else if (memchr(term->values, ',', (size_t)n_values))
		text_add(t, "%.*s %s (%.*s)", n_key, term->key, term->excludes ? "notin" : "in",
			 n_values, term->values);
	else
		text_add(t, "%.*s%s%.*s", n_key, term->key, term->excludes ? "!=" : "=", n_values,
			 term->values);
}

static const char *format_selector(const char *selector, struct arena *a)
{
	char all[SELECTOR_SIZE] = "";
	struct text t = TEXT(all);

	for (struct netpol_term term; netpol_next_term(&selector, "", &term);) {
		text_add(&t, "%s", t.len ? "," : "");
		add_term(&term, &t);
	}
	return arena_printf(a, "%s%s", all, t.len + 1 < sizeof(all) ? "" : "...");
}

const char *policy_evidence_selectors(const struct netpol_peer *peer, struct arena *a)
{
	const char *pods = peer->pods[0]
				   ? arena_printf(a, "pods %s", format_selector(peer->pods, a))
				   : "all pods";

	if (!peer->namespaces)
		return pods;
	if (!peer->namespaces[0])
		return arena_printf(a, "%s in all namespaces", pods);
	return arena_printf(a, "%s in namespaces %s", pods, format_selector(peer->namespaces, a));
}
