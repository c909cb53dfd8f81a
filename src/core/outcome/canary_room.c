/* SPDX-License-Identifier: Apache-2.0 */
#include "core/outcome/canary_room.h"

void canary_room_set_node(struct canary_room *r, const struct kube_node *node)
{
	r->max_pods = node->max_pods;
	r->admits_only_critical = node->admits_only_critical;
	r->is_labelled = node->has_no_canary_label;
}

/* Returns whether a canary can run on this node. That is always true if kubelet has admitted
 * one. */
static bool has_room(const struct canary_room *r, const struct node_pods *pods)
{
	if (node_pods_has_canary(pods))
		return true;
	return !r->admits_only_critical && pods->all.n < r->max_pods;
}

uint64_t canary_room_due_ms(const struct canary_room *r, const struct node_pods *pods)
{
	const bool is_known = r->max_pods && pods->watched_ms;

	if (!is_known || r->is_labelled == !has_room(r, pods))
		return UINT64_MAX;
	if (!r->patched_ms)
		return 0;
	return r->patched_ms +
	       (r->is_labelled ? CANARY_ROOM_REMOVE_PAUSE_MS : CANARY_ROOM_SET_PAUSE_MS);
}
