/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_NETPOL_ELEMENTS_H
#define CORE_NETPOL_ELEMENTS_H
/* Turns pods and policies into the elements of core/netpol/tables.h. A cell is an element that
 * says: this pod may talk with this class, on these ports.
 *
 * A pod that waits for its addresses is prepared: its elements are made without them, and kept
 * aside. So what is left for its start does not depend on the size of the cluster.
 */

#include "core/netpol/own.h"
#include "core/netpol/tables.h"

/* In one family. Beyond it, the pods with the most cells are closed until the rest fits. */
#define LIMIT_NETPOL_CELLS 500000

/* At the peak: wanted, planned, in the copy of the kernel's, and in the kernel, which charges it to
 * the agent. */
#define ELEMENTS_EACH_BYTES 150

/* All waiting pods get at most so many elements in each family. Further pods are not prepared. */
#define LIMIT_NETPOL_PREPARED 10000

/* Elements in the order in which they are made. */
struct elements_draft {
	struct arena arena, array_arena;
	struct nft_element *v;
	size_t n, room, most;
	bool cut;
	uint8_t *spare; /* for their bytes */
	size_t spare_bytes;
};

struct elements_waiting {
	uint64_t id;
	size_t place;				   /* among the own pods of the build */
	struct own_pod pod;			   /* without item and policies */
	size_t first[IPV__COUNT], end[IPV__COUNT]; /* in `prepared`; equal = it is not prepared */
};

struct elements {
	struct arena arena;
	struct tables tables;

	/* The elements of one set, sorted and back to back. So are the sets. */
	struct elements_run {
		const struct nft_set *set;
		uint8_t *bytes;
		size_t n, each_bytes;
	} *runs;

	size_t n_runs, n;
	struct witness *witnesses;
	size_t n_witnesses;
	bool cut; /* they need more than the memory that was given */

	struct elements_waiting *waiting;
	size_t n_waiting;
	struct elements_draft prepared;
	struct elements_draft started; /* of pods that have started since the build */
};

/* Sets `too_large` of the pods. `e` must not move afterwards. */
void elements_build(struct elements *e, struct own *own, const struct tables_conf *conf,
		    size_t most_bytes);
void elements_fini(struct elements *e);
/* What it adds to `ret` borrows from `e`. */
void elements_want(const struct elements *e, struct arena *a, struct netstate *ret);

/* Adds the elements and witnesses of a prepared pod to `e` and to `ret`, which borrows them. No
 * other pod may have the port's addresses. False: the pod is not prepared for them. */
bool elements_start_pod(struct elements *e, const struct port *port, const struct tables_conf *conf,
			struct arena *a, struct netstate *ret);

/* Has an address of the pod a class of its own? */
bool elements_has_pod(const struct elements *e, const struct netpol_item *pod);

#endif
