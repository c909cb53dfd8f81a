/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/nft/spoof.h"

#include <linux/netfilter.h>
#include <linux/netfilter/nf_tables.h>
#include <linux/netfilter_bridge.h>
#include <linux/netlink.h>
#include <stdio.h>
#include <string.h>

#include "wire/nft/expr.h"

#define TABLE	 "nat"
#define BASE	 "PREROUTING"
#define PRIORITY (-300) /* linux/netfilter_bridge.h: NF_BR_PRI_NAT_DST_BRIDGED */

/* The names that belong to a pod. */
struct names {
	char comment[NFT_COMMENT_SIZE], link_chain[NFT_NAME_SIZE], mac_chain[NFT_NAME_SIZE];
};

static void set_names(const char *id, struct names *ret)
{
	assert(strlen(id) < NFT_SPOOF_ID_SIZE);
	snprintf(ret->comment, sizeof(ret->comment), "macspoofchk-%s", id);
	snprintf(ret->link_chain, sizeof(ret->link_chain), "cni-br-iface-%s", id);
	snprintf(ret->mac_chain, sizeof(ret->mac_chain), "cni-br-iface-%s-mac", id);
}

/* ---- reading ---- */

bool nft_spoof_get(struct nl_buf *b, uint32_t seq)
{
	nft_batch_message(b, seq, NFT_MSG_GETRULE, NLM_F_DUMP, NFPROTO_BRIDGE);
	nl_put_str(b, NFTA_RULE_TABLE, TABLE);
	nl_put_str(b, NFTA_RULE_CHAIN, BASE);
	return nl_end(b);
}

int nft_spoof_decode(const struct nl_msg *m, const char *id, uint64_t *ret_handle)
{
	struct nft_comment_rule rule;
	struct names names;
	int r = nft_comment_decode(m, NFPROTO_BRIDGE, TABLE, &rule);

	if (r != 0)
		return r;
	set_names(id, &names);
	if (strcmp(rule.chain, BASE) != 0 || strcmp(rule.comment, names.comment) != 0)
		return NFT_COMMENT_OTHER;
	*ret_handle = rule.handle;
	return 0;
}

/* ---- writing ---- */

static void put_table(struct nft_batch *t)
{
	size_t hook;

	nft_batch_request_proto(t, NFT_MSG_NEWTABLE, NLM_F_CREATE, NFPROTO_BRIDGE);
	nl_put_str(t->b, NFTA_TABLE_NAME, TABLE);
	t->fits &= nl_end(t->b);

	/* Without a policy: that of an existing chain stays. */
	nft_batch_request_proto(t, NFT_MSG_NEWCHAIN, NLM_F_CREATE, NFPROTO_BRIDGE);
	nl_put_str(t->b, NFTA_CHAIN_TABLE, TABLE);
	nl_put_str(t->b, NFTA_CHAIN_NAME, BASE);
	hook = nl_nest(t->b, NFTA_CHAIN_HOOK);
	nl_put_be32(t->b, NFTA_HOOK_HOOKNUM, NF_BR_PRE_ROUTING);
	nl_put_be32(t->b, NFTA_HOOK_PRIORITY, (uint32_t)PRIORITY);
	nl_nest_end(t->b, hook);
	nl_put_str(t->b, NFTA_CHAIN_TYPE, "filter");
	t->fits &= nl_end(t->b);
}

static void put_chain(struct nft_batch *t, unsigned type, const char *chain)
{
	nft_batch_request_proto(t, type, type == NFT_MSG_NEWCHAIN ? NLM_F_CREATE : 0,
				NFPROTO_BRIDGE);
	nl_put_str(t->b, NFTA_CHAIN_TABLE, TABLE);
	nl_put_str(t->b, NFTA_CHAIN_NAME, chain);
	t->fits &= nl_end(t->b);
}

static void begin_rule(struct nft_batch *t, unsigned type, unsigned flags, const char *chain)
{
	nft_batch_request_proto(t, type, flags, NFPROTO_BRIDGE);
	nl_put_str(t->b, NFTA_RULE_TABLE, TABLE);
	nl_put_str(t->b, NFTA_RULE_CHAIN, chain);
}

/* A rule for packets of a link, or with a MAC address, or for all. */
static void put_rule(struct nft_batch *t, const char *chain, const char *link,
		     const struct mac *mac, int32_t verdict, const char *target)
{
	char name[LINK_NAME_SIZE] = "";
	size_t nest;

	begin_rule(t, NFT_MSG_NEWRULE, NLM_F_CREATE | NLM_F_APPEND, chain);
	nest = nl_nest(t->b, NFTA_RULE_EXPRESSIONS);
	if (link) {
		text_copy(name, sizeof(name), link);
		nft_expr_meta(t->b, NFT_META_IIFNAME, nft_expr_reg(0));
		nft_expr_cmp(t->b, false, name, sizeof(name));
	}
	if (mac) {
		/* The source follows the destination (IEEE 802.3). */
		nft_expr_payload(t->b, NFT_PAYLOAD_LL_HEADER, sizeof(mac->b), sizeof(mac->b),
				 nft_expr_reg(0));
		nft_expr_cmp(t->b, false, mac->b, sizeof(mac->b));
	}
	nft_expr_put_verdict(t->b, verdict, target);
	nl_nest_end(t->b, nest);
}

static void end_rule(struct nft_batch *t, const struct names *names)
{
	nft_batch_comment(t->b, NFTA_RULE_USERDATA, names->comment);
	t->fits &= nl_end(t->b);
}

bool nft_spoof_put(struct nl_buf *b, uint32_t seq, const struct nft_spoof_change *c)
{
	struct nft_batch t = nft_batch_begin(b, seq, 0);
	struct names names;

	set_names(c->id, &names);
	if (c->link)
		put_table(&t);
	for (size_t i = 0; i < c->n_gone; i++) {
		begin_rule(&t, NFT_MSG_DELRULE, 0, BASE);
		nl_put_be64(b, NFTA_RULE_HANDLE, c->gone[i]);
		t.fits &= nl_end(b);
	}
	/* A chain that may be absent is made before it is deleted. One jumps to the other. */
	put_chain(&t, NFT_MSG_NEWCHAIN, names.link_chain);
	put_chain(&t, NFT_MSG_DELCHAIN, names.link_chain);
	put_chain(&t, NFT_MSG_NEWCHAIN, names.mac_chain);
	put_chain(&t, NFT_MSG_DELCHAIN, names.mac_chain);
	if (c->link) {
		put_chain(&t, NFT_MSG_NEWCHAIN, names.link_chain);
		put_chain(&t, NFT_MSG_NEWCHAIN, names.mac_chain);
		put_rule(&t, BASE, c->link, NULL, NFT_JUMP, names.link_chain);
		end_rule(&t, &names);
		put_rule(&t, names.link_chain, NULL, NULL, NFT_JUMP, names.mac_chain);
		end_rule(&t, &names);
		put_rule(&t, names.mac_chain, NULL, &c->mac, NFT_RETURN, NULL);
		end_rule(&t, &names);
		put_rule(&t, names.mac_chain, NULL, NULL, NF_DROP, NULL);
		end_rule(&t, &names);
	}
	return nft_batch_end(&t);
}
