/* SPDX-License-Identifier: Apache-2.0 */
#include "os/probe/veth.h"

#include <linux/rtnetlink.h>
#include <net/if.h>

#include "wire/nl/port.h"

/* Sets the sending end up last, so that no packet flooded by the bridge reaches that end. */
int veth_add(struct nlsock *s, const struct nl_pod_veth *v, uint32_t end_mtu_bytes,
	     struct nl_link *ret_port)
{
	struct nl_buf b = NL_REQUEST;
	struct nl_link port = {0};
	int r;

	nl_pod_add_veth(&b, v, nlsock_seq(s));
	r = nlsock_link(s, &b, NULL);
	if (r < 0)
		return r;
	nl_link_get(&b, 0, v->host_name, nlsock_seq(s));
	r = nlsock_link(s, &b, &port);
	if (r < 0)
		return r;
	if (port.master) {
		nl_port_mute(&b, port.ifindex, nlsock_seq(s));
		r = nlsock_link(s, &b, NULL);
	}
	if (r < 0)
		return r;
	nl_link_begin(&b, RTM_NEWLINK, 0, port.peer, IFF_UP | IFF_NOARP, nlsock_seq(s));
	nl_put_u32(&b, IFLA_MTU, end_mtu_bytes);
	nl_end(&b);
	r = nlsock_link(s, &b, NULL);
	if (r == 0)
		*ret_port = port;
	return r;
}
