/* SPDX-License-Identifier: Apache-2.0 */
#include "core/outcome/dns_denial.h"

#include <string.h>

#include "core/netpol/say.h"

#define CLIENT_KINDS \
	(NETPOL_BIT(NETPOL_NAMESPACE) | NETPOL_BIT(NETPOL_OWN_POD) | NETPOL_BIT(NETPOL_POD))

/* Returns the ClusterNetworkPolicies by which a client's egress is evaluated. It returns none if
 * one of them selects clients by label, because the labels of pods on other nodes may be
 * unknown. */
static struct judge_policies egress_tiers(const struct store *s, struct arena *a)
{
	struct judge_policies all = {.store = s};

	if (s->n_of[NETPOL_CLUSTER_POLICY])
		all = judge_policies(s, a);
	all.n = 0;
	for (size_t i = 0; i < all.n_cluster; i++) {
		const struct netpol_policy *p = all.cluster[i]->policy;

		if (p->pods[0] && p->of[NETPOL_OUT].n)
			all.n_cluster = 0;
	}
	return all;
}

/* Returns the verdict for one client's DNS query. The client's egress rules decide if their verdict
 * is final. Otherwise the server's ingress rules decide. */
static struct judge_reason judge_client(const struct judge_policies *tiers,
					const struct judge_pod *server,
					const struct netpol_item *client,
					const struct netpol_flow *query)
{
	_cleanup_(arena_fini) struct arena a = {0};
	const struct judge_peer from = judge_peer(tiers->store, &query->from, client);
	const struct judge_peer to = judge_peer(tiers->store, &query->to, server->item);
	const struct judge_pod sender = judge_pod(tiers, client, &a);
	const struct judge_reason out = judge_flow(&sender, NETPOL_OUT, &to, query);

	return judge_is_final(&out) ? out : judge_flow(server, NETPOL_IN, &from, query);
}

void dns_denial_find(const struct store *s, const struct judge_pod *server,
		     const struct netpol_flow *query, struct text *ret)
{
	_cleanup_(arena_fini) struct arena a = {0};
	const struct judge_policies tiers = egress_tiers(s, &a);
	struct judge_reason reason = {JUDGE_OPEN};
	const struct netpol_item *item;

	for (size_t at = 0; (item = store_next(s, CLIENT_KINDS, &at));) {
		const struct netpol_profile unlabelled = {
			.namespace = item->profile->namespace, .labels = "", .ports = ""};
		const struct netpol_item stand_in = {.profile = &unlabelled, .kind = NETPOL_POD};
		const struct ip *ip = &item->ip[!ip_is_v4(&query->to)];
		struct netpol_flow flow = *query;

		if (strcmp(unlabelled.namespace, server->item->profile->namespace) == 0)
			continue;
		flow.from = ip_is_set(ip) ? *ip : query->to; /* any address of the pod network */
		reason = judge_client(&tiers, server,
				      item->kind == NETPOL_NAMESPACE ? &stand_in : item, &flow);
		if (!judge_denies(&reason))
			return;
	}
	if (judge_denies(&reason))
		say_deniers(server, NETPOL_IN, &reason, ret);
}
