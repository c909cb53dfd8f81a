/* SPDX-License-Identifier: Apache-2.0 */
/* The firewalls of this node. And chains by their names: how many has another pod network made? */
#include "diag/os/doctor/firewall.h"

#include <string.h>

#include "diag/os/doctor/collect.h"
#include "model/other_network.h"

/* The tables of the default instance that drop packets (core/want/names.h). */
#define OWN_TABLES 3
static const char *const own_tables[OWN_TABLES] = {"loden_seal", "loden_policy", "loden_peers"};

struct leftovers {
	bool has_own[OWN_TABLES][FW__COUNT];
	size_t n_chains[OTHER_NETWORK__COUNT], n_bridges;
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
	for (size_t i = 0; i < OWN_TABLES && c->family < FW__COUNT; i++)
		l->has_own[i][c->family] |= strcmp(c->table, own_tables[i]) == 0;
	for (size_t i = 0; i < OTHER_NETWORK__COUNT; i++) {
		for (const char *const *prefix = other_network_table[i].chains; *prefix; prefix++)
			l->n_chains[i] += text_begins(c->name, *prefix);
	}
}

static void add_own_tables(const struct leftovers *l, const char *unknown, struct text *facts)
{
	size_t n = 0;

	for (size_t i = 0; i < OWN_TABLES; i++) {
		for (size_t family = 0; family < FW__COUNT; family++) {
			if (l->has_own[i][family])
				facts_add(facts, FACT_NAME("firewall/own-table/%zu", ++n),
					  "family %s table %s", fw_family_names[family],
					  own_tables[i]);
		}
	}
	facts_end(facts, "firewall/own-table/", n, unknown);
}

void collect_firewall(struct text *facts)
{
	static struct leftovers l;
	static struct firewall fw = {.fw_eval = {.on_chain = on_chain, .arg = &l}};
	const char *unknown;

	firewall_files(facts);
	firewall_open(&fw);
	unknown = fw.listed ? NULL : fw.unknown;
	if (l.n_bridges)
		text_add(facts, "%s", l.bridges.buf);
	facts_end(facts, "firewall/bridge/", l.n_bridges, unknown);
	for (size_t i = 0; i < OTHER_NETWORK__COUNT; i++) {
		if (other_network_table[i].chains[0])
			facts_end(facts,
				  FACT_NAME("firewall/chains-of/%s", other_network_table[i].id),
				  l.n_chains[i], unknown);
	}
	add_own_tables(&l, unknown, facts);
	firewall_packets(&fw, facts);
}
