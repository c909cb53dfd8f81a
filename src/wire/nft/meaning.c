/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/nft/meaning.h"

#include <linux/netfilter.h>
#include <linux/netfilter/nf_tables.h>
#include <linux/netfilter/xt_addrtype.h>
#include <linux/netfilter/xt_tcpudp.h>
#include <string.h>

const char *const nft_meaning_field_names[] = {
	"none", "saddr", "daddr",   "iifname", "oifname",
	"link", "mark",	 "nfproto", "l4proto", "dport",
};
static_assert(ARRAY_SIZE(nft_meaning_field_names) == NFT_MEANING_FIELD__COUNT,
	      "a field without a name");

/* Offsets of the addresses and of the protocol in the network header, and the length of an address:
 * RFC 791, RFC 8200. */
struct layout {
	uint32_t saddr, daddr, len, proto;
};

static const struct layout layouts[FW__COUNT] = {
	[FW_IP] = {12, 16, 4, 9},
	[FW_IP6] = {8, 24, 16, 6},
	[FW_INET] = {0}, /* unknown; the length 0 makes sure that no field matches */
};

#define DPORT_OFFSET 2 /* in the header of UDP, 16 bits: RFC 768 */

static void prefix_mask(uint8_t *mask, size_t n, unsigned bits)
{
	for (size_t i = 0; i < n; i++, bits -= MIN(bits, 8))
		mask[i] = bits >= 8 ? 0xff : (uint8_t)(0xff00 >> bits);
}

/* Attributes of all expressions that are decoded here. */
struct expr {
	uint32_t dreg, sreg, base, offset, len, key, op;
	struct nl_bytes data, mask, xor;
	bool more; /* there is an attribute that is not understood */
};

#define REG_NONE UINT32_MAX /* absent */

void nft_meaning_init(struct nft_meaning *m, enum fw_family family)
{
	*m = (struct nft_meaning){.table = family, .packet = family};
}

void nft_meaning_forget(struct nft_meaning *m)
{
	m->field = NFT_MEANING_FIELD_NONE;
}

void nft_meaning_narrow(struct nft_meaning *m)
{
	m->scope = FW_SCOPE_SOME;
	m->vague = true;
}

void nft_meaning_xt_addrtype(struct nft_meaning *m, struct nl_bytes info)
{
	struct xt_addrtype_info_v1 a;

	m->scope = FW_SCOPE_SOME;
	if (info.n != sizeof(a)) {
		m->vague = true;
		return;
	}
	memcpy(&a, info.p, sizeof(a));
	m->vague |= a.source || !(a.dest & XT_ADDRTYPE_LOCAL) || a.flags;
}

void nft_meaning_xt_udp(struct nft_meaning *m, struct nl_bytes info)
{
	struct xt_udp udp;

	m->scope = FW_SCOPE_SOME;
	if (info.n < sizeof(udp)) {
		m->vague = true;
		return;
	}
	memcpy(&udp, info.p, sizeof(udp));
	m->vague |= m->port || udp.invflags || udp.spts[0] != 0 || udp.spts[1] != UINT16_MAX ||
		    udp.dpts[0] != udp.dpts[1];
	m->port = udp.dpts[0];
}

static bool is_reg1(uint32_t reg)
{
	return reg == NFT_REG_1 || reg == NFT_REG32_00;
}

/* The bytes of NFTA_DATA_VALUE; none if it is absent or longer than `max`. */
static struct nl_bytes value_of(struct nl_bytes data, size_t max)
{
	struct nl_attr a;

	if (!nl_attr_find(data, NFTA_DATA_VALUE, &a) || a.value.n > max)
		return (struct nl_bytes){.p = (const uint8_t *)""};
	return a.value;
}

bool nft_meaning_payload(struct nft_meaning *m, struct nl_bytes attrs)
{
	static const struct nl_field fields[] = {
		NL_FIELD(NFTA_PAYLOAD_DREG, NL_BE32, expr, dreg),
		NL_FIELD(NFTA_PAYLOAD_BASE, NL_BE32, expr, base),
		NL_FIELD(NFTA_PAYLOAD_OFFSET, NL_BE32, expr, offset),
		NL_FIELD(NFTA_PAYLOAD_LEN, NL_BE32, expr, len),
		NL_FIELD(NFTA_PAYLOAD_SREG, NL_PRESENT, expr, more),
	};
	const struct layout *at = &layouts[m->packet];
	struct expr e = {.dreg = REG_NONE};

	nl_read(fields, ARRAY_SIZE(fields), attrs, &e);
	m->field = NFT_MEANING_FIELD_NONE;
	m->masked = false;
	m->len = e.len;
	if (!e.more && is_reg1(e.dreg) && e.base == NFT_PAYLOAD_TRANSPORT_HEADER &&
	    e.offset == DPORT_OFFSET && e.len == sizeof(m->port)) {
		m->field = NFT_MEANING_FIELD_DPORT;
		return false;
	}
	if (e.more || !is_reg1(e.dreg) || e.base != NFT_PAYLOAD_NETWORK_HEADER || e.len == 0 ||
	    e.len > at->len) {
		nft_meaning_narrow(m);
		return false;
	}
	if (e.offset == at->saddr)
		m->field = NFT_MEANING_FIELD_SADDR;
	else if (e.offset == at->daddr)
		m->field = NFT_MEANING_FIELD_DADDR;
	else if (e.offset == at->proto && e.len == 1)
		m->field = NFT_MEANING_FIELD_L4PROTO;
	else
		nft_meaning_narrow(m);
	return m->field == NFT_MEANING_FIELD_SADDR || m->field == NFT_MEANING_FIELD_DADDR;
}

bool nft_meaning_meta(struct nft_meaning *m, struct nl_bytes attrs)
{
	static const struct nl_field fields[] = {
		NL_FIELD(NFTA_META_DREG, NL_BE32, expr, dreg),
		NL_FIELD(NFTA_META_KEY, NL_BE32, expr, key),
	};

	static const struct {
		uint32_t key;
		enum nft_meaning_field field;
		uint32_t len;
	} keys[] = {
		{NFT_META_IIFNAME, NFT_MEANING_FIELD_IIF, LINK_NAME_SIZE},
		{NFT_META_OIFNAME, NFT_MEANING_FIELD_OIF, LINK_NAME_SIZE},
		{NFT_META_IIF, NFT_MEANING_FIELD_LINK, sizeof(uint32_t)},
		{NFT_META_OIF, NFT_MEANING_FIELD_LINK, sizeof(uint32_t)},
		{NFT_META_IIFTYPE, NFT_MEANING_FIELD_LINK, sizeof(uint16_t)},
		{NFT_META_OIFTYPE, NFT_MEANING_FIELD_LINK, sizeof(uint16_t)},
		{NFT_META_IIFGROUP, NFT_MEANING_FIELD_LINK, sizeof(uint32_t)},
		{NFT_META_OIFGROUP, NFT_MEANING_FIELD_LINK, sizeof(uint32_t)},
		{NFT_META_IIFKIND, NFT_MEANING_FIELD_LINK, LINK_NAME_SIZE},
		{NFT_META_OIFKIND, NFT_MEANING_FIELD_LINK, LINK_NAME_SIZE},
		{NFT_META_MARK, NFT_MEANING_FIELD_MARK, sizeof(uint32_t)},
		{NFT_META_NFPROTO, NFT_MEANING_FIELD_NFPROTO, sizeof(uint8_t)},
		{NFT_META_L4PROTO, NFT_MEANING_FIELD_L4PROTO, sizeof(uint8_t)},
	};
	struct expr e = {.dreg = REG_NONE, .key = UINT32_MAX};

	nl_read(fields, ARRAY_SIZE(fields), attrs, &e);
	m->field = NFT_MEANING_FIELD_NONE;
	m->masked = false;
	for (size_t i = 0; i < ARRAY_SIZE(keys) && is_reg1(e.dreg); i++) {
		if (e.key == keys[i].key) {
			m->field = keys[i].field;
			m->len = keys[i].len;
		}
	}
	if (m->field == NFT_MEANING_FIELD_NONE)
		nft_meaning_narrow(m);
	return m->field != NFT_MEANING_FIELD_NONE && m->field != NFT_MEANING_FIELD_L4PROTO;
}

bool nft_meaning_bitwise(struct nft_meaning *m, struct nl_bytes attrs)
{
	static const struct nl_field fields[] = {
		NL_FIELD(NFTA_BITWISE_SREG, NL_BE32, expr, sreg),
		NL_FIELD(NFTA_BITWISE_DREG, NL_BE32, expr, dreg),
		NL_FIELD(NFTA_BITWISE_LEN, NL_BE32, expr, len),
		NL_FIELD(NFTA_BITWISE_OP, NL_BE32, expr, op),
		NL_FIELD(NFTA_BITWISE_MASK, NL_NEST, expr, mask),
		NL_FIELD(NFTA_BITWISE_XOR, NL_NEST, expr, xor),
	};
	struct expr e = {.sreg = REG_NONE, .dreg = REG_NONE, .op = NFT_BITWISE_BOOL};
	struct nl_bytes mask, xor;
	bool ok;

	nl_read(fields, ARRAY_SIZE(fields), attrs, &e);
	mask = value_of(e.mask, sizeof(m->mask));
	xor = value_of(e.xor, sizeof(m->mask));
	ok = m->field != NFT_MEANING_FIELD_NONE && !m->masked && is_reg1(e.sreg) &&
	     is_reg1(e.dreg) && e.op == NFT_BITWISE_BOOL && e.len == m->len && mask.n == m->len &&
	     xor.n == m->len;
	for (size_t i = 0; ok && i < xor.n; i++)
		ok = xor.p[i] == 0;
	if (!ok) {
		nft_meaning_narrow(m);
		nft_meaning_forget(m);
		return false;
	}
	memcpy(m->mask, mask.p, mask.n);
	m->masked = true;
	return true;
}

/* Makes a network of the value and the mask of a comparison. False: the mask is no prefix, or the
 * value has bits outside of the mask. */
static bool to_cidr(const struct nft_meaning *m, struct nl_bytes value, struct cidr *ret)
{
	uint8_t bytes[NFT_MEANING_FIELD_MAX] = {0}, mask[NFT_MEANING_FIELD_MAX] = {0},
		want[NFT_MEANING_FIELD_MAX];
	size_t len = layouts[m->packet].len;
	unsigned bits = 0;

	memcpy(bytes, value.p, value.n);
	if (m->masked)
		memcpy(mask, m->mask, value.n);
	else
		prefix_mask(mask, len, (unsigned)(8 * value.n));
	while (bits < 8 * len && (mask[bits / 8] & (0x80 >> bits % 8)))
		bits++;
	prefix_mask(want, len, bits);
	for (size_t i = 0; i < len; i++) {
		if (mask[i] != want[i] || (bytes[i] & ~mask[i]))
			return false;
	}
	*ret = (struct cidr){ip_from_bytes(bytes, len), (uint8_t)bits};
	/* struct ip stores IPv4 addresses as ::ffff:a.b.c.d, so it cannot hold such an IPv6
	 * address. */
	return ip_is_v4(&ret->ip) == (len == 4);
}

static bool match_addr(const struct nft_meaning *m, struct nl_bytes value, bool negated,
		       struct cidr *net, bool *net_not)
{
	if (cidr_is_set(net) || value.n != m->len || !to_cidr(m, value, net))
		return false;
	*net_not = negated;
	/* The network :: looks like "unset"; Loden never writes it. */
	return cidr_is_set(net);
}

/* Reads a name with its terminator. Without one it is a prefix, "eth*": Loden never writes that. */
static bool match_name(const struct nft_meaning *m, struct nl_bytes value, bool negated,
		       char name[LINK_NAME_SIZE])
{
	size_t n = value.n ? strnlen((const char *)value.p, value.n) : 0;

	if (negated || m->masked || name[0] || n == 0 || n == value.n || n >= LINK_NAME_SIZE)
		return false;
	for (size_t i = n; i < value.n; i++) {
		if (value.p[i] != 0)
			return false;
	}
	memcpy(name, value.p, n);
	return true;
}

static bool match_mark(const struct nft_meaning *m, struct nl_bytes value, bool negated,
		       struct fw_rule *rule)
{
	uint32_t mark, mask = UINT32_MAX;

	if (negated || rule->mark_mask || value.n != sizeof(mark))
		return false;
	memcpy(&mark, value.p, sizeof(mark));
	if (m->masked)
		memcpy(&mask, m->mask, sizeof(mask));
	if (mask == 0 || (mark & ~mask))
		return false;
	rule->mark = mark;
	rule->mark_mask = mask;
	return true;
}

/* Reads a condition on the family: only in a table of family inet, once, before any address. */
static bool match_family(struct nft_meaning *m, struct nl_bytes value, bool negated)
{
	if (negated || m->masked || value.n != 1 || m->table != FW_INET || m->packet != FW_INET)
		return false;
	if (value.p[0] == NFPROTO_IPV4)
		m->packet = FW_IP;
	else if (value.p[0] == NFPROTO_IPV6)
		m->packet = FW_IP6;
	return m->packet != FW_INET;
}

/* Only for struct fw_step: struct fw_rule has no members for it. */
static void match_udp(struct nft_meaning *m, enum nft_meaning_field field, struct nl_bytes value,
		      bool negated)
{
	bool ok = !negated && !m->masked && value.n == m->len;

	m->scope = FW_SCOPE_SOME;
	if (field == NFT_MEANING_FIELD_L4PROTO && ok && value.p[0] == IPPROTO_UDP)
		m->udp = true;
	else if (field == NFT_MEANING_FIELD_DPORT && ok && !m->port)
		m->port = (uint16_t)(value.p[0] << 8 | value.p[1]);
	else
		m->vague = true;
}

static bool match_field(struct nft_meaning *m, enum nft_meaning_field field, struct nl_bytes value,
			bool negated, struct fw_rule *rule)
{
	bool ok = false;

	switch (field) {
	case NFT_MEANING_FIELD_SADDR:
		ok = match_addr(m, value, negated, &rule->saddr, &rule->saddr_not);
		m->scope = MAX(m->scope, ok ? FW_SCOPE_PLACE : FW_SCOPE_SOME);
		return ok;
	case NFT_MEANING_FIELD_DADDR:
		ok = match_addr(m, value, negated, &rule->daddr, &rule->daddr_not);
		m->scope = MAX(m->scope, ok ? FW_SCOPE_PLACE : FW_SCOPE_SOME);
		return ok;
	case NFT_MEANING_FIELD_IIF:
		m->scope = MAX(m->scope, FW_SCOPE_PLACE);
		return match_name(m, value, negated, rule->iif);
	case NFT_MEANING_FIELD_OIF:
		m->scope = MAX(m->scope, FW_SCOPE_PLACE);
		return match_name(m, value, negated, rule->oif);
	case NFT_MEANING_FIELD_LINK:
		m->scope = MAX(m->scope, FW_SCOPE_PLACE);
		return false;
	case NFT_MEANING_FIELD_NFPROTO:
		ok = match_family(m, value, negated);
		m->scope = MAX(m->scope, ok ? FW_SCOPE_PLACE : FW_SCOPE_SOME);
		return ok;
	case NFT_MEANING_FIELD_MARK:
		nft_meaning_narrow(m);
		return match_mark(m, value, negated, rule);
	case NFT_MEANING_FIELD_L4PROTO:
	case NFT_MEANING_FIELD_DPORT:
		match_udp(m, field, value, negated);
		return false;
	case NFT_MEANING_FIELD_NONE:
		nft_meaning_narrow(m);
		return false;
	case NFT_MEANING_FIELD__COUNT:
		break;
	}
	return false;
}

bool nft_meaning_cmp(struct nft_meaning *m, struct nl_bytes attrs, struct fw_rule *rule)
{
	static const struct nl_field fields[] = {
		NL_FIELD(NFTA_CMP_SREG, NL_BE32, expr, sreg),
		NL_FIELD(NFTA_CMP_OP, NL_BE32, expr, op),
		NL_FIELD(NFTA_CMP_DATA, NL_NEST, expr, data),
	};
	struct expr e = {.sreg = REG_NONE, .op = UINT32_MAX};
	enum nft_meaning_field field = m->field;
	struct nl_bytes value;

	nl_read(fields, ARRAY_SIZE(fields), attrs, &e);
	nft_meaning_forget(m);
	value = value_of(e.data, NFT_MEANING_FIELD_MAX);
	if (!is_reg1(e.sreg) || (e.op != NFT_CMP_EQ && e.op != NFT_CMP_NEQ)) {
		nft_meaning_narrow(m);
		return false;
	}
	if (match_field(m, field, value, e.op == NFT_CMP_NEQ, rule))
		return true;
	m->vague |= field != NFT_MEANING_FIELD_L4PROTO && field != NFT_MEANING_FIELD_DPORT;
	return false;
}

bool nft_meaning_complete(struct nft_meaning *m, const struct fw_rule *rule)
{
	if (m->packet == m->table || cidr_is_set(&rule->saddr) || cidr_is_set(&rule->daddr))
		return true;
	nft_meaning_narrow(m);
	return false;
}
