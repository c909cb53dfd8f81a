/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_NETPOL_ELEMENTS_H
#define CORE_NETPOL_ELEMENTS_H
/* Tracks which set elements are wanted and which the kernel has, and plans the ops that make the
 * two equal. A change costs the same for any number of elements.
 *
 * The kernel's elements are known from listing each set once, and from the ops that the kernel has
 * accepted since. A set is listed again if a notification shows that another program has changed
 * it, or if notifications were lost. */

#include "base/map.h"
#include "core/netpol/tables.h"
#include "model/plan.h"

#define ELEMENTS_SLICE_OPS 256 /* about one transaction */
#define ELEMENTS_BATCH	   16  /* about as many cache misses as a core can have at once */

/* The elements of one set. Each record is a key, followed by the value if the set is a map. An
 * element that has the wrong value in the kernel is both missing and stale. */
struct elements_set {
	const struct nft_set *set;
	size_t key_bytes, record_bytes;
	struct map present, missing; /* wanted: already in the kernel, and not yet */
	struct map stale;	     /* in the kernel, but not wanted */
	struct map urgent;	     /* the keys whose ops overtake a backlog */
	bool unlisted;		     /* the set must be listed */
	unsigned n_lists;	     /* how often it has been listed in a row */
	bool doubted;		     /* notifications were lost, and it has not been listed since */
	bool refused;		     /* its ops wait until it is listed again */
	uint64_t listed_ms;
};

/* A change that elements_want_later() has queued. */
struct elements_change {
	struct elements_set *set;
	uint64_t hash;
	bool wanted;
	uint8_t record[NFT_ELEMENT_MAX];
};

/* The elements of all sets. This struct contains pointers to itself, so it must not move. */
struct elements {
	struct arena arena;
	struct tables tables;
	struct map sets; /* in the order of tables_filled_sets() */
	size_t n_wanted;
	uint64_t n_changes; /* counts the changes of the wanted elements */
	size_t urgent_left; /* how many more keys may become urgent; 0 = none is urgent */
	bool has_rest; /* a Deny or Pass is or was in use, so deleting a member may allow more */
	struct elements_change batch[ELEMENTS_BATCH];
	size_t n_batched;
};

/* Initializes all sets as empty and not yet listed. */
void elements_init(struct elements *e, const struct tables_conf *conf);
void elements_fini(struct elements *e);

/* ---- what is wanted ---- */

/* Returns the elements of `set`, which must be one of e->tables. */
struct elements_set *elements_set(const struct elements *e, const struct nft_set *set);
/* Returns the record of a wanted element, or NULL. `values` has the key and then a map's value. */
const uint8_t *elements_find(const struct elements *e, const struct nft_set *set,
			     const struct nft_value *values);
/* Prefetches the memory that finding or changing the element will read. */
void elements_prefetch(const struct elements *e, const struct nft_set *set,
		       const struct nft_value *values);
/* Marks an element as wanted or not wanted. A wanted one replaces any other with the same key. */
void elements_want(struct elements *e, bool wanted, const struct nft_set *set,
		   const struct nft_value *values);
/* Works like elements_want(), but may take effect only with elements_flush(). In a large set nearly
 * every change is a cache miss, and the misses of a batch overlap. */
void elements_want_later(struct elements *e, bool wanted, const struct nft_set *set,
			 const struct nft_value *values);
void elements_flush(struct elements *e);
/* Marks all elements as not wanted. */
void elements_want_none(struct elements *e);

#define ELEMENTS_VALUES(...) ((const struct nft_value[]){__VA_ARGS__})

/* The memory of the elements in the agent and in the kernel, which charges the agent's cgroup. */
struct elements_size {
	size_t wanted_bytes, stale_bytes;
	size_t applied_bytes; /* of the elements that the kernel has */
	size_t member_bytes;  /* of the wanted elements in the maps from addresses to classes */
	size_t used_bytes;    /* in use now; missing elements take no kernel memory yet */
	size_t n_ops;
};

struct elements_size elements_size(const struct elements *e);

/* ---- the kernel ---- */

/* Marks the sets that must be listed again. `doubt` is the reason, and decides which sets. */
void elements_doubt(struct elements *e, enum nft_doubt doubt, uint64_t now_ms);
/* Returns the next set that must be listed, or NULL, and clears the record of its elements in the
 * kernel. Pass each listed element to elements_see(), and change nothing else until the list
 * ends. */
struct elements_set *elements_list_next(struct elements *e, uint64_t now_ms);
void elements_see(struct elements_set *s, const uint8_t *record);

/* Makes the elements that change from now on urgent, so that plans contain only their ops. That
 * ends after `most` changed elements, or with a call in which `most` is 0. */
void elements_overtake(struct elements *e, size_t most);
/* Returns the next ops: first all additions, and then the deletions. If old and new elements
 * together would exceed `most_bytes`, old elements that allow something are deleted first. */
struct plan elements_plan(const struct elements *e, size_t most_bytes, struct arena *a);
/* Records that the kernel has accepted an op. */
void elements_applied(struct elements *e, const struct op *op);

#endif
