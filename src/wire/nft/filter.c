/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/nft/filter.h"

#include <errno.h>
#include <linux/netfilter.h>
#include <linux/netfilter/nf_conntrack_common.h>
#include <linux/netfilter/nf_tables.h>
#include <linux/netfilter/nf_tables_compat.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/netfilter/xt_conntrack.h>
#include <linux/netlink.h>
#include <string.h>

#include "wire/nft/batch.h"
#include "wire/nft/meaning.h"
#include "wire/nft/msg.h"

#define FORWARD	      "FORWARD" /* the base chain */
#define RULE_BYTES    2048	/* a new rule, with the requests for its chains */
#define GONE_BYTES    128
#define EDGE_BYTES    256
#define CONNTRACK_REV 3

/* ---- reading ---- */

/* iptables writes a comment as the xt match "comment". */
static void read_xt_comment(struct nl_bytes expressions, char ret[NFT_COMMENT_SIZE])
{
	struct nl_attr elem, data, name, info;
	char kind[16];

	while (nl_attr_next(&expressions, &elem)) {
		if (nl_attr_find(elem.value, NFTA_EXPR_DATA, &data) &&
		    nl_attr_find(data.value, NFTA_MATCH_NAME, &name) &&
		    nl_get_str(&name, kind, sizeof(kind)) && strcmp(kind, "comment") == 0 &&
		    nl_attr_find(data.value, NFTA_MATCH_INFO, &info))
			nl_get_str(&info, ret, NFT_COMMENT_SIZE);
	}
}

static const char *read_comment(const struct nl_msg *m, struct arena *a)
{
	char comment[NFT_COMMENT_SIZE] = "";
	struct nl_bytes attrs = {0};
	struct nl_attr found;
	struct nfgenmsg head;

	nl_header(m, &head, sizeof(head), &attrs); /* nft_msg_decode() has read it, too */
	if (nl_attr_find(attrs, NFTA_RULE_USERDATA, &found))
		nft_batch_read_comment(found.value, comment);
	if (!comment[0] && nl_attr_find(attrs, NFTA_RULE_EXPRESSIONS, &found))
		read_xt_comment(found.value, comment);
	return arena_strdup(a, comment);
}

int nft_filter_decode(const struct nl_msg *m, struct arena *a, struct filter_rule *ret)
{
	struct nft_msg msg;
	const struct nft_msg_rule *rule = &msg.rule;

	if (!nft_msg_decode(m, &msg))
		return -EBADMSG;
	if (msg.type != NFT_IS_RULE || msg.deleted || rule->family > FW_IP6 ||
	    strcmp(rule->table, NFT_FILTER_TABLE) != 0)
		return NFT_FILTER_OTHER;
	*ret = (struct filter_rule){
		.chain = arena_strdup(a, rule->chain),
		.comment = read_comment(m, a),
		.match = rule->rule,
		.handle = rule->handle,
	};
	if (rule->step.effect == FW_EFFECT_JUMP || rule->step.effect == FW_EFFECT_GOTO)
		ret->jump = arena_strdup(a, rule->step.chain);
	return 0;
}

/* ---- writing ---- */

static void put_chain(struct nft_batch *t, enum fw_family family, const char *chain)
{
	size_t hook;

	nft_batch_request(t, NFT_MSG_NEWCHAIN, NLM_F_CREATE, family);
	nl_put_str(t->b, NFTA_CHAIN_TABLE, NFT_FILTER_TABLE);
	nl_put_str(t->b, NFTA_CHAIN_NAME, chain);
	if (strcmp(chain, FORWARD) == 0) {
		hook = nl_nest(t->b, NFTA_CHAIN_HOOK);
		nl_put_be32(t->b, NFTA_HOOK_HOOKNUM, NF_INET_FORWARD);
		nl_put_be32(t->b, NFTA_HOOK_PRIORITY, 0);
		nl_nest_end(t->b, hook);
		nl_put_str(t->b, NFTA_CHAIN_TYPE, "filter");
		/* Without NFTA_CHAIN_POLICY, an existing chain keeps its policy. */
	}
	t->fits &= nl_end(t->b);
}

/* The table, and the chains that the rule needs. All may exist. */
static void put_places(struct nft_batch *t, enum fw_family family, const struct filter_rule *r)
{
	nft_batch_request(t, NFT_MSG_NEWTABLE, NLM_F_CREATE, family);
	nl_put_str(t->b, NFTA_TABLE_NAME, NFT_FILTER_TABLE);
	t->fits &= nl_end(t->b);
	put_chain(t, family, r->chain);
	if (r->jump)
		put_chain(t, family, r->jump);
}

static void put_established(struct nl_buf *b)
{
	const struct xt_conntrack_mtinfo3 info = {
		.match_flags = XT_CONNTRACK_STATE,
		.state_mask = XT_CONNTRACK_STATE_BIT(IP_CT_ESTABLISHED) |
			      XT_CONNTRACK_STATE_BIT(IP_CT_RELATED),
	};
	uint8_t aligned[(sizeof(info) + 7) / 8 * 8] = {0}; /* XT_ALIGN() */
	struct nft_expr e = nft_expr_begin(b, "match");

	memcpy(aligned, &info, sizeof(info));
	nl_put_str(b, NFTA_MATCH_NAME, "conntrack");
	nl_put_be32(b, NFTA_MATCH_REV, CONNTRACK_REV);
	nl_put(b, NFTA_MATCH_INFO, aligned, sizeof(aligned));
	nft_expr_end(b, e);
}

static void put_conditions(struct nl_buf *b, enum fw_family family, const struct filter_rule *r)
{
	struct fw_rule match = r->match;

	if (r->oif_not)
		match.oif[0] = '\0';
	nft_meaning_put(b, family, &match);
	if (r->oif_not) {
		nft_expr_meta(b, NFT_META_OIFNAME, nft_expr_reg(0));
		nft_expr_cmp(b, true, r->match.oif, sizeof(r->match.oif));
	}
	if (r->established)
		put_established(b);
}

static void put_rule(struct nft_batch *t, enum fw_family family, const struct filter_rule *r)
{
	struct nl_buf *b = t->b;
	size_t nest;

	nft_batch_request(t, NFT_MSG_NEWRULE, NLM_F_CREATE | (r->first ? 0 : NLM_F_APPEND), family);
	nl_put_str(b, NFTA_RULE_TABLE, NFT_FILTER_TABLE);
	nl_put_str(b, NFTA_RULE_CHAIN, r->chain);
	nest = nl_nest(b, NFTA_RULE_EXPRESSIONS);
	put_conditions(b, family, r);
	nft_expr_end(b, nft_expr_begin(b, "counter")); /* as iptables does */
	if (r->jump)
		nft_expr_put_verdict(b, NFT_JUMP, r->jump);
	else
		nft_expr_put_verdict(b, r->match.verdict == FW_DROP ? NF_DROP : NF_ACCEPT, NULL);
	nl_nest_end(b, nest);
	nft_batch_comment(b, NFTA_RULE_USERDATA, r->comment);
	t->fits &= nl_end(b);
}

size_t nft_filter_bytes(const struct nft_filter_change *c)
{
	return EDGE_BYTES + c->n_add * RULE_BYTES + c->n_gone * GONE_BYTES;
}

bool nft_filter_put(struct nl_buf *b, uint32_t seq, const struct nft_filter_change *c)
{
	struct nft_batch t = nft_batch_begin(b, seq, c->generation);

	for (size_t i = 0; i < c->n_gone; i++) {
		nft_batch_request(&t, NFT_MSG_DELRULE, 0, c->family);
		nl_put_str(b, NFTA_RULE_TABLE, NFT_FILTER_TABLE);
		nl_put_str(b, NFTA_RULE_CHAIN, c->gone_chain);
		nl_put_be64(b, NFTA_RULE_HANDLE, c->gone[i]);
		t.fits &= nl_end(b);
	}
	for (size_t i = 0; i < c->n_add; i++) {
		put_places(&t, c->family, &c->add[i]);
		put_rule(&t, c->family, &c->add[i]);
	}
	return nft_batch_end(&t);
}
