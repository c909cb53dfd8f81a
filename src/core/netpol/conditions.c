/* SPDX-License-Identifier: Apache-2.0 */
/* What is wrong with NetworkPolicies on this node, as conditions (model/condition.h). */
#include "core/netpol/netpol.h"

/* An audit drops nothing, so what it gets wrong breaks nothing. */
static enum severity severity_of_mode(const struct netpol *np)
{
	return np->mode == NETPOL_ON ? SEVERITY_FAULT : SEVERITY_RISK;
}

void netpol_check_limits(struct netpol *np)
{
	const struct netpol_item *item;
	struct condition *c;

	for (const struct own_pod *p = np->own.v; p < np->own.v + np->own.n; p++) {
		char names[200] = "";
		struct text t = TEXT(names);

		if (!p->pod.too_large[IPV4] && !p->pod.too_large[IPV6])
			continue;
		for (size_t i = 0; i < MIN(p->pod.n_policies, 3u); i++)
			text_add(&t, " %.60s", p->pod.policies[i]->name);
		c = conditions_add(
			&np->limits, CONDITION_POLICY_TOO_LARGE,
			"pod %s/%s is closed, because its NetworkPolicies are too large:%s%s",
			p->pod.item->profile->namespace, p->pod.item->name, names,
			p->pod.n_policies > 3 ? " and others" : "");
		c->severity = severity_of_mode(np);
		condition_advise(c, "Use fewer port ranges, peers and exceptions");
		break;
	}
	for (size_t at = 0; (item = store_next(&np->store, NETPOL_BIT(NETPOL_POLICY), &at));) {
		if (!item->policy->flaw)
			continue;
		c = conditions_add(&np->limits, CONDITION_POLICY_INVALID,
				   "NetworkPolicy %.63s/%.60s: %s. That part allows nothing",
				   item->profile->namespace, item->name, item->policy->flaw);
		c->severity = severity_of_mode(np);
		break;
	}
}

static void add_memory(const struct netpol *np, struct conditions *ret)
{
	const uint64_t need_bytes = netpol_needed_bytes(np) + np->elements.n * ELEMENTS_EACH_BYTES;
	const unsigned long long limit_mib = np->limit_bytes >> 20, need_mib = need_bytes >> 20;
	struct condition *c;

	if (np->stopped) {
		c = conditions_add(
			ret, CONDITION_POLICY_MEMORY_LOW,
			"NetworkPolicies are not audited: they and their pods need more than the "
			"agent's memory limit of %lluMi",
			limit_mib);
		condition_advise(c, "Raise it, or set the mode to off");
	} else if (np->has_tables && limit_mib && need_mib > limit_mib) {
		c = conditions_add(
			ret, CONDITION_POLICY_MEMORY_LOW,
			"NetworkPolicies and their pods may need %lluMi, but the agent's memory "
			"limit is %lluMi",
			need_mib, limit_mib);
		condition_advise(c, "Raise it: no pod starts while the agent is down");
	}
}

static void add_settings(const struct netpol *np, struct conditions *ret)
{
	struct condition *c;

	if (netpol_lacks_mode(np)) {
		c = conditions_add(ret, CONDITION_POLICY_MODE_UNKNOWN,
				   "no pod can start, because no valid policy mode is known: %s",
				   np->mode_problem);
		condition_advise(c, "Correct that key of the ConfigMap");
	} else if (np->mode_problem[0]) {
		c = conditions_add(ret, CONDITION_POLICY_SETTING_INVALID,
				   "%s. The last valid value stays in use, and the mode is %s",
				   np->mode_problem, netpol_mode_names[np->mode]);
		condition_advise(c, "Correct that key of the ConfigMap");
	}
	if (np->mode_save_problem[0] && np->mode == NETPOL_ON)
		conditions_add(ret, CONDITION_POLICY_SAVE_FAILED,
			       "the policy mode cannot be saved: %s", np->mode_save_problem);
}

/* A new pod needs all lists, of which the saved ones will do, and its own Pod object. */
static bool refusal_blocks_pods(const struct netpol *np)
{
	const unsigned needed = netpol_missing(np) | NETPOL_BIT(NETPOL_OWN_POD);

	return netpol_for_plugin(np) == NETPOL_ON && (np->refused & needed);
}

static void add_refusal(const struct netpol *np, struct conditions *ret)
{
	const char *state = np->mode == NETPOL_ON ? "NOT enforced" : "not audited";
	struct condition *c;

	if (np->has_tables || np->tables_seen)
		state = "not followed any more";
	if (refusal_blocks_pods(np)) {
		c = conditions_add(
			ret, CONDITION_POLICY_BLOCKS_PODS,
			"no new pod can start, because its NetworkPolicies are not known: %s",
			np->refusal);
	} else {
		c = conditions_add(ret, CONDITION_POLICY_LIST_FAILED, "NetworkPolicies are %s: %s",
				   state, np->refusal);
		c->severity = severity_of_mode(np);
	}
	if (np->refused & np->forbidden)
		condition_advise(c, "Apply the ClusterRole in deploy/kube-loden.yml");
}

void netpol_conditions(const struct netpol *np, struct conditions *ret)
{
	add_settings(np, ret);
	if (np->refused)
		add_refusal(np, ret);
	add_memory(np, ret);
	conditions_append(ret, &np->limits);
}
