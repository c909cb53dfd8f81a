/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_NFT_FILTER_H
#define WIRE_NFT_FILTER_H
/* Rules in table filter of iptables ↔ struct filter_rule.
 *
 * iptables refuses a table with an expression that it does not know. So a condition on connections
 * is written as iptables does, by the xt match "conntrack", not by nft's own "ct".
 */

#include "base/arena.h"
#include "model/filter.h"
#include "wire/nl/nl.h"

#define NFT_FILTER_TABLE "filter"

/* NFT_FILTER_OTHER: not a rule of table filter. Texts are copied into `a`. */
#define NFT_FILTER_OTHER 1
/* 0, NFT_FILTER_OTHER or -EBADMSG. */
int nft_filter_decode(const struct nl_msg *m, struct arena *a, struct filter_rule *ret);

struct nft_filter_change {
	enum fw_family family;	       /* FW_IP or FW_IP6 */
	uint32_t generation;	       /* for which the change is made; 0 = any */
	const struct filter_rule *add; /* added in this order */
	size_t n_add;
	const char *gone_chain; /* the chain of `gone` */
	const uint64_t *gone;	/* handles of rules to delete */
	size_t n_gone;
};

/* Bytes that are enough for a change. */
size_t nft_filter_bytes(const struct nft_filter_change *c);
/* Writes one batch. It also makes the table and the chains of new rules, if they are missing.
 * False: it does not fit. */
bool nft_filter_put(struct nl_buf *b, uint32_t seq, const struct nft_filter_change *c);

#endif
