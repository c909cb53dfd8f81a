/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/nl/liveness_route.h"

#include <linux/rtnetlink.h>
#include <sys/socket.h>

#define METRIC_LINK   1
#define METRIC_MARKER 1000000 /* a marker route's metric is this number plus the ifindex */
#define LOOPBACK      1	      /* LOOPBACK_IFINDEX of Linux */

/* The route type for the liveness route on the pod's link. That route must stay usable even if the
 * pod makes the link lose its carrier. Linux keeps such a route usable if its type is local (IPv6),
 * or its scope is host (IPv4). */
#define TYPE_LINK(v6) ((v6) ? RTN_LOCAL : RTN_ANYCAST)

static struct rtmsg head_of(bool v6)
{
	return (struct rtmsg){.rtm_family = v6 ? AF_INET6 : AF_INET,
			      .rtm_table = RT_TABLE_LOCAL,
			      .rtm_protocol = ROUTE_PROTO_LODEN};
}

bool nl_liveness_route_dump(struct nl_buf *b, bool v6, uint32_t seq)
{
	const struct rtmsg head = head_of(v6);

	nl_begin(b, RTM_GETROUTE, NLM_F_REQUEST | NLM_F_DUMP, seq, &head, sizeof(head));
	return nl_end(b);
}

int nl_liveness_route_decode(const struct nl_msg *m, const struct nl_ours *ours,
			     struct nl_liveness_route *ret)
{
	struct nl_route r;
	const int code = nl_route_decode(m, &r);

	if (code != 0)
		return code;
	if (r.protocol != ROUTE_PROTO_LODEN || r.dst.len != cidr_max_len(&r.dst) ||
	    !liveness_route_is_of(&r.dst.ip, &ours->networks[r.v6]))
		return NL_NOT_OURS;
	if (r.type == TYPE_LINK(r.v6) && r.metric == METRIC_LINK)
		*ret = (struct nl_liveness_route){r.dst.ip, r.oif};
	else if (r.type == LIVENESS_ROUTE_GONE(r.v6) && r.metric >= METRIC_MARKER)
		*ret = (struct nl_liveness_route){r.dst.ip, r.metric - METRIC_MARKER, true};
	else
		return NL_NOT_OURS;
	return 0;
}

static bool put(struct nl_buf *b, const struct nl_liveness_route *w, bool add, uint32_t seq)
{
	const bool v6 = !ip_is_v4(&w->shadow);
	struct rtmsg head = head_of(v6);

	head.rtm_dst_len = cidr_host(&w->shadow).len;
	head.rtm_scope = RT_SCOPE_HOST;
	head.rtm_type = w->marker ? LIVENESS_ROUTE_GONE(v6) : TYPE_LINK(v6);
	nl_begin(b, add ? RTM_NEWROUTE : RTM_DELROUTE,
		 NLM_F_REQUEST | (add ? NLM_F_CREATE | NLM_F_REPLACE : 0), seq, &head,
		 sizeof(head));
	nl_put_ip(b, RTA_DST, &w->shadow);
	nl_put_u32(b, RTA_PRIORITY, w->marker ? METRIC_MARKER + w->ifindex : METRIC_LINK);
	if (add)
		nl_put_u32(b, RTA_OIF, w->marker ? LOOPBACK : w->ifindex);
	return nl_end(b);
}

bool nl_liveness_route_add(struct nl_buf *b, const struct nl_liveness_route *w, uint32_t seq)
{
	return put(b, w, true, seq);
}

bool nl_liveness_route_del(struct nl_buf *b, const struct nl_liveness_route *w, uint32_t seq)
{
	return put(b, w, false, seq);
}
