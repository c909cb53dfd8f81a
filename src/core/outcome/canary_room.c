/* SPDX-License-Identifier: Apache-2.0 */
#include "core/outcome/canary_room.h"

/* Returns whether a canary can run on this node. That is always true if kubelet has admitted
 * one. */
static bool has_room(const struct kube_node *node, const struct node_pods *pods)
{
	if (node_pods_has_canary(pods))
		return true;
	return !node->admits_only_critical && pods->all.n < node->max_pods;
}

uint64_t canary_room_due_ms(const struct kube_node *node, const struct node_pods *pods,
			    uint64_t patched_ms)
{
	const bool is_known = node->max_pods && pods->watched_ms;
	const bool is_labelled = node->has_no_canary_label;

	if (!is_known || is_labelled == !has_room(node, pods))
		return UINT64_MAX;
	if (!patched_ms)
		return 0;
	return patched_ms + (is_labelled ? CANARY_ROOM_REMOVE_PAUSE_MS : CANARY_ROOM_SET_PAUSE_MS);
}
