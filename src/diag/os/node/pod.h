/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_OS_NODE_POD_H
#define DIAG_OS_NODE_POD_H
/* Finds the local pod that has a given address, by searching all network namespaces. */

#include <dirent.h>

#include "model/health/facts.h"
#include "model/link.h"

struct pod_netns {
	int fd;		    /* the pod's network namespace; -1 = not found */
	uint32_t port;	    /* the ifindex of the node's end of the pod's veth; 0 = not known */
	uint32_t mtu_bytes; /* the MTU of the pod interface */
	char link[LINK_NAME_SIZE]; /* the name of the pod interface */
};

/* Returns whether this process is permitted to enter network namespaces. */
bool pod_may_enter(void);
void pod_find(const struct ip *ip, struct pod_netns *ret);
/* Deletes the nftables tables that Loden's commands have left in any pod when they were killed. */
void pod_sweep_all(void);
void pod_netns_close(struct pod_netns *pod);

/* Moves this process into the network namespace `fd`. With -1, returns to the node's namespace. */
bool pod_netns_enter(int fd);
bool pod_netns_is_entered(void);

/* Finds the next process in the network namespace `fd`. `at` is the iterator of os/proc.h. */
bool pod_next_process(int fd, DIR **at, int *ret_pid);

/* Finds the pod with the address `ip` among the pods that have a veth to this node. It enters no
 * namespace, so CAP_NET_ADMIN is enough. Sets ret->port and ret->mtu_bytes if `ip` is on the veth.
 * Adds a fact for each other pod interface that is up:
 *	LIST/net1 macvlan mtu 1500 address
 * The word "address" marks the interface that has `ip`. */
void pod_look(const struct ip *ip, const char *list, struct pod_netns *ret, struct text *facts);

#endif
