/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_KERNEL_CLEANUP_H
#define OS_KERNEL_CLEANUP_H
/* What a run of `loden why` puts into the kernel, and how it goes again: tables that mark its
 * packets, and a link on the pods' bridge.
 *
 * Their names have the number of the run, which also holds an abstract socket of that name. A child
 * process deletes them, also if the run is killed. If both are killed, the next run or the next
 * agent finds objects whose socket is free.
 *
 * When a base chain goes, the kernel drops all packets that wait in a netfilter queue of the
 * namespace: __nf_unregister_net_hook() in net/netfilter/core.c. So while a queue is bound, only
 * the rules go, and the empty chains wait for a later sweep. */

#include "model/firewall/fw.h"

#define CLEANUP_QUEUES "/proc/net/netfilter/nfnetlink_queue"

struct cleanup {
	uint32_t number;
	int locks[3], n_locks; /* one in each namespace */
	uint32_t ifindex;      /* of the link's end by which it sends; 0 = none */
	int pid, alive;	       /* of the child, and its pipe */
};

/* `places`: the network namespaces other than this one; -1 = none. */
void cleanup_begin(struct cleanup *o, const int places[2]);
/* Takes the lock in the current network namespace. Call it before anything is created there. */
void cleanup_lock(struct cleanup *o);
/* Returns when all is gone. */
void cleanup_end(struct cleanup *o);

/* Does a program take packets from a netfilter queue? */
bool cleanup_has_queue(void);
void cleanup_table_name(const struct cleanup *o, char ret[FW_NAME_SIZE]);

/* Nothing is flooded to it, and it answers nothing. -errno, also if `bridge` is no bridge. */
int cleanup_add_link(struct cleanup *o, uint32_t bridge, struct mac *ret_bridge);

/* What is sent by it to `ret_to`, `link` seems to receive. */
int cleanup_add_inlet(struct cleanup *o, uint32_t link, bool v6, struct mac *ret_to);

/* Deletes what runs that have ended have left in this namespace. The agent calls only this,
 * before its sandbox begins, so this module names no system calls. */
void cleanup_sweep(void);

#endif
