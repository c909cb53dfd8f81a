/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the objects that other pod networks have left behind. A fix may delete them only if the
 * placeholder {kind} is "uninstalled". */
#include <string.h>

#include "diag/core/doctor/chain.h"
#include "diag/core/doctor/check.h"
#include "model/other_network.h"

#define PROTO_BIRD 12 /* RTPROT_BIRD */

#define CILIUM	    (&other_network_table[OTHER_NETWORK_CILIUM])
#define KUBE_ROUTER (&other_network_table[OTHER_NETWORK_KUBE_ROUTER])

#define LOWER_DEPTH 4 /* the most interfaces in a stack, such as bridge, VLAN, bond and NIC */

/* ---- is a network still in use? ---- */

/* Reads an optional fact. Unlike with ask_fact(), a missing fact does not make the check
 * unknown. */
static bool is_known(const struct ask *a, const char *name, struct fact *ret)
{
	return facts_find(a->facts, name, ret) && ret->value[0] != '?';
}

/* The state of kube-router's NetworkPolicy controller, which is built into k3s. */
enum embedded {
	EMBEDDED_ABSENT, /* k3s does not run */
	EMBEDDED_STOPPED,
	/* The controller is disabled, but runs until k3s restarts, and no restart is proven. */
	EMBEDDED_DISABLED,
	EMBEDDED_MAY_RUN,
};

/* Returns the state of the k3s policy controller. The running k3s server is the most reliable
 * source, because a k3s agent reads the setting from the server only when the agent starts. */
static enum embedded find_embedded(struct ask *a, struct fact *ret_proof)
{
	struct fact own;

	if (!ask_runs(a, "k3s-server") && !ask_runs(a, "k3s-agent") && !ask_runs(a, "k3s"))
		return EMBEDDED_ABSENT;
	if (is_known(a, "api/k3s-policies", ret_proof)) {
		if (strcmp(ret_proof->value, "disabled") != 0)
			return EMBEDDED_MAY_RUN;
		if (!is_known(a, "k3s/policies", &own))
			return EMBEDDED_DISABLED;
		return fact_has(&own, "agent") || fact_has(&own, "none") ? EMBEDDED_DISABLED
									 : EMBEDDED_STOPPED;
	}
	if (!ask_fact(a, "k3s/policies", ret_proof) || fact_has(ret_proof, "enabled"))
		return EMBEDDED_MAY_RUN;
	if (fact_has(ret_proof, "disabled"))
		return fact_has(ret_proof, "edited") ? EMBEDDED_DISABLED : EMBEDDED_STOPPED;
	ask_miss(a, "api/k3s-policies", "only the k3s server knows whether the controller runs");
	return EMBEDDED_MAY_RUN;
}

/* Reads how many agent pods the other network has on this node. Returns false if the number is
 * unknown, for example without kubelet. */
static bool find_agent_pods(const struct ask *a, const struct other_network *n, uint64_t *ret)
{
	struct fact f;

	if (!is_known(a, FACT_NAME("other/agent-pods/%s", n->id), &f))
		return false;
	*ret = text_number(f.value);
	return true;
}

/* Returns whether the other network has neither a process nor an agent pod on this node. Another
 * network may still run beside Loden, as a chained Cilium does. */
static bool is_stopped(struct ask *a, const struct other_network *n)
{
	struct fact k3s = {0};
	uint64_t n_pods;

	if (find_agent_pods(a, n, &n_pods) && n_pods)
		return false;
	for (const char *const *program = n->programs; *program; program++) {
		if (ask_runs(a, *program))
			return false;
	}
	if (n == KUBE_ROUTER && find_embedded(a, &k3s) == EMBEDDED_MAY_RUN)
		return false;
	if (k3s.name[0])
		ask_prove(a, &k3s);
	return !a->missing.len;
}

/* Returns whether kubelet will not start a stopped network again, and Loden's agent runs. */
static bool is_replaced(const struct ask *a, const struct other_network *n)
{
	struct fact silent;
	uint64_t n_pods;

	return find_agent_pods(a, n, &n_pods) && facts_find(a->facts, "agent/silent", &silent) &&
	       strcmp(silent.value, "none") == 0;
}

static bool is_conf_of(const struct other_network *n, const struct fact *conf)
{
	if (n == KUBE_ROUTER) /* kube-router has no CNI plugin of its own */
		return strstr(conf->name, n->plugin) && !fact_has(conf, "flannel");
	return fact_has(conf, n->plugin);
}

/* Returns whether the network has a CNI configuration. If so, its agent may only be restarting. */
static bool is_configured(const struct ask *a, const struct other_network *n)
{
	const char *at = a->facts;
	struct fact f;

	while (facts_next(&at, "cni/conf/", &f)) {
		if (is_conf_of(n, &f) || strstr(f.name, n->plugin))
			return true;
	}
	return false;
}

static bool is_pod_of(const struct other_network *n, const struct fact *link)
{
	const char *name = link->name + strlen("link/");
	char bridge[FACT_VALUE_SIZE];

	if (*fact_after(link, "on", bridge))
		return other_network_has_link(n, bridge) && !other_network_has_link(n, name);
	return other_network_has_pod_link(n, name);
}

/* Returns whether the network still has pods, which outlive its agent. The first pod's interface
 * becomes a proof. */
static bool has_pods(struct ask *a, const struct other_network *n)
{
	const char *at = NULL;
	struct fact f;

	while (ask_next(a, &at, "link/", &f)) {
		if (is_pod_of(n, &f)) {
			ask_prove(a, &f);
			return true;
		}
	}
	return false;
}

/* Returns the value of {kind}. A replaced network counts as uninstalled even if it has pods. These
 * pods cannot terminate before Loden is ready, and the network's leftovers can prevent that. */
static const char *state_of(struct ask *a, const struct other_network *n)
{
	const char *gone =
		n == &other_network_table[OTHER_NETWORK_ANTREA] ? "Antrea" : "uninstalled";
	struct fact f;
	const enum embedded k3s = n == KUBE_ROUTER ? find_embedded(a, &f) : EMBEDDED_ABSENT;

	if (k3s == EMBEDDED_DISABLED)
		return "k3s";
	if (is_replaced(a, n))
		return gone;
	/* The k3s controller has no CNI configuration, so for it an unreadable CNI directory does
	 * not matter. */
	if (is_configured(a, n) || (k3s == EMBEDDED_ABSENT && !is_known(a, "cni/conf/", &f)))
		return "still configured";
	return has_pods(a, n) || a->missing.len ? "still used" : gone;
}

/* Returns whether the other network has objects of one kind on this node. If so, it sets the proofs
 * and placeholders. */
typedef bool has_objects_fn(struct ask *a, const struct other_network *n);

/* Finds the stopped networks for which `has_objects` is true, and sets {maker} and {kind}. All
 * networks with the same {kind} share one finding, so that one round of fixes cleans up after all
 * of them. */
static bool find_left(struct ask *a, has_objects_fn *has_objects)
{
	const char *kind = NULL;

	for (const struct other_network *n = other_network_table; n < OTHER_NETWORKS_END; n++) {
		const struct ask before = *a;
		const char *state = has_objects(a, n) && is_stopped(a, n) ? state_of(a, n) : NULL;

		if (!state || (kind && strcmp(kind, state) != 0)) {
			ask_revert(a, &before);
			continue;
		}
		kind = state;
		ask_fill(a, "maker", n->name);
		ask_fill_once(a, "kind", kind);
	}
	return kind;
}

/* ---- the objects of another network ---- */

/* Finds the network's interfaces, and sets {link}. An interface that this node needs is no
 * leftover, whatever its name. */
static bool has_links(struct ask *a, const struct other_network *n)
{
	const char *at = NULL;
	bool found = false;
	struct fact f;

	while (ask_next(a, &at, "link/", &f)) {
		const char *link = f.name + strlen("link/");

		if (!other_network_has_link(n, link) || ask_needs_link(a, link))
			continue;
		ask_prove(a, &f);
		ask_fill(a, "link", link);
		found = true;
	}
	return found;
}

static bool links_are_left(struct ask *a)
{
	return find_left(a, has_links);
}

/* Sets {pattern}, which matches the network's chains, their rules, and jumps to them. */
static void name_rules(struct ask *a, const struct other_network *n, const struct fact *count,
		       bool is_legacy)
{
	char prefixes[TEMPLATE_VALUE_SIZE] = "";
	struct text t = TEXT(prefixes);

	for (const char *const *prefix = n->chains; *prefix; prefix++)
		text_add(&t, "%s%s", t.len ? "|" : "", *prefix);
	ask_prove(a, count);
	ask_fill(a, "pattern", FACT_NAME("^(:|-A )(%s)| -[jg] (%s)[^ \"]*$", prefixes, prefixes));
	ask_fill(a, "iptables", is_legacy ? "iptables-legacy" : "iptables");
	ask_fill(a, "ip6tables", is_legacy ? "ip6tables-legacy" : "ip6tables");
}

static bool has_rules(struct ask *a, const struct other_network *n)
{
	struct fact nft, legacy;
	const bool in_nft = ask_fact(a, FACT_NAME("firewall/chains-of/%s", n->id), &nft) &&
			    strcmp(nft.value, "0") != 0;
	const bool in_legacy =
		facts_find(a->facts, FACT_NAME("firewall/legacy-chains-of/%s", n->id), &legacy);

	if (in_nft)
		name_rules(a, n, &nft, false);
	if (in_legacy)
		name_rules(a, n, &legacy, true);
	return in_nft || in_legacy;
}

static bool rules_are_left(struct ask *a)
{
	struct fact list;

	if (find_left(a, has_rules))
		return true;
	/* Without this list, the check's result is unknown. */
	ask_fact(a, "firewall/legacy-chains-of/", &list);
	return false;
}

/* Adds the fact's table to {table}. Returns false if the table's name may be truncated, or cannot
 * be used in a command. */
static bool name_table(struct ask *a, const struct fact *f)
{
	char family[FACT_VALUE_SIZE], name[FACT_VALUE_SIZE], table[TEMPLATE_VALUE_SIZE];

	if (!fw_name_is_whole(fact_after(f, "family", family)) ||
	    !fw_name_is_whole(fact_after(f, "table", name)))
		return false;
	text_add(&TEXT(table), "%s %s", family, name);
	ask_prove(a, f);
	ask_fill(a, "table", table);
	return true;
}

static bool has_tables(struct ask *a, const struct other_network *n)
{
	const char *at = NULL;
	bool found = false;
	struct fact f;

	while (ask_next(a, &at, "firewall/table-of/", &f)) {
		if (text_begins(f.name, FACT_NAME("firewall/table-of/%s/", n->id)))
			found |= name_table(a, &f);
	}
	return found;
}

static bool tables_are_left(struct ask *a)
{
	return find_left(a, has_tables);
}

static bool has_conf(struct ask *a, const struct other_network *n)
{
	const char *at = NULL;
	bool found = false;
	struct fact f, dir;

	while (is_replaced(a, n) && ask_next(a, &at, "cni/conf/", &f)) {
		char path[2 * FACT_VALUE_SIZE];

		if (!is_conf_of(n, &f) || !ask_fact(a, "cni/conf-dir", &dir))
			continue;
		text_add(&TEXT(path), "%.*s/%s", (int)strcspn(dir.value, " "), dir.value,
			 f.name + strlen("cni/conf/"));
		ask_prove(a, &f);
		ask_fill(a, "file", path);
		found = true;
	}
	return found;
}

static bool conf_is_left(struct ask *a)
{
	return find_left(a, has_conf);
}

/* Finds leftover eBPF programs of other networks. If kube-proxy does not run, Services may still
 * depend on these programs. */
static bool find_programs_left(struct ask *a, has_objects_fn *has_programs)
{
	struct fact f;
	const bool is_refused =
		facts_find(a->facts, "kube-proxy/healthz", &f) && strcmp(f.value, "refused") == 0;

	if (is_refused && !facts_find(a->facts, "process/kube-proxy", &f))
		ask_fill(a, "kind", "no kube-proxy");
	return find_left(a, has_programs);
}

static bool has_pins(struct ask *a, const struct other_network *n)
{
	if (!n->pins || !ask_is(a, FACT_NAME("other/pins/%s", n->id), n->pins))
		return false;
	ask_fill(a, "dir", n->pins);
	return true;
}

static bool pins_are_left(struct ask *a)
{
	return find_programs_left(a, has_pins);
}

/* Finds Cilium's tc filters. Filters on Cilium's own interfaces and on pod interfaces are skipped,
 * because they are deleted together with the interface. */
static bool has_filters(struct ask *a, const struct other_network *n)
{
	char link[FACT_VALUE_SIZE], word[FACT_VALUE_SIZE];
	const char *at = NULL;
	bool found = false;
	struct fact f;

	while (n == CILIUM && ask_has_room(a) && ask_next(a, &at, "other/filter/", &f)) {
		fact_after(&f, "on", link);
		if (!text_begins(fact_after(&f, "program", word), n->bpf_programs) ||
		    text_begins(link, n->id) || text_begins(link, n->pod_links))
			continue;
		ask_prove(a, &f);
		ask_fill(a, "link", link);
		ask_fill(a, "hook", fact_after(&f, "hook", word));
		ask_fill(a, "pref", fact_after(&f, "pref", word));
		found = true;
	}
	return found;
}

static bool filters_are_left(struct ask *a)
{
	return find_programs_left(a, has_filters);
}

static bool has_stranded_pods(struct ask *a, const struct other_network *n)
{
	struct fact node;

	if (!is_replaced(a, n) || !has_pods(a, n) || !ask_fact(a, "kubelet/name", &node))
		return false;
	ask_fill_once(a, "node", node.value);
	return true;
}

static bool pods_are_left(struct ask *a)
{
	return find_left(a, has_stranded_pods);
}

/* ---- what no known network explains ---- */

/* Returns whether the administrator's nftables.conf defines the table. */
static bool is_saved(const struct ask *a, const struct fact *table)
{
	static const char *const files[] = {"/etc/nftables.conf", "/etc/sysconfig/nftables.conf"};
	char family[FACT_VALUE_SIZE], name[FACT_VALUE_SIZE], tables[FACT_VALUE_SIZE + 4];
	const char *wanted = FACT_NAME("; %s %s;", fact_after(table, "family", family),
				       fact_after(table, "table", name));
	struct fact file;

	for (size_t i = 0; i < ARRAY_SIZE(files); i++) {
		if (!facts_find(a->facts, files[i], &file))
			continue;
		text_add(&TEXT(tables), "; %s;", fact_rest(&file, "tables"));
		if (strstr(tables, wanted))
			return true;
	}
	return false;
}

static bool rules_are_unrecognized(struct ask *a)
{
	const char *at = NULL;
	struct fact f;

	while (ask_next(a, &at, "firewall/unrecognized/", &f)) {
		if (!is_saved(a, &f))
			ask_prove(a, &f);
	}
	return a->proof.len;
}

/* Returns whether the node needs the interface (ask_needs_link()), or needs an interface above it:
 * its master, or one that is stacked on it. */
static bool carries_uplink(struct ask *a, const char *link, unsigned depth)
{
	char master[FACT_VALUE_SIZE];
	const char *at = a->facts;
	struct fact f;

	if (ask_needs_link(a, link))
		return true;
	if (depth == LOWER_DEPTH)
		return false;
	while (facts_next(&at, "other/lower/", &f)) {
		if (fact_says(&f, "on", link) &&
		    carries_uplink(a, f.name + strlen("other/lower/"), depth + 1))
			return true;
	}
	/* Skip tunnels, because a tap interface on the bridge leads to a virtual machine. */
	if (!facts_find(a->facts, FACT_NAME("link/%s", link), &f) || fact_has(&f, "tunnel"))
		return false;
	return *fact_after(&f, "on", master) && carries_uplink(a, master, depth + 1);
}

enum program_state {
	/* The program is not on the uplink, its network still runs, or another check reports it. */
	PROGRAM_IGNORED,
	PROGRAM_ABANDONED,
	PROGRAM_UNRECOGNIZED,
};

/* Returns whether pins_are_left() or filters_are_left() covers a program of Cilium. */
static bool has_own_check(const struct ask *a, const struct fact *program)
{
	struct fact pins;

	if (fact_says(program, "hook", "tc-ingress") || fact_says(program, "hook", "tc-egress"))
		return true;
	return facts_find(a->facts, "other/pins/cilium", &pins) &&
	       strcmp(pins.value, CILIUM->pins) == 0;
}

static enum program_state judge_program(struct ask *a, const struct fact *program)
{
	char name[FACT_VALUE_SIZE], link[FACT_VALUE_SIZE];
	struct fact processes;

	if (!carries_uplink(a, fact_after(program, "on", link), 0))
		return PROGRAM_IGNORED;
	fact_after(program, "program", name);
	for (const struct other_network *n = other_network_table; n < OTHER_NETWORKS_END; n++) {
		if (!n->bpf_programs || !text_begins(name, n->bpf_programs))
			continue;
		if (!is_stopped(a, n) || (n == CILIUM && has_own_check(a, program)))
			return PROGRAM_IGNORED;
	}
	if (fact_has(program, "passes") || !fact_has(program, "unused"))
		return PROGRAM_UNRECOGNIZED;
	return ask_fact(a, "process/", &processes) ? PROGRAM_ABANDONED : PROGRAM_UNRECOGNIZED;
}

static bool find_programs(struct ask *a, enum program_state state)
{
	char word[FACT_VALUE_SIZE];
	const char *at = a->facts;
	struct fact f;

	while (facts_next(&at, "other/program/", &f)) {
		if (judge_program(a, &f) != state)
			continue;
		ask_prove(a, &f);
		ask_fill_once(a, "link", fact_after(&f, "on", word));
		ask_fill(a, "number", fact_after(&f, "id", word));
	}
	/* Read the list's own fact last. An incomplete list makes the check unknown, but must not
	 * affect whether a network counts as stopped. */
	ask_fact(a, "other/program/", &f);
	return a->values.n;
}

static bool programs_are_abandoned(struct ask *a)
{
	return find_programs(a, PROGRAM_ABANDONED);
}

static bool programs_are_unrecognized(struct ask *a)
{
	return find_programs(a, PROGRAM_UNRECOGNIZED);
}

/* ---- routes inside the pod network ---- */

static bool is_route_of(const struct other_network *n, const struct fact *route)
{
	const uint64_t protocol = fact_number(route, "proto");
	char link[FACT_VALUE_SIZE];

	if (protocol == PROTO_BIRD && fact_says(route, "by", "tunl0"))
		return n == &other_network_table[OTHER_NETWORK_CALICO];
	return (protocol && protocol == n->route_protocol) ||
	       other_network_has_pod_link(n, fact_after(route, "by", link));
}

static void name_route(struct ask *a, const struct fact *route)
{
	char word[FACT_VALUE_SIZE];

	ask_prove(a, route);
	ask_fill(a, "prefix", fact_after(route, "to", word));
	ask_fill(a, "proto", fact_after(route, "proto", word));
}

/* Finds the other network's routes. Routes through that network's own interfaces are skipped,
 * because they are deleted together with the interface. */
static bool has_routes(struct ask *a, const struct other_network *n)
{
	char link[FACT_VALUE_SIZE];
	const char *at = NULL;
	bool found = false;
	struct fact f;

	while (ask_has_room(a) && ask_next(a, &at, "other/route/", &f)) {
		if (is_route_of(n, &f) && !other_network_has_link(n, fact_after(&f, "by", link))) {
			name_route(a, &f);
			found = true;
		}
	}
	return found;
}

static bool routes_are_left(struct ask *a)
{
	return find_left(a, has_routes);
}

/* Finds routes that override a part of a node's subnet, even if no lookup of the routing checks
 * hits that part. Routes to local pods do not count. */
static bool routes_hide_pods(struct ask *a)
{
	char link[FACT_VALUE_SIZE], word[FACT_VALUE_SIZE];
	const char *at = NULL;
	struct fact f, state;

	while (ask_has_room(a) && ask_next(a, &at, "other/route/", &f)) {
		const bool is_ours = *fact_after(&f, "by", link) && ask_is_our_link(a, link);

		if (is_ours || !*fact_after(&f, "inside", word) || fact_has(&f, "local"))
			continue;
		name_route(a, &f);
		if (link[0] && facts_find(a->facts, FACT_NAME("link/%s", link), &state) &&
		    fact_has(&state, "tunnel"))
			ask_fill_once(a, "link", link);
	}
	ask_fill(a, "fix", template_get(&a->values, "link") ? "tunnel" : "commands");
	return template_get(&a->values, "prefix");
}

/* ---- Loden's own objects ---- */

/* Finds hostPort entries of pods that are gone. Such entries remain if a container runtime was
 * removed together with its pods, because then no CNI plugin cleans up. */
static bool host_ports_are_left(struct ask *a)
{
	char w[6][FACT_VALUE_SIZE];
	const char *at = NULL;
	struct fact f;

	while (ask_next(a, &at, "host-port-left/", &f)) {
		char element[TEMPLATE_VALUE_SIZE];

		if (!fw_name_is_whole(fact_after(&f, "family", w[0])) ||
		    !fw_name_is_whole(fact_after(&f, "table", w[1])) ||
		    !fw_name_is_whole(fact_after(&f, "set", w[2])) ||
		    !fw_name_is_whole(fact_after(&f, "protocol", w[3])))
			continue;
		fact_after(&f, "at", w[4]);
		text_add(&TEXT(element), "%s %s %s { %s%s%s . %s }", w[0], w[1], w[2], w[4],
			 w[4][0] ? " . " : "", w[3], fact_after(&f, "port", w[5]));
		ask_prove(a, &f);
		ask_fill(a, "port", w[5]);
		ask_fill(a, "element", element);
	}
	return a->values.n;
}

/* Returns whether flanneld runs, and Loden's agent does not answer. Without a running flanneld, the
 * agent may only be restarting, and its tables must stay. */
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
	while (ask_next(a, &at, "firewall/own-table/", &f))
		name_table(a, &f);
	return a->values.n;
}

static const struct check checks[] = {
	{FAULT_OLD_CNI_CONF_LEFT, conf_is_left, .fix = "leftovers"},
	{FAULT_OLD_BPF_LINKS_LEFT, pins_are_left, .pre = true, .fix = "leftovers"},
	{FAULT_OLD_TC_FILTERS_LEFT, filters_are_left, .pre = true, .fix = "leftovers"},
	{FAULT_OLD_NETWORK_LEFT, links_are_left, .pre = true, .fix = "leftovers"},
	{FAULT_OLD_POLICIES_REMAIN, rules_are_left, .pre = true, .fix = "leftovers"},
	{FAULT_OLD_TABLES_LEFT, tables_are_left, .pre = true, .fix = "leftovers"},
	{FAULT_FIREWALL_RULES_UNRECOGNIZED, rules_are_unrecognized, .hint = true, .pre = true},
	{FAULT_BPF_PROGRAM_ABANDONED, programs_are_abandoned, .pre = true},
	{FAULT_BPF_PROGRAM_UNRECOGNIZED, programs_are_unrecognized, .hint = true, .pre = true},
	{FAULT_OLD_ROUTES_LEFT, routes_are_left, .fix = "leftovers"},
	{FAULT_ROUTE_HIDES_PODS, routes_hide_pods},
	{FAULT_OLD_PODS_LEFT, pods_are_left},
	{FAULT_LODEN_TABLES_LEFT, own_tables_are_left, .fix = "leftovers"},
	{FAULT_HOST_PORT_OF_GONE_POD, host_ports_are_left, .pre = true, .fix = "leftovers"},
};

const struct check_group doctor_leftovers_checks = {checks, ARRAY_SIZE(checks)};
