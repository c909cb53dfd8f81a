/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_NFT_PUT_H
#define WIRE_NFT_PUT_H
/* Writes changes of nf_tables into a batch (wire/nft/batch.h). This is the only encoder: the agent
 * and the CNI plugins give it the structs of model/firewall/nft.h. wire/nft/set.h writes sets and
 * elements.
 *
 * Creating an object that exists succeeds, and changes nothing. Deleting an object that does not
 * exist fails the whole batch (ENOENT), so create it first if it may be absent. */

#include "model/firewall/nft.h"
#include "wire/nft/batch.h"

void nft_put_table(struct nft_batch *t, const struct nft_table *table);
/* Enables a dormant table. The kernel refuses this request if the same batch changes the table's
 * chains. */
void nft_put_awake(struct nft_batch *t, const struct nft_table *table);
/* Deletes a table with all its contents. */
void nft_put_del_table(struct nft_batch *t, const struct nft_table *table);

/* Creates a chain without its rules. A chain that exists keeps its policy. */
void nft_put_chain(struct nft_batch *t, const struct nft_chain *c);
/* Deletes a chain with its rules. No other rule may jump to the chain. */
void nft_put_del_chain(struct nft_batch *t, const struct nft_chain *c);
/* Replaces all rules in the kernel's chain by those of `c`. */
void nft_put_rules(struct nft_batch *t, const struct nft_chain *c);

#define NFT_PUT_LAST  0
#define NFT_PUT_FIRST UINT64_MAX

/* Inserts a rule. `before` is the handle of the rule that will follow, or NFT_PUT_LAST or
 * NFT_PUT_FIRST. Only the table and name of `c` are used. */
void nft_put_rule(struct nft_batch *t, const struct nft_chain *c, uint64_t before,
		  const struct nft_rule *rule);
/* Deletes a rule. Handle 0 deletes all rules of the chain, or of the whole table if c->name is
 * NULL. */
void nft_put_del_rule(struct nft_batch *t, const struct nft_chain *c, uint64_t handle);

#endif
