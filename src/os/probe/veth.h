/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_PROBE_VETH_H
#define OS_PROBE_VETH_H
/* A veth pair on the pods' bridge, through which Loden sends packets as a pod does. Both ends are
 * in this namespace. The bridge learns no MAC address from the pair, and floods no pod traffic to
 * the pair. */

#include "os/kernel/nlsock.h"
#include "wire/nl/pod.h"

/* Creates the veth pair, and stores the bridge port in `ret_port`. The other end sends the packets.
 * It has the MTU `end_mtu_bytes`, and answers no ARP requests. The bridge drops the packets until
 * the port is operational. Returns 0 or -errno. */
int veth_add(struct nlsock *s, const struct nl_pod_veth *v, uint32_t end_mtu_bytes,
	     struct nl_link *ret_port);

#endif
