/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/nft/masq.h"

#include <linux/netfilter.h>
#include <linux/netfilter/nf_tables.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/netlink.h>

#include "wire/nft/batch.h"
#include "wire/nft/meaning.h"

#define PRIORITY_SRCNAT 100

#define TABLE_COMMENT "Masquerading for plugins from github.com/containernetworking/plugins"
#define CHAIN_COMMENT \
	"Masquerade traffic from certain IPs to any (non-multicast) IP outside their subnet"

/* ---- reading ---- */

bool nft_masq_get(struct nl_buf *b, uint32_t seq)
{
	return nft_msg_get_rules(b, seq, FW_INET, NFT_MASQ_TABLE, NULL);
}

int nft_masq_decode(const struct nl_msg *m, struct nft_comment_rule *ret)
{
	return nft_comment_decode(m, NFPROTO_INET, NFT_MASQ_TABLE, ret);
}

/* ---- writing ---- */

static void begin_rule(struct nft_batch *t, unsigned type, uint16_t flags, const char *chain)
{
	nft_batch_request(t, type, flags, FW_INET);
	nl_put_str(t->b, NFTA_RULE_TABLE, NFT_MASQ_TABLE);
	nl_put_str(t->b, NFTA_RULE_CHAIN, chain);
}

static void put_postrouting_rule(struct nft_batch *t, const struct fw_rule *match, int32_t verdict,
				 const char *chain)
{
	size_t nest;

	begin_rule(t, NFT_MSG_NEWRULE, NLM_F_CREATE | NLM_F_APPEND, NFT_MASQ_POSTROUTING);
	nest = nl_nest(t->b, NFTA_RULE_EXPRESSIONS);
	nft_meaning_put(t->b, FW_INET, match);
	nft_expr_put_verdict(t->b, verdict, chain);
	nl_nest_end(t->b, nest);
	t->fits &= nl_end(t->b);
}

/* Makes the table and its chains, or completes them. */
static void put_table(struct nft_batch *t)
{
	struct fw_rule multicast = {0}, multicast6 = {0}, any = {0};
	size_t hook;

	nft_batch_request(t, NFT_MSG_NEWTABLE, NLM_F_CREATE, FW_INET);
	nl_put_str(t->b, NFTA_TABLE_NAME, NFT_MASQ_TABLE);
	nft_batch_comment(t->b, NFTA_TABLE_USERDATA, TABLE_COMMENT);
	t->fits &= nl_end(t->b);

	nft_batch_request(t, NFT_MSG_NEWCHAIN, NLM_F_CREATE, FW_INET);
	nl_put_str(t->b, NFTA_CHAIN_TABLE, NFT_MASQ_TABLE);
	nl_put_str(t->b, NFTA_CHAIN_NAME, NFT_MASQ_CHAIN);
	nft_batch_comment(t->b, NFTA_CHAIN_USERDATA, CHAIN_COMMENT);
	t->fits &= nl_end(t->b);

	nft_batch_request(t, NFT_MSG_NEWCHAIN, NLM_F_CREATE, FW_INET);
	nl_put_str(t->b, NFTA_CHAIN_TABLE, NFT_MASQ_TABLE);
	nl_put_str(t->b, NFTA_CHAIN_NAME, NFT_MASQ_POSTROUTING);
	hook = nl_nest(t->b, NFTA_CHAIN_HOOK);
	nl_put_be32(t->b, NFTA_HOOK_HOOKNUM, NF_INET_POST_ROUTING);
	nl_put_be32(t->b, NFTA_HOOK_PRIORITY, PRIORITY_SRCNAT);
	nl_nest_end(t->b, hook);
	nl_put_str(t->b, NFTA_CHAIN_TYPE, "nat");
	t->fits &= nl_end(t->b);

	/* Without a handle, this deletes all rules of the chain. */
	begin_rule(t, NFT_MSG_DELRULE, 0, NFT_MASQ_POSTROUTING);
	t->fits &= nl_end(t->b);
	cidr_parse("224.0.0.0/4", &multicast.daddr);
	cidr_parse("ff00::/8", &multicast6.daddr);
	put_postrouting_rule(t, &multicast, NFT_RETURN, NULL);
	put_postrouting_rule(t, &multicast6, NFT_RETURN, NULL);
	put_postrouting_rule(t, &any, NFT_GOTO, NFT_MASQ_CHAIN);
}

static void put_masquerade(struct nft_batch *t, const struct cidr *addr, const char *comment)
{
	const struct fw_rule match = {
		.saddr = cidr_host(&addr->ip),
		.daddr = cidr_masked(addr),
		.daddr_not = true,
	};
	size_t nest;

	begin_rule(t, NFT_MSG_NEWRULE, NLM_F_CREATE | NLM_F_APPEND, NFT_MASQ_CHAIN);
	nest = nl_nest(t->b, NFTA_RULE_EXPRESSIONS);
	nft_meaning_put(t->b, FW_INET, &match);
	nft_expr_end(t->b, nft_expr_begin(t->b, "masq"));
	nl_nest_end(t->b, nest);
	nft_batch_comment(t->b, NFTA_RULE_USERDATA, comment);
	t->fits &= nl_end(t->b);
}

bool nft_masq_put(struct nl_buf *b, uint32_t seq, const struct nft_masq_change *c)
{
	struct nft_batch t = nft_batch_begin(b, seq, 0);

	if (c->with_table)
		put_table(&t);
	for (size_t i = 0; i < c->n_gone; i++) {
		begin_rule(&t, NFT_MSG_DELRULE, 0, NFT_MASQ_CHAIN);
		nl_put_be64(b, NFTA_RULE_HANDLE, c->gone[i]);
		t.fits &= nl_end(b);
	}
	for (size_t i = 0; i < c->n_addrs; i++)
		put_masquerade(&t, &c->addrs[i], c->comment);
	return nft_batch_end(&t);
}
