/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_WANT_BRIDGE_H
#define CORE_WANT_BRIDGE_H
/* The bridge that pods connect to, and its addresses: the first one of each of our subnets.
 *
 * Its MTU is the smallest of its ports. The kernel keeps it so by itself until somebody sets the
 * MTU of the bridge; from then on we do. */

#include "core/want/input.h"

/* Adds a port to the summary, which begins as zero. */
void bridge_see_port(struct port_summary *all, const struct port *have);

/* Appended to `ret`, unsorted. */
void bridge_want(const struct want_input *in, struct arena *a, struct netstate *ret);

#endif
