/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_KERNEL_UNBIND_H
#define OS_KERNEL_UNBIND_H
/* Unbinds masqueraded connections from their outgoing interface (core/want/carry.h). The kernel
 * cannot change that binding in an existing conntrack entry. So each conntrack entry is deleted and
 * recreated with the same addresses, in one system call. */

#include "base/err.h"
#include "model/lease.h"

struct unbind {
	/* The cluster's pod networks; unset = the cluster lacks this IP family. */
	struct cidr network[IPV__COUNT];
	const struct lease *own;
	bool only_count;
};

/* Unbinds the TCP, UDP and ping connections to pods of other nodes, except those that a pod has
 * opened without SNAT. `ret_n_outside` counts the open connections that leave with a source address
 * outside the pod network. Returns 0 or -errno. */
int unbind_all(const struct unbind *what, size_t *ret_n_outside, struct err *err);

#endif
