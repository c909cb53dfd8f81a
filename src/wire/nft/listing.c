/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/nft/listing.h"

#include <linux/netfilter.h>
#include <linux/netfilter/nf_tables.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/netlink.h>
#include <string.h>

#include "wire/nft/batch.h"

#define DEVICE_PREFIX 2 /* NFTA_DEVICE_PREFIX: "eth*", which old headers do not have */

bool nft_listing_get_all(struct nl_buf *b, uint32_t seq, unsigned type)
{
	nft_batch_message(b, seq, type, NLM_F_DUMP, NFPROTO_UNSPEC);
	return nl_end(b);
}

bool nft_listing_get_rules(struct nl_buf *b, uint32_t seq, uint8_t proto, const char *table,
			   const char *chain)
{
	nft_batch_message(b, seq, NFT_MSG_GETRULE, NLM_F_DUMP, proto);
	nl_put_str(b, NFTA_RULE_TABLE, table);
	nl_put_str(b, NFTA_RULE_CHAIN, chain);
	return nl_end(b);
}

bool nft_listing_get_element(struct nl_buf *b, uint32_t seq, const struct nft_listing_set *set,
			     struct nl_bytes key)
{
	size_t list, element, value;

	nft_batch_message(b, seq, NFT_MSG_GETSETELEM, 0, set->proto);
	nl_put_str(b, NFTA_SET_ELEM_LIST_TABLE, set->table);
	nl_put_str(b, NFTA_SET_ELEM_LIST_SET, set->name);
	list = nl_nest(b, NFTA_SET_ELEM_LIST_ELEMENTS);
	element = nl_nest(b, NFTA_LIST_ELEM);
	if (key.n) {
		value = nl_nest(b, NFTA_SET_ELEM_KEY);
		nl_put(b, NFTA_DATA_VALUE, key.p, key.n);
		nl_nest_end(b, value);
	} else {
		nl_put_be32(b, NFTA_SET_ELEM_FLAGS, NFT_SET_ELEM_CATCHALL);
	}
	nl_nest_end(b, element);
	nl_nest_end(b, list);
	return nl_end(b);
}

#define FIELD(type, how, member) NL_FIELD(type, how, nft_listing, member)

static bool decode_chain(struct nl_bytes attrs, struct nft_listing *l)
{
	static const struct nl_field fields[] = {
		FIELD(NFTA_CHAIN_TABLE, NL_STR, table),	    FIELD(NFTA_CHAIN_NAME, NL_STR, chain),
		FIELD(NFTA_CHAIN_TYPE, NL_STR, type),	    FIELD(NFTA_CHAIN_USE, NL_BE32, use),
		FIELD(NFTA_CHAIN_HOOK, NL_PRESENT, base),   FIELD(NFTA_CHAIN_HOOK, NL_NEST, links),
		FIELD(NFTA_CHAIN_COUNTERS, NL_NEST, bytes),
	};
	static const struct nl_field hook[] = {
		FIELD(NFTA_HOOK_HOOKNUM, NL_BE32, hook),
		FIELD(NFTA_HOOK_PRIORITY, NL_BE32, priority),
	};
	static const struct nl_field counter = FIELD(NFTA_COUNTER_PACKETS, NL_BE64, n_packets);
	struct nl_attr policy;

	l->policy_drop =
		nl_attr_find(attrs, NFTA_CHAIN_POLICY, &policy) && nl_get_be32(&policy) == NF_DROP;
	return nl_read(fields, ARRAY_SIZE(fields), attrs, l) &&
	       nl_read(hook, ARRAY_SIZE(hook), l->links, l) && nl_read(&counter, 1, l->bytes, l);
}

bool nft_listing_decode(const struct nl_msg *m, struct nft_listing *ret)
{
	static const struct nl_field table[] = {
		FIELD(NFTA_TABLE_NAME, NL_STR, table),
		FIELD(NFTA_TABLE_FLAGS, NL_BE32, flags),
		FIELD(NFTA_TABLE_OWNER, NL_BE32, owner),
	};
	static const struct nl_field rule[] = {
		FIELD(NFTA_RULE_TABLE, NL_STR, table),
		FIELD(NFTA_RULE_CHAIN, NL_STR, chain),
		FIELD(NFTA_RULE_HANDLE, NL_BE64, handle),
		FIELD(NFTA_RULE_EXPRESSIONS, NL_NEST, bytes),
	};
	static const struct nl_field element = FIELD(NFTA_SET_ELEM_DATA, NL_NEST, bytes);
	struct nl_bytes attrs;
	struct nfgenmsg h;
	struct nl_attr a;

	if (NFNL_SUBSYS_ID(m->type) != NFNL_SUBSYS_NFTABLES || !nl_header(m, &h, sizeof(h), &attrs))
		return false;
	*ret = (struct nft_listing){.proto = h.nfgen_family};
	switch (NFNL_MSG_TYPE(m->type)) {
	case NFT_MSG_NEWTABLE:
		return nl_read(table, ARRAY_SIZE(table), attrs, ret);
	case NFT_MSG_NEWCHAIN:
		return decode_chain(attrs, ret);
	case NFT_MSG_NEWRULE:
		return nl_read(rule, ARRAY_SIZE(rule), attrs, ret);
	case NFT_MSG_NEWSETELEM:
		return nl_attr_find(attrs, NFTA_SET_ELEM_LIST_ELEMENTS, &a) &&
		       nl_attr_find(a.value, NFTA_LIST_ELEM, &a) &&
		       nl_read(&element, 1, a.value, ret);
	default:
		return false;
	}
}

bool nft_listing_has_link(struct nl_bytes links, const char *link)
{
	char name[LINK_NAME_SIZE];
	struct nl_attr list, a;

	if (!link[0] || !nl_attr_find(links, NFTA_HOOK_DEVS, &list))
		return false;
	while (nl_attr_next(&list.value, &a)) {
		if (nl_get_str(&a, name, sizeof(name)) &&
		    (a.type == DEVICE_PREFIX ? text_begins(link, name) : strcmp(link, name) == 0))
			return true;
	}
	return false;
}
