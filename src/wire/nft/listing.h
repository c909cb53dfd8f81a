/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_NFT_LISTING_H
#define WIRE_NFT_LISTING_H
/* What a packet meets in the tables of others: requests and answers, for all families, also netdev
 * and bridge. `proto` is NFPROTO_…. */

#include "model/fw_walk.h"
#include "wire/nl/nl.h"

/* `type` is NFT_MSG_GETTABLE or NFT_MSG_GETCHAIN. */
bool nft_listing_get_all(struct nl_buf *b, uint32_t seq, unsigned type);
bool nft_listing_get_rules(struct nl_buf *b, uint32_t seq, uint8_t proto, const char *table,
			   const char *chain);

struct nft_listing_set {
	uint8_t proto;
	const char *table, *name;
};

/* The kernel looks the key up as it does for a packet, also in ranges. The answer is the element,
 * or -ENOENT. An empty key asks for the element that catches all others. */
bool nft_listing_get_element(struct nl_buf *b, uint32_t seq, const struct nft_listing_set *set,
			     struct nl_bytes key);

/* A table, a chain, a rule or an element. What it does not have is zero. All bytes are borrowed. */
struct nft_listing {
	uint8_t proto;
	char table[FW_WALK_NAME_SIZE], chain[FW_WALK_NAME_SIZE];
	/* A table. */
	uint32_t flags, owner; /* NFT_TABLE_F_…; the netlink port of the owner */
	/* A chain. */
	bool base;
	char type[16];
	uint32_t hook, priority; /* the priority is signed */
	uint32_t use;		 /* its rules, and jumps to it */
	bool policy_drop;
	uint64_t n_packets;    /* that met the policy, if the kernel counts them */
	struct nl_bytes links; /* for nft_listing_has_link() */
	/* A rule. */
	uint64_t handle;
	struct nl_bytes bytes; /* its expressions; or the data of an element */
};

/* False: another message, or an invalid one. */
bool nft_listing_decode(const struct nl_msg *m, struct nft_listing *ret);
/* Is a chain at hook ingress or egress attached to this link? */
bool nft_listing_has_link(struct nl_bytes links, const char *link);

#endif
