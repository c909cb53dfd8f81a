/* SPDX-License-Identifier: Apache-2.0 */
#include <arpa/inet.h>
#include <errno.h>
#include <linux/netlink.h>
#include <linux/rtnetlink.h>
#include <poll.h>
#include <string.h>
#include <sys/socket.h>

#include "os/kernel/bpf.h"
#include "os/kernel/culprit.h"
#include "os/kernel/impl.h"
#include "wire/nl/watch.h"

/* syscalls: setsockopt ppoll */

int kernel_watch_open(struct os *os, struct err *err)
{
	static const unsigned groups[] = {
		RTNLGRP_LINK,	    RTNLGRP_NEIGH,	RTNLGRP_IPV4_IFADDR,  RTNLGRP_IPV6_IFADDR,
		RTNLGRP_IPV4_ROUTE, RTNLGRP_IPV6_ROUTE, RTNLGRP_IPV4_NETCONF, RTNLGRP_IPV6_NETCONF,
		RTNLGRP_IPV4_RULE,  RTNLGRP_IPV6_RULE,	RTNLGRP_NEXTHOP,
	};
	int r = nlsock_open(&os->watch, NETLINK_ROUTE, os->rx, err);

	for (size_t i = 0; r == 0 && i < ARRAY_SIZE(groups); i++)
		r = nlsock_join(&os->watch, groups[i], err);
	return r;
}

/* ---- the filter for irrelevant notifications ---- */

/* Byte offsets of fields in a notification. Each datagram holds exactly one notification. */
#define AT_TYPE	   offsetof(struct nlmsghdr, nlmsg_type)
#define AT_PORT	   offsetof(struct nlmsghdr, nlmsg_pid)
#define AT_FAMILY  (NLMSG_HDRLEN + offsetof(struct ndmsg, ndm_family))
#define AT_IFINDEX (NLMSG_HDRLEN + offsetof(struct ndmsg, ndm_ifindex))

/* The indexes of instructions in the filter below. GO() computes the offset of a jump. */
#define LINKS	     8
#define DROP	     (LINKS + DEV_SECOND6 - DEV_OVERLAY + 1)
#define KEEP	     (DROP + 1)
#define GO(from, to) ((to) - (from) - 1)

/* Attaches a filter, because a busy host changes its neighbours all the time, and we make thousands
 * of changes ourselves. Most notifications of our changes contain our netlink port. Notifications
 * of FDB entries and deleted neighbours do not, so the filter drops all of them while we make such
 * changes. BPF loads in network byte order and netlink uses host order, hence htonl(). */
void kernel_watch_filter(struct os *os, unsigned muted)
{
	const uint8_t fdb = muted & OBJECT_BIT(OBJECT_FDB) ? GO(6, DROP) : 0;
	const uint8_t neigh = muted & OBJECT_BIT(OBJECT_NEIGH) ? GO(6, DROP) : 0;
	struct sock_filter f[] = {
		LOAD(BPF_W, AT_PORT),
		JUMP_EQ(htonl(os->request.port), GO(1, DROP), 0),
		LOAD(BPF_H, AT_TYPE),
		JUMP_EQ(htons(RTM_NEWNEIGH), 1, 0),
		JUMP_EQ(htons(RTM_DELNEIGH), 0, GO(4, KEEP)),
		LOAD(BPF_B, AT_FAMILY),
		JUMP_EQ(AF_BRIDGE, fdb, neigh),
		LOAD(BPF_W, AT_IFINDEX),
		[DROP] = RETURN(0),
		[KEEP] = RETURN(UINT32_MAX),
	};
	struct sock_fprog prog = {.len = ARRAY_SIZE(f), .filter = f};

	for (uint8_t line = LINKS; line < DROP; line++) {
		const uint32_t ifindex = os->map.dev[DEV_OVERLAY + line - LINKS].ifindex;

		f[line] = (struct sock_filter)JUMP_EQ(htonl(ifindex), GO(line, KEEP), 0);
	}
	/* Ignores a failure, because without the filter the agent only wakes up more often. */
	(void)setsockopt(os->watch.fd, SOL_SOCKET, SO_ATTACH_FILTER, &prog, sizeof(prog));
	os->muted = muted;
}

/* ---- reading ---- */

bool kernel_watch_has_news(const struct os *os)
{
	return ppoll(&(struct pollfd){os->watch.fd, POLLIN}, 1, &(struct timespec){0}, NULL) != 0;
}

struct reading {
	const struct os *os;
	struct nl_watch watch;
	struct os_notice notice;
	uint32_t port; /* the netlink port of the process that made the last foreign change */
};

static int on_message(void *arg, const struct nl_msg *m)
{
	struct reading *r = arg;
	struct nl_news news = {0};

	if (m->port == r->os->request.port)
		return 0;
	nl_watch_decode(m, &r->watch, &news);
	if (kernel_port_is_news(r->os, m)) {
		news.kinds |= OBJECT_BIT(OBJECT_PORT);
		news.port = m->port;
	}
	r->notice.kinds |= news.kinds;
	r->notice.uplink |= news.uplink;
	r->notice.host |= news.host;
	if (news.port)
		r->port = news.port;
	return 0;
}

int kernel_watch_read(struct os *os, int fd, struct os_notice *ret)
{
	struct reading reading = {
		.os = os,
		.watch = {.ours = kernel_ours(os),
			  .seen = os->seen,
			  .host_routes = os->names.host_routes},
	};
	int r;

	if (fd == os->envfile.fd) {
		*ret = (struct os_notice){.kinds = OBJECT_BIT(OBJECT_ENVFILE)};
		return filewatch_read(&os->envfile);
	}
	if (fd != os->watch.fd)
		return nft_watch_read(os->nft, ret);
	os->kept_routes.valid = false;
	r = nlsock_drain(&os->watch, on_message, &reading);
	if (r == -ENOBUFS) {
		reading.notice.lost = reading.notice.uplink = true;
		reading.notice.kinds = OBJECT_ALL;
	} else if (r < 0) {
		return r;
	}
	if (reading.notice.kinds == 0 && !reading.notice.uplink && !reading.notice.host)
		return 0;
	culprit_lookup(reading.port, NULL, &reading.notice.who);
	*ret = reading.notice;
	return 1;
}
