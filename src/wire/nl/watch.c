/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/nl/watch.h"

#include <linux/netconf.h>
#include <linux/rtnetlink.h>
#include <string.h>

#include "wire/nl/liveness_route.h"

#define LOCAL                                                                            \
	(OBJECT_BIT(OBJECT_LINK) | OBJECT_BIT(OBJECT_SYSCTL) | OBJECT_BIT(OBJECT_ADDR) | \
	 OBJECT_BIT(OBJECT_NEIGH) | OBJECT_BIT(OBJECT_FDB) | OBJECT_BIT(OBJECT_ROUTE))

/* Returns whether the uplink is not chosen yet, so that any link may become the uplink. */
static bool uplink_open(const struct nl_watch *w)
{
	return w->ours.map->dev[DEV_UPLINK].name[0] == '\0';
}

/* Compares in both directions, because link_compare() skips what its first link leaves unset. */
static bool same_settings(const struct link *a, const struct link *b)
{
	return link_compare(a, b, NULL) == LINK_SAME && link_compare(b, a, NULL) == LINK_SAME;
}

static bool same_link(const struct nl_role *a, const struct nl_role *b, bool carrier)
{
	if (carrier && a->running != b->running)
		return false;
	return a->ifindex == b->ifindex && same_settings(&a->link, &b->link);
}

static void link_news(const struct nl_msg *m, const struct nl_watch *w, struct nl_news *news)
{
	const struct devmap *map = w->ours.map;
	struct nl_role l;

	if (nl_role_decode(m, map, &l) != 0)
		return;
	news->uplink = uplink_open(w);
	for (enum dev d = DEV_NONE + 1; d < DEV__COUNT; d++) {
		if (map->dev[d].name[0] == '\0')
			continue;
		if (l.ifindex != w->seen[d].ifindex && strcmp(l.link.name, map->dev[d].name) != 0)
			continue;
		if (m->type == RTM_NEWLINK && same_link(&l, &w->seen[d], d == DEV_UPLINK))
			continue;
		news->kinds |= LOCAL;
		news->uplink |= d == DEV_UPLINK;
	}
}

static void addr_news(const struct nl_msg *m, const struct nl_watch *w, struct nl_news *news)
{
	struct nl_addr addr;
	enum dev dev;

	/* The kernel gives a link-local address to each link that goes up. Ignore these
	 * addresses. */
	if (nl_addr_decode(m, &addr) != 0 ||
	    (!ip_is_v4(&addr.cidr.ip) && ip_is_link_local(&addr.cidr.ip)))
		return;
	dev = devmap_find(w->ours.map, addr.ifindex);
	news->kinds = dev == DEV_NONE ? 0 : LOCAL;
	news->uplink = dev == DEV_UPLINK || (dev == DEV_NONE && uplink_open(w));
	news->host = dev == DEV_NONE || dev == DEV_LOOP;
}

static void route_news(const struct nl_msg *m, const struct nl_watch *w, struct nl_news *news)
{
	struct nl_object o;
	struct rtmsg head;
	struct nl_bytes attrs;

	if (!nl_header(m, &head, sizeof(head), &attrs) || (head.rtm_flags & RTM_F_CLONED))
		return;
	if (head.rtm_table != RT_TABLE_MAIN) {
		if (nl_liveness_route_decode(m, &w->ours, &(struct nl_liveness_route){0}) == 0)
			news->kinds = OBJECT_BIT(OBJECT_LIVENESS_ROUTE);
		news->uplink = w->host_routes && head.rtm_table != RT_TABLE_LOCAL;
		return;
	}
	if (nl_rt_decode(m, &w->ours, &o) == 0)
		news->kinds = OBJECT_BIT(OBJECT_ROUTE);
	/* Node addresses may lie inside the pod network, so only the protocol number shows whether
	 * a route is ours. */
	news->uplink = head.rtm_dst_len == 0
			       ? !news->kinds
			       : w->host_routes && head.rtm_protocol != ROUTE_PROTO_LODEN;
}

static void netconf_news(const struct nl_msg *m, const struct nl_watch *w, struct nl_news *news)
{
	struct netconfmsg head;
	struct nl_bytes attrs;
	struct nl_attr a;
	int32_t ifindex;

	if (!nl_header(m, &head, sizeof(head), &attrs) ||
	    !nl_attr_find(attrs, NETCONFA_IFINDEX, &a))
		return;
	ifindex = (int32_t)nl_get_u32(&a);
	if (ifindex == NETCONFA_IFINDEX_ALL || ifindex == NETCONFA_IFINDEX_DEFAULT ||
	    devmap_find(w->ours.map, (uint32_t)ifindex) != DEV_NONE)
		news->kinds = OBJECT_BIT(OBJECT_SYSCTL);
}

/* Returns whether this is a unicast neighbour of a VXLAN link, in any state. The decoder for dumps
 * skips entries in the state NUD_NOARP. But a peer's entry can get that state, for example when the
 * kernel flushes the entry while it is in use. */
static bool is_vxlan_neigh(const struct nl_msg *m, const struct nl_watch *w)
{
	struct nl_neigh n;

	return nl_neigh_decode(m, &n) == 0 && ip_is_set(&n.ip) && !ip_is_multicast(&n.ip) &&
	       w->seen[devmap_find(w->ours.map, n.ifindex)].link.kind == LINK_VXLAN;
}

/* Classifies a notification about a neighbour or an FDB entry. */
static void object_news(const struct nl_msg *m, const struct nl_watch *w, struct nl_news *news)
{
	struct nl_object o;

	if (nl_rt_decode(m, &w->ours, &o) == 0)
		news->kinds = OBJECT_BIT(o.object.kind);
	else if (is_vxlan_neigh(m, w))
		news->kinds = OBJECT_BIT(OBJECT_NEIGH);
}

bool nl_watch_decode(const struct nl_msg *m, const struct nl_watch *w, struct nl_news *ret)
{
	struct nl_news news = {.port = m->port};

	switch (m->type) {
	case RTM_NEWLINK:
	case RTM_DELLINK:
		link_news(m, w, &news);
		break;
	case RTM_NEWADDR:
	case RTM_DELADDR:
		addr_news(m, w, &news);
		break;
	case RTM_NEWROUTE:
	case RTM_DELROUTE:
		route_news(m, w, &news);
		break;
	case RTM_NEWRULE:
	case RTM_DELRULE:
		news.uplink = w->host_routes;
		break;
	case RTM_NEWNETCONF:
	case RTM_DELNETCONF:
		netconf_news(m, w, &news);
		break;
	case RTM_NEWNEIGH:
	case RTM_DELNEIGH:
		object_news(m, w, &news);
		break;
	default: /* other messages of the kernel */
		break;
	}
	if (news.kinds == 0 && !news.uplink && !news.host)
		return false;
	*ret = news;
	return true;
}
