/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/nl/nflog.h"

#include <netinet/ip6.h>

#include <linux/if_ether.h>
#include <linux/netfilter.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/netfilter/nfnetlink_log.h>
#include <linux/netlink.h>

#include "wire/packet/datagram.h"
#include "wire/packet/packets.h"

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

/* Returns whether `type` is an IPv6 extension header. The fragment header is not listed, because
 * conntrack has reassembled the packet. */
static bool is_extension_header(uint8_t type)
{
	return type == IPPROTO_HOPOPTS || type == IPPROTO_ROUTING || type == IPPROTO_DSTOPTS;
}

bool nl_nflog_packet(struct nl_bytes packet, struct netpol_packet *ret)
{
	struct datagram d;
	size_t at;

	if (!datagram_read(packet.p, packet.n, &d, &at))
		return false;
	while (IP_VERSION(packet.p[0]) == 6 && is_extension_header(d.protocol) &&
	       at + sizeof(struct ip6_ext) <= packet.n) {
		d.protocol = packet.p[at + offsetof(struct ip6_ext, ip6e_nxt)];
		at += ((size_t)packet.p[at + offsetof(struct ip6_ext, ip6e_len)] + 1) * 8;
	}
	ret->flow = (struct netpol_flow){d.from, d.to, d.protocol};
	if (netpol_protocol_name(d.protocol) && at + sizeof(struct transport_ports) <= packet.n) {
		const struct transport_ports *ports = (const void *)(packet.p + at);

		ret->from_port = get_be16(ports->source_be);
		ret->flow.port = get_be16(ports->destination_be);
	}
	return true;
}

/* Returns the ifindex of the bridge port. A kernel without br_netfilter reports the port in the
 * `logical` attribute, where other kernels report the bridge. */
static uint32_t port_of(struct nl_bytes attrs, uint16_t physical, uint16_t logical)
{
	struct nl_attr link;

	if (!nl_attr_find(attrs, physical, &link) && !nl_attr_find(attrs, logical, &link))
		return 0;
	return nl_get_be32(&link);
}

/* Returns whether the logged packet is an IP packet without a VLAN tag. struct
 * nfulnl_msg_packet_hdr begins with the EtherType. */
static bool is_untagged_ip(struct nl_bytes attrs)
{
	struct nl_attr a;
	int type;

	if (nl_attr_find(attrs, NFULA_VLAN, &a) || !nl_attr_find(attrs, NFULA_PACKET_HDR, &a) ||
	    a.value.n < 2)
		return false;
	type = get_be16(a.value.p);
	return type == ETH_P_IP || type == ETH_P_IPV6;
}

/* Returns whether the packet was logged at the prerouting hook. Outside the bridge family, only the
 * rule that checks the source address of ptp pods logs there. In the packet header attribute, the
 * hook follows the EtherType. */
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
