/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_RECONCILE_MACS_H
#define CORE_RECONCILE_MACS_H
/* A set of pairs of a MAC address and one of our links. The set is allocated in the arena of a
 * reconcile pass. The first lookup after an addition sorts it, so add all addresses first. */

#include "base/arena.h"
#include "model/link.h"

struct macs {
	uint64_t *keys;
	size_t n, room, n_sorted;
};

/* Adds an address. Pass the same arena each time. */
void macs_add(struct macs *s, enum dev dev, const struct mac *mac, struct arena *a);
bool macs_has(struct macs *s, enum dev dev, const struct mac *mac);

#endif
