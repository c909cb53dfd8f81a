/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_NETPOL_MEMBERS_H
#define CORE_NETPOL_MEMBERS_H
/* Classifies peers, and keeps the maps from addresses to classes up to date.
 *
 * A block becomes prefixes that leave out its exceptions. The kernel uses the longest matching
 * prefix, so the class of a prefix includes the matchers of all shorter prefixes that contain it. A
 * pod has an element of its own only if it passes a selector or a named port. */

#include "core/netpol/classes.h"
#include "core/netpol/elements.h"
#include "core/netpol/local_pods.h"

/* The addresses that must be classified again because their pod has changed. A zeroed struct is
 * empty. */
struct members_todo {
	struct map addresses;
	bool all; /* all pods must be classified again */
};

void members_todo_add(struct members_todo *todo, const struct ip ip[IPV__COUNT]);

/* The state of the phase ENGINE_CLASSIFY in one update. */
struct members {
	struct matchers *matchers;
	struct classes *classes;
	struct elements *elements;
	const struct local_pods *own;
	struct members_todo todo;

	/* `step`, `at` and `map` are the position at which members_update() continues. `at` begins
	 * as MAP_END. */
	size_t step, at;
	size_t map;
	struct map profiles; /* caches the matchers that each profile passes */
	struct arena profiles_arena;
	struct matchers_passes passes;
};

/* Classifies the addresses in `todo`, and the peers that added or removed matchers affect, and
 * updates their wanted elements. Returns false if the slice is used up, and must then be called
 * again (core/netpol/work.h). */
bool members_update(struct members *m, struct work *work);
void members_fini(struct members *m);

/* Returns whether an address of the pod is a member of a class. */
bool members_has_pod(const struct elements *e, const struct netpol_item *pod);

#endif
