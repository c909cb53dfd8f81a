/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_NFT_COMMENT_H
#define WIRE_NFT_COMMENT_H
/* Reads nf_tables rules that are found again by their comment. */

#include "wire/nft/batch.h"
#include "wire/nft/msg.h"

struct nft_comment_rule {
	uint64_t handle;
	char chain[NFT_NAME_SIZE], comment[NFT_COMMENT_SIZE]; /* "" = none */
};

/* 0, NFT_COMMENT_OTHER = not a rule of that table, or -EBADMSG. `proto` is NFPROTO_…. */
#define NFT_COMMENT_OTHER 1
int nft_comment_decode(const struct nl_msg *m, uint8_t proto, const char *table,
		       struct nft_comment_rule *ret);

#endif
