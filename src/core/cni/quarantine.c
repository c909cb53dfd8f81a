/* SPDX-License-Identifier: Apache-2.0 */
#include "core/cni/quarantine.h"

#include <netinet/in.h>

#define PRIORITY (-210) /* before the agent's chains */

#define ETHER_IP(v6)	  ((v6) ? 0x86dd : 0x0800)
#define ETHER_ARP	  0x0806
#define TCP_SYN		  0x02 /* RFC 9293 */
#define TCP_ACK		  0x10
#define NEIGHBOUR_SOLICIT 135 /* RFC 4861 */
#define NEIGHBOUR_ADVERT  136

#define ACCEPT(c, a, ...) \
	nft_chain_add(c, a, &(struct nft_rule){NFT_MATCHES(__VA_ARGS__), .action = NFT_DO_ACCEPT})

static struct nft_match is_ether(uint16_t type)
{
	return nft_match_is(NFT_FIELD_ETHER_TYPE, nft_value_port(type));
}

static struct nft_match is_byte(enum nft_field field, uint8_t value)
{
	return nft_match_is(field, nft_value_byte(value));
}

/* Accepts TCP with the gateway address, which the node uses for its pods. The node also masquerades
 * other clients with that address, so a SYN needs a socket of the node. */
static void accept_node(struct nft_chain *c, const struct ip *gateway, bool to_pod, struct arena *a)
{
	const bool v6 = !ip_is_v4(gateway);
	const struct nft_match family = is_ether(ETHER_IP(v6));
	const struct nft_match tcp = is_byte(NFT_FIELD_PROTO, IPPROTO_TCP);
	const struct nft_match node = nft_match_is(
		to_pod ? NFT_FIELD_SADDR(v6) : NFT_FIELD_DADDR(v6), nft_value_ip(gateway));
	const struct nft_match opens = {{NFT_FIELD_TCP_FLAGS},
					.value = {{TCP_SYN}},
					.other = {{(uint8_t)~(TCP_SYN | TCP_ACK)}}};

	ACCEPT(c, a, family, node, tcp, nft_match_not(opens));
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
	ACCEPT(&q.node, a, is_ether(ETHER_ARP));
	for (uint8_t type = NEIGHBOUR_SOLICIT; type <= NEIGHBOUR_ADVERT; type++)
		ACCEPT(&q.node, a, is_ether(ETHER_IP(true)),
		       is_byte(NFT_FIELD_HOP_LIMIT, UINT8_MAX),
		       is_byte(NFT_FIELD_PROTO, IPPROTO_ICMPV6),
		       is_byte(NFT_FIELD_ICMP_TYPE, type));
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
