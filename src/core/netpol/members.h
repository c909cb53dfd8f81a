/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_NETPOL_MEMBERS_H
#define CORE_NETPOL_MEMBERS_H
/* Keeps the maps from addresses to classes up to date.
 *
 * A block becomes prefixes that leave its exceptions out. The longest prefix counts, so its class
 * has the matchers of the shorter ones, too. A pod has an element only if it passes a matcher that
 * its prefix does not.
 */

#include "core/netpol/classes.h"
#include "core/netpol/elements.h"
#include "core/netpol/local_pods.h"

/* Addresses whose pod has changed. All zero = none. */
struct members_todo {
	struct map addresses;
	bool all;
};

void members_todo_add(struct members_todo *todo, const struct ip ip[IPV__COUNT]);

/* One update. It examines `todo`, and the peers that changed matchers affect. */
struct members {
	struct matchers *matchers;
	struct classes *classes;
	struct elements *elements;
	const struct local_pods *own;
	struct members_todo todo;

	size_t step, at; /* where members_update() goes on; `at` begins as MAP_END */
	size_t map;
	struct map profiles; /* what the matchers say of each; a cache */
	struct arena profiles_arena;
	struct matchers_passes passes;
};

bool members_update(struct members *m, struct work *work);
void members_fini(struct members *m);

/* Has an address of the pod an element? */
bool members_has_pod(const struct elements *e, const struct netpol_item *pod);

#endif
