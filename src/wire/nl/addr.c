/* SPDX-License-Identifier: Apache-2.0 */
#include <linux/if_addr.h>
#include <linux/rtnetlink.h>
#include <sys/socket.h>

#include "wire/nl/rt_impl.h"

int nl_addr_object(const struct nl_msg *m, const struct nl_ours *ours, struct nl_object *ret)
{
	struct nl_addr a;
	const int r = nl_addr_decode(m, &a);
	enum dev dev;

	if (r != 0)
		return r;
	dev = devmap_find(ours->map, a.ifindex);
	/* Ignore addresses of other programs' links and of the uplink. Also ignore IPv6 link-local
	 * addresses, which the kernel gives to each link that is up. */
	if (dev == DEV_NONE || dev == DEV_UPLINK ||
	    (!ip_is_v4(&a.cidr.ip) && ip_is_link_local(&a.cidr.ip)))
		return NL_NOT_OURS;
	ret->addr = (struct addr){.dev = dev, .cidr = a.cidr};
	ret->object = (struct object){.kind = OBJECT_ADDR, .addr = &ret->addr};
	return 0;
}

void nl_addr_encode(struct nl_buf *b, const struct op *op, uint32_t ifindex, uint32_t seq)
{
	const struct cidr *c = &op->object.addr->cidr;
	struct ifaddrmsg head = {
		.ifa_family = ip_is_v4(&c->ip) ? AF_INET : AF_INET6,
		.ifa_prefixlen = c->len,
		/* Skip duplicate address detection, which delays packets for a second. No other
		 * node has addresses of this subnet. */
		.ifa_flags = ip_is_v4(&c->ip) ? 0 : IFA_F_NODAD,
		/* The kernel must not choose a relay address as the source of other packets. */
		.ifa_scope = wg_peer_is_relay_address(&c->ip) ? RT_SCOPE_HOST : RT_SCOPE_UNIVERSE,
		.ifa_index = ifindex,
	};

	nl_begin(b, op->verb == OP_DEL ? RTM_DELADDR : RTM_NEWADDR, nl_op_flags(op), seq, &head,
		 sizeof(head));
	nl_put_ip(b, IFA_LOCAL, &c->ip);
	nl_put_ip(b, IFA_ADDRESS, &c->ip);
	/* Set the broadcast address, as flannel and the CNI plugins do. /31 and /32 have no
	 * broadcast address (RFC 3021). */
	if (op->verb != OP_DEL && ip_is_v4(&c->ip) && c->len < 31) {
		struct ip last = cidr_last(c);

		nl_put_ip(b, IFA_BROADCAST, &last);
	}
}
