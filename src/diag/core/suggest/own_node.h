/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_SUGGEST_OWN_NODE_H
#define DIAG_CORE_SUGGEST_OWN_NODE_H
/* Handles connections to a pod from its own node. Policies always allow these connections. But the
 * client may be a hostNetwork pod, which is denied once the client and the server run on different
 * nodes. */

#include "diag/core/suggest/draft.h"

/* Returns whether the record of a connection from the pod's own node needs a rule for all nodes.
 * It needs none if it may be kubelet's probe. It gets none if the policies deny other nodes, or if
 * the rule would also admit the clients of a NodePort. */
bool own_node_needs_rule(struct draft *d, const struct flow_record *r);
/* Lists the ports to which pods get connections from their own node, and warns about the ports that
 * a hostNetwork client may use. Call it after all permits are added. */
void own_node_warn(struct draft *d);

#endif
