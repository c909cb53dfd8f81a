/* SPDX-License-Identifier: Apache-2.0 */
#include "os/doctor/pod_network.h"

#include <ifaddrs.h>
#include <linux/netlink.h>
#include <net/if.h>
#include <netinet/in.h>
#include <stdio.h>
#include <string.h>

#include "os/doctor/agent.h"
#include "os/file.h"
#include "os/kernel/nlsock.h"
#include "wire/envfile.h"
#include "wire/nl/link.h"
#include "wire/nl/rt.h"

/* syscalls: socket bind getsockname sendto recvmsg openat fstat read close */

#define PORT_DEFAULT 8472 /* flannel's */

static void read_subnets(struct pod_network *n)
{
	struct envfile_previous env = {0};
	char text[4096];

	if (file_read(agent_place.subnet_file, text, sizeof(text), NULL) != 0)
		return;
	envfile_decode_previous(text, strlen(text), &env);
	n->of[IPV4].network = env.network;
	n->of[IPV4].subnet = env.subnet;
	n->of[IPV6].network = env.network6;
	n->of[IPV6].subnet = env.subnet6;
	n->known = cidr_is_set(&env.subnet) || cidr_is_set(&env.subnet6);
}

struct search {
	struct pod_network *net;
	struct devmap map; /* with the links of the overlay */
	bool v6;
};

static int on_link(void *arg, const struct nl_msg *m)
{
	struct search *s = arg;
	struct nl_link l;
	const struct link_vxlan *v = &l.link.vxlan;
	bool v6;

	if (nl_link_decode(m, &s->map, &l) < 0 || l.port || l.link.kind != LINK_VXLAN ||
	    strncmp(l.link.name, "flannel", strlen("flannel")) != 0 || !ip_is_set(&v->local))
		return 0;
	if (agent_place.mark[0] && strncmp(l.link.alias, "loden", strlen("loden")) == 0 &&
	    strcmp(l.link.alias, agent_place.mark) != 0)
		return 0; /* of another agent */
	v6 = !ip_is_v4(&v->local);
	s->net->port = v->port;
	s->net->of[v6].ip = v->local;
	text_copy(s->net->of[v6].overlay, LINK_NAME_SIZE, l.link.name);
	s->map.dev[dev_overlay(v6)].ifindex = l.ifindex;
	return 0;
}

static int on_fdb(void *arg, const struct nl_msg *m)
{
	struct search *s = arg;
	struct nl_ours ours = {.map = &s->map};
	struct pod_network_family *f = &s->net->of[s->v6];
	struct nl_object o;

	if (nl_rt_decode(m, &ours, &o) == 0 && o.object.kind == OBJECT_FDB &&
	    f->n_peers < POD_NETWORK_PEERS && ip_is_set(&o.fdb.dst))
		f->peers[f->n_peers++] = o.fdb.dst;
	return 0;
}

static void read_overlay(struct pod_network *n)
{
	static uint8_t rx[NLSOCK_RX_BYTES];
	static struct search s;
	struct nlsock sock = NLSOCK_CLOSED;
	uint8_t bytes[256];
	struct nl_buf b = NL_BUF(bytes);
	struct err ignored = {0};

	s = (struct search){.net = n};
	if (nlsock_open(&sock, NETLINK_ROUTE, rx, &ignored) < 0)
		return;
	nl_link_dump(&b, nlsock_seq(&sock));
	nlsock_dump(&sock, &b, on_link, &s, &ignored);
	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		uint32_t ifindex = s.map.dev[dev_overlay(v6)].ifindex;

		b = NL_BUF(bytes);
		s.v6 = v6;
		if (ifindex && nl_rt_dump(&b, OBJECT_FDB, ifindex, v6, nlsock_seq(&sock)) == 0)
			nlsock_dump(&sock, &b, on_fdb, &s, &ignored);
	}
	nlsock_close(&sock);
}

/* The link of the first default route. */
static void find_default(char ret[LINK_NAME_SIZE])
{
	FILE *f = fopen("/proc/net/route", "re");
	char line[300], name[LINK_NAME_SIZE];
	unsigned dst;

	while (f && !ret[0] && fgets(line, sizeof(line), f)) {
		if (sscanf(line, "%15s %8x", name, &dst) == 2 && dst == 0)
			text_copy(ret, LINK_NAME_SIZE, name);
	}
	if (f)
		fclose(f);
}

static struct ip ip_of(const struct sockaddr *a)
{
	if (a && a->sa_family == AF_INET)
		return ip_from_bytes(&((const struct sockaddr_in *)(const void *)a)->sin_addr, 4);
	if (a && a->sa_family == AF_INET6)
		return ip_from_bytes(&((const struct sockaddr_in6 *)(const void *)a)->sin6_addr,
				     16);
	return (struct ip){0};
}

/* The bridge has an address in the node's subnet. So has the overlay: the first one. */
static void take_address(struct pod_network_family *f, const struct ip *ip, const char *link,
			 const char *fallback)
{
	if (!ip_is_set(&f->ip) && strcmp(link, fallback) == 0)
		f->ip = *ip;
	if (ip_eq(ip, &f->ip))
		text_copy(f->uplink, LINK_NAME_SIZE, link);
	else if (cidr_is_set(&f->subnet) && cidr_contains(&f->subnet, ip) &&
		 !ip_eq(ip, &f->subnet.ip))
		text_copy(f->bridge, LINK_NAME_SIZE, link);
}

void pod_network_read(struct pod_network *ret)
{
	char fallback[LINK_NAME_SIZE] = "";
	struct ifaddrs *all = NULL;

	*ret = (struct pod_network){0};
	read_subnets(ret);
	read_overlay(ret);
	if (!ret->known && !ret->port)
		ret->port = PORT_DEFAULT;
	find_default(fallback);
	if (getifaddrs(&all) < 0)
		return;
	for (const struct ifaddrs *a = all; a; a = a->ifa_next) {
		struct ip ip = ip_of(a->ifa_addr);

		if (ip_is_set(&ip))
			take_address(&ret->of[!ip_is_v4(&ip)], &ip, a->ifa_name, fallback);
	}
	freeifaddrs(all);
}
