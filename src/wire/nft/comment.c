/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/nft/comment.h"

#include <errno.h>
#include <linux/netfilter/nf_tables.h>
#include <linux/netfilter/nfnetlink.h>
#include <string.h>

struct raw_rule {
	struct nft_comment_rule rule;
	char table[NFT_NAME_SIZE];
	struct nl_bytes userdata;
};

static const struct nl_field rule_fields[] = {
	NL_FIELD(NFTA_RULE_TABLE, NL_STR, raw_rule, table),
	NL_FIELD(NFTA_RULE_CHAIN, NL_STR, raw_rule, rule.chain),
	NL_FIELD(NFTA_RULE_HANDLE, NL_BE64, raw_rule, rule.handle),
	NL_FIELD(NFTA_RULE_USERDATA, NL_NEST, raw_rule, userdata),
};

int nft_comment_decode(const struct nl_msg *m, uint8_t proto, const char *table,
		       struct nft_comment_rule *ret)
{
	struct raw_rule raw = {0};
	struct nfgenmsg head;
	struct nl_bytes attrs;

	if (m->type != (NFNL_SUBSYS_NFTABLES << 8 | NFT_MSG_NEWRULE))
		return NFT_COMMENT_OTHER;
	if (!nl_header(m, &head, sizeof(head), &attrs) ||
	    !nl_read(rule_fields, ARRAY_SIZE(rule_fields), attrs, &raw))
		return -EBADMSG;
	if (head.nfgen_family != proto || strcmp(raw.table, table) != 0)
		return NFT_COMMENT_OTHER;
	nft_batch_read_comment(raw.userdata, raw.rule.comment);
	*ret = raw.rule;
	return 0;
}
