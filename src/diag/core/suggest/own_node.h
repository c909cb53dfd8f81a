/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_SUGGEST_OWN_NODE_H
#define DIAG_CORE_SUGGEST_OWN_NODE_H
/* Warns about connections to a pod from its own node. Policies always allow these connections, so
 * no rule is suggested. But the client may be a hostNetwork pod, which is denied once the client
 * and the server run on different nodes. */

#include "diag/core/suggest/draft.h"

/* Lists the ports to which pods get connections from their own node, and warns about the ports that
 * a hostNetwork client may use. Call it after all permits are added. */
void own_node_warn(struct draft *d);

#endif
