/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/nl/lookup.h"

#include <errno.h>
#include <linux/fib_rules.h>
#include <linux/rtnetlink.h>
#include <string.h>
#include <sys/socket.h>

static uint8_t family(bool v6)
{
	return v6 ? AF_INET6 : AF_INET;
}

bool nl_lookup_ask(struct nl_buf *b, const struct nl_lookup_packet *p, uint32_t seq)
{
	const bool v6 = !ip_is_v4(&p->to);
	const uint8_t bits = v6 ? 128 : 32;
	const struct rtmsg head = {
		.rtm_family = family(v6),
		.rtm_dst_len = bits,
		.rtm_src_len = ip_is_set(&p->from) ? bits : 0,
		/* IPv6 names the table always, and refuses the flag. */
		.rtm_flags = (v6 ? 0 : RTM_F_LOOKUP_TABLE) | (p->match ? RTM_F_FIB_MATCH : 0),
	};

	nl_begin(b, RTM_GETROUTE, NLM_F_REQUEST, seq, &head, sizeof(head));
	nl_put_ip(b, RTA_DST, &p->to);
	if (ip_is_set(&p->from))
		nl_put_ip(b, RTA_SRC, &p->from);
	if (p->iif)
		nl_put_u32(b, RTA_IIF, p->iif);
	return nl_end(b);
}

/* An address of all zeros, with which a network of this family begins if the message has none. */
static struct ip zero(uint8_t rtm_family)
{
	return ip_from_bytes((uint8_t[16]){0}, rtm_family == AF_INET ? 4 : 16);
}

struct raw_route {
	struct ip dst, via, src;
	uint32_t oif, table;
	struct nl_bytes metrics;
};

int nl_lookup_route(const struct nl_msg *m, struct nl_lookup_route *ret)
{
	static const struct nl_field fields[] = {
		NL_FIELD(RTA_DST, NL_IP, raw_route, dst),
		NL_FIELD(RTA_GATEWAY, NL_IP, raw_route, via),
		NL_FIELD(RTA_PREFSRC, NL_IP, raw_route, src),
		NL_FIELD(RTA_OIF, NL_U32, raw_route, oif),
		NL_FIELD(RTA_TABLE, NL_U32, raw_route, table),
		NL_FIELD(RTA_METRICS, NL_NEST, raw_route, metrics),
	};
	struct raw_route raw = {0};
	struct nl_bytes attrs;
	struct nl_attr mtu;
	struct rtmsg head;

	if (m->type != RTM_NEWROUTE)
		return 1;
	if (!nl_header(m, &head, sizeof(head), &attrs))
		return -EBADMSG;
	raw.dst = zero(head.rtm_family);
	raw.table = head.rtm_table;
	if (!nl_read(fields, ARRAY_SIZE(fields), attrs, &raw))
		return -EBADMSG;
	*ret = (struct nl_lookup_route){
		.type = head.rtm_type,
		.dst = {raw.dst, head.rtm_dst_len},
		.via = raw.via,
		.src = raw.src,
		.oif = raw.oif,
		.table = raw.table,
	};
	if (nl_attr_find(raw.metrics, RTAX_MTU, &mtu))
		ret->mtu_bytes = nl_get_u32(&mtu);
	return ret->dst.len <= cidr_max_len(&ret->dst) ? 0 : -EBADMSG;
}

bool nl_lookup_dump_rules(struct nl_buf *b, bool v6, uint32_t seq)
{
	const struct fib_rule_hdr head = {.family = family(v6)};

	nl_begin(b, RTM_GETRULE, NLM_F_REQUEST | NLM_F_DUMP, seq, &head, sizeof(head));
	return nl_end(b);
}

struct raw_rule {
	struct ip from, to;
	uint32_t priority, table;
	char iif[LINK_NAME_SIZE];
	bool more;
};

int nl_lookup_rule(const struct nl_msg *m, struct nl_lookup_rule *ret)
{
	static const struct nl_field fields[] = {
		NL_FIELD(FRA_SRC, NL_IP, raw_rule, from),
		NL_FIELD(FRA_DST, NL_IP, raw_rule, to),
		NL_FIELD(FRA_PRIORITY, NL_U32, raw_rule, priority),
		NL_FIELD(FRA_TABLE, NL_U32, raw_rule, table),
		NL_FIELD(FRA_IIFNAME, NL_STR, raw_rule, iif),
		NL_FIELD(FRA_OIFNAME, NL_PRESENT, raw_rule, more),
		NL_FIELD(FRA_FWMARK, NL_PRESENT, raw_rule, more),
		NL_FIELD(FRA_L3MDEV, NL_PRESENT, raw_rule, more),
		NL_FIELD(FRA_UID_RANGE, NL_PRESENT, raw_rule, more),
		NL_FIELD(FRA_IP_PROTO, NL_PRESENT, raw_rule, more),
		NL_FIELD(FRA_SPORT_RANGE, NL_PRESENT, raw_rule, more),
		NL_FIELD(FRA_DPORT_RANGE, NL_PRESENT, raw_rule, more),
	};
	struct raw_rule raw = {0};
	struct fib_rule_hdr head;
	struct nl_bytes attrs;

	if (m->type != RTM_NEWRULE)
		return 1;
	if (!nl_header(m, &head, sizeof(head), &attrs))
		return -EBADMSG;
	raw.from = raw.to = zero(head.family);
	raw.table = head.table;
	if (!nl_read(fields, ARRAY_SIZE(fields), attrs, &raw))
		return -EBADMSG;
	*ret = (struct nl_lookup_rule){
		.priority = raw.priority,
		.table = raw.table,
		.action = head.action,
		.from = {raw.from, head.src_len},
		.to = {raw.to, head.dst_len},
		.more = raw.more || head.tos || (head.flags & FIB_RULE_INVERT),
	};
	memcpy(ret->iif, raw.iif, sizeof(ret->iif));
	return ret->from.len <= cidr_max_len(&ret->from) && ret->to.len <= cidr_max_len(&ret->to)
		       ? 0
		       : -EBADMSG;
}
