/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/os/node/firewall_names.h"

#include <string.h>

/* The tables of iptables, ebtables and arptables, which many programs share. */
#define SHARED_TABLES "filter\nnat\nmangle\nraw\nsecurity\nbroute"

/* Name prefixes of tables and chains that need no report: they are not leftovers of a pod network,
 * or the agent handles them. A prefix that is missing here only causes a needless hint to the
 * user. */
static const char *const known_tables[] = {
	"loden",	  "flannel-ipv",      "kube-proxy", "cni_", "crio-",	"firewalld",
	"docker-bridges", "netavark",	      "libvirt",    "lxc",  "lxd",	"incus",
	"io.systemd.",	  "nm-shared-",	      "wg-quick-",  "f2b-", "crowdsec", "sshguard",
	"talos",	  "proxmox-firewall", NULL,
};

static const char *const known_chains[] = {
	/* kube-proxy and kubelet. */
	"KUBE-SERVICES", "KUBE-EXT", "KUBE-NODEPORTS", "KUBE-NODE-PORT", "KUBE-POSTROUTING",
	"KUBE-MARK-", "KUBE-FORWARD", "KUBE-FIREWALL", "KUBE-PROXY-", "KUBE-KUBELET-",
	"KUBE-IPTABLES-HINT", "KUBE-SVC-", "KUBE-SVL-", "KUBE-SEP-", "KUBE-FW-", "KUBE-XLB-",
	"KUBE-LOAD-BALANCER", "KUBE-IPVS-", "KUBE-SOURCE-RANGES-",
	/* Container runtimes and CNI plugins. */
	"KUBE-HOSTPORTS", "KUBE-HP-", "CRIO-", "CNI-", "FLANNEL-", "LODEN", "IP-MASQ", "DOCKER",
	"NETAVARK", "LIBVIRT_",
	/* ufw, firewalld, fail2ban, Proxmox and Tailscale. */
	"ufw-", "ufw6-", "INPUT_", "FORWARD_", "OUTPUT_", "PREROUTING_", "POSTROUTING_", "IN_",
	"FWD_", "FWDI_", "FWDO_", "OUT_", "PRE_", "POST_", "f2b-", "PVEFW-", "ts-", NULL};

static bool begins_with_any(const char *name, const char *const *prefixes)
{
	for (; *prefixes; prefixes++) {
		if (text_begins(name, *prefixes))
			return true;
	}
	return false;
}

static bool is_shared(const char *table)
{
	return text_has_line(SHARED_TABLES, table, strlen(table));
}

/* Finds the entry of a table if `chain` is "". Otherwise finds the entry of the chains that begin
 * with the same word as `chain`. */
static struct firewall_names_entry *find(struct firewall_names *names, const char *family,
					 const char *table, const char *chain)
{
	const size_t word_len = strcspn(chain, "-_") + 1;

	for (struct firewall_names_entry *e = names->entries; e < names->entries + names->n; e++) {
		if (strcmp(e->family, family) == 0 && strcmp(e->table, table) == 0 &&
		    strncmp(e->chain, chain, word_len) == 0)
			return e;
	}
	return NULL;
}

static void add(struct firewall_names *names, struct firewall_names_entry entry, const char *table,
		const char *chain)
{
	if (names->n == LIMIT_FIREWALL_NAMES) {
		names->is_full = true;
		return;
	}
	text_copy(entry.table, sizeof(entry.table), table);
	text_copy(entry.chain, sizeof(entry.chain), chain);
	names->entries[names->n++] = entry;
}

static void add_table(struct firewall_names *names, struct firewall_names_entry entry,
		      const char *name)
{
	if (is_shared(name) || begins_with_any(name, known_tables))
		return;
	for (const struct other_network *n = other_network_table; n < OTHER_NETWORKS_END; n++) {
		if (n->tables && text_has_line(n->tables, name, strlen(name)))
			entry.network = n;
	}
	add(names, entry, name, "");
}

void firewall_names_add_table(struct firewall_names *names, const struct nft_msg_table *table)
{
	/* Skip dormant tables, and tables with the flag "owner", which a running process holds. */
	if (!table->owned && !table->dormant)
		add_table(names, (struct firewall_names_entry){fw_family_names[table->family]},
			  table->name);
}

void firewall_names_add_arp_table(struct firewall_names *names, const char *name)
{
	add_table(names, (struct firewall_names_entry){"arp", .has_rules = true}, name);
}

static void add_shared_chain(struct firewall_names *names, size_t counts[OTHER_NETWORK__COUNT],
			     const char *family, const char *table, const char *chain)
{
	for (size_t i = 0; i < OTHER_NETWORK__COUNT; i++) {
		if (begins_with_any(chain, other_network_table[i].chains)) {
			counts[i]++;
			return;
		}
	}
	if (!begins_with_any(chain, known_chains) && !find(names, family, table, chain))
		add(names, (struct firewall_names_entry){family, .has_rules = true}, table, chain);
}

void firewall_names_add_chain(struct firewall_names *names, const struct nft_msg_chain *chain)
{
	const char *family = fw_family_names[chain->family];
	struct firewall_names_entry *table = find(names, family, chain->table, "");

	if (table) {
		table->has_rules |= chain->use > 0;
		table->has_drop_policy |= chain->policy_drop;
	} else if (is_shared(chain->table) && chain->family != FW_INET && !chain->base) {
		add_shared_chain(names, names->n_chains, family, chain->table, chain->name);
	}
}

void firewall_names_add_legacy_chain(struct firewall_names *names, bool v6, const char *table,
				     const char *chain)
{
	add_shared_chain(names, names->n_legacy_chains, v6 ? "legacy6" : "legacy", table, chain);
}

static void write_entries(const struct firewall_names *names, const char *nft_unknown,
			  const char *any_unknown, struct text *facts)
{
	const char *too_many = names->is_full ? "there are too many" : NULL;
	size_t n_tables = 0, n_unrecognized = 0;

	for (size_t i = 0; i < names->n; i++) {
		const struct firewall_names_entry *e = &names->entries[i];

		if (e->network)
			facts_add(facts,
				  FACT_NAME("firewall/table-of/%s/%zu", e->network->id, ++n_tables),
				  "family %s table %s", e->family, e->table);
		else if (e->has_rules && !e->has_drop_policy)
			facts_add(facts, FACT_NAME("firewall/unrecognized/%zu", ++n_unrecognized),
				  "family %s table %s%s%s", e->family, FACT_WORD(e->table),
				  e->chain[0] ? " chain " : "", FACT_WORD(e->chain));
	}
	facts_end(facts, "firewall/table-of/", n_tables, nft_unknown ?: too_many);
	facts_end(facts, "firewall/unrecognized/", n_unrecognized, any_unknown ?: too_many);
}

void firewall_names_write(const struct firewall_names *names, const char *nft_unknown,
			  const char *any_unknown, struct text *facts)
{
	size_t n_legacy = 0;

	for (size_t i = 0; i < OTHER_NETWORK__COUNT; i++) {
		const char *id = other_network_table[i].id;

		facts_end(facts, FACT_NAME("firewall/chains-of/%s", id), names->n_chains[i],
			  nft_unknown);
		if (!names->n_legacy_chains[i])
			continue;
		facts_add(facts, FACT_NAME("firewall/legacy-chains-of/%s", id), "%zu",
			  names->n_legacy_chains[i]);
		n_legacy++;
	}
	facts_end(facts, "firewall/legacy-chains-of/", n_legacy, any_unknown);
	write_entries(names, nft_unknown, any_unknown, facts);
}
