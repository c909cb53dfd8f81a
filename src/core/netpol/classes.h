/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_NETPOL_CLASSES_H
#define CORE_NETPOL_CLASSES_H
/* Sorts the addresses of one family into classes: peers that this node's policies cannot tell
 * apart. A test is a peer of a rule, or a named port of an egress rule. The members of a class pass
 * the same tests.
 *
 * The number of a class is a hash of its tests. So it has one meaning at all times, and old and new
 * elements can stand in the kernel together without allowing anything else.
 *
 * A block becomes prefixes that leave its exceptions out (core/netpol/blocks.h). The longest prefix
 * counts, so its class has the tests of the shorter ones, too.
 *
 * A pod that waits for its address has its tests and its class already, unless the class depends on
 * which address it gets.
 */

#include "core/netpol/own.h"

#define CLASSES_ANY 0 /* the number in an element that allows all peers */

#define LIMIT_NETPOL_PREFIXES 200000 /* of one block; an exception takes up to 120, in IPv6 480 */

struct classes_class {
	uint32_t number;
	const struct netpol_profile *profile; /* of a member; NULL = they are no pods */
	const uint64_t *passed;		      /* sorted: the test's place << 16 | a port's number */
	size_t n_passed;
};

struct classes_test {
	uint64_t hash;
	const struct netpol_peer *peer; /* NULL = it is about a port */
	const char *namespace, *port;
	bool too_large;
	uint32_t *classes; /* the places of those that pass it */
	size_t n_classes, room;
};

/* Is called for each prefix and each pod that has a class. */
typedef void classes_fn(void *arg, const struct cidr *members, uint32_t number);

struct classes {
	size_t most_bytes; /* set by the caller. Beyond it, the classes stay incomplete */
	struct arena arena;
	struct classes_test *tests;
	size_t n_tests, room_tests;
	struct classes_class *v;
	size_t n, room;
	struct index by_test, by_passed, by_number;
	/* For each own pod that waits: its class, or CLASSES_ANY if it has none of its own.
	 * NULL = a block tells the addresses of the node's subnet apart. */
	uint32_t *of_waiting;
};

void classes_build(struct classes *c, const struct own *own, bool v6, classes_fn *fn, void *arg);
bool classes_are_complete(const struct classes *c);
void classes_fini(struct classes *c);

/* The test of a peer or a named egress port of a pod that waits, or has the family. */
const struct classes_test *classes_of_peer(const struct classes *c, const struct netpol_peer *peer);
const struct classes_test *classes_of_port(const struct classes *c, const char *name);

#endif
