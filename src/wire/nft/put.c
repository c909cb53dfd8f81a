/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/nft/put.h"

#include <linux/netfilter/nf_tables.h>
#include <linux/netlink.h>

#include "wire/nft/content.h"

void nft_put_table(struct nft_batch *t, const struct nft_table *table)
{
	nft_batch_in_table(t, NFT_MSG_NEWTABLE, NLM_F_CREATE, table);
	if (table->comment)
		nft_batch_comment(t->b, NFTA_TABLE_USERDATA, table->comment);
	t->fits &= nl_end(t->b);
}

void nft_put_awake(struct nft_batch *t, const struct nft_table *table)
{
	nft_batch_in_table(t, NFT_MSG_NEWTABLE, NLM_F_CREATE, table);
	nl_put_be32(t->b, NFTA_TABLE_FLAGS, 0);
	t->fits &= nl_end(t->b);
}

void nft_put_del_table(struct nft_batch *t, const struct nft_table *table)
{
	nft_batch_in_table(t, NFT_MSG_DELTABLE, 0, table);
	t->fits &= nl_end(t->b);
}

void nft_put_chain(struct nft_batch *t, const struct nft_chain *c)
{
	nft_batch_in_table(t, NFT_MSG_NEWCHAIN, NLM_F_CREATE, &c->table);
	nl_put_str(t->b, NFTA_CHAIN_NAME, c->name);
	if (c->type != NFT_CHAIN_REGULAR) {
		const size_t nest = nl_nest(t->b, NFTA_CHAIN_HOOK);

		nl_put_be32(t->b, NFTA_HOOK_HOOKNUM, nft_batch_hook(c->hook));
		nl_put_be32(t->b, NFTA_HOOK_PRIORITY, (uint32_t)c->priority);
		nl_nest_end(t->b, nest);
		nl_put_str(t->b, NFTA_CHAIN_TYPE, c->type == NFT_CHAIN_NAT ? "nat" : "filter");
	}
	if (c->comment)
		nft_batch_comment(t->b, NFTA_CHAIN_USERDATA, c->comment);
	t->fits &= nl_end(t->b);
}

void nft_put_del_chain(struct nft_batch *t, const struct nft_chain *c)
{
	nft_batch_in_table(t, NFT_MSG_DELCHAIN, 0, &c->table);
	nl_put_str(t->b, NFTA_CHAIN_NAME, c->name);
	t->fits &= nl_end(t->b);
}

void nft_put_rules(struct nft_batch *t, const struct nft_chain *c)
{
	nft_put_del_rule(t, c, 0);
	for (size_t i = 0; i < c->n_rules; i++)
		nft_put_rule(t, c, NFT_PUT_LAST, &c->rules[i]);
}

void nft_put_rule(struct nft_batch *t, const struct nft_chain *c, uint64_t before,
		  const struct nft_rule *rule)
{
	nft_batch_in_table(t, NFT_MSG_NEWRULE,
			   NLM_F_CREATE | (before == NFT_PUT_LAST ? NLM_F_APPEND : 0), &c->table);
	nl_put_str(t->b, NFTA_RULE_CHAIN, c->name);
	if (before != NFT_PUT_LAST && before != NFT_PUT_FIRST)
		nl_put_be64(t->b, NFTA_RULE_POSITION, before);
	nft_content_put(t->b, c->table.family, rule);
	t->fits &= nl_end(t->b);
}

void nft_put_del_rule(struct nft_batch *t, const struct nft_chain *c, uint64_t handle)
{
	nft_batch_in_table(t, NFT_MSG_DELRULE, 0, &c->table);
	if (c->name)
		nl_put_str(t->b, NFTA_RULE_CHAIN, c->name);
	if (handle)
		nl_put_be64(t->b, NFTA_RULE_HANDLE, handle);
	t->fits &= nl_end(t->b);
}
