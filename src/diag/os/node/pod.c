/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/os/node/pod.h"

#include <linux/netlink.h>
#include <net/if_arp.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include "diag/os/node/ptp_pods.h"
#include "os/file.h"
#include "os/kernel/cleanup.h"
#include "os/kernel/nlsock.h"
#include "os/netns.h"
#include "os/proc.h"
#include "os/sockaddr.h"
#include "wire/nl/between.h"
#include "wire/nl/link.h"
#include "wire/nl/pod.h"

/* The directories in which runtimes mount network namespaces: the first for containerd and CRI-O,
 * the second for Docker. */
static const char *const mounts[] = {"/run/netns", "/run/docker/netns"};

struct search {
	/* The pod address to find; NULL = run cleanup_sweep() in each pod instead. */
	const struct ip *ip;
	struct pod_netns *ret;
	int own;
	/* The inode of the namespace that was checked last. Skipping it saves time, because a pod's
	 * processes have adjacent PIDs. */
	uint64_t last;
	uint32_t ifindex;
	uint8_t rx[NLSOCK_RX_BYTES];
};

/* Returns whether the current network namespace has the address `ip`. The test is bind(), which
 * fails for a non-local address. */
static bool has_address(const struct ip *ip)
{
	union sockaddr_ip addr;
	socklen_t n = sockaddr_fill(ip, 0, &addr);
	int fd = socket(addr.any.sa_family, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	bool found;

	if (fd < 0)
		return false;
	setsockopt(fd, IPPROTO_IP, IP_BIND_ADDRESS_NO_PORT, &(int){1}, sizeof(int));
	found = bind(fd, &addr.any, n) == 0;
	close(fd);
	return found;
}

/* ---- the node's end of the pod's veth ---- */

static int on_addr(void *arg, const struct nl_msg *m)
{
	struct search *s = arg;
	struct nl_addr a;

	if (nl_addr_decode(m, &a) == 0 && ip_eq(&a.cidr.ip, s->ip))
		s->ifindex = a.ifindex;
	return 0;
}

static int on_link(void *arg, const struct nl_msg *m)
{
	struct search *s = arg;
	struct nl_link l;

	if (nl_link_decode(m, &l) != 0 || l.kind != NL_LINK_VETH)
		return 0;
	s->ret->port = l.peer;
	s->ret->mtu_bytes = l.mtu_bytes;
	text_copy(s->ret->link, sizeof(s->ret->link), l.name);
	return 0;
}

static void find_port(struct search *s)
{
	struct nlsock sock = NLSOCK_CLOSED;
	struct nl_buf b = NL_REQUEST;
	struct nl_ack ack;

	if (nlsock_open(&sock, NETLINK_ROUTE, s->rx, NULL) == 0) {
		nl_pod_dump_addrs(&b, !ip_is_v4(s->ip), 0, nlsock_seq(&sock));
		nlsock_dump(&sock, &b, on_addr, s, NULL);
		b.len = 0;
		if (s->ifindex && nl_link_get(&b, s->ifindex, NULL, nlsock_seq(&sock)))
			nlsock_request(&sock, &b, on_link, s, &ack);
	}
	nlsock_close(&sock);
}

/* ---- the namespaces ---- */

static void look(struct search *s, const char *path)
{
	int fd;

	if (s->ret->fd >= 0 || netns_open(path, &fd, NULL) != 0)
		return;
	if (netns_inode(fd) != s->last && netns_inode(fd) != netns_inode(s->own) &&
	    netns_enter(fd, NULL) == 0) {
		if (!s->ip) {
			cleanup_sweep();
		} else if (has_address(s->ip)) {
			s->ret->fd = fd;
			find_port(s);
		}
		if (netns_enter(s->own, NULL) < 0)
			_exit(3); /* all later facts would wrongly describe the pod */
	}
	s->last = netns_inode(fd);
	if (s->ret->fd != fd)
		close(fd);
}

static void look_in(struct search *s, const char *dir)
{
	char path[FILE_PATH_SIZE];
	const struct dirent *e;
	DIR *d = opendir(dir);

	while (d && (e = readdir(d))) {
		if (e->d_name[0] == '.')
			continue;
		look(s, file_in_dir(dir, e->d_name, path));
	}
	if (d)
		closedir(d);
}

bool pod_may_enter(void)
{
	_cleanup_(file_close) int own = -1;

	return netns_open_own(&own, NULL) == 0 && netns_enter(own, NULL) == 0;
}

void pod_find(const struct ip *ip, struct pod_netns *ret)
{
	_cleanup_(proc_end) DIR *at = NULL;
	static struct search s;
	char path[32];

	*ret = (struct pod_netns){.fd = -1};
	s = (struct search){.ip = ip, .ret = ret};
	if (netns_open_own(&s.own, NULL) < 0)
		return;
	for (size_t i = 0; i < ARRAY_SIZE(mounts); i++)
		look_in(&s, mounts[i]);
	for (int pid; ip && ret->fd < 0 && proc_next(&at, "/proc", &pid);) {
		snprintf(path, sizeof(path), "/proc/%d/ns/net", pid);
		look(&s, path);
	}
	close(s.own);
}

void pod_sweep_all(void)
{
	pod_find(NULL, &(struct pod_netns){0});
}

void pod_netns_close(struct pod_netns *pod)
{
	file_close(&pod->fd);
}

bool pod_next_process(int fd, DIR **at, int *ret_pid)
{
	struct stat s;

	while (fd >= 0 && proc_next(at, "/proc", ret_pid)) {
		if (stat(FACT_NAME("/proc/%d/ns/net", *ret_pid), &s) == 0 &&
		    s.st_ino == netns_inode(fd))
			return true;
	}
	return false;
}

/* ---- finding a pod without entering its namespace ---- */

static void describe(struct search *s, const struct nl_list *links, const char *list,
		     struct text *facts)
{
	struct nl_link l;

	for (const struct nl_msg *m = links->v; m < links->v + links->n; m++) {
		if (nl_link_decode(m, &l) != 0 || l.type == ARPHRD_LOOPBACK)
			continue;
		if (l.ifindex == s->ifindex && l.kind == NL_LINK_VETH)
			on_link(s, m);
		else if (l.up)
			facts_add(facts, FACT_NAME("%s/%s", list, FACT_PART(l.name)), "%s mtu %u%s",
				  l.kind ? nl_link_kind_names[l.kind] : "other", l.mtu_bytes,
				  l.ifindex == s->ifindex ? " address" : "");
	}
}

void pod_look(const struct ip *ip, const char *list, struct pod_netns *ret, struct text *facts)
{
	_cleanup_(nlsock_close) struct nlsock sock = NLSOCK_CLOSED;
	_cleanup_(arena_fini) struct arena a = {0};
	struct nl_list ports = {&a}, links = {&a};
	struct nl_buf b = NL_REQUEST;
	static struct search s;
	struct between_link port = {0};

	s = (struct search){.ip = ip, .ret = ret};
	if (nlsock_open(&sock, NETLINK_ROUTE, s.rx, NULL) < 0 ||
	    !nl_link_dump(&b, nlsock_seq(&sock)))
		return;
	nlsock_list(&sock, &b, &ports, NULL);
	for (size_t i = 0; i < ports.n && !s.ifindex; i++) {
		struct nl_link l;

		/* Skip interfaces that are not pod ports. If the node is a container, its uplink
		 * also leads to another namespace. */
		if (!between_decode_link(&ports.v[i], &port) || port.namespace < 0 ||
		    nl_link_decode(&ports.v[i], &l) != 0 ||
		    (!l.master && l.ifindex != ptp_pods_link(ip)))
			continue;
		b.len = 0;
		between_get_addresses_in(&b, nlsock_seq(&sock), port.namespace, !ip_is_v4(ip));
		nlsock_dump(&sock, &b, on_addr, &s, NULL);
	}
	b.len = 0;
	if (s.ifindex && between_get_links_in(&b, nlsock_seq(&sock), port.namespace) &&
	    nlsock_list(&sock, &b, &links, NULL) == 0)
		describe(&s, &links, list, facts);
}

/* ---- entering a namespace ---- */

static int node_fd = -1; /* the node's network namespace, while this process is in another one */

bool pod_netns_is_entered(void)
{
	return node_fd >= 0;
}

bool pod_netns_enter(int fd)
{
	if (fd >= 0)
		return (node_fd >= 0 || netns_open_own(&node_fd, NULL) == 0) &&
		       netns_enter(fd, NULL) == 0;
	if (node_fd >= 0 && netns_enter(node_fd, NULL) < 0)
		_exit(3); /* all later facts would wrongly describe the pod */
	file_close(&node_fd);
	return true;
}
