/* SPDX-License-Identifier: Apache-2.0 */
#include "core/outcome/probe_denial.h"

#include <netinet/in.h>
#include <string.h>

#include "core/netpol/judge.h"
#include "model/service.h"

#define DNS_LABELS SERVICE_DNS_LABEL " " SERVICE_DNS_APP "\n"

/* Returns whether the selector may match the DNS pods. Only one of their labels is known here, so
 * terms about other labels are assumed to match. */
static bool may_select_dns(const char *selector)
{
	struct netpol_term term;

	while (netpol_next_term(&selector, DNS_LABELS, &term)) {
		if (term.has && !term.holds)
			return false;
	}
	return true;
}

/* Returns whether a NetworkPolicy may isolate the DNS pods for ingress. */
static bool may_isolate_dns(const struct judge_policies *all)
{
	for (size_t i = 0; i < all->n; i++) {
		const struct netpol_item *item = all->v[i];

		if (strcmp(item->profile->namespace, SERVICE_DNS_NAMESPACE) == 0 &&
		    item->policy->of[NETPOL_IN].isolates && may_select_dns(item->policy->pods))
			return true;
	}
	return false;
}

bool probe_denial_is_possible(const struct store *s, const struct netpol_item *sender,
			      const struct netpol_flow *flow, bool is_to_dns_pod)
{
	_cleanup_(arena_fini) struct arena a = {0};
	const struct judge_policies all = judge_policies(s, &a);
	const struct netpol_profile profile = {
		.namespace = SERVICE_DNS_NAMESPACE,
		.labels = DNS_LABELS,
		.ports = arena_printf(&a, "dns/%d %u\n", IPPROTO_UDP, flow->port),
	};
	const struct netpol_item server = {.profile = &profile, .kind = NETPOL_POD};
	const struct judge_peer from = judge_peer(s, &flow->from, sender);
	const struct judge_peer to = judge_peer(s, &flow->to, is_to_dns_pod ? &server : NULL);
	struct judge_reason reason = {JUDGE_OPEN};
	struct judge_pod pod;

	if (sender) {
		pod = judge_pod(&all, sender, &a);
		reason = judge_flow(&pod, NETPOL_OUT, &to, flow);
	}
	if (judge_denies(&reason) || !is_to_dns_pod)
		return judge_denies(&reason);
	pod = judge_pod(&all, &server, &a);
	reason = judge_flow(&pod, NETPOL_IN, &from, flow);
	return judge_denies(&reason) || (reason.verdict == JUDGE_OPEN && may_isolate_dns(&all));
}
