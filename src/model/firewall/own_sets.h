/* SPDX-License-Identifier: Apache-2.0 */
#ifndef MODEL_FIREWALL_OWN_SETS_H
#define MODEL_FIREWALL_OWN_SETS_H
/* The sets in which commands declare their probes to the agent's rules
 * (model/firewall/own_traffic.h). */

#include "model/firewall/nft.h"

#define OWN_SETS_PROBE_MS  5000
#define OWN_SETS_SOURCE_MS 60000

struct own_sets {
	/* The set of declared probes, keyed by addresses and ports before NAT. For ICMP, the first
	 * port holds the type and code, and the second is 0. */
	struct nft_set probes;
	struct nft_set test_pods;     /* the addresses of the clients of `kubectl loden test` */
	struct nft_set probing_nodes; /* the addresses of nodes that have announced probes */
};

static inline struct own_sets own_sets_of(const struct nft_table *table)
{
	const enum nft_type ip = table->family == FW_IP6 ? NFT_TYPE_IP6 : NFT_TYPE_IP4;

	return (struct own_sets){
		.probes = {.table = *table,
			   .name = "probes",
			   .key = {ip, ip, NFT_TYPE_PORT, NFT_TYPE_PORT},
			   .brief = true,
			   .timeout_ms = OWN_SETS_PROBE_MS},
		.test_pods = {.table = *table,
			      .name = "test_pods",
			      .key = {ip},
			      .brief = true,
			      .timeout_ms = OWN_SETS_SOURCE_MS},
		.probing_nodes = {.table = *table,
				  .name = "probing_nodes",
				  .key = {ip},
				  .brief = true,
				  .timeout_ms = OWN_SETS_SOURCE_MS},
	};
}

#endif
