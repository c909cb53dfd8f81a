/* SPDX-License-Identifier: Apache-2.0 */
/* Decides which bridge is ours, and whether it yields to another link: see struct bridge_use. */
#include <string.h>

#include "core/brain.h"

#define BRIDGE_KINDS                                                                     \
	(OBJECT_BIT(OBJECT_LINK) | OBJECT_BIT(OBJECT_SYSCTL) | OBJECT_BIT(OBJECT_ADDR) | \
	 OBJECT_BIT(OBJECT_PORT))

/* Takes the name in the CNI configuration. The link of that name has another MAC address and
 * other ports. */
static void follow(struct brain *b)
{
	struct bridge_use *use = &b->learnt.bridge;

	memcpy(b->conf.spare_name, b->conf.bridge_name, LINK_NAME_SIZE);
	memcpy(b->conf.bridge_name, use->next, LINK_NAME_SIZE);
	b->wanted.mac[DEV_BRIDGE] = (struct mac){0};
	b->wanted.mac_decided[DEV_BRIDGE] = false;
	use->looked = false;
	brain_change_now(b, BRIDGE_KINDS);
}

void bridge_choose(struct brain *b)
{
	struct learnt *l = &b->learnt;
	struct bridge_use *use = &l->bridge;

	if (use->next[0] && strcmp(use->next, b->conf.bridge_name) != 0 && !use->ports.mtu_bytes)
		follow(b);
	for (int v6 = 0; v6 < 2; v6++) {
		const struct cidr subnet = l->own.half[v6].subnet;
		bool yields = use->looked && !use->used && !use->ports.mtu_bytes && l->have_own &&
			      cidr_is_set(&subnet) && host_link_in(&l->host, &subnet);

		if (yields == use->yields[v6])
			continue;
		use->yields[v6] = yields;
		brain_change_now(b, OBJECT_BIT(OBJECT_ADDR));
	}
}
