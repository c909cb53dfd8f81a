/* SPDX-License-Identifier: Apache-2.0 */
#include "core/cni/quarantine.h"

#include <netinet/in.h>

#define PRIORITY (-210) /* before the agent's chains */

#define ACCEPT(c, a, ...) \
	nft_chain_add(c, a, &(struct nft_rule){NFT_MATCHES(__VA_ARGS__), .action = NFT_DO_ACCEPT})

/* Accepts TCP with the gateway address, which the node uses for its pods. The node also masquerades
 * other clients with that address, so a SYN needs a socket of the node. */
static void accept_node(struct nft_chain *c, const struct ip *gateway, bool to_pod, struct arena *a)
{
	const bool v6 = !ip_is_v4(gateway);
	const struct nft_match family = nft_match_ether(NFT_ETHER_IP(v6));
	const struct nft_match tcp = nft_match_protocol(IPPROTO_TCP);
	const struct nft_match node = nft_match_is(
		to_pod ? NFT_FIELD_SADDR(v6) : NFT_FIELD_DADDR(v6), nft_value_ip(gateway));

	ACCEPT(c, a, family, node, tcp, nft_match_not(nft_match_first_segment()));
	if (to_pod)
		ACCEPT(c, a, family, node, tcp,
		       nft_match_is(NFT_FIELD_SOCKET_UID, nft_value_number(0)));
}

struct quarantine quarantine_chains(const char *link, const struct cni_result *pod, bool to_pod,
				    struct arena *a)
{
	const struct nft_table table = {FW_BRIDGE, "loden_policy", .role = NFT_ROLE_POLICY};
	struct quarantine q = {
		.hook = {.table = table,
			 .name = to_pod ? "quarantine_to" : "quarantine_from",
			 .type = NFT_CHAIN_FILTER,
			 .hook = to_pod ? FW_HOOK_POSTROUTING : FW_HOOK_PREROUTING,
			 .priority = PRIORITY},
		.node = {table, to_pod ? "quarantine_to_pod" : "quarantine_from_pod"},
	};

	nft_chain_add(
		&q.hook, a,
		&(struct nft_rule){NFT_MATCHES(nft_match_is(to_pod ? NFT_FIELD_OIF : NFT_FIELD_IIF,
							    nft_value_name(link))),
				   .action = NFT_DO_GOTO, .chain = q.node.name});
	ACCEPT(&q.node, a, nft_match_ether(NFT_ETHER_ARP));
	for (uint8_t type = NFT_NEIGHBOUR_SOLICIT; type <= NFT_NEIGHBOUR_ADVERT; type++)
		ACCEPT(&q.node, a, nft_match_ether(NFT_ETHER_IP(true)),
		       nft_match_byte(NFT_FIELD_HOP_LIMIT, UINT8_MAX),
		       nft_match_protocol(IPPROTO_ICMPV6),
		       nft_match_byte(NFT_FIELD_ICMP_TYPE, type));
	for (size_t i = 0; i < pod->n_ips; i++) {
		if (ip_is_set(&pod->ips[i].gateway))
			accept_node(&q.node, &pod->ips[i].gateway, to_pod, a);
	}
	nft_chain_add(&q.node, a,
		      &(struct nft_rule){.counter = true,
					 .action = NFT_DO_DROP,
					 .comment = "no agent has applied the pod's policies yet"});
	return q;
}
