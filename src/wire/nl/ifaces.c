/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/nl/ifaces.h"

#include <errno.h>
#include <linux/if_addr.h>
#include <linux/if_link.h>
#include <linux/rtnetlink.h>
#include <net/if_arp.h>
#include <string.h>
#include <sys/socket.h>

#include "base/text.h"
#include "model/netstate.h"
#include "wire/nl/link.h"

/* Does a Loden agent of any instance, or flannel, keep the link? */
static bool is_overlay(const struct link *l)
{
	return text_begins(l->alias, "loden") ||
	       (l->kind == LINK_VXLAN && text_begins(l->name, "flannel"));
}

static bool find_nested(struct nl_bytes *attrs, uint16_t type)
{
	struct nl_attr a;
	bool found = nl_attr_find(*attrs, type, &a);

	if (found)
		*attrs = a.value;
	return found;
}

static bool is_text(struct nl_bytes attrs, uint16_t type, const char *text)
{
	struct nl_attr a;
	char value[16];

	return nl_attr_find(attrs, type, &a) && nl_get_str(&a, value, sizeof(value)) &&
	       strcmp(value, text) == 0;
}

/* Reads the kind of the link, and what it is as a port of another link. */
static void read_kind(const struct nl_msg *m, struct iface *iface)
{
	struct ifinfomsg head;
	struct nl_bytes attrs;
	struct nl_attr a;

	if (!nl_header(m, &head, sizeof(head), &attrs))
		return;
	iface->inward = head.ifi_type == ARPHRD_LOOPBACK;
	/* The link has no link-layer addresses, and so cannot use a gateway. */
	iface->by_address = head.ifi_type == ARPHRD_NONE;
	if (nl_attr_find(attrs, IFLA_MASTER, &a))
		iface->master = nl_get_u32(&a);
	iface->port = iface->master;
	if (!find_nested(&attrs, IFLA_LINKINFO))
		return;
	iface->inward |= is_text(attrs, IFLA_INFO_KIND, "dummy");
	/* A link in a VRF keeps its addresses. Only its routes move to another table. */
	iface->port = iface->master && !is_text(attrs, IFLA_INFO_SLAVE_KIND, "vrf");
	if (find_nested(&attrs, IFLA_INFO_SLAVE_DATA) &&
	    nl_attr_find(attrs, IFLA_BRPORT_ISOLATED, &a))
		iface->isolated = nl_get_u8(&a);
}

int nl_ifaces_iface(const struct nl_msg *m, struct iface *ret)
{
	struct nl_link l;
	int r;

	if (m->type != RTM_NEWLINK)
		return 1;
	r = nl_link_decode(m, &(struct devmap){0}, &l);
	if (r < 0)
		return r;
	if (l.port)
		return 1;
	*ret = (struct iface){
		.ifindex = l.ifindex,
		.mtu_bytes = l.link.mtu_bytes,
		.up = l.link.up,
		.running = l.running,
		.overlay = is_overlay(&l.link),
	};
	memcpy(ret->name, l.link.name, sizeof(ret->name));
	read_kind(m, ret);
	return 0;
}

struct raw_addr {
	struct ip local, address;
	uint32_t flags;
};

static const struct nl_field addr_fields[] = {
	NL_FIELD(IFA_LOCAL, NL_IP, raw_addr, local),
	NL_FIELD(IFA_ADDRESS, NL_IP, raw_addr, address),
	NL_FIELD(IFA_FLAGS, NL_U32, raw_addr, flags),
};

int nl_ifaces_addr(const struct nl_msg *m, uint32_t *ret_ifindex, struct iface_addr *ret)
{
	struct raw_addr raw = {0};
	struct ifaddrmsg head;
	struct nl_bytes attrs;

	if (m->type != RTM_NEWADDR && m->type != RTM_DELADDR)
		return 1;
	if (!nl_header(m, &head, sizeof(head), &attrs))
		return -EBADMSG;
	raw.flags = head.ifa_flags;
	if (!nl_read(addr_fields, ARRAY_SIZE(addr_fields), attrs, &raw))
		return -EBADMSG;
	*ret_ifindex = head.ifa_index;
	*ret = (struct iface_addr){
		.cidr = {ip_is_set(&raw.local) ? raw.local : raw.address, head.ifa_prefixlen},
		.permanent = raw.flags & IFA_F_PERMANENT,
		.deprecated = raw.flags & IFA_F_DEPRECATED,
		/* For IPv4 the same bit means "secondary". */
		.temporary = head.ifa_family == AF_INET6 && (raw.flags & IFA_F_TEMPORARY),
	};
	return 0;
}

struct raw_route {
	uint32_t table, oif, metric;
	struct ip dst, src;
	bool routed;		       /* by a gateway or an encapsulation */
	struct nl_bytes metrics, hops; /* hops: only if there are several */
};

static const struct nl_field route_fields[] = {
	NL_FIELD(RTA_TABLE, NL_U32, raw_route, table),
	NL_FIELD(RTA_OIF, NL_U32, raw_route, oif),
	NL_FIELD(RTA_PRIORITY, NL_U32, raw_route, metric),
	NL_FIELD(RTA_PREFSRC, NL_IP, raw_route, src),
	NL_FIELD(RTA_DST, NL_IP, raw_route, dst),
	NL_FIELD(RTA_GATEWAY, NL_PRESENT, raw_route, routed),
	NL_FIELD(RTA_VIA, NL_PRESENT, raw_route, routed),
	NL_FIELD(RTA_ENCAP, NL_PRESENT, raw_route, routed),
	NL_FIELD(RTA_METRICS, NL_NEST, raw_route, metrics),
	NL_FIELD(RTA_MULTIPATH, NL_NEST, raw_route, hops),
};

/* Can a gateway be reached by this route? IPv4 allows that only for routes of scope link. */
static bool is_near(const struct rtmsg *head)
{
	return head->rtm_family == AF_INET6 || head->rtm_scope >= RT_SCOPE_LINK;
}

static int decode_route(const struct nl_msg *m, bool of_main, struct host_route *ret,
			struct nl_bytes *ret_hops)
{
	struct raw_route raw = {0};
	struct rtmsg head;
	struct nl_bytes attrs;
	struct nl_attr mtu;
	struct cidr dst;

	if (m->type != RTM_NEWROUTE)
		return 1;
	if (!nl_header(m, &head, sizeof(head), &attrs))
		return -EBADMSG;
	if ((head.rtm_family != AF_INET && head.rtm_family != AF_INET6) || head.rtm_tos != 0 ||
	    (head.rtm_flags & RTM_F_CLONED))
		return 1;
	raw.table = head.rtm_table;
	raw.dst = ip_from_bytes((uint8_t[16]){0}, head.rtm_family == AF_INET ? 4 : 16);
	if (!nl_read(route_fields, ARRAY_SIZE(route_fields), attrs, &raw))
		return -EBADMSG;
	dst = (struct cidr){raw.dst, head.rtm_dst_len};
	if ((raw.table == RT_TABLE_MAIN) != of_main || raw.table == RT_TABLE_LOCAL)
		return 1;
	if (dst.len > cidr_max_len(&dst))
		return -EBADMSG;
	*ret = (struct host_route){
		.dst = dst,
		.src = raw.src,
		.metric = raw.metric,
		.ifindex = raw.oif,
		.unicast = head.rtm_type == RTN_UNICAST,
		.one_of_several = raw.hops.n,
		.ours = head.rtm_protocol == ROUTE_PROTO_LODEN,
		.advertised = dst.len == 0 && head.rtm_family == AF_INET6 &&
			      head.rtm_protocol == RTPROT_RA,
	};
	/* This is the configured MTU. The kernel keeps an MTU that it has learnt elsewhere. */
	if (nl_attr_find(raw.metrics, RTAX_MTU, &mtu))
		ret->mtu_bytes = nl_get_u32(&mtu);
	ret->on_link = ret->unicast && raw.oif != 0 && !raw.routed && is_near(&head);
	*ret_hops = raw.hops;
	return 0;
}

int nl_ifaces_route(const struct nl_msg *m, struct host_route *ret, struct nl_bytes *ret_hops)
{
	return decode_route(m, true, ret, ret_hops);
}

int nl_ifaces_other_route(const struct nl_msg *m, struct host_route *ret)
{
	return decode_route(m, false, ret, &(struct nl_bytes){0});
}

bool nl_ifaces_hop(struct nl_bytes *hops, uint32_t *ret_ifindex)
{
	struct rtnexthop hop;
	size_t n;

	if (hops->n < sizeof(hop))
		return false;
	memcpy(&hop, hops->p, sizeof(hop));
	n = RTNH_ALIGN(hop.rtnh_len);
	if (hop.rtnh_len < sizeof(hop))
		return false;
	n = MIN(n, hops->n);
	hops->p += n;
	hops->n -= n;
	*ret_ifindex = (uint32_t)hop.rtnh_ifindex;
	return true;
}

static int ask(struct nl_buf *b, const struct ip *to, unsigned flags, uint32_t ifindex,
	       uint32_t seq)
{
	struct rtmsg head = {.rtm_family = ip_is_v4(to) ? AF_INET : AF_INET6, .rtm_flags = flags};
	size_t n;

	ip_bytes(to, &n);
	head.rtm_dst_len = (uint8_t)(n * 8);
	nl_begin(b, RTM_GETROUTE, NLM_F_REQUEST, seq, &head, sizeof(head));
	nl_put_ip(b, RTA_DST, to);
	if (ifindex)
		nl_put_u32(b, RTA_OIF, ifindex);
	return nl_end(b) ? 0 : -ENOBUFS;
}

int nl_ifaces_ask_reach(struct nl_buf *b, const struct ip *to, uint32_t seq)
{
	return ask(b, to, 0, 0, seq);
}

int nl_ifaces_ask_route(struct nl_buf *b, const struct ip *to, uint32_t ifindex, uint32_t seq)
{
	return ask(b, to, RTM_F_FIB_MATCH, ifindex, seq);
}

int nl_ifaces_reach(const struct nl_msg *m, uint32_t *ret_ifindex, struct ip *ret_src)
{
	struct raw_route raw = {0};
	struct rtmsg head;
	struct nl_bytes attrs;

	if (m->type != RTM_NEWROUTE)
		return 1;
	if (!nl_header(m, &head, sizeof(head), &attrs) ||
	    !nl_read(route_fields, ARRAY_SIZE(route_fields), attrs, &raw))
		return -EBADMSG;
	*ret_ifindex = raw.oif;
	*ret_src = raw.src;
	return 0;
}
