/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_NFT_OPS_H
#define WIRE_NFT_OPS_H
/* Writes ops of a plan into a batch of nf_tables.
 *
 * Each op also creates the table or set that contains its object, and each chain that the object
 * jumps to, if these are missing. So an op does not depend on an earlier batch. */

#include "model/firewall/fw_walk.h"
#include "model/plan.h"
#include "wire/nft/batch.h"

#define NFT_OPS_MAX	     512
/* The size of the buffer for a batch of chains. A table's chains must fit together, because a
 * packet that meets some old and some new chains could escape both. */
#define NFT_OPS_CHAINS_BYTES (128 << 10)

/* Returns how many ops at the start of the plan can share a batch, at most NFT_OPS_MAX. They must
 * have the same kind and table. An optional chain is alone, so that its refusal affects no other.
 * Ops on elements must also have the same verb. Except in policy tables, they must also be for one
 * set, and sorted by key. */
size_t nft_ops_alike(const struct plan *plan);
/* Removes and returns the leading ops of an element plan that are for the same set. */
struct plan nft_ops_next_set(struct plan *rest);
/* Writes ops that can share a batch according to nft_ops_alike(). */
void nft_ops_put(struct nft_batch *t, const struct plan *plan);

/* Writes an op on OBJECT_FW_CHAIN, which replaces or deletes our accept rules in a foreign chain.
 * If the chain is flannel's, the op deletes the chain and all jumps to the chain. */
void nft_ops_put_foreign(struct nft_batch *t, const struct op *op, const struct fw_place *at);

#endif
