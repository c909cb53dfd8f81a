/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_NETPOL_MATCHERS_H
#define CORE_NETPOL_MATCHERS_H
/* Keeps the matchers. A matcher is a test that a rule applies to a peer: whether one of its
 * selectors matches, whether one of its blocks contains the address, or whether the pod has a named
 * egress port. Rules with the same test share a matcher. An index by label and by prefix finds the
 * matchers that a peer passes, without trying all of them. */

#include "core/netpol/blocks.h"
#include "core/netpol/judge.h"
#include "core/netpol/work.h"

/* A rule has one slot for each matcher that it can use: one for its selectors, one for its
 * ipBlocks, and from MATCHERS_PORTS on one for each egress port. */
enum {
	MATCHERS_SELECTORS,
	MATCHERS_BLOCKS,
	MATCHERS_PORTS,
};

struct matcher {
	uint64_t hash;
	size_t n_users;	  /* the rules that use the matcher, counted once for each pod */
	size_t n_denials; /* how many of `n_users` are Deny or Pass rules */
	bool is_blocks;
	/* The rule matches all peers of this family, so the matcher needs no prefixes for it. */
	bool any_peer[IPV__COUNT];
	bool indexed;
	/* The matcher is in the list `touched`, `changed` or `changed_blocks` of struct
	 * matchers. */
	bool touched;
	struct matcher *next_touched;
	const char *namespace; /* the namespace of the first rule that used the matcher */
	const char *port;      /* the named port to test; "" = the matcher tests `peers` */
	const struct netpol_peer *peers;
	size_t n_prefixes;
	uint64_t work; /* units of work spent on this matcher, for core/netpol/blame.h */
	/* The list of the classes that pass the matcher (core/netpol/classes.h). */
	struct classes_link *classes;
	size_t n_classes;
	size_t n_candidates;

	/* The entries that the index of matchers points to. There is one for each of `peers`, or a
	 * single one for a named port. */
	struct matchers_candidate {
		struct matcher *matcher;
	} candidates[];
};

/* A matcher that a peer passes. */
struct matchers_pass {
	struct matcher *matcher;
	/* The number to which the named port resolves at the peer. 0 = the matcher tests no
	 * port. */
	uint16_t port;
};

struct matchers_passes {
	struct arena arena;
	struct matchers_pass *v;
	size_t n, room;
};

/* Caches the last search for the prefixes that contain an address, because the next search is
 * usually for a nearby address. */
struct matchers_trail {
	struct ip ip;
	/* The prefix lengths at which the index has no prefix that contains `ip`. Bit n stands for
	 * the length n * BLOCKS_STEP. */
	uint64_t absent;
};

/* All matchers of this node. A zeroed struct has no matchers. */
struct matchers {
	struct map by_hash;
	/* The index, which maps a label or a prefix to the matchers that a peer with it may
	 * pass. */
	struct map by_label, by_prefix;
	/* The prefix lengths in use. Bit n stands for the length n * BLOCKS_STEP. */
	uint64_t lengths[IPV__COUNT];
	size_t bytes;
	uint64_t n_prefixes; /* the prefixes of all matchers, even those not yet indexed */
	/* A hash of all matchers that Deny or Pass rules use. 0 = there are no such matchers. */
	uint64_t denials_hash;
	size_t n_pod_denials; /* the number of Deny and Pass rules that depend on Pods */

	/* The remaining fields are the state of the running update. */
	struct matcher *touched; /* matchers that got their first user, or lost their last */
	struct matcher *changed; /* added or removed matchers for selectors or named ports */
	struct matcher *changed_blocks;
	size_t n_changed; /* the number of candidates of the matchers in `changed` */
	uint64_t changed_lengths;
	/* `candidate` and `block` are the position at which matchers_index() continues. */
	size_t candidate;
	struct blocks_cursor block;
	struct matchers_trail trail;
};

void matchers_fini(struct matchers *ms);
size_t matchers_bytes(const struct matchers *ms);

/* Returns how many matchers a rule can use. Each has a slot, and the slots count from 0. */
size_t matchers_slots(const struct netpol_rule *r, enum netpol_direction d);
/* matchers_hash() returns the hash of the matcher in a rule's slot, and matchers_find() returns the
 * matcher. For an empty slot they return 0 and NULL. */
uint64_t matchers_hash(const struct netpol_rule *r, size_t slot);
struct matcher *matchers_find(const struct matchers *ms, const struct netpol_rule *r, size_t slot);

/* An update calls the functions from here to matchers_end_update() in this order.
 *
 * matchers_drop_rule() releases the matchers of one rule of one pod, and matchers_use_rule()
 * acquires them. */
void matchers_drop_rule(struct matchers *ms, const struct netpol_rule *r, enum netpol_direction d);
void matchers_use_rule(struct matchers *ms, const struct netpol_rule *r, enum netpol_direction d,
		       const char *namespace);
/* Returns the number of prefixes that matchers_index() is about to remove. */
size_t matchers_unused_prefixes(const struct matchers *ms);
/* Adds newly used matchers to the index, and removes unused ones. Returns false if the slice is
 * used up, and must then be called again (core/netpol/work.h). */
bool matchers_index(struct matchers *ms, struct work *work);
/* Returns whether the pod may pass a matcher that this update has added or removed. */
bool matchers_affect_pod(const struct matchers *ms, const struct store *s,
			 const struct netpol_item *pod, struct work *work);
/* Returns whether this update has added or removed a shorter prefix that contains `prefix`. */
bool matchers_affect_prefix(struct matchers *ms, const struct cidr *prefix);
/* Iterates, like map_previous(), over the prefixes that this update has added or removed. */
bool matchers_changed_prefix(struct matchers *ms, size_t *at, struct cidr *ret);
/* Prefetches a prefix that matchers_changed_prefix() will return soon. Returns that prefix, or
 * NULL. The pointer is valid until the iteration continues. */
const struct cidr *matchers_prefetch_prefix(const struct matchers *ms, size_t at);
/* Forgets what this update has changed, and frees the matchers that nothing needs. */
void matchers_end_update(struct matchers *ms);

/* Frees the matcher if no rule and no class needs it any more. */
void matchers_collect(struct matchers *ms, struct matcher *m);

void matchers_add_pass(struct matchers_passes *to, struct matchers_pass pass);
/* These two functions append to `ret` the matchers that a pod or a prefix passes. A matcher may be
 * appended more than once. `pod` may also be a Node. */
void matchers_try_pod(const struct matchers *ms, const struct store *s,
		      const struct netpol_item *pod, struct work *work,
		      struct matchers_passes *ret);
void matchers_try_prefix(struct matchers *ms, const struct cidr *prefix, struct work *work,
			 struct matchers_passes *ret);
/* Returns whether the index has exactly this prefix. */
bool matchers_has_prefix(const struct matchers *ms, const struct cidr *prefix);

#endif
