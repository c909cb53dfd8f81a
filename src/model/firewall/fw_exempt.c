/* SPDX-License-Identifier: Apache-2.0 */
#include "model/firewall/fw_exempt.h"

#include <string.h>

struct walk {
	struct cidr pods;
	struct fw_exemptions *found;
	size_t n, at;

	struct {
		struct fw_exemption packets; /* the packets that reach this chain */
		bool return_ends;
	} chains[LIMIT_FW_EXEMPT_CHAINS];
};

/* Returns whether the chain belongs to a program that exempts only its own packets. Such chains are
 * skipped, because kube-proxy has thousands. */
static bool is_known(const char *chain)
{
	static const char *const prefixes[] = {"KUBE-", "CILIUM_", "cali-"};

	for (size_t i = 0; i < ARRAY_SIZE(prefixes); i++) {
		if (strncmp(chain, prefixes[i], strlen(prefixes[i])) == 0)
			return true;
	}
	return false;
}

/* Returns whether the rule can match pod traffic that leaves the cluster. Also narrows `to` to the
 * destinations that the rule matches. */
static bool matches(const struct cidr *pods, const struct fw_rule *r, struct cidr *to)
{
	if (cidr_is_set(&r->saddr) &&
	    (r->saddr_not ? cidr_covers(&r->saddr, pods) : !cidr_overlaps(&r->saddr, pods)))
		return false;
	if (strcmp(r->oif, "lo") == 0 || strcmp(r->comment, fw_flannel_chains[0].comment) == 0)
		return false;
	if (!cidr_is_set(&r->daddr))
		return true;
	if (r->daddr_not)
		return !cidr_covers(&r->daddr, to);
	if (cidr_is_set(to) && !cidr_overlaps(to, &r->daddr))
		return false;
	if (!cidr_covers(&r->daddr, to))
		*to = r->daddr;
	return !cidr_covers(pods, to) && !ip_is_multicast(&to->ip) && !ip_is_loopback(&to->ip);
}

static void add_found(struct fw_exemptions *found, const struct fw_exemption *e)
{
	for (size_t i = 0; i < found->n; i++) {
		const struct fw_exemption *old = &found->v[i];

		if (old->v6 == e->v6 && cidr_eq(&old->to, &e->to) && !strcmp(old->chain, e->chain))
			return;
	}
	if (found->n < LIMIT_FW_EXEMPTIONS)
		found->v[found->n++] = *e;
}

static void on_rule(void *arg, const struct fw_rule *rule, const struct fw_step *step)
{
	struct walk *w = arg;
	const bool return_ends = w->chains[w->at - 1].return_ends;
	const bool leaves = step->effect == FW_EFFECT_JUMP || step->effect == FW_EFFECT_GOTO;
	const bool to_flannel = leaves && fw_flannel_chain("nat", step->chain);
	struct fw_exemption e = w->chains[w->at - 1].packets;

	if (!to_flannel && !matches(&w->pods, rule, &e.to))
		return;
	if (step->effect == FW_EFFECT_ACCEPT || (step->effect == FW_EFFECT_RETURN && return_ends))
		add_found(w->found, &e);
	if (!leaves || is_known(step->chain) || w->n == LIMIT_FW_EXEMPT_CHAINS ||
	    !text_copy(e.chain, sizeof(e.chain), step->chain))
		return;
	w->chains[w->n].packets = e;
	w->chains[w->n++].return_ends =
		to_flannel || (step->effect == FW_EFFECT_GOTO && return_ends);
}

void fw_exempt(const struct fw_table *nat, const struct cidr *pods, bool legacy,
	       struct fw_exemptions *found)
{
	struct walk w = {
		.pods = *pods,
		.found = found,
		.n = 1,
		.at = 0,
		.chains = {{{!ip_is_v4(&pods->ip), legacy, "POSTROUTING"}, true}},
	};

	while (w.at < w.n)
		nat->each(nat->arg, w.chains[w.at++].packets.chain, on_rule, &w);
}
