/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_NETPOL_CELLS_H
#define CORE_NETPOL_CELLS_H
/* Writes the elements of a local pod: its cells, its isolation, and its entries for the source
 * address check. A cell allows the pod to talk with one class on some ports. What all peers may do
 * is written once, for CLASSES_ANY, and needs no cells for single classes.
 *
 * A Deny of one port leaves about 130 port pieces, and a pod can have thousands of classes. So in a
 * direction with ClusterNetworkPolicy rules, a class that may use only some ports has one element
 * instead of cells. It is in the map in_portsets or out_portsets, and holds the number of a port
 * set, whose pieces are in the sets shared_*. All pods and classes with the same ports share them.
 *
 * The number is a hash of the ports, so old and new elements can coexist, also after a restart. It
 * has the bits CLASSES_RESERVED: if the map has no element, the packet's priority still holds a
 * class, which must match no port set. If two port sets get the same number, the later one is
 * written as cells. So a collision costs memory, but allows nothing more.
 */

#include "core/netpol/backlog.h"
#include "core/netpol/tiers.h"

enum cells_job {
	CELLS_REMOVE, /* remove all elements that the pod had before this update */
	CELLS_ADD,    /* add all elements that the pod needs */
	CELLS_FOLLOW, /* add or remove only the cells of new or emptied classes */
};

struct cells_portset {
	struct cells_portset_key {
		uint32_t number, v6;
	} key;

	uint64_t hash; /* a hash of the ports in the set */
	size_t n_users;
};

struct cells {
	struct elements *elements;
	const struct matchers *matchers;
	const struct classes *classes;
	bool has_bridge, has_ptp;      /* whether the bridge table and the ptp table exist */
	const struct backlog *backlog; /* the backlog that this update overtakes; may be NULL */

	struct map portsets; /* the shared port sets that are in use */

	/* The fields from here to `port` are the position of cells_write(), from its outer loop to
	 * its inner loop. They are zero between two pods. */
	unsigned pass;	  /* per IP family: a pass for all peers, then one for classes */
	bool has_for_all; /* a cell for all peers was written */
	struct local_pods_cursor rule;
	size_t slot;			 /* index in the rule's matchers */
	const struct classes_link *link; /* position in the matcher's classes */
	size_t port;			 /* index in the rule's ports */
	/* The position of cells_write() in the directions that have ClusterNetworkPolicy rules. */
	unsigned tiered_pass; /* selects the current IP family and direction */
	struct tiers_rules *rules;
	const struct classes_class *class; /* the last class that was written */
	size_t place;			   /* the position of the next class */
};

/* Resets the cursor, and forgets the port sets. The wanted elements do not change. */
void cells_reset(struct cells *c);
/* Adds or removes the wanted elements of one local pod, depending on `job`. A pod's cells are not
 * stored in a list, but derived from its rules and the classes each time. Returns false if the
 * slice is used up, and must then be called again (core/netpol/work.h). */
bool cells_write(struct cells *c, const struct local_pod *p, enum cells_job job, struct work *work);

#endif
