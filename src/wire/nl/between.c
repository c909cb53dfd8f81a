/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/nl/between.h"

#include <linux/gen_stats.h>
#include <linux/netfilter.h>
#include <linux/netfilter/nf_tables.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/pkt_cls.h>
#include <linux/pkt_sched.h>
#include <linux/rtnetlink.h>
#include <linux/xfrm.h>
#include <net/if.h>
#include <string.h>
#include <sys/socket.h>

#include "wire/nl/decode.h"

#define DUMP (NLM_F_REQUEST | NLM_F_DUMP)

bool between_get_queues(struct nl_buf *b, uint32_t seq)
{
	nl_begin(b, RTM_GETQDISC, DUMP, seq, &(struct tcmsg){0}, sizeof(struct tcmsg));
	return nl_end(b);
}

bool between_get_filters(struct nl_buf *b, uint32_t seq, uint32_t ifindex, bool out)
{
	const struct tcmsg h = {
		.tcm_ifindex = (int)ifindex,
		.tcm_parent = TC_H_MAKE(TC_H_CLSACT, out ? TC_H_MIN_EGRESS : TC_H_MIN_INGRESS)};

	nl_begin(b, RTM_GETTFILTER, DUMP, seq, &h, sizeof(h));
	return nl_end(b);
}

/* Returns the attribute `inner` that is nested in `outer`, or an empty attribute. */
static struct nl_attr find_in(struct nl_bytes attrs, uint16_t outer, uint16_t inner)
{
	struct nl_attr nest = {0}, a = {0};

	nl_attr_find(attrs, outer, &nest);
	nl_attr_find(nest.value, inner, &a);
	return a;
}

bool between_decode_tc(const struct nl_msg *m, struct between_tc *ret)
{
	const bool filter = m->type == RTM_NEWTFILTER;
	struct gnet_stats_queue queue = {0};
	struct nl_attr a = {0};
	struct nl_bytes attrs;
	struct tcmsg h;

	if ((!filter && m->type != RTM_NEWQDISC) || !nl_header(m, &h, sizeof(h), &attrs))
		return false;
	if ((filter && !h.tcm_handle) || !nl_attr_find(attrs, TCA_KIND, &a))
		return false;
	*ret = (struct between_tc){(uint32_t)h.tcm_ifindex, filter, .priority = h.tcm_info >> 16};
	nl_get_str(&a, ret->kind, sizeof(ret->kind));
	if (strcmp(ret->kind, "bpf") == 0) {
		a = find_in(attrs, TCA_OPTIONS, TCA_BPF_NAME);
		nl_get_str(&a, ret->program, sizeof(ret->program));
		a = find_in(attrs, TCA_OPTIONS, TCA_BPF_ID);
		ret->program_id = nl_get_u32(&a);
	}
	a = find_in(attrs, TCA_STATS2, TCA_STATS_QUEUE);
	if (a.value.n >= sizeof(queue))
		memcpy(&queue, a.value.p, sizeof(queue));
	ret->n_drops = queue.drops;
	return true;
}

/* Returns whether the nested attribute exists, and is one byte with this value. */
static bool says(struct nl_bytes info, uint16_t outer, uint16_t inner, uint8_t value)
{
	const struct nl_attr a = find_in(info, outer, inner);

	return a.value.n == 1 && nl_get_u8(&a) == value;
}

bool between_decode_link(const struct nl_msg *m, struct between_link *ret)
{
	static const char *const states[] = {"disabled", "listening", "learning", NULL, "blocking"};
	const uint16_t port = IFLA_INFO_SLAVE_DATA;
	struct nl_attr a, info = {0};
	struct nl_bytes attrs;
	struct ifinfomsg h;
	struct nl_link l;

	if (nl_link_decode(m, &l) != 0 || !nl_header(m, &h, sizeof(h), &attrs))
		return false;
	a = find_in(attrs, IFLA_XDP, IFLA_XDP_PROG_ID);
	*ret = (struct between_link){nl_get_u32(&a), -1, h.ifi_flags & IFF_NOARP};
	ret->generic_xdp = find_in(attrs, IFLA_XDP, IFLA_XDP_SKB_PROG_ID).value.n != 0;
	if (nl_attr_find(attrs, IFLA_LINK_NETNSID, &a))
		ret->namespace = (int32_t)nl_get_u32(&a);
	nl_attr_find(attrs, IFLA_LINKINFO, &info);
	if (l.kind == NL_LINK_BRIDGE) {
		a = find_in(info.value, IFLA_INFO_DATA, IFLA_BR_STP_STATE);
		ret->stp = nl_get_u32(&a);
		ret->vlans = says(info.value, IFLA_INFO_DATA, IFLA_BR_VLAN_FILTERING, 1);
	}
	if (l.master_kind != NL_LINK_BRIDGE)
		return true;
	for (size_t i = 0; i < ARRAY_SIZE(states) && l.operational; i++) {
		if (says(info.value, port, IFLA_BRPORT_STATE, (uint8_t)i))
			ret->held = states[i];
	}
	ret->locked = says(info.value, port, IFLA_BRPORT_LOCKED, 1);
	ret->unflooded = says(info.value, port, IFLA_BRPORT_BCAST_FLOOD, 0) ||
			 says(info.value, port, IFLA_BRPORT_MCAST_FLOOD, 0);
	return true;
}

bool between_get_links_in(struct nl_buf *b, uint32_t seq, int32_t namespace)
{
	nl_begin(b, RTM_GETLINK, DUMP, seq, &(struct ifinfomsg){0}, sizeof(struct ifinfomsg));
	nl_put_u32(b, IFLA_TARGET_NETNSID, (uint32_t)namespace);
	return nl_end(b);
}

bool between_get_addresses_in(struct nl_buf *b, uint32_t seq, int32_t namespace, bool v6)
{
	nl_begin(b, RTM_GETADDR, DUMP, seq, &(struct ifaddrmsg){v6 ? AF_INET6 : AF_INET},
		 sizeof(struct ifaddrmsg));
	nl_put_u32(b, IFA_TARGET_NETNSID, (uint32_t)namespace);
	return nl_end(b);
}

bool between_get_link_in(struct nl_buf *b, uint32_t seq, int32_t namespace, uint32_t ifindex)
{
	const struct ifinfomsg h = {.ifi_index = (int)ifindex};

	nl_begin(b, RTM_GETLINK, NLM_F_REQUEST, seq, &h, sizeof(h));
	nl_put_u32(b, IFLA_EXT_MASK, RTEXT_FILTER_SKIP_STATS);
	if (namespace >= 0)
		nl_put_u32(b, IFLA_TARGET_NETNSID, (uint32_t)namespace);
	return nl_end(b);
}

bool between_decode_arp_table(const struct nl_msg *m, char *ret, size_t size_bytes)
{
	struct nl_bytes attrs;
	struct nfgenmsg h;
	struct nl_attr a;

	return m->type == (NFNL_SUBSYS_NFTABLES << 8 | NFT_MSG_NEWTABLE) &&
	       nl_header(m, &h, sizeof(h), &attrs) && h.nfgen_family == NFPROTO_ARP &&
	       nl_attr_find(attrs, NFTA_TABLE_NAME, &a) && nl_get_str(&a, ret, size_bytes);
}

bool between_get_policies(struct nl_buf *b, uint32_t seq)
{
	nl_begin(b, XFRM_MSG_GETPOLICY, DUMP, seq, "", 0);
	return nl_end(b);
}

bool between_decode_policy(const struct nl_msg *m, struct between_policy *ret)
{
	static const char *const directions[] = {"in", "out", "fwd"};
	struct xfrm_userpolicy_info h;
	struct nl_bytes attrs;
	struct nl_attr a;
	size_t n;

	if (m->type != XFRM_MSG_NEWPOLICY || !nl_header(m, &h, sizeof(h), &attrs) ||
	    h.dir >= ARRAY_SIZE(directions) ||
	    (h.action != XFRM_POLICY_BLOCK && !nl_attr_find(attrs, XFRMA_TMPL, &a)))
		return false;
	n = h.sel.family == AF_INET ? 4 : 16;
	if (h.sel.prefixlen_s > 8 * n || h.sel.prefixlen_d > 8 * n)
		return false;
	*ret = (struct between_policy){{ip_from_bytes(&h.sel.saddr, n), h.sel.prefixlen_s},
				       {ip_from_bytes(&h.sel.daddr, n), h.sel.prefixlen_d},
				       directions[h.dir],
				       h.action == XFRM_POLICY_BLOCK};
	return true;
}
