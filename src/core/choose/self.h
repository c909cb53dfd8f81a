/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_CHOOSE_SELF_H
#define CORE_CHOOSE_SELF_H
/* The addresses by which other nodes know this node. The choice of the uplink prefers them, so that
 * a node keeps its address across restarts, and when its link gets an additional address. */

#include "core/choose/uplink.h"
#include "model/lease.h"

struct self {
	struct uplink_hints hints;
	struct lease saved; /* of this node, in the saved state */
	/* An address that the operator had set and has since removed. Peers still know it, but it
	 * must not be preferred. */
	struct ip taken_back[IPV__COUNT];
};

/* Stores the hints. Returns true if the addresses that the operator has set have changed. */
bool self_learn(struct self *s, const struct uplink_hints *hints);
/* Adds the known addresses to `p`. The caller must have set its flags and `last`. */
void self_prefer(const struct self *s, const struct ifaces *ifaces, struct uplink_flags *p);

#endif
