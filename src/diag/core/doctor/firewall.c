/* SPDX-License-Identifier: Apache-2.0 */
/* Checks for firewalls that drop traffic which pods and Kubernetes need. diag/os/node/firewall.h
 * collects the facts, by evaluating the rules for sample packets. */
#include <string.h>

#include "diag/core/doctor/chain.h"
#include "diag/core/doctor/check.h"
#include "diag/core/doctor/cluster.h"
#include "model/firewall/fw_fix.h"

/* ---- which firewall drops the packets, and the commands that allow them ---- */

/* Returns the file from which the chain's rules are loaded at boot, or NULL if it is not known. */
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

/* Returns whether nftables.conf creates the chain's table, although the table has the name of an
 * iptables table. */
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

/* The traffic that one firewall drops. Each IP family may have a network and a port of its own. */
struct dropped {
	struct fact first;
	struct cidr networks[IPV__COUNT];
	unsigned ports[IPV__COUNT];
	size_t n_networks, n_ports;
	bool is_from_peers; /* the traffic is the overlay's incoming packets */
};

static void add_dropped(struct ask *a, const struct fact *f, struct dropped *d)
{
	const unsigned port = (unsigned)fact_number(f, "port");
	char word[FACT_VALUE_SIZE];
	struct cidr network;

	if (cidr_parse(fact_after(f, "network", word), &network)) {
		if (d->n_networks < IPV__COUNT && !cidr_eq(&d->networks[0], &network))
			d->networks[d->n_networks++] = network;
	} else if (d->n_ports < IPV__COUNT && d->ports[0] != port) {
		d->ports[d->n_ports++] = port;
		ask_fill(a, "port", fact_after(f, "port", word));
	}
}

/* Writes the commands that allow the traffic `x`. If `x` has neither a protocol nor a state, they
 * allow the pod networks. */
static void add_commands(const struct fw_fix *fix, struct fw_fix_traffic x, const struct dropped *d,
			 struct text *t)
{
	char network[CIDR_STRLEN];

	if (x.state) {
		fw_fix_allow(fix, &x, t);
	} else if (x.protocol) {
		for (size_t i = 0; i == 0 || i < d->n_ports; i++) {
			x.port = d->ports[i];
			if (d->is_from_peers)
				fw_fix_overlay(fix, &x, t);
			else
				fw_fix_allow(fix, &x, t);
		}
	} else if (x.hook == FW_HOOK_FORWARD) {
		fw_fix_forward(fix, d->networks, d->n_networks, t);
	} else {
		*(x.hook == FW_HOOK_INPUT ? &x.from : &x.to) = network;
		for (size_t i = 0; i < d->n_networks; i++) {
			cidr_format(&d->networks[i], network);
			x.v6 = !ip_is_v4(&d->networks[i].ip);
			fw_fix_allow(fix, &x, t);
		}
	}
}

/* Returns the nodes that the fix must name. Without an agent, only the sender of the dropped packet
 * is known. A fix for a protocol without ports names at least that one. */
static struct fw_fix_senders senders_of(const struct ask *a, const struct fact *dropped)
{
	struct fw_fix_senders senders = {0};
	char word[FACT_VALUE_SIZE];
	struct fact f;

	if (facts_find(a->facts, "agent/senders/direct", &f))
		text_add(&TEXT(senders.direct), "%s", f.value);
	if (facts_find(a->facts, "agent/senders/overlay", &f))
		text_add(&TEXT(senders.overlay), "%s", f.value);
	else if (fact_has(dropped, "protocol") && fact_after(dropped, "from", word)[0])
		text_add(&TEXT(senders.overlay), "%s/32", word);
	return senders;
}

/* Writes the commands of the fix. It also sets {owner}, and {kind} and {saved}, which select lines
 * of the fix. */
static void set_remedy(struct ask *a, const struct dropped *d, struct fw_fix_traffic x)
{
	static const char *const hooks[] = {[FW_HOOK_INPUT] = "input",
					    [FW_HOOK_FORWARD] = "forward",
					    [FW_HOOK_OUTPUT] = "output"};
	char owner[FACT_VALUE_SIZE], hook[FACT_VALUE_SIZE], zone[FACT_VALUE_SIZE],
		word[FACT_VALUE_SIZE];
	const struct fact *f = &d->first;
	const struct chain_place c = chain_of(f);
	const struct fw_fix_senders senders = senders_of(a, f);
	struct fw_fix fix = {.family = c.family,
			     .senders = &senders,
			     .table = c.table,
			     .chain = c.chain,
			     .iptables = c.iptables,
			     .ufw = fact_says(f, "of", "UFW"),
			     .no_reload = true /* --fix must keep firewalld's runtime rules */};

	x.v6 = strchr(fact_after(f, "to", word), ':');
	if (!fact_after(f, "hook", hook)[0])
		text_copy(hook, sizeof(hook), hooks[x.hook]);
	if (fact_after(f, "zone", word)[0])
		fix.zone = fact_unescape(word, strlen(word), zone);
	if (strcmp(fact_after(f, "of", owner), "iptables") == 0 &&
	    is_in_nftables_conf(a, &c, x.v6, hook)) {
		text_copy(owner, sizeof(owner), "nftables");
		fix.iptables = NULL;
	}
	ask_fill(a, "owner", owner);
	if (fix.ufw || strcmp(owner, "firewalld") == 0) {
		ask_fill(a, "kind", owner);
		/* Firewalld, even with its iptables backend. */
		fix.table = fix.ufw ? c.table : owner;
		if (!x.state) /* ufw and firewalld commands cannot match a conntrack state */
			add_commands(&fix, x, d, &a->commands);
	} else if (strcmp(owner, "nftables") != 0 &&
		   !(c.iptables && text_begins(owner, "iptables"))) {
		ask_fill(a, "kind", "other");
	} else if (!c.plain) {
		ask_fill(a, "kind", "unusual name");
	} else {
		fix.file = file_of(a, !fix.iptables, x.v6, hook);
		ask_fill(a, "kind", "plain rules");
		ask_fill(a, "saved", fix.file ?: "elsewhere");
		add_commands(&fix, x, d, &a->commands);
	}
}

/* Returns whether a firewall drops the packets of the fact list `packets`. Each dropping chain
 * becomes a proof. The fix makes the first dropping chain accept the traffic `x`, with the ports or
 * networks from the facts. */
static bool drops(struct ask *a, const char *packets, struct fw_fix_traffic x)
{
	struct dropped d = {.is_from_peers = strcmp(packets, "firewall/vxlan-in/") == 0};
	const char *at = NULL;
	struct fact f;

	while (ask_next(a, &at, packets, &f)) {
		ask_prove(a, &f);
		if (!d.first.name[0])
			d.first = f;
		if (strcmp(f.name, d.first.name) == 0 ||
		    (fact_says(&f, "of", "UFW") && fact_says(&d.first, "of", "UFW")))
			add_dropped(a, &f, &d);
	}
	if (d.first.name[0])
		set_remedy(a, &d, x);
	return d.first.name[0];
}

#define AT(name, ...) ((struct fw_fix_traffic){.hook = FW_HOOK_##name, __VA_ARGS__})

/* Returns whether the overlay uses an IP protocol of its own instead of a UDP port. */
static bool is_portless(const struct ask *a)
{
	const char *at = a->facts;
	struct fact net;

	return facts_next(&at, "network/", &net) && fact_has(&net, "protocol");
}

/* ---- the checks ---- */

static bool open_connections_are_dropped(struct ask *a)
{
	return drops(a, "firewall/open/", AT(INPUT, .state = FW_FIX_RELATED));
}

static bool port_is_closed(struct ask *a)
{
	return !is_portless(a) && drops(a, "firewall/vxlan-in/", AT(INPUT, .protocol = "udp"));
}

static bool sending_is_closed(struct ask *a)
{
	return !is_portless(a) && drops(a, "firewall/vxlan-out/", AT(OUTPUT, .protocol = "udp"));
}

static bool protocol_is_closed(struct ask *a)
{
	return is_portless(a) && drops(a, "firewall/vxlan-in/", AT(INPUT, .protocol = "4"));
}

static bool protocol_is_not_sent(struct ask *a)
{
	return is_portless(a) && drops(a, "firewall/vxlan-out/", AT(OUTPUT, .protocol = "4"));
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

/* Returns whether the node at this address may be NotReady. The agent's condition "peer-down" names
 * only the first NotReady node. A silent node that is Ready appears in another condition. */
static bool may_be_down(const char *facts, const char *address)
{
	bool any_down = false;

	for (struct fact f; facts_next(&facts, "agent/condition/", &f);) {
		if (fact_says(&f, "id", "peer-down"))
			any_down = true;
		else if (fact_says(&f, "peer", address))
			return false;
	}
	return any_down;
}

/* Returns whether a WireGuard peer has no handshake. Idle peers need no handshake. So a peer counts
 * only if a handshake went unanswered, or if a firewall drops the overlay's packets. */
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
		if (may_be_down(a->facts, fact_after(&f, "at", word)))
			continue;
		ask_prove(a, &f);
		ask_fill(a, "node", fact_after(&f, "at", word));
		found = true;
	}
	if (found && ask_network(a, "port", word))
		ask_fill(a, "port", word);
	return found;
}

static bool pods_are_not_forwarded(struct ask *a)
{
	return drops(a, "firewall/pods-out/", AT(FORWARD)) ||
	       drops(a, "firewall/pods-in/", AT(FORWARD));
}

static bool node_cannot_reach_pods(struct ask *a)
{
	return drops(a, "firewall/node-to-pods/", AT(OUTPUT));
}

static bool pods_cannot_reach_node(struct ask *a)
{
	/* Talos' firewall opens single ports, and blocks pods from all other ports on purpose. */
	const bool is_intended = is_dropped(a, "firewall/pods-to-node/inet/talos/");

	return drops(a, "firewall/pods-to-api/", AT(INPUT)) ||
	       (!is_intended && drops(a, "firewall/pods-to-node/", AT(INPUT)));
}

/* Returns whether a firewall drops packets after DNAT, although packets without DNAT pass. Other
 * checks report a firewall that drops both. */
static bool dnat_is_dropped(struct ask *a)
{
	const bool node_sends =
		!is_dropped(a, "firewall/vxlan-out/") && !is_dropped(a, "firewall/node-to-pods/");

	if (!cluster_is_expected(a))
		return false;
	if (node_sends && drops(a, "firewall/node-dnat/", AT(OUTPUT, .state = FW_FIX_DNAT)))
		return true;
	return cluster_has_pod_network(a) && !is_dropped(a, "firewall/pods-out/") &&
	       drops(a, "firewall/pods-dnat/", AT(FORWARD, .state = FW_FIX_DNAT));
}

static bool kubelet_is_closed(struct ask *a)
{
	return drops(a, "firewall/kubelet/", AT(INPUT, .protocol = "tcp"));
}

static bool api_is_closed(struct ask *a)
{
	return drops(a, "firewall/api/", AT(INPUT, .protocol = "tcp"));
}

/* Returns whether a fact about dropped packets has the word `reason` after the word `before`. */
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
			ask_fill(a, "tool", c.iptables ? c.iptables : "iptables");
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
		ask_fill(a, "table", c.table);
		ask_fill(a, "chain", c.chain);
		ask_fill(a, "kind", c.plain ? "nftables" : "unusual name");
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
		ask_fill(a, "file", files[i]);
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
		ask_fill(a, "file", files[i]);
		return true;
	}
	return false;
}

static const struct check checks[] = {
	{FAULT_KUBE_FIREWALL_DAMAGED, kube_firewall_is_damaged, .pre = true},
	{FAULT_UFW_OFF_BUT_DROPS, ufw_is_off_and_drops, .pre = true},
	{FAULT_OPEN_CONNECTIONS_DROPPED, open_connections_are_dropped, .pre = true,
	 .fix = "firewall"},
	{FAULT_VXLAN_PORT_CLOSED, port_is_closed, .pre = true, .overlay = true, .fix = "firewall"},
	{FAULT_VXLAN_SENDING_CLOSED, sending_is_closed, .pre = true, .overlay = true,
	 .fix = "firewall"},
	{FAULT_HANDSHAKE_MISSING, handshake_is_missing},
	{FAULT_IPIP_CLOSED, protocol_is_closed, .pre = true, .overlay = true, .fix = "firewall"},
	{FAULT_IPIP_SENDING_CLOSED, protocol_is_not_sent, .pre = true, .overlay = true,
	 .fix = "firewall"},
	{FAULT_PODS_NOT_FORWARDED, pods_are_not_forwarded, .fix = "firewall"},
	{FAULT_NODE_TO_PODS_CLOSED, node_cannot_reach_pods, .fix = "firewall"},
	{FAULT_PODS_TO_NODE_CLOSED, pods_cannot_reach_node, .fix = "firewall"},
	{FAULT_DNAT_DROPPED, dnat_is_dropped, .pre = true},
	{FAULT_API_PORT_CLOSED, api_is_closed, .fix = "firewall"},
	{FAULT_KUBELET_PORT_CLOSED, kubelet_is_closed, .fix = "firewall"},
	{FAULT_BRIDGE_RULES_DROP, bridge_drops, .pre = true},
	{FAULT_RELOAD_DELETES_RULES, reload_deletes_rules, .pre = true},
	{FAULT_BOOT_RESTORES_OLD_RULES, boot_restores_old_rules, .pre = true},
};

const struct check_group doctor_firewall_checks = {checks, ARRAY_SIZE(checks)};
