/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_SUGGEST_OWN_NODE_H
#define DIAG_CORE_SUGGEST_OWN_NODE_H
/* Warns about connections from a pod's own node. Policies always allow them, so they get no rule.
 * But their client may be a hostNetwork pod, which is denied once the two pods run on different
 * nodes. */

#include "diag/core/suggest/draft.h"

/* Lists the ports of these connections, and warns about those that a hostNetwork client may use.
 * Call it after all permits are added. */
void own_node_warn(struct draft *d);

#endif
