/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/nl/link.h"

#include <endian.h>
#include <errno.h>
#include <linux/if_link.h>
#include <linux/rtnetlink.h>
#include <net/if.h>
#include <string.h>

/* The kernel's kind for each kind of link that Loden creates. LINK_OTHER is never created. */
static const enum nl_link_kind kinds[LINK__COUNT] = {
	[LINK_VXLAN] = NL_LINK_VXLAN,
	[LINK_BRIDGE] = NL_LINK_BRIDGE,
	[LINK_WIREGUARD] = NL_LINK_WIREGUARD,
	[LINK_IPIP] = NL_LINK_IPIP,
	[LINK_TUN] = NL_LINK_TUN,
};

/* ---- reading ---- */

int nl_role_decode(const struct nl_msg *m, const struct devmap *map, struct nl_role *ret)
{
	struct nl_link l;
	const int r = nl_link_decode(m, &l);

	if (r != 0)
		return r;
	*ret = (struct nl_role){
		.ifindex = l.ifindex,
		.running = l.running,
		.link = {.mac = l.mac,
			 .mtu_bytes = l.mtu_bytes,
			 .up = l.up,
			 .vxlan = l.vxlan,
			 .ipip = l.ipip},
	};
	for (enum link_kind k = 0; k < LINK__COUNT; k++) {
		if (kinds[k] != NL_LINK_OTHER && kinds[k] == l.kind)
			ret->link.kind = k;
	}
	ret->link.vxlan.lower = devmap_find(map, l.vxlan_lower);
	memcpy(ret->link.name, l.name, sizeof(l.name));
	text_copy(ret->link.alias, sizeof(ret->link.alias), l.alias);
	return 0;
}

/* ---- requests ---- */

void nl_link_begin(struct nl_buf *b, uint16_t type, uint16_t flags, uint32_t ifindex, unsigned set,
		   uint32_t seq)
{
	const struct ifinfomsg head = {
		.ifi_index = (int)ifindex, .ifi_flags = set, .ifi_change = set};

	nl_begin(b, type, NLM_F_REQUEST | flags, seq, &head, sizeof(head));
}

static int end(struct nl_buf *b)
{
	return nl_end(b) ? 0 : -ENOBUFS;
}

bool nl_link_get(struct nl_buf *b, uint32_t ifindex, const char *name, uint32_t seq)
{
	nl_link_begin(b, RTM_GETLINK, 0, ifindex, 0, seq);
	if (!ifindex)
		nl_put_str(b, IFLA_IFNAME, name);
	nl_put_u32(b, IFLA_EXT_MASK, RTEXT_FILTER_SKIP_STATS);
	return nl_end(b);
}

bool nl_link_dump(struct nl_buf *b, uint32_t seq)
{
	nl_link_begin(b, RTM_GETLINK, NLM_F_DUMP, 0, 0, seq);
	nl_put_u32(b, IFLA_EXT_MASK, RTEXT_FILTER_SKIP_STATS);
	return nl_end(b);
}

bool nl_link_dump_counters(struct nl_buf *b, uint32_t seq)
{
	const struct if_stats_msg h = {.filter_mask = IFLA_STATS_FILTER_BIT(IFLA_STATS_LINK_64)};

	nl_begin(b, RTM_GETSTATS, NLM_F_REQUEST | NLM_F_DUMP, seq, &h, sizeof(h));
	return nl_end(b);
}

bool nl_link_decode_counters(const struct nl_msg *m, uint32_t *ret_ifindex, uint64_t ret_packets[2])
{
	/* rx_packets and tx_packets, the first two members of struct rtnl_link_stats64. */
	const size_t n_bytes = 2 * sizeof(uint64_t);
	struct if_stats_msg h;
	struct nl_bytes attrs;
	struct nl_attr a;

	if (m->type != RTM_NEWSTATS || !nl_header(m, &h, sizeof(h), &attrs) ||
	    !nl_attr_find(attrs, IFLA_STATS_LINK_64, &a) || a.value.n < n_bytes)
		return false;
	memcpy(ret_packets, a.value.p, n_bytes);
	*ret_ifindex = h.ifindex;
	return true;
}

/* ---- writing ---- */

/* Writes the range of UDP source ports. Newer kernels include the last port of the range, and older
 * kernels exclude that port (udp_flow_src_port). */
static void put_source_ports(struct nl_buf *b, struct link_ports ports)
{
	const struct ifla_vxlan_port_range range = {
		.low = htobe16(ports.first),
		.high = htobe16((uint16_t)(ports.first + ports.n - 1)),
	};

	nl_put(b, IFLA_VXLAN_PORT_RANGE, &range, sizeof(range));
}

static void put_vxlan(struct nl_buf *b, const struct link_vxlan *v, uint32_t lower)
{
	size_t data = nl_nest(b, IFLA_INFO_DATA);

	nl_put_u32(b, IFLA_VXLAN_ID, v->vni);
	nl_put_be16(b, IFLA_VXLAN_PORT, v->port);
	nl_put_u8(b, IFLA_VXLAN_LEARNING, v->learning);
	if (lower)
		nl_put_u32(b, IFLA_VXLAN_LINK, lower);
	if (ip_is_set(&v->local))
		nl_put_ip(b, ip_is_v4(&v->local) ? IFLA_VXLAN_LOCAL : IFLA_VXLAN_LOCAL6, &v->local);
	if (v->gbp)
		nl_put(b, IFLA_VXLAN_GBP, NULL, 0);
	if (v->source_ports.n)
		put_source_ports(b, v->source_ports);
	nl_nest_end(b, data);
}

/* Writes the tunnel's attributes. Path MTU discovery is off, as in flannel, so routers may fragment
 * the packets. */
static void put_ipip(struct nl_buf *b, const struct link_ipip *ipip)
{
	const size_t data = nl_nest(b, IFLA_INFO_DATA);

	nl_put_ip(b, NL_IPTUN_LOCAL, &ipip->local);
	nl_put_u8(b, NL_IPTUN_PMTUDISC, 0);
	nl_nest_end(b, data);
}

int nl_link_create(struct nl_buf *b, const struct link *l, const struct devmap *map, uint32_t seq)
{
	uint32_t lower = map->dev[l->vxlan.lower].ifindex;
	size_t info;

	assert(kinds[l->kind]);
	if (l->kind == LINK_VXLAN && l->vxlan.lower != DEV_NONE && lower == 0)
		return -ENODEV;
	nl_link_begin(b, RTM_NEWLINK, NLM_F_CREATE | NLM_F_EXCL, 0, 0, seq);
	nl_put_str(b, IFLA_IFNAME, l->name);
	if (l->mtu_bytes && l->kind != LINK_BRIDGE)
		nl_put_u32(b, IFLA_MTU, l->mtu_bytes);
	if (mac_is_set(&l->mac))
		nl_put(b, IFLA_ADDRESS, &l->mac, sizeof(l->mac));
	info = nl_nest(b, IFLA_LINKINFO);
	nl_put_str(b, IFLA_INFO_KIND, nl_link_kind_names[kinds[l->kind]]);
	if (l->kind == LINK_VXLAN)
		put_vxlan(b, &l->vxlan, lower);
	else if (l->kind == LINK_IPIP)
		put_ipip(b, &l->ipip);
	nl_nest_end(b, info);
	return end(b);
}

static void put_learning(struct nl_buf *b, bool learning)
{
	size_t info = nl_nest(b, IFLA_LINKINFO), data;

	nl_put_str(b, IFLA_INFO_KIND, nl_link_kind_names[NL_LINK_VXLAN]);
	data = nl_nest(b, IFLA_INFO_DATA);
	nl_put_u8(b, IFLA_VXLAN_LEARNING, learning);
	nl_nest_end(b, data);
	nl_nest_end(b, info);
}

int nl_link_set(struct nl_buf *b, const struct link *l, const struct link *old, uint32_t ifindex,
		uint32_t seq)
{
	struct ifinfomsg head = {.ifi_index = (int)ifindex};
	struct link created = *l;

	if (!old) {
		created.up = false;
		created.alias[0] = '\0';
		old = &created;
	}
	if (l->up != old->up) {
		head.ifi_change = IFF_UP;
		head.ifi_flags = l->up ? IFF_UP : 0;
	}
	nl_begin(b, RTM_NEWLINK, NLM_F_REQUEST, seq, &head, sizeof(head));
	if (strcmp(l->name, old->name) != 0)
		nl_put_str(b, IFLA_IFNAME, l->name);
	if (l->mtu_bytes && l->mtu_bytes != old->mtu_bytes)
		nl_put_u32(b, IFLA_MTU, l->mtu_bytes);
	if (mac_is_set(&l->mac) && !mac_eq(&l->mac, &old->mac))
		nl_put(b, IFLA_ADDRESS, &l->mac, sizeof(l->mac));
	if (strcmp(l->alias, old->alias) != 0)
		nl_put(b, IFLA_IFALIAS, l->alias, strlen(l->alias));
	if (l->kind == LINK_VXLAN && l->vxlan.learning != old->vxlan.learning)
		put_learning(b, l->vxlan.learning);
	return end(b);
}

int nl_link_del(struct nl_buf *b, uint32_t ifindex, uint32_t seq)
{
	nl_link_begin(b, RTM_DELLINK, 0, ifindex, 0, seq);
	return end(b);
}
