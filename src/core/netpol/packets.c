/* SPDX-License-Identifier: Apache-2.0 */
#include "core/netpol/packets.h"

#include <netinet/in.h>

bool packets_is_multicast(const struct cidr subnet[IPV__COUNT], const struct ip *ip)
{
	const struct ip everyone = ip_from_bytes((const uint8_t[]){255, 255, 255, 255}, 4);
	const struct ip broadcast =
		cidr_is_set(&subnet[IPV4]) ? cidr_last(&subnet[IPV4]) : everyone;

	return ip_is_multicast(ip) || ip_eq(ip, &everyone) || ip_eq(ip, &broadcast);
}

static bool may_use(const struct local_pod *p, const struct ip *ip)
{
	for (const struct local_pod *link = p; link; link = local_pods_next_link(p, link)) {
		if (ip_is_set(ip) && ip_eq(&link->ip[!ip_is_v4(ip)], ip))
			return true;
	}
	return !p->ifindex || p->routes;
}

static bool is_link_local_udp(const struct netpol_flow *flow)
{
	return !ip_is_v4(&flow->from) && ip_is_link_local(&flow->from) &&
	       flow->protocol == IPPROTO_UDP;
}

/* Returns whether the packet is UDP from a link-local IPv6 address to a multicast or link-local
 * address, as in mDNS and SSDP. */
static bool is_discovery(const struct netpol_flow *flow)
{
	return is_link_local_udp(flow) &&
	       (ip_is_multicast(&flow->to) || ip_is_link_local(&flow->to));
}

bool packets_may_send(const struct local_pod *p, const struct netpol_flow *flow)
{
	return may_use(p, &flow->from) ||
	       (is_discovery(flow) && judge_allows_all(&p->pod, NETPOL_OUT));
}

bool packets_may_receive(const struct local_pod *p, const struct cidr subnet[IPV__COUNT],
			 const struct netpol_flow *flow)
{
	if (!p->ifindex || judge_allows_all(&p->pod, NETPOL_IN))
		return may_use(p, &flow->to) || packets_is_multicast(subnet, &flow->to) ||
		       is_discovery(flow);
	return p->routes ? !is_link_local_udp(flow) : may_use(p, &flow->to);
}

struct packets_connection packets_judge_established(const struct local_pods *own,
						    const struct netpol_flow *flow,
						    uint16_t from_port, bool picked_up)
{
	const struct netpol_flow back = {flow->to, flow->from, flow->protocol, from_port};
	const struct local_pods_verdict v = local_pods_judge(own, flow);

	if (!v.denied && picked_up && local_pods_is_answer(own, flow, from_port))
		return (struct packets_connection){back, local_pods_judge(own, &back)};
	return (struct packets_connection){*flow, v};
}

static bool is_isolated(const struct local_pod *p)
{
	return p && (p->pod.isolated[NETPOL_IN] || p->pod.isolated[NETPOL_OUT]);
}

bool packets_has_isolated_end(const struct local_pods *own, const struct netpol_flow *flow)
{
	return is_isolated(local_pods_at(own, &flow->from)) ||
	       is_isolated(local_pods_at(own, &flow->to));
}
