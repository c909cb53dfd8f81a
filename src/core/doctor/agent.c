/* SPDX-License-Identifier: Apache-2.0 */
/* What the agent knows. `loden status` shows these findings as notes; core/status.c writes the
 * facts, and agent/front.c those that only a running agent has. */
#include <string.h>

#include "core/doctor/check.h"

/* The fact is there, and says more than "none". Its value becomes the word. */
static bool says(struct ask *a, const char *name, const char *word)
{
	struct fact f;

	if (!ask_fact(a, name, &f) || strcmp(f.value, "none") == 0)
		return false;
	ask_prove(a, &f);
	ask_word(a, word, f.value);
	return true;
}

#define KEEPS_TRYING "# the agent keeps trying. Not known: any cause beyond what it says"

static bool agent_is_away(struct ask *a)
{
	ask_word(a, "agent",
		 facts_find(a->facts, "agent/run-dir", &(struct fact){0}) ? "other" : "usual");
	return says(a, "agent/silent", "why");
}

/* The same for a fact that is there only while it holds. */
static bool holds(struct ask *a, const char *name, const char *word)
{
	struct fact f;

	return facts_find(a->facts, name, &f) && says(a, name, word);
}

static bool configuration_is_bad(struct ask *a)
{
	return holds(a, "agent/bad-configuration", "problem");
}

static bool agent_is_not_ready(struct ask *a)
{
	return says(a, "agent/problem", "problem");
}

static bool agent_is_partly_ready(struct ask *a)
{
	return says(a, "agent/flaw", "problem");
}

/* The agent does not know what the zones of a firewall accept, and says that it "may drop" packets.
 * Other checks follow packets through all rules of nf_tables. */
static bool is_guess(struct ask *a, const struct fact *note)
{
	struct fact f;

	return (text_begins(note->value, "nf_tables ") ||
		text_begins(note->value, "iptables-legacy ")) &&
	       strstr(note->value, " may drop ") && facts_find(a->facts, "firewall/pods-out/", &f);
}

static bool agent_has_notes(struct ask *a)
{
	const char *at = NULL;
	struct fact note, source;
	bool found = false;

	ask_fact(a, "agent/source", &source);
	while (ask_next(a, &at, "agent/note/", &note)) {
		if (is_guess(a, &note) || (source.value[0] && strstr(note.value, source.value)))
			continue; /* other findings say it */
		ask_prove(a, &note);
		if (!found)
			ask_word(a, "note", note.value);
		found = true;
	}
	return found;
}

static bool flanneld_runs(struct ask *a)
{
	return says(a, "agent/flanneld", "process");
}

static bool flannel_rules_are_back(struct ask *a)
{
	return says(a, "agent/flanneld/rules-back", "age");
}

static bool backend_waits(struct ask *a)
{
	struct fact now;

	if (!says(a, "agent/backend/next", "next") || !ask_fact(a, "agent/backend", &now))
		return false;
	ask_word(a, "now", now.value);
	return true;
}

static bool change_is_stuck(struct ask *a)
{
	return holds(a, "agent/change/stuck", "problem");
}

static bool saved_state_is_unused(struct ask *a)
{
	return says(a, "agent/saved-state/unused", "why");
}

static bool lease_has_expired(struct ask *a)
{
	return ask_is(a, "agent/lease", "expired");
}

static bool many_leases_are_gone(struct ask *a)
{
	return says(a, "agent/leases/shrank", "shrank");
}

static bool pods_bypass_the_firewall(struct ask *a)
{
	struct fact bridge;

	if (!says(a, "agent/bridge/shortcuts", "n") || !ask_fact(a, "agent/bridge", &bridge))
		return false;
	ask_word(a, "bridge", bridge.value);
	return true;
}

static bool leases_are_malformed(struct ask *a)
{
	return says(a, "agent/leases/malformed", "n");
}

static bool change_is_refused(struct ask *a)
{
	return says(a, "agent/refused", "change");
}

#define GUARD_ELSEWHERE                                                                \
	"# let only the nodes reach the overlay's port, as in their security group.\n" \
	"# Then --vxlan-guard=false says so, and ends this warning"

static bool port_is_open(struct ask *a)
{
	return says(a, "agent/guard/source", "source");
}

static bool senders_are_unknown(struct ask *a)
{
	return says(a, "agent/guard/unknown", "nodes");
}

static bool guard_drops(struct ask *a, const char *key, const char *age_key)
{
	struct fact f;

	if (!says(a, key, "n") || !ask_fact(a, age_key, &f))
		return false;
	ask_word(a, "age", f.value);
	return true;
}

static bool packets_are_dropped(struct ask *a)
{
	return guard_drops(a, "agent/guard/dropped", "agent/guard/dropped/age");
}

static bool packets_of_pods_are_dropped(struct ask *a)
{
	return guard_drops(a, "agent/guard/pods", "agent/guard/pods/age");
}

/* Agents of earlier releases do not have the fact. */
static bool seal_has_no_rules(struct ask *a)
{
	struct fact f;

	return facts_find(a->facts, "agent/seal", &f) && ask_is(a, "agent/seal", "no nf_tables");
}

static bool clear_packets_come(struct ask *a)
{
	struct fact f;

	return facts_find(a->facts, "agent/seal/in", &f) &&
	       guard_drops(a, "agent/seal/in", "agent/seal/in/age");
}

static const struct check checks[] = {
	{
		.id = "agent-away",
		.severity = SEVERITY_FAULT,
		.found = agent_is_away,
		.cause = "The agent does not answer: {why}",
		.effect = "Nobody sets up or repairs the network of this node, and new nodes stay "
			  "unknown to it",
		.remedy = "{agent=usual}systemctl restart loden\n"
			  "{agent=other}# start the agent that you have named, or restart it\n"
			  "# or where it runs as a pod: kubectl -n kube-flannel get pods -o wide",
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
		.found = agent_is_not_ready,
		.cause = "The network of this node does not work: {problem}",
		.effect = "Pods on this node may not reach other nodes",
		.remedy = KEEPS_TRYING,
	},
	{
		.id = "configuration-refused",
		.severity = SEVERITY_FAULT,
		.found = configuration_is_bad,
		.cause = "The agent refuses the new {problem}",
		.effect = "The agent is not ready, and a node that starts without saved state gets "
			  "no network",
		.remedy = "# mend the configuration. loden plan FILE checks it beforehand",
	},
	{
		.id = "agent-partly-ready",
		.severity = SEVERITY_FAULT,
		.after = "flanneld-runs-too source-silent other-way-back no-handshake",
		.found = agent_is_partly_ready,
		.cause = "The network of this node works only in part: {problem}",
		.effect = "Some pods may not reach each other, or not soon",
		.remedy = KEEPS_TRYING,
	},
	{
		.id = "flanneld-runs-too",
		.severity = SEVERITY_FAULT,
		.found = flanneld_runs,
		.cause =
			"flanneld ({process}) keeps this node's network, too, and Loden leaves its "
			"firewall rules alone",
		.effect = "Two programs change the same routes",
		.remedy = "# to stay with Loden, stop flanneld, or delete its DaemonSet:\n"
			  "systemctl disable --now flanneld",
	},
	{
		.id = "flannel-rules-back",
		.severity = SEVERITY_RISK,
		.found = flannel_rules_are_back,
		.cause =
			"flannel's firewall rules came back {age} s ago. Either a flannel keeps "
			"this node's network, too, under another name or outside of this pod, or a "
			"program restores saved rules",
		.effect = "Two programs may change the same routes and rules",
		.remedy =
			"# stop that flannel. On k3s, set flannel-backend: none on all servers; a "
			"flag in the unit wins over config.yaml",
	},
	{
		.id = "backend-waits",
		.severity = SEVERITY_RISK,
		.found = backend_waits,
		.cause =
			"The configuration has Backend.Type {next} now, and this agent keeps {now} "
			"until it restarts",
		.effect = "Nodes that have restarted use another backend",
		.remedy = "# restart the agents of all nodes. Pods may not reach each other "
			  "meanwhile.\n"
			  "# loden plan FILE shows what this one will change",
	},
	{
		.id = "change-stuck",
		.severity = SEVERITY_FAULT,
		.found = change_is_stuck,
		.cause = "The change of backend does not go on: {problem}",
		.effect = "Packets take the old way meanwhile",
		.remedy =
			"# mend the cause, or put the earlier Backend back into the configuration",
	},
	{
		.id = "saved-state-unused",
		.severity = SEVERITY_RISK,
		.found = saved_state_is_unused,
		.cause = "The saved state is not used: {why}",
		.effect = "After a restart, this node waits for the source of its leases",
		.remedy = "",
	},
	{
		.id = "lease-expired",
		.severity = SEVERITY_FAULT,
		.found = lease_has_expired,
		.cause = "This node's lease has expired",
		.effect = "Another node may have its subnet by now",
		.remedy = "# another node may have its subnet by now. The agent renews the lease "
			  "as soon as etcd lets it",
	},
	{
		.id = "leases-vanished",
		.severity = SEVERITY_RISK,
		.found = many_leases_are_gone,
		.cause = "The list of leases shrank from {shrank}",
		.effect = "Nothing is removed until a second list confirms it",
		.remedy = "# nothing is removed until a second list confirms it",
	},
	{
		.id = "pods-not-isolated",
		.fix = "bridge-netfilter",
		.severity = SEVERITY_FAULT,
		.found = pods_bypass_the_firewall,
		.cause = "{n} port(s) of {bridge} are not isolated, and br_netfilter is absent or "
			 "off",
		.effect = "Their pods cannot reach services whose pod is on this node",
		.remedy = "# their pods cannot reach services whose pod is on this node.\n"
			  "# Restart these pods, or run:\n"
			  "modprobe br_netfilter && sysctl net.bridge.bridge-nf-call-iptables=1",
	},
	{
		.id = "leases-malformed",
		.severity = SEVERITY_FAULT,
		.found = leases_are_malformed,
		.cause = "{n} lease(s) of the last list could not be read, and their nodes were "
			 "left out",
		.effect = "Pods here do not reach these nodes",
		.remedy = "# the log names them:\n"
			  "journalctl -u loden -g malformed",
	},
	{
		.id = "change-refused",
		.severity = SEVERITY_RISK,
		.found = change_is_refused,
		.cause = "The kernel refused a change that is not essential: {change}",
		.effect = "Pods can talk without it",
		.remedy = "",
	},
	{
		.id = "vxlan-port-open",
		.severity = SEVERITY_RISK,
		.found = port_is_open,
		.cause = "The overlay is not guarded: this node {source}, so the addresses that "
			 "other nodes send from are not known either",
		.effect = "Any machine that reaches this node can send packets to pods",
		.remedy = GUARD_ELSEWHERE,
	},
	{
		.id = "senders-unknown",
		.severity = SEVERITY_RISK,
		.found = senders_are_unknown,
		.cause = "The overlay is not guarded: {nodes}, and it is not known which "
			 "addresses these send from",
		.effect = "Any machine that reaches this node can send packets to pods",
		.remedy = GUARD_ELSEWHERE,
	},
	{
		.id = "strangers-dropped",
		.severity = SEVERITY_RISK,
		.found = packets_are_dropped,
		.cause = "{n} packets to the overlay came from addresses that no node "
			 "publishes, and were dropped, the last ones {age} s ago",
		.effect = "If a node of this network sends them, its pods do not reach this node",
		.remedy = "# if a node of this network sends them (NAT, several interfaces), start "
			  "the agents with --vxlan-guard=false",
	},
	{
		.id = "vxlan-of-pods-dropped",
		.severity = SEVERITY_RISK,
		.found = packets_of_pods_are_dropped,
		.cause = "Pods sent {n} packets that other nodes would take for those of the "
			 "overlay. They were dropped, the last ones {age} s ago",
		.effect = "Such packets could pose as any pod. A tunnel in a pod that sends them "
			  "does not work",
		.remedy = "# if a pod has a tunnel of its own, give that another VNI, port or "
			  "protocol",
	},
	{
		.id = "clear-packets-dropped",
		.severity = SEVERITY_RISK,
		.found = clear_packets_come,
		.cause = "{n} packets from the address of a pod came in without encryption, and "
			 "were dropped, the last ones {age} s ago",
		.effect =
			"If pods of another node send them, these do not reach the address of this "
			"node",
		.remedy = "# such packets need masquerade: give all agents --ip-masq, and keep the "
			  "nodes out of --no-masq.\n"
			  "# Or flannel on another node still sends by a flannel.1 from before. "
			  "Delete that link there",
	},
	{
		.id = "clear-packets-pass",
		.severity = SEVERITY_RISK,
		.found = seal_has_no_rules,
		.cause = "This kernel has no nf_tables, so no rule drops packets of pods that are "
			 "not encrypted",
		.effect = "Such packets come in, and a stray route lets them out",
		.remedy = "modprobe nf_tables\n"
			  "# then restart the agent",
	},
	{
		.id = "agent-notes",
		.severity = SEVERITY_RISK,
		.found = agent_has_notes,
		.cause = "The agent notes: {note}",
		.effect = "Each note says what it affects, and what to do",
		.remedy = "",
	},
};

const struct check_group doctor_agent_checks = {"agent", checks, ARRAY_SIZE(checks)};
