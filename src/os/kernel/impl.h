/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_KERNEL_IMPL_H
#define OS_KERNEL_IMPL_H
/* What the files behind os/kernel/ops.h share. Not for other files. */

#include "os/file.h"
#include "os/filewatch.h"
#include "os/kernel/flanneld.h"
#include "os/kernel/nlsock.h"
#include "os/kernel/ops.h"
#include "os/nft/nft.h"
#include "os/ports.h"
#include "wire/nl/link.h"
#include "wire/nl/rt.h"

/* The buffer size for one batch. The message for an interface takes about 300 bytes, that for any
 * other object at most 84. */
#define KERNEL_TX_BYTES 16384

/* A cache of the host's own IPv4 routes, which saves kernel_ifaces() a dump that includes the
 * routes of all peers. Any notification, change or route dump invalidates it. IPv6 routes are not
 * cached, because router advertisements change them without a notification. */
struct kept_routes {
	bool valid, with_others;
	struct host_route *v; /* first ifaces.routes, then ifaces.others */
	size_t n_routes, n_others;
};

struct os {
	struct os_names names;
	struct devmap map;
	struct nl_role link[DEV__COUNT]; /* as last looked up; ifindex 0 = it does not exist */
	/* The interfaces as the agent last saw them: in a dump, in kernel_ifaces() (the uplink), or
	 * after its own change. The watch ignores a notification that shows no difference to
	 * these. */
	struct nl_role seen[DEV__COUNT];
	bool roles_known; /* `map` and `link` were filled after the last set_names() */
	struct nlsock request, watch;
	struct nft *nft;
	struct filewatch envfile;
	struct fw_exemptions exemptions;
	struct flanneld flanneld;
	struct ports ports;
	struct kept_routes kept_routes;
	unsigned muted; /* OBJECT_BIT()s that the watch ignores, because we are changing them */
	uint8_t rx[NLSOCK_RX_BYTES], tx[KERNEL_TX_BYTES];
};

/* Looks up the link of each role again. */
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
/* Stores in `ret` whether the bridge has any port. */
int kernel_port_any(struct os *os, uint32_t ifindex, bool *ret, struct err *err);
struct nl_port;
struct ip kernel_port_address(const struct nl_port *link, const struct cidr *subnet);
bool kernel_port_is_news(const struct os *os, const struct nl_msg *m);

int kernel_watch_open(struct os *os, struct err *err);
/* Returns whether an unread rtnetlink notification is waiting. */
bool kernel_watch_has_news(const struct os *os);
/* Sets the socket filter that drops irrelevant notifications. While we change FDB entries or
 * neighbours, `muted` has OBJECT_FDB or OBJECT_NEIGH, because not all of these notifications carry
 * our netlink port. The dump after the plan finds what others have changed meanwhile. */
void kernel_watch_filter(struct os *os, unsigned muted);

#endif
