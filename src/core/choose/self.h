/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_CHOOSE_SELF_H
#define CORE_CHOOSE_SELF_H
/* By which addresses do other nodes know this one? The choice of the uplink prefers them, so that a
 * node keeps its address over restarts and when its link gets another one. */

#include "core/choose/uplink.h"
#include "model/lease.h"

struct self {
	struct uplink_hints hints;
	struct lease saved; /* of this node, in the saved state */
	/* The operator had given it, and has removed it: peers know it, but it is not wanted. */
	struct ip taken_back[IPV__COUNT];
};

/* True: the operator has given other addresses. */
bool self_learn(struct self *s, const struct uplink_hints *hints);
/* Adds these addresses to `p`, which has the flags and `last`. */
void self_prefer(const struct self *s, const struct ifaces *ifaces, struct uplink_flags *p);

#endif
