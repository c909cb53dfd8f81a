/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/nl/proxy.h"

#include <linux/neighbour.h>
#include <linux/rtnetlink.h>
#include <sys/socket.h>

#include "model/netstate.h"

bool nl_proxy_dump(struct nl_buf *b, uint32_t seq)
{
	const struct ndmsg head = {.ndm_flags = NTF_PROXY};

	nl_begin(b, RTM_GETNEIGH, NLM_F_REQUEST | NLM_F_DUMP, seq, &head, sizeof(head));
	return nl_end(b);
}

bool nl_proxy_put(struct nl_buf *b, uint32_t ifindex, const struct ip *ip, bool add, uint32_t seq)
{
	const struct ndmsg head = {
		.ndm_family = AF_INET6, .ndm_ifindex = (int)ifindex, .ndm_flags = NTF_PROXY};

	nl_begin(b, add ? RTM_NEWNEIGH : RTM_DELNEIGH, NLM_F_REQUEST | (add ? NLM_F_CREATE : 0),
		 seq, &head, sizeof(head));
	nl_put_ip(b, NDA_DST, ip);
	if (add)
		nl_put_u8(b, NDA_PROTOCOL, ROUTE_PROTO_LODEN);
	return nl_end(b);
}
