/* SPDX-License-Identifier: Apache-2.0 */
/* The firewalls of this node. And chains by their names: how many has another pod network made? */
#include "os/doctor/firewall.h"

#include "os/doctor/collect.h"

#define MAKERS 4

static const struct maker {
	const char *name, *prefixes[3];
} makers[MAKERS] = {
	{"kube-router", {"KUBE-ROUTER-", "KUBE-POD-FW-", "KUBE-NWPLCY-"}},
	{"calico", {"cali-"}},
	{"cilium", {"CILIUM_"}},
	{"weave", {"WEAVE-"}},
};

struct leftovers {
	size_t n_chains[MAKERS], n_bridges;
	struct text bridges;
};

static void on_chain(void *arg, const struct nft_msg_chain *c)
{
	static char bridges[16 * FACT_VALUE_SIZE];
	struct leftovers *l = arg;

	if (!c) {
		*l = (struct leftovers){.bridges = TEXT(bridges)};
		return;
	}
	/* It drops everything, because it has no rule. Packets between pods are routed, so they
	 * never meet the hook forward of a bridge. */
	if (c->family == FW_BRIDGE && c->policy_drop && !c->use && c->hook != FW_HOOK_FORWARD) {
		facts_add(
			&l->bridges,
			FACT_NAME("firewall/bridge/%s/%s", FACT_PART(c->table), FACT_PART(c->name)),
			"drops everything by policy");
		l->n_bridges++;
	}
	for (size_t i = 0; i < MAKERS; i++) {
		for (size_t j = 0; j < ARRAY_SIZE(makers[i].prefixes); j++)
			l->n_chains[i] += makers[i].prefixes[j] &&
					  text_begins(c->name, makers[i].prefixes[j]);
	}
}

void collect_firewall(struct text *facts)
{
	static struct leftovers l;
	static struct firewall fw = {.fates = {.on_chain = on_chain, .arg = &l}};
	const char *unknown;

	firewall_files(facts);
	firewall_open(&fw);
	unknown = fw.listed ? NULL : fw.unknown;
	if (l.n_bridges)
		text_add(facts, "%s", l.bridges.buf);
	facts_end(facts, "firewall/bridge/", l.n_bridges, unknown);
	for (size_t i = 0; i < MAKERS; i++)
		facts_end(facts, FACT_NAME("firewall/chains-of/%s", makers[i].name), l.n_chains[i],
			  unknown);
	firewall_packets(&fw, facts);
}
