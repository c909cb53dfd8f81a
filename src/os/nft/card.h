/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_NFT_CARD_H
#define OS_NFT_CARD_H
/* Chains of the nftables family netdev. Each belongs to links: it sees what arrives there before
 * all other chains do, or what leaves there after them. */

#include "model/fw_walk.h"
#include "os/kernel/nlsock.h"

struct nft_card_drop {
	char table[FW_WALK_NAME_SIZE], chain[FW_WALK_NAME_SIZE];
	uint64_t handle; /* of the rule; 0 = the default policy */
};

/* Does such a chain drop the packet, where it arrives or where it leaves? Only if that is certain:
 * sets are not read, and jumps not followed. `s` is a socket for NETLINK_NETFILTER. */
bool nft_card_drops(struct nlsock *s, const struct fw_packet *packet, struct nft_card_drop *ret);

#endif
