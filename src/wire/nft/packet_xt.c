/* SPDX-License-Identifier: Apache-2.0 */
/* The matches and targets of xtables, for a given packet. */
#include <netinet/in.h>

#include <linux/if_packet.h>
#include <linux/netfilter/nf_conntrack_common.h>
#include <linux/netfilter/nf_nat.h>
#include <linux/netfilter/nf_tables.h>
#include <linux/netfilter/xt_CT.h>
#include <linux/netfilter/xt_addrtype.h>
#include <linux/netfilter/xt_conntrack.h>
#include <linux/netfilter/xt_mark.h>
#include <linux/netfilter/xt_multiport.h>
#include <linux/netfilter/xt_pkttype.h>
#include <linux/netfilter/xt_rpfilter.h>
#include <linux/netfilter/xt_set.h>
#include <linux/netfilter/xt_state.h>
#include <linux/netfilter/xt_tcpudp.h>
#include <string.h>

#include "wire/nft/fields.h"
#include "wire/nft/packet.h"

static enum fw_meets meets(bool yes)
{
	return yes ? FW_MEETS_YES : FW_MEETS_NO;
}

static enum fw_meets in_range(unsigned port, const uint16_t range[2], bool invert)
{
	if (range[0] == 0 && range[1] == UINT16_MAX)
		return meets(!invert);
	if (!port)
		return FW_MEETS_MAYBE;
	return meets((port >= range[0] && port <= range[1]) != invert);
}

/* Matches both ports. struct xt_tcp begins as struct xt_udp does, and has the same invert bits. */
static enum fw_meets in_ranges(const struct fw_packet *p, const struct xt_udp *m, unsigned inverted)
{
	return MIN(in_range(fw_packet_port(p, true), m->spts, inverted & XT_UDP_INV_SRCPT),
		   in_range(fw_packet_port(p, false), m->dpts, inverted & XT_UDP_INV_DSTPT));
}

/* Compares the TCP flags. Flags that a permit does not record may have any value. */
static enum fw_meets match_flags(const struct fw_packet *p, const struct xt_tcp *m)
{
	const struct nft_fields_bytes field = {NFT_PAYLOAD_TRANSPORT_HEADER, 13, 1};
	const int flags = fw_packet_kind(p);
	const bool inverted = m->invflags & XT_TCP_INV_FLAGS;
	uint8_t open = UINT8_MAX;

	if (flags >= 0)
		nft_fields_unrecorded(p, field, &open);
	open &= m->flg_mask;
	if (((flags & m->flg_mask) ^ m->flg_cmp) & ~open)
		return meets(inverted);
	return open ? FW_MEETS_MAYBE : meets(!inverted);
}

static enum fw_meets match_tcp(const struct fw_packet *p, unsigned revision _unused_,
			       const void *info)
{
	const struct xt_tcp *m = info;

	if (p->protocol != IPPROTO_TCP)
		return FW_MEETS_NO;
	return MIN(MIN(match_flags(p, m), m->option ? FW_MEETS_UNREAD : FW_MEETS_YES),
		   in_ranges(p, info, m->invflags));
}

static enum fw_meets match_udp(const struct fw_packet *p, unsigned revision _unused_,
			       const void *info)
{
	const struct xt_udp *m = info;

	return p->protocol == IPPROTO_UDP ? in_ranges(p, m, m->invflags) : FW_MEETS_NO;
}

/* Evaluates an ICMP match. The four bytes of struct ipt_icmp or ip6t_icmp are the type (255 = any),
 * the first code, the last code, and the invert flag. */
static enum fw_meets match_icmp(const struct fw_packet *p, unsigned revision _unused_,
				const void *info)
{
	const uint8_t *m = info;
	const bool is = (m[0] == UINT8_MAX && !p->v6) || (m[0] == fw_packet_kind(p) && m[1] == 0);

	return meets((p->protocol == IPPROTO_ICMP || p->protocol == IPPROTO_ICMPV6) &&
		     is != (m[3] & 1));
}

static enum fw_meets match_multiport(const struct fw_packet *p, unsigned revision, const void *info)
{
	const struct xt_multiport_v1 *m = info;
	const unsigned source = fw_packet_port(p, true), port = fw_packet_port(p, false);
	bool found = false;

	if (revision != 1 || m->count > XT_MULTI_PORTS)
		return FW_MEETS_UNREAD;
	if (!port || !source)
		return FW_MEETS_MAYBE;
	for (unsigned i = 0; i < m->count; i++) {
		unsigned from = m->ports[i],
			 to = m->pflags[i] ? m->ports[++i % XT_MULTI_PORTS] : from;

		found |= m->flags != XT_MULTIPORT_SOURCE && port >= from && port <= to;
		found |= m->flags != XT_MULTIPORT_DESTINATION && source >= from && source <= to;
	}
	return meets(found != m->invert);
}

/* Returns the result `tracked` or `untracked`, depending on whether conntrack tracks the packet. */
static enum fw_meets by_tracking(const struct fw_packet *p, bool tracked, bool untracked)
{
	const struct fw_bits note = p->notes[FW_NOTE_UNTRACKED];

	return note.unknown && tracked != untracked ? FW_MEETS_UNREAD
						    : meets(note.value ? untracked : tracked);
}

/* Returns the conntrack state bit of a tracked packet. The match "state" has the same bits. */
static unsigned state_bit(const struct fw_packet *p)
{
	if (p->before_conntrack)
		return XT_CONNTRACK_STATE_INVALID;
	return XT_CONNTRACK_STATE_BIT(p->later ? IP_CT_ESTABLISHED : IP_CT_NEW);
}

static enum fw_meets match_conntrack(const struct fw_packet *p, unsigned revision, const void *info)
{
	const struct xt_conntrack_mtinfo2 *m = info; /* revision 3 begins with the same members */
	const unsigned known = XT_CONNTRACK_STATE | XT_CONNTRACK_STATE_ALIAS;
	const bool inverted = m->invert_flags & XT_CONNTRACK_STATE;
	const bool has_dnat = p->after_dnat && !p->before_conntrack;
	const bool tracked =
		m->state_mask & (state_bit(p) | (has_dnat ? XT_CONNTRACK_STATE_DNAT : 0));
	const bool untracked = m->state_mask & XT_CONNTRACK_STATE_UNTRACKED;

	if (revision < 2 || !(m->match_flags & XT_CONNTRACK_STATE))
		return FW_MEETS_UNREAD;
	return MIN(by_tracking(p, tracked != inverted, untracked != inverted),
		   m->match_flags & ~known ? FW_MEETS_UNREAD : FW_MEETS_YES);
}

static enum fw_meets match_state(const struct fw_packet *p, unsigned revision _unused_,
				 const void *info)
{
	const struct xt_state_info *m = info;

	return by_tracking(p, m->statemask & state_bit(p), m->statemask & XT_STATE_UNTRACKED);
}

static enum fw_meets match_bits(struct fw_bits have, unsigned revision,
				const struct xt_mark_mtinfo1 *m)
{
	const bool differs = ((have.value & m->mask) ^ m->mark) & ~(have.unknown & m->mask);

	if (revision != 1 || (!differs && have.unknown & m->mask))
		return FW_MEETS_UNREAD;
	return meets(differs == (m->invert != 0));
}

static enum fw_meets match_mark(const struct fw_packet *p, unsigned revision, const void *info)
{
	return match_bits(p->notes[FW_NOTE_MARK], revision, info);
}

static enum fw_meets match_connmark(const struct fw_packet *p, unsigned revision, const void *info)
{
	return match_bits(p->notes[FW_NOTE_CT_MARK], revision, info); /* same layout as "mark" */
}

static bool has_type(uint16_t types, bool local, bool inverted)
{
	return !types ||
	       ((types & (local ? XT_ADDRTYPE_LOCAL : XT_ADDRTYPE_UNICAST)) != 0) != inverted;
}

static enum fw_meets match_addrtype(const struct fw_packet *p, unsigned revision, const void *info)
{
	const struct xt_addrtype_info_v1 *m = info;

	if (revision != 1)
		return FW_MEETS_UNREAD;
	return meets(has_type(m->source, fw_packet_is_local(p, true),
			      m->flags & XT_ADDRTYPE_INVERT_SOURCE) &&
		     has_type(m->dest, fw_packet_is_local(p, false),
			      m->flags & XT_ADDRTYPE_INVERT_DEST));
}

static enum fw_meets match_pkttype(const struct fw_packet *p _unused_, unsigned revision _unused_,
				   const void *info)
{
	const struct xt_pkttype_info *m = info;

	return meets((m->pkttype == PACKET_HOST) != (m->invert != 0));
}

/* Evaluates the match rpfilter, and assumes that the reverse path check passes. Routes are checked
 * elsewhere. */
static enum fw_meets match_rpfilter(const struct fw_packet *p _unused_, unsigned revision _unused_,
				    const void *info)
{
	return meets(!(((const struct xt_rpfilter_info *)info)->flags & XT_RPFILTER_INVERT));
}

static enum fw_meets match(const struct fw_packet *p, const char *name, unsigned revision,
			   struct nl_bytes info)
{
	static const struct {
		const char *name;
		size_t size; /* the bytes of the match's struct that `match` reads */
		enum fw_meets (*match)(const struct fw_packet *p, unsigned revision,
				       const void *info);
	} matches[] = {
		{"tcp", sizeof(struct xt_tcp), match_tcp},
		{"udp", sizeof(struct xt_udp), match_udp},
		{"multiport", sizeof(struct xt_multiport_v1), match_multiport},
		{"conntrack", sizeof(struct xt_conntrack_mtinfo2), match_conntrack},
		{"state", sizeof(struct xt_state_info), match_state},
		{"mark", sizeof(struct xt_mark_mtinfo1), match_mark},
		{"connmark", sizeof(struct xt_mark_mtinfo1), match_connmark},
		{"addrtype", sizeof(struct xt_addrtype_info_v1), match_addrtype},
		{"pkttype", sizeof(struct xt_pkttype_info), match_pkttype},
		{"rpfilter", sizeof(struct xt_rpfilter_info), match_rpfilter},
		{"icmp", 4, match_icmp},
		{"icmp6", 4, match_icmp},
	};

	_Alignas(uint64_t) uint8_t copy[sizeof(struct xt_conntrack_mtinfo2)];

	/* "comment" always matches. "rt" never matches, because the packet has no IPv6 routing
	 * header. */
	if (strcmp(name, "comment") == 0 || strcmp(name, "rt") == 0)
		return meets(name[0] == 'c');
	for (size_t i = 0; i < ARRAY_SIZE(matches); i++) {
		if (strcmp(name, matches[i].name) != 0)
			continue;
		if (info.n < matches[i].size)
			return FW_MEETS_UNREAD;
		memcpy(copy, info.p, matches[i].size);
		return matches[i].match(p, revision, copy);
	}
	return FW_MEETS_UNREAD;
}

static void watch_tcp(const struct fw_packet *p, struct nl_bytes info, struct fw_act *act)
{
	struct xt_tcp m = {0};

	memcpy(&m, info.p, MIN(info.n, sizeof(m)));
	if (match_flags(p, &m) == FW_MEETS_MAYBE)
		fw_act_watch(act, "tcp flags");
	if (m.option && nft_fields_option_varies(m.option))
		fw_act_watch(act, "tcp option");
}

/* Returns whether a match reads the source port from conntrack, or may look the source port up in
 * an ipset. In each ipset type with both an address and a port, the port is the second
 * dimension. */
static bool uses_source_port(const char *name, unsigned revision, struct nl_bytes info)
{
	struct xt_conntrack_mtinfo2 conntrack = {0}; /* revisions 1 and 3 have the same flags */
	struct xt_set_info set = {0};

	if (strcmp(name, "conntrack") == 0 && revision > 0)
		memcpy(&conntrack, info.p, MIN(info.n, sizeof(conntrack)));
	if (strcmp(name, "set") == 0 && revision > 0)
		memcpy(&set, info.p, MIN(info.n, sizeof(set)));
	return conntrack.match_flags & (XT_CONNTRACK_ORIGSRC_PORT | XT_CONNTRACK_REPLDST_PORT) ||
	       set.flags & IPSET_DIM_TWO_SRC;
}

/* Returns whether an ipset match may look up the source port or the source MAC address as its first
 * dimension. The rule has only "src" for that dimension, and the set's type selects the field. */
static bool uses_port_or_mac_set(unsigned revision, struct nl_bytes info,
				 struct nft_packet_sets sets)
{
	struct xt_set_info set = {0};

	if (revision > 0)
		memcpy(&set, info.p, MIN(info.n, sizeof(set)));
	return set.flags & IPSET_DIM_ONE_SRC && !sets.is_address_ipset(sets.arg, set.index);
}

/* Returns whether an ipset match compares an element's counters, as --packets-gt does. */
static bool compares_counters(unsigned revision, struct nl_bytes info)
{
	struct xt_set_info_match_v3 older = {0};
	struct xt_set_info_match_v4 newer = {0};

	if (revision == 3)
		memcpy(&older, info.p, MIN(info.n, sizeof(older)));
	if (revision > 3)
		memcpy(&newer, info.p, MIN(info.n, sizeof(newer)));
	return older.packets.op || older.bytes.op || newer.packets.op || newer.bytes.op;
}

void nft_packet_xt_match(const struct fw_packet *p, const char *name, unsigned revision,
			 struct nl_bytes info, struct nft_packet_sets sets, struct fw_act *act)
{
	const bool is_ipset = strcmp(name, "set") == 0;

	if (!nft_fields_xt_is_repeatable(p, name))
		fw_act_watch(act, name);
	else if (strcmp(name, "tcp") == 0)
		watch_tcp(p, info, act);
	else if (is_ipset && compares_counters(revision, info))
		fw_act_watch(act, "ipset counters");
	else if (nft_fields_lacks_source_port(p) && uses_source_port(name, revision, info))
		fw_act_watch(act, "sport");
	else if (is_ipset && nft_fields_lacks_source_port(p) &&
		 uses_port_or_mac_set(revision, info, sets))
		fw_act_watch(act, "ipset of ports or MACs");
	fw_act_condition(act, match(p, name, revision, info), is_ipset ? "ipset" : name);
}

static void run_dnat(const struct fw_packet *p, unsigned revision, struct nl_bytes info,
		     struct fw_act *act)
{
	struct nf_nat_range range = {0}; /* the struct of revision 2 has the same beginning */
	struct ip to = {0};

	if (revision > 0 && info.n >= sizeof(range))
		memcpy(&range, info.p, sizeof(range));
	if (range.flags & NF_NAT_RANGE_MAP_IPS)
		to = ip_from_bytes((const uint8_t *)&range.min_addr, p->v6 ? 16 : 4);
	fw_act_translate(act, &to);
}

void nft_packet_xt_target(struct fw_packet *p, const char *name, unsigned revision,
			  struct nl_bytes info, struct fw_act *act)
{
	static const char passing[] = "AUDIT\nCHECKSUM\nCLASSIFY\nCONNSECMARK\nCT\nDSCP\nECN\nHL\n"
				      "IDLETIMER\nLED\nLOG\nNFLOG\nRATEEST\nSECMARK\nSET\nTCPMSS\n"
				      "TCPOPTSTRIP\nTEE\nTOS\nTRACE\nTTL";
	struct fw_bits *mark = &p->notes[FW_NOTE_MARK];
	struct xt_mark_tginfo2 set = {0};
	uint16_t flags = 0; /* the first member of struct xt_ct_target_info */

	if (!nft_fields_xt_is_repeatable(p, name))
		fw_act_watch(act, name);
	if (info.n >= sizeof(set)) {
		memcpy(&set, info.p, sizeof(set));
		memcpy(&flags, info.p, sizeof(flags));
	}
	if (strcmp(name, "REJECT") == 0 || strcmp(name, "DROP") == 0)
		act->effect = FW_EFFECT_DROP;
	else if (strcmp(name, "MARK") == 0 && revision == 2)
		*mark = (struct fw_bits){(mark->value & ~set.mask) ^ set.mark,
					 mark->unknown & ~set.mask};
	else if (text_ends(name, "MARK") && !strstr(name, "SEC"))
		mark->unknown = p->notes[FW_NOTE_CT_MARK].unknown = UINT32_MAX;
	else if (strcmp(name, "NOTRACK") == 0 ||
		 (strcmp(name, "CT") == 0 && flags & (XT_CT_NOTRACK | XT_CT_NOTRACK_ALIAS)))
		p->notes[FW_NOTE_UNTRACKED] = (struct fw_bits){1, 0};
	else if (strcmp(name, "DNAT") == 0)
		run_dnat(p, revision, info, act);
	else if (!text_has_line(passing, name, strlen(name)))
		fw_act_hand_over(act, name);
}
