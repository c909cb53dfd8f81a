/* SPDX-License-Identifier: Apache-2.0 */
/* The matches of xtables, for a given packet. */
#include <netinet/in.h>

#include <linux/netfilter/nf_conntrack_common.h>
#include <linux/netfilter/xt_addrtype.h>
#include <linux/netfilter/xt_conntrack.h>
#include <linux/netfilter/xt_mark.h>
#include <linux/netfilter/xt_multiport.h>
#include <linux/netfilter/xt_state.h>
#include <linux/netfilter/xt_tcpudp.h>
#include <string.h>

#include "wire/nft/packet.h"

#define TCP_SYN 0x02 /* RFC 9293 3.1 */

static enum fw_meets meets(bool yes)
{
	return yes ? FW_MEETS_YES : FW_MEETS_NO;
}

/* 0 = not known */
static uint16_t source_port(const struct fw_packet *p)
{
	return p->later ? 0 : NFT_SOURCE_PORT;
}

static enum fw_meets in_range(unsigned port, const uint16_t range[2], bool invert)
{
	if (range[0] == 0 && range[1] == UINT16_MAX)
		return meets(!invert);
	if (!port)
		return FW_MEETS_MAYBE;
	return meets((port >= range[0] && port <= range[1]) != invert);
}

static enum fw_meets match_tcp(const struct fw_packet *p, unsigned revision _unused_,
			       const void *info)
{
	const struct xt_tcp *m = info;

	if (p->protocol != IPPROTO_TCP ||
	    (!p->later &&
	     ((TCP_SYN & m->flg_mask) == m->flg_cmp) == ((m->invflags & XT_TCP_INV_FLAGS) != 0)))
		return FW_MEETS_NO;
	if (m->option || (p->later && m->flg_mask))
		return FW_MEETS_MAYBE;
	return MIN(in_range(source_port(p), m->spts, m->invflags & XT_TCP_INV_SRCPT),
		   in_range(p->port, m->dpts, m->invflags & XT_TCP_INV_DSTPT));
}

static enum fw_meets match_udp(const struct fw_packet *p, unsigned revision _unused_,
			       const void *info)
{
	const struct xt_udp *m = info;

	if (p->protocol != IPPROTO_UDP)
		return FW_MEETS_NO;
	return MIN(in_range(source_port(p), m->spts, m->invflags & XT_UDP_INV_SRCPT),
		   in_range(p->port, m->dpts, m->invflags & XT_UDP_INV_DSTPT));
}

static enum fw_meets match_multiport(const struct fw_packet *p, unsigned revision, const void *info)
{
	const struct xt_multiport_v1 *m = info;
	bool found = false;

	if (revision != 1 || m->count > XT_MULTI_PORTS || !p->port || p->later)
		return FW_MEETS_MAYBE;
	for (unsigned i = 0; i < m->count; i++) {
		unsigned from = m->ports[i],
			 to = m->pflags[i] ? m->ports[++i % XT_MULTI_PORTS] : from;

		found |= m->flags != XT_MULTIPORT_SOURCE && p->port >= from && p->port <= to;
		found |= m->flags != XT_MULTIPORT_DESTINATION && NFT_SOURCE_PORT >= from &&
			 NFT_SOURCE_PORT <= to;
	}
	return meets(found != m->invert);
}

/* No NAT has changed the packet. */
static enum fw_meets match_conntrack(const struct fw_packet *p, unsigned revision, const void *info)
{
	const struct xt_conntrack_mtinfo2 *m = info; /* that of revision 3 begins so */
	const unsigned known = XT_CONNTRACK_STATE | XT_CONNTRACK_STATE_ALIAS;
	const unsigned state = XT_CONNTRACK_STATE_BIT(p->later ? IP_CT_ESTABLISHED : IP_CT_NEW);

	if (revision < 2 || !(m->match_flags & XT_CONNTRACK_STATE))
		return FW_MEETS_MAYBE;
	if (((m->state_mask & state) != 0) == ((m->invert_flags & XT_CONNTRACK_STATE) != 0))
		return FW_MEETS_NO;
	return m->match_flags & ~known ? FW_MEETS_MAYBE : FW_MEETS_YES;
}

static enum fw_meets match_state(const struct fw_packet *p, unsigned revision _unused_,
				 const void *info)
{
	const struct xt_state_info *m = info;

	return meets(m->statemask & XT_STATE_BIT(p->later ? IP_CT_ESTABLISHED : IP_CT_NEW));
}

static enum fw_meets match_mark(const struct fw_packet *p, unsigned revision, const void *info)
{
	const struct xt_mark_mtinfo1 *m = info;

	if (revision != 1 || p->marked)
		return FW_MEETS_MAYBE;
	return meets((m->mark == 0) != (m->invert != 0));
}

static enum fw_meets match_addrtype(const struct fw_packet *p, unsigned revision, const void *info)
{
	const struct xt_addrtype_info_v1 *m = info;
	const uint16_t type = p->hook == FW_HOOK_INPUT ? XT_ADDRTYPE_LOCAL : XT_ADDRTYPE_UNICAST;

	if (revision != 1 || m->source)
		return FW_MEETS_MAYBE;
	return meets(!m->dest ||
		     ((m->dest & type) != 0) != ((m->flags & XT_ADDRTYPE_INVERT_DEST) != 0));
}

static enum fw_meets match_always(const struct fw_packet *p _unused_, unsigned revision _unused_,
				  const void *info _unused_)
{
	return FW_MEETS_YES;
}

static enum fw_meets match_never(const struct fw_packet *p _unused_, unsigned revision _unused_,
				 const void *info _unused_)
{
	return FW_MEETS_NO;
}

enum fw_meets nft_packet_xt_match(const struct fw_packet *p, const char *name, unsigned revision,
				  struct nl_bytes info)
{
	static const struct {
		const char *name;
		size_t size; /* of what is read */
		enum fw_meets (*match)(const struct fw_packet *p, unsigned revision,
				       const void *info);
	} matches[] = {
		{"comment", 0, match_always},
		{"tcp", sizeof(struct xt_tcp), match_tcp},
		{"udp", sizeof(struct xt_udp), match_udp},
		{"multiport", sizeof(struct xt_multiport_v1), match_multiport},
		{"conntrack", sizeof(struct xt_conntrack_mtinfo2), match_conntrack},
		{"state", sizeof(struct xt_state_info), match_state},
		{"mark", sizeof(struct xt_mark_mtinfo1), match_mark},
		{"connmark", sizeof(struct xt_mark_mtinfo1), match_mark}, /* the same struct */
		{"addrtype", sizeof(struct xt_addrtype_info_v1), match_addrtype},
		{"icmp", 0, match_never},
		{"icmp6", 0, match_never},
		{"rt", 0, match_never}, /* the packet has no routing header */
	};

	_Alignas(uint64_t) uint8_t copy[sizeof(struct xt_conntrack_mtinfo2)];

	for (size_t i = 0; i < ARRAY_SIZE(matches); i++) {
		if (strcmp(name, matches[i].name) != 0)
			continue;
		if (info.n < matches[i].size)
			return FW_MEETS_MAYBE;
		if (matches[i].size) /* else there may be nothing to copy from */
			memcpy(copy, info.p, matches[i].size);
		return matches[i].match(p, revision, copy);
	}
	return FW_MEETS_UNREAD;
}
