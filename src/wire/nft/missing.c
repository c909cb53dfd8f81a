/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/nft/missing.h"

#include <errno.h>
#include <linux/netfilter.h>
#include <linux/netfilter/nf_tables.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/netlink.h>
#include <stdio.h>
#include <string.h>

/* Returns the name of the kernel module that an expression needs, without "nft_". Returns NULL if
 * the expression is built into nf_tables. */
static const char *module_of(const char *expression, uint8_t family)
{
	static const char *const built_in[] = {"bitwise", "cmp",  "counter", "immediate",
					       "lookup",  "meta", "payload"};

	/* With CONFIG_NFT_BRIDGE_META=m, each "meta" expression in the bridge family needs the
	 * module nft_meta_bridge. */
	if (family == NFPROTO_BRIDGE && strcmp(expression, "meta") == 0)
		return "meta_bridge";
	if (strcmp(expression, "match") == 0) /* an iptables match */
		return "compat";
	for (size_t i = 0; i < ARRAY_SIZE(built_in); i++) {
		if (strcmp(built_in[i], expression) == 0)
			return NULL;
	}
	return expression;
}

/* Returns the module of the expression to which the error's offset points. Before Linux 5.9 the
 * error has no offset. The result is then the module of the first expression that needs a
 * module. */
static const char *find_expression(const struct nl_msg *m, const struct nl_ack *ack)
{
	const uint8_t *start = m->body.p - sizeof(struct nlmsghdr);
	struct nl_bytes attrs;
	struct nl_attr list, e, name;
	struct nfgenmsg h;

	if (!nl_header(m, &h, sizeof(h), &attrs) ||
	    !nl_attr_find(attrs, NFTA_RULE_EXPRESSIONS, &list))
		return NULL;
	while (nl_attr_next(&list.value, &e)) {
		const uint8_t *at = start + ack->offset;
		const bool is_at_offset =
			at >= e.value.p - NLA_HDRLEN && at < e.value.p + e.value.n;
		const char *module;

		if (!nl_attr_find(e.value, NFTA_EXPR_NAME, &name))
			continue;
		module = module_of((const char *)name.value.p, h.nfgen_family);
		if (module && (!ack->offset || is_at_offset))
			return module;
	}
	return NULL;
}

/* Returns the module that the chain's type needs, or NULL. The type "filter" needs none. */
static const char *find_chain_type(const struct nl_msg *m)
{
	struct nl_bytes attrs;
	struct nl_attr type;
	struct nfgenmsg h;

	return nl_header(m, &h, sizeof(h), &attrs) && nl_attr_find(attrs, NFTA_CHAIN_TYPE, &type) &&
			       strcmp((const char *)type.value.p, "nat") == 0
		       ? "chain_nat"
		       : NULL;
}

bool nft_missing(const struct nl_buf *sent, const struct nl_ack *ack,
		 char ret_module[NFT_MODULE_SIZE])
{
	struct nl_bytes rest = {sent->bytes, sent->len};
	const char *name = NULL;
	struct nl_msg m;

	if ((ack->code != -ENOENT && ack->code != -EOPNOTSUPP) ||
	    NFNL_SUBSYS_ID(ack->type) != NFNL_SUBSYS_NFTABLES)
		return false;
	while (!name && nl_msg_next(&rest, &m)) {
		if (m.type != ack->type || m.body.n + sizeof(struct nlmsghdr) != ack->len)
			continue;
		if (NFNL_MSG_TYPE(m.type) == NFT_MSG_NEWRULE)
			name = find_expression(&m, ack);
		else if (NFNL_MSG_TYPE(m.type) == NFT_MSG_NEWCHAIN)
			name = find_chain_type(&m);
	}
	if (name)
		snprintf(ret_module, NFT_MODULE_SIZE, "nft_%s", name);
	return name;
}
