/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_KERNEL_PTP_H
#define OS_KERNEL_PTP_H
/* Finds the interfaces of ptp pods (model/port.h). In each function, `subnets` are this node's pod
 * subnets, which may be unset. */

#include "os/ports.h"
#include "wire/nl/port.h"

/* A sample interface name, to evaluate a firewall for any ptp pod. The ptp plugin's interface names
 * consist of "veth" and eight digits. */
#define PTP_ANY_LINK "veth00000000"

/* Returns whether the link has the address that the ptp plugin gives the node's end of a veth. */
bool ptp_link_has_gateway(uint32_t ifindex, const struct cidr subnets[IPV__COUNT]);
/* Returns whether the interface is a pod's veth that has no master and has the gateway address. */
bool ptp_has_gateway(const struct port *link, const struct cidr subnets[IPV__COUNT]);
/* Like ports_link(), but also adds the interface of a ptp pod that is not in the table yet. */
struct port *ptp_add_link(struct ports *ports, const struct nl_port *link,
			  const struct cidr subnets[IPV__COUNT]);

/* Lists the ptp pods with their addresses in `ret->next`, for commands. It reads the agent's file
 * of ports in `run_dir`, and never writes that file. Returns 0 or -errno. Call ports_close() in
 * both cases. */
int ptp_list(const char *run_dir, const struct cidr subnets[IPV__COUNT], struct ports *ret,
	     struct err *err);

#endif
