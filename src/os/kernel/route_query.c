/* SPDX-License-Identifier: Apache-2.0 */
#include "os/kernel/route_query.h"

#include <linux/rtnetlink.h>

#include "wire/nl/link.h"
#include "wire/nl/rt.h"
#include "wire/nl/rule.h"

struct query {
	const struct nl_lookup_packet *packet;
	struct route_lookup found;
};

static struct main_route main_route_of(const struct nl_route *r)
{
	return (struct main_route){
		.dst = r->dst,
		.protocol = r->protocol,
		.rejects = r->type == RTN_BLACKHOLE || r->type == RTN_UNREACHABLE ||
			   r->type == RTN_PROHIBIT,
		.on_link = r->type == RTN_UNICAST && !ip_is_set(&r->via) && !r->hops.n,
	};
}

static int on_route(void *arg, const struct nl_msg *m)
{
	struct query *q = arg;
	struct nl_route r;

	if (nl_route_decode(m, &r) == 0 && r.table == RT_TABLE_MAIN && !r.cloned &&
	    r.dst.len > q->found.main.dst.len && cidr_contains(&r.dst, &q->packet->to))
		q->found.main = main_route_of(&r);
	return 0;
}

/* Stores the first routing rule that matches the packet. The kernel lists rules in the order of
 * their priority. */
static int on_rule(void *arg, const struct nl_msg *m)
{
	struct query *q = arg;
	struct routing_rule rule;
	struct nl_rule raw;

	if (q->found.has_rule || nl_rule_decode(m, &raw) != 0)
		return 0;
	rule = nl_rule_to_model(&raw);
	if (route_lookup_is_by_rule(&q->found, &rule, &q->packet->from, &q->packet->to)) {
		q->found.has_rule = true;
		q->found.rule_priority = rule.priority;
	}
	return 0;
}

static void find_route(struct nlsock *s, struct nl_lookup_packet p, struct route_lookup *ret)
{
	struct nl_link link = {.name = "none"};
	struct nl_buf b = NL_REQUEST;
	struct nl_route route, match;
	const int r = nlsock_route(s, &p, &route);

	if (r < 0) {
		*ret = (struct route_lookup){.known = true, .none = true, .error = (unsigned)-r};
		return;
	}
	p.match = true;
	if (nlsock_route(s, &p, &match) < 0)
		match = route;
	*ret = (struct route_lookup){.known = true,
				     .unicast = route.type == RTN_UNICAST,
				     .local = route.type == RTN_LOCAL,
				     .table = route.table,
				     .dst = match.dst.len ? match.dst : (struct cidr){.len = 0},
				     .via = route.via,
				     .src = route.src,
				     .mtu = route.mtu_bytes,
				     .configured_mtu = match.mtu_bytes};
	if (ret->unicast && route.table == RT_TABLE_MAIN)
		ret->main = main_route_of(&match);
	nl_link_get(&b, route.oif, NULL, nlsock_seq(s));
	ret->tunnel = nlsock_link(s, &b, &link) == 0 && nl_link_is_tunnel(&link);
	text_copy(ret->dev, sizeof(ret->dev), FACT_WORD(link.name));
}

struct route_lookup route_query(struct nlsock *s, const struct nl_lookup_packet *p)
{
	struct nl_buf rules = NL_REQUEST, routes = NL_REQUEST;
	const bool v6 = !ip_is_v4(&p->to);
	struct query q = {.packet = p};

	find_route(s, *p, &q.found);
	if (!q.found.none && !route_lookup_is_policy_routed(&q.found))
		return q.found;
	nl_rule_dump(&rules, v6, nlsock_seq(s));
	nlsock_dump(s, &rules, on_rule, &q, NULL);
	nl_rt_dump(&routes, OBJECT_ROUTE, 0, v6, nlsock_seq(s));
	nlsock_dump(s, &routes, on_route, &q, NULL);
	return q.found;
}
