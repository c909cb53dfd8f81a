/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_OS_NODE_FIREWALL_NAMES_H
#define DIAG_OS_NODE_FIREWALL_NAMES_H
/* Classifies tables and iptables chains by their names, as belonging to another pod network or as
 * unrecognized. The tables and chains of well-known programs, such as kube-proxy, get no fact.
 *
 *	firewall/chains-of/calico 9
 *	firewall/legacy-chains-of/calico 9
 *	firewall/table-of/calico/1 family ip6 table calico
 *	firewall/unrecognized/1 family inet table acme
 *	firewall/unrecognized/2 family legacy table filter chain ACME-FORWARD
 */

#include "model/health/facts.h"
#include "model/other_network.h"
#include "wire/nft/msg.h"

#define LIMIT_FIREWALL_NAMES 200 /* of tables, and of groups of chains */

/* All zero = empty. */
struct firewall_names {
	size_t n_chains[OTHER_NETWORK__COUNT], n_legacy_chains[OTHER_NETWORK__COUNT];

	struct firewall_names_entry {
		const char *family;
		char table[NFT_NAME_SIZE];
		char chain[NFT_NAME_SIZE]; /* the first of a group; "" = the whole table */
		const struct other_network *network; /* NULL = it is not recognized */
		bool has_rules;
		/* If so, it is a host firewall, which other checks evaluate. */
		bool has_drop_policy;
	} entries[LIMIT_FIREWALL_NAMES];

	size_t n;
	bool is_full;
};

/* Add all tables first, and then their chains. */
void firewall_names_add_table(struct firewall_names *names, const struct nft_msg_table *table);
/* Adds a table of the family arp, whose chains are not read. */
void firewall_names_add_arp_table(struct firewall_names *names, const char *name);
void firewall_names_add_chain(struct firewall_names *names, const struct nft_msg_chain *chain);
void firewall_names_add_legacy_chain(struct firewall_names *names, bool v6, const char *table,
				     const char *chain);
/* Adds the facts. `nft_unknown` is the reason why nf_tables could not be listed. `any_unknown` is
 * the same for either nf_tables or iptables-legacy. NULL = listing has succeeded. */
void firewall_names_write(const struct firewall_names *names, const char *nft_unknown,
			  const char *any_unknown, struct text *facts);

#endif
