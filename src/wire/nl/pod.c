/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/nl/pod.h"

#include <linux/if_addr.h>
#include <linux/if_link.h>
#include <linux/ip.h>
#include <linux/rtnetlink.h>
#include <linux/veth.h>
#include <net/if.h>
#include <string.h>
#include <sys/socket.h>

#include "wire/nl/link.h"
#include "wire/nl/port.h"

/* The names of the operational states IF_OPER_* of linux/if.h (ifOperStatus in RFC 2863). */
static const char *const operstates[] = {
	"unknown", "not-present", "down", "lower-layer-down", "testing", "dormant", "up",
};

const char *nl_pod_operstate_name(uint8_t operstate)
{
	return operstate < ARRAY_SIZE(operstates) ? operstates[operstate] : "?";
}

/* ---- links ---- */

bool nl_pod_del(struct nl_buf *b, uint32_t ifindex, uint32_t seq)
{
	nl_link_begin(b, RTM_DELLINK, 0, ifindex, 0, seq);
	return nl_end(b);
}

static void put_mac(struct nl_buf *b, const struct mac *mac)
{
	if (mac_is_set(mac))
		nl_put(b, IFLA_ADDRESS, mac->b, sizeof(mac->b));
}

static void put_mtu(struct nl_buf *b, uint32_t mtu_bytes)
{
	if (mtu_bytes)
		nl_put_u32(b, IFLA_MTU, mtu_bytes);
}

bool nl_pod_change(struct nl_buf *b, uint32_t ifindex, const struct nl_pod_change *c, uint32_t seq)
{
	const unsigned flags = c->up ? IFF_UP : 0;

	nl_link_begin(b, RTM_NEWLINK, 0, ifindex, flags, seq);
	if (c->netns_fd >= 0)
		nl_put_u32(b, IFLA_NET_NS_FD, (uint32_t)c->netns_fd);
	if (c->name)
		nl_put_str(b, IFLA_IFNAME, c->name);
	put_mac(b, &c->mac);
	put_mtu(b, c->mtu_bytes);
	if (c->master)
		nl_put_u32(b, IFLA_MASTER, c->master);
	/* Omit the terminator, so that "" removes the alias. */
	if (c->alias)
		nl_put(b, IFLA_IFALIAS, c->alias, strlen(c->alias));
	return nl_end(b);
}

static void put_gso(struct nl_buf *b, struct nl_gso_sizes sizes)
{
	if (sizes.ipv6_bytes)
		nl_put_u32(b, IFLA_GSO_MAX_SIZE, sizes.ipv6_bytes);
	if (sizes.ipv4_bytes)
		nl_put_u32(b, NL_IFLA_GSO_IPV4_MAX_SIZE, sizes.ipv4_bytes);
}

bool nl_pod_set_gso(struct nl_buf *b, uint32_t ifindex, struct nl_gso_sizes sizes, uint32_t seq)
{
	nl_link_begin(b, RTM_NEWLINK, 0, ifindex, 0, seq);
	put_gso(b, sizes);
	return nl_end(b);
}

bool nl_pod_set_up(struct nl_buf *b, uint32_t ifindex, bool up, uint32_t seq)
{
	const struct ifinfomsg head = {
		.ifi_family = AF_UNSPEC,
		.ifi_index = (int)ifindex,
		.ifi_flags = up ? IFF_UP : 0,
		.ifi_change = IFF_UP,
	};

	nl_begin(b, RTM_NEWLINK, NLM_F_REQUEST, seq, &head, sizeof(head));
	return nl_end(b);
}

bool nl_pod_add_bridge(struct nl_buf *b, const char *name, uint32_t mtu_bytes,
		       const struct mac *mac, bool filter_vlans, uint32_t seq)
{
	size_t info, data;

	nl_link_begin(b, RTM_NEWLINK, NLM_F_CREATE | NLM_F_EXCL, 0, 0, seq);
	nl_put_str(b, IFLA_IFNAME, name);
	put_mac(b, mac);
	put_mtu(b, mtu_bytes);
	info = nl_nest(b, IFLA_LINKINFO);
	nl_put_str(b, IFLA_INFO_KIND, "bridge");
	if (filter_vlans) {
		data = nl_nest(b, IFLA_INFO_DATA);
		nl_put_u8(b, IFLA_BR_VLAN_FILTERING, 1);
		nl_nest_end(b, data);
	}
	nl_nest_end(b, info);
	return nl_end(b);
}

bool nl_pod_set_bridge(struct nl_buf *b, uint32_t ifindex, bool promisc, const struct mac *mac,
		       uint32_t seq)
{
	const unsigned flags = promisc ? IFF_UP | IFF_PROMISC : IFF_UP;

	nl_link_begin(b, RTM_NEWLINK, 0, ifindex, flags, seq);
	put_mac(b, mac);
	return nl_end(b);
}

bool nl_pod_add_link(struct nl_buf *b, const struct nl_pod_new *l, uint32_t seq)
{
	const struct nl_field *mode = &nl_link_modes[l->kind];
	size_t info, data;

	nl_link_begin(b, RTM_NEWLINK, NLM_F_CREATE | NLM_F_EXCL, 0, 0, seq);
	nl_put_str(b, IFLA_IFNAME, l->name);
	put_mac(b, &l->mac);
	put_mtu(b, l->mtu_bytes);
	if (l->lower)
		nl_put_u32(b, IFLA_LINK, l->lower);
	if (l->netns_fd >= 0)
		nl_put_u32(b, IFLA_NET_NS_FD, (uint32_t)l->netns_fd);
	info = nl_nest(b, IFLA_LINKINFO);
	nl_put_str(b, IFLA_INFO_KIND, nl_link_kind_names[l->kind]);
	if (mode->size) {
		data = nl_nest(b, IFLA_INFO_DATA);
		if (mode->how == NL_U16)
			nl_put_u16(b, mode->type, (uint16_t)l->mode);
		else
			nl_put_u32(b, mode->type, l->mode);
		if (l->queue_len)
			nl_put_u32(b, IFLA_MACVLAN_BC_QUEUE_LEN, l->queue_len);
		nl_nest_end(b, data);
	}
	nl_nest_end(b, info);
	return nl_end(b);
}

/* Requests one queue in each direction. Otherwise Linux >= 5.15 allocates a queue for each CPU,
 * then reduces them to one, and waits until all CPUs have seen the change (veth_init_queues()). */
static void put_one_queue(struct nl_buf *b)
{
	nl_put_u32(b, IFLA_NUM_TX_QUEUES, 1);
	nl_put_u32(b, IFLA_NUM_RX_QUEUES, 1);
}

bool nl_pod_add_veth(struct nl_buf *b, const struct nl_pod_veth *v, uint32_t seq)
{
	const struct ifinfomsg pod = {.ifi_family = AF_UNSPEC};
	size_t info, data, peer;

	nl_link_begin(b, RTM_NEWLINK, NLM_F_CREATE | NLM_F_EXCL | NLM_F_ECHO, 0, IFF_UP, seq);
	nl_put_str(b, IFLA_IFNAME, v->host_name);
	put_mac(b, &v->host_mac);
	put_mtu(b, v->mtu_bytes);
	put_gso(b, v->gso);
	put_one_queue(b);
	if (v->master)
		nl_put_u32(b, IFLA_MASTER, v->master);
	info = nl_nest(b, IFLA_LINKINFO);
	nl_put_str(b, IFLA_INFO_KIND, "veth");
	data = nl_nest(b, IFLA_INFO_DATA);
	/* This nested attribute begins with a struct ifinfomsg (linux/veth.h). */
	peer = b->len;
	nl_put(b, VETH_INFO_PEER | NLA_F_NESTED, &pod, sizeof(pod));
	nl_put_str(b, IFLA_IFNAME, v->pod_name);
	put_mac(b, &v->pod_mac);
	put_mtu(b, v->mtu_bytes);
	put_gso(b, v->gso);
	put_one_queue(b);
	if (v->netns_fd >= 0)
		nl_put_u32(b, IFLA_NET_NS_FD, (uint32_t)v->netns_fd);
	nl_nest_end(b, peer);
	nl_nest_end(b, data);
	nl_nest_end(b, info);
	return nl_end(b);
}

bool nl_pod_set_port(struct nl_buf *b, uint32_t ifindex, const char *alias, bool hairpin,
		     bool isolated, uint32_t seq)
{
	nl_link_begin(b, RTM_NEWLINK, 0, ifindex, 0, seq);
	nl_put_str(b, IFLA_IFALIAS, alias);
	if (hairpin || isolated)
		nl_port_put(b, hairpin, isolated);
	return nl_end(b);
}

bool nl_pod_set_arp_notify(struct nl_buf *b, uint32_t ifindex, uint32_t seq)
{
	size_t spec, inet, conf;

	nl_link_begin(b, RTM_NEWLINK, 0, ifindex, 0, seq);
	spec = nl_nest(b, IFLA_AF_SPEC);
	inet = nl_nest(b, AF_INET);
	conf = nl_nest(b, IFLA_INET_CONF);
	nl_put_u32(b, IPV4_DEVCONF_ARP_NOTIFY, 1);
	nl_nest_end(b, conf);
	nl_nest_end(b, inet);
	nl_nest_end(b, spec);
	return nl_end(b);
}

bool nl_pod_set_mac(struct nl_buf *b, uint32_t ifindex, const struct mac *mac, uint32_t seq)
{
	nl_link_begin(b, RTM_NEWLINK, 0, ifindex, 0, seq);
	put_mac(b, mac);
	return nl_end(b);
}

/* ---- addresses ---- */

static void begin_addr(struct nl_buf *b, uint16_t type, uint16_t flags, uint32_t ifindex,
		       const struct cidr *c, uint32_t seq)
{
	const struct ifaddrmsg head = {
		.ifa_family = ip_is_v4(&c->ip) ? AF_INET : AF_INET6,
		.ifa_prefixlen = c->len,
		.ifa_index = ifindex,
	};

	nl_begin(b, type, NLM_F_REQUEST | flags, seq, &head, sizeof(head));
	nl_put_ip(b, IFA_LOCAL, &c->ip);
	nl_put_ip(b, IFA_ADDRESS, &c->ip);
}

bool nl_pod_add_addr(struct nl_buf *b, uint32_t ifindex, const struct cidr *c, bool no_prefix_route,
		     bool dad, uint32_t seq)
{
	const uint32_t flags = (no_prefix_route ? IFA_F_NOPREFIXROUTE : 0) |
			       (ip_is_v4(&c->ip) || dad ? 0 : IFA_F_NODAD);

	begin_addr(b, RTM_NEWADDR, NLM_F_CREATE | NLM_F_EXCL, ifindex, c, seq);
	if (flags)
		nl_put_u32(b, IFA_FLAGS, flags);
	if (ip_is_v4(&c->ip) && c->len < 31) {
		struct ip broadcast = cidr_last(c);

		nl_put_ip(b, IFA_BROADCAST, &broadcast);
	}
	return nl_end(b);
}

bool nl_pod_del_addr(struct nl_buf *b, uint32_t ifindex, const struct cidr *c, uint32_t seq)
{
	begin_addr(b, RTM_DELADDR, 0, ifindex, c, seq);
	return nl_end(b);
}

/* ---- routes ---- */

bool nl_pod_add_route(struct nl_buf *b, uint32_t ifindex, const struct cni_route *r, uint32_t seq)
{
	const uint32_t table = r->has_table ? (uint32_t)r->table : RT_TABLE_MAIN;
	const struct cidr dst = cidr_masked(&r->dst);
	const struct rtmsg head = {
		.rtm_family = ip_is_v4(&r->dst.ip) ? AF_INET : AF_INET6,
		.rtm_dst_len = r->dst.len,
		.rtm_table = table < 256 ? (unsigned char)table : RT_TABLE_UNSPEC,
		.rtm_protocol = RTPROT_BOOT,
		.rtm_scope = r->has_scope ? (unsigned char)r->scope : RT_SCOPE_UNIVERSE,
		.rtm_type = RTN_UNICAST,
	};

	nl_begin(b, RTM_NEWROUTE, NLM_F_REQUEST | NLM_F_CREATE, seq, &head, sizeof(head));
	if (dst.len > 0)
		nl_put_ip(b, RTA_DST, &dst.ip);
	if (ip_is_set(&r->gw))
		nl_put_ip(b, RTA_GATEWAY, &r->gw);
	nl_put_u32(b, RTA_OIF, ifindex);
	if (table >= 256)
		nl_put_u32(b, RTA_TABLE, table);
	if (r->priority)
		nl_put_u32(b, RTA_PRIORITY, (uint32_t)r->priority);
	return nl_end(b);
}

bool nl_pod_set_route_mtu(struct nl_buf *b, const struct nl_route *r, uint32_t mtu_bytes,
			  uint32_t seq)
{
	size_t metrics;

	nl_begin(b, RTM_NEWROUTE, NLM_F_REQUEST | NLM_F_REPLACE, seq, r->body.p, r->body.n);
	metrics = nl_nest(b, RTA_METRICS);
	nl_put_u32(b, RTAX_MTU, mtu_bytes);
	nl_nest_end(b, metrics);
	return nl_end(b);
}

/* ---- dumps ---- */

bool nl_pod_dump_addrs(struct nl_buf *b, bool v6, uint32_t ifindex, uint32_t seq)
{
	const struct ifaddrmsg head = {
		.ifa_family = v6 ? AF_INET6 : AF_INET,
		.ifa_index = ifindex,
	};

	nl_begin(b, RTM_GETADDR, NLM_F_REQUEST | NLM_F_DUMP, seq, &head, sizeof(head));
	return nl_end(b);
}

bool nl_pod_dump_routes(struct nl_buf *b, bool v6, uint32_t seq)
{
	const struct rtmsg head = {.rtm_family = v6 ? AF_INET6 : AF_INET};

	nl_begin(b, RTM_GETROUTE, NLM_F_REQUEST | NLM_F_DUMP, seq, &head, sizeof(head));
	return nl_end(b);
}
