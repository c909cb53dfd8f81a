/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/nl/proxy.h"

#include <errno.h>
#include <linux/neighbour.h>
#include <linux/rtnetlink.h>
#include <sys/socket.h>

#include "model/netstate.h"

static const struct nl_field fields[] = {NL_FIELD(NDA_DST, NL_IP, nl_proxy, ip)};

int nl_proxy_decode(const struct nl_msg *m, struct nl_proxy *ret)
{
	struct nl_proxy p = {0};
	struct nl_bytes attrs;
	struct ndmsg head;
	struct nl_attr a;

	if (m->type != RTM_NEWNEIGH || !nl_header(m, &head, sizeof(head), &attrs) ||
	    !nl_read(fields, ARRAY_SIZE(fields), attrs, &p))
		return -EBADMSG;
	p.ifindex = (uint32_t)head.ndm_ifindex;
	p.ours = nl_attr_find(attrs, NDA_PROTOCOL, &a) && nl_get_u8(&a) == ROUTE_PROTO_LODEN;
	*ret = p;
	return 0;
}

bool nl_proxy_dump(struct nl_buf *b, uint32_t seq)
{
	const struct ndmsg head = {.ndm_family = AF_INET6, .ndm_flags = NTF_PROXY};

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
