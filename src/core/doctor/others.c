/* SPDX-License-Identifier: Apache-2.0 */
#include "core/doctor/others.h"

#include <stdio.h>
#include <string.h>

#include "core/doctor/ways.h"

/* ---- other pod networks ---- */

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

		if (!is_of(n, link) || ways_need(a, link))
			continue;
		found = true;
		if (!prove)
			continue;
		ask_prove(a, &f);
		ask_word(a, "link", link);
	}
	return found;
}

bool others_left_links(struct ask *a)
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

bool others_left_rules(struct ask *a)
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

/* ---- programs that configure links ---- */

/* Is it our bridge, an overlay, or a port of the bridge? */
static bool is_of_pods(struct ask *a, const char *link)
{
	char bridge[FACT_VALUE_SIZE];
	struct fact f;

	return ask_is_our_link(a, link) || (facts_find(a->facts, FACT_NAME("link/%s", link), &f) &&
					    ask_is_our_link(a, fact_after(&f, "on", bridge)));
}

bool others_have_networkd(struct ask *a)
{
	const char *at = NULL, *file;
	struct fact f;

	while (ask_next(a, &at, "networkd/", &f)) {
		file = strstr(f.value, "by ");
		if (!file || !is_of_pods(a, f.name + strlen("networkd/")))
			continue;
		ask_prove(a, &f);
		ask_word(a, "link", f.name + strlen("networkd/"));
		ask_word(a, "file", file + strlen("by "));
		return true; /* one shows it */
	}
	return false;
}

/* Loden's addresses are permanent, and links of pods have none. So a DHCP client gave them an
 * address, or one that it makes up without a server: 169.254.x.x. */
static bool has_leases(struct ask *a)
{
	const char *at = NULL;
	char link[FACT_VALUE_SIZE];
	struct fact f;

	while (ask_next(a, &at, "addr/", &f)) {
		if (!is_of_pods(a, fact_after(&f, "on", link)) ||
		    (!fact_has(&f, "dynamic") && strncmp(f.name, "addr/169.254.", 13) != 0))
			continue;
		ask_prove(a, &f);
		ask_word(a, "link", link);
		return true;
	}
	return false;
}

bool others_have_dhcpcd(struct ask *a)
{
	return has_leases(a) && ask_runs(a, "dhcpcd");
}

bool others_have_network_manager(struct ask *a)
{
	return has_leases(a) && !ask_runs(a, "dhcpcd") && ask_runs(a, "NetworkManager");
}
