/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/nft/packet.h"

#include <linux/if_arp.h>
#include <linux/if_ether.h>
#include <linux/netfilter.h>
#include <linux/netfilter/nf_conntrack_common.h>
#include <linux/netfilter/nf_tables.h>
#include <linux/netfilter/nf_tables_compat.h>
#include <linux/rtnetlink.h>
#include <string.h>

/* Attributes of all expressions that are read here. */
struct expr {
	uint32_t dreg, sreg, base, offset, len, key, op, flags, revision;
	struct nl_bytes data, mask, xor, to;
	char name[32], set[256];
};

#define REG_NONE UINT32_MAX /* absent */

struct machine {
	struct nft_run *run;
	bool ended;
	uint8_t value[NFT_KEY_MAX], known[NFT_KEY_MAX]; /* known: 0xff for each known bit */
};

/* Where a register begins. Old numbers are for 16 bytes, new ones for 4. */
static size_t reg_at(uint32_t reg)
{
	if (reg >= NFT_REG_1 && reg <= NFT_REG_4)
		return (reg - NFT_REG_1) * (size_t)16;
	if (reg >= NFT_REG32_00 && reg <= NFT_REG32_15)
		return (reg - NFT_REG32_00) * (size_t)4;
	return NFT_KEY_MAX;
}

static size_t room_at(size_t at, size_t n)
{
	return MIN(n, NFT_KEY_MAX - at);
}

/* Loads n bytes; NULL = they are not known. */
static void load(struct machine *m, uint32_t dreg, const void *value, size_t n)
{
	size_t at = reg_at(dreg), pad = room_at(at, (n + 3) & ~(size_t)3);

	n = MIN(n, pad);
	memset(m->value + at, 0, pad);
	memset(m->known + at, 0xff, pad);
	if (value)
		memcpy(m->value + at, value, n);
	else
		memset(m->known + at, 0, n);
}

static void condition(struct machine *m, enum fw_meets meets)
{
	m->run->meets = MIN(m->run->meets, meets);
}

static struct nl_bytes data_value(struct nl_bytes data)
{
	struct nl_attr a;

	return nl_attr_find(data, NFTA_DATA_VALUE, &a) ? a.value
						       : (struct nl_bytes){(const uint8_t *)"", 0};
}

/* ---- what is known about the packet ---- */

struct header {
	uint8_t value[48], known[48];
};

static void fill(struct header *h, size_t at, const void *value, size_t n)
{
	memcpy(h->value + at, value, n);
	memset(h->known + at, 0xff, n);
}

static void fill_ip(struct header *h, size_t at, const struct ip *ip)
{
	size_t n;
	const uint8_t *bytes = ip_bytes(ip, &n);

	if (ip_is_set(ip))
		fill(h, at, bytes, n);
}

/* RFC 791 3.1, RFC 8200 3 */
static void network_header(const struct fw_packet *p, struct header *h)
{
	static const uint8_t whole[2] = {0x40, 0}; /* it may not be fragmented, and is not */

	fill(h, p->v6 ? 6 : 9, &p->protocol, 1);
	fill_ip(h, p->v6 ? 8 : 12, &p->saddr);
	fill_ip(h, p->v6 ? 24 : 16, &p->daddr);
	if (!p->v6)
		fill(h, 6, whole, sizeof(whole));
}

/* RFC 768, RFC 9293 3.1 */
static void transport_header(const struct fw_packet *p, struct header *h)
{
	static const uint8_t syn = 0x02, from[2] = {NFT_SOURCE_PORT >> 8, NFT_SOURCE_PORT & 0xff};
	const uint8_t to[2] = {(uint8_t)(p->port >> 8), (uint8_t)p->port};

	if (!p->later)
		fill(h, 0, from, sizeof(from));
	if (p->port)
		fill(h, 2, to, sizeof(to));
	if (p->protocol == IPPROTO_TCP && !p->later)
		fill(h, 13, &syn, 1);
}

static void run_payload(struct machine *m, const struct expr *e)
{
	struct header h = {0};
	size_t at = reg_at(e->dreg);

	if (e->sreg != REG_NONE)
		return; /* it writes to the packet */
	if (e->base == NFT_PAYLOAD_NETWORK_HEADER)
		network_header(m->run->packet, &h);
	else if (e->base == NFT_PAYLOAD_TRANSPORT_HEADER)
		transport_header(m->run->packet, &h);
	if (e->offset >= sizeof(h.value) || e->len > sizeof(h.value) - e->offset) {
		load(m, e->dreg, NULL, e->len);
		return;
	}
	load(m, e->dreg, h.value + e->offset, e->len);
	memcpy(m->known + at, h.known + e->offset, room_at(at, e->len));
}

static void load_u32(struct machine *m, uint32_t dreg, uint32_t v, bool known)
{
	load(m, dreg, known ? &v : NULL, sizeof(v));
}

static void load_name(struct machine *m, uint32_t dreg, const char name[LINK_NAME_SIZE])
{
	char whole[LINK_NAME_SIZE] = "";

	memcpy(whole, name, strnlen(name, sizeof(whole)));
	load(m, dreg, name[0] ? whole : NULL, sizeof(whole));
}

static void run_meta(struct machine *m, const struct expr *e)
{
	const struct fw_packet *p = m->run->packet;
	const uint16_t ether_be = htobe16(p->v6 ? ETH_P_IPV6 : ETH_P_IP);
	const uint8_t family = p->v6 ? NFPROTO_IPV6 : NFPROTO_IPV4;

	if (e->sreg != REG_NONE) {
		m->run->marks |= e->key == NFT_META_MARK && m->run->meets != FW_MEETS_NO;
		return;
	}
	switch (e->key) {
	case NFT_META_IIFNAME:
		load_name(m, e->dreg, p->iif);
		return;
	case NFT_META_OIFNAME:
		load_name(m, e->dreg, p->oif);
		return;
	case NFT_META_IIF:
		load_u32(m, e->dreg, p->iif_index, p->iif_index);
		return;
	case NFT_META_OIF:
		load_u32(m, e->dreg, p->oif_index, p->oif_index);
		return;
	case NFT_META_MARK:
		load_u32(m, e->dreg, 0, !p->marked);
		return;
	case NFT_META_NFPROTO:
		load(m, e->dreg, &family, sizeof(family));
		return;
	case NFT_META_L4PROTO:
		load(m, e->dreg, &p->protocol, sizeof(p->protocol));
		return;
	case NFT_META_PROTOCOL:
		load(m, e->dreg, &ether_be, sizeof(ether_be));
		return;
	default:
		load(m, e->dreg, NULL, 16);
		return;
	}
}

/* No NAT has changed the packet. */
static void run_ct(struct machine *m, const struct expr *e)
{
	const bool later = m->run->packet->later;

	if (e->sreg != REG_NONE)
		m->run->marks |= e->key == NFT_CT_MARK && m->run->meets != FW_MEETS_NO;
	else if (e->key == NFT_CT_STATE)
		load_u32(m, e->dreg, NF_CT_STATE_BIT(later ? IP_CT_ESTABLISHED : IP_CT_NEW), true);
	else if (e->key == NFT_CT_STATUS || e->key == NFT_CT_DIRECTION)
		load_u32(m, e->dreg, 0, !later);
	else if (e->key == NFT_CT_MARK)
		load_u32(m, e->dreg, 0, !m->run->packet->marked);
	else
		load(m, e->dreg, NULL, 16);
}

static void run_fib(struct machine *m, const struct expr *e)
{
	bool local = m->run->packet->hook == FW_HOOK_INPUT && !(e->flags & NFTA_FIB_F_SADDR);

	load_u32(m, e->dreg, local ? RTN_LOCAL : RTN_UNICAST, e->op == NFT_FIB_RESULT_ADDRTYPE);
}

/* ---- work on registers ---- */

static void run_bitwise(struct machine *m, const struct expr *e)
{
	size_t from = reg_at(e->sreg), to = reg_at(e->dreg);
	size_t n = MIN(room_at(from, e->len), room_at(to, e->len));
	struct nl_bytes mask = data_value(e->mask), xor = data_value(e->xor);

	if (e->op != NFT_BITWISE_BOOL || mask.n < n || xor.n < n) {
		load(m, e->dreg, NULL, n);
		return;
	}
	for (size_t i = 0; i < n; i++) {
		m->value[to + i] = (m->value[from + i] & mask.p[i]) ^ xor.p[i];
		m->known[to + i] = m->known[from + i] | (uint8_t)~mask.p[i];
	}
}

/* The first byte that differs decides, unless one before it is not known. Sets *ret_known. */
static int compare(const struct machine *m, size_t at, struct nl_bytes with, bool *ret_known)
{
	*ret_known = true;
	for (size_t i = 0; i < room_at(at, with.n); i++) {
		*ret_known &= m->known[at + i] == 0xff;
		if ((m->value[at + i] ^ with.p[i]) & m->known[at + i])
			return m->value[at + i] < with.p[i] ? -1 : 1;
	}
	return 0;
}

static void run_cmp(struct machine *m, const struct expr *e)
{
	bool known, yes = false;
	int c = compare(m, reg_at(e->sreg), data_value(e->data), &known);

	if (c != 0 && e->op <= NFT_CMP_NEQ)
		known = true; /* it differs, whatever the unknown bytes are */
	yes |= e->op == NFT_CMP_EQ && c == 0;
	yes |= e->op == NFT_CMP_NEQ && c != 0;
	yes |= e->op == NFT_CMP_LT && c < 0;
	yes |= e->op == NFT_CMP_LTE && c <= 0;
	yes |= e->op == NFT_CMP_GT && c > 0;
	yes |= e->op == NFT_CMP_GTE && c >= 0;
	condition(m, !known ? FW_MEETS_MAYBE : yes ? FW_MEETS_YES : FW_MEETS_NO);
}

static void run_range(struct machine *m, const struct expr *e)
{
	bool known_from, known_to;
	size_t at = reg_at(e->sreg);
	bool in = compare(m, at, data_value(e->data), &known_from) >= 0 &&
		  compare(m, at, data_value(e->to), &known_to) <= 0;

	if (!known_from || (in && !known_to))
		condition(m, FW_MEETS_MAYBE);
	else if (in == (e->op == NFT_RANGE_NEQ))
		condition(m, FW_MEETS_NO);
}

/* ---- ends ---- */

static void end(struct machine *m, enum fw_effect effect)
{
	m->run->step.effect = effect;
	m->ended = true;
}

static void read_verdict(struct nl_bytes data, struct fw_step *ret)
{
	struct nl_attr verdict, a;

	*ret = (struct fw_step){0};
	if (!nl_attr_find(data, NFTA_DATA_VERDICT, &verdict) ||
	    !nl_attr_find(verdict.value, NFTA_VERDICT_CODE, &a))
		return;
	switch ((int32_t)nl_get_be32(&a)) {
	case NF_ACCEPT:
		ret->effect = FW_EFFECT_ACCEPT;
		return;
	case NF_DROP:
		ret->effect = FW_EFFECT_DROP;
		return;
	case NFT_RETURN:
		ret->effect = FW_EFFECT_RETURN;
		return;
	case NFT_JUMP:
		ret->effect = FW_EFFECT_JUMP;
		break;
	case NFT_GOTO:
		ret->effect = FW_EFFECT_GOTO;
		break;
	default:
		return;
	}
	if (nl_attr_find(verdict.value, NFTA_VERDICT_CHAIN, &a))
		nl_get_str(&a, ret->chain, sizeof(ret->chain));
}

static void run_immediate(struct machine *m, const struct expr *e)
{
	struct nl_bytes value = data_value(e->data);

	if (e->dreg != NFT_REG_VERDICT) {
		load(m, e->dreg, value.p, value.n);
		return;
	}
	read_verdict(e->data, &m->run->step);
	m->ended = m->run->step.effect != FW_EFFECT_NONE;
}

static void run_lookup(struct machine *m, const struct expr *e)
{
	static struct nft_lookup l;
	size_t at = reg_at(e->sreg);
	bool certain;

	memset(&l, 0, sizeof(l));
	/* The set's elements say how long the key is. What lies behind it does not matter. */
	for (; at + l.n < NFT_KEY_MAX && m->known[at + l.n] == 0xff; l.n++)
		l.key[l.n] = m->value[at + l.n];
	l.found = l.n ? FW_MEETS_UNREAD : FW_MEETS_MAYBE;
	if (l.n && m->run->lookup)
		m->run->lookup(m->run->lookup_arg, e->set, &l);
	if (e->dreg != REG_NONE && e->dreg != NFT_REG_VERDICT)
		load(m, e->dreg, NULL, NFT_KEY_MAX);
	certain = l.found == FW_MEETS_YES || l.found == FW_MEETS_NO;
	if (e->flags & NFT_LOOKUP_F_INV && certain)
		l.found = l.found == FW_MEETS_YES ? FW_MEETS_NO : FW_MEETS_YES;
	condition(m, l.found);
	if (e->dreg != NFT_REG_VERDICT)
		return;
	m->run->step = l.step;
	if (!certain)
		m->run->step.effect = FW_EFFECT_ACCEPT; /* for all that is known */
	m->ended = true;
}

static void run_match(struct machine *m, const struct expr *e)
{
	condition(m, nft_packet_xt_match(m->run->packet, e->name, e->revision, e->data));
}

static void run_target(struct machine *m, const struct expr *e)
{
	if (strcmp(e->name, "REJECT") == 0 || strcmp(e->name, "DROP") == 0)
		end(m, FW_EFFECT_DROP);
	m->run->marks |= strstr(e->name, "MARK") != NULL && m->run->meets != FW_MEETS_NO;
}

static void run_reject(struct machine *m, const struct expr *e _unused_)
{
	end(m, FW_EFFECT_DROP);
}

/* Another program decides: perhaps it accepts the packet. */
static void run_elsewhere(struct machine *m, const struct expr *e _unused_)
{
	condition(m, FW_MEETS_UNREAD);
	end(m, FW_EFFECT_ACCEPT);
}

static void run_passing(struct machine *m _unused_, const struct expr *e _unused_)
{
}

static void run_unknown(struct machine *m, const struct expr *e _unused_)
{
	condition(m, FW_MEETS_UNREAD);
	memset(m->known, 0, sizeof(m->known));
}

/* ---- expressions ---- */

#define FIELD(type, how, member) NL_FIELD(type, how, expr, member)

static const struct kind {
	const char *name;
	void (*run)(struct machine *m, const struct expr *e);
	struct nl_field fields[6];
} kinds[] = {
	{"payload",
	 run_payload,
	 {FIELD(NFTA_PAYLOAD_DREG, NL_BE32, dreg), FIELD(NFTA_PAYLOAD_SREG, NL_BE32, sreg),
	  FIELD(NFTA_PAYLOAD_BASE, NL_BE32, base), FIELD(NFTA_PAYLOAD_OFFSET, NL_BE32, offset),
	  FIELD(NFTA_PAYLOAD_LEN, NL_BE32, len)}},
	{"meta",
	 run_meta,
	 {FIELD(NFTA_META_DREG, NL_BE32, dreg), FIELD(NFTA_META_SREG, NL_BE32, sreg),
	  FIELD(NFTA_META_KEY, NL_BE32, key)}},
	{"ct",
	 run_ct,
	 {FIELD(NFTA_CT_DREG, NL_BE32, dreg), FIELD(NFTA_CT_SREG, NL_BE32, sreg),
	  FIELD(NFTA_CT_KEY, NL_BE32, key)}},
	{"fib",
	 run_fib,
	 {FIELD(NFTA_FIB_DREG, NL_BE32, dreg), FIELD(NFTA_FIB_RESULT, NL_BE32, op),
	  FIELD(NFTA_FIB_FLAGS, NL_BE32, flags)}},
	{"bitwise",
	 run_bitwise,
	 {FIELD(NFTA_BITWISE_SREG, NL_BE32, sreg), FIELD(NFTA_BITWISE_DREG, NL_BE32, dreg),
	  FIELD(NFTA_BITWISE_LEN, NL_BE32, len), FIELD(NFTA_BITWISE_MASK, NL_NEST, mask),
	  FIELD(NFTA_BITWISE_XOR, NL_NEST, xor), FIELD(NFTA_BITWISE_OP, NL_BE32, op)}},
	{"cmp",
	 run_cmp,
	 {FIELD(NFTA_CMP_SREG, NL_BE32, sreg), FIELD(NFTA_CMP_OP, NL_BE32, op),
	  FIELD(NFTA_CMP_DATA, NL_NEST, data)}},
	{"range",
	 run_range,
	 {FIELD(NFTA_RANGE_SREG, NL_BE32, sreg), FIELD(NFTA_RANGE_OP, NL_BE32, op),
	  FIELD(NFTA_RANGE_FROM_DATA, NL_NEST, data), FIELD(NFTA_RANGE_TO_DATA, NL_NEST, to)}},
	{"immediate",
	 run_immediate,
	 {FIELD(NFTA_IMMEDIATE_DREG, NL_BE32, dreg), FIELD(NFTA_IMMEDIATE_DATA, NL_NEST, data)}},
	{"lookup",
	 run_lookup,
	 {FIELD(NFTA_LOOKUP_SREG, NL_BE32, sreg), FIELD(NFTA_LOOKUP_DREG, NL_BE32, dreg),
	  FIELD(NFTA_LOOKUP_SET, NL_STR, set), FIELD(NFTA_LOOKUP_FLAGS, NL_BE32, flags)}},
	{"match",
	 run_match,
	 {FIELD(NFTA_MATCH_NAME, NL_STR, name), FIELD(NFTA_MATCH_REV, NL_BE32, revision),
	  FIELD(NFTA_MATCH_INFO, NL_NEST, data)}},
	{"target", run_target, {FIELD(NFTA_TARGET_NAME, NL_STR, name)}},
	{"reject", run_reject, {{0}}},
	{"queue", run_elsewhere, {{0}}},
	{"synproxy", run_elsewhere, {{0}}},
	{"counter", run_passing, {{0}}},
	{"log", run_passing, {{0}}},
	{"last", run_passing, {{0}}},
	{"notrack", run_passing, {{0}}},
	{"objref", run_passing, {{0}}},
};

static void run_expr(struct machine *m, struct nl_bytes attrs)
{
	static const struct kind unknown = {"", run_unknown, {{0}}};
	struct expr e = {.dreg = REG_NONE, .sreg = REG_NONE};
	const struct kind *k = &unknown;
	struct nl_attr name_attr, data = {0};
	char name[32] = "";
	size_t n = 0;

	if (nl_attr_find(attrs, NFTA_EXPR_NAME, &name_attr))
		nl_get_str(&name_attr, name, sizeof(name));
	nl_attr_find(attrs, NFTA_EXPR_DATA, &data);
	for (size_t i = 0; i < ARRAY_SIZE(kinds); i++) {
		if (strcmp(name, kinds[i].name) == 0)
			k = &kinds[i];
	}
	while (n < ARRAY_SIZE(k->fields) && k->fields[n].size)
		n++;
	nl_read(k->fields, n, data.value, &e);
	k->run(m, &e);
}

void nft_run(struct nft_run *run, struct nl_bytes expressions)
{
	struct machine m = {.run = run};
	struct nl_attr elem;

	run->meets = FW_MEETS_YES;
	run->step = (struct fw_step){0};
	run->marks = false;
	if (run->family != FW_INET && (run->family == FW_IP6) != run->packet->v6)
		run->meets = FW_MEETS_NO;
	while (run->meets != FW_MEETS_NO && !m.ended && nl_attr_next(&expressions, &elem))
		run_expr(&m, elem.value);
}

/* ---- sets ---- */

struct element {
	struct nl_bytes key, key_end, data;
	uint32_t flags;
};

void nft_lookup_feed(struct nft_lookup *l, struct nl_bytes elements)
{
	static const struct nl_field fields[] = {
		NL_FIELD(NFTA_SET_ELEM_KEY, NL_NEST, element, key),
		NL_FIELD(NFTA_SET_ELEM_KEY_END, NL_NEST, element, key_end),
		NL_FIELD(NFTA_SET_ELEM_DATA, NL_NEST, element, data),
		NL_FIELD(NFTA_SET_ELEM_FLAGS, NL_BE32, element, flags),
	};
	struct nl_attr a;

	while (nl_attr_next(&elements, &a)) {
		struct element e = {0};
		struct nl_bytes key;
		int c;

		nl_read(fields, ARRAY_SIZE(fields), a.value, &e);
		key = data_value(e.key);
		/* Ranges of several fields, catch-all elements, and keys of which a part is not
		 * known. */
		if (e.key_end.n || !key.n || key.n > l->n) {
			l->equal = MAX(l->equal, key.n > l->n ? FW_MEETS_MAYBE : FW_MEETS_UNREAD);
			continue;
		}
		l->intervals |= e.flags & NFT_SET_ELEM_INTERVAL_END;
		c = memcmp(key.p, l->key, key.n);
		if (c > 0 || (l->below.set && memcmp(key.p, l->below.key, key.n) <= 0 &&
			      !(c == 0 && l->below.end)))
			continue;
		if (c == 0 && !(e.flags & NFT_SET_ELEM_INTERVAL_END))
			l->equal = FW_MEETS_YES;
		l->below.set = true;
		l->below.end = e.flags & NFT_SET_ELEM_INTERVAL_END;
		memcpy(l->below.key, key.p, key.n);
		read_verdict(e.data, &l->below.step);
	}
}

void nft_lookup_end(struct nft_lookup *l)
{
	bool inside = l->intervals && l->below.set && !l->below.end;

	l->found = inside ? FW_MEETS_YES : l->equal;
	l->step = l->below.step;
}
