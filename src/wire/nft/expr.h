/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_NFT_EXPR_H
#define WIRE_NFT_EXPR_H
/* Writes the expressions of an nf_tables rule, one after the other, into NFTA_RULE_EXPRESSIONS.
 *
 * An expression loads a field into a register, or works on registers. Those that take no register
 * use the first one. A key of several fields needs the registers that follow each other:
 * nft_expr_reg(n) begins n * 4 bytes after the first.
 */

#include "model/fw.h"
#include "wire/nl/nl.h"

/* An expression that is being written. */
struct nft_expr {
	size_t elem, data;
};

struct nft_expr nft_expr_begin(struct nl_buf *b, const char *name);
void nft_expr_end(struct nl_buf *b, struct nft_expr e);

uint32_t nft_expr_reg(unsigned n);

/* Loads `len` bytes of the packet. `base` is NFT_PAYLOAD_…. */
void nft_expr_payload(struct nl_buf *b, uint32_t base, uint32_t offset, uint32_t len, uint32_t reg);
/* Loads the source or destination address of the family's packets. */
void nft_expr_addr(struct nl_buf *b, enum fw_family family, bool dst, uint32_t reg);
/* Loads the port; all protocols have it at the same place. */
void nft_expr_port(struct nl_buf *b, bool dst, uint32_t reg);
/* Loads a property of the packet. `key` is NFT_META_…. */
void nft_expr_meta(struct nl_buf *b, uint32_t key, uint32_t reg);

/* Keeps only the bits of `mask`, n bytes. */
void nft_expr_mask(struct nl_buf *b, const void *mask, size_t n);
/* Ends the rule unless the register equals `value`, or differs from it (`not`). */
void nft_expr_cmp(struct nl_buf *b, bool not, const void *value, size_t n);
/* Ends the rule unless the set contains the key in the register, or does not (`not`). */
void nft_expr_in_set(struct nl_buf *b, const char *set, bool not);

/* Ends the rule with a verdict, NF_… or NFT_…. `chain` is the target of a jump, else NULL. */
void nft_expr_put_verdict(struct nl_buf *b, int32_t code, const char *chain);

#endif
