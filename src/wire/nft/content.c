/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/nft/content.h"

#include <linux/netfilter.h>
#include <linux/netfilter/nf_conntrack_common.h>
#include <linux/netfilter/nf_nat.h>
#include <linux/netfilter/nf_tables.h>
#include <linux/netfilter/nf_tables_compat.h>
#include <linux/netfilter/xt_tcpudp.h>
#include <string.h>

#include "wire/nft/batch.h"
#include "wire/nft/xt_state.h"

/* Describes an nftables expression that loads or sets a packet field. The struct holds the
 * attribute types of the destination and source registers, and of up to three attributes that
 * select the field. */
struct loader {
	const char *name;
	uint16_t reg, from_reg, which[3];
};

static const struct loader payload = {"payload",
				      NFTA_PAYLOAD_DREG,
				      NFTA_PAYLOAD_SREG,
				      {NFTA_PAYLOAD_BASE, NFTA_PAYLOAD_OFFSET, NFTA_PAYLOAD_LEN}},
			   meta = {"meta", NFTA_META_DREG, NFTA_META_SREG, {NFTA_META_KEY}},
			   fib = {"fib", NFTA_FIB_DREG, 0, {NFTA_FIB_RESULT, NFTA_FIB_FLAGS}},
			   ct = {"ct", NFTA_CT_DREG, NFTA_CT_SREG, {NFTA_CT_KEY}};

/* How to load each field. The header offsets are from RFC 791, 8200, 768, 9293, 4443 and 7348, and
 * from IEEE 802.3. */
static const struct field {
	const struct loader *by;
	uint32_t which[3];
} fields[NFT_FIELD__COUNT] = {
	[NFT_FIELD_SADDR4] = {&payload, {NFT_PAYLOAD_NETWORK_HEADER, 12, 4}},
	[NFT_FIELD_DADDR4] = {&payload, {NFT_PAYLOAD_NETWORK_HEADER, 16, 4}},
	[NFT_FIELD_SADDR6] = {&payload, {NFT_PAYLOAD_NETWORK_HEADER, 8, 16}},
	[NFT_FIELD_DADDR6] = {&payload, {NFT_PAYLOAD_NETWORK_HEADER, 24, 16}},
	[NFT_FIELD_FAMILY] = {&meta, {NFT_META_NFPROTO}},
	[NFT_FIELD_PROTO] = {&meta, {NFT_META_L4PROTO}},
	[NFT_FIELD_SPORT] = {&payload, {NFT_PAYLOAD_TRANSPORT_HEADER, 0, 2}},
	[NFT_FIELD_DPORT] = {&payload, {NFT_PAYLOAD_TRANSPORT_HEADER, 2, 2}},
	[NFT_FIELD_VNI] = {&payload, {NFT_PAYLOAD_TRANSPORT_HEADER, 12, 3}},
	[NFT_FIELD_IIF] = {&meta, {NFT_META_IIFNAME}},
	[NFT_FIELD_OIF] = {&meta, {NFT_META_OIFNAME}},
	[NFT_FIELD_MARK] = {&meta, {NFT_META_MARK}},
	[NFT_FIELD_MAC_SADDR] = {&payload, {NFT_PAYLOAD_LL_HEADER, 6, 6}},
	[NFT_FIELD_DADDR_TYPE] = {&fib, {NFT_FIB_RESULT_ADDRTYPE, NFTA_FIB_F_DADDR}},
	[NFT_FIELD_CT_DIRECTION] = {&ct, {NFT_CT_DIRECTION}},
	[NFT_FIELD_PRIORITY] = {&meta, {NFT_META_PRIORITY}},
	[NFT_FIELD_CT_STATUS] = {&ct, {NFT_CT_STATUS}},
	[NFT_FIELD_CT_STATE] = {&ct, {NFT_CT_STATE}},
	[NFT_FIELD_CT_MARK] = {&ct, {NFT_CT_MARK}},
	[NFT_FIELD_SADDR_TYPE] = {&fib, {NFT_FIB_RESULT_ADDRTYPE, NFTA_FIB_F_SADDR}},
	[NFT_FIELD_IIF_INDEX] = {&meta, {NFT_META_IIF}},
	[NFT_FIELD_OIF_INDEX] = {&meta, {NFT_META_OIF}},
	[NFT_FIELD_MAC_DADDR] = {&payload, {NFT_PAYLOAD_LL_HEADER, 0, 6}},
	[NFT_FIELD_ETHER_TYPE] = {&payload, {NFT_PAYLOAD_LL_HEADER, 12, 2}},
	[NFT_FIELD_PACKET_TYPE] = {&meta, {NFT_META_PKTTYPE}},
	[NFT_FIELD_HOP_LIMIT] = {&payload, {NFT_PAYLOAD_NETWORK_HEADER, 7, 1}},
	[NFT_FIELD_ICMP_TYPE] = {&payload, {NFT_PAYLOAD_TRANSPORT_HEADER, 0, 1}},
	[NFT_FIELD_TCP_FLAGS] = {&payload, {NFT_PAYLOAD_TRANSPORT_HEADER, 13, 1}},
	[NFT_FIELD_SADDR4_HEAD] = {&payload, {NFT_PAYLOAD_NETWORK_HEADER, 12, 1}},
	[NFT_FIELD_DADDR4_HEAD] = {&payload, {NFT_PAYLOAD_NETWORK_HEADER, 16, 1}},
	[NFT_FIELD_SADDR6_HEAD] = {&payload, {NFT_PAYLOAD_NETWORK_HEADER, 8, 2}},
	[NFT_FIELD_DADDR6_HEAD] = {&payload, {NFT_PAYLOAD_NETWORK_HEADER, 24, 2}},
	[NFT_FIELD_REALM] = {&meta, {NFT_META_RTCLASSID}},
	[NFT_FIELD_TTL] = {&payload, {NFT_PAYLOAD_NETWORK_HEADER, 8, 1}},
	[NFT_FIELD_CT_LABELS] = {&ct, {NFT_CT_LABELS}},
	[NFT_FIELD_INNER_MAC_SADDR] = {&payload, {NFT_PAYLOAD_TRANSPORT_HEADER, 22, 6}},
	[NFT_FIELD_SOCKET_UID] = {&meta, {NFT_META_SKUID}},
	[NFT_FIELD_SECPATH] = {&meta, {NFT_META_SECPATH}},
};

#define IP4_CHECKSUM_AT 10

static const int32_t verdicts[] = {
	[NFT_DO_ACCEPT] = NF_ACCEPT, [NFT_DO_DROP] = NF_DROP,  [NFT_DO_RETURN] = NFT_RETURN,
	[NFT_DO_JUMP] = NFT_JUMP,    [NFT_DO_GOTO] = NFT_GOTO,
};

static size_t bytes_of(enum nft_field field)
{
	return nft_type_bytes(nft_field_type(field));
}

/* Returns the number of the register at this byte offset, as the kernel reports it. Every fourth
 * 32-bit register has the number of an old 16-byte register. */
static uint32_t reg_at(size_t bytes)
{
	const uint32_t n = (uint32_t)(bytes + 3) / 4;

	return n % 4 ? NFT_REG32_00 + n : NFT_REG_1 + n / 4;
}

/* Returns the register for the next field after the first `n` fields of a concatenated key. */
static uint32_t reg_after(const enum nft_field *key, size_t n)
{
	size_t bytes = 0;

	for (size_t i = 0; i < n; i++)
		bytes += (bytes_of(key[i]) + 3) / 4 * 4;
	return reg_at(bytes);
}

/* Returns the register of the port in a DNAT map's data, which is an address and a port. */
static uint32_t reg_of_port(enum fw_family family)
{
	return reg_at(family == FW_IP6 ? 16 : 4);
}

/* ---- writing ---- */

struct expr {
	size_t elem, data;
};

static struct expr begin(struct nl_buf *b, const char *name)
{
	struct expr e = {.elem = nl_nest(b, NFTA_LIST_ELEM)};

	nl_put_str(b, NFTA_EXPR_NAME, name);
	e.data = nl_nest(b, NFTA_EXPR_DATA);
	return e;
}

static void end(struct nl_buf *b, struct expr e)
{
	nl_nest_end(b, e.data);
	nl_nest_end(b, e.elem);
}

/* Loads the field into the register, or with `set`, writes the register to the field. */
static void put_field(struct nl_buf *b, enum nft_field field, bool set, uint32_t reg)
{
	const struct field *f = &fields[field];
	const struct expr e = begin(b, f->by->name);

	assert(!set || f->by->from_reg);
	nl_put_be32(b, set ? f->by->from_reg : f->by->reg, reg);
	for (size_t i = 0; i < ARRAY_SIZE(f->which) && f->by->which[i]; i++)
		nl_put_be32(b, f->by->which[i], f->which[i]);
	if (set && field == NFT_FIELD_TTL) {
		nl_put_be32(b, NFTA_PAYLOAD_CSUM_TYPE, NFT_PAYLOAD_CSUM_INET);
		nl_put_be32(b, NFTA_PAYLOAD_CSUM_OFFSET, IP4_CHECKSUM_AT);
	}
	end(b, e);
}

static void put_mask(struct nl_buf *b, const struct nft_value *ignored, size_t n, uint32_t reg)
{
	static const struct nft_value zero;
	struct nft_value mask;
	struct expr e;

	if (memcmp(ignored->b, zero.b, n) == 0)
		return;
	for (size_t i = 0; i < sizeof(mask.b); i++)
		mask.b[i] = (uint8_t)~ignored->b[i];
	e = begin(b, "bitwise");
	nl_put_be32(b, NFTA_BITWISE_SREG, reg);
	nl_put_be32(b, NFTA_BITWISE_DREG, reg);
	nl_put_be32(b, NFTA_BITWISE_LEN, (uint32_t)n);
	nft_batch_value(b, NFTA_BITWISE_MASK, mask.b, n);
	nft_batch_value(b, NFTA_BITWISE_XOR, zero.b, n);
	end(b, e);
}

static void put_rate(struct nl_buf *b, const struct nft_match *m, uint32_t burst_s)
{
	uint32_t rate;

	memcpy(&rate, m->value.b, sizeof(rate));
	nl_put_be64(b, NFTA_LIMIT_RATE, rate);
	nl_put_be64(b, NFTA_LIMIT_UNIT, 1);
	nl_put_be32(b, NFTA_LIMIT_BURST, rate * burst_s);
}

static void put_dynset(struct nl_buf *b, const struct nft_match *m)
{
	const bool adds = m->test == NFT_TEST_ADD;
	struct expr of_element;

	nl_put_str(b, NFTA_DYNSET_SET_NAME, m->set);
	nl_put_be32(b, NFTA_DYNSET_OP, adds ? NFT_DYNSET_OP_ADD : NFT_DYNSET_OP_UPDATE);
	nl_put_be32(b, NFTA_DYNSET_SREG_KEY, NFT_REG_1);
	if (adds)
		return;
	of_element.elem = nl_nest(b, NFTA_DYNSET_EXPR);
	nl_put_str(b, NFTA_EXPR_NAME, m->test == NFT_TEST_COUNT ? "counter" : "limit");
	of_element.data = nl_nest(b, NFTA_EXPR_DATA);
	if (m->test == NFT_TEST_KEY_RATE)
		put_rate(b, m, NFT_KEY_BURST_S);
	end(b, of_element);
}

static void put_match(struct nl_buf *b, const struct nft_match *m)
{
	const size_t n = bytes_of(m->key[0]);
	struct expr e = {0};
	size_t i;

	for (i = 0; i < NFT_KEY_FIELDS && m->key[i]; i++)
		put_field(b, m->key[i], false, reg_after(m->key, i));
	if (i && m->test != NFT_TEST_RANGE)
		put_mask(b, &m->other, bytes_of(m->key[i - 1]), reg_after(m->key, i - 1));
	switch (m->test) {
	case NFT_TEST_EQUAL:
		e = begin(b, "cmp");
		nl_put_be32(b, NFTA_CMP_SREG, NFT_REG_1);
		nl_put_be32(b, NFTA_CMP_OP, m->negated ? NFT_CMP_NEQ : NFT_CMP_EQ);
		nft_batch_value(b, NFTA_CMP_DATA, m->value.b, n);
		break;
	case NFT_TEST_RANGE:
		e = begin(b, "range");
		nl_put_be32(b, NFTA_RANGE_SREG, NFT_REG_1);
		nl_put_be32(b, NFTA_RANGE_OP, m->negated ? NFT_RANGE_NEQ : NFT_RANGE_EQ);
		nft_batch_value(b, NFTA_RANGE_FROM_DATA, m->value.b, n);
		nft_batch_value(b, NFTA_RANGE_TO_DATA, m->other.b, n);
		break;
	case NFT_TEST_SET:
	case NFT_TEST_MAP:
		e = begin(b, "lookup");
		nl_put_str(b, NFTA_LOOKUP_SET, m->set);
		nl_put_be32(b, NFTA_LOOKUP_SREG, NFT_REG_1);
		if (m->test == NFT_TEST_MAP)
			nl_put_be32(b, NFTA_LOOKUP_DREG, NFT_REG_1);
		if (m->negated)
			nl_put_be32(b, NFTA_LOOKUP_FLAGS, NFT_LOOKUP_F_INV);
		break;
	case NFT_TEST_ADD:
	case NFT_TEST_COUNT:
	case NFT_TEST_KEY_RATE:
		e = begin(b, "dynset");
		put_dynset(b, m);
		break;
	case NFT_TEST_RATE:
		e = begin(b, "limit");
		put_rate(b, m, 1);
		break;
	case NFT_TEST_XT_ESTABLISHED:
	case NFT_TEST_XT_ESTABLISHED_OR_DNAT:
		e = begin(b, "match");
		xt_state_put(b, m->test);
		break;
	}
	end(b, e);
}

static void put_value(struct nl_buf *b, const struct nft_rule *rule)
{
	const struct expr e = begin(b, "immediate");

	nl_put_be32(b, NFTA_IMMEDIATE_DREG, NFT_REG_1);
	nft_batch_value(b, NFTA_IMMEDIATE_DATA, rule->value.b, bytes_of(rule->field));
	end(b, e);
}

static void put_action(struct nl_buf *b, enum fw_family family, const struct nft_rule *rule)
{
	struct expr e = {0}, nests;

	switch (rule->action) {
	case NFT_DO_NOTHING:
	case NFT_DO__COUNT:
		return;
	case NFT_DO_ACCEPT:
	case NFT_DO_DROP:
	case NFT_DO_RETURN:
	case NFT_DO_JUMP:
	case NFT_DO_GOTO:
		e = begin(b, "immediate");
		nl_put_be32(b, NFTA_IMMEDIATE_DREG, NFT_REG_VERDICT);
		nests.elem = nl_nest(b, NFTA_IMMEDIATE_DATA);
		nests.data = nl_nest(b, NFTA_DATA_VERDICT);
		nl_put_be32(b, NFTA_VERDICT_CODE, (uint32_t)verdicts[rule->action]);
		if (rule->chain)
			nl_put_str(b, NFTA_VERDICT_CHAIN, rule->chain);
		end(b, nests);
		break;
	case NFT_DO_MASQUERADE:
	case NFT_DO_MASQUERADE_RANDOM:
		e = begin(b, "masq");
		if (rule->action == NFT_DO_MASQUERADE_RANDOM)
			nl_put_be32(b, NFTA_MASQ_FLAGS, NF_NAT_RANGE_PROTO_RANDOM_FULLY);
		break;
	case NFT_DO_SET:
		put_value(b, rule);
		put_field(b, rule->field, true, NFT_REG_1);
		return;
	case NFT_DO_CLEAR:
		put_field(b, rule->field, false, NFT_REG_1);
		put_mask(b, &rule->value, bytes_of(rule->field), NFT_REG_1);
		put_field(b, rule->field, true, NFT_REG_1);
		return;
	case NFT_DO_SNAT:
		put_value(b, rule);
		e = begin(b, "nat");
		nl_put_be32(b, NFTA_NAT_TYPE, NFT_NAT_SNAT);
		nl_put_be32(b, NFTA_NAT_FAMILY, nft_batch_proto(family));
		nl_put_be32(b, NFTA_NAT_REG_ADDR_MIN, NFT_REG_1);
		nl_put_be32(b, NFTA_NAT_FLAGS, NF_NAT_RANGE_PROTO_RANDOM_FULLY);
		break;
	case NFT_DO_SET_FOUND:
		put_field(b, rule->field, true, NFT_REG_1);
		return;
	case NFT_DO_LOG:
		e = begin(b, "log");
		nl_put_be16(b, NFTA_LOG_GROUP, NFT_LOG_GROUP);
		break;
	case NFT_DO_DNAT:
		e = begin(b, "nat");
		nl_put_be32(b, NFTA_NAT_TYPE, NFT_NAT_DNAT);
		nl_put_be32(b, NFTA_NAT_FAMILY, nft_batch_proto(family));
		nl_put_be32(b, NFTA_NAT_REG_ADDR_MIN, NFT_REG_1);
		nl_put_be32(b, NFTA_NAT_REG_PROTO_MIN, reg_of_port(family));
		break;
	}
	end(b, e);
}

void nft_content_put(struct nl_buf *b, enum fw_family family, const struct nft_rule *rule)
{
	const size_t nest = nl_nest(b, NFTA_RULE_EXPRESSIONS);

	assert(!rule->opaque);
	for (size_t i = 0; i < rule->n_matches; i++)
		put_match(b, &rule->matches[i]);
	if (rule->counter)
		end(b, begin(b, "counter"));
	put_action(b, family, rule);
	nl_nest_end(b, nest);
	if (rule->comment && rule->comment[0])
		nft_batch_comment(b, NFTA_RULE_USERDATA, rule->comment);
}

/* ---- reading ---- */

#define LIMIT_MATCHES 32
#define ABSENT	      UINT32_MAX

/* The state for decoding a rule. Each function that reads an expression returns whether the
 * expression has a form that Loden writes. */
struct reader {
	enum fw_family family;
	struct arena *arena;
	struct nl_bytes attrs; /* the attributes of the current expression */
	bool is_last;
	struct nft_rule rule;
	struct nft_match done[LIMIT_MATCHES];
	struct nft_match open; /* the current match, whose fields are loaded but not yet tested */
	size_t n_loaded;
	size_t bytes;		   /* how many bytes of the last field are loaded */
	struct nl_bytes immediate; /* the previous expression's constant; empty = none */
	bool link_loaded;	   /* an interface property other than the name was loaded */
};

static uint32_t number(struct nl_bytes attrs, uint16_t type)
{
	struct nl_attr a;

	return nl_attr_find(attrs, type, &a) ? nl_get_be32(&a) : ABSENT;
}

/* Returns a flags attribute, or 0 if it is absent. */
static uint32_t flags(struct nl_bytes attrs, uint16_t type)
{
	return number(attrs, type) == ABSENT ? 0 : number(attrs, type);
}

static struct nl_bytes inner(struct nl_bytes attrs, uint16_t type)
{
	struct nl_attr a = {.value = {(const uint8_t *)"", 0}};

	nl_attr_find(attrs, type, &a);
	return a.value;
}

static const char *text(struct reader *r, struct nl_bytes attrs, uint16_t type)
{
	char s[NFT_NAME_SIZE];

	nl_get_str(&(struct nl_attr){.value = inner(attrs, type)}, s, sizeof(s));
	return s[0] ? arena_strdup(r->arena, s) : NULL;
}

/* Reads a value for the last loaded field. An interface name may be shorter than the field if the
 * name is NUL-terminated. */
static bool value(const struct reader *r, uint16_t type, struct nft_value *ret)
{
	const struct nl_bytes v = inner(inner(r->attrs, type), NFTA_DATA_VALUE);
	const bool name = nft_field_type(r->open.key[0]) == NFT_TYPE_NAME;

	if (!r->n_loaded || v.n == 0 || v.n > r->bytes)
		return false;
	if (v.n < r->bytes && !(name && v.p[v.n - 1] == 0))
		return false;
	memcpy(ret->b, v.p, v.n);
	return true;
}

/* Returns how many bytes of `field` the expression loads; 0 = the expression loads another
 * field. */
static size_t loads(const struct reader *r, enum nft_field field)
{
	const struct field *f = &fields[field];
	const enum nft_type type = nft_field_type(field);
	size_t bytes = bytes_of(field);

	for (size_t i = 0; i < ARRAY_SIZE(f->which) && f->by->which[i]; i++) {
		const uint32_t is = number(r->attrs, f->by->which[i]);

		if (i == 2 && is < bytes && (type == NFT_TYPE_IP4 || type == NFT_TYPE_IP6))
			bytes = is;
		else if (is != f->which[i])
			return 0;
	}
	if (field == NFT_FIELD_SADDR6 && bytes == 1 && r->family == FW_IP)
		return 0; /* in IPv4, this offset is the TTL */
	return bytes;
}

static bool is_masked(const struct reader *r)
{
	static const struct nft_value zero;

	return memcmp(r->open.other.b, zero.b, sizeof(zero.b)) != 0;
}

static bool read_load(struct reader *r, const char *name)
{
	for (enum nft_field field = NFT_FIELD_NONE + 1; field < NFT_FIELD__COUNT; field++) {
		const size_t bytes = strcmp(name, fields[field].by->name) ? 0 : loads(r, field);

		if (!bytes)
			continue;
		if (r->n_loaded == NFT_KEY_FIELDS || is_masked(r) ||
		    number(r->attrs, fields[field].by->reg) != reg_after(r->open.key, r->n_loaded))
			return false;
		r->open.key[r->n_loaded++] = field;
		r->bytes = bytes;
		memset(r->open.other.b + bytes, 0xff, bytes_of(field) - bytes);
		return true;
	}
	return false;
}

static bool read_bitwise(struct reader *r)
{
	static const struct nft_value zero;
	const uint32_t reg = reg_after(r->open.key, MAX(r->n_loaded, 1u) - 1);
	struct nft_value mask = zero, xor = zero;

	if (number(r->attrs, NFTA_BITWISE_SREG) != reg ||
	    number(r->attrs, NFTA_BITWISE_DREG) != reg ||
	    flags(r->attrs, NFTA_BITWISE_OP) != NFT_BITWISE_BOOL ||
	    !value(r, NFTA_BITWISE_MASK, &mask) || !value(r, NFTA_BITWISE_XOR, &xor))
		return false;
	for (size_t i = 0; i < r->bytes; i++)
		r->open.other.b[i] |= (uint8_t)~mask.b[i];
	return memcmp(xor.b, zero.b, sizeof(zero.b)) == 0;
}

static bool end_match(struct reader *r, enum nft_test test, bool negated)
{
	if (r->rule.n_matches == LIMIT_MATCHES)
		return false;
	r->rule.opaque |= r->rule.counter;
	r->open.test = test;
	r->open.negated = negated;
	r->done[r->rule.n_matches++] = r->open;
	r->open = (struct nft_match){0};
	r->n_loaded = 0;
	return true;
}

static bool read_cmp(struct reader *r)
{
	const uint32_t op = number(r->attrs, NFTA_CMP_OP);
	const struct nl_bytes v = inner(inner(r->attrs, NFTA_CMP_DATA), NFTA_DATA_VALUE);

	/* An interface name without a NUL terminator matches as a prefix, such as "eth*". */
	if (nft_field_type(r->open.key[0]) == NFT_TYPE_NAME && v.n && v.n < r->bytes &&
	    v.p[v.n - 1]) {
		memset(r->open.other.b + v.n, 0xff, r->bytes - v.n);
		r->bytes = v.n;
	}
	return number(r->attrs, NFTA_CMP_SREG) == NFT_REG_1 && op <= NFT_CMP_NEQ &&
	       r->n_loaded == 1 && value(r, NFTA_CMP_DATA, &r->open.value) &&
	       end_match(r, NFT_TEST_EQUAL, op == NFT_CMP_NEQ);
}

static bool read_range(struct reader *r)
{
	return number(r->attrs, NFTA_RANGE_SREG) == NFT_REG_1 && r->n_loaded == 1 &&
	       !is_masked(r) && value(r, NFTA_RANGE_FROM_DATA, &r->open.value) &&
	       value(r, NFTA_RANGE_TO_DATA, &r->open.other) &&
	       end_match(r, NFT_TEST_RANGE, number(r->attrs, NFTA_RANGE_OP) == NFT_RANGE_NEQ);
}

static bool read_lookup(struct reader *r)
{
	const uint32_t to = number(r->attrs, NFTA_LOOKUP_DREG);
	const bool uses_our_register = number(r->attrs, NFTA_LOOKUP_SREG) == NFT_REG_1 &&
				       (to == ABSENT || to == NFT_REG_1);

	r->open.set = text(r, r->attrs, NFTA_LOOKUP_SET);
	if (!r->open.set || !r->n_loaded || !uses_our_register)
		return false;
	return end_match(r, to == ABSENT ? NFT_TEST_SET : NFT_TEST_MAP,
			 flags(r->attrs, NFTA_LOOKUP_FLAGS) & NFT_LOOKUP_F_INV);
}

static uint64_t long_number(struct nl_bytes attrs, uint16_t type)
{
	return nl_get_be64(&(struct nl_attr){.value = inner(attrs, type)});
}

static bool read_rate(struct reader *r, struct nl_bytes attrs, uint32_t burst_s)
{
	const uint32_t burst = number(attrs, NFTA_LIMIT_BURST), rate = burst / burst_s;

	r->open.value = nft_value_number(rate);
	return burst % burst_s == 0 && long_number(attrs, NFTA_LIMIT_RATE) == rate &&
	       long_number(attrs, NFTA_LIMIT_UNIT) == 1 && !flags(attrs, NFTA_LIMIT_TYPE) &&
	       !flags(attrs, NFTA_LIMIT_FLAGS);
}

static bool read_limit(struct reader *r)
{
	return !r->n_loaded && read_rate(r, r->attrs, 1) && end_match(r, NFT_TEST_RATE, false);
}

static bool read_dynset(struct reader *r)
{
	const struct nl_bytes of_element = inner(r->attrs, NFTA_DYNSET_EXPR);
	const char *name = text(r, of_element, NFTA_EXPR_NAME);
	const uint32_t op = name ? NFT_DYNSET_OP_UPDATE : NFT_DYNSET_OP_ADD;

	r->open.set = text(r, r->attrs, NFTA_DYNSET_SET_NAME);
	if (!r->open.set || !r->n_loaded || number(r->attrs, NFTA_DYNSET_SREG_KEY) != NFT_REG_1 ||
	    number(r->attrs, NFTA_DYNSET_OP) != op)
		return false;
	if (!name)
		return end_match(r, NFT_TEST_ADD, false);
	if (strcmp(name, "counter") == 0)
		return end_match(r, NFT_TEST_COUNT, false);
	return strcmp(name, "limit") == 0 &&
	       read_rate(r, inner(of_element, NFTA_EXPR_DATA), NFT_KEY_BURST_S) &&
	       end_match(r, NFT_TEST_KEY_RATE, false);
}

static bool read_xt(struct reader *r)
{
	const char *name = text(r, r->attrs, NFTA_MATCH_NAME);
	const struct nl_bytes info = inner(r->attrs, NFTA_MATCH_INFO);
	enum nft_test test;

	if (name && strcmp(name, "comment") == 0 && !r->rule.comment) {
		r->rule.comment = text(r, r->attrs, NFTA_MATCH_INFO);
		return r->rule.comment && strlen(r->rule.comment) < NFT_COMMENT_SIZE;
	}
	return name && strcmp(name, "conntrack") == 0 && !r->n_loaded &&
	       xt_state_get(info, &test) && end_match(r, test, false);
}

static bool read_counter(struct reader *r)
{
	const bool first = !r->rule.counter;

	r->rule.counter = true;
	r->rule.n_packets = long_number(r->attrs, NFTA_COUNTER_PACKETS);
	return first;
}

static bool read_verdict(struct reader *r)
{
	const struct nl_bytes v = inner(inner(r->attrs, NFTA_IMMEDIATE_DATA), NFTA_DATA_VERDICT);

	for (enum nft_action a = NFT_DO_ACCEPT; a <= NFT_DO_GOTO; a++) {
		if (number(v, NFTA_VERDICT_CODE) == (uint32_t)verdicts[a])
			r->rule.action = a;
	}
	r->rule.chain = text(r, v, NFTA_VERDICT_CHAIN);
	if (r->rule.action >= NFT_DO_JUMP && !r->rule.chain)
		r->rule.action = NFT_DO_NOTHING;
	return r->rule.action != NFT_DO_NOTHING;
}

static bool read_masq(struct reader *r)
{
	const uint32_t f = flags(r->attrs, NFTA_MASQ_FLAGS);

	r->rule.action = f ? NFT_DO_MASQUERADE_RANDOM : NFT_DO_MASQUERADE;
	return (!f || f == NF_NAT_RANGE_PROTO_RANDOM_FULLY) &&
	       number(r->attrs, NFTA_MASQ_REG_PROTO_MIN) == ABSENT;
}

/* Reads a DNAT. Ignores the two flags and the two range ends that the kernel adds itself. */
static bool read_nat(struct reader *r)
{
	const uint32_t own = NF_NAT_RANGE_MAP_IPS | NF_NAT_RANGE_PROTO_SPECIFIED;

	r->rule.action = NFT_DO_DNAT;
	return number(r->attrs, NFTA_NAT_TYPE) == NFT_NAT_DNAT &&
	       number(r->attrs, NFTA_NAT_REG_ADDR_MIN) == NFT_REG_1 &&
	       number(r->attrs, NFTA_NAT_REG_PROTO_MIN) == reg_of_port(r->family) &&
	       !(flags(r->attrs, NFTA_NAT_FLAGS) & ~own);
}

/* Accepts a log only as the last expression, because other programs log and drop in one rule. */
static bool read_log(struct reader *r)
{
	const struct nl_bytes group = inner(r->attrs, NFTA_LOG_GROUP);
	const bool ours =
		r->is_last && group.n == 2 && group.p[0] == 0 && group.p[1] == NFT_LOG_GROUP;

	if (ours)
		r->rule.action = NFT_DO_LOG;
	return ours;
}

/* Returns the field that the expression sets, or NFT_FIELD_NONE. */
static enum nft_field field_that_is_set(const struct reader *r, const char *name)
{
	for (enum nft_field field = NFT_FIELD_NONE + 1; field < NFT_FIELD__COUNT; field++) {
		const struct loader *by = fields[field].by;

		if (by->from_reg && strcmp(name, by->name) == 0 &&
		    number(r->attrs, by->from_reg) == NFT_REG_1 &&
		    loads(r, field) == bytes_of(field))
			return field;
	}
	return NFT_FIELD_NONE;
}

static bool is_snat(const struct reader *r, const char *name)
{
	return strcmp(name, "nat") == 0 && number(r->attrs, NFTA_NAT_TYPE) == NFT_NAT_SNAT &&
	       number(r->attrs, NFTA_NAT_REG_ADDR_MIN) == NFT_REG_1 &&
	       (flags(r->attrs, NFTA_NAT_FLAGS) & ~NF_NAT_RANGE_MAP_IPS) ==
		       NF_NAT_RANGE_PROTO_RANDOM_FULLY;
}

/* Reads an expression that sets a field or does SNAT. The new value comes from the previous
 * expression: a constant, a map lookup, or the masked field itself. */
static bool read_set(struct reader *r, const char *name)
{
	const bool snat = is_snat(r, name);
	const enum nft_field field = !r->is_last ? NFT_FIELD_NONE
				     : snat	 ? NFT_FIELD_SADDR(r->family == FW_IP6)
						 : field_that_is_set(r, name);
	const struct nl_bytes before = r->immediate;
	const size_t n = r->rule.n_matches;

	r->immediate = (struct nl_bytes){0};
	if (field && before.n && before.n == bytes_of(field)) {
		r->rule.action = snat ? NFT_DO_SNAT : NFT_DO_SET;
		memcpy(r->rule.value.b, before.p, before.n);
	} else if (field && !snat && !before.n && r->n_loaded == 1 && r->open.key[0] == field &&
		   is_masked(r)) {
		r->rule.action = NFT_DO_CLEAR;
		r->rule.value = r->open.other;
		r->n_loaded = 0;
	} else if (field && !snat && !before.n && n && r->done[n - 1].test == NFT_TEST_MAP) {
		r->rule.action = NFT_DO_SET_FOUND;
	} else {
		r->rule.opaque |= before.n > 0;
		if (strcmp(name, "immediate") == 0 &&
		    number(r->attrs, NFTA_IMMEDIATE_DREG) == NFT_REG_1)
			r->immediate = inner(inner(r->attrs, NFTA_IMMEDIATE_DATA), NFTA_DATA_VALUE);
		return r->immediate.n > 0;
	}
	r->rule.field = field;
	return true;
}

static bool read_ours(struct reader *r, const char *name)
{
	static const struct {
		const char *name;
		bool (*read)(struct reader *r);
	} known[] = {
		{"bitwise", read_bitwise},   {"cmp", read_cmp},	    {"range", read_range},
		{"lookup", read_lookup},     {"match", read_xt},    {"counter", read_counter},
		{"immediate", read_verdict}, {"masq", read_masq},   {"nat", read_nat},
		{"dynset", read_dynset},     {"limit", read_limit}, {"log", read_log},
	};

	for (size_t i = 0; i < ARRAY_SIZE(known); i++) {
		if (strcmp(name, known[i].name) == 0)
			return known[i].read(r);
	}
	return read_load(r, name);
}

/* ---- expressions that other programs write ---- */

static bool is_one_of(const char *name, const char *lines)
{
	return name && text_has_line(lines, name, strlen(name));
}

static bool loads_link(const struct reader *r)
{
	static const uint8_t keys[] = {NFT_META_IIFTYPE,  NFT_META_OIFTYPE, NFT_META_IIFGROUP,
				       NFT_META_OIFGROUP, NFT_META_IIFKIND, NFT_META_OIFKIND};
	const uint32_t key = number(r->attrs, NFTA_META_KEY);

	return key <= UINT8_MAX && memchr(keys, (int)key, sizeof(keys)) &&
	       number(r->attrs, NFTA_META_DREG) == NFT_REG_1;
}

/* Reads a UDP match of older iptables versions. They load the protocol from the IP header (RFC 791,
 * 8200), and match the port with an xtables extension. */
static bool read_udp(struct reader *r, const char *name)
{
	const struct nl_bytes info = inner(r->attrs, NFTA_MATCH_INFO);
	struct xt_udp udp;

	if (strcmp(name, "payload") == 0) {
		r->open.key[0] = NFT_FIELD_PROTO;
		r->bytes = 1;
		r->n_loaded =
			number(r->attrs, NFTA_PAYLOAD_BASE) == NFT_PAYLOAD_NETWORK_HEADER &&
			number(r->attrs, NFTA_PAYLOAD_OFFSET) == (r->family == FW_IP6 ? 6 : 9) &&
			number(r->attrs, NFTA_PAYLOAD_LEN) == 1;
		return r->n_loaded;
	}
	if (strcmp(name, "match") != 0 || info.n < sizeof(udp) ||
	    !is_one_of(text(r, r->attrs, NFTA_MATCH_NAME), "udp"))
		return false;
	memcpy(&udp, info.p, sizeof(udp));
	r->open = nft_match_is(NFT_FIELD_DPORT, nft_value_port(udp.dpts[0]));
	return !udp.invflags && udp.spts[0] == 0 && udp.spts[1] == UINT16_MAX &&
	       udp.dpts[0] == udp.dpts[1] && end_match(r, NFT_TEST_EQUAL, false);
}

/* Reads an expression that Loden does not write. An unknown expression counts as a condition,
 * because many expressions end the rule if they fail. */
static void read_other(struct reader *r, const char *name)
{
	const bool link = r->link_loaded ? is_one_of(name, "bitwise\ncmp")
					 : strcmp(name, "meta") == 0 && loads_link(r);
	const bool target = strcmp(name, "target") == 0;

	r->rule.opaque = true;
	r->rule.other_links |= link;
	r->link_loaded = link && strcmp(name, "cmp") != 0;
	r->open = (struct nft_match){0};
	r->n_loaded = 0;
	if (strcmp(name, "reject") == 0 ||
	    (target && is_one_of(text(r, r->attrs, NFTA_TARGET_NAME), "REJECT\nDROP")))
		r->rule.action = NFT_DO_DROP;
	else if (!link && !target && !is_one_of(name, "log\nlast\nnotrack\ncounter") &&
		 !read_udp(r, name))
		r->rule.other_conditions = true;
	if (!r->n_loaded)
		r->open = (struct nft_match){0};
}

struct nft_rule nft_content_get(const struct nft_msg_rule *msg, struct arena *a)
{
	struct reader r = {.family = msg->family, .arena = a, .rule = {.handle = msg->handle}};
	struct nl_bytes rest = msg->expressions;
	char comment[NFT_COMMENT_SIZE];
	struct nft_match *matches;
	struct nl_attr expr;

	nft_batch_read_comment(msg->userdata, comment);
	if (comment[0])
		r.rule.comment = arena_strdup(a, comment);
	while (r.rule.action == NFT_DO_NOTHING && nl_attr_next(&rest, &expr)) {
		char name[16];

		nl_get_str(&(struct nl_attr){.value = inner(expr.value, NFTA_EXPR_NAME)}, name,
			   sizeof(name));
		r.attrs = inner(expr.value, NFTA_EXPR_DATA);
		r.is_last = !rest.n;
		if (!read_set(&r, name) && !read_ours(&r, name))
			read_other(&r, name);
	}
	r.rule.opaque |= rest.n || r.n_loaded || r.immediate.n;
	matches = arena_array(a, struct nft_match, r.rule.n_matches);
	r.rule.matches = memcpy(matches, r.done, r.rule.n_matches * sizeof(*matches));
	return r.rule;
}
