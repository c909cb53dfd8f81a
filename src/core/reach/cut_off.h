/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_REACH_CUT_OFF_H
#define CORE_REACH_CUT_OFF_H
/* Is this node cut off from all others, so that no pod should come here?
 *
 * It is if no node answers that has answered before, and CUT_OFF_NODES of them run Loden and are
 * Ready by what Kubernetes says. So one bad node, or one closed port between two, never makes
 * others unready. Where nobody knows whether nodes are Ready, as with etcd, no node is ever cut off
 * in this sense; `loden status` says that packets get lost all the same.
 */

#include "model/reach.h"

#define CUT_OFF_NODES 3

/* The nodes that have to be Ready, by lease.node. Zero = none: this node is not cut off. */
struct cut_off {
	uint64_t nodes[REACH_PEERS];
	bool ready[REACH_PEERS];
	size_t n;
};

/* After a round of probes. What is known of nodes that stay is kept. True: they are others now. */
bool cut_off_measured(struct cut_off *c, const struct reach_peer *peers, size_t n);
void cut_off_node_ready(struct cut_off *c, uint64_t node);
bool cut_off_is_proven(const struct cut_off *c);

#endif
