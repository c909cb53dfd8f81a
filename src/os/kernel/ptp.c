/* SPDX-License-Identifier: Apache-2.0 */
#include "os/kernel/ptp.h"

#include <errno.h>
#include <linux/netlink.h>

#include "os/kernel/impl.h"
#include "wire/nl/pod.h"

struct search {
	const struct cidr *subnets;
	uint32_t ifindex;
	bool found;
};

static int on_address(void *arg, const struct nl_msg *m)
{
	struct search *s = arg;
	struct nl_addr a;

	s->found |= nl_addr_decode(m, &a) == 0 && a.ifindex == s->ifindex &&
		    port_is_ptp_gateway(&a.cidr, s->subnets);
	return 0;
}

/* Opens a separate netlink socket, because the caller may be in the middle of an interface dump. */
bool ptp_link_has_gateway(uint32_t ifindex, const struct cidr subnets[IPV__COUNT])
{
	_cleanup_(nlsock_close) struct nlsock sock = NLSOCK_CLOSED;
	struct search s = {subnets, ifindex};
	uint8_t rx[NLSOCK_RX_BYTES];

	if (nlsock_open(&sock, NETLINK_ROUTE, rx, NULL) < 0)
		return false;
	for (int v6 = 0; v6 < IPV__COUNT && !s.found; v6++) {
		struct nl_buf b = NL_REQUEST;

		if (cidr_is_set(&subnets[v6]) &&
		    nl_pod_dump_addrs(&b, v6, ifindex, nlsock_seq(&sock)))
			nlsock_dump(&sock, &b, on_address, &s, NULL);
	}
	return s.found;
}

bool ptp_has_gateway(const struct port *link, const struct cidr subnets[IPV__COUNT])
{
	return link->pod && link->place == PORT_OFF && ptp_link_has_gateway(link->ifindex, subnets);
}

struct port *ptp_add_link(struct ports *ports, const struct nl_port *link,
			  const struct cidr subnets[IPV__COUNT])
{
	struct port seen = link->port, *ours = ports_link(ports, &seen, link->alias);

	if (ours || !ptp_has_gateway(&seen, subnets))
		return ours;
	seen.place = PORT_PTP;
	return ports_link(ports, &seen, link->alias);
}

struct listing {
	struct ports *ports;
	const struct cidr *subnets;
};

/* Adds the interface to the list if it belongs to a ptp pod. The bridge's name is left empty, so
 * that no bridge port is added. */
static int on_link(void *arg, const struct nl_msg *m)
{
	static const struct devmap no_bridge;
	const struct listing *l = arg;
	struct nl_port link;
	struct port *pod;

	if (nl_port_decode(m, &no_bridge, &link) != 0 || link.port.place != PORT_OFF)
		return 0;
	pod = ptp_add_link(l->ports, &link, l->subnets);
	for (int v6 = 0; pod && v6 < IPV__COUNT; v6++) {
		if (!ip_is_set(&pod->ip[v6]))
			pod->ip[v6] = kernel_port_address(&link, &l->subnets[v6]);
	}
	return 0;
}

int ptp_list(const char *run_dir, const struct cidr subnets[IPV__COUNT], struct ports *ret,
	     struct err *err)
{
	_cleanup_(nlsock_close) struct nlsock sock = NLSOCK_CLOSED;
	struct nl_buf b = NL_REQUEST;
	uint8_t rx[NLSOCK_RX_BYTES];
	int r = nlsock_open(&sock, NETLINK_ROUTE, rx, err);

	*ret = (struct ports){0};
	if (r < 0)
		return r;
	ports_open(ret, run_dir, "");
	nl_link_dump(&b, nlsock_seq(&sock));
	r = nlsock_dump(&sock, &b, on_link, &(struct listing){ret, subnets}, err);
	return r == NLSOCK_INTERRUPTED ? err_set(err, -EAGAIN, "links keep changing") : r;
}
