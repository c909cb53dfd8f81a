/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_NFT_MASQ_H
#define WIRE_NFT_MASQ_H
/* The nf_tables table with the masquerading rules of bridge plugins: inet cni_plugins_masquerade.
 *
 *	chain masq_checks {
 *		ip saddr ADDRESS ip daddr != SUBNET masquerade comment "…"	(for each address)
 *	}
 *	chain postrouting {
 *		type nat hook postrouting priority srcnat
 *		ip daddr 224.0.0.0/4 return; ip6 daddr ff00::/8 return; goto masq_checks
 *	}
 *
 * The reference plugins use the same table. So names, rules and comments are those of their
 * nftables backend (github.com/containernetworking/plugins, pkg/ip). A rule's comment is in its
 * user data.
 */

#include "wire/nft/comment.h"

#define NFT_MASQ_TABLE	     "cni_plugins_masquerade"
#define NFT_MASQ_CHAIN	     "masq_checks"
#define NFT_MASQ_POSTROUTING "postrouting"

/* Requests all rules of the table. If there is no table, the answer is -ENOENT or empty. */
bool nft_masq_get(struct nl_buf *b, uint32_t seq);
/* 0, NFT_COMMENT_OTHER = not a rule of the table, or -EBADMSG. */
int nft_masq_decode(const struct nl_msg *m, struct nft_comment_rule *ret);

/* Changes that are made in one batch. */
struct nft_masq_change {
	bool with_table;      /* make the table and its chains */
	const uint64_t *gone; /* handles of rules to delete */
	size_t n_gone;
	const struct cidr *addrs; /* a new rule for each: host bits are the address in its subnet */
	size_t n_addrs;
	const char *comment;
};

/* All messages have the same seq, and the first requests an acknowledgement. False: no room. */
bool nft_masq_put(struct nl_buf *b, uint32_t seq, const struct nft_masq_change *c);

#endif
