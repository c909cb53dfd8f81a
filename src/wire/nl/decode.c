/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/nl/decode.h"

#include <errno.h>
#include <linux/fib_rules.h>
#include <linux/if.h>
#include <linux/if_arp.h>
#include <linux/rtnetlink.h>
#include <string.h>
#include <sys/socket.h>

#define READ(fields, attrs, ret) nl_read(fields, ARRAY_SIZE(fields), attrs, ret)

/* Returns the all-zero address of the family. Messages omit the address of a prefix of length 0. */
static struct ip zero(uint8_t family)
{
	return family == AF_INET ? ip_from_v4(0) : (struct ip){0};
}

static bool is_prefix(const struct cidr *c)
{
	return c->len <= cidr_max_len(c);
}

/* ---- links ---- */

const char *const nl_link_kind_names[] = {
	[NL_LINK_OTHER] = "",
	[NL_LINK_BRIDGE] = "bridge",
	[NL_LINK_VETH] = "veth",
	[NL_LINK_DUMMY] = "dummy",
	[NL_LINK_MACVLAN] = "macvlan",
	[NL_LINK_IPVLAN] = "ipvlan",
	[NL_LINK_VLAN] = "vlan",
	[NL_LINK_TUN] = "tun",
	[NL_LINK_VRF] = "vrf",
	[NL_LINK_VXLAN] = "vxlan",
	[NL_LINK_WIREGUARD] = "wireguard",
	[NL_LINK_IPIP] = "ipip",
};

struct raw_link {
	struct nl_link l;
	struct nl_bytes info, data, port;
	char kind[16], master_kind[16]; /* a name that does not fit becomes "" */
	uint16_t short_mode;
};

const struct nl_field nl_link_modes[NL_LINK_KIND__COUNT] = {
	[NL_LINK_MACVLAN] = NL_FIELD(IFLA_MACVLAN_MODE, NL_U32, raw_link, l.mode),
	[NL_LINK_IPVLAN] = NL_FIELD(IFLA_IPVLAN_MODE, NL_U16, raw_link, short_mode),
	[NL_LINK_VLAN] = NL_FIELD(IFLA_VLAN_ID, NL_U16, raw_link, short_mode),
	[NL_LINK_VRF] = NL_FIELD(IFLA_VRF_TABLE, NL_U32, raw_link, l.mode),
};

static const struct nl_field link_fields[] = {
	NL_FIELD(IFLA_IFNAME, NL_STR, raw_link, l.name),
	NL_FIELD(IFLA_IFALIAS, NL_STR, raw_link, l.alias),
	NL_FIELD(IFLA_ADDRESS, NL_MAC, raw_link, l.mac),
	NL_FIELD(IFLA_PERM_ADDRESS, NL_MAC, raw_link, l.permanent_mac),
	NL_FIELD(IFLA_MTU, NL_U32, raw_link, l.mtu_bytes),
	NL_FIELD(IFLA_TXQLEN, NL_U32, raw_link, l.txqlen),
	NL_FIELD(NL_IFLA_GSO_IPV4_MAX_SIZE, NL_U32, raw_link, l.gso.ipv4_bytes),
	NL_FIELD(IFLA_GSO_MAX_SIZE, NL_U32, raw_link, l.gso.ipv6_bytes),
	NL_FIELD(IFLA_LINK, NL_U32, raw_link, l.peer),
	NL_FIELD(IFLA_LINK_NETNSID, NL_PRESENT, raw_link, l.peer_elsewhere),
	NL_FIELD(IFLA_LINK_NETNSID, NL_U32, raw_link, l.peer_nsid),
	NL_FIELD(IFLA_MASTER, NL_U32, raw_link, l.master),
	NL_FIELD(IFLA_OPERSTATE, NL_U8, raw_link, l.operstate),
	NL_FIELD(IFLA_LINKINFO, NL_NEST, raw_link, info),
};

static const struct nl_field info_fields[] = {
	NL_FIELD(IFLA_INFO_KIND, NL_STR, raw_link, kind),
	NL_FIELD(IFLA_INFO_DATA, NL_NEST, raw_link, data),
	NL_FIELD(IFLA_INFO_SLAVE_KIND, NL_STR, raw_link, master_kind),
	NL_FIELD(IFLA_INFO_SLAVE_DATA, NL_NEST, raw_link, port),
};

static const struct nl_field port_fields[] = {
	NL_FIELD(IFLA_BRPORT_MODE, NL_BOOL, nl_link, hairpin),
	NL_FIELD(IFLA_BRPORT_ISOLATED, NL_BOOL, nl_link, isolated),
};

static const struct nl_field vxlan_fields[] = {
	NL_FIELD(IFLA_VXLAN_ID, NL_U32, nl_link, vxlan.vni),
	NL_FIELD(IFLA_VXLAN_PORT, NL_BE16, nl_link, vxlan.port),
	NL_FIELD(IFLA_VXLAN_LOCAL, NL_IP, nl_link, vxlan.local),
	NL_FIELD(IFLA_VXLAN_LOCAL6, NL_IP, nl_link, vxlan.local),
	NL_FIELD(IFLA_VXLAN_LINK, NL_U32, nl_link, vxlan_lower),
	NL_FIELD(IFLA_VXLAN_LEARNING, NL_BOOL, nl_link, vxlan.learning),
	NL_FIELD(IFLA_VXLAN_GBP, NL_PRESENT, nl_link, vxlan.gbp),
	NL_FIELD(IFLA_VXLAN_L2MISS, NL_BOOL, nl_link, vxlan.l2miss),
	NL_FIELD(IFLA_VXLAN_L3MISS, NL_BOOL, nl_link, vxlan.l3miss),
	NL_FIELD(IFLA_VXLAN_PROXY, NL_BOOL, nl_link, vxlan.proxy),
	NL_FIELD(IFLA_VXLAN_RSC, NL_BOOL, nl_link, vxlan.rsc),
	NL_FIELD(IFLA_VXLAN_COLLECT_METADATA, NL_BOOL, nl_link, vxlan.external),
	NL_FIELD(IFLA_VXLAN_GROUP, NL_PRESENT, nl_link, vxlan.group),
	NL_FIELD(IFLA_VXLAN_GROUP6, NL_PRESENT, nl_link, vxlan.group),
};

static const struct nl_field ipip_fields[] = {
	NL_FIELD(NL_IPTUN_LOCAL, NL_IP, link_ipip, local),
	NL_FIELD(NL_IPTUN_REMOTE, NL_IP, link_ipip, remote),
	NL_FIELD(NL_IPTUN_COLLECT_METADATA, NL_PRESENT, link_ipip, external),
};

static bool read_vxlan(struct nl_bytes data, struct nl_link *ret)
{
	struct nl_attr a;

	if (nl_attr_find(data, IFLA_VXLAN_PORT_RANGE, &a)) {
		const uint32_t range = nl_get_be32(&a); /* struct ifla_vxlan_port_range */
		const uint16_t low = (uint16_t)(range >> 16), high = (uint16_t)range;

		if (high > low)
			ret->vxlan.source_ports =
				(struct link_ports){low, (uint16_t)(high - low + 1)};
	}
	return READ(vxlan_fields, data, ret);
}

/* Reads an IPIP tunnel's attributes. The kernel's 0.0.0.0 for "any address" becomes unset. */
static bool read_ipip(struct nl_bytes data, struct link_ipip *ret)
{
	const struct ip any = zero(AF_INET);
	const bool good = READ(ipip_fields, data, ret);

	if (ip_eq(&ret->local, &any))
		ret->local = (struct ip){0};
	if (ip_eq(&ret->remote, &any))
		ret->remote = (struct ip){0};
	return good;
}

static enum nl_link_kind kind_of(const char *name)
{
	enum nl_link_kind kind = NL_LINK_KIND__COUNT - 1;

	while (kind != NL_LINK_OTHER && strcmp(name, nl_link_kind_names[kind]) != 0)
		kind--;
	return kind;
}

bool nl_link_is_tunnel(const struct nl_link *l)
{
	if (l->kind == NL_LINK_TUN || l->kind == NL_LINK_VXLAN)
		return true;
	return l->type != ARPHRD_ETHER && l->type != ARPHRD_LOOPBACK &&
	       l->type != ARPHRD_INFINIBAND;
}

int nl_link_decode(const struct nl_msg *m, struct nl_link *ret)
{
	struct raw_link raw = {0};
	struct nl_link *l = &raw.l;
	struct ifinfomsg head;
	struct nl_bytes attrs;

	if (m->type != RTM_NEWLINK && m->type != RTM_DELLINK)
		return 1;
	if (!nl_header(m, &head, sizeof(head), &attrs))
		return -EBADMSG;
	if (head.ifi_family == AF_BRIDGE)
		return 1;
	if (!READ(link_fields, attrs, &raw) || !READ(info_fields, raw.info, &raw))
		return -EBADMSG;
	l->kind = kind_of(raw.kind);
	l->master_kind = kind_of(raw.master_kind);
	if (!READ(port_fields, raw.port, l) && l->master_kind == NL_LINK_BRIDGE)
		return -EBADMSG;
	if (l->kind == NL_LINK_VXLAN && !read_vxlan(raw.data, l))
		return -EBADMSG;
	if (l->kind == NL_LINK_IPIP && !read_ipip(raw.data, &l->ipip))
		return -EBADMSG;
	if (nl_link_modes[l->kind].size)
		nl_read(&nl_link_modes[l->kind], 1, raw.data, &raw);
	l->mode += raw.short_mode;
	l->ifindex = (uint32_t)head.ifi_index;
	l->type = head.ifi_type;
	l->up = head.ifi_flags & IFF_UP;
	/* Also require IFF_LOWER_UP, because IFF_RUNNING lags behind the carrier. A new veth has
	 * IFF_RUNNING even while its peer is down. */
	l->running = (head.ifi_flags & IFF_RUNNING) && (head.ifi_flags & IFF_LOWER_UP);
	l->promisc = head.ifi_flags & IFF_PROMISC;
	l->allmulti = head.ifi_flags & IFF_ALLMULTI;
	l->is_virtual = raw.kind[0] != '\0';
	l->operational = l->operstate == IF_OPER_UP;
	*ret = *l;
	return 0;
}

/* ---- addresses ---- */

struct raw_addr {
	struct ip local, address;
	uint32_t flags;
};

static const struct nl_field addr_fields[] = {
	NL_FIELD(IFA_LOCAL, NL_IP, raw_addr, local),
	NL_FIELD(IFA_ADDRESS, NL_IP, raw_addr, address),
	NL_FIELD(IFA_FLAGS, NL_U32, raw_addr, flags),
};

int nl_addr_decode(const struct nl_msg *m, struct nl_addr *ret)
{
	struct raw_addr raw = {0};
	struct ifaddrmsg head;
	struct nl_bytes attrs;
	struct cidr cidr;

	if (m->type != RTM_NEWADDR && m->type != RTM_DELADDR)
		return 1;
	if (!nl_header(m, &head, sizeof(head), &attrs))
		return -EBADMSG;
	raw.flags = head.ifa_flags;
	if (!READ(addr_fields, attrs, &raw))
		return -EBADMSG;
	/* Prefer IFA_LOCAL, because on a point-to-point link IFA_ADDRESS is the remote address.
	 * IPv6 messages often have only IFA_ADDRESS. */
	cidr = (struct cidr){ip_is_set(&raw.local) ? raw.local : raw.address, head.ifa_prefixlen};
	if (!is_prefix(&cidr))
		return -EBADMSG;
	*ret = (struct nl_addr){
		.ifindex = head.ifa_index,
		.cidr = cidr,
		.global = head.ifa_scope == RT_SCOPE_UNIVERSE,
		.permanent = raw.flags & IFA_F_PERMANENT,
		/* For IPv4, the bit IFA_F_TEMPORARY means "secondary" instead. */
		.temporary = head.ifa_family == AF_INET6 && (raw.flags & IFA_F_TEMPORARY),
		.deprecated = raw.flags & IFA_F_DEPRECATED,
		.no_prefix_route = raw.flags & IFA_F_NOPREFIXROUTE,
		.tentative = raw.flags & IFA_F_TENTATIVE,
		.duplicate = raw.flags & IFA_F_DADFAILED,
	};
	return 0;
}

/* ---- routes ---- */

struct raw_route {
	struct nl_route r;
	struct nl_bytes metrics;
};

static const struct nl_field route_fields[] = {
	NL_FIELD(RTA_TABLE, NL_U32, raw_route, r.table),
	NL_FIELD(RTA_DST, NL_IP, raw_route, r.dst.ip),
	NL_FIELD(RTA_GATEWAY, NL_IP, raw_route, r.via),
	NL_FIELD(RTA_PREFSRC, NL_IP, raw_route, r.src),
	NL_FIELD(RTA_OIF, NL_U32, raw_route, r.oif),
	NL_FIELD(RTA_PRIORITY, NL_U32, raw_route, r.metric),
	NL_FIELD(RTA_NH_ID, NL_U32, raw_route, r.nhid),
	NL_FIELD(RTA_MULTIPATH, NL_NEST, raw_route, r.hops),
	NL_FIELD(RTA_METRICS, NL_NEST, raw_route, metrics),
	NL_FIELD(RTA_VIA, NL_PRESENT, raw_route, r.indirect),
	NL_FIELD(RTA_ENCAP, NL_PRESENT, raw_route, r.indirect),
	NL_FIELD(RTA_SRC, NL_PRESENT, raw_route, r.selective),
	NL_FIELD(RTA_FLOW, NL_PRESENT, raw_route, r.selective),
};

static void read_metrics(struct nl_bytes metrics, struct nl_route *r)
{
	struct nl_attr a;

	while (metrics.n && nl_attr_next(&metrics, &a)) {
		if (a.type == RTAX_MTU)
			r->mtu_bytes = nl_get_u32(&a);
		else if (a.type == RTAX_LOCK)
			r->locked = nl_get_u32(&a);
		else
			r->other_metrics = true;
	}
	r->other_metrics |= metrics.n != 0;
}

int nl_route_decode(const struct nl_msg *m, struct nl_route *ret)
{
	struct nl_bytes attrs;
	struct raw_route raw;
	struct rtmsg head;

	if (m->type != RTM_NEWROUTE && m->type != RTM_DELROUTE)
		return 1;
	if (!nl_header(m, &head, sizeof(head), &attrs))
		return -EBADMSG;
	if (head.rtm_family != AF_INET && head.rtm_family != AF_INET6)
		return 1;
	raw.metrics = (struct nl_bytes){0};
	raw.r = (struct nl_route){
		.body = m->body,
		.dst = {zero(head.rtm_family), head.rtm_dst_len},
		.table = head.rtm_table,
		.type = head.rtm_type,
		.protocol = head.rtm_protocol,
		.scope = head.rtm_scope,
		.tos = head.rtm_tos,
		.v6 = head.rtm_family == AF_INET6,
		.onlink = head.rtm_flags & RTNH_F_ONLINK,
		.cloned = head.rtm_flags & RTM_F_CLONED,
	};
	if (!READ(route_fields, attrs, &raw) || !is_prefix(&raw.r.dst))
		return -EBADMSG;
	read_metrics(raw.metrics, &raw.r);
	*ret = raw.r;
	return 0;
}

bool nl_route_hop(struct nl_bytes *hops, uint32_t *ret_oif, struct ip *ret_via)
{
	struct nl_attr gateway = {0};
	struct rtnexthop hop;
	size_t n;

	if (hops->n < sizeof(hop))
		return false;
	memcpy(&hop, hops->p, sizeof(hop));
	if (hop.rtnh_len < sizeof(hop) || hop.rtnh_len > hops->n)
		return false;
	nl_attr_find((struct nl_bytes){hops->p + sizeof(hop), hop.rtnh_len - sizeof(hop)},
		     RTA_GATEWAY, &gateway);
	*ret_oif = (uint32_t)hop.rtnh_ifindex;
	*ret_via = nl_get_ip(&gateway);
	n = MIN((size_t)RTNH_ALIGN(hop.rtnh_len), hops->n);
	hops->p += n;
	hops->n -= n;
	return true;
}

/* ---- neighbours ---- */

struct raw_neigh {
	struct nl_neigh n;
	bool special;
};

static const struct nl_field neigh_fields[] = {
	NL_FIELD(NDA_DST, NL_IP, raw_neigh, n.ip),
	NL_FIELD(NDA_LLADDR, NL_MAC, raw_neigh, n.mac),
	NL_FIELD(NDA_PROTOCOL, NL_U8, raw_neigh, n.protocol),
	NL_FIELD(NDA_PORT, NL_PRESENT, raw_neigh, special),
	NL_FIELD(NDA_VNI, NL_PRESENT, raw_neigh, special),
	NL_FIELD(NDA_SRC_VNI, NL_PRESENT, raw_neigh, special),
	NL_FIELD(NDA_IFINDEX, NL_PRESENT, raw_neigh, special),
	NL_FIELD(NDA_NH_ID, NL_PRESENT, raw_neigh, special),
};

static enum nl_neigh_what neigh_what(const struct ndmsg *head)
{
	if (head->ndm_family == AF_BRIDGE)
		return head->ndm_flags & NTF_SELF ? NL_NEIGH_FDB : NL_NEIGH_OTHER;
	if (head->ndm_flags & NTF_PROXY)
		return NL_NEIGH_PROXY;
	return head->ndm_state & NUD_NOARP ? NL_NEIGH_OTHER : NL_NEIGH_PLAIN;
}

int nl_neigh_decode(const struct nl_msg *m, struct nl_neigh *ret)
{
	struct raw_neigh raw = {0};
	struct nl_bytes attrs;
	struct ndmsg head;

	if (m->type != RTM_NEWNEIGH && m->type != RTM_DELNEIGH)
		return 1;
	if (!nl_header(m, &head, sizeof(head), &attrs) || !READ(neigh_fields, attrs, &raw))
		return -EBADMSG;
	*ret = raw.n;
	ret->what = neigh_what(&head);
	ret->ifindex = (uint32_t)head.ndm_ifindex;
	ret->permanent = (head.ndm_state & NUD_PERMANENT) && !raw.special;
	ret->stale = head.ndm_state == NUD_STALE && !(head.ndm_flags & NTF_EXT_LEARNED);
	return 0;
}

/* ---- routing rules ---- */

static const struct nl_field rule_fields[] = {
	NL_FIELD(FRA_SRC, NL_IP, nl_rule, from.ip),
	NL_FIELD(FRA_DST, NL_IP, nl_rule, to.ip),
	NL_FIELD(FRA_PRIORITY, NL_U32, nl_rule, priority),
	NL_FIELD(FRA_TABLE, NL_U32, nl_rule, table),
	NL_FIELD(FRA_IIFNAME, NL_STR, nl_rule, iif),
	NL_FIELD(FRA_OIFNAME, NL_PRESENT, nl_rule, more),
	NL_FIELD(FRA_FWMARK, NL_U32, nl_rule, mark),
	NL_FIELD(FRA_L3MDEV, NL_PRESENT, nl_rule, more),
	NL_FIELD(FRA_UID_RANGE, NL_PRESENT, nl_rule, more),
	NL_FIELD(FRA_IP_PROTO, NL_PRESENT, nl_rule, more),
	NL_FIELD(FRA_SPORT_RANGE, NL_PRESENT, nl_rule, more),
	NL_FIELD(FRA_DPORT_RANGE, NL_PRESENT, nl_rule, more),
};

int nl_rule_decode(const struct nl_msg *m, struct nl_rule *ret)
{
	struct fib_rule_hdr head;
	struct nl_bytes attrs;
	struct nl_rule r;

	if (m->type != RTM_NEWRULE && m->type != RTM_DELRULE)
		return 1;
	if (!nl_header(m, &head, sizeof(head), &attrs))
		return -EBADMSG;
	r = (struct nl_rule){
		.table = head.table,
		.action = head.action,
		.from = {zero(head.family), head.src_len},
		.to = {zero(head.family), head.dst_len},
		.more = head.tos || (head.flags & FIB_RULE_INVERT),
	};
	if (!READ(rule_fields, attrs, &r) || !is_prefix(&r.from) || !is_prefix(&r.to))
		return -EBADMSG;
	r.more |= r.mark != 0;
	*ret = r;
	return 0;
}

struct routing_rule nl_rule_to_model(const struct nl_rule *r)
{
	return (struct routing_rule){
		.priority = r->priority,
		.table = r->table,
		.from = r->from,
		.to = r->to,
		.rejects = r->action == FR_ACT_BLACKHOLE || r->action == FR_ACT_UNREACHABLE ||
			   r->action == FR_ACT_PROHIBIT,
		.more_selectors = r->more,
	};
}
