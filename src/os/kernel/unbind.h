/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_KERNEL_UNBIND_H
#define OS_KERNEL_UNBIND_H
/* Unbinds masqueraded connections from their outgoing interface (core/want/carry.h). The kernel
 * cannot change that in place. So each conntrack entry is deleted and recreated with the same
 * addresses, in one system call. */

#include "base/err.h"
#include "model/lease.h"

struct unbind {
	struct cidr network[IPV__COUNT]; /* unset = no such family */
	const struct lease *own;
	bool only_count;
};

/* Unbinds the TCP, UDP and ping connections to pods of other nodes, except those that a pod has
 * opened without SNAT. `ret_n_outside` counts the open connections that leave with a source address
 * outside Network. Returns 0 or -errno. */
int unbind_all(const struct unbind *what, size_t *ret_n_outside, struct err *err);

#endif
