/* SPDX-License-Identifier: Apache-2.0 */
/* What other pod networks have left behind. It may be deleted if {kind} is "gone". */
#include <string.h>

#include "diag/core/doctor/chain.h"
#include "diag/core/doctor/check.h"

static const struct network {
	const char *name;
	const char *links;	 /* their names, a line each */
	const char *chains;	 /* the fact about its chains; NULL = there is none */
	const char *prefixes;	 /* of the names of these chains, for grep -E */
	const char *plugin;	 /* in its CNI configuration, or in the name of that */
	const char *pods;	 /* the names of its pods' links: this, and hex digits */
	const char *programs[7]; /* one of these runs if the network is in use */
} networks[] = {
	/* cilium_net is the other end of cilium_host, and goes with it. */
	{"Cilium",
	 "cilium_host\ncilium_vxlan\ncilium_geneve",
	 "firewall/chains-of/cilium",
	 "(OLD_)?CILIUM_",
	 "cilium-cni",
	 "lxc",
	 {"cilium-agent"}},
	{"Calico",
	 "vxlan.calico\nvxlan-v6.calico\nwireguard.cali",
	 "firewall/chains-of/calico",
	 "cali-",
	 "calico",
	 "cali",
	 {"calico-node", "calico-felix", "canal"}},
	{"Weave Net",
	 "weave\nvethwe-bridge",
	 "firewall/chains-of/weave",
	 "WEAVE",
	 "weave-net",
	 "vethwepl",
	 {"weaver", "weave-npc"}},
	/* k3s and its relatives contain kube-router's network policies. */
	{"kube-router",
	 "kube-bridge\nkube-dummy-if",
	 "firewall/chains-of/kube-router",
	 "KUBE-ROUTER-|KUBE-POD-FW-|KUBE-NWPLCY-",
	 "kuberouter",
	 NULL,
	 {"kube-router", "k3s", "k3s-server", "k3s-agent", "k0s", "rke2"}},
	{"Antrea", "antrea-gw0\nantrea-tun0", NULL, NULL, "antrea", NULL, {"antrea-agent"}},
};

/* It may be in use together with ours, as Calico's policies are. */
static bool is_gone(struct ask *a, const struct network *n)
{
	for (const char *const *program = n->programs; *program; program++) {
		if (ask_runs(a, *program))
			return false;
	}
	return !a->missing.len;
}

/* Does the network still have a CNI configuration? If so, its agent may only be restarting. */
static bool is_configured(const struct ask *a, const struct network *n)
{
	const char *at = a->facts;
	struct fact f;

	while (facts_next(&at, "cni/conf/", &f)) {
		if (fact_has(&f, n->plugin) || strstr(f.name, n->plugin))
			return true;
	}
	return !facts_find(a->facts, "cni/conf/", &f) || f.value[0] == '?';
}

static bool is_of(const struct network *n, const char *link)
{
	return text_has_line(n->links, link, strlen(link));
}

static bool is_pod_of(const struct network *n, const struct fact *link)
{
	const char *name = link->name + strlen("link/");
	const size_t begin = n->pods ? strlen(n->pods) : 0;
	char bridge[FACT_VALUE_SIZE];

	if (*fact_after(link, "on", bridge))
		return is_of(n, bridge) && !is_of(n, name);
	return begin && strncmp(name, n->pods, begin) == 0 && name[begin] &&
	       !name[begin + strspn(name + begin, "0123456789abcdef")];
}

/* Pods outlive the agent of their network. The first of their links becomes a proof. */
static bool has_pods(struct ask *a, const struct network *n)
{
	const char *at = NULL;
	struct fact f;

	while (ask_next(a, &at, "link/", &f)) {
		if (is_pod_of(n, &f)) {
			ask_prove(a, &f);
			return true;
		}
	}
	return a->missing.len;
}

/* The value of {kind}. */
static const char *state_of(struct ask *a, const struct network *n)
{
	if (is_configured(a, n))
		return "configured";
	return has_pods(a, n) ? "used" : n->chains ? "gone" : "Antrea";
}

/* `prove`: they become proofs, and {link}. A link that this node needs is no leftover, whatever its
 * name. */
static bool has_links(struct ask *a, const struct network *n, bool prove)
{
	const char *at = NULL;
	struct fact f;
	bool found = false;

	while (ask_next(a, &at, "link/", &f)) {
		const char *link = f.name + strlen("link/");

		if (!is_of(n, link) || ask_needs_link(a, link))
			continue;
		found = true;
		if (!prove)
			continue;
		ask_prove(a, &f);
		ask_word(a, "link", link);
	}
	return found;
}

static bool links_are_left(struct ask *a)
{
	for (size_t i = 0; i < ARRAY_SIZE(networks); i++) {
		const struct network *n = &networks[i];

		if (!has_links(a, n, false) || !is_gone(a, n))
			continue;
		has_links(a, n, true);
		ask_word(a, "maker", n->name);
		ask_word(a, "kind", state_of(a, n));
		return true;
	}
	return false;
}

static bool rules_are_left(struct ask *a)
{
	for (size_t i = 0; i < ARRAY_SIZE(networks); i++) {
		const struct network *n = &networks[i];
		char pattern[ASK_WORD_SIZE] = "";
		struct fact f;

		if (!n->chains || !ask_fact(a, n->chains, &f) || strcmp(f.value, "0") == 0 ||
		    !is_gone(a, n))
			continue;
		ask_prove(a, &f);
		ask_word(a, "maker", n->name);
		ask_word(a, "kind", state_of(a, n));
		/* Its chains, their rules, and jumps to them; not a rule that mentions it. */
		text_add(&TEXT(pattern), "^(:|-A )(%s)| -[jg] (%s)[^ \"]*$", n->prefixes,
			 n->prefixes);
		ask_word(a, "pattern", pattern);
		return true;
	}
	return false;
}

/* A runtime was removed with its pods, and no plugin has cleaned up after them. */
static bool host_ports_are_left(struct ask *a)
{
	char w[6][FACT_VALUE_SIZE];
	const char *at = NULL;
	struct fact f;

	while (ask_next(a, &at, "host-port-left/", &f)) {
		char element[ASK_WORD_SIZE];

		if (!fw_name_is_whole(fact_after(&f, "family", w[0])) ||
		    !fw_name_is_whole(fact_after(&f, "table", w[1])) ||
		    !fw_name_is_whole(fact_after(&f, "set", w[2])) ||
		    !fw_name_is_whole(fact_after(&f, "protocol", w[3])))
			continue;
		fact_after(&f, "at", w[4]);
		text_add(&TEXT(element), "%s %s %s { %s%s%s . %s }", w[0], w[1], w[2], w[4],
			 w[4][0] ? " . " : "", w[3], fact_after(&f, "port", w[5]));
		ask_prove(a, &f);
		ask_word(a, "port", w[5]);
		ask_word(a, "element", element);
	}
	return a->n_words;
}

/* Without a running flanneld, the agent may only be restarting, and its tables must stay. */
static bool flannel_has_taken_over(struct ask *a)
{
	struct fact f;
	const bool is_other_instance = facts_find(a->facts, "agent/run-dir", &f);

	return !is_other_instance && ask_fact(a, "agent/silent", &f) &&
	       strcmp(f.value, "none") != 0 && ask_runs(a, "flanneld");
}

static bool own_tables_are_left(struct ask *a)
{
	const char *at = NULL;
	struct fact f;

	if (!flannel_has_taken_over(a))
		return false;
	while (ask_next(a, &at, "firewall/own-table/", &f)) {
		char family[FACT_VALUE_SIZE], name[FACT_VALUE_SIZE], table[ASK_WORD_SIZE];

		if (!fw_name_is_whole(fact_after(&f, "family", family)) ||
		    !fw_name_is_whole(fact_after(&f, "table", name)))
			continue;
		text_add(&TEXT(table), "%s %s", family, name);
		ask_prove(a, &f);
		ask_word(a, "table", table);
	}
	return a->n_words;
}

#define MAY_RETURN                                                                               \
	"{kind=configured}# it may only be restarting. If it was uninstalled, remove its CNI "   \
	"configuration, and reboot\n"                                                            \
	"{kind=used}# pods may still use it. Restart the pods that have an address of {maker}, " \
	"and run this again\n"

static const struct check checks[] = {
	{
		.id = "old-network-left",
		.fix = "leftovers",
		.severity = SEVERITY_RISK,
		.pre = true,
		.found = links_are_left,
		.cause = "{maker} interfaces remain, but {maker} is not running here",
		.effect = "Its routes and rules can divert pod traffic",
		.remedy = "{kind=gone}ip link delete {link}\n" MAY_RETURN
			  "# a reboot removes all that is left, such as firewall rules",
	},
	{
		.id = "old-policies-remain",
		.fix = "leftovers",
		.severity = SEVERITY_RISK,
		.pre = true,
		.after = "old-network-left",
		.found = rules_are_left,
		.cause = "{maker} firewall rules remain, but {maker} is not running here",
		.effect = "A new pod that gets the address of an old one can be cut off",
		.remedy = "{kind=gone}# a reboot removes them, too\n"
			  "{kind=gone}rules=$(iptables-save) && printf '%s\\n' \"$rules\" | grep "
			  "-vE {pattern} | iptables-restore\n"
			  "{kind=gone}rules=$(ip6tables-save) && printf '%s\\n' \"$rules\" | grep "
			  "-vE {pattern} | ip6tables-restore\n" MAY_RETURN,
	},
	{
		.id = "loden-tables-left",
		.fix = "leftovers",
		.severity = SEVERITY_FAULT,
		.found = own_tables_are_left,
		.cause = "flanneld runs here, but Loden's firewall tables remain: {table}",
		.effect = "Nothing updates their rules, so they can drop pod traffic",
		.remedy = "# to stay with flannel, delete them. That ends Loden's "
			  "NetworkPolicy enforcement:\n"
			  "nft delete table {table}\n"
			  "# if the cluster has IPv6 and flannel has another backend, reboot the "
			  "node instead",
	},
	{
		.id = "host-port-of-gone-pod",
		.fix = "leftovers",
		.severity = SEVERITY_FAULT,
		.pre = true,
		.found = host_ports_are_left,
		.cause = "Host port {port} is forwarded to a pod that no longer exists",
		.effect = "No other program on this node can receive traffic on that port",
		.remedy = "# a running agent removes it by itself\n"
			  "nft delete element {element}",
	},
};

const struct check_group doctor_leftovers_checks = {"leftovers", checks, ARRAY_SIZE(checks)};
