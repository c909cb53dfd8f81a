/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_KERNEL_OPS_H
#define OS_KERNEL_OPS_H
/* All effects of the agent on the kernel.
 *
 * kernel_open() (os/kernel/kernel.h) makes the struct os that they need. All calls complete before
 * they return, within microseconds or milliseconds; only the wait for events is in the loop
 * (os/loop.h). Nothing here decides: core says what to dump and what to apply.
 *
 * A plan names roles, not interface indexes ("the VXLAN link", enum dev). The agent says with
 * kernel_set_names() which link has which role. Indexes are looked up here and may change at any
 * time. */

#include "base/arena.h"
#include "base/err.h"
#include "model/firewall/fw_exempt.h"
#include "model/health/status.h"
#include "model/hostport.h"
#include "model/plan.h"
#include "model/uplink.h"

struct os; /* opaque, os/kernel/kernel.h */

/* The interface names by role, and the marks of our objects. All pointers must stay valid until the
 * next kernel_set_names(). */
struct os_names {
	char dev[DEV__COUNT][LINK_NAME_SIZE]; /* "" = no link has this role now */
	/* Our mark on links. If no link has the name of a role, a link with the mark is used: it
	 * was renamed, or the VNI has changed. "" = find links by name only. */
	char link_alias[LINK_ALIAS_SIZE];
	/* If set, overlay interfaces that have our mark but none of these names get the free roles
	 * of the second transport. An earlier configuration has left them behind. */
	bool leftovers;
	bool leftovers6; /* list IPv6 routes also without an IPv6 network */
	char tables[NFT_ROLE_OTHERS][FW_NAME_SIZE]; /* of nf_tables, for nft_role_of() */
	char fw_comment[FW_COMMENT_SIZE];	    /* marks our accept rules in foreign chains */
	/* The cluster's networks, or unset. Firewall rules that cannot drop their packets are
	 * ignored. Foreign routes to subnets in them are dumped, too. */
	struct cidr networks[2];
	/* This node's subnets. A port dump reports the addresses that ptp pods have in them. */
	struct cidr pod_subnets[IPV__COUNT];
	bool all_pod_addresses;	    /* it also reports the addresses of pods on the bridge */
	struct cidr foreign_subnet; /* if set, a pod with an address in it is `stranded` */
	/* If set, a pod with an address in it is `stranded`, unless the pod also has one in our
	 * subnet. */
	struct cidr unchecked_network;
	bool no_port_isolation; /* the CNI configuration is known not to request port isolation */
	bool masquerades;	/* if set, dumps find masquerade exemptions */
	/* The host's routes decide how peers are reached, so changes of them are reported. */
	bool host_routes;
	/* Describes the overlay packets that arrive from peers. Rules at the input hook that cannot
	 * drop them are ignored. */
	struct fw_arrival arrival;
	const struct wg_key *private_key, *psk; /* of WireGuard; NULL = none */
	const char *envfile_path;
	const char *run_dir;	      /* for the file with the bridge's ports; NULL = no file */
	const char *proc_sys;	      /* the directory of sysctls; NULL = /proc/sys */
	const struct sysctl *sysctls; /* the paths to read; the values are ignored */
	size_t n_sysctls;
};

/* Records the link's pod and addresses (struct port). Returns the port, which is valid until the
 * next dump. Returns NULL if the link is no pod interface of ours, or that is not known yet. */
const struct port *kernel_port_set_owner(struct os *os, const char *link, uint64_t owner,
					 const struct ip ip[IPV__COUNT]);

/* Called for each object that a dump finds. The object is borrowed for the call. */
typedef void os_object_fn(void *arg, const struct object *o);

struct os_dump {
	unsigned kinds; /* OBJECT_BIT()s */
	os_object_fn *fn;
	void *arg;
	bool peek; /* not for the planner: the watch still reports what this dump finds */
};

/* What a dump of the firewall finds in addition to the objects. */
struct os_taken {
	struct culprit flanneld;		/* pid 0 = none runs here */
	const struct fw_exemptions *exemptions; /* borrowed; NULL = not searched for */
	unsigned enforcers; /* a set of fw_enforcers, if OBJECT_FW_CHAIN was dumped */
	/* Whether another program may have changed the policy table, whose set elements are not
	 * dumped. */
	enum nft_doubt policy_doubt;
	bool hostports_ahead; /* the dump may show host port changes before their notification */
};

#define OS_WATCH_FDS 3 /* rtnetlink, nf_tables, subnet.env */

/* A summary of the notifications that one read found. */
struct os_notice {
	unsigned kinds;	    /* OBJECT_BIT()s */
	bool uplink;	    /* the host's own links, addresses or routes changed */
	bool host;	    /* only addresses of links without a role changed */
	bool lost;	    /* ENOBUFS: anything may have changed; `kinds` is OBJECT_ALL */
	struct culprit who; /* made the last foreign change; pid 0 = the kernel, or unknown */
	const struct hostport_news *hostports; /* borrowed until the next call; NULL = none */
};

void kernel_set_names(struct os *os, const struct os_names *names);

/* Calls what->fn for each of our objects of the kinds in `what`. If the kernel interrupts a dump
 * (NLM_F_DUMP_INTR), it is repeated, at most LIMIT_DUMP_TRIES times. An object can then be passed
 * several times, and its last version counts. After an error, ignore all objects. */
int kernel_dump(struct os *os, const struct os_dump *what, struct os_taken *ret_taken,
		struct err *err);

/* Returns the roles as of the last dump or apply. The result is borrowed. */
const struct devmap *kernel_devmap(struct os *os);

/* Runs the ops in order, in batches. A failed op does not stop the others. Failures are
 * allocated in `a`. 0 even if ops failed; -errno if the kernel does not answer. */
int kernel_apply(struct os *os, const struct plan *plan, struct arena *a,
		 const struct op_failure **ret_failures, size_t *ret_n_failures, struct err *err);

/* Lists all interfaces with their addresses, the host's routes, and the route to `reach` if that
 * address is set. */
int kernel_ifaces(struct os *os, const struct ip *reach, struct arena *a, struct ifaces *ret_ifaces,
		  struct err *err);

/* Sets `on_link` of the segment's routes by route lookups in the kernel. */
void kernel_ifaces_segment(struct os *os, uint32_t ifindex, struct segment *s);

/* Returns non-blocking descriptors, -1 = none. They are readable when something has changed. */
void kernel_watch_fds(struct os *os, int ret_fds[OS_WATCH_FDS]);
/* Reads a watch descriptor. Returns 1 if `ret` is filled, 0 if nothing relevant has changed, or
 * -errno. Changes by this process are not reported. */
int kernel_watch_read(struct os *os, int fd, struct os_notice *ret);

#endif
