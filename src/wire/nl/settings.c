/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/nl/settings.h"

#include <linux/rtnetlink.h>
#include <net/if.h>
#include <sys/socket.h>

struct nl_settings nl_settings_of(const struct nl_link *l)
{
	const unsigned all = (1u << NL_SETTING__COUNT) - 1;

	return (struct nl_settings){
		.has = mac_is_set(&l->mac) ? all : all & ~(1u << NL_SETTING_MAC),
		.mac = l->mac,
		.promisc = l->promisc,
		.allmulti = l->allmulti,
		.mtu_bytes = l->mtu_bytes,
		.txqlen = l->txqlen,
	};
}

bool nl_settings_put(struct nl_buf *b, uint32_t ifindex, const struct nl_settings *s,
		     enum nl_setting which, uint32_t seq)
{
	struct ifinfomsg head = {.ifi_family = AF_UNSPEC, .ifi_index = (int)ifindex};

	if (which == NL_SETTING_PROMISC) {
		head.ifi_change = IFF_PROMISC;
		head.ifi_flags = s->promisc ? IFF_PROMISC : 0;
	} else if (which == NL_SETTING_ALLMULTI) {
		head.ifi_change = IFF_ALLMULTI;
		head.ifi_flags = s->allmulti ? IFF_ALLMULTI : 0;
	}
	nl_begin(b, RTM_NEWLINK, NLM_F_REQUEST, seq, &head, sizeof(head));
	if (which == NL_SETTING_MAC)
		nl_put(b, IFLA_ADDRESS, s->mac.b, sizeof(s->mac.b));
	else if (which == NL_SETTING_MTU)
		nl_put_u32(b, IFLA_MTU, s->mtu_bytes);
	else if (which == NL_SETTING_TXQLEN)
		nl_put_u32(b, IFLA_TXQLEN, s->txqlen);
	return nl_end(b);
}
