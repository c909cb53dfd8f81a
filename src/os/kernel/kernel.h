/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_KERNEL_KERNEL_H
#define OS_KERNEL_KERNEL_H
/* Opens and closes the connection to the kernel that os/kernel/ops.h uses. The connection has
 * request and notification sockets for rtnetlink and nf_tables. It also covers /proc/sys and the
 * file subnet.env. */

#include "os/kernel/ops.h"

/* Opens the sockets in the network namespace of this process. */
int kernel_open(struct os **ret_os, struct err *err);
/* Closes the sockets. Accepts NULL. */
void kernel_close(struct os *os);

/* Returns whether the kernel has nf_tables. Without nf_tables, all firewall changes fail, and
 * firewall dumps find nothing. */
bool kernel_has_nf_tables(const struct os *os);
/* Returns whether the kernel has CONFIG_IP_ROUTE_CLASSID, which NFT_FIELD_REALM needs. */
bool kernel_has_realms(void);

/* Calls `fn` for each pod on the bridge, with the pod's address in `subnet`. Returns 0, or another
 * number if the list may be incomplete. */
int kernel_port_list_addresses(uint32_t bridge, const struct cidr *subnet,
			       void (*fn)(void *arg, const struct ip *ip), void *arg);

#endif
