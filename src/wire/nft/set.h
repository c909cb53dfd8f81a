/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_NFT_SET_H
#define WIRE_NFT_SET_H
/* Encodes and decodes nftables sets and their elements, as the structs of model/firewall/nft.h. The
 * rules for batches in wire/nft/put.h apply here, too. */

#include "model/firewall/nft.h"
#include "wire/nft/batch.h"
#include "wire/nft/msg.h"

void nft_set_put(struct nft_batch *t, const struct nft_set *set);
/* Deletes a set. No rule may still refer to it. */
void nft_set_put_del(struct nft_batch *t, const struct nft_set *set);
/* Adds or deletes elements, which may belong to different sets. Adding an existing key with
 * different data fails (EEXIST). If only the comment differs, the old comment is kept. */
void nft_set_put_elements(struct nft_batch *t, bool del, const struct nft_element *e, size_t n);

/* Decodes a set's message into the members `key`, `data`, `brief` and `opaque` of `ret`. */
void nft_set_get(const struct nft_msg_set *msg, struct nft_set *ret);
/* Decodes and removes the next element from the list of struct nft_msg_elements. Returns false at
 * the end. Skips elements that do not fit the types of `set`. A deleted element may have no data,
 * which then reads as zero. */
bool nft_set_next(struct nl_bytes *rest, const struct nft_set *set,
		  uint8_t ret_bytes[NFT_ELEMENT_MAX]);
/* Like nft_set_next(), but for elements with a counter and a timeout. */
bool nft_set_next_counted(struct nl_bytes *rest, const struct nft_set *set,
			  struct nft_counted *ret);

#endif
