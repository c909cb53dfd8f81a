/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_WANT_BRIDGE_H
#define CORE_WANT_BRIDGE_H
/* Builds the bridge that pods connect to. It has the gateway address of each of our subnets.
 *
 * Its MTU is the smallest MTU of its ports. The kernel maintains that until somebody sets the
 * bridge's MTU. From then on, the agent maintains it. */

#include "core/want/input.h"

/* Adds a port to the summary `all`. Zero the summary before the first call. */
void bridge_see_port(struct port_summary *all, const struct port *have);

/* Appends the bridge and its addresses to `ret`, unsorted. */
void bridge_want(const struct want_input *in, struct arena *a, struct netstate *ret);

#endif
