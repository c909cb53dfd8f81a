/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_WHY_POD_H
#define OS_WHY_POD_H
/* Finds the pod on this node that has an address, by looking into all network namespaces. Changes
 * nothing there. */

#include "model/ip.h"

struct pod {
	int fd;		    /* its network namespace; -1 = not found */
	uint32_t port;	    /* the link on this node that leads there; 0 = not known */
	uint32_t mtu_bytes; /* of its end in the pod */
};

/* False: this process may not enter namespaces. */
bool pod_may_enter(void);
/* Close ret->fd. */
void pod_find(const struct ip *ip, struct pod *ret);

#endif
