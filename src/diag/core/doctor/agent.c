/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/core/doctor/agent.h"

#include <string.h>

#define KEEPS_TRYING "# correct the cause above; the agent retries automatically"

bool agent_fact_holds(const struct fact *f)
{
	return strcmp(f->value, "none") != 0 && strcmp(f->value, "valid") != 0;
}

static bool take(struct ask *a, const struct fact *f)
{
	if (!agent_fact_holds(f))
		return false;
	ask_prove(a, f);
	ask_fill_once(a, "text", f->value);
	return true;
}

bool agent_reports(struct ask *a, const char *fact)
{
	bool found = false;
	struct fact f;

	/* Every agent that answers sends this fact. Some others exist only while they apply. */
	if (!ask_fact(a, "agent/problem", &f))
		return false;
	if (!text_ends(fact, "/"))
		return facts_find(a->facts, fact, &f) && take(a, &f);
	for (const char *at = a->facts; facts_next(&at, fact, &f);)
		found |= take(a, &f);
	return found;
}

static bool agent_is_away(struct ask *a)
{
	struct fact f;

	if (facts_find(a->facts, "agent/run-dir", &f))
		ask_fill(a, "agent", "other");
	else
		ask_fill(a, "agent",
			 facts_find(a->facts, "process/flanneld", &f) ? "flannel" : "usual");
	return ask_fact(a, "agent/silent", &f) && take(a, &f);
}

/* Returns whether the agent is down while policies are enforced. The CNI plugin then waits. */
static bool pods_wait_for_agent(struct ask *a)
{
	struct fact f;

	if (!facts_find(a->facts, "/run/flannel/subnet.env/LODEN_POLICY", &f) || !agent_is_away(a))
		return false;
	ask_prove(a, &f);
	return true;
}

static const struct check checks[] = {
	{
		.id = "agent-away",
		.severity = SEVERITY_FAULT,
		.after = "loden-tables-left",
		.found = agent_is_away,
		.cause = "The agent does not answer: {text}",
		.effect = "This node's network is not repaired, and gets no routes to new nodes",
		.remedy =
			"{agent=usual}systemctl restart loden\n"
			"{agent=other}# start the agent that you have named, or restart it\n"
			"{agent=flannel}# flanneld runs here. After a rollback, no fix is needed\n"
			"{agent=flannel}# to use Loden, stop flanneld first, and start the agent\n"
			"# or where it runs as a pod: kubectl -n kube-flannel get pods -o wide",
	},
	{
		.id = "pods-wait-for-agent",
		.severity = SEVERITY_FAULT,
		.after = "agent-away",
		.found = pods_wait_for_agent,
		.cause = "No new pod can start, because NetworkPolicies are enforced and the agent "
			 "is down",
		.effect = "New pods stay in ContainerCreating",
		.remedy = "# start the agent",
	},
	{
		.id = "agent-not-ready",
		.severity = SEVERITY_BROKEN,
		.after = "uplink-no-carrier vxlan-missing vxlan-forbidden modules-locked "
			 "port-held-by-link port-held-by-program open-connections-dropped "
			 "api-name-unknown api-refuses api-unreachable api-packets-lost "
			 "api-half-open api-silent api-certificate-expired "
			 "api-certificate-too-new node-deleted kube-proxy-missing "
			 "service-address-dead",
		.fact = "agent/problem",
		.cause = "This node's pod network is down: {text}",
		.effect = "Pods on this node may not reach other nodes",
		.remedy = KEEPS_TRYING,
	},
	{
		.id = "configuration-refused",
		.severity = SEVERITY_FAULT,
		.fact = "agent/bad-configuration",
		.cause = "The agent refuses the new {text}",
		.effect = "The agent is not ready, and a node that starts without saved state gets "
			  "no network",
	},
	{
		.id = "agent-partly-ready",
		.severity = SEVERITY_FAULT,
		.after = "flanneld-runs-too source-silent other-way-back no-handshake "
			 "uplink-no-carrier",
		.fact = "agent/flaw",
		.cause = "The pod network is degraded: {text}",
		.effect = "Some pods may not reach each other, or only after a delay",
		.remedy = KEEPS_TRYING,
	},
	{
		.id = "flanneld-runs-too",
		.severity = SEVERITY_FAULT,
		.fact = "agent/flanneld",
		.cause = "flanneld runs on this node, too",
		.effect = "Two programs change the same routes",
	},
	{
		.id = "flannel-rules-back",
		.severity = SEVERITY_RISK,
		.fact = "agent/flanneld/rules-back",
		.cause = "flannel's firewall rules came back after Loden had removed them",
		.effect = "Two programs may change the same routes and rules",
	},
	{
		.id = "backend-waits",
		.severity = SEVERITY_RISK,
		.fact = "agent/backend/next",
		.cause = "This agent applies the new Backend.Type only when it restarts",
		.effect = "Nodes that have restarted use another backend",
	},
	{
		.id = "change-stuck",
		.severity = SEVERITY_FAULT,
		.fact = "agent/change/stuck",
		.cause = "The backend change is stuck: {text}",
		.effect = "Traffic still uses the old backend",
		.remedy = "# fix the cause, or restore the previous Backend in the configuration",
	},
	{
		.id = "saved-state-unused",
		.severity = SEVERITY_RISK,
		.fact = "agent/saved-state/unused",
		.cause = "The saved state is not used: {text}",
		.effect = "After a restart, this node waits for the API server or etcd",
		.remedy = "",
	},
	{
		.id = "lease-expired",
		.severity = SEVERITY_FAULT,
		.fact = "agent/lease",
		.cause = "This node's lease has expired",
		.effect = "Another node may have its subnet by now",
	},
	{
		.id = "leases-vanished",
		.severity = SEVERITY_RISK,
		.fact = "agent/leases/shrank",
		.cause = "Many leases have disappeared at once",
		.effect = "Nothing is removed until a second list confirms it",
	},
	{
		.id = "pods-not-isolated",
		.fix = "bridge-netfilter",
		.severity = SEVERITY_FAULT,
		.fact = "agent/bridge/shortcuts",
		.cause = "Ports of the pod bridge are not isolated, and br_netfilter is absent or "
			 "off",
		.effect = "Their pods cannot reach Services whose endpoint is on this node",
	},
	{
		.id = "leases-malformed",
		.severity = SEVERITY_FAULT,
		.fact = "agent/leases/malformed",
		.cause = "Leases of other nodes cannot be read",
		.effect = "Pods here do not reach these nodes",
		.remedy = "# the log names them:\n"
			  "journalctl -u loden -g malformed",
	},
	{
		.id = "change-refused",
		.severity = SEVERITY_RISK,
		.fact = "agent/refused",
		.cause = "The kernel refused an optional change: {text}",
		.effect = "Pod traffic is not affected",
		.remedy = "",
	},
	{
		.id = "vxlan-port-open",
		.severity = SEVERITY_RISK,
		.fact = "agent/guard/source",
		.cause = "The overlay port accepts any sender, because this node is behind NAT",
		.effect = "Any machine that reaches this node can send packets to pods",
	},
	{
		.id = "senders-unknown",
		.severity = SEVERITY_RISK,
		.fact = "agent/guard/unknown",
		.cause = "The overlay port accepts any sender, because Nodes have "
			 "public-ip-overwrite",
		.effect = "Any machine that reaches this node can send packets to pods",
	},
	{
		.id = "strangers-dropped",
		.severity = SEVERITY_RISK,
		.fact = "agent/guard/dropped",
		.cause = "Overlay packets from unknown source addresses were dropped",
		.effect = "If a node of this network sends them, its pods do not reach this node",
	},
	{
		.id = "vxlan-of-pods-dropped",
		.severity = SEVERITY_RISK,
		.fact = "agent/guard/pods",
		.cause = "Packets from pods that look like overlay traffic were dropped",
		.effect = "Such packets could pose as any pod. A tunnel in a pod that sends them "
			  "does not work",
	},
	{
		.id = "clear-packets-dropped",
		.severity = SEVERITY_RISK,
		.fact = "agent/seal/in",
		.cause = "Unencrypted packets from pod addresses were dropped",
		.effect =
			"If pods of another node send them, these do not reach the address of this "
			"node",
	},
	{
		.id = "clear-packets-pass",
		.severity = SEVERITY_RISK,
		.fact = "agent/seal",
		.cause = "No rule drops unencrypted pod traffic: this kernel has no nf_tables",
		.effect = "Such packets are accepted, and a stray route lets them out",
	},
	{
		.id = "services-unreachable",
		.severity = SEVERITY_FAULT,
		.after = "kube-proxy-missing service-address-dead dnat-dropped forwarding-off "
			 "pods-not-forwarded",
		.fact = "agent/condition/",
		.cause = "Pods on this node cannot connect to the Service kubernetes",
		.effect = "Pods on this node cannot reach the API server, and perhaps no Service",
		.remedy = "",
	},
	{
		.id = "dns-unanswered",
		.severity = SEVERITY_FAULT,
		.after = "services-unreachable cluster-dns-silent cluster-dns-without-pods "
			 "cluster-dns-refused cluster-dns-denied agent-partly-ready",
		.fact = "agent/condition/",
		.cause = "Cluster DNS does not answer the agent's queries",
		.effect = "Pods on this node may not resolve any name",
		.remedy = "",
	},
	{
		.id = "kube-proxy-down",
		.severity = SEVERITY_FAULT,
		.after = "kube-proxy-missing",
		.fact = "agent/condition/",
		.cause = "kube-proxy fails its health check",
		.effect = "Services that change stop working on this node",
		.remedy = "",
	},
	{
		.id = "dns-denied",
		.severity = SEVERITY_FAULT,
		.after = "cluster-dns-denied",
		.fact = "agent/condition/",
		.cause = "A policy denies DNS to all pods",
		.effect = "Pods cannot resolve any name",
		.remedy = "",
	},
	{
		.id = "dns-outside-failing",
		.severity = SEVERITY_FAULT,
		.after = "cluster-dns-upstream",
		.fact = "agent/condition/",
		.cause = "Cluster DNS no longer resolves an external name",
		.effect = "Pods may not resolve external names",
		.remedy = "",
	},
	{
		.id = "dns-inside-only",
		.severity = SEVERITY_RISK,
		.hint = true,
		.after = "cluster-dns-upstream dns-upstream-dead",
		.fact = "agent/condition/",
		.cause = "Cluster DNS has never resolved an external name",
		.effect = "Pods may not resolve external names",
		.remedy = "",
	},
	{
		.id = "peer-down",
		.severity = SEVERITY_RISK,
		.hint = true,
		.fact = "agent/condition/",
		.cause = "Another node is NotReady, and answers no probes",
		.effect = "Its pods are unreachable. This node has no fault",
		.remedy = "",
	},
	{
		.id = "agent-fault",
		.severity = SEVERITY_FAULT,
		.fact = "agent/condition/",
		.cause = "The agent reports: {text}",
		.effect = "Pod traffic, pod start or policy enforcement is affected",
		.remedy = "",
	},
	{
		.id = "agent-notes",
		.severity = SEVERITY_RISK,
		.fact = "agent/note/",
		.cause = "The agent notes: {text}",
		.effect = "This is a warning; the node stays ready",
		.remedy = "",
	},
};

const struct check_group doctor_agent_checks = {"agent", checks, ARRAY_SIZE(checks)};

static const struct check *find(const char *id)
{
	for (const struct check *c = checks; id && c < checks + ARRAY_SIZE(checks); c++) {
		if (strcmp(c->id, id) == 0)
			return c;
	}
	return NULL;
}

const struct check *agent_check_of(const struct condition *c, const char *facts)
{
	const struct condition_kind *kind = &condition_kinds[c->id];
	const struct check *own = find(kind->name);
	struct fact f;

	/* The agent does not know what the zones of a firewall accept. Other checks follow packets
	 * through all rules. */
	if (c->id == CONDITION_FIREWALL_MAY_DROP && facts_find(facts, "firewall/pods-out/", &f))
		return NULL;
	if (own)
		return own;
	if (c->severity == SEVERITY_BROKEN)
		return find("agent-not-ready");
	if (!condition_is_fault(c))
		return find("agent-notes");
	if (kind->primary || c->id == CONDITION_HANDSHAKE_MISSING)
		return find("agent-partly-ready");
	return find("agent-fault");
}
