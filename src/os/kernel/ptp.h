/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_KERNEL_PTP_H
#define OS_KERNEL_PTP_H
/* Finds the interfaces of ptp pods (model/port.h). `subnets` are this node's, or unset. */

#include "os/ports.h"
#include "wire/nl/port.h"

/* To ask a firewall about ptp pods in general. The plugin names a link "veth" and eight digits. */
#define PTP_ANY_LINK "veth00000000"

/* Returns whether the link has the address that the ptp plugin gives the node's end of a veth. */
bool ptp_link_has_gateway(uint32_t ifindex, const struct cidr subnets[IPV__COUNT]);
/* Is it a pod's veth without a master, and has it the gateway address? */
bool ptp_has_gateway(const struct port *link, const struct cidr subnets[IPV__COUNT]);
/* As ports_link(), and it also takes the link of a ptp pod that is not in the table yet. */
struct port *ptp_add_link(struct ports *ports, const struct nl_port *link,
			  const struct cidr subnets[IPV__COUNT]);

/* For commands: the ptp pods with their addresses, in `ret->next`. `run_dir` has the agent's table,
 * and is only read. Call ports_close() in any case. 0 or -errno. */
int ptp_list(const char *run_dir, const struct cidr subnets[IPV__COUNT], struct ports *ret,
	     struct err *err);

#endif
