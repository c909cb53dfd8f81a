/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_OS_NODE_DECLARE_H
#define DIAG_OS_NODE_DECLARE_H
/* Marks the packets that Loden sends from a pod's address as Loden's own traffic, by adding them to
 * nftables sets of this node (model/firewall/own_sets.h). The set elements expire by themselves.
 * Failures are ignored, because the sets exist only on nodes where Loden observes traffic. */

#include "diag/wire/why/packet.h"

/* Marks packets as Loden's own traffic. The packets equal `first`, except that they use `n_ports`
 * consecutive source ports. */
void declare_packets(const struct packet *first, unsigned n_ports);
/* Sets the socket's hop limit to OWN_TRAFFIC_HOPS. In a pod's network namespace, also binds the
 * socket and marks its packets as Loden's own traffic. Call this before connect(). */
void declare_socket(int fd, const struct ip *to, uint16_t port);
void declare_test_pod(const struct ip *ip);
/* Announces to another node that probes to that node's address will follow, for example to a
 * NodePort. */
void declare_to_node(const struct ip *node);

#endif
