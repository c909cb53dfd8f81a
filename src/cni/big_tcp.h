/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CNI_BIG_TCP_H
#define CNI_BIG_TCP_H
/* Lets a new pod inherit BIG TCP from its node: GSO packets of more than 64 KiB.
 *
 * The size belongs to the pod's interface, and not to a route. The kernel segments such a packet in
 * software at each interface with a lower limit, which is several times slower than 64 KiB at once.
 * So a pod gets the smallest size of all interfaces that its packets could leave by, including the
 * overlay and the veths of other pods. Other nodes need no BIG TCP, because the NIC segments. */

#include "cni/pod.h"

/* Returns the sizes for a new veth pair, with 0 for the kernel's default. `bridge` is the index of
 * its bridge, or 0. After an error it returns 0, so the pod starts without BIG TCP. */
struct nl_gso_sizes big_tcp_sizes(struct nlsock *host, uint32_t bridge);
/* Gives the bridge the sizes of a new port, unless they are the default. */
void big_tcp_set_bridge(struct nlsock *host, uint32_t bridge, struct nl_gso_sizes sizes);

#endif
