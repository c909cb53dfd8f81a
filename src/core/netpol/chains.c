/* SPDX-License-Identifier: Apache-2.0 */
#include "core/netpol/chains.h"

#include <netinet/in.h>
#include <string.h>

#define LOGS_PER_S    50
#define FAMILY_IP(v6) ((v6) ? 10 : 2) /* NFPROTO_IPV6, NFPROTO_IPV4 */

const char *const chains_counters[NETPOL_DROP__COUNT] = {
	[NETPOL_DROP_IN] = "in_denied",
	[NETPOL_DROP_OUT] = "out_denied",
	[NETPOL_DROP_ADDRESS] = "other_address",
	[NETPOL_DROP_ENDED] = "ended",
	[NETPOL_DROP_MULTICAST] = "multicast_denied",
};

void chains_begin(struct chains *w, const char *name)
{
	w->chains = arena_room(w->a, w->chains, w->n_chains, &w->room_chains, sizeof(*w->chains));
	w->chain = &w->chains[w->n_chains++];
	*w->chain = (struct nft_chain){w->table, name};
}

void chains_begin_hook(struct chains *w, const char *name, enum fw_hook hook, int32_t priority)
{
	chains_begin(w, name);
	w->chain->type = NFT_CHAIN_FILTER;
	w->chain->hook = hook;
	w->chain->priority = priority;
}

void chains_begin_optional(struct chains *w, const char *name)
{
	chains_begin(w, name);
	w->chain->optional = true;
}

enum nft_action chains_denial(const struct chains *w)
{
	return w->conf->audit ? NFT_DO_ACCEPT : NFT_DO_DROP;
}

void chains_deny(struct chains *w, const char *comment)
{
	RULE(w, .counter = true, .action = chains_denial(w), .comment = comment);
}

struct nft_match chains_is_family(const struct chains *w, bool v6)
{
	return w->table.family == FW_BRIDGE ? nft_match_ether(NFT_ETHER_IP(v6))
					    : nft_match_byte(NFT_FIELD_FAMILY, FAMILY_IP(v6));
}

void chains_accept_icmp6(struct chains *w, uint8_t hop_limit, uint8_t first, uint8_t last)
{
	const struct nft_match all[] = {
		chains_is_family(w, true),
		nft_match_byte(NFT_FIELD_HOP_LIMIT, hop_limit),
		nft_match_protocol(IPPROTO_ICMPV6),
		first == last ? nft_match_byte(NFT_FIELD_ICMP_TYPE, first)
			      : (struct nft_match){{NFT_FIELD_ICMP_TYPE},
						   NFT_TEST_RANGE,
						   .value = nft_value_byte(first),
						   .other = nft_value_byte(last)},
	};
	const size_t skip = w->table.family == FW_IP6;

	RULE(w, .matches = all + skip, .n_matches = ARRAY_SIZE(all) - skip, ACCEPT);
}

void chains_want_logging(struct chains *w, const char *chain, struct nft_match logged)
{
	const struct nft_match rate = {.test = NFT_TEST_RATE,
				       .value = nft_value_number(LOGS_PER_S)};
	struct nft_match add = logged;

	add.test = NFT_TEST_ADD;
	chains_begin_optional(w, chain); /* logging needs the modules nft_limit and nft_log */
	if (w->conf->audit && (w->table.family == FW_IP || w->table.family == FW_IP6))
		RULE(w, NFT_MATCHES(logged, rate), .action = NFT_DO_LOG);
	RULE(w, NFT_MATCHES(nft_match_not(logged), rate, add), .action = NFT_DO_LOG);
}
