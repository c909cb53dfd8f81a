/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_OUTCOME_CANARY_ROOM_H
#define CORE_OUTCOME_CANARY_ROOM_H
/* Decides when this Node has the label KUBE_NO_CANARY_LABEL.
 *
 * The canary preempts no pod, so it cannot start on a node that runs maxPods pods. Helm 4's --wait
 * would wait for it until the timeout. So the agent labels such a Node, and the node affinity of
 * the chart's canary excludes the label. The same applies while kubelet admits only critical
 * pods. */

#include "core/outcome/node_pods.h"
#include "model/kube.h"

/* The minimum times from the last patch until the label is set or removed. They limit the load,
 * because every agent receives each change of a Node. Removal waits longer, because the pods of a
 * full node often come and go. */
#define CANARY_ROOM_SET_PAUSE_MS    30000
#define CANARY_ROOM_REMOVE_PAUSE_MS 300000

/* Returns the time at which to set the label, or to remove it if the Node has it. UINT64_MAX = the
 * label is right, or the node's capacity or Pods are not known. `patched_ms` is when the agent last
 * tried to change the label; 0 = never. */
uint64_t canary_room_due_ms(const struct kube_node *node, const struct node_pods *pods,
			    uint64_t patched_ms);

#endif
