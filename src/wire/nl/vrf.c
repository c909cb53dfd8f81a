/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/nl/vrf.h"

#include <linux/if_link.h>
#include <linux/rtnetlink.h>
#include <net/if.h>

bool nl_vrf_add(struct nl_buf *b, const char *name, uint32_t table, uint32_t seq)
{
	size_t info, data;

	nl_link_begin(b, RTM_NEWLINK, NLM_F_CREATE | NLM_F_EXCL, 0, IFF_UP, seq);
	nl_put_str(b, IFLA_IFNAME, name);
	info = nl_nest(b, IFLA_LINKINFO);
	nl_put_str(b, IFLA_INFO_KIND, "vrf");
	data = nl_nest(b, IFLA_INFO_DATA);
	nl_put_u32(b, IFLA_VRF_TABLE, table);
	nl_nest_end(b, data);
	nl_nest_end(b, info);
	return nl_end(b);
}

bool nl_vrf_move(struct nl_buf *b, uint32_t ifindex, uint32_t vrf, uint32_t seq)
{
	nl_link_begin(b, RTM_NEWLINK, 0, ifindex, 0, seq);
	nl_put_u32(b, IFLA_MASTER, vrf);
	return nl_end(b);
}

bool nl_vrf_restore_addr(struct nl_buf *b, const struct nl_msg *m, uint32_t seq)
{
	nl_begin(b, RTM_NEWADDR, NLM_F_REQUEST | NLM_F_CREATE | NLM_F_EXCL, seq, m->body.p,
		 m->body.n);
	return nl_end(b);
}
