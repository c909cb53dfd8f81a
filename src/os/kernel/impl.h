/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_KERNEL_IMPL_H
#define OS_KERNEL_IMPL_H
/* Internal declarations of the files that implement os/kernel/ops.h. */

#include "os/file.h"
#include "os/filewatch.h"
#include "os/kernel/flanneld.h"
#include "os/kernel/nlsock.h"
#include "os/kernel/ops.h"
#include "os/nft/nft.h"
#include "os/ports.h"
#include "wire/nl/link.h"
#include "wire/nl/rt.h"

/* The buffer size for one batch of netlink requests. The message for an interface takes about 300
 * bytes. The message for any other object takes at most 84 bytes. */
#define KERNEL_TX_BYTES 16384

/* A cache of the host's own IPv4 routes. With the cache, kernel_ifaces() avoids a dump that
 * includes the routes to all peers. Any notification, change or route dump invalidates the cache.
 * IPv6 routes are not cached, because router advertisements change them without a notification. */
struct kept_routes {
	bool valid, with_others;
	struct host_route *v; /* the entries of ifaces.routes, followed by those of ifaces.others */
	size_t n_routes, n_others;
};

struct os {
	struct os_names names;
	struct devmap map;
	/* The interface of each role at the last lookup; ifindex 0 = none. */
	struct nl_role link[DEV__COUNT];
	/* The interfaces as the agent last saw them: in a dump, in kernel_ifaces() (the uplink), or
	 * after its own change. A notification is ignored if it shows an interface in this same
	 * state. */
	struct nl_role seen[DEV__COUNT];
	bool roles_known; /* `map` and `link` were filled after the last kernel_set_names() */
	struct nlsock request, watch;
	struct nft *nft;
	struct filewatch envfile;
	struct fw_exemptions exemptions;
	struct flanneld flanneld;
	struct ports ports;
	struct kept_routes kept_routes;
	/* The OBJECT_BIT()s of the kinds that the agent is changing. Their notifications are
	 * ignored. */
	unsigned muted;
	uint8_t rx[NLSOCK_RX_BYTES], tx[KERNEL_TX_BYTES];
};

/* Looks up again which interface has each role (enum dev). */
int kernel_roles(struct os *os, struct err *err);

/* Returns an empty buffer in os->tx. */
static inline struct nl_buf kernel_tx(struct os *os)
{
	return NL_BUF(os->tx);
}

static inline struct nl_ours kernel_ours(const struct os *os)
{
	return (struct nl_ours){
		.map = &os->map,
		.networks = {os->names.networks[0], os->names.networks[1]},
	};
}

/* Makes the full path of a sysctl: "net/ipv4/ip_forward" → "/proc/sys/net/ipv4/ip_forward".
 * os_names.proc_sys, if set, replaces "/proc/sys". */
void kernel_sysctl_path(const struct os *os, const char *path, char ret_path[FILE_PATH_SIZE]);

/* ifaces.c: returns whether br_netfilter is on for an IP family of the pods. */
bool kernel_ifaces_filtered(const struct os *os);

/* port.c: the ports of the bridge (OBJECT_PORT). */
/* Stores in *ret whether the bridge has any port. */
int kernel_port_any(struct os *os, uint32_t ifindex, bool *ret, struct err *err);
struct nl_port;
struct ip kernel_port_address(const struct nl_port *link, const struct cidr *subnet);
bool kernel_port_is_news(const struct os *os, const struct nl_msg *m);

int kernel_watch_open(struct os *os, struct err *err);
/* Returns whether an unread rtnetlink notification is waiting. */
bool kernel_watch_has_news(const struct os *os);
/* Sets the socket filter that drops irrelevant notifications. While the agent changes FDB entries
 * or neighbours, `muted` has the bit of OBJECT_FDB or OBJECT_NEIGH, and all notifications of that
 * kind are dropped. The reason is that not all of them carry our netlink port. The dump after the
 * plan finds what other programs have changed meanwhile. */
void kernel_watch_filter(struct os *os, unsigned muted);

#endif
