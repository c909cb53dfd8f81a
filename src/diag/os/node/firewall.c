/* SPDX-License-Identifier: Apache-2.0 */
/* Collects facts about this node's firewalls, and about tables and chains that may be leftovers. */
#include "diag/os/node/firewall.h"

#include <string.h>

#include "diag/os/node/collect.h"
#include "diag/os/node/firewall_names.h"

/* The names of Loden's tables that drop packets, for the default --instance (core/want/names.h). */
#define OWN_TABLES 3
static const char *const own_tables[OWN_TABLES] = {"loden_seal", "loden_policy", "loden_peers"};

struct leftovers {
	bool has_own[OWN_TABLES][FW__COUNT];
	struct firewall_names names;
	size_t n_bridges;
	struct text bridges;
};

static void on_table(void *arg, const struct nft_msg_table *table)
{
	struct leftovers *l = arg;

	firewall_names_add_table(&l->names, table);
}

static void on_arp_table(void *arg, const char *name)
{
	struct leftovers *l = arg;

	firewall_names_add_arp_table(&l->names, name);
}

static void on_legacy_chain(void *arg, bool v6, const char *table, const char *chain)
{
	struct leftovers *l = arg;

	firewall_names_add_legacy_chain(&l->names, v6, table, chain);
}

static void on_chain(void *arg, const struct nft_msg_chain *c)
{
	static char bridges[16 * FACT_VALUE_SIZE];
	struct leftovers *l = arg;

	if (!c) {
		memset(l, 0, sizeof(*l));
		l->bridges = TEXT(bridges);
		return;
	}
	/* A chain with a drop policy and no rules drops everything. The bridge's forward hook is
	 * ignored: packets between pods are routed, so they never pass that hook. */
	if (c->family == FW_BRIDGE && c->policy_drop && !c->use && c->hook != FW_HOOK_FORWARD) {
		facts_add(
			&l->bridges,
			FACT_NAME("firewall/bridge/%s/%s", FACT_PART(c->table), FACT_PART(c->name)),
			"drops everything by policy");
		l->n_bridges++;
	}
	for (size_t i = 0; i < OWN_TABLES && c->family < FW__COUNT; i++)
		l->has_own[i][c->family] |= strcmp(c->table, own_tables[i]) == 0;
	firewall_names_add_chain(&l->names, c);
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
	static struct firewall fw = {.fw_eval = {.on_table = on_table,
						 .on_chain = on_chain,
						 .on_arp_table = on_arp_table,
						 .on_legacy_chain = on_legacy_chain,
						 .arg = &l}};
	const char *unknown;

	firewall_files(facts);
	firewall_open(&fw);
	unknown = fw.listed ? NULL : fw.unknown;
	if (l.n_bridges)
		text_add(facts, "%s", l.bridges.buf);
	facts_end(facts, "firewall/bridge/", l.n_bridges, unknown);
	firewall_names_write(&l.names, unknown, fw.unknown, facts);
	add_own_tables(&l, unknown, facts);
	firewall_packets(&fw, facts);
}
