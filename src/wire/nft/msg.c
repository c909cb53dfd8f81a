/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/nft/msg.h"

#include <linux/netfilter.h>
#include <linux/netfilter/nf_tables.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/netlink.h>
#include <string.h>

#include "wire/nft/batch.h"

/* ---- requests ---- */

bool nft_msg_get_gen(struct nl_buf *b, uint32_t seq)
{
	nft_batch_message(b, seq, NFT_MSG_GETGEN, 0, NFPROTO_UNSPEC);
	return nl_end(b);
}

bool nft_msg_get_tables(struct nl_buf *b, uint32_t seq)
{
	nft_batch_message(b, seq, NFT_MSG_GETTABLE, NLM_F_DUMP, NFPROTO_UNSPEC);
	return nl_end(b);
}

bool nft_msg_get_table(struct nl_buf *b, uint32_t seq, enum fw_family family, const char *table)
{
	nft_batch_message(b, seq, NFT_MSG_GETTABLE, 0, nft_batch_proto(family));
	nl_put_str(b, NFTA_TABLE_NAME, table);
	return nl_end(b);
}

bool nft_msg_get_chains(struct nl_buf *b, uint32_t seq)
{
	nft_batch_message(b, seq, NFT_MSG_GETCHAIN, NLM_F_DUMP, NFPROTO_UNSPEC);
	return nl_end(b);
}

bool nft_msg_get_rules(struct nl_buf *b, uint32_t seq, enum fw_family family, const char *table,
		       const char *chain)
{
	nft_batch_message(b, seq, NFT_MSG_GETRULE, NLM_F_DUMP, nft_batch_proto(family));
	nl_put_str(b, NFTA_RULE_TABLE, table);
	if (chain)
		nl_put_str(b, NFTA_RULE_CHAIN, chain);
	return nl_end(b);
}

bool nft_msg_get_sets(struct nl_buf *b, uint32_t seq, enum fw_family family, const char *table)
{
	nft_batch_message(b, seq, NFT_MSG_GETSET, NLM_F_DUMP, nft_batch_proto(family));
	nl_put_str(b, NFTA_SET_TABLE, table);
	return nl_end(b);
}

bool nft_msg_get_elements(struct nl_buf *b, uint32_t seq, enum fw_family family, const char *table,
			  const char *set)
{
	nft_batch_message(b, seq, NFT_MSG_GETSETELEM, NLM_F_DUMP, nft_batch_proto(family));
	nl_put_str(b, NFTA_SET_ELEM_LIST_TABLE, table);
	nl_put_str(b, NFTA_SET_ELEM_LIST_SET, set);
	return nl_end(b);
}

bool nft_msg_get_element(struct nl_buf *b, uint32_t seq, enum fw_family family, const char *table,
			 const char *set, struct nl_bytes key)
{
	size_t list, element, value;

	nft_batch_message(b, seq, NFT_MSG_GETSETELEM, 0, nft_batch_proto(family));
	nl_put_str(b, NFTA_SET_ELEM_LIST_TABLE, table);
	nl_put_str(b, NFTA_SET_ELEM_LIST_SET, set);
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

/* ---- answers and notifications ---- */

/* Attributes of all messages that are decoded here, before they are converted. */
struct raw {
	uint32_t flags, use, owner, hook, priority, policy, id, pid;
	uint64_t handle;
	struct nl_bytes nest, userdata;
	bool owned, base;
	char type[16];
};

static bool decode_table(struct nl_bytes attrs, struct nft_msg_table *t)
{
	static const struct nl_field names[] = {
		NL_FIELD(NFTA_TABLE_NAME, NL_STR, nft_msg_table, name),
		NL_FIELD(NFTA_TABLE_HANDLE, NL_BE64, nft_msg_table, handle),
	};
	static const struct nl_field fields[] = {
		NL_FIELD(NFTA_TABLE_FLAGS, NL_BE32, raw, flags),
		NL_FIELD(NFTA_TABLE_USE, NL_BE32, raw, use),
		NL_FIELD(NFTA_TABLE_OWNER, NL_BE32, raw, owner),
	};
	struct raw r = {0};

	if (!nl_read(names, ARRAY_SIZE(names), attrs, t) ||
	    !nl_read(fields, ARRAY_SIZE(fields), attrs, &r))
		return false;
	t->dormant = (r.flags & NFT_TABLE_F_DORMANT) != 0;
	t->owned = (r.flags & NFT_TABLE_F_OWNER) != 0;
	t->owner_port = r.owner;
	t->use = r.use;
	return t->name[0] != '\0';
}

static enum fw_hook hook_from(uint32_t number)
{
	enum fw_hook hook = 0;

	while (hook < FW_HOOK_OTHER && nft_batch_hook(hook) != number)
		hook++;
	return hook;
}

static bool decode_chain(struct nl_bytes attrs, struct nft_msg_chain *c)
{
	static const struct nl_field names[] = {
		NL_FIELD(NFTA_CHAIN_TABLE, NL_STR, nft_msg_chain, table),
		NL_FIELD(NFTA_CHAIN_NAME, NL_STR, nft_msg_chain, name),
		NL_FIELD(NFTA_CHAIN_USE, NL_BE32, nft_msg_chain, use),
	};
	static const struct nl_field fields[] = {
		NL_FIELD(NFTA_CHAIN_POLICY, NL_BE32, raw, policy),
		NL_FIELD(NFTA_CHAIN_TYPE, NL_STR, raw, type),
		NL_FIELD(NFTA_CHAIN_HOOK, NL_NEST, raw, nest),
		NL_FIELD(NFTA_CHAIN_HOOK, NL_PRESENT, raw, base),
		NL_FIELD(NFTA_CHAIN_COUNTERS, NL_NEST, raw, userdata),
	};
	static const struct nl_field counters[] = {
		NL_FIELD(NFTA_COUNTER_PACKETS, NL_BE64, nft_msg_chain, n_packets),
	};
	static const struct nl_field hook_fields[] = {
		NL_FIELD(NFTA_HOOK_HOOKNUM, NL_BE32, raw, hook),
		NL_FIELD(NFTA_HOOK_PRIORITY, NL_BE32, raw, priority),
	};
	struct raw r = {.policy = NF_ACCEPT, .hook = UINT32_MAX};

	if (!nl_read(names, ARRAY_SIZE(names), attrs, c) ||
	    !nl_read(fields, ARRAY_SIZE(fields), attrs, &r) ||
	    !nl_read(hook_fields, ARRAY_SIZE(hook_fields), r.nest, &r) ||
	    !nl_read(counters, ARRAY_SIZE(counters), r.userdata, c))
		return false;
	c->base = r.base;
	c->nat = strcmp(r.type, "nat") == 0;
	c->policy_drop = r.policy == NF_DROP;
	c->hook = hook_from(r.hook);
	c->hook_number = r.hook;
	c->links = r.nest;
	c->priority = (int32_t)r.priority;
	return c->table[0] != '\0' && c->name[0] != '\0';
}

static bool decode_rule(struct nl_bytes attrs, struct nft_msg_rule *rule)
{
	static const struct nl_field names[] = {
		NL_FIELD(NFTA_RULE_TABLE, NL_STR, nft_msg_rule, table),
		NL_FIELD(NFTA_RULE_CHAIN, NL_STR, nft_msg_rule, chain),
		NL_FIELD(NFTA_RULE_HANDLE, NL_BE64, nft_msg_rule, handle),
	};
	static const struct nl_field fields[] = {
		NL_FIELD(NFTA_RULE_EXPRESSIONS, NL_NEST, raw, nest),
		NL_FIELD(NFTA_RULE_USERDATA, NL_NEST, raw, userdata),
	};
	struct raw r = {0};

	if (!nl_read(names, ARRAY_SIZE(names), attrs, rule) ||
	    !nl_read(fields, ARRAY_SIZE(fields), attrs, &r))
		return false;
	rule->expressions = r.nest;
	rule->userdata = r.userdata;
	return rule->table[0] != '\0';
}

static bool decode_gen(struct nl_bytes attrs, struct nft_msg_gen *g)
{
	static const struct nl_field fields[] = {
		NL_FIELD(NFTA_GEN_ID, NL_BE32, nft_msg_gen, id),
		NL_FIELD(NFTA_GEN_PROC_PID, NL_BE32, nft_msg_gen, pid),
		NL_FIELD(NFTA_GEN_PROC_NAME, NL_STR, nft_msg_gen, comm),
	};

	return nl_read(fields, ARRAY_SIZE(fields), attrs, g);
}

static bool decode_set(struct nl_bytes attrs, struct nft_msg_set *s)
{
	static const struct nl_field fields[] = {
		NL_FIELD(NFTA_SET_TABLE, NL_STR, nft_msg_set, table),
		NL_FIELD(NFTA_SET_NAME, NL_STR, nft_msg_set, name),
		NL_FIELD(NFTA_SET_HANDLE, NL_BE64, nft_msg_set, handle),
		NL_FIELD(NFTA_SET_FLAGS, NL_BE32, nft_msg_set, flags),
		NL_FIELD(NFTA_SET_KEY_TYPE, NL_BE32, nft_msg_set, key_type),
		NL_FIELD(NFTA_SET_KEY_LEN, NL_BE32, nft_msg_set, key_bytes),
		NL_FIELD(NFTA_SET_DATA_TYPE, NL_BE32, nft_msg_set, data_type),
		NL_FIELD(NFTA_SET_DATA_LEN, NL_BE32, nft_msg_set, data_bytes),
	};

	return nl_read(fields, ARRAY_SIZE(fields), attrs, s);
}

static bool decode_elements(struct nl_bytes attrs, struct nft_msg_elements *e)
{
	static const struct nl_field fields[] = {
		NL_FIELD(NFTA_SET_ELEM_LIST_TABLE, NL_STR, nft_msg_elements, table),
		NL_FIELD(NFTA_SET_ELEM_LIST_SET, NL_STR, nft_msg_elements, set),
		NL_FIELD(NFTA_SET_ELEM_LIST_ELEMENTS, NL_NEST, nft_msg_elements, list),
	};

	return nl_read(fields, ARRAY_SIZE(fields), attrs, e);
}

static bool family_from(uint8_t proto, enum fw_family *ret)
{
	for (unsigned i = 0; i < FW__COUNT; i++) {
		if (nft_batch_proto((enum fw_family)i) == proto) {
			*ret = (enum fw_family)i;
			return true;
		}
	}
	return false;
}

/* The message types NFT_MSG_DESTROY…, added in Linux 6.3. They delete an object, and succeed even
 * if the object is absent. */
enum {
	DESTROY_TABLE = 26,
	DESTROY_CHAIN,
	DESTROY_RULE,
	DESTROY_SET,
	DESTROY_ELEMENTS,
};

static void find_type(unsigned number, struct nft_msg *ret)
{
	static const uint8_t numbers[NFT_IS_OTHER][3] = {
		[NFT_IS_TABLE] = {NFT_MSG_NEWTABLE, NFT_MSG_DELTABLE, DESTROY_TABLE},
		[NFT_IS_CHAIN] = {NFT_MSG_NEWCHAIN, NFT_MSG_DELCHAIN, DESTROY_CHAIN},
		[NFT_IS_RULE] = {NFT_MSG_NEWRULE, NFT_MSG_DELRULE, DESTROY_RULE},
		[NFT_IS_GEN] = {NFT_MSG_NEWGEN, NFT_MSG_NEWGEN, NFT_MSG_NEWGEN},
		[NFT_IS_SET] = {NFT_MSG_NEWSET, NFT_MSG_DELSET, DESTROY_SET},
		[NFT_IS_ELEMENTS] = {NFT_MSG_NEWSETELEM, NFT_MSG_DELSETELEM, DESTROY_ELEMENTS},
	};

	for (enum nft_msg_type type = 0; type < NFT_IS_OTHER; type++) {
		if (memchr(numbers[type], (int)number, sizeof(numbers[type]))) {
			ret->type = type;
			ret->deleted = number != numbers[type][0];
		}
	}
}

static bool decode(bool netdev, const struct nl_msg *m, struct nft_msg *ret)
{
	struct nl_bytes attrs;
	struct nfgenmsg h;

	memset(ret, 0, sizeof(*ret));
	ret->type = NFT_IS_OTHER;
	if (NFNL_SUBSYS_ID(m->type) != NFNL_SUBSYS_NFTABLES)
		return true;
	if (!nl_header(m, &h, sizeof(h), &attrs))
		return false;
	if (h.nfgen_family == NFPROTO_NETDEV && !netdev)
		return true;
	if (family_from(h.nfgen_family, &ret->family) || NFNL_MSG_TYPE(m->type) == NFT_MSG_NEWGEN)
		find_type(NFNL_MSG_TYPE(m->type), ret);
	switch (ret->type) {
	case NFT_IS_TABLE:
		ret->table.family = ret->family;
		ret->in_table = ret->table.name;
		return decode_table(attrs, &ret->table);
	case NFT_IS_CHAIN:
		ret->chain.family = ret->family;
		ret->in_table = ret->chain.table;
		return decode_chain(attrs, &ret->chain);
	case NFT_IS_RULE:
		ret->rule.family = ret->family;
		ret->in_table = ret->rule.table;
		return decode_rule(attrs, &ret->rule) && (ret->rule.chain[0] || ret->deleted);
	case NFT_IS_SET:
		ret->set.family = ret->family;
		ret->in_table = ret->set.table;
		return decode_set(attrs, &ret->set);
	case NFT_IS_ELEMENTS:
		ret->elements.family = ret->family;
		ret->in_table = ret->elements.table;
		return decode_elements(attrs, &ret->elements);
	case NFT_IS_GEN:
		return decode_gen(attrs, &ret->gen);
	case NFT_IS_OTHER:
	case NFT_IS__COUNT:
		break;
	}
	return true;
}

bool nft_msg_decode(const struct nl_msg *m, struct nft_msg *ret)
{
	return decode(false, m, ret);
}

bool nft_msg_decode_any(const struct nl_msg *m, struct nft_msg *ret)
{
	return decode(true, m, ret);
}

struct nl_bytes nft_msg_first_data(const struct nft_msg_elements *e)
{
	struct nl_attr a;

	return nl_attr_find(e->list, NFTA_LIST_ELEM, &a) &&
			       nl_attr_find(a.value, NFTA_SET_ELEM_DATA, &a)
		       ? a.value
		       : (struct nl_bytes){0};
}

static bool only_counts(struct nl_bytes expression)
{
	char name[16] = "";
	struct nl_attr a;

	if (nl_attr_find(expression, NFTA_EXPR_NAME, &a))
		nl_get_str(&a, name, sizeof(name));
	return strcmp(name, "counter") == 0 || strcmp(name, "last") == 0;
}

bool nft_msg_has_limits(const struct nft_msg_elements *e)
{
	struct nl_attr element, a;

	for (struct nl_bytes rest = e->list; nl_attr_next(&rest, &element);) {
		struct nl_bytes several = {0};

		if (nl_attr_find(element.value, NFTA_SET_ELEM_EXPR, &a) && !only_counts(a.value))
			return true;
		if (nl_attr_find(element.value, NFTA_SET_ELEM_EXPRESSIONS, &a))
			several = a.value;
		while (nl_attr_next(&several, &a)) {
			if (!only_counts(a.value))
				return true;
		}
	}
	return false;
}

/* NFTA_DEVICE_PREFIX, which old kernel headers lack. The attribute holds an interface name prefix,
 * as in "eth*". */
#define DEVICE_PREFIX 2

bool nft_msg_has_link(struct nl_bytes links, const char *link)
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
