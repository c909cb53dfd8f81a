/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_RECONCILE_MACS_H
#define CORE_RECONCILE_MACS_H
/* A set of MAC addresses, each together with one of our links. */

#include "base/arena.h"
#include "model/link.h"

struct macs {
	uint64_t *slots; /* by hash; 0 = free */
	size_t n, room;	 /* room: a power of two, at least twice n */
};

/* Does nothing if the address is in the set. Give the same arena each time. */
void macs_add(struct macs *s, enum dev dev, const struct mac *mac, struct arena *a);
bool macs_has(const struct macs *s, enum dev dev, const struct mac *mac);

#endif
