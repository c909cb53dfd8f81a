/* SPDX-License-Identifier: Apache-2.0 */
#include "kubectl/run/migration.h"

#include <string.h>

#include "kubectl/inventory.h"
#include "kubectl/messages.h"

#define LABEL	    "%-11s "
#define NODES_NAMED 10
#define PODS_NAMED  3 /* the most pods that are listed by name for each node */

/* ---- during a migration ---- */

struct old_pods {
	size_t n;
	const char *names;
};

/* Returns whether the pod's addresses are from its Node's podCIDRs. A family without a podCIDR does
 * not count, because Loden can derive the IPv6 subnet from the IPv4 subnet. */
static bool has_moved(const struct inventory_pod *p)
{
	bool is_inside = false;

	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		const struct cidr *subnet = &p->node->pod_cidr[v6];

		if (!cidr_is_set(subnet) || !ip_is_set(&p->ip[v6]))
			continue;
		if (!cidr_contains(subnet, &p->ip[v6]))
			return false;
		is_inside = true;
	}
	return is_inside;
}

/* Lists for each Node the pods that still have addresses of the old pod network. */
static struct old_pods *find_old_pods(const struct cluster_inventory *inv, struct arena *a)
{
	struct old_pods *all = arena_array(a, struct old_pods, inv->n_nodes + 1);

	for (const struct inventory_pod *p = inv->pods; p < inv->pods + inv->n_pods; p++) {
		struct old_pods *of_node = &all[p->node - inv->nodes];

		if (has_moved(p))
			continue;
		if (of_node->n++ < PODS_NAMED)
			of_node->names = arena_printf(a, "%s %s", of_node->names ?: "", p->name);
	}
	return all;
}

static void print_progress(struct session *s, struct cluster_inventory *inv, const char *network,
			   struct buffer *out)
{
	const size_t n_named = request_has(&s->request, "--all") ? SIZE_MAX : NODES_NAMED;
	const char *failure = inventory_read_pods(s, inv);
	const struct old_pods *old = find_old_pods(inv, &s->a);
	_cleanup_(buffer_fini) struct buffer nodes = {0};
	size_t n_nodes = 0, n_pods = 0;

	for (size_t i = 0; i < inv->n_nodes; i++) {
		n_pods += old[i].n;
		if (!old[i].n || n_nodes++ >= n_named)
			continue;
		buffer_printf(&nodes, LABEL "%s:%s", "", inv->nodes[i].name, old[i].names);
		if (old[i].n > PODS_NAMED)
			buffer_printf(&nodes, " and %zu more", old[i].n - PODS_NAMED);
		buffer_add_text(&nodes, "\n");
	}
	buffer_printf(out, LABEL "%s also runs. ", "migration", network);
	if (failure)
		buffer_printf(out, "Its pods are unknown: %s\n", failure);
	else if (!n_pods)
		buffer_add_line(out, "All pods have addresses from their node's podCIDR. A "
				     "node that has not moved has the note migration-pending");
	else
		buffer_printf(out, "%zu pod(s) on %zu of %zu nodes are left to move\n%s", n_pods,
			      n_nodes, inv->n_nodes, buffer_text(&nodes));
}

/* ---- after a migration ---- */

/* Reports the policies of this kind, which nothing enforces any more. Returns whether any exist. */
static bool report_policies(struct session *s, struct inventory_kind *kind, struct buffer *out)
{
	const char *network = kind->meaning.network->name;

	inventory_count(s, kind);
	if (kind->failure) {
		buffer_printf(out, LABEL "whether policies of %s remain: %s\n", "unknown", network,
			      kind->failure);
		return false;
	}
	if (kind->n_objects)
		buffer_printf(out,
			      LABEL
			      "nothing enforces %zu object(s) of the kind %s, because %s does "
			      "not run. Replace them with standard policies, and delete "
			      "them:\n" LABEL "kubectl get %s -A\n",
			      "RISK", kind->n_objects, kind->name, network, "", kind->resource);
	return kind->n_objects;
}

/* Reports objects that may be network policies. Another program may enforce them, so they are
 * reported as unknown, not as a risk. AdminNetworkPolicies are skipped, because doctor on the nodes
 * reports those. */
static void report_unrecognized(struct session *s, struct cluster_inventory *inv,
				struct buffer *out)
{
	struct inventory_kind *end = inv->kinds + inv->n_kinds;

	for (struct inventory_kind *k = inv->kinds; k < end; k++) {
		if (!k->meaning.network && k->meaning.class != OTHER_KINDS_ADMIN_POLICY)
			inventory_start_count(s, k);
	}
	for (struct inventory_kind *k = inv->kinds; k < end; k++) {
		if (k->meaning.network || k->meaning.class == OTHER_KINDS_ADMIN_POLICY)
			continue;
		inventory_count(s, k);
		if (k->meaning.class != OTHER_KINDS_UNRECOGNIZED)
			continue;
		if (k->failure)
			buffer_printf(out, LABEL "whether %s has objects: %s\n", "unknown",
				      k->resource, k->failure);
		else if (k->n_objects)
			buffer_printf(out,
				      LABEL "whether another program enforces %zu object(s) of the "
					    "kind %s. Loden does not:\n" LABEL
					    "kubectl get %s -A\n",
				      "unknown", k->n_objects, k->name, "", k->resource);
	}
}

/* Returns whether the kind is a policy of a pod network whose DaemonSet no longer exists. */
static bool is_abandoned(const struct cluster_inventory *inv, const struct inventory_kind *kind)
{
	return kind->meaning.class == OTHER_KINDS_POLICY &&
	       !inv->namespace[kind->meaning.network - other_network_table];
}

static bool has_kinds_of_networks(const struct cluster_inventory *inv)
{
	for (size_t i = 0; i < inv->n_kinds; i++) {
		if (inv->kinds[i].meaning.network)
			return true;
	}
	return false;
}

static bool remove_taint(struct session *s, const char *node, const char *taint, struct buffer *out)
{
	const struct kubectl_call *c =
		call_run(s, NULL, WORDS("taint", "nodes", node, arena_printf(&s->a, "%s-", taint)));

	if (c->code == 0)
		buffer_printf(out, "removed the taint %s from %s\n", taint, node);
	else
		buffer_printf(out, "FAILED: cannot remove the taint %s: %s\n", taint,
			      messages_reason(c, &s->a));
	return c->code == 0;
}

static void report_taints(const struct other_network *n, struct words nodes, struct buffer *out)
{
	buffer_printf(out,
		      LABEL "the taint %s keeps pods off %zu node(s), and %s does not run. Remove "
			    "it, also from kubelet's registerWithTaints:\n" LABEL
			    "kubectl taint nodes",
		      "PROBLEM", n->taint, nodes.n, n->name, "");
	for (size_t i = 0; i < nodes.n; i++)
		buffer_printf(out, " %s", nodes.v[i]);
	buffer_printf(out, " %s-\n", n->taint);
}

static bool has_traces(struct session *s, const struct cluster_inventory *inv)
{
	for (enum other_network_id id = 0; id < OTHER_NETWORK__COUNT; id++) {
		if (inventory_tainted(s, inv, id, NULL).n)
			return true;
	}
	return has_kinds_of_networks(inv);
}

enum migration_leftovers run_migration_report(struct session *s, bool removes_taints,
					      struct buffer *out)
{
	enum migration_leftovers worst = MIGRATION_CLEAN;
	const char *only = s->request.node, *running = NULL;
	struct cluster_inventory inv = {0};

	if (s->saw_outage || inventory_read_kinds(s, &inv))
		return worst;
	if (!only && strcmp(s->request.command->name, "doctor") == 0)
		report_unrecognized(s, &inv, out);
	if (has_kinds_of_networks(&inv) ||
	    !agents_are_many(s)) /* kubectl is slow with many Nodes */
		inventory_read_nodes(s, &inv);
	/* Stop if the DaemonSets cannot be listed, because only they show that a pod network is
	 * uninstalled. */
	if (!has_traces(s, &inv) || inventory_read_daemon_sets(s, &inv))
		return worst;
	for (struct inventory_kind *k = inv.kinds; !only && k < inv.kinds + inv.n_kinds; k++) {
		if (is_abandoned(&inv, k) && report_policies(s, k, out))
			worst = MIGRATION_POLICIES_LEFT;
	}
	for (enum other_network_id id = 0; id < OTHER_NETWORK__COUNT; id++) {
		const struct words tainted = inventory_tainted(s, &inv, id, only);
		const struct other_network *n = &other_network_table[id];

		if (inv.namespace[id]) {
			running = running ?: n->name;
		} else if (tainted.n && !(removes_taints && remove_taint(s, only, n->taint, out))) {
			report_taints(n, tainted, out);
			worst = MIGRATION_TAINTS_LEFT;
		}
	}
	if (running && inv.n_nodes && !only)
		print_progress(s, &inv, running, out);
	return worst;
}
