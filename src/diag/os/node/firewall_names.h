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

#define LIMIT_FIREWALL_NAMES 200 /* the maximum number of tables and chain groups together */

/* A zeroed struct is a valid, empty list. */
struct firewall_names {
	size_t n_chains[OTHER_NETWORK__COUNT], n_legacy_chains[OTHER_NETWORK__COUNT];

	struct firewall_names_entry {
		const char *family;
		char table[NFT_NAME_SIZE];
		/* The first of a group of chains whose names begin with the same word; "" = the
		 * entry describes a whole table. */
		char chain[NFT_NAME_SIZE];
		/* The pod network that owns the table; NULL = not recognized. */
		const struct other_network *network;
		bool has_rules;
		/* A table with a drop policy is a host firewall, which other checks evaluate. */
		bool has_drop_policy;
	} entries[LIMIT_FIREWALL_NAMES];

	size_t n;
	bool is_full;
};

/* Call this for all tables before adding any chain. */
void firewall_names_add_table(struct firewall_names *names, const struct nft_msg_table *table);
/* Adds a table of the family arp, whose chains are not read. */
void firewall_names_add_arp_table(struct firewall_names *names, const char *name);
void firewall_names_add_chain(struct firewall_names *names, const struct nft_msg_chain *chain);
void firewall_names_add_legacy_chain(struct firewall_names *names, bool v6, const char *table,
				     const char *chain);
/* Writes the facts about the collected names. `nft_unknown` is the reason why nf_tables could not
 * be listed. `any_unknown` is the reason why nf_tables or iptables-legacy could not be listed. Each
 * is NULL if the listing succeeded. */
void firewall_names_write(const struct firewall_names *names, const char *nft_unknown,
			  const char *any_unknown, struct text *facts);

#endif
