/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_REACH_CUT_OFF_H
#define CORE_REACH_CUT_OFF_H
/* Decides by the Ready condition of silent nodes whether they are down, or this node is cut off.
 *
 * A silent node that is NotReady is down. That is no fault of the nodes that probe it. After a
 * reboot it is Ready before its agent runs, so it still counts as down for one round of probes.
 *
 * This node is cut off, so that no pod should come here, if no node answers that has answered
 * before, and CUT_OFF_NODES of them run Loden and are Ready. So one bad node, or one closed port
 * between two, never makes others unready. Without Kubernetes, neither is ever proven, and the
 * status only says that packets get lost.
 */

#include "model/reach.h"

#define CUT_OFF_NODES 3

/* The silent nodes. Zero = none. */
struct cut_off {
	uint64_t nodes[REACH_PEERS]; /* lease.node */
	enum reach_readiness readiness[REACH_PEERS];
	bool may_prove_cut_off
		[REACH_PEERS];		    /* if it is Ready, it shows that this node is cut off */
	uint8_t n_down_rounds[REACH_PEERS]; /* until it no longer counts as down */
	size_t n;
};

/* Takes a round of probes, and keeps the readiness of nodes that stay silent. Returns whether the
 * silent nodes have changed. */
bool cut_off_take_round(struct cut_off *c, const struct reach_peer *peers, size_t n);
void cut_off_set_readiness(struct cut_off *c, uint64_t node, enum reach_readiness readiness);
bool cut_off_is_proven(const struct cut_off *c);
bool cut_off_is_peer_down(const struct cut_off *c, const struct reach_peer *peer);

#endif
