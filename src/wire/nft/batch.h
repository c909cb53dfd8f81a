/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_NFT_BATCH_H
#define WIRE_NFT_BATCH_H
/* Writes batches of nf_tables requests (wire/nft/msg.h says what a batch is).
 *
 *	struct nft_batch t = nft_batch_begin(b, seq, 0);
 *
 *	nft_put_table(&t, &table);
 *	return nft_batch_end(&t);
 */

#include "model/firewall/nft.h"
#include "wire/nl/nl.h"

/* The type of the attribute that holds the table name. The type is the same in all messages. */
#define NFT_BATCH_TABLE 1

/* These two functions return the kernel's number for a family or a hook. */
uint8_t nft_batch_proto(enum fw_family family);
uint32_t nft_batch_hook(enum fw_hook hook);
/* Begins a message of nf_tables outside of a batch. */
void nft_batch_message(struct nl_buf *b, uint32_t seq, unsigned type, unsigned flags,
		       uint8_t proto);

/* All messages of a batch have the same seq. The first request asks for an acknowledgement, because
 * the kernel acknowledges the end of a batch only since Linux 6.10. The kernel also answers each
 * request that fails. It does not answer an empty batch. */

/* A batch that is being written. If the batch does not fit into the buffer, the whole batch is
 * removed. */
struct nft_batch {
	struct nl_buf *b;
	uint32_t seq;
	size_t start;
	unsigned ack; /* flags of the next request */
	bool fits;
};

/* Begins a batch that is valid only for this ruleset generation; 0 = any. */
struct nft_batch nft_batch_begin(struct nl_buf *b, uint32_t seq, uint32_t generation);
/* Begins a request about a table. The caller adds the attributes, and ends the request with
 * nl_end(). */
void nft_batch_in_table(struct nft_batch *t, unsigned type, unsigned flags,
			const struct nft_table *table);
/* Ends the batch. Returns false if the batch does not fit into the buffer. */
bool nft_batch_end(struct nft_batch *t);

/* Writes bytes as the NFTA_DATA_VALUE in an attribute. */
void nft_batch_value(struct nl_buf *b, uint16_t type, const void *value, size_t n);
/* Writes a comment as the user data of a rule, table, chain or set element. */
void nft_batch_comment(struct nl_buf *b, uint16_t type, const char *comment);
/* Reads the comment in user data; "" if there is none. */
void nft_batch_read_comment(struct nl_bytes userdata, char ret[NFT_COMMENT_SIZE]);

#endif
