/* SPDX-License-Identifier: Apache-2.0 */
#include <linux/rtnetlink.h>
#include <sys/socket.h>

#include "wire/nl/rt_impl.h"

#define MTU_LOCK (1u << RTAX_MTU)

/* Returns whether the route has an attribute that Loden never sets. Loden's only metric is a locked
 * MTU. Without the lock, IPv6 ignores the route's MTU for forwarded pod packets
 * (ip6_dst_mtu_maybe_forward). */
static bool is_special(const struct nl_route *r)
{
	return r->indirect || r->selective || ip_is_set(&r->src) || r->other_metrics ||
	       r->locked != (r->mtu_bytes ? MTU_LOCK : 0);
}

static enum route_type route_type(const struct nl_route *r)
{
	if (is_special(r) || r->hops.n)
		return ROUTE_OTHER;
	return r->type == RTN_UNICAST	    ? ROUTE_UNICAST
	       : r->type == RTN_BLACKHOLE   ? ROUTE_BLACKHOLE
	       : r->type == RTN_UNREACHABLE ? ROUTE_UNREACHABLE
					    : ROUTE_OTHER;
}

/* The longest prefixes that a lease can have (model/netconf.c). */
#define SUBNET_LEN_MAX	30
#define SUBNET_LEN6_MAX 126

/* Returns whether a foreign route to `dst` could occupy the slot of a peer's route. This filters
 * out most routes of a host that has a route for each pod, or that runs a routing daemon. */
static bool may_be_in_our_slot(const struct nl_ours *ours, const struct cidr *dst)
{
	if (dst->len > (ip_is_v4(&dst->ip) ? SUBNET_LEN_MAX : SUBNET_LEN6_MAX))
		return false;
	for (size_t i = 0; i < ARRAY_SIZE(ours->networks); i++) {
		const struct cidr *net = &ours->networks[i];

		if (cidr_is_set(net) && cidr_covers(net, dst))
			return true;
	}
	return false;
}

int nl_route_object(const struct nl_msg *m, const struct nl_ours *ours, struct nl_object *ret)
{
	struct nl_route r;
	const int code = nl_route_decode(m, &r);
	enum dev dev;

	if (code != 0)
		return code;
	/* Ignore other tables, cached routes, and routes with a TOS. A route with a TOS cannot
	 * replace Loden's routes, which have no TOS. */
	if (r.table != RT_TABLE_MAIN || r.tos != 0 || r.cloned)
		return NL_NOT_OURS;
	dev = devmap_find(ours->map, r.oif);
	if (r.protocol != ROUTE_PROTO_LODEN && !dev_is_overlay(dev) &&
	    !may_be_in_our_slot(ours, &r.dst))
		return NL_NOT_OURS;
	ret->route = (struct route){
		.dst = r.dst,
		.type = route_type(&r),
		.proto = r.protocol,
		.metric = r.metric,
		.nhid = r.nhid,
		.rtn = r.type,
		.mtu_bytes = is_special(&r) ? 0 : r.mtu_bytes,
	};
	/* Keep only the first hop, because the kernel identifies a multipath route by its first
	 * hop. */
	nl_route_hop(&r.hops, &r.oif, &r.via);
	/* A route with a nexthop object repeats the values of that object: ignore them. */
	if (r.nhid == 0 && ret->route.type != ROUTE_BLACKHOLE &&
	    ret->route.type != ROUTE_UNREACHABLE) {
		ret->route.dev = dev;
		ret->route.oif = dev == DEV_NONE ? r.oif : 0;
		ret->route.via = r.via;
		ret->route.onlink = r.onlink;
		ret->route.scope = ip_is_set(&r.via) ? r.scope : RT_SCOPE_UNIVERSE;
	}
	ret->object = (struct object){.kind = OBJECT_ROUTE, .route = &ret->route};
	return 0;
}

static void put_mtu(struct nl_buf *b, uint32_t mtu_bytes)
{
	const size_t metrics = nl_nest(b, RTA_METRICS);

	nl_put_u32(b, RTAX_LOCK, MTU_LOCK);
	nl_put_u32(b, RTAX_MTU, mtu_bytes);
	nl_nest_end(b, metrics);
}

static uint8_t scope(const struct op *op)
{
	const struct route *r = op->object.route;

	if (op->verb == OP_DEL)
		return RT_SCOPE_NOWHERE; /* any scope */
	return r->type == ROUTE_UNICAST && r->nhid == 0 && !ip_is_set(&r->via) ? RT_SCOPE_LINK
									       : r->scope;
}

/* The kernel deletes the first route that matches all values of the request; metric 0 and protocol
 * 0 match any. So a deletion names all values in which two routes can differ, and routes with the
 * same destination are deleted in the kernel's order (core/reconcile/diff.c). */
void nl_route_encode(struct nl_buf *b, const struct op *op, uint32_t ifindex, uint32_t seq)
{
	static const uint8_t types[ROUTE__COUNT] = {
		[ROUTE_UNICAST] = RTN_UNICAST,
		[ROUTE_BLACKHOLE] = RTN_BLACKHOLE,
		[ROUTE_UNREACHABLE] = RTN_UNREACHABLE,
		[ROUTE_OTHER] = RTN_UNSPEC, /* used only to delete a route */
	};
	const struct route *r = op->object.route;
	struct rtmsg head = {
		.rtm_family = ip_is_v4(&r->dst.ip) ? AF_INET : AF_INET6,
		.rtm_dst_len = r->dst.len,
		.rtm_table = RT_TABLE_MAIN,
		.rtm_protocol = r->proto,
		.rtm_scope = scope(op),
		.rtm_type = op->verb == OP_DEL && r->rtn ? r->rtn : types[r->type],
		.rtm_flags = r->onlink && op->verb != OP_DEL ? RTNH_F_ONLINK : 0,
	};

	nl_begin(b, op->verb == OP_DEL ? RTM_DELROUTE : RTM_NEWROUTE, nl_op_flags(op), seq, &head,
		 sizeof(head));
	nl_put_ip(b, RTA_DST, &r->dst.ip);
	if (r->metric)
		nl_put_u32(b, RTA_PRIORITY, r->metric);
	if (r->nhid)
		nl_put_u32(b, RTA_NH_ID, r->nhid);
	if (ip_is_set(&r->via))
		nl_put_ip(b, RTA_GATEWAY, &r->via);
	if (ifindex || r->oif)
		nl_put_u32(b, RTA_OIF, ifindex ? ifindex : r->oif);
	if (r->mtu_bytes)
		put_mtu(b, r->mtu_bytes);
}
