/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/nl/rule.h"

#include <linux/fib_rules.h>
#include <linux/rtnetlink.h>
#include <sys/socket.h>

static uint8_t family_of(const struct ip *ip)
{
	return ip_is_v4(ip) ? AF_INET : AF_INET6;
}

/* Returns the table number for the header's one-byte field. A larger number needs an attribute. */
static uint8_t short_table(uint32_t table)
{
	return table < 256 ? (uint8_t)table : RT_TABLE_UNSPEC;
}

/* ---- rules ---- */

bool nl_rule_dump(struct nl_buf *b, bool v6, uint32_t seq)
{
	const struct fib_rule_hdr head = {.family = v6 ? AF_INET6 : AF_INET};

	nl_begin(b, RTM_GETRULE, NLM_F_REQUEST | NLM_F_DUMP, seq, &head, sizeof(head));
	return nl_end(b);
}

bool nl_rule_add(struct nl_buf *b, const struct ip *src, uint32_t table, uint32_t seq)
{
	const struct fib_rule_hdr head = {
		.family = family_of(src),
		.src_len = ip_is_v4(src) ? 32 : 128,
		.table = short_table(table),
		.action = FR_ACT_TO_TBL,
	};

	nl_begin(b, RTM_NEWRULE, NLM_F_REQUEST | NLM_F_CREATE | NLM_F_EXCL, seq, &head,
		 sizeof(head));
	nl_put_ip(b, FRA_SRC, src);
	if (table >= 256)
		nl_put_u32(b, FRA_TABLE, table);
	return nl_end(b);
}

bool nl_rule_del(struct nl_buf *b, const struct nl_msg *m, uint32_t seq)
{
	nl_begin(b, RTM_DELRULE, NLM_F_REQUEST, seq, m->body.p, m->body.n);
	return nl_end(b);
}

/* ---- routes ---- */

/* Encodes a request from a dumped route, with its table changed to `table`. All flags but onlink
 * are cleared, because the kernel refuses flags that only describe a state, such as
 * RTNH_F_LINKDOWN. */
static bool put_route(struct nl_buf *b, uint16_t type, uint16_t flags, const struct nl_route *r,
		      uint32_t table, uint32_t seq)
{
	const struct nl_msg m = {.body = r->body};
	struct nl_bytes attrs;
	struct nl_attr attr;
	struct rtmsg head;

	if (!nl_header(&m, &head, sizeof(head), &attrs))
		return false;
	head.rtm_flags &= RTNH_F_ONLINK;
	head.rtm_table = short_table(table);
	nl_begin(b, type, NLM_F_REQUEST | flags, seq, &head, sizeof(head));
	while (nl_attr_next(&attrs, &attr)) {
		if (attr.type != RTA_TABLE && attr.type != RTA_CACHEINFO)
			nl_put(b, attr.type, attr.value.p, attr.value.n);
	}
	nl_put_u32(b, RTA_TABLE, table);
	return nl_end(b);
}

bool nl_rule_set_route(struct nl_buf *b, const struct nl_route *r, uint32_t table, uint32_t seq)
{
	return put_route(b, RTM_NEWROUTE, NLM_F_CREATE | NLM_F_REPLACE, r, table, seq);
}

bool nl_rule_del_route(struct nl_buf *b, const struct nl_route *r, uint32_t seq)
{
	return put_route(b, RTM_DELROUTE, 0, r, r->table, seq);
}

bool nl_rule_set_hint(struct nl_buf *b, uint32_t ifindex, const struct cidr *address, uint32_t seq)
{
	const struct cidr subnet = cidr_masked(address);
	const struct rtmsg head = {
		.rtm_family = family_of(&address->ip),
		.rtm_dst_len = address->len,
		.rtm_table = RT_TABLE_MAIN,
		.rtm_protocol = RTPROT_BOOT,
		.rtm_scope = RT_SCOPE_LINK,
		.rtm_type = RTN_UNICAST,
	};

	nl_begin(b, RTM_NEWROUTE, NLM_F_REQUEST | NLM_F_CREATE | NLM_F_REPLACE, seq, &head,
		 sizeof(head));
	nl_put_ip(b, RTA_DST, &subnet.ip);
	nl_put_ip(b, RTA_PREFSRC, &address->ip);
	nl_put_u32(b, RTA_OIF, ifindex);
	return nl_end(b);
}
