/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/nft/hostport_table.h"

#include <linux/netfilter.h>
#include <linux/netfilter/nf_conntrack_common.h>
#include <linux/netfilter/nf_nat.h>
#include <linux/netfilter/nf_tables.h>
#include <linux/netlink.h>
#include <linux/rtnetlink.h>
#include <stdio.h>
#include <string.h>

#include "base/hash.h"
#include "wire/nft/expr.h"

#define PRIORITY_DNAT	  (-99) /* kube-proxy has -100 */
#define PRIORITY_SNAT	  99	/* kube-proxy has 100 */
#define PRIORITY_LOOPBACK (-300)
#define CHAIN		  "hostports"

/* Numbers of types in libnftables (enum datatypes), and how it packs a type of several fields. */
enum {
	TYPE_IPADDR = 7,
	TYPE_IP6ADDR = 8,
	TYPE_PROTO = 12,
	TYPE_PORT = 13,
	TYPE_BITS = 6,
};

const struct hostport_fields nft_hostport_table_sets[] = {
	[HOSTPORT_ANY] = {FIELD_PORT, true},
	[HOSTPORT_AT] = {FIELD_AT | FIELD_PORT, true},
	[HOSTPORT_HAIRPIN] = {FIELD_AT | FIELD_POD, false},
	[HOSTPORT_MASQUERADE] = {FIELD_POD, false},
	[HOSTPORT_SERVICE] = {FIELD_AT, false},
};
static_assert(ARRAY_SIZE(nft_hostport_table_sets) == HOSTPORT__COUNT, "a set without fields");

void nft_hostport_table(const struct hostport_conditions *c, char ret[NFT_HOSTPORT_TABLE_SIZE])
{
	uint64_t hash = HASH_SEED;

	for (size_t i = 0; i < c->n; i++) {
		const struct hostport_condition *v = &c->v[i];
		char numbers[80];

		snprintf(numbers, sizeof(numbers), "%d%d %u %u %u-%u %u/%u", v->field, v->not,
			 v->cidr.len, v->proto, v->first, v->last, v->mark, v->mask);
		hash = hash_text(hash, numbers);
		hash = hash_bytes(hash, v->cidr.ip.b, sizeof(v->cidr.ip.b));
		hash = hash_text(hash, v->name);
	}
	snprintf(ret, NFT_HOSTPORT_TABLE_SIZE, NFT_HOSTPORT_TABLE);
	if (c->n)
		snprintf(ret, NFT_HOSTPORT_TABLE_SIZE, NFT_HOSTPORT_TABLE "_%08x", (uint32_t)hash);
}

/* ---- rules ---- */

struct table {
	struct nft_batch *t;
	struct nl_buf *b;
	const struct nft_hostport_change *c;
	enum fw_family family;
};

/* The registers behind an address. */
static uint32_t after_ip(const struct table *x, unsigned n)
{
	return nft_expr_reg((x->c->v6 ? 4 : 1) + n);
}

static void put_fib_local(struct nl_buf *b)
{
	struct nft_expr e = nft_expr_begin(b, "fib");
	const uint32_t local = RTN_LOCAL;

	nl_put_be32(b, NFTA_FIB_DREG, NFT_REG_1);
	nl_put_be32(b, NFTA_FIB_RESULT, NFT_FIB_RESULT_ADDRTYPE);
	nl_put_be32(b, NFTA_FIB_FLAGS, NFTA_FIB_F_DADDR);
	nft_expr_end(b, e);
	nft_expr_cmp(b, false, &local, sizeof(local));
}

static void put_dnat(const struct table *x, enum hostport_set set)
{
	struct nl_buf *b = x->b;
	const bool at = set == HOSTPORT_AT;
	struct nft_expr e;

	if (at)
		nft_expr_addr(b, x->family, true, NFT_REG_1);
	nft_expr_meta(b, NFT_META_L4PROTO, at ? after_ip(x, 0) : NFT_REG_1);
	nft_expr_port(b, true, at ? after_ip(x, 1) : nft_expr_reg(1));
	e = nft_expr_begin(b, "lookup");
	nl_put_str(b, NFTA_LOOKUP_SET, hostport_set_names[set]);
	nl_put_be32(b, NFTA_LOOKUP_SREG, NFT_REG_1);
	nl_put_be32(b, NFTA_LOOKUP_DREG, NFT_REG_1);
	nft_expr_end(b, e);
	e = nft_expr_begin(b, "nat");
	nl_put_be32(b, NFTA_NAT_TYPE, NFT_NAT_DNAT);
	nl_put_be32(b, NFTA_NAT_FAMILY, nft_batch_proto(x->family));
	nl_put_be32(b, NFTA_NAT_REG_ADDR_MIN, NFT_REG_1);
	nl_put_be32(b, NFTA_NAT_REG_PROTO_MIN, after_ip(x, 0));
	nft_expr_end(b, e);
}

static void put_masquerade(const struct table *x, enum hostport_set set)
{
	const uint32_t dnat = IPS_DST_NAT, none = 0;
	struct nl_buf *b = x->b;
	struct nft_expr e = nft_expr_begin(b, "ct");

	nl_put_be32(b, NFTA_CT_DREG, NFT_REG_1);
	nl_put_be32(b, NFTA_CT_KEY, NFT_CT_STATUS);
	nft_expr_end(b, e);
	nft_expr_mask(b, &dnat, sizeof(dnat));
	nft_expr_cmp(b, true, &none, sizeof(none));
	if (set == HOSTPORT_HAIRPIN)
		nft_expr_addr(b, x->family, false, NFT_REG_1);
	nft_expr_addr(b, x->family, true, set == HOSTPORT_HAIRPIN ? after_ip(x, 0) : NFT_REG_1);
	nft_expr_in_set(b, hostport_set_names[set], false);
	nft_expr_end(b, nft_expr_begin(b, "masq"));
}

static void put_loopback(const struct table *x)
{
	static const uint8_t lo[LINK_NAME_SIZE] = "lo", mask[4] = {0xff}, loopback[4] = {127};

	nft_expr_meta(x->b, NFT_META_IIFNAME, NFT_REG_1);
	nft_expr_cmp(x->b, true, lo, sizeof(lo));
	nft_expr_addr(x->b, x->family, true, NFT_REG_1);
	nft_expr_mask(x->b, mask, sizeof(mask));
	nft_expr_cmp(x->b, false, loopback, sizeof(loopback));
	nft_expr_put_verdict(x->b, NF_DROP, NULL);
}

static void put_port_condition(struct nl_buf *b, const struct hostport_condition *c)
{
	const uint8_t first[2] = {(uint8_t)(c->first >> 8), (uint8_t)c->first};
	const uint8_t last[2] = {(uint8_t)(c->last >> 8), (uint8_t)c->last};
	struct nft_expr e;

	nft_expr_port(b, c->field == HOSTPORT_DPORT, NFT_REG_1);
	if (c->first == c->last) {
		nft_expr_cmp(b, c->not, first, sizeof(first));
		return;
	}
	e = nft_expr_begin(b, "range");
	nl_put_be32(b, NFTA_RANGE_SREG, NFT_REG_1);
	nl_put_be32(b, NFTA_RANGE_OP, c->not? NFT_RANGE_NEQ : NFT_RANGE_EQ);
	for (int i = 0; i < 2; i++) {
		size_t nest = nl_nest(b, i ? NFTA_RANGE_TO_DATA : NFTA_RANGE_FROM_DATA);

		nl_put(b, NFTA_DATA_VALUE, i ? last : first, sizeof(first));
		nl_nest_end(b, nest);
	}
	nft_expr_end(b, e);
}

static void put_addr_condition(const struct table *x, const struct hostport_condition *c)
{
	struct cidr net = cidr_masked(&c->cidr);
	uint8_t mask[16];
	size_t n;
	const uint8_t *bytes = ip_bytes(&net.ip, &n);

	for (size_t i = 0; i < n; i++) {
		unsigned bits = c->cidr.len > i * 8 ? MIN(c->cidr.len - (unsigned)i * 8, 8) : 0;

		mask[i] = (uint8_t)(0xff00 >> bits);
	}
	nft_expr_addr(x->b, x->family, c->field == HOSTPORT_DADDR, NFT_REG_1);
	if (c->cidr.len < n * 8)
		nft_expr_mask(x->b, mask, n);
	nft_expr_cmp(x->b, c->not, bytes, n);
}

static void put_condition(const struct table *x, const struct hostport_condition *c)
{
	uint8_t name[LINK_NAME_SIZE] = {0};

	switch (c->field) {
	case HOSTPORT_SADDR:
	case HOSTPORT_DADDR:
		put_addr_condition(x, c);
		return;
	case HOSTPORT_PROTO:
		nft_expr_meta(x->b, NFT_META_L4PROTO, NFT_REG_1);
		nft_expr_cmp(x->b, c->not, &c->proto, sizeof(c->proto));
		return;
	case HOSTPORT_SPORT:
	case HOSTPORT_DPORT:
		put_port_condition(x->b, c);
		return;
	case HOSTPORT_IIF:
		memcpy(name, c->name, strlen(c->name));
		nft_expr_meta(x->b, NFT_META_IIFNAME, NFT_REG_1);
		nft_expr_cmp(x->b, c->not, name, sizeof(name));
		return;
	case HOSTPORT_MARK:
		nft_expr_meta(x->b, NFT_META_MARK, NFT_REG_1);
		if (c->mask != UINT32_MAX)
			nft_expr_mask(x->b, &c->mask, sizeof(c->mask));
		nft_expr_cmp(x->b, c->not, &c->mark, sizeof(c->mark));
		return;
	case HOSTPORT_FIELD__COUNT:
		break;
	}
	assert(!"field");
}

static void put_entry(const struct table *x)
{
	for (size_t i = 0; i < x->c->conditions->n; i++)
		put_condition(x, &x->c->conditions->v[i]);
	put_fib_local(x->b);
	nft_expr_addr(x->b, x->family, true, NFT_REG_1);
	nft_expr_in_set(x->b, hostport_set_names[HOSTPORT_SERVICE], true);
	nft_expr_put_verdict(x->b, NFT_JUMP, CHAIN);
}

/* ---- the table ---- */

enum rule {
	RULE_ENTRY,
	RULE_DNAT_AT,
	RULE_DNAT,
	RULE_HAIRPIN,
	RULE_MASQUERADE,
	RULE_LOOPBACK,
	RULE_NONE,
};

/* A chain that others jump to comes before them. */
static const struct chain {
	const char *name, *type; /* type NULL: no base chain */
	uint32_t hook;
	int32_t priority;
	enum rule rules[2];
	bool only_v4;
} chains[] = {
	{CHAIN, NULL, 0, 0, {RULE_DNAT_AT, RULE_DNAT}, false},
	{NFT_HOSTPORT_ENTRY,
	 "nat",
	 NF_INET_PRE_ROUTING,
	 PRIORITY_DNAT,
	 {RULE_ENTRY, RULE_NONE},
	 false},
	{"output", "nat", NF_INET_LOCAL_OUT, PRIORITY_DNAT, {RULE_ENTRY, RULE_NONE}, false},
	{"postrouting",
	 "nat",
	 NF_INET_POST_ROUTING,
	 PRIORITY_SNAT,
	 {RULE_HAIRPIN, RULE_MASQUERADE},
	 false},
	{"loopback",
	 "filter",
	 NF_INET_PRE_ROUTING,
	 PRIORITY_LOOPBACK,
	 {RULE_LOOPBACK, RULE_NONE},
	 true},
};

unsigned nft_hostport_table_rules(bool v6)
{
	unsigned n = 0;

	for (size_t i = 0; i < ARRAY_SIZE(chains); i++) {
		if (!v6 || !chains[i].only_v4)
			n += chains[i].rules[1] == RULE_NONE ? 1 : 2;
	}
	return n;
}

static void put_expressions(const struct table *x, enum rule rule)
{
	const struct nl_bytes *entry = &x->c->entry;
	size_t nest;

	if (rule == RULE_ENTRY && entry->n) {
		nl_put(x->b, NFTA_RULE_EXPRESSIONS | NLA_F_NESTED, entry->p, entry->n);
		return;
	}
	nest = nl_nest(x->b, NFTA_RULE_EXPRESSIONS);
	switch (rule) {
	case RULE_ENTRY:
		put_entry(x);
		break;
	case RULE_DNAT_AT:
		put_dnat(x, HOSTPORT_AT);
		break;
	case RULE_DNAT:
		put_dnat(x, HOSTPORT_ANY);
		break;
	case RULE_HAIRPIN:
		put_masquerade(x, HOSTPORT_HAIRPIN);
		break;
	case RULE_MASQUERADE:
		put_masquerade(x, HOSTPORT_MASQUERADE);
		break;
	case RULE_LOOPBACK:
		put_loopback(x);
		break;
	case RULE_NONE:
		break;
	}
	nl_nest_end(x->b, nest);
}

static void put_rules(const struct table *x, const struct chain *c)
{
	/* Without a handle, this deletes all rules of the chain. */
	nft_batch_request(x->t, NFT_MSG_DELRULE, 0, x->family);
	nl_put_str(x->b, NFTA_RULE_TABLE, x->c->table);
	nl_put_str(x->b, NFTA_RULE_CHAIN, c->name);
	x->t->fits &= nl_end(x->b);
	for (size_t i = 0; i < ARRAY_SIZE(c->rules) && c->rules[i] != RULE_NONE; i++) {
		nft_batch_request(x->t, NFT_MSG_NEWRULE, NLM_F_CREATE | NLM_F_APPEND, x->family);
		nl_put_str(x->b, NFTA_RULE_TABLE, x->c->table);
		nl_put_str(x->b, NFTA_RULE_CHAIN, c->name);
		put_expressions(x, c->rules[i]);
		x->t->fits &= nl_end(x->b);
	}
}

static void put_chain(const struct table *x, const struct chain *c)
{
	size_t hook;

	nft_batch_request(x->t, NFT_MSG_NEWCHAIN, NLM_F_CREATE, x->family);
	nl_put_str(x->b, NFTA_CHAIN_TABLE, x->c->table);
	nl_put_str(x->b, NFTA_CHAIN_NAME, c->name);
	if (c->type) {
		hook = nl_nest(x->b, NFTA_CHAIN_HOOK);
		nl_put_be32(x->b, NFTA_HOOK_HOOKNUM, c->hook);
		nl_put_be32(x->b, NFTA_HOOK_PRIORITY, (uint32_t)c->priority);
		nl_nest_end(x->b, hook);
		nl_put_str(x->b, NFTA_CHAIN_TYPE, c->type);
	}
	x->t->fits &= nl_end(x->b);
}

static void add_type(uint32_t *type, uint32_t *len, uint32_t field, uint32_t bytes)
{
	*type = *type << TYPE_BITS | field;
	*len += bytes;
}

static void put_set(const struct table *x, enum hostport_set set)
{
	const uint32_t ip = x->c->v6 ? TYPE_IP6ADDR : TYPE_IPADDR, ip_len = x->c->v6 ? 16 : 4;
	uint32_t key = 0, key_len = 0, data = 0, data_len = 0;

	if (nft_hostport_table_sets[set].key & FIELD_AT)
		add_type(&key, &key_len, ip, ip_len);
	if (nft_hostport_table_sets[set].key & FIELD_POD)
		add_type(&key, &key_len, ip, ip_len);
	if (nft_hostport_table_sets[set].key & FIELD_PORT) {
		add_type(&key, &key_len, TYPE_PROTO, FIELD_BYTES);
		add_type(&key, &key_len, TYPE_PORT, FIELD_BYTES);
	}
	add_type(&data, &data_len, ip, ip_len);
	add_type(&data, &data_len, TYPE_PORT, FIELD_BYTES);
	nft_batch_request(x->t, NFT_MSG_NEWSET, NLM_F_CREATE, x->family);
	nl_put_str(x->b, NFTA_SET_TABLE, x->c->table);
	nl_put_str(x->b, NFTA_SET_NAME, hostport_set_names[set]);
	nl_put_be32(x->b, NFTA_SET_ID, (uint32_t)set + 1);
	nl_put_be32(x->b, NFTA_SET_KEY_TYPE, key);
	nl_put_be32(x->b, NFTA_SET_KEY_LEN, key_len);
	if (nft_hostport_table_sets[set].map) {
		nl_put_be32(x->b, NFTA_SET_FLAGS, NFT_SET_MAP);
		nl_put_be32(x->b, NFTA_SET_DATA_TYPE, data);
		nl_put_be32(x->b, NFTA_SET_DATA_LEN, data_len);
	}
	x->t->fits &= nl_end(x->b);
}

void nft_hostport_table_put(struct nft_batch *t, const struct nft_hostport_change *c)
{
	const struct table x = {.t = t, .b = t->b, .c = c, .family = c->v6 ? FW_IP6 : FW_IP};

	nft_batch_request(t, NFT_MSG_NEWTABLE, NLM_F_CREATE, x.family);
	nl_put_str(t->b, NFTA_TABLE_NAME, c->table);
	t->fits &= nl_end(t->b);
	for (int set = 0; set < HOSTPORT__COUNT; set++)
		put_set(&x, (enum hostport_set)set);
	for (size_t i = 0; i < ARRAY_SIZE(chains); i++) {
		if (c->v6 && chains[i].only_v4)
			continue;
		put_chain(&x, &chains[i]);
		put_rules(&x, &chains[i]);
	}
}
