/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/nl/lookup.h"

#include <linux/neighbour.h>
#include <linux/rtnetlink.h>
#include <sys/socket.h>

bool nl_lookup_ask(struct nl_buf *b, const struct nl_lookup_packet *p, uint32_t seq)
{
	const bool v6 = !ip_is_v4(&p->to);
	const uint8_t bits = v6 ? 128 : 32;
	const struct rtmsg head = {
		.rtm_family = v6 ? AF_INET6 : AF_INET,
		.rtm_dst_len = bits,
		.rtm_src_len = ip_is_set(&p->from) ? bits : 0,
		/* IPv6 always reports the table, and refuses RTM_F_LOOKUP_TABLE. */
		.rtm_flags = (v6 ? 0 : RTM_F_LOOKUP_TABLE) | (p->match ? RTM_F_FIB_MATCH : 0),
	};

	nl_begin(b, RTM_GETROUTE, NLM_F_REQUEST, seq, &head, sizeof(head));
	nl_put_ip(b, RTA_DST, &p->to);
	if (ip_is_set(&p->from))
		nl_put_ip(b, RTA_SRC, &p->from);
	if (p->iif)
		nl_put_u32(b, RTA_IIF, p->iif);
	if (p->oif)
		nl_put_u32(b, RTA_OIF, p->oif);
	if (p->mark)
		nl_put_u32(b, RTA_MARK, p->mark);
	return nl_end(b);
}

bool nl_lookup_neigh(struct nl_buf *b, enum nl_lookup_neigh_verb verb, uint32_t ifindex,
		     const struct ip *ip, uint32_t seq)
{
	static const uint16_t types[] = {
		[NL_LOOKUP_NEIGH_GET] = RTM_GETNEIGH,
		[NL_LOOKUP_NEIGH_DELETE] = RTM_DELNEIGH,
		[NL_LOOKUP_NEIGH_RESOLVE] = RTM_NEWNEIGH,
	};
	const bool resolves = verb == NL_LOOKUP_NEIGH_RESOLVE;
	const struct ndmsg head = {
		.ndm_family = ip_is_v4(ip) ? AF_INET : AF_INET6,
		.ndm_ifindex = (int)ifindex,
		.ndm_flags = resolves ? NTF_USE : 0,
	};

	nl_begin(b, types[verb], NLM_F_REQUEST | (resolves ? NLM_F_CREATE : 0), seq, &head,
		 sizeof(head));
	nl_put_ip(b, NDA_DST, ip);
	return nl_end(b);
}
