/* SPDX-License-Identifier: Apache-2.0 */
/* Decides which bridge the agent manages, and which MTU its pods have. Also decides whether the
 * bridge gives up its address because another interface has the node's subnet. See struct
 * bridge_use. */
#include <string.h>

#include "backend/backend.h"
#include "core/planner/planner.h"

#define BRIDGE_KINDS                                                                     \
	(OBJECT_BIT(OBJECT_LINK) | OBJECT_BIT(OBJECT_SYSCTL) | OBJECT_BIT(OBJECT_ADDR) | \
	 OBJECT_BIT(OBJECT_PORT))

/* Switches to the bridge name in the CNI configuration. That is another link, so the known MAC
 * address and ports no longer apply. */
static void follow(struct planner *pl)
{
	struct bridge_use *use = &pl->learnt.bridge;

	memcpy(pl->conf.spare_name, pl->conf.bridge_name, LINK_NAME_SIZE);
	memcpy(pl->conf.bridge_name, use->next, LINK_NAME_SIZE);
	pl->wanted.mac[DEV_BRIDGE] = (struct mac){0};
	pl->wanted.mac_decided[DEV_BRIDGE] = false;
	use->looked = false;
	planner_change_now(pl, BRIDGE_KINDS);
}

void bridge_choose(struct planner *pl)
{
	struct learnt *l = &pl->learnt;
	struct bridge_use *use = &l->bridge;

	if (use->next[0] && strcmp(use->next, pl->conf.bridge_name) != 0 && !use->ports.bridged.n)
		follow(pl);
	for (int v6 = 0; v6 < 2; v6++) {
		const struct cidr subnet = l->own.half[v6].subnet;
		bool yields = use->looked && !use->used && !use->ports.bridged.n && l->have_own &&
			      cidr_is_set(&subnet) && host_link_in(&l->host, &subnet);

		if (yields == use->yields[v6])
			continue;
		use->yields[v6] = yields;
		planner_change_now(pl, OBJECT_BIT(OBJECT_ADDR));
	}
}

/* Returns whether subnet.env had this MTU earlier. An MTU that it never had was set for a single
 * pod, for example by the plugin tuning. */
static bool is_earlier_mtu(const struct planner *pl, uint32_t bytes)
{
	const struct bridge_use *use = &pl->learnt.bridge;

	return bytes != use->backend_mtu_bytes &&
	       (bytes == use->pods_mtu_bytes || bytes == use->last_backend_mtu_bytes ||
		bytes == pl->conf.previous_mtu_bytes);
}

static bool is_our_mtu(const struct planner *pl, uint32_t bytes)
{
	return bytes == pl->learnt.bridge.backend_mtu_bytes || is_earlier_mtu(pl, bytes);
}

bool bridge_choose_has_two_mtus(const struct planner *pl)
{
	const struct port_summary *ports = &pl->learnt.bridge.ports;

	return ports->bridged.bytes < ports->max_mtu_bytes &&
	       is_our_mtu(pl, ports->bridged.bytes) && is_our_mtu(pl, ports->max_mtu_bytes);
}

bool bridge_choose_mtu(struct planner *pl)
{
	struct learnt *l = &pl->learnt;
	struct bridge_use *use = &l->bridge;
	const uint32_t running = port_pods_mtu(&use->ports).bytes;
	uint32_t bytes, kept;

	if (!l->have_own || !l->have_config)
		return false;
	bytes = backend_mtu(&l->net, &l->uplink, false);
	if (bytes != use->backend_mtu_bytes) {
		use->last_backend_mtu_bytes = use->backend_mtu_bytes;
		use->backend_mtu_bytes = bytes;
	}
	kept = is_earlier_mtu(pl, running) ? running : 0;
	if (!use->looked || kept == use->pods_mtu_bytes)
		return false;
	/* Remember the old MTU, because a CNI plugin may have just read it for a new pod. */
	if (!kept && use->pods_mtu_bytes != bytes)
		use->last_backend_mtu_bytes = use->pods_mtu_bytes;
	use->pods_mtu_bytes = kept;
	l->version++;
	return true;
}
