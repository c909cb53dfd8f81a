/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/core/suggest/dns.h"

#include <netinet/in.h>
#include <string.h>

#include "core/netpol/say.h"

#define RULE_SIZE 800 /* bytes for the longest policy name and rule name together */

/* Finds the selector and port of the cluster DNS. The search is by port, because the DNS Service's
 * name varies by distribution. */
static bool find_service(struct draft *d)
{
	const struct netpol_service *found = NULL;

	for (size_t i = 0; i < d->cluster->n_services; i++) {
		const struct netpol_service *s = &d->cluster->services[i];
		const bool is_dns = s->port == DRAFT_DNS_PORT && s->target.protocol == IPPROTO_UDP;

		if (!is_dns || !s->selector[0] || strcmp(s->namespace, DRAFT_DNS_NAMESPACE) != 0)
			continue;
		if (!found || strcmp(s->name, "kube-dns") == 0)
			found = s;
	}
	d->dns_pods = found ? found->selector : "k8s-app In kube-dns\n";
	d->dns_port = found && found->target.first ? found->target.first : DRAFT_DNS_PORT;
	return found;
}

static void find_servers(struct draft *d)
{
	const struct netpol_item *pod;
	size_t room = 0;

	for (size_t at = 0; (pod = store_next(d->cluster->store, NETPOL_BIT(NETPOL_POD), &at));) {
		if (strcmp(pod->profile->namespace, DRAFT_DNS_NAMESPACE) != 0 ||
		    !netpol_selects(d->dns_pods, pod->profile->labels))
			continue;
		d->dns_servers = arena_room(d->a, d->dns_servers, d->n_dns_servers, &room,
					    sizeof(*d->dns_servers));
		d->dns_servers[d->n_dns_servers++] = judge_pod(&d->policies, pod, d->a);
	}
}

bool dns_find(struct draft *d)
{
	const bool has_service = find_service(d);

	if (d->policies.n_cluster)
		find_servers(d);
	return has_service;
}

/* Returns whether a Deny rule of the Admin tier matches the DNS query. If so, the rule's name is
 * written to `rule`. ends[NETPOL_OUT] is the client, and ends[NETPOL_IN] the server. */
static bool is_query_denied(const struct draft *d, const struct judge_pod *const ends[],
			    const struct netpol_flow *query, struct text *rule)
{
	for (enum netpol_direction at = 0; at < NETPOL_DIRECTION__COUNT; at++) {
		const struct ip *ip = at == NETPOL_IN ? &query->from : &query->to;
		const struct judge_peer peer = judge_peer(d->cluster->store, ip, ends[!at]->item);
		const struct judge_reason reason = judge_flow(ends[at], at, &peer, query);

		if (judge_is_final(&reason) && !reason.unknown_peer) {
			say_rule(reason.policy, at, reason.rule, rule);
			return true;
		}
	}
	return false;
}

static struct judge_pod judge_client(struct draft *d, struct draft_workload *client)
{
	struct draft_workload unlabeled = {&(struct workload){
		.namespace = d->result->namespace, .kind = "Pod", .name = "-", .labels = ""}};

	client = client ?: &unlabeled;
	draft_pod(d, client);
	return client->judged;
}

bool dns_is_denied(struct draft *d, struct draft_workload *client, uint8_t protocol)
{
	const struct judge_pod judged = judge_client(d, client);
	char rule[RULE_SIZE] = "";

	for (size_t i = 0; i < d->n_dns_servers * IPV__COUNT; i++) {
		const struct judge_pod *server = &d->dns_servers[i / IPV__COUNT];
		const struct judge_pod *ends[] = {[NETPOL_OUT] = &judged, [NETPOL_IN] = server};
		const bool v6 = i % IPV__COUNT;
		const struct netpol_flow query = {judged.item->ip[v6], server->item->ip[v6],
						  protocol, d->dns_port};

		if (ip_is_set(&query.to) && !is_query_denied(d, ends, &query, &TEXT(rule)))
			return false;
	}
	if (!rule[0])
		return false;
	draft_note(d, SUGGESTION_WARNINGS,
		   "The %s denies DNS over %s to pods here, and no NetworkPolicy can allow it. "
		   "Run this command again after you change that policy.",
		   rule, netpol_protocol_name(protocol));
	return true;
}
