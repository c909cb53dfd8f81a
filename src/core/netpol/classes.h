/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_NETPOL_CLASSES_H
#define CORE_NETPOL_CLASSES_H
/* Keeps the classes. A class stands for the peers that pass the same matchers, so that this node's
 * policies cannot tell them apart. Its members are addresses of pods and Nodes, and the prefixes of
 * blocks.
 *
 * The number of a class is a hash of its matchers. So a number keeps its meaning across updates,
 * and old and new elements can coexist in the kernel without allowing anything else. */

#include "core/netpol/matchers.h"

#define CLASSES_ANY 0 /* the number in an element that allows all peers */

/* No class number has all of these bits set, but the number of each shared port set does
 * (core/netpol/cells.h). So a packet's priority field can hold either kind of number. */
#define CLASSES_RESERVED 0xf0000000u

/* An entry in a matcher's list of the classes that pass the matcher. The classes that have changed
 * in this update come first in the list. */
struct classes_link {
	struct matchers_pass pass;
	struct classes_class *class;
	struct classes_link *next, **back;
};

struct classes_class {
	uint32_t number;
	/* The class had members before this update, and therefore has cells. */
	bool had_members[IPV__COUNT];
	/* In this update, the class has gained its first member or lost its last member. */
	bool changed;
	size_t n_members[IPV__COUNT];
	struct classes_class *next_changed;
	size_t n_links;
	struct classes_link links[]; /* sorted by the hash of their matchers */
};

/* All classes of this node. A zeroed struct has no classes. */
struct classes {
	struct map by_number;
	struct classes_class *changed;
	size_t bytes;
};

/* Frees all classes. Call it before matchers_fini(). */
void classes_fini(struct classes *c);

/* Finds or creates the class of the peers that pass exactly these matchers, and sorts `passes`. The
 * caller must give a new class a member. */
struct classes_class *classes_get(struct classes *c, struct matchers_passes *passes);
struct classes_class *classes_find(const struct classes *c, uint32_t number);
/* Returns the class with the index `place`, which must be less than c->by_number.n. */
struct classes_class *classes_at(const struct classes *c, size_t place);
/* Records that a member moves from one class to another. NULL stands for no class. */
void classes_move(struct classes *c, bool v6, struct classes_class *from, struct classes_class *to);
/* Frees the classes without members. Call it after the update has written its cells. */
void classes_end_update(struct classes *c, struct matchers *ms);

/* Returns the class's entry for the matcher with this hash, or NULL if the class does not pass that
 * matcher. */
const struct matchers_pass *classes_pass(const struct classes_class *class, uint64_t hash);
/* Returns the port number to which a named port resolves in the class's pods, or 0 if they have no
 * port of that name. */
uint16_t classes_port(const struct classes_class *class, struct matcher *port);

#endif
