/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/core/suggest/own_node.h"

#include <string.h>

#include "diag/core/suggest/permits.h"
#include "diag/core/suggest/verdicts.h"
#include "diag/model/flow_words.h"

/* Returns the node whose pod subnet contains the address, or NULL. */
static const struct suggest_node *node_of(const struct suggest_cluster *c, const struct ip *ip)
{
	for (size_t i = 0; i < c->n_nodes; i++) {
		if (cidr_contains(&c->nodes[i].subnet[!ip_is_v4(ip)], ip))
			return &c->nodes[i];
	}
	return NULL;
}

static bool has_address(const struct suggest_node *n, const struct ip *ip)
{
	const bool v6 = !ip_is_v4(ip);

	return ip_eq(&n->internal[v6], ip) || ip_eq(&n->published[v6], ip);
}

/* Returns a hostNetwork workload whose connections would look like kubelet's probes, or NULL. A
 * workload with pods on several nodes is skipped, because its connections from other nodes already
 * have a rule. In a cluster of one node, DaemonSets are skipped instead, because they are mostly
 * infrastructure. */
static const char *hidden_client(const struct suggest_cluster *c, const struct ip *source)
{
	const struct suggest_node *node = node_of(c, source);
	const struct map *all = &c->templates->host_workloads;
	const char *first = NULL;

	for (size_t i = 0; node && i < all->n; i++) {
		const struct templates_host_workload *w = map_at(all, i);

		if (w->is_spread || (w->is_daemon_set && c->n_nodes == 1))
			continue;
		if (has_address(node, &w->ip) && (!first || strcmp(w->name, first) < 0))
			first = w->name;
	}
	return first;
}

bool own_node_needs_rule(struct draft *d, const struct flow_record *r)
{
	struct draft_workload *to = draft_find(d, &r->to);

	if (!draft_covers(d, to) || !to->newest || !r->answered)
		return false;
	if (templates_has_port(to->newest->ports.probed, r->protocol, r->port))
		return false;
	if (!d->cluster->allows_ranges && permits_published_by(d, to, r->protocol, r->port))
		return false;
	return permits_is_node(d->cluster, &r->from.ip) && !permits_obstacle(d, r) &&
	       !verdicts_deny(d, r);
}

static void check_record(struct draft *d, const struct flow_record *r,
			 const struct draft_workload *to)
{
	_cleanup_(arena_fini) struct arena words = {0};
	const char *port = flow_words_port(r, &words), *client;

	draft_note(d, SUGGESTION_OWN_NODE, "%s %s", flow_words_end(&r->to, &words), port);
	if (!r->answered || !r->port || !to->newest)
		return;
	if (permits_admit_nodes(d, to, r->protocol, r->port))
		return;
	if (!templates_has_port(to->newest->ports.probed, r->protocol, r->port))
		draft_list(d, DRAFT_HOST_CLIENTS, "%s %s", to->of->name, port);
	else if ((client = hidden_client(d->cluster, &r->from.ip)))
		draft_list(d, DRAFT_HIDDEN_HOST_CLIENTS, "%s %s (beside %s)", to->of->name, port,
			   client);
}

void own_node_warn(struct draft *d)
{
	for (const struct flow_record *r = d->records; r < d->records + d->n_records; r++) {
		const struct draft_workload *to = draft_find(d, &r->to);

		if (r->from_own_node && draft_covers(d, to))
			check_record(d, r, to);
	}
}
