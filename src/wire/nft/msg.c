/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/nft/msg.h"

#include <linux/netfilter.h>
#include <linux/netfilter/nf_tables.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/netlink.h>
#include <string.h>

#include "wire/nft/batch.h"
#include "wire/nft/guard.h"

const char *const nft_msg_type_names[] = {"table", "chain",    "rule", "generation",
					  "set",   "elements", "other"};
static_assert(ARRAY_SIZE(nft_msg_type_names) == NFT_IS__COUNT, "a type without a name");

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

/* ---- changes ---- */

static void put_table(struct nft_batch *t, unsigned type, unsigned flags, enum fw_family family,
		      const char *table)
{
	nft_batch_request(t, type, flags, family);
	nl_put_str(t->b, NFTA_TABLE_NAME, table);
	t->fits &= nl_end(t->b);
}

/* Deletes a table that may be absent. It is made first: that works in both cases. */
static void clear_table(struct nft_batch *t, enum fw_family family, const char *table)
{
	put_table(t, NFT_MSG_NEWTABLE, NLM_F_CREATE, family, table);
	put_table(t, NFT_MSG_DELTABLE, 0, family, table);
}

static void put_chain(struct nft_batch *t, enum fw_family family, const char *table,
		      const struct fw_own_chain *c)
{
	struct nl_buf *b = t->b;
	size_t nest;

	nft_batch_request(t, NFT_MSG_NEWCHAIN, NLM_F_CREATE, family);
	nl_put_str(b, NFTA_CHAIN_TABLE, table);
	nl_put_str(b, NFTA_CHAIN_NAME, c->name);
	nest = nl_nest(b, NFTA_CHAIN_HOOK);
	nl_put_be32(b, NFTA_HOOK_HOOKNUM, nft_batch_hook(c->hook));
	nl_put_be32(b, NFTA_HOOK_PRIORITY, (uint32_t)c->priority);
	nl_nest_end(b, nest);
	nl_put_be32(b, NFTA_CHAIN_POLICY, c->policy_drop ? NF_DROP : NF_ACCEPT);
	nl_put_str(b, NFTA_CHAIN_TYPE, c->nat ? "nat" : "filter");
	t->fits &= nl_end(b);
}

/* Adds a rule before the one with the handle `before`; 0 = at the end. */
static void put_rule(struct nft_batch *t, enum fw_family family, const char *table,
		     const char *chain, uint64_t before, const struct fw_rule *rule)
{
	struct nl_buf *b = t->b;

	nft_batch_request(t, NFT_MSG_NEWRULE, NLM_F_CREATE | (before ? 0 : NLM_F_APPEND), family);
	nl_put_str(b, NFTA_RULE_TABLE, table);
	nl_put_str(b, NFTA_RULE_CHAIN, chain);
	if (before)
		nl_put_be64(b, NFTA_RULE_POSITION, before);
	nft_rule_put(b, family, rule);
	t->fits &= nl_end(b);
}

/* Handle 0 = all rules of the chain. */
static void del_rule(struct nft_batch *t, enum fw_family family, const char *table,
		     const char *chain, uint64_t handle)
{
	struct nl_buf *b = t->b;

	nft_batch_request(t, NFT_MSG_DELRULE, 0, family);
	nl_put_str(b, NFTA_RULE_TABLE, table);
	nl_put_str(b, NFTA_RULE_CHAIN, chain);
	if (handle)
		nl_put_be64(b, NFTA_RULE_HANDLE, handle);
	t->fits &= nl_end(b);
}

static void put_rules(struct nft_batch *t, const struct fw_table *table,
		      const struct fw_own_chain *c)
{
	for (size_t i = 0; i < c->n_rules; i++)
		put_rule(t, table->family, table->name, c->name, 0, &c->rules[i]);
}

bool nft_msg_put_table(struct nl_buf *b, uint32_t seq, const struct fw_table *table)
{
	struct nft_batch t = nft_batch_begin(b, seq, 0);

	clear_table(&t, table->family, table->name);
	put_table(&t, NFT_MSG_NEWTABLE, NLM_F_CREATE, table->family, table->name);
	for (size_t i = 0; i < table->n_chains; i++) {
		put_chain(&t, table->family, table->name, &table->chains[i]);
		put_rules(&t, table, &table->chains[i]);
	}
	return nft_batch_end(&t);
}

bool nft_msg_put_rules(struct nl_buf *b, uint32_t seq, const struct fw_table *table)
{
	struct nft_batch t = nft_batch_begin(b, seq, 0);

	for (size_t i = 0; i < table->n_chains; i++) {
		del_rule(&t, table->family, table->name, table->chains[i].name, 0);
		put_rules(&t, table, &table->chains[i]);
	}
	return nft_batch_end(&t);
}

bool nft_msg_del_table(struct nl_buf *b, uint32_t seq, enum fw_family family, const char *table)
{
	struct nft_batch t = nft_batch_begin(b, seq, 0);

	clear_table(&t, family, table);
	return nft_batch_end(&t);
}

bool nft_msg_put_splice(struct nl_buf *b, uint32_t seq, const struct nft_msg_splice *s)
{
	struct nft_batch t = nft_batch_begin(b, seq, s->generation);

	for (size_t i = 0; i < s->n_handles; i++)
		del_rule(&t, s->family, s->table, s->chain, s->handles[i]);
	for (size_t i = 0; i < s->n_ours; i++)
		put_rule(&t, s->family, s->table, s->chain, s->before, &s->ours[i]);
	return nft_batch_end(&t);
}

bool nft_msg_del_chain(struct nl_buf *b, uint32_t seq, const struct nft_msg_removal *r)
{
	struct nft_batch t = nft_batch_begin(b, seq, r->generation);

	for (size_t i = 0; i < r->n_handles; i++)
		del_rule(&t, r->family, r->table, r->base, r->handles[i]);
	del_rule(&t, r->family, r->table, r->chain, 0);
	nft_batch_request(&t, NFT_MSG_DELCHAIN, 0, r->family);
	nl_put_str(b, NFTA_CHAIN_TABLE, r->table);
	nl_put_str(b, NFTA_CHAIN_NAME, r->chain);
	t.fits &= nl_end(b);
	return nft_batch_end(&t);
}

/* ---- the port guard ---- */

/* Numbers of types in libnftables (enum datatypes), so that nft shows the elements as addresses. */
#define TYPE_IPADDR  7
#define TYPE_IP6ADDR 8
#define SET_ID	     1 /* of a new set within its batch */

bool nft_msg_get_elements(struct nl_buf *b, uint32_t seq, enum fw_family family, const char *table,
			  const char *set)
{
	nft_batch_message(b, seq, NFT_MSG_GETSETELEM, NLM_F_DUMP, nft_batch_proto(family));
	nl_put_str(b, NFTA_SET_ELEM_LIST_TABLE, table);
	nl_put_str(b, NFTA_SET_ELEM_LIST_SET, set);
	return nl_end(b);
}

bool nft_msg_get_peers(struct nl_buf *b, uint32_t seq, enum fw_family family, const char *table)
{
	return nft_msg_get_elements(b, seq, family, table, NFT_GUARD_SET);
}

/* Creates the table and the set if they are missing, and enables a dormant table. */
static void put_guard_set(struct nft_batch *t, enum fw_family family, const char *table)
{
	bool v6 = family == FW_IP6;

	nft_batch_request(t, NFT_MSG_NEWTABLE, NLM_F_CREATE, family);
	nl_put_str(t->b, NFTA_TABLE_NAME, table);
	nl_put_be32(t->b, NFTA_TABLE_FLAGS, 0);
	t->fits &= nl_end(t->b);
	nft_batch_request(t, NFT_MSG_NEWSET, NLM_F_CREATE, family);
	nl_put_str(t->b, NFTA_SET_TABLE, table);
	nl_put_str(t->b, NFTA_SET_NAME, NFT_GUARD_SET);
	nl_put_be32(t->b, NFTA_SET_KEY_TYPE, v6 ? TYPE_IP6ADDR : TYPE_IPADDR);
	nl_put_be32(t->b, NFTA_SET_KEY_LEN, v6 ? 16 : 4);
	nl_put_be32(t->b, NFTA_SET_ID, SET_ID);
	t->fits &= nl_end(t->b);
}

bool nft_msg_put_peers(struct nl_buf *b, uint32_t seq, const char *table, const struct op *ops,
		       size_t n)
{
	const enum fw_family family = ip_is_v4(&ops[0].object.guard_peer->ip) ? FW_IP : FW_IP6;
	const bool del = ops[0].verb == OP_DEL;
	struct nft_batch t = nft_batch_begin(b, seq, 0);
	size_t nest;

	if (!del)
		put_guard_set(&t, family, table);
	nft_batch_request(&t, del ? NFT_MSG_DELSETELEM : NFT_MSG_NEWSETELEM, del ? 0 : NLM_F_CREATE,
			  family);
	nl_put_str(b, NFTA_SET_ELEM_LIST_TABLE, table);
	nl_put_str(b, NFTA_SET_ELEM_LIST_SET, NFT_GUARD_SET);
	nest = nl_nest(b, NFTA_SET_ELEM_LIST_ELEMENTS);
	for (size_t i = 0; i < n; i++)
		nft_guard_put_peer(b, &ops[i].object.guard_peer->ip);
	nl_nest_end(b, nest);
	t.fits &= nl_end(b);
	return nft_batch_end(&t);
}

static void put_guard_rules(struct nft_batch *t, const char *table, const struct guard *g)
{
	char comment[FW_COMMENT_SIZE];

	nft_guard_comment(g, comment);
	for (unsigned i = 0; i < NFT_GUARD_RULES; i++) {
		nft_batch_request(t, NFT_MSG_NEWRULE, NLM_F_CREATE | NLM_F_APPEND, g->family);
		nl_put_str(t->b, NFTA_RULE_TABLE, table);
		nl_put_str(t->b, NFTA_RULE_CHAIN, NFT_GUARD_CHAIN);
		nft_guard_put_rule(t->b, g, i);
		nft_batch_comment(t->b, NFTA_RULE_USERDATA, comment);
		t->fits &= nl_end(t->b);
	}
}

bool nft_msg_put_guard(struct nl_buf *b, uint32_t seq, const char *table, const struct guard *g,
		       bool again)
{
	const struct fw_own_chain chain = {
		.name = NFT_GUARD_CHAIN,
		.hook = FW_HOOK_INPUT,
		.priority = NFT_GUARD_PRIORITY,
	};
	struct nft_batch t = nft_batch_begin(b, seq, 0);

	put_guard_set(&t, g->family, table);
	if (again) {
		nft_batch_request(&t, NFT_MSG_DELCHAIN, 0, g->family);
		nl_put_str(b, NFTA_CHAIN_TABLE, table);
		nl_put_str(b, NFTA_CHAIN_NAME, NFT_GUARD_CHAIN);
		t.fits &= nl_end(b);
	}
	put_chain(&t, g->family, table, &chain);
	put_guard_rules(&t, table, g);
	return nft_batch_end(&t);
}

bool nft_msg_wake_guard(struct nl_buf *b, uint32_t seq, const char *table, enum fw_family family)
{
	struct nft_batch t = nft_batch_begin(b, seq, 0);

	put_guard_set(&t, family, table);
	return nft_batch_end(&t);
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
	nft_rule_get(rule->family, r.nest, r.userdata, &rule->rule, &rule->step);
	return rule->table[0] != '\0' && rule->chain[0] != '\0';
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

/* NFT_MSG_DESTROY… of Linux 6.3, which deletes without an error for what is absent. */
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

bool nft_msg_decode(const struct nl_msg *m, struct nft_msg *ret)
{
	enum fw_family family = FW_IP;
	struct nl_bytes attrs;
	struct nfgenmsg h;

	memset(ret, 0, sizeof(*ret));
	ret->type = NFT_IS_OTHER;
	if (NFNL_SUBSYS_ID(m->type) != NFNL_SUBSYS_NFTABLES)
		return true;
	if (!nl_header(m, &h, sizeof(h), &attrs))
		return false;
	if (family_from(h.nfgen_family, &family) || NFNL_MSG_TYPE(m->type) == NFT_MSG_NEWGEN)
		find_type(NFNL_MSG_TYPE(m->type), ret);
	switch (ret->type) {
	case NFT_IS_TABLE:
		ret->table.family = family;
		return decode_table(attrs, &ret->table);
	case NFT_IS_CHAIN:
		ret->chain.family = family;
		return decode_chain(attrs, &ret->chain);
	case NFT_IS_RULE:
		ret->rule.family = family;
		return decode_rule(attrs, &ret->rule);
	case NFT_IS_SET:
		ret->set.family = family;
		return decode_set(attrs, &ret->set);
	case NFT_IS_ELEMENTS:
		ret->elements.family = family;
		return decode_elements(attrs, &ret->elements);
	case NFT_IS_GEN:
		return decode_gen(attrs, &ret->gen);
	case NFT_IS_OTHER:
	case NFT_IS__COUNT:
		break;
	}
	return true;
}
