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

/* The nodes that have to be Ready, by lease.node. Returns how many; 0 = this node is not cut off.
 */
size_t cut_off_witnesses(const struct reach_peer *peers, size_t n, uint64_t ret[REACH_PEERS]);

#endif
