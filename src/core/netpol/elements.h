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

#define ELEMENTS_SLICE_OPS 256 /* the most ops in one plan, about one transaction */
/* The most changes that are queued. A CPU core can wait for about this many cache misses at
 * once. */
#define ELEMENTS_BATCH	   16

/* The elements of one set. Each record is a key, followed by the value if the set is a map. An
 * element that has the wrong value in the kernel is both missing and stale. */
struct elements_set {
	const struct nft_set *set;
	size_t key_bytes, record_bytes;
	/* The wanted elements that the kernel has, and the wanted elements that it lacks. */
	struct map present, missing;
	struct map stale;  /* elements that the kernel has, but that are not wanted */
	struct map urgent; /* the keys of elements whose ops run before those of a backlog */
	bool unlisted;	   /* the set's elements must be read from the kernel */
	unsigned n_lists;  /* how often the set has been listed in a row */
	/* The set must be listed eventually, because notifications were lost, or because its last
	 * list had duplicates. */
	bool doubted;
	/* The kernel has refused a request for this set. The set's ops wait until it is listed
	 * again. */
	bool refused;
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
	/* How many more elements may become urgent (elements_overtake()). 0 = no element is
	 * urgent. */
	size_t urgent_left;
	/* A Deny or Pass rule is or was in use, so deleting a member may allow more traffic. */
	bool has_rest;
	struct elements_change batch[ELEMENTS_BATCH];
	size_t n_batched;
};

/* Initializes all sets as empty and not yet listed. */
void elements_init(struct elements *e, const struct tables_conf *conf);
void elements_fini(struct elements *e);

/* ---- what is wanted ---- */

/* Returns the elements of `set`, which must be one of e->tables. */
struct elements_set *elements_set(const struct elements *e, const struct nft_set *set);
/* Returns the record of a wanted element, or NULL. `values` holds the element's key, followed by
 * its value if the set is a map. */
const uint8_t *elements_find(const struct elements *e, const struct nft_set *set,
			     const struct nft_value *values);
/* Prefetches the memory that finding or changing the element will read. */
void elements_prefetch(const struct elements *e, const struct nft_set *set,
		       const struct nft_value *values);
/* Marks an element as wanted or not wanted. A wanted element replaces any other element with the
 * same key. */
void elements_want(struct elements *e, bool wanted, const struct nft_set *set,
		   const struct nft_value *values);
/* Queues a change like that of elements_want(). It takes effect with elements_flush() at the
 * latest. Batches are faster: in a large set nearly every change is a cache miss, and the CPU waits
 * for the misses of a batch in parallel. */
void elements_want_later(struct elements *e, bool wanted, const struct nft_set *set,
			 const struct nft_value *values);
void elements_flush(struct elements *e);
/* Marks all elements as not wanted. */
void elements_want_none(struct elements *e);

#define ELEMENTS_VALUES(...) ((const struct nft_value[]){__VA_ARGS__})

/* The memory that the elements use in the agent and in the kernel. The kernel charges its share to
 * the agent's cgroup. */
struct elements_size {
	size_t wanted_bytes, stale_bytes;
	size_t applied_bytes; /* memory of the elements that the kernel has */
	/* Memory of the wanted elements in the maps from addresses to classes. */
	size_t member_bytes;
	/* Memory in use now. Elements that the kernel still lacks take no kernel memory. */
	size_t used_bytes;
	size_t n_ops;
};

struct elements_size elements_size(const struct elements *e);

/* ---- the kernel ---- */

/* Marks the sets that must be listed again. `doubt` is the reason, and decides which sets. */
void elements_doubt(struct elements *e, enum nft_doubt doubt, uint64_t now_ms);
/* Returns the next set that must be listed, or NULL, and forgets which of the set's elements the
 * kernel has. Pass each listed element to elements_see(), and change nothing else until the list
 * ends. */
struct elements_set *elements_list_next(struct elements *e, uint64_t now_ms);
void elements_see(struct elements_set *s, const uint8_t *record);

/* Marks all elements that change from now on as urgent, so that plans contain only their ops. This
 * mode ends after `most` elements have changed, or with a call in which `most` is 0. */
void elements_overtake(struct elements *e, size_t most);
/* Returns the next ops: first all additions, and then the deletions. If old and new elements
 * together would exceed `most_bytes`, old elements that allow something are deleted first. */
struct plan elements_plan(const struct elements *e, size_t most_bytes, struct arena *a);
/* Records that the kernel has accepted an op. */
void elements_applied(struct elements *e, const struct op *op);

#endif
