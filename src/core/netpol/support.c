/* SPDX-License-Identifier: Apache-2.0 */
#include "core/netpol/support.h"

static bool is_needed(const struct object *o)
{
	const struct nft_table *table = object_nft_table(o);

	return table && table->role == NFT_ROLE_POLICY && o->kind != OBJECT_NFT_ELEMENT &&
	       !(o->kind == OBJECT_NFT_CHAIN && o->nft_chain->optional);
}

void support_refused(struct support *s, const struct op *op, const char *why)
{
	if (op->verb != OP_DEL && is_needed(&op->object))
		text_add(object_nft_table(&op->object)->family == FW_BRIDGE ? &TEXT(s->bridge)
									    : &TEXT(s->ip),
			 "%s", why);
}

static bool is_refused(const struct netstate *rules, const struct retry *refused, bool bridge)
{
	for (enum object_kind kind = 0; kind < OBJECT__COUNT; kind++) {
		for (size_t i = 0; i < rules->of[kind].n; i++) {
			const struct object o = netstate_at(rules, kind, i);

			if (is_needed(&o) &&
			    (object_nft_table(&o)->family == FW_BRIDGE) == bridge &&
			    retry_until(refused, &o))
				return true;
		}
	}
	return false;
}

bool support_conditions(const struct support *s, const struct netstate *rules,
			const struct retry *refused, const struct tables_conf *conf,
			struct conditions *ret)
{
	const bool on = !conf->audit;
	struct condition *c;

	if (s->ip[0] && is_refused(rules, refused, false)) {
		c = conditions_add(
			ret, FAULT_POLICY_RULES_REFUSED,
			"NetworkPolicies are %s, because the kernel refuses their rules: %s",
			on ? "NOT enforced and no new pod can start" : "not audited", s->ip);
		c->unready = on;
	} else if (s->bridge[0] && is_refused(rules, refused, true)) {
		if (!on && !conf->judges) /* the cluster does not use policies */
			return true;
		c = conditions_add(
			ret, FAULT_POLICY_INCOMPLETE,
			"enforcement of NetworkPolicies %s incomplete: pods on this node can "
			"bypass them. They can use link-local, multicast or forged addresses, "
			"because the kernel refuses the rules for the bridge: %s",
			on ? "is" : "would be", s->bridge);
	} else {
		return false;
	}
	c->severity = on && conf->judges ? SEVERITY_FAULT : SEVERITY_RISK;
	return true;
}
