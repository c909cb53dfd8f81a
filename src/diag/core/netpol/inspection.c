/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/core/netpol/inspection.h"

#include <string.h>

struct inspection_mistake {
	enum fault what;
	enum ranking_rank rank;
	const char *cause, *effect, *fix;
	const struct policy_evidence *drop;
	struct inspection_mistake *next;
};

enum inspection_weight inspection_shown_by(struct inspection *p, const struct policy_evidence *drop,
					   enum inspection_weight otherwise)
{
	p->drop = drop;
	return drop ? WEIGHT_DROPPING : otherwise;
}

static enum ranking_rank rank_of(enum inspection_weight weight, bool has_drops)
{
	if (weight == WEIGHT_DROPPING)
		return RANKING_DROPPING;
	if (weight == WEIGHT_RISK)
		return has_drops ? RANKING_RISK_WITH_DROPS : RANKING_RISK;
	if (has_drops)
		return RANKING_HINT_WITH_DROPS;
	return weight == WEIGHT_LIKELY ? RANKING_LIKELY_HINT : RANKING_HINT;
}

bool inspection_is_wanted(const struct mistakes *m, const struct netpol_item *item)
{
	return !m->namespace || strcmp(item->profile->namespace, m->namespace) == 0;
}

void inspection_note(struct inspection *p, enum inspection_weight weight, enum fault what,
		     const char *cause, const char *effect, const char *fix)
{
	const enum ranking_rank rank = rank_of(weight, p->has_drops);
	const bool cuts_off_others = weight == WEIGHT_DROPPING || what == FAULT_POLICY_BLOCKS_DNS;
	struct inspection_mistake **c = &p->mistakes;

	while (*c && (*c)->what != what)
		c = &(*c)->next;
	if ((*c && (*c)->rank <= rank) ||
	    (!inspection_is_wanted(p->m, p->policy) && !cuts_off_others))
		return;
	*c = *c ?: arena_new(p->a, struct inspection_mistake);
	**c = (struct inspection_mistake){
		.what = what,
		.rank = rank,
		.cause = cause,
		.effect = effect,
		.fix = fix,
		.drop = weight == WEIGHT_DROPPING ? p->drop : NULL,
		.next = (*c)->next,
	};
}

static void report(const struct inspection *p, const struct inspection_mistake *c)
{
	struct arena *kept = p->m->review->a;
	const char *namespace = p->policy->profile->namespace, *name = p->policy->name;
	struct finding *f = ranking_add(&p->m->found, c->what, c->rank, kept);

	if (!f)
		return;
	f->cause = arena_printf(kept, "NetworkPolicy %s/%s: %s", namespace, name, c->cause);
	f->proof = arena_printf(kept,
				"%sthe policy, and the Pods, Namespaces and Services as the API "
				"server lists them now\n",
				c->drop ? policy_evidence_proof(c->drop, p->a) : "");
	if (c->effect)
		f->effect = arena_strdup(kept, c->effect);
	if (c->fix)
		f->remedy = arena_printf(kept, "# %s\n", c->fix);
	f->remedy = arena_printf(kept, "%skubectl -n %s edit networkpolicy %s\n", f->remedy,
				 namespace, name);
}

void inspection_report(const struct inspection *p)
{
	for (const struct inspection_mistake *c = p->mistakes; c; c = c->next)
		report(p, c);
}

/* ---- rules ---- */

bool inspection_matches(const struct inspection *p, const struct netpol_peer *peer,
			const struct netpol_item *pod)
{
	const struct store *s = p->m->review->store;

	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		/* Looking up the namespace's labels is slow, so skip the lookup unless the labels
		 * can matter. */
		const struct judge_peer end =
			peer->namespaces && netpol_selects(peer->pods, pod->profile->labels)
				? judge_peer(s, &pod->ip[v6], pod)
				: (struct judge_peer){pod->ip[v6], pod->profile};

		if ((peer->pods || ip_is_set(&end.ip)) &&
		    judge_matches(peer, p->policy->profile->namespace, &end))
			return true;
	}
	return false;
}

bool inspection_selects(const struct inspection *p, const struct netpol_item *pod)
{
	return inspection_matches(p, &(struct netpol_peer){.pods = p->policy->policy->pods}, pod);
}

bool inspection_has_target(const struct inspection *p, const struct netpol_item *pod)
{
	bool is = p->d == NETPOL_IN ? inspection_selects(p, pod) : !p->rule->n_peers;

	for (size_t i = 0; !is && p->d == NETPOL_OUT && i < p->rule->n_peers; i++)
		is = inspection_matches(p, &p->rule->peers[i], pod);
	return is;
}

bool inspection_has_port(const struct netpol_rule *r, uint8_t protocol, uint16_t number,
			 const struct netpol_profile *target)
{
	struct netpol_port p;

	for (size_t i = 0; i < r->n_ports; i++) {
		if (judge_port(&r->ports[i], target, &p) && p.protocol == protocol &&
		    p.first <= number && number <= p.last)
			return true;
	}
	return !r->n_ports;
}

bool inspection_is_only_for_pods(const struct netpol_rule *r)
{
	for (size_t i = 0; i < r->n_peers; i++) {
		if (r->peers[i].is_block)
			return false;
	}
	return r->n_peers > 0;
}

/* ---- denied packets ---- */

bool inspection_is_denied(const struct policy_evidence *e, enum netpol_direction d)
{
	return judge_denies(&e->verdict.reason[d]) && e->verdict.reason[d].verdict != JUDGE_DENIED;
}

const struct policy_evidence *inspection_next_drop(const struct inspection *p,
						   enum netpol_direction d,
						   const struct policy_evidence *e)
{
	for (e = e ? e + 1 : p->m->drops; e < p->m->drops + p->m->n_drops; e++) {
		if (inspection_is_denied(e, d) && inspection_selects(p, e->verdict.pod[d]))
			return e;
	}
	return NULL;
}

bool inspection_has_port_of(const struct inspection *p, const struct policy_evidence *e)
{
	const struct netpol_item *target = e->verdict.pod[NETPOL_IN];

	return inspection_has_port(p->rule, e->flow.protocol, e->flow.port,
				   target ? target->profile : NULL);
}

bool inspection_has_peer_of(const struct inspection *p, const struct policy_evidence *e)
{
	const struct judge_peer end =
		judge_peer(p->m->review->store, p->d == NETPOL_IN ? &e->flow.from : &e->flow.to,
			   e->verdict.pod[!p->d]);

	for (size_t i = 0; i < p->rule->n_peers; i++) {
		if (judge_matches(&p->rule->peers[i], p->policy->profile->namespace, &end))
			return true;
	}
	return !p->rule->n_peers;
}
