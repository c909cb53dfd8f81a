/* SPDX-License-Identifier: Apache-2.0 */
/* Firewalls that drop what pods and Kubernetes need. diag/os/doctor/firewall.h collects the facts:
 * it follows packets through the rules. */
#include <string.h>

#include "diag/core/doctor/chain.h"
#include "diag/core/doctor/check.h"
#include "diag/core/doctor/cluster.h"

/* ---- who drops, and how that program is told to accept ---- */

/* The file from which the chain's rules come at boot; NULL = it is not known. */
static const char *file_of(struct ask *a, bool nftables, bool v6, const char *hook)
{
	static const char *const files[2][4] = {
		{"/etc/iptables/rules.v4", "/etc/sysconfig/iptables", "/etc/iptables/rules.v6",
		 "/etc/sysconfig/ip6tables"},
		{"/etc/nftables.conf", "/etc/sysconfig/nftables.conf"},
	};

	for (size_t i = v6 && !nftables ? 2 : 0; i < (v6 || nftables ? 4U : 2U); i++) {
		const char *path = files[nftables][i];
		struct fact f;

		if (path && facts_find(a->facts, path, &f) && fact_has(&f, "loaded-by") &&
		    (!nftables || fact_has(&f, hook)))
			return path;
	}
	return NULL;
}

/* Does nftables.conf make this table, although it has a name of iptables? */
static bool is_in_nftables_conf(struct ask *a, const struct chain_place *c, bool v6,
				const char *hook)
{
	const char *file = file_of(a, true, v6, hook), *tables;
	char all[FACT_VALUE_SIZE + 4], table[FACT_VALUE_SIZE];
	struct fact f;

	if (!file || file_of(a, false, v6, hook) || !facts_find(a->facts, file, &f) ||
	    !*(tables = fact_rest(&f, "tables")))
		return false;
	text_add(&TEXT(all), "; %s;", tables);
	text_add(&TEXT(table), "; %s %s;", c->family, c->table);
	return strstr(all, table);
}

/* Gives values to {owner}, to {kind} and {saved}, which choose the lines of the remedy, and to
 * their words. */
static void set_kind(struct ask *a, const struct fact *f, const char *owner, const char *hook)
{
	char word[FACT_VALUE_SIZE];
	const bool v6 = strchr(fact_after(f, "to", word), ':') != NULL;
	struct chain_place c = chain_of(f);
	const char *file;

	if (strcmp(owner, "iptables") == 0 && is_in_nftables_conf(a, &c, v6, hook)) {
		owner = "nftables";
		c.iptables = NULL;
	}
	ask_word(a, "owner", owner);
	if (strcmp(owner, "firewalld") == 0) {
		ask_word(a, "kind", owner);
		ask_word(a, "zoned", fact_after(f, "zone", word)[0] ? "firewalld" : "no zone");
		ask_word(a, "zone", word);
		return;
	}
	if (strcmp(owner, "nftables") != 0 && !(c.iptables && text_begins(owner, "iptables"))) {
		ask_word(a, "kind", strcmp(owner, "UFW") == 0 ? owner : "other");
		return;
	}
	if (!c.plain) {
		ask_word(a, "kind", "unusual name");
		return;
	}
	file = file_of(a, !c.iptables, v6, hook);
	ask_word(a, "kind",
		 !c.iptables			  ? "nftables"
		 : strcmp(c.table, "filter") == 0 ? "iptables"
						  : "iptables -t");
	ask_word(a, "saved", !file ? "elsewhere" : c.iptables ? "iptables-save" : "nftables.conf");
	ask_word(a, "tool", c.iptables ? c.iptables : c.family);
	ask_word(a, "ip", v6 ? "ip6" : "ip");
	ask_word(a, "table", c.table);
	ask_word(a, "chain", c.chain);
	if (file)
		ask_word(a, "file", file);
}

static void add_network(struct ask *a, const struct fact *f, const char *network)
{
	char rule[2 * FACT_VALUE_SIZE];

	ask_word(a, "net", network);
	text_add(&TEXT(rule), FIREWALLD_RULE, strchr(network, ':') ? 6 : 4, network);
	if (fact_says(f, "of", "firewalld"))
		ask_word(a, "rule", rule);
}

/* Does a firewall drop these packets? All chains that do are proofs, the first one gets the words.
 */
static bool drops(struct ask *a, const char *packets, const char *hook)
{
	char first[FACT_VALUE_SIZE] = "", port[FACT_VALUE_SIZE] = "", net[FACT_VALUE_SIZE] = "";
	const char *at = NULL;
	struct fact f;

	while (ask_next(a, &at, packets, &f)) {
		char owner[FACT_VALUE_SIZE], value[FACT_VALUE_SIZE];
		const bool same = strcmp(f.name, first) == 0 || fact_says(&f, "of", first);
		const bool managed = fact_says(&f, "of", "UFW") || fact_says(&f, "of", "firewalld");

		ask_prove(a, &f);
		if (same && managed && net[0] && !fact_says(&f, "network", net))
			add_network(a, &f, fact_after(&f, "network", net));
		/* Each family may have a port of its own. One program or chain opens both. */
		if (port[0] && !fact_says(&f, "port", port) && same)
			ask_word(a, "port", fact_after(&f, "port", port));
		if (first[0])
			continue;
		set_kind(a, &f, fact_after(&f, "of", owner),
			 fact_after(&f, "hook", value)[0] ? value : hook);
		text_copy(first, sizeof(first), strcmp(owner, "UFW") == 0 ? owner : f.name);
		if (fact_after(&f, "network", net)[0])
			add_network(a, &f, net);
		else
			ask_word(a, "port", fact_after(&f, "port", port));
	}
	return first[0];
}

/* Has the overlay a protocol of its own, in place of a UDP port? */
static bool is_portless(const struct ask *a)
{
	const char *at = a->facts;
	struct fact net;

	return facts_next(&at, "network/", &net) && fact_has(&net, "protocol");
}

/* ---- the checks ---- */

static bool open_connections_are_dropped(struct ask *a)
{
	return drops(a, "firewall/open/", "input");
}

static bool port_is_closed(struct ask *a)
{
	return !is_portless(a) && drops(a, "firewall/vxlan-in/", "input");
}

static bool sending_is_closed(struct ask *a)
{
	return !is_portless(a) && drops(a, "firewall/vxlan-out/", "output");
}

static bool protocol_is_closed(struct ask *a)
{
	return is_portless(a) && drops(a, "firewall/vxlan-in/", "input");
}

static bool protocol_is_not_sent(struct ask *a)
{
	return is_portless(a) && drops(a, "firewall/vxlan-out/", "output");
}

static bool is_dropped(const struct ask *a, const char *packets)
{
	const char *at = a->facts;
	struct fact f;

	while (facts_next(&at, packets, &f)) {
		if (text_begins(f.value, "drops"))
			return true;
	}
	return false;
}

/* Peers that have nothing to say need no handshake. That counts only if they could not have one. */
static bool handshake_is_missing(struct ask *a)
{
	const bool closed =
		is_dropped(a, "firewall/vxlan-in/") || is_dropped(a, "firewall/vxlan-out/");
	char word[FACT_VALUE_SIZE];
	const char *at = a->facts;
	bool encrypted = false, found = false;
	struct fact f;

	while (facts_next(&at, "network/", &f) && fact_has(&f, "encrypted"))
		encrypted = true;
	for (at = NULL; encrypted && ask_next(a, &at, "handshake/", &f);) {
		if (!closed && !fact_has(&f, "unanswered"))
			continue;
		ask_prove(a, &f);
		ask_word(a, "node", fact_after(&f, "at", word));
		found = true;
	}
	if (found && ask_network(a, "port", word))
		ask_word(a, "port", word);
	return found;
}

static bool pods_are_not_forwarded(struct ask *a)
{
	return drops(a, "firewall/pods-out/", "forward") ||
	       drops(a, "firewall/pods-in/", "forward");
}

static bool node_cannot_reach_pods(struct ask *a)
{
	return drops(a, "firewall/node-to-pods/", "output");
}

static bool pods_cannot_reach_node(struct ask *a)
{
	/* Talos' firewall opens single ports, and is meant to keep pods from all others. */
	const bool is_intended = is_dropped(a, "firewall/pods-to-node/inet/talos/");

	return drops(a, "firewall/pods-to-api/", "input") ||
	       (!is_intended && drops(a, "firewall/pods-to-node/", "input"));
}

/* Blames DNAT only where packets without it pass. Other checks report the rest. */
static bool dnat_is_dropped(struct ask *a)
{
	const bool node_sends =
		!is_dropped(a, "firewall/vxlan-out/") && !is_dropped(a, "firewall/node-to-pods/");

	if (!cluster_is_expected(a))
		return false;
	if (node_sends && drops(a, "firewall/node-dnat/", "output"))
		return true;
	return cluster_has_pod_network(a) && !is_dropped(a, "firewall/pods-out/") &&
	       drops(a, "firewall/pods-dnat/", "forward");
}

static bool kubelet_is_closed(struct ask *a)
{
	return drops(a, "firewall/kubelet/", "input");
}

static bool api_is_closed(struct ask *a)
{
	return drops(a, "firewall/api/", "input");
}

/* One chain of these drops for `reason`. */
static bool any_drops(struct ask *a, const char *before, const char *reason)
{
	static const char *const packets[] = {"firewall/vxlan-in/", "firewall/vxlan-out/",
					      "firewall/kubelet/", "firewall/api/"};

	for (size_t i = 0; i < ARRAY_SIZE(packets); i++) {
		const char *at = NULL;
		char value[FACT_VALUE_SIZE];
		struct chain_place c;
		struct fact f;

		while (ask_next(a, &at, packets[i], &f)) {
			if (strcmp(fact_after(&f, before, value), reason) != 0)
				continue;
			ask_prove(a, &f);
			c = chain_of(&f);
			ask_word(a, "tool", c.iptables ? c.iptables : "iptables");
			return true;
		}
	}
	return false;
}

static bool kube_firewall_is_damaged(struct ask *a)
{
	return any_drops(a, "chain", "KUBE-FIREWALL");
}

static bool ufw_is_off_and_drops(struct ask *a)
{
	return ask_is(a, "/etc/ufw/ufw.conf", "enabled=no") && any_drops(a, "of", "UFW");
}

static bool bridge_drops(struct ask *a)
{
	const char *at = NULL;
	struct fact f;
	bool found = false;

	while (ask_next(a, &at, "firewall/bridge/", &f)) {
		struct chain_place c;

		ask_prove(a, &f);
		if (found)
			continue;
		found = true;
		c = chain_of(&f);
		ask_word(a, "table", c.table);
		ask_word(a, "chain", c.chain);
		ask_word(a, "kind", c.plain ? "nftables" : "unusual name");
		ask_word(a, "policy", "{ policy accept; }");
	}
	return found;
}

static bool reload_deletes_rules(struct ask *a)
{
	static const char *const files[] = {"/etc/nftables.conf", "/etc/sysconfig/nftables.conf"};

	for (size_t i = 0; i < ARRAY_SIZE(files); i++) {
		struct fact f;

		if (!ask_fact(a, files[i], &f) || !fact_has(&f, "flush-ruleset") ||
		    !fact_has(&f, "loaded-by"))
			continue;
		ask_prove(a, &f);
		ask_word(a, "file", files[i]);
		return true;
	}
	return false;
}

static bool boot_restores_old_rules(struct ask *a)
{
	static const char *const files[] = {"/etc/iptables/rules.v4", "/etc/iptables/rules.v6",
					    "/etc/sysconfig/iptables", "/etc/sysconfig/ip6tables"};

	for (size_t i = 0; i < ARRAY_SIZE(files); i++) {
		char n[FACT_VALUE_SIZE];
		struct fact f;

		if (!ask_fact(a, files[i], &f) || !fact_has(&f, "loaded-by") ||
		    fact_after(&f, "kubernetes", n)[0] == '0')
			continue;
		ask_prove(a, &f);
		ask_word(a, "file", files[i]);
		return true;
	}
	return false;
}

/* ---- remedies ---- */

#define OTHER "{kind=other}# only {owner} can change these rules: configure it to accept them\n"

#define KEEP_SSH "# do not flush the rules over ssh: a DROP policy stays, and locks you out\n"
#define DENY_FIRST                                                                   \
	"{kind=UFW}# an earlier deny rule takes precedence: ufw status numbered\n"   \
	"{kind=firewalld}# a rich rule that rejects takes precedence: firewall-cmd " \
	"--list-all-zones\n"

/* The API server and its clients need not be nodes, so their addresses are not known. */
#define ANY_SOURCE "# this admits any source; on an untrusted network, limit it to your own\n"

#define UNUSUAL                                                                                    \
	"{kind=unusual name}# nft cannot address this chain by name. Edit the configuration that " \
	"creates it:\n"                                                                            \
	"{kind=unusual name}nft -a list ruleset\n"

/* Puts a rule in front of all others, now and in the file that is loaded at boot. */
#define ACCEPT(iptables, nft)                                                                 \
	"{kind=iptables}{tool} -I {chain} " iptables " -j ACCEPT\n"                           \
	"{kind=iptables -t}{tool} -t {table} -I {chain} " iptables " -j ACCEPT\n"             \
	"{kind=nftables}nft insert rule {tool} {table} {chain} " nft " accept\n"              \
	"{saved=iptables-save}loden edit {file} iptables-rule {ip} {table} {chain} " iptables \
	" -j ACCEPT\n"                                                                        \
	"{saved=nftables.conf}loden edit {file} nft-rule {tool} {table} {chain} " nft " accept\n"

#define ELSE                                                                                     \
	"{saved=elsewhere}# also add this rule to the firewall configuration that is loaded at " \
	"boot\n" UNUSUAL OTHER

#define ACCEPT_PORT(protocol) ACCEPT("-p " protocol " --dport {port}", protocol " dport {port}")

/* `side` is "s" or "d", for source and destination. */
#define ACCEPT_PODS(side) ACCEPT("-" side " {net}", "{ip} " side "addr {net}")

#define OPEN_PORT(protocol)                                                                     \
	"{kind=UFW}ufw allow {port}/" protocol "\n"                                             \
	"{zoned=firewalld}firewall-cmd --zone={zone} --add-port={port}/" protocol "\n"          \
	"{zoned=firewalld}firewall-cmd --permanent --zone={zone} "                              \
	"--add-port={port}/" protocol "\n"                                                      \
	"{zoned=no zone}# open the port in the uplink's zone. firewall-cmd --get-active-zones " \
	"names it\n" ACCEPT_PORT(protocol) ELSE DENY_FIRST KEEP_SSH

/* The command ufw takes only a few protocols, by name. */
#define ACCEPT_IPIP(hook)                                                                     \
	"{kind=UFW}loden edit /etc/ufw/before.rules iptables-rule ip filter ufw-before-" hook \
	" -p 4 -j ACCEPT\n"                                                                   \
	"{kind=UFW}ufw reload\n" ACCEPT("-p 4", "meta l4proto 4") ELSE

#define BY_POLICY \
	"{kind=firewalld}# a firewalld policy drops them: firewall-cmd --list-all-policies\n"

#define TRUST_PODS                                                            \
	"{kind=firewalld}firewall-cmd --zone=trusted --change-source={net}\n" \
	"{kind=firewalld}firewall-cmd --permanent --zone=trusted --change-source={net}\n"
/* --fix runs this, so it must not reload: that would discard the runtime rules of others. */
// clang-format off
#define FORWARD_PODS \
	"{kind=firewalld}# allow forwarding from pods:\n" \
	FIREWALLD_FORWARD("{kind=firewalld}", "{net}", "{rule}") \
	"{kind=firewalld}# that needs firewall-cmd --reload. Until then, trust pods entirely:\n" \
	"{kind=firewalld}firewall-cmd --zone=trusted --add-source={net}\n"
// clang-format on

/* NodePorts, host ports and, without an overlay, other nodes need a rule for the destination. */
#define ROUTED(kind) \
	"{kind=" kind "}# as with flannel, any host with a route to the pods reaches them\n"
#define ANY_ROUTED_HOST ROUTED("UFW") ROUTED("iptables") ROUTED("iptables -t") ROUTED("nftables")

#define CAUSES "kube-firewall-damaged ufw-off-but-drops"

static const struct check checks[] = {
	{
		.id = "kube-firewall-damaged",
		.severity = SEVERITY_BROKEN,
		.pre = true,
		.found = kube_firewall_is_damaged,
		.cause = "The chain KUBE-FIREWALL drops every packet, because a rule in it has "
			 "lost its condition",
		.effect = "This node sends and receives nothing",
		.remedy = "# two versions of iptables have rewritten each other's rules\n"
			  "{tool} -D KUBE-FIREWALL -j DROP",
	},
	{
		.id = "ufw-off-but-drops",
		.severity = SEVERITY_FAULT,
		.pre = true,
		.found = ufw_is_off_and_drops,
		.cause = "UFW is disabled, but its rules are still there and drop packets",
		.effect = "Traffic is still blocked, although ufw status says inactive",
		.remedy = "ufw disable\n"
			  "# if UFW is no longer installed, a reboot removes its rules",
	},
	{
		.id = "open-connections-dropped",
		.fix = "firewall",
		.severity = SEVERITY_BROKEN,
		.pre = true,
		.after = CAUSES,
		.found = open_connections_are_dropped,
		.cause = "{owner} drops packets of established connections",
		.effect = "Connections from and to this node hang, or end in a TLS handshake "
			  "timeout",
		.remedy = "# flushing the rules leaves the DROP policy in place\n"
			  "{kind=UFW}ufw reload\n"
			  "{kind=firewalld}firewall-cmd --reload\n" ACCEPT(
				  "-m conntrack --ctstate RELATED,ESTABLISHED",
				  "ct state established,related") ELSE,
	},
	{
		.id = "vxlan-port-closed",
		.fix = "firewall",
		.severity = SEVERITY_BROKEN,
		.overlay = true,
		.pre = true,
		.after = CAUSES,
		.found = port_is_closed,
		.cause = "{owner} drops overlay traffic from other nodes to UDP port {port}",
		.effect = "Pods on this node receive no traffic from pods on other nodes",
		.remedy = OPEN_PORT("udp"),
	},
	{
		.id = "vxlan-sending-closed",
		.fix = "firewall",
		.severity = SEVERITY_BROKEN,
		.overlay = true,
		.pre = true,
		.after = CAUSES,
		.found = sending_is_closed,
		.cause = "{owner} drops outgoing overlay traffic to UDP port {port}",
		.effect = "Pods on this node reach no pod on another node",
		.remedy = "{kind=UFW}ufw allow out {port}/udp\n" BY_POLICY ACCEPT_PORT("udp") ELSE,
	},
	{
		.id = "no-handshake",
		.severity = SEVERITY_FAULT,
		.after = CAUSES " vxlan-port-closed vxlan-sending-closed",
		.found = handshake_is_missing,
		.cause = "WireGuard has no handshake with {node}",
		.effect = "Pods here and there do not reach each other. Traffic is never sent "
			  "unencrypted instead",
		.remedy = "# check that the node is up, that firewalls allow UDP port {port}, and "
			  "that both have the same PSK.\n"
			  "# Nodes behind different NATs need Backend.Relay",
	},
	{
		.id = "ipip-closed",
		.fix = "firewall",
		.severity = SEVERITY_BROKEN,
		.overlay = true,
		.pre = true,
		.after = CAUSES,
		.found = protocol_is_closed,
		.cause = "{owner} drops the ipip packets of other nodes, IP protocol 4",
		.effect = "Pods on this node receive no traffic from pods on other nodes",
		.remedy =
			"{zoned=firewalld}firewall-cmd --zone={zone} --add-protocol=4\n"
			"{zoned=firewalld}firewall-cmd --permanent --zone={zone} --add-protocol=4\n"
			"{zoned=no zone}# allow the protocol in the uplink's zone. firewall-cmd "
			"--get-active-zones names it\n" ACCEPT_IPIP("input") KEEP_SSH,
	},
	{
		.id = "ipip-sending-closed",
		.fix = "firewall",
		.severity = SEVERITY_BROKEN,
		.overlay = true,
		.pre = true,
		.after = CAUSES,
		.found = protocol_is_not_sent,
		.cause = "{owner} drops the ipip packets that this node sends, IP protocol 4",
		.effect = "Pods on this node reach no pod on another node",
		.remedy = BY_POLICY ACCEPT_IPIP("output"),
	},
	{
		.id = "pods-not-forwarded",
		.fix = "firewall",
		.severity = SEVERITY_BROKEN,
		.after = CAUSES,
		.found = pods_are_not_forwarded,
		.cause = "{owner} drops forwarded pod traffic",
		.effect = "Pods on this node and on other nodes do not reach each other",
		.remedy = "{kind=UFW}ufw route allow from {net}\n"
			  "{kind=UFW}ufw route allow to {net}\n" FORWARD_PODS ACCEPT_PODS("s")
				  ACCEPT_PODS("d") ANY_ROUTED_HOST ELSE,
	},
	{
		.id = "node-to-pods-closed",
		.fix = "firewall",
		.severity = SEVERITY_BROKEN,
		.after = CAUSES,
		.found = node_cannot_reach_pods,
		.cause = "{owner} drops traffic from this node to its pods",
		.effect = "Liveness probes fail, so kubelet keeps restarting healthy pods",
		.remedy = "{kind=UFW}ufw allow out to {net}\n" BY_POLICY ACCEPT_PODS("d") ELSE,
	},
	{
		.id = "pods-to-node-closed",
		.fix = "firewall",
		.severity = SEVERITY_FAULT,
		.after = CAUSES,
		.found = pods_cannot_reach_node,
		.cause = "{owner} drops traffic from pods to their own node",
		.effect = "Pods on this node do not reach the services of the node itself, such as "
			  "the API server",
		.remedy = "# this opens all ports of the node to pods:\n"
			  "{kind=UFW}ufw allow from {net}\n" TRUST_PODS ACCEPT_PODS("s")
				  ELSE DENY_FIRST KEEP_SSH,
	},
	{
		.id = "dnat-dropped",
		.severity = SEVERITY_BROKEN,
		.pre = true,
		.after = CAUSES,
		.found = dnat_is_dropped,
		.cause = "{owner} blocks connections whose destination was changed by DNAT",
		.effect = "Host ports fail on this node, and so do Services, unless kube-proxy "
			  "uses IPVS",
		.remedy =
			"{kind=firewalld}# StrictForwardPorts=yes does that. Without it, the ports "
			"that containers publish are open:\n"
			"{kind=firewalld}loden edit /etc/firewalld/firewalld.conf comment-out "
			"'StrictForwardPorts[[:blank:]]*=.*'\n"
			"{kind=firewalld}firewall-cmd --reload\n"
			"{kind=UFW}# remove the rule with --ctstate DNAT from the files in "
			"/etc/ufw, then:\n"
			"{kind=UFW}ufw reload\n" ACCEPT("-m conntrack --ctstate DNAT",
							"ct status dnat") ELSE,
	},
	{
		.id = "api-port-closed",
		.fix = "firewall",
		.severity = SEVERITY_FAULT,
		.after = CAUSES,
		.found = api_is_closed,
		.cause = "{owner} blocks TCP port {port}, where the API server listens",
		.effect = "Other nodes cannot join the cluster or report to it",
		.remedy = OPEN_PORT("tcp") ANY_SOURCE,
	},
	{
		.id = "kubelet-port-closed",
		.fix = "firewall",
		.severity = SEVERITY_FAULT,
		.after = CAUSES,
		.found = kubelet_is_closed,
		.cause = "{owner} blocks TCP port {port}, where kubelet listens",
		.effect = "kubectl logs, exec and top can time out for pods on this node",
		.remedy = OPEN_PORT("tcp") ANY_SOURCE,
	},
	{
		.id = "bridge-rules-drop",
		.severity = SEVERITY_BROKEN,
		.pre = true,
		.found = bridge_drops,
		.cause = "The nftables chain {table} {chain} drops every packet on every bridge",
		.effect = "Pods on this node reach nothing, not even their own node",
		.remedy = "{kind=nftables}nft chain bridge {table} {chain} {policy}\n"
			  "{kind=nftables}# also remove it from the configuration that is loaded "
			  "at boot\n" UNUSUAL,
	},
	{
		.id = "reload-deletes-rules",
		.severity = SEVERITY_RISK,
		.pre = true,
		.found = reload_deletes_rules,
		.cause = "nftables.service deletes the firewall rules of all programs when it is "
			 "restarted",
		.effect = "Services and published ports then fail until kube-proxy and others "
			  "write their rules again",
		.remedy = "# let it replace only its own tables, not those of others:\n"
			  "loden edit {file} nft-own-tables",
	},
	{
		.id = "boot-restores-old-rules",
		.severity = SEVERITY_RISK,
		.pre = true,
		.found = boot_restores_old_rules,
		.cause = "The saved firewall rules in {file} contain stale Kubernetes rules",
		.effect = "After a reboot they can send packets to pods that no longer exist, or "
			  "drop them",
		.remedy = "# delete these lines from the file, unless you wrote them:\n"
			  "grep -nE 'KUBE-|CNI-|cali[-:]|CILIUM_' {file}",
	},
};

const struct check_group doctor_firewall_checks = {"firewall", checks, ARRAY_SIZE(checks)};
