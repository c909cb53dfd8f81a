/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the node's routes, interfaces and addresses for the portmap plugin. */
#include <errno.h>
#include <linux/rtnetlink.h>
#include <string.h>

#include "cni/chain/portmap.h"
#include "os/netns.h"
#include "os/nft/hostports.h"
#include "wire/nl/lookup.h"

bool portmap_route(struct pod *p, const struct hostport *of, struct hostports_route *r)
{
	const struct nl_lookup_packet packet = {.to = of->pod};
	struct nl_route route = {0};
	struct nl_link link;

	if (ip_is_set(&of->pod) &&
	    (nlsock_route(&p->host, &packet, &route) < 0 || route.type != RTN_UNICAST))
		return false;
	if (!route.oif || route.oif != r->ifindex) {
		if (route.oif && pod_link(&p->host, route.oif, "the pod's link", &link, NULL) != 0)
			return false;
		memcpy(r->link, route.oif ? link.name : of->link, sizeof(r->link));
		r->localnet = hostports_localnet(r->link);
		r->ifindex = route.oif;
	}
	r->pod = of->pod;
	r->direct = route.oif && !ip_is_set(&route.via) && !route.indirect;
	r->added = false;
	return true;
}

/* Returns whether the pod sends to its own subnet through its gateway (core/cni/plan_bridge.h). */
static bool is_routed(struct pod *p, const struct call *c, const struct cidr *pod)
{
	const struct cidr subnet = cidr_masked(pod);
	struct nl_route *routes = NULL;
	bool routed = false;
	size_t n = 0;

	if (p->netns_fd < 0 && netns_open(c->env.netns, &p->netns_fd, NULL) != 0)
		return false;
	if (pod_enter(p, NULL) == 0)
		routed = pod_routes(&p->inside, c->arena, &routes, &n, NULL) == 0;
	pod_leave(p, NULL);
	for (size_t i = 0; routed && i < n; i++)
		routed = !cidr_eq(&routes[i].dst, &subnet) || ip_is_set(&routes[i].via);
	return routed;
}

const char *portmap_bridge(struct pod *p, const struct call *c, const struct cidr *pod)
{
	struct hostports_route r = {0};

	if (pod_is_filtered(!ip_is_v4(&pod->ip)) ||
	    !portmap_route(p, &(struct hostport){.pod = pod->ip}, &r) || !r.direct ||
	    is_routed(p, c, pod))
		return NULL;
	return arena_strdup(c->arena, r.link);
}

struct addresses {
	struct arena *a;
	/* Two entries: kube-proxy's IPVS interface, and all other interfaces. */
	struct iface *links;
	struct iface_addr *v[2];
	size_t room[2];
};

static int on_addr(void *arg, const struct nl_msg *m)
{
	struct addresses *x = arg;
	struct nl_addr addr;

	if (nl_addr_decode(m, &addr) == 0) {
		const bool other = addr.ifindex != x->links[0].ifindex;
		struct iface *link = &x->links[other];

		link->addrs = x->v[other] = arena_room(x->a, x->v[other], link->n_addrs,
						       &x->room[other], sizeof(*link->addrs));
		x->v[other][link->n_addrs++] = (struct iface_addr){.cidr = addr.cidr};
	}
	return 0;
}

/* Accepts an interrupted dump of the addresses, because kube-proxy may keep adding addresses for
 * minutes. The agent corrects the tables later. */
int portmap_addresses(struct pod *p, bool v6, struct arena *a, struct ifaces *ret, struct err *err)
{
	struct addresses x = {.a = a, .links = arena_array(a, struct iface, 2)};
	struct nl_buf b = NL_REQUEST;
	struct nl_link ipvs;
	const int r = pod_link(&p->host, 0, HOSTPORTS_IPVS_LINK, &ipvs, err);

	*ret = (struct ifaces){.ifaces = x.links, .n_ifaces = 2};
	if (r != 0)
		return MIN(r, 0);
	x.links[0] = (struct iface){.ifindex = ipvs.ifindex, .name = HOSTPORTS_IPVS_LINK};
	nl_pod_dump_addrs(&b, v6, 0, nlsock_seq(&p->host));
	return nlsock_dump(&p->host, &b, on_addr, &x, err) < 0 ? -EIO : 0;
}
