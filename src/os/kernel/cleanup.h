/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_KERNEL_CLEANUP_H
#define OS_KERNEL_CLEANUP_H
/* Manages the temporary objects of a run of `loden why`: nftables tables that mark its test
 * packets, and an interface on the pods' bridge.
 *
 * The names of these objects contain the number of the run. As a lock, the run binds an abstract
 * socket with that number. A child process deletes the objects, even if the run is killed. If the
 * run and the child are both killed, the next run or the next agent deletes the objects whose lock
 * is free.
 *
 * When a base chain is deleted, the kernel drops all packets that wait in a netfilter queue of the
 * namespace: __nf_unregister_net_hook() in net/netfilter/core.c. So while a queue is bound, only
 * the rules are deleted, and the empty chains wait for a later sweep. */

#include "model/firewall/fw.h"

#define CLEANUP_QUEUES "/proc/net/netfilter/nfnetlink_queue"

struct cleanup {
	uint32_t number;
	int locks[3], n_locks; /* the run's lock in each network namespace */
	uint32_t ifindex;      /* the veth end that sends the test packets; 0 = none */
	/* The child process that cleans up, and a pipe to it. The child begins to clean up when the
	 * pipe is closed. */
	int pid, alive;
};

/* Begins a run, and forks the child that cleans up. `places` are descriptors of other network
 * namespaces to clean up. Unused entries are -1. */
void cleanup_begin(struct cleanup *o, const int places[2]);
/* Takes the run's lock in the current network namespace. Call it before the run creates anything
 * there. */
void cleanup_lock(struct cleanup *o);
/* Ends the run, and waits until its objects are deleted. */
void cleanup_end(struct cleanup *o);

/* Returns whether any program reads packets from a netfilter queue. */
bool cleanup_has_queue(void);
void cleanup_table_name(const struct cleanup *o, char ret[FW_NAME_SIZE]);

/* Adds a veth to the bridge. The bridge floods no traffic to the veth, and the veth answers no
 * packets. Returns 0 or -errno. -EOPNOTSUPP means that `bridge` is not a bridge. */
int cleanup_add_link(struct cleanup *o, uint32_t bridge, struct mac *ret_bridge);

/* Adds a veth for injecting packets. A packet that is sent through the veth to the MAC address
 * `ret_to` appears to arrive on the interface `link`. */
int cleanup_add_inlet(struct cleanup *o, uint32_t link, bool v6, struct mac *ret_to);

/* Deletes the objects that earlier runs of `loden why` have left in this namespace. The agent calls
 * only this function of the module, before it enters its sandbox. So the module needs no entries in
 * the sandbox's list of system calls. */
void cleanup_sweep(void);

#endif
