/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_KERNEL_CLEANUP_H
#define OS_KERNEL_CLEANUP_H
/* Manages the temporary objects of a run of `loden why`: tables that mark its packets, and an
 * interface on the pods' bridge.
 *
 * Their names contain the number of the run. As a lock, the run binds an abstract socket with that
 * number. A child process deletes the objects, even if the run is killed. If both are killed, the
 * next run or the next agent deletes the objects whose lock is free.
 *
 * When a base chain is deleted, the kernel drops all packets that wait in a netfilter queue of the
 * namespace: __nf_unregister_net_hook() in net/netfilter/core.c. So while a queue is bound, only
 * the rules are deleted, and the empty chains wait for a later sweep. */

#include "model/firewall/fw.h"

#define CLEANUP_QUEUES "/proc/net/netfilter/nfnetlink_queue"

struct cleanup {
	uint32_t number;
	int locks[3], n_locks; /* one in each namespace */
	uint32_t ifindex;      /* of the veth end that sends the packets; 0 = none */
	int pid, alive;	       /* the child, and a pipe whose closing makes the child clean up */
};

/* Begins a run, and forks the child that cleans up. `places` are descriptors of other network
 * namespaces to clean up; -1 = none. */
void cleanup_begin(struct cleanup *o, const int places[2]);
/* Takes the lock in the current network namespace. Call it before anything is created there. */
void cleanup_lock(struct cleanup *o);
/* Ends the run, and waits until its objects are deleted. */
void cleanup_end(struct cleanup *o);

/* Returns whether any program reads packets from a netfilter queue. */
bool cleanup_has_queue(void);
void cleanup_table_name(const struct cleanup *o, char ret[FW_NAME_SIZE]);

/* Adds a veth to the bridge. The bridge floods nothing to it, and it answers nothing. Returns 0 or
 * -errno; -EOPNOTSUPP if `bridge` is not a bridge. */
int cleanup_add_link(struct cleanup *o, uint32_t bridge, struct mac *ret_bridge);

/* Adds a veth for injecting packets. A packet that is sent through it to the MAC address `ret_to`
 * appears to arrive on the interface `link`. */
int cleanup_add_inlet(struct cleanup *o, uint32_t link, bool v6, struct mac *ret_to);

/* Deletes what earlier runs have left in this namespace. The agent calls only this function, and
 * does so before it enters its sandbox. So this module lists no system calls for the sandbox. */
void cleanup_sweep(void);

#endif
