/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_DOCTOR_POD_NETWORK_H
#define OS_DOCTOR_POD_NETWORK_H
/* How this node's pods are connected, for collectors: from subnet.env and the kernel, so it does
 * not matter whether the agent runs. */

#include "model/link.h"

#define POD_NETWORK_PEERS 32

struct pod_network {
	bool known;    /* there is a subnet.env; else only the uplinks are set, and the port */
	uint16_t port; /* UDP port of the overlay; 0 = there is none */

	struct pod_network_family {
		struct cidr network, subnet; /* of the cluster, of this node; unset = none */
		struct ip ip;		     /* of the uplink */
		char uplink[LINK_NAME_SIZE], overlay[LINK_NAME_SIZE], bridge[LINK_NAME_SIZE];
		struct ip peers[POD_NETWORK_PEERS]; /* where the overlay sends to: the first ones */
		size_t n_peers;
	} of[IPV__COUNT];
};

void pod_network_read(struct pod_network *ret);

#endif
