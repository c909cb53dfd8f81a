/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_KERNEL_OPS_H
#define OS_KERNEL_OPS_H
/* The functions through which the agent reads and changes the kernel's state.
 *
 * kernel_open() (os/kernel/kernel.h) makes the struct os that these functions need. All calls
 * complete before they return, within microseconds or milliseconds. Only the wait for events is in
 * the loop (os/loop.h). This layer makes no decisions: the layer core chooses what to dump and what
 * to apply.
 *
 * A plan names roles, not interface indexes ("the VXLAN link", enum dev). The agent assigns an
 * interface name to each role with kernel_set_names(). Indexes are looked up here and may change at
 * any time. */

#include "base/arena.h"
#include "base/err.h"
#include "model/firewall/fw_exempt.h"
#include "model/health/status.h"
#include "model/hostport.h"
#include "model/plan.h"
#include "model/uplink.h"

struct os; /* opaque; kernel_open() in os/kernel/kernel.h creates it */

/* The interface names by role, and the marks of our objects. All pointers must stay valid until the
 * next kernel_set_names(). */
struct os_names {
	char dev[DEV__COUNT][LINK_NAME_SIZE]; /* "" = no link has this role now */
	/* The alias that marks Loden's interfaces. If no interface has the name of a role, an
	 * interface with this alias gets the role: it was renamed, or the VNI has changed. If the
	 * alias is "", interfaces are found by name only. */
	char link_alias[LINK_ALIAS_SIZE];
	/* If true, dumps also find overlay interfaces that an earlier configuration has left
	 * behind. These have our alias, but none of the names in `dev`. They get the free roles of
	 * the second transport. */
	bool leftovers;
	bool leftovers6; /* dump IPv6 routes even if the cluster has no IPv6 network */
	/* The names of our nftables tables, indexed by role (see nft_role_of()). */
	char tables[NFT_ROLE_OTHERS][FW_NAME_SIZE];
	/* The comment that marks our accept rules in foreign chains. */
	char fw_comment[FW_COMMENT_SIZE];
	/* The cluster's IPv4 and IPv6 pod networks. Either may be unset. Firewall rules that cannot
	 * drop packets of these networks are ignored. Foreign routes into these networks are
	 * included in dumps. */
	struct cidr networks[2];
	/* This node's pod subnets. A dump of ports reports each ptp pod's addresses in these
	 * subnets. */
	struct cidr pod_subnets[IPV__COUNT];
	/* A dump of ports also reports the addresses of pods on the bridge. */
	bool all_pod_addresses;
	/* If set, a dump reports a pod with an address in this subnet as stranded
	 * (model/port.h). */
	struct cidr foreign_subnet;
	/* If set, a dump reports a pod with an address in this network as stranded (model/port.h),
	 * unless the pod also has an address in pod_subnets. */
	struct cidr unchecked_network;
	bool no_port_isolation; /* the CNI configuration is known not to request port isolation */
	bool masquerades; /* if true, dumps search for rules that exempt pods from masquerading */
	/* True if the host's routes decide how peers are reached. Changes of these routes are then
	 * reported. */
	bool host_routes;
	/* Describes the overlay packets that arrive from peers. Rules at the input hook that cannot
	 * drop such packets are ignored. */
	struct fw_arrival arrival;
	/* WireGuard's private and pre-shared keys; NULL = none. */
	const struct wg_key *private_key, *psk;
	const char *envfile_path;
	/* The directory of the file that lists the bridge's ports; NULL = no file. */
	const char *run_dir;
	const char *proc_sys; /* the directory of sysctls; NULL = /proc/sys */
	/* The sysctls that a dump reads. Only their paths are used. */
	const struct sysctl *sysctls;
	size_t n_sysctls;
};

/* Records which pod owns the interface `link`, and the pod's addresses (struct port). Returns the
 * port, which is valid until the next dump. Returns NULL if `link` is not known to be one of our
 * pod interfaces. */
const struct port *kernel_port_set_owner(struct os *os, const char *link, uint64_t owner,
					 const struct ip ip[IPV__COUNT]);

/* Called for each object that a dump finds. The object is valid only during the call. */
typedef void os_object_fn(void *arg, const struct object *o);

struct os_dump {
	unsigned kinds; /* the OBJECT_BIT()s of the kinds to dump */
	os_object_fn *fn;
	void *arg;
	/* True for a dump that the planner does not get. Notifications then still report the
	 * changes that this dump has seen. */
	bool peek;
};

/* What a dump of the firewall finds in addition to the objects. */
struct os_taken {
	struct culprit flanneld; /* flannel's agent; pid 0 = it does not run on this node */
	/* The rules that exempt pods from masquerading, owned by struct os. NULL if the dump has
	 * not searched for them. */
	const struct fw_exemptions *exemptions;
	/* A bit for each other NetworkPolicy enforcer (fw_enforcers) that was found. Set only if
	 * OBJECT_FW_CHAIN was dumped. */
	unsigned enforcers;
	/* Whether another program may have changed the policy table, whose set elements are not
	 * dumped. */
	enum nft_doubt policy_doubt;
	/* The dump may show host port changes that no notification has reported yet. */
	bool hostports_ahead;
};

#define OS_WATCH_FDS 3 /* one descriptor each for rtnetlink, nf_tables and subnet.env */

/* A summary of the notifications that one kernel_watch_read() has read. */
struct os_notice {
	unsigned kinds; /* the OBJECT_BIT()s of the kinds that have changed */
	bool uplink;	/* the host's own links, addresses or routes changed */
	bool host; /* an address has changed on lo, or on an interface without a role (enum dev) */
	/* Notifications were lost (ENOBUFS), so anything may have changed. `kinds` is then
	 * OBJECT_ALL. */
	bool lost;
	/* The process that made the last foreign change; pid 0 = the kernel, or unknown. */
	struct culprit who;
	/* Host port changes, valid until the next read; NULL = none. */
	const struct hostport_news *hostports;
};

void kernel_set_names(struct os *os, const struct os_names *names);

/* Calls what->fn for each of our objects of the kinds in `what`. If the kernel interrupts a dump
 * (NLM_F_DUMP_INTR), the dump is repeated, at most LIMIT_DUMP_TRIES times. An object can then be
 * passed several times, and its last version counts. After an error, ignore all objects. */
int kernel_dump(struct os *os, const struct os_dump *what, struct os_taken *ret_taken,
		struct err *err);

/* Returns the interface of each role, as of the last dump or apply. The result belongs to `os`. */
const struct devmap *kernel_devmap(struct os *os);

/* Runs the plan's ops in order, in batches. A failed op does not stop the others. The list of
 * failures is allocated in `a`. Returns 0 even if ops have failed, and -errno if the kernel does
 * not answer. */
int kernel_apply(struct os *os, const struct plan *plan, struct arena *a,
		 const struct op_failure **ret_failures, size_t *ret_n_failures, struct err *err);

/* Lists all interfaces with their addresses, the host's routes, and the route to `reach` if that
 * address is set. */
int kernel_ifaces(struct os *os, const struct ip *reach, struct arena *a, struct ifaces *ret_ifaces,
		  struct err *err);

/* Updates the field `on_link` in the routes of `s` by route lookups in the kernel. Does nothing if
 * s->of_pods is set. */
void kernel_ifaces_segment(struct os *os, uint32_t ifindex, struct segment *s);

/* Stores the descriptors that become readable when something has changed. They are non-blocking,
 * and unused entries are -1. */
void kernel_watch_fds(struct os *os, int ret_fds[OS_WATCH_FDS]);
/* Reads a watch descriptor. Returns 1 if `ret` is filled, 0 if nothing relevant has changed, or
 * -errno. Changes by this process are not reported. */
int kernel_watch_read(struct os *os, int fd, struct os_notice *ret);

#endif
