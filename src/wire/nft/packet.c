/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/nft/packet.h"

#include <endian.h>
#include <linux/if_ether.h>
#include <linux/if_packet.h>
#include <linux/netfilter.h>
#include <linux/netfilter/nf_conntrack_common.h>
#include <linux/netfilter/nf_tables.h>
#include <linux/netfilter/nf_tables_compat.h>
#include <linux/rtnetlink.h>
#include <string.h>

#include "wire/nft/fields.h"

/* Attributes of all expressions that are read here. */
struct expr {
	uint32_t dreg, sreg, base, offset, len, key, op, flags, revision;
	struct nl_bytes data, mask, xor, to;
	uint8_t option;
	char name[32], set[256];
};

#define REG_NONE UINT32_MAX /* the expression has no such register attribute */

#define REG_BYTES 64

struct machine {
	struct fw_packet *packet;
	struct nft_packet_sets sets;
	struct fw_act *act;
	bool ended;
	uint8_t value[REG_BYTES], known[REG_BYTES]; /* known: a mask of the known bits */
	/* `unread` names what could not be evaluated since the first register was loaded. It is
	 * NULL if all unknown bits are bits that the packet leaves unspecified. `last` and `end`
	 * are the register offsets at which the last load begins and ends. */
	const char *unread;
	size_t last, end;
	/* A mask of the register bits that come from header fields which a permit does not record.
	 * The rule must see every packet, unless it masks these bits out, or its result does not
	 * depend on them. */
	uint8_t unrecorded[REG_BYTES];
	const char *unrecorded_name;
	/* The header bytes that the last payload expression loaded. */
	struct nft_fields_bytes loaded;
};

/* Returns a register's byte offset. NFT_REG_1 to NFT_REG_4 have 16 bytes each, and the newer
 * NFT_REG32_… registers have 4 bytes each. */
static size_t reg_at(uint32_t reg)
{
	if (reg >= NFT_REG_1 && reg <= NFT_REG_4)
		return (reg - NFT_REG_1) * (size_t)16;
	if (reg >= NFT_REG32_00 && reg <= NFT_REG32_15)
		return (reg - NFT_REG32_00) * (size_t)4;
	return REG_BYTES;
}

static size_t room_at(size_t at, size_t n)
{
	return MIN(n, REG_BYTES - at);
}

/* Marks the rule as needing every packet if these registers still hold unrecorded bits, because the
 * rule has then used them. */
static void watch_unrecorded(struct machine *m, size_t at, size_t n)
{
	for (size_t i = 0; i < room_at(at, n); i++) {
		if (m->unrecorded[at + i])
			fw_act_watch(m->act, m->unrecorded_name);
		m->unrecorded[at + i] = 0;
	}
}

/* Loads n bytes into a register. If `value` is NULL, the bytes are unspecified. */
static void load(struct machine *m, uint32_t dreg, const void *value, size_t n)
{
	size_t at = reg_at(dreg), pad = (room_at(at, n) + 3) & ~(size_t)3;

	n = MIN(n, pad);
	watch_unrecorded(m, at, pad);
	memset(m->value + at, 0, pad);
	memset(m->known + at, 0xff, pad);
	if (value)
		memcpy(m->value + at, value, n);
	else
		memset(m->known + at, 0, n);
	if (at == 0)
		m->unread = NULL;
	m->last = at;
	m->end = at + n;
}

static void load_unread(struct machine *m, uint32_t dreg, size_t n, const char *what)
{
	load(m, dreg, NULL, n);
	m->unread = what;
}

static void load_bits(struct machine *m, uint32_t dreg, struct fw_bits bits, const char *what)
{
	const uint32_t known = ~bits.unknown;

	load(m, dreg, &bits.value, sizeof(bits.value));
	memcpy(m->known + m->last, &known, m->end - m->last);
	if (bits.unknown)
		m->unread = what;
}

static struct fw_bits bits_in(const struct machine *m, uint32_t sreg)
{
	const size_t at = reg_at(sreg);
	uint32_t value = 0, known = 0;

	memcpy(&value, m->value + at, room_at(at, sizeof(value)));
	memcpy(&known, m->known + at, room_at(at, sizeof(known)));
	return (struct fw_bits){value, ~known};
}

static void condition(struct machine *m, bool known, bool yes)
{
	const enum fw_meets doubt = m->unread ? FW_MEETS_UNREAD : FW_MEETS_MAYBE;

	fw_act_condition(m->act, !known ? doubt : yes ? FW_MEETS_YES : FW_MEETS_NO, m->unread);
}

/* Adds a condition on n bytes of the registers. If the condition's result is known, the unrecorded
 * bits in these bytes have no effect. */
static void condition_on(struct machine *m, size_t at, size_t n, bool known, bool yes)
{
	if (known)
		memset(m->unrecorded + at, 0, room_at(at, n));
	condition(m, known, yes);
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
	bool given[48]; /* struct fw_packet defines this byte, as known or as unspecified */
};

/* Sets a header field. If `value` is NULL, the field is unspecified. */
static void fill(struct header *h, size_t at, const void *value, size_t n)
{
	memset(h->given + at, true, n);
	if (!value)
		return;
	memcpy(h->value + at, value, n);
	memset(h->known + at, 0xff, n);
}

static void fill_ip(struct header *h, size_t at, const struct fw_packet *p, bool source)
{
	fill(h, at, NULL, fw_packet_address(p, source, h->value + at, h->known + at));
}

/* Builds the IP header (RFC 791 3.1, RFC 8200 3). */
static void network_header(const struct fw_packet *p, struct header *h)
{
	static const uint8_t whole[2] = {0x40, 0}; /* DF is set, and it is not a fragment */

	fill(h, p->v6 ? 6 : 9, &p->protocol, 1);
	fill_ip(h, p->v6 ? 8 : 12, p, true);
	fill_ip(h, p->v6 ? 24 : 16, p, false);
	if (!p->v6)
		fill(h, 6, whole, sizeof(whole));
}

/* Builds the transport header (RFC 768, RFC 9293 3.1). A ping has its type and code in place of the
 * source port, and then an unspecified checksum. */
static void transport_header(const struct fw_packet *p, struct header *h)
{
	const uint16_t from = htobe16(fw_packet_port(p, true)),
		       to = htobe16(fw_packet_port(p, false));
	const uint8_t kind[2] = {(uint8_t)fw_packet_kind(p)};

	if (p->protocol == IPPROTO_IPIP)
		return;
	fill(h, 0, from ? &from : NULL, sizeof(from));
	fill(h, 2, to ? &to : NULL, sizeof(to));
	if (p->protocol == IPPROTO_TCP)
		fill(h, 13, fw_packet_kind(p) < 0 ? NULL : kind, 1);
	else if (p->protocol != IPPROTO_UDP)
		fill(h, 0, kind, sizeof(kind));
}

static void read_payload(struct machine *m, const struct expr *e)
{
	struct header h = {0};
	size_t at = reg_at(e->dreg);

	if (e->base == NFT_PAYLOAD_NETWORK_HEADER)
		network_header(m->packet, &h);
	else if (e->base == NFT_PAYLOAD_TRANSPORT_HEADER)
		transport_header(m->packet, &h);
	if (e->offset >= sizeof(h.value) || e->len > sizeof(h.value) - e->offset) {
		load_unread(m, e->dreg, e->len, "payload");
		return;
	}
	load(m, e->dreg, h.value + e->offset, e->len);
	memcpy(m->known + at, h.known + e->offset, room_at(at, e->len));
	if (memchr(h.given + e->offset, false, e->len))
		m->unread = "payload";
}

/* Marks the unrecorded bits that read_payload() has loaded, and makes them unknown. The source port
 * stays known, because fw_verdict_watcher() tries its values. */
static void mark_unrecorded(struct machine *m, const struct expr *e)
{
	const size_t at = reg_at(e->dreg), n = room_at(at, e->len);
	const char *name;

	m->loaded = (struct nft_fields_bytes){e->base, e->offset, (uint32_t)n};
	name = nft_fields_unrecorded(m->packet, m->loaded, m->unrecorded + at);
	m->unrecorded_name = name ?: m->unrecorded_name;
	for (size_t i = 0; i < n; i++) {
		if (e->base != NFT_PAYLOAD_TRANSPORT_HEADER || e->offset + i >= sizeof(uint16_t))
			m->known[at + i] &= ~m->unrecorded[at + i];
	}
}

/* Checks that a write changes only recorded fields. To set a field that is smaller than a word, nft
 * loads the whole word, and writes its other bits back unchanged. */
static void write_payload(struct machine *m, const struct expr *e)
{
	const size_t at = reg_at(e->sreg), n = room_at(at, e->len);
	const struct nft_fields_bytes bytes = {e->base, e->offset, (uint32_t)n};
	const bool writes_back = m->last == at && memcmp(&bytes, &m->loaded, sizeof(bytes)) == 0;
	uint8_t mask[REG_BYTES];
	const char *name = nft_fields_unrecorded(m->packet, bytes, mask);

	if (writes_back && memcmp(mask, m->unrecorded + at, n) == 0)
		memset(m->unrecorded + at, 0, n);
	else if (name)
		fw_act_watch(m->act, name);
}

static void run_payload(struct machine *m, const struct expr *e)
{
	if (e->sreg != REG_NONE) {
		write_payload(m, e);
		return;
	}
	read_payload(m, e);
	mark_unrecorded(m, e);
}

/* Evaluates exthdr. The packet has no IPv6 extension headers, and its options are not known. */
static void run_exthdr(struct machine *m, const struct expr *e)
{
	if (e->op == NFT_EXTHDR_OP_TCPOPT && m->packet->protocol == IPPROTO_TCP &&
	    nft_fields_option_varies(e->option))
		fw_act_watch(m->act, "tcp option");
	if (e->sreg != REG_NONE || e->dreg == REG_NONE)
		return; /* the expression writes to the packet */
	if (e->op != NFT_EXTHDR_OP_IPV6)
		load_unread(m, e->dreg, e->len, "option");
	else if (e->flags & NFT_EXTHDR_F_PRESENT)
		load(m, e->dreg, "", 1);
	else
		condition(m, true, false);
}

static void load_name(struct machine *m, uint32_t dreg, const char name[LINK_NAME_SIZE])
{
	char whole[LINK_NAME_SIZE] = "";

	memcpy(whole, name, strnlen(name, sizeof(whole)));
	load(m, dreg, whole, sizeof(whole));
}

/* Returns the name of a meta key whose value can differ between packets of one flow, or NULL. */
static const char *meta_per_packet(uint32_t key)
{
	static const char *const names[] = {
		[NFT_META_LEN] = "length",
		[NFT_META_PRANDOM] = "random",
		[NFT_META_NFTRACE] = "nftrace",
		[NFT_META_CPU] = "cpu",
	};

	return key < ARRAY_SIZE(names) ? names[key] : NULL;
}

static void run_meta(struct machine *m, const struct expr *e)
{
	struct fw_packet *p = m->packet;
	const uint16_t ether_be = htobe16(p->v6 ? ETH_P_IPV6 : ETH_P_IP);
	const uint8_t family = p->v6 ? NFPROTO_IPV6 : NFPROTO_IPV4, host = PACKET_HOST;
	const bool in = e->key == NFT_META_IIFTYPE, typed = in || e->key == NFT_META_OIFTYPE;

	if (meta_per_packet(e->key))
		fw_act_watch(m->act, meta_per_packet(e->key));
	if (e->sreg != REG_NONE) {
		if (e->key == NFT_META_MARK)
			p->notes[FW_NOTE_MARK] = bits_in(m, e->sreg);
	} else if (e->key == NFT_META_IIFNAME || e->key == NFT_META_OIFNAME) {
		load_name(m, e->dreg, e->key == NFT_META_IIFNAME ? p->iif : p->oif);
	} else if (e->key == NFT_META_IIF || e->key == NFT_META_OIF) {
		load(m, e->dreg, e->key == NFT_META_IIF ? &p->iif_index : &p->oif_index, 4);
	} else if (typed && !(in ? p->iif : p->oif)[0]) {
		condition(m, true, false);
	} else if (typed && (in ? p->iif_type : p->oif_type)) {
		load(m, e->dreg, in ? &p->iif_type : &p->oif_type, 2);
	} else if (e->key == NFT_META_MARK) {
		load_bits(m, e->dreg, p->notes[FW_NOTE_MARK], "mark");
	} else if (e->key == NFT_META_NFPROTO) {
		load(m, e->dreg, &family, sizeof(family));
	} else if (e->key == NFT_META_L4PROTO) {
		load(m, e->dreg, &p->protocol, sizeof(p->protocol));
	} else if (e->key == NFT_META_PROTOCOL) {
		load(m, e->dreg, &ether_be, sizeof(ether_be));
	} else if (e->key == NFT_META_PRIORITY && p->iif[0]) {
		load(m, e->dreg, &(uint32_t){0}, 4);
	} else if (e->key == NFT_META_PKTTYPE) {
		load(m, e->dreg, &host, sizeof(host));
	} else {
		load_unread(m, e->dreg, 16, "meta");
	}
}

static void run_ct(struct machine *m, const struct expr *e)
{
	static const uint32_t zero;
	struct fw_packet *p = m->packet;
	const struct fw_bits untracked = p->notes[FW_NOTE_UNTRACKED];
	const uint32_t tracked = NF_CT_STATE_BIT(p->later ? IP_CT_ESTABLISHED : IP_CT_NEW);
	const uint32_t state = p->before_conntrack ? NF_CT_STATE_INVALID_BIT : tracked;
	const uint32_t status = p->after_dnat && !p->before_conntrack ? IPS_DST_NAT : 0;

	if (e->key == NFT_CT_PKTS || e->key == NFT_CT_BYTES || e->key == NFT_CT_AVGPKT)
		fw_act_watch(m->act, "ct bytes");
	/* Both keys can read the flow's source port, because the source port is also the
	 * destination port of the reply direction. */
	if ((e->key == NFT_CT_PROTO_SRC || e->key == NFT_CT_PROTO_DST) &&
	    nft_fields_lacks_source_port(p))
		fw_act_watch(m->act, "ct port");
	if (e->sreg != REG_NONE) {
		if (e->key == NFT_CT_MARK)
			p->notes[FW_NOTE_CT_MARK] = bits_in(m, e->sreg);
	} else if (e->key == NFT_CT_STATE) {
		load_bits(
			m, e->dreg,
			(struct fw_bits){untracked.value ? NF_CT_STATE_UNTRACKED_BIT : state,
					 untracked.unknown ? NF_CT_STATE_UNTRACKED_BIT | state : 0},
			"notrack");
	} else if (e->key == NFT_CT_STATUS) {
		load(m, e->dreg, p->later ? NULL : &status, sizeof(status));
	} else if (e->key == NFT_CT_DIRECTION) {
		load(m, e->dreg, p->later ? NULL : &zero, 1);
	} else if (e->key == NFT_CT_MARK) {
		load_bits(m, e->dreg, p->notes[FW_NOTE_CT_MARK], "mark");
	} else {
		load_unread(m, e->dreg, 16, "conntrack");
	}
}

static void run_notrack(struct machine *m, const struct expr *e _unused_)
{
	m->packet->notes[FW_NOTE_UNTRACKED] = (struct fw_bits){1, 0};
}

/* Evaluates a fib expression, and assumes that the reverse path check passes. Routes are checked
 * elsewhere. */
static void run_fib(struct machine *m, const struct expr *e)
{
	const struct fw_packet *p = m->packet;
	const bool source = e->flags & NFTA_FIB_F_SADDR;
	const uint32_t type = fw_packet_is_local(p, source) ? RTN_LOCAL : RTN_UNICAST;

	if (e->op == NFT_FIB_RESULT_ADDRTYPE)
		load(m, e->dreg, &type, sizeof(type));
	else if (!source || !p->iif_index)
		load_unread(m, e->dreg, 16, "fib");
	else if (e->flags & NFTA_FIB_F_PRESENT)
		load(m, e->dreg, "\1", 1);
	else if (e->op == NFT_FIB_RESULT_OIF)
		load(m, e->dreg, &p->iif_index, sizeof(p->iif_index));
	else
		load_name(m, e->dreg, p->iif);
}

/* ---- work on registers ---- */

static void run_bitwise(struct machine *m, const struct expr *e)
{
	size_t from = reg_at(e->sreg), to = reg_at(e->dreg);
	size_t n = MIN(room_at(from, e->len), room_at(to, e->len));
	struct nl_bytes mask = data_value(e->mask), xor = data_value(e->xor);

	if (e->op != NFT_BITWISE_BOOL || mask.n < n || xor.n < n) {
		load_unread(m, e->dreg, n, "bitwise");
		return;
	}
	if (to != from)
		watch_unrecorded(m, to, n);
	for (size_t i = 0; i < n; i++) {
		m->unrecorded[to + i] = m->unrecorded[from + i] & mask.p[i];
		if (m->unrecorded[to + i] & xor.p[i]) /* writing this back would change the field */
			fw_act_watch(m->act, m->unrecorded_name);
		m->value[to + i] = (m->value[from + i] & mask.p[i]) ^ xor.p[i];
		m->known[to + i] = m->known[from + i] | (uint8_t)~mask.p[i];
	}
}

/* Evaluates a byteorder expression. Lookups in interval sets use this expression, because such sets
 * hold numbers in network order. */
static void run_byteorder(struct machine *m, const struct expr *e)
{
	const size_t at = reg_at(e->sreg), n = room_at(at, e->len);

	if (at != reg_at(e->dreg) || e->key != n) {
		load_unread(m, e->dreg, e->len, "byteorder");
		return;
	}
	for (size_t i = at, j = at + n; htobe16(1) != 1 && i + 1 < j--; i++) {
		const uint8_t value = m->value[i], known = m->known[i];

		m->value[i] = m->value[j];
		m->known[i] = m->known[j];
		m->value[j] = value;
		m->known[j] = known;
	}
}

/* Compares a register as memcmp() does. *ret_known is false if an unknown byte could decide. */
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
		known = true; /* the values differ, whatever the unknown bytes are */
	yes |= e->op == NFT_CMP_EQ && c == 0;
	yes |= e->op == NFT_CMP_NEQ && c != 0;
	yes |= e->op == NFT_CMP_LT && c < 0;
	yes |= e->op == NFT_CMP_LTE && c <= 0;
	yes |= e->op == NFT_CMP_GT && c > 0;
	yes |= e->op == NFT_CMP_GTE && c >= 0;
	condition_on(m, reg_at(e->sreg), data_value(e->data).n, known, yes);
}

static void run_range(struct machine *m, const struct expr *e)
{
	bool known_from, known_to = true;
	size_t at = reg_at(e->sreg);
	bool in = compare(m, at, data_value(e->data), &known_from) >= 0 &&
		  compare(m, at, data_value(e->to), &known_to) <= 0;

	condition_on(m, at, data_value(e->data).n, known_from && known_to,
		     in != (e->op == NFT_RANGE_NEQ));
}

/* ---- verdicts, lookups and actions ---- */

static void run_verdict(struct machine *m, struct nl_bytes data)
{
	struct nl_attr verdict, a;

	m->ended = true;
	if (!nl_attr_find(data, NFTA_DATA_VERDICT, &verdict) ||
	    !nl_attr_find(verdict.value, NFTA_VERDICT_CODE, &a))
		return;
	switch ((int32_t)nl_get_be32(&a)) {
	case NFT_CONTINUE:
		m->ended = false;
		return;
	case NFT_BREAK:
		return;
	case NF_ACCEPT:
		m->act->effect = FW_EFFECT_ACCEPT;
		return;
	case NF_DROP:
		m->act->effect = FW_EFFECT_DROP;
		return;
	case NFT_RETURN:
		m->act->effect = FW_EFFECT_RETURN;
		return;
	case NFT_JUMP:
		m->act->effect = FW_EFFECT_JUMP;
		break;
	case NFT_GOTO:
		m->act->effect = FW_EFFECT_GOTO;
		break;
	default:
		fw_act_hand_over(m->act, "queue");
		fw_act_watch(m->act, "queue");
		return;
	}
	if (nl_attr_find(verdict.value, NFTA_VERDICT_CHAIN, &a))
		nl_get_str(&a, m->act->chain, sizeof(m->act->chain));
}

static void run_immediate(struct machine *m, const struct expr *e)
{
	const struct nl_bytes value = data_value(e->data);

	if (e->dreg == NFT_REG_VERDICT)
		run_verdict(m, e->data);
	else
		load(m, e->dreg, value.p, value.n);
}

/* Evaluates a set or map lookup. The key is one field, or several, each padded to 4 bytes. */
static void run_lookup(struct machine *m, const struct expr *e)
{
	const size_t at = reg_at(e->sreg), end = m->last == at ? m->end : (m->end + 3) & ~(size_t)3;
	const struct nl_bytes key = {m->value + at, end > at ? end - at : 0};
	enum fw_meets found = FW_MEETS_UNREAD;
	struct nl_bytes data = {0};
	bool known = key.n;

	if (m->packet->recorded && m->act->meets != FW_MEETS_NO &&
	    m->sets.has_limits(m->sets.arg, e->set))
		fw_act_watch(m->act, "limit in a set");
	for (size_t i = 0; i < key.n; i++)
		known &= m->known[at + i] == 0xff;
	if (known)
		found = m->sets.look_up(m->sets.arg, e->set, key, &data);
	if (known && found == FW_MEETS_UNREAD)
		m->unread = "set";
	condition_on(m, at, key.n, found != FW_MEETS_UNREAD,
		     (found == FW_MEETS_YES) != ((e->flags & NFT_LOOKUP_F_INV) != 0));
	if (e->dreg == REG_NONE || found == FW_MEETS_NO)
		return;
	if (found == FW_MEETS_YES) {
		run_immediate(m, &(struct expr){.dreg = e->dreg, .data = data});
	} else if (e->dreg != NFT_REG_VERDICT) {
		load_unread(m, e->dreg, REG_BYTES, "map");
	} else { /* with an unspecified key, some packets may be accepted */
		m->act->effect = FW_EFFECT_ACCEPT;
		m->act->any_verdict = m->unread;
		m->act->any_chain = true;
		m->ended = true;
	}
}

static void run_match(struct machine *m, const struct expr *e)
{
	nft_packet_xt_match(m->packet, e->name, e->revision, e->data, m->sets, m->act);
}

static void run_target(struct machine *m, const struct expr *e)
{
	nft_packet_xt_target(m->packet, e->name, e->revision, e->data, m->act);
}

static void run_reject(struct machine *m, const struct expr *e _unused_)
{
	m->act->effect = FW_EFFECT_DROP;
	m->ended = true;
}

static void run_nat(struct machine *m, const struct expr *e)
{
	const size_t at = reg_at(e->sreg), n = m->packet->v6 ? 16 : 4;
	const bool known = room_at(at, n) == n && m->known[at];
	const struct ip to = known ? ip_from_bytes(m->value + at, n) : (struct ip){{0}};

	if (m->packet->nat && (e->key == NFT_NAT_DNAT || strcmp(e->name, "redir") == 0))
		fw_act_translate(m->act, &to);
	m->act->effect = FW_EFFECT_ACCEPT;
	m->ended = true;
}

static void run_elsewhere(struct machine *m, const struct expr *e)
{
	fw_act_hand_over(m->act, e->name);
	m->ended = true;
}

/* Handles an unknown expression, which may end the rule or load any register. */
static void run_unknown(struct machine *m, const struct expr *e)
{
	fw_act_condition(m->act, FW_MEETS_UNREAD, e->name);
	memset(m->known, 0, sizeof(m->known));
	m->unread = "register";
}

/* Evaluates a reference to a named object, such as a counter, limit or quota. */
static void run_object(struct machine *m, const struct expr *e)
{
	if (e->key == NFT_OBJECT_QUOTA || e->key == NFT_OBJECT_LIMIT)
		fw_act_watch(m->act, e->key == NFT_OBJECT_QUOTA ? "quota" : "limit");
	if (e->key == NFT_OBJECT_SYNPROXY)
		run_elsewhere(m, e);
	else if (e->key != NFT_OBJECT_COUNTER && e->key != NFT_OBJECT_CT_HELPER)
		run_unknown(m, e);
}

/* ---- expressions ---- */

#define FIELD(type, how, member) NL_FIELD(type, how, expr, member)

static const struct kind {
	const char *name;
	/* Evaluates the expression; NULL = the expression does not affect the verdict. */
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
	{"exthdr",
	 run_exthdr,
	 {FIELD(NFTA_EXTHDR_DREG, NL_BE32, dreg), FIELD(NFTA_EXTHDR_SREG, NL_BE32, sreg),
	  FIELD(NFTA_EXTHDR_LEN, NL_BE32, len), FIELD(NFTA_EXTHDR_FLAGS, NL_BE32, flags),
	  FIELD(NFTA_EXTHDR_OP, NL_BE32, op), FIELD(NFTA_EXTHDR_TYPE, NL_U8, option)}},
	{"byteorder",
	 run_byteorder,
	 {FIELD(NFTA_BYTEORDER_SREG, NL_BE32, sreg), FIELD(NFTA_BYTEORDER_DREG, NL_BE32, dreg),
	  FIELD(NFTA_BYTEORDER_LEN, NL_BE32, len), FIELD(NFTA_BYTEORDER_SIZE, NL_BE32, key)}},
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
	{"target",
	 run_target,
	 {FIELD(NFTA_TARGET_NAME, NL_STR, name), FIELD(NFTA_TARGET_REV, NL_BE32, revision),
	  FIELD(NFTA_TARGET_INFO, NL_NEST, data)}},
	{"objref", run_object, {FIELD(NFTA_OBJREF_IMM_TYPE, NL_BE32, key)}},
	{"masq", run_nat, {{0}}},
	{"nat",
	 run_nat,
	 {FIELD(NFTA_NAT_TYPE, NL_BE32, key), FIELD(NFTA_NAT_REG_ADDR_MIN, NL_BE32, sreg)}},
	{"redir", run_nat, {{0}}},
	{"fwd", run_elsewhere, {{0}}},
	{"tproxy", run_elsewhere, {{0}}},
	{"reject", run_reject, {{0}}},
	{"queue", run_elsewhere, {{0}}},
	{"synproxy", run_elsewhere, {{0}}},
	{"counter", NULL, {{0}}},
	{"log", NULL, {{0}}},
	{"last", NULL, {{0}}},
	{"notrack", run_notrack, {{0}}},
};

static void run_expr(struct machine *m, struct nl_bytes attrs)
{
	static const struct kind unknown = {"", run_unknown, {{0}}};
	struct expr e = {.dreg = REG_NONE, .sreg = REG_NONE};
	const struct kind *k = &unknown;
	struct nl_attr name_attr, data = {0};
	size_t n = 0;

	if (nl_attr_find(attrs, NFTA_EXPR_NAME, &name_attr))
		nl_get_str(&name_attr, e.name, sizeof(e.name));
	if (text_has_line("limit\nquota\nqueue\nlog\ndup\ndynset\nnumgen\ninner", e.name,
			  strlen(e.name)))
		fw_act_watch(m->act, e.name);
	nl_attr_find(attrs, NFTA_EXPR_DATA, &data);
	for (size_t i = 0; i < ARRAY_SIZE(kinds) && k == &unknown; i++) {
		if (strcmp(e.name, kinds[i].name) == 0)
			k = &kinds[i];
	}
	while (n < ARRAY_SIZE(k->fields) && k->fields[n].size)
		n++;
	nl_read(k->fields, n, data.value, &e);
	if (k->run)
		k->run(m, &e);
}

void nft_packet_run(struct nl_bytes expressions, struct fw_packet *p, struct nft_packet_sets sets,
		    struct fw_act *ret)
{
	struct machine m = {p, sets, ret};
	struct nl_attr elem;

	*ret = (struct fw_act){.meets = FW_MEETS_YES};
	while (ret->meets != FW_MEETS_NO && !m.ended && nl_attr_next(&expressions, &elem))
		run_expr(&m, elem.value);
	watch_unrecorded(&m, 0, REG_BYTES);
}
