/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/nl/nflog.h"

#include <netinet/in.h>

#include <linux/if_ether.h>
#include <linux/netfilter.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/netfilter/nfnetlink_log.h>
#include <linux/netlink.h>

#define COPY_BYTES 128

bool nl_nflog_bind(struct nl_buf *b, uint32_t seq, uint16_t group)
{
	const uint8_t head[sizeof(struct nfgenmsg)] = {AF_UNSPEC, NFNETLINK_V0,
						       (uint8_t)(group >> 8), (uint8_t)group};
	const uint8_t mode[sizeof(struct nfulnl_msg_config_mode)] = {0, 0, 0, COPY_BYTES,
								     NFULNL_COPY_PACKET};

	nl_begin(b, NFNL_SUBSYS_ULOG << 8 | NFULNL_MSG_CONFIG, NLM_F_REQUEST, seq, head,
		 sizeof(head));
	nl_put_u8(b, NFULA_CFG_CMD, NFULNL_CFG_CMD_BIND);
	nl_put(b, NFULA_CFG_MODE, mode, sizeof(mode));
	nl_put_be32(b, NFULA_CFG_QTHRESH, 1);
	return nl_end(b);
}

/* Offsets: RFC 791, 8200. Conntrack has joined the fragments. */
bool nl_nflog_packet(struct nl_bytes packet, struct netpol_packet *ret)
{
	const uint8_t *p = packet.p;
	struct netpol_flow f;
	size_t at;

	if (packet.n >= 20 && p[0] >> 4 == 4) {
		f = (struct netpol_flow){ip_from_bytes(p + 12, 4), ip_from_bytes(p + 16, 4), p[9]};
		at = (size_t)(p[0] & 15) * 4;
	} else if (packet.n >= 40 && p[0] >> 4 == 6) {
		f = (struct netpol_flow){ip_from_bytes(p + 8, 16), ip_from_bytes(p + 24, 16), p[6]};
		for (at = 40; at + 2 <= packet.n &&
			      (f.protocol == IPPROTO_HOPOPTS || f.protocol == IPPROTO_ROUTING ||
			       f.protocol == IPPROTO_DSTOPTS);
		     at += ((size_t)p[at + 1] + 1) * 8)
			f.protocol = p[at];
	} else {
		return false;
	}
	if (netpol_protocol_name(f.protocol) && at + 4 <= packet.n) {
		ret->from_port = (uint16_t)(p[at] << 8 | p[at + 1]);
		f.port = (uint16_t)(p[at + 2] << 8 | p[at + 3]);
	}
	ret->flow = f;
	return true;
}

/* A kernel without br_netfilter has the port where others have the bridge. */
static uint32_t port_of(struct nl_bytes attrs, uint16_t physical, uint16_t logical)
{
	struct nl_attr link;

	if (!nl_attr_find(attrs, physical, &link) && !nl_attr_find(attrs, logical, &link))
		return 0;
	return nl_get_be32(&link);
}

/* struct nfulnl_msg_packet_hdr begins with the EtherType. */
static bool is_untagged_ip(struct nl_bytes attrs)
{
	struct nl_attr a;
	int type;

	if (nl_attr_find(attrs, NFULA_VLAN, &a) || !nl_attr_find(attrs, NFULA_PACKET_HDR, &a) ||
	    a.value.n < 2)
		return false;
	type = a.value.p[0] << 8 | a.value.p[1];
	return type == ETH_P_IP || type == ETH_P_IPV6;
}

/* Only the source check of ptp pods logs at this hook, which follows the EtherType. */
static bool is_at_prerouting(struct nl_bytes attrs)
{
	struct nl_attr a;

	return nl_attr_find(attrs, NFULA_PACKET_HDR, &a) && a.value.n > 2 &&
	       a.value.p[2] == NF_INET_PRE_ROUTING;
}

bool nl_nflog_decode(const struct nl_msg *m, struct netpol_packet *ret)
{
	struct netpol_packet p = {0};
	struct nl_attr payload;
	struct nl_bytes attrs;
	struct nfgenmsg h;

	if (m->type != (NFNL_SUBSYS_ULOG << 8 | NFULNL_MSG_PACKET) ||
	    !nl_header(m, &h, sizeof(h), &attrs) || !nl_attr_find(attrs, NFULA_PAYLOAD, &payload))
		return false;
	if (h.nfgen_family == AF_BRIDGE) {
		const uint32_t out = port_of(attrs, NFULA_IFINDEX_PHYSOUTDEV, NFULA_IFINDEX_OUTDEV);

		p.to_pod = out != 0;
		p.ifindex = out ?: port_of(attrs, NFULA_IFINDEX_PHYSINDEV, NFULA_IFINDEX_INDEV);
		if (is_untagged_ip(attrs))
			nl_nflog_packet(payload.value, &p);
	} else if (!nl_nflog_packet(payload.value, &p)) {
		return false;
	} else if (is_at_prerouting(attrs)) {
		p.ifindex = port_of(attrs, NFULA_IFINDEX_PHYSINDEV, NFULA_IFINDEX_INDEV);
	}
	*ret = p;
	return true;
}
