/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_NETPOL_CLASSES_H
#define CORE_NETPOL_CLASSES_H
/* A class stands for the peers that pass the same matchers, so that this node's policies cannot
 * tell them apart. Its members are pods' addresses and the prefixes of blocks.
 *
 * The number of a class is a hash of its matchers. So it has one meaning at all times, and old and
 * new elements can stand in the kernel together without allowing anything else.
 */

#include "core/netpol/matchers.h"

#define CLASSES_ANY 0 /* the number in an element that allows all peers */

/* No class has all of these bits. The numbers of shared port sets do (core/netpol/cells.h), so a
 * packet's priority can hold either. */
#define CLASSES_RESERVED 0xf0000000u

/* In the list of a matcher's classes. Those that have changed come first. */
struct classes_link {
	struct matchers_pass pass;
	struct classes_class *class;
	struct classes_link *next, **back;
};

struct classes_class {
	uint32_t number;
	bool had_members[IPV__COUNT]; /* before this update; so it has cells */
	bool changed; /* in this update it has gained its first member, or lost its last one */
	size_t n_members[IPV__COUNT];
	struct classes_class *next_changed;
	size_t n_links;
	struct classes_link links[]; /* by the hash of their matchers */
};

/* All zero = none. */
struct classes {
	struct map by_number;
	struct classes_class *changed;
	size_t bytes;
};

/* Call it before matchers_fini(). */
void classes_fini(struct classes *c);

/* The class of peers that pass these matchers, which it sorts. A new one must get a member. */
struct classes_class *classes_get(struct classes *c, struct matchers_passes *passes);
struct classes_class *classes_find(const struct classes *c, uint32_t number);
/* `place` is less than by_number.n. */
struct classes_class *classes_at(const struct classes *c, size_t place);
/* A member changes its class. NULL = none. */
void classes_move(struct classes *c, bool v6, struct classes_class *from, struct classes_class *to);
/* Call it when the cells have followed. Frees classes without members. */
void classes_end_update(struct classes *c, struct matchers *ms);

/* NULL = its members do not pass the matcher with this hash. */
const struct matchers_pass *classes_pass(const struct classes_class *class, uint64_t hash);
/* The number that its members have for a named port; 0 = they lack it. */
uint16_t classes_port(const struct classes_class *class, struct matcher *port);

#endif
