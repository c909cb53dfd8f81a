/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_CHOOSE_SELF_H
#define CORE_CHOOSE_SELF_H
/* The addresses by which other nodes know this node. The choice of the uplink prefers them, so that
 * a node keeps its address across restarts, and when its link gets an additional address. */

#include "core/choose/uplink.h"
#include "model/lease.h"

struct self {
	struct uplink_hints hints;
	struct lease saved; /* this node's lease, from the saved state */
	/* An address that the operator had set and has since removed. Peers still use this address,
	 * but the choice of the uplink must not prefer it. */
	struct ip taken_back[IPV__COUNT];
};

/* Stores the hints. Returns true if the addresses that the operator has set have changed. */
bool self_learn(struct self *s, const struct uplink_hints *hints);
/* Adds this node's known addresses to `p`. The caller must already have set p->last and the values
 * of the command-line flags. */
void self_prefer(const struct self *s, const struct ifaces *ifaces, struct uplink_flags *p);

#endif
