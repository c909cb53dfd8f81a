/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_REACH_CUT_OFF_H
#define CORE_REACH_CUT_OFF_H
/* Decides whether silent nodes are down, or this node is cut off from them. The Ready condition of
 * each silent node's Node object tells these cases apart (enum reach_readiness):
 *
 * REACH_NOT_READY           The node is down, which is no fault of the nodes that probe it. After a
 *                           reboot it is Ready before its agent runs, so it counts as down for one
 *                           more round of probes.
 *
 * REACH_READY               The node is up. This counts only if it runs Loden and has answered
 *                           before, and no other peer answers now.
 *
 * REACH_READINESS_UNKNOWN   Nothing follows. The status reports only that packets are lost. Without
 *                           Kubernetes, all silent nodes are in this state.
 *
 * This node is cut off if CUT_OFF_NODES nodes are REACH_READY. It then becomes unready, so that it
 * gets no new pods. One bad node, or one closed port between two nodes, never makes others unready.
 */

#include "model/reach.h"

#define CUT_OFF_NODES 3

/* The nodes that do not answer probes. A zeroed struct is an empty list. */
struct cut_off {
	uint64_t nodes[REACH_PEERS]; /* their ids, as in lease.node */
	enum reach_readiness readiness[REACH_PEERS];
	/* Whether the node's silence counts as evidence of a cut-off, provided that it is Ready. */
	bool may_prove_cut_off[REACH_PEERS];
	/* The number of rounds for which the node still counts as down. */
	uint8_t n_down_rounds[REACH_PEERS];
	size_t n;
};

/* Updates the list of silent nodes after a round of probes, and returns whether it has changed.
 * Nodes that stay silent keep their readiness. */
bool cut_off_take_round(struct cut_off *c, const struct reach_peer *peers, size_t n);
/* Records the Ready condition of a silent node. Other nodes are ignored. */
void cut_off_set_readiness(struct cut_off *c, uint64_t node, enum reach_readiness readiness);
/* Returns whether this node is cut off. */
bool cut_off_is_proven(const struct cut_off *c);
bool cut_off_is_peer_down(const struct cut_off *c, const struct reach_peer *peer);

#endif
