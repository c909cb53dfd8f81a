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

/* A rule has one slot for each matcher that it can use: these two, and one for each egress port. */
enum {
	MATCHERS_SELECTORS,
	MATCHERS_BLOCKS,
	MATCHERS_PORTS,
};

struct matcher {
	uint64_t hash;
	size_t n_users;	  /* the rules that use it, counted once for each pod */
	size_t n_denials; /* how many of these rules are a Deny or a Pass */
	bool is_blocks;
	bool any_peer[IPV__COUNT]; /* the rule matches all peers, so it needs no prefixes */
	bool indexed;
	bool touched; /* it is in one of the update's lists in struct matchers */
	struct matcher *next_touched;
	const char *namespace; /* of the first rule that used it */
	const char *port;      /* the name of the port; "" = it tests `peers` instead */
	const struct netpol_peer *peers;
	size_t n_prefixes;
	uint64_t work;		      /* spent on this matcher, for core/netpol/blame.h */
	struct classes_link *classes; /* the classes that pass it (core/netpol/classes.h) */
	size_t n_classes;
	size_t n_candidates;

	/* The entries that the index points to: one for each peer, or one for the port. */
	struct matchers_candidate {
		struct matcher *matcher;
	} candidates[];
};

/* A matcher that a peer passes. */
struct matchers_pass {
	struct matcher *matcher;
	uint16_t port; /* the peer's number for the named port; else 0 */
};

struct matchers_passes {
	struct arena arena;
	struct matchers_pass *v;
	size_t n, room;
};

/* Caches the last search for enclosing prefixes, because the next one is usually close by. */
struct matchers_trail {
	struct ip ip;
	uint64_t absent; /* prefix lengths at which `ip` has no bucket; a bit per BLOCKS_STEP */
};

/* All zero = none. */
struct matchers {
	struct map by_hash;
	struct map by_label, by_prefix; /* the index: buckets of candidates */
	uint64_t lengths[IPV__COUNT];	/* the prefix lengths in use; a bit per BLOCKS_STEP */
	size_t bytes;
	uint64_t n_prefixes;   /* includes the prefixes that are not indexed yet */
	uint64_t denials_hash; /* of the matchers that a Deny or a Pass uses; 0 = there are none */
	size_t n_pod_denials;  /* Deny and Pass rules that need Pods */

	/* The state of the running update: */
	struct matcher *touched; /* matchers that got their first user, or lost their last */
	struct matcher *changed; /* selectors and ports that were added or removed */
	struct matcher *changed_blocks;
	size_t n_changed; /* candidates in `changed` */
	uint64_t changed_lengths;
	size_t candidate; /* `candidate` and `block` are the cursor of matchers_index() */
	struct blocks_cursor block;
	struct matchers_trail trail;
};

void matchers_fini(struct matchers *ms);
size_t matchers_bytes(const struct matchers *ms);

/* Returns the number of slots of a rule. */
size_t matchers_slots(const struct netpol_rule *r, enum netpol_direction d);
/* These return the hash and the matcher of a slot, or 0 and NULL if the slot is empty. */
uint64_t matchers_hash(const struct netpol_rule *r, size_t slot);
struct matcher *matchers_find(const struct matchers *ms, const struct netpol_rule *r, size_t slot);

/* An update calls the functions from here to matchers_end_update() in this order.
 *
 * The first two release and acquire the matchers of one rule of one pod. */
void matchers_drop_rule(struct matchers *ms, const struct netpol_rule *r, enum netpol_direction d);
void matchers_use_rule(struct matchers *ms, const struct netpol_rule *r, enum netpol_direction d,
		       const char *namespace);
/* Returns the number of prefixes that matchers_index() is about to remove. */
size_t matchers_unused_prefixes(const struct matchers *ms);
/* Adds newly used matchers to the index, and removes unused ones. Sliced (core/netpol/work.h). */
bool matchers_index(struct matchers *ms, struct work *work);
/* Returns whether the pod may pass a matcher that this update has added or removed. */
bool matchers_affect_pod(const struct matchers *ms, const struct store *s,
			 const struct netpol_item *pod, struct work *work);
/* Returns whether this update has added or removed a shorter prefix that contains this one. */
bool matchers_affect_prefix(struct matchers *ms, const struct cidr *prefix);
/* Iterates, like map_previous(), over the prefixes that this update has added or removed. */
bool matchers_changed_prefix(struct matchers *ms, size_t *at, struct cidr *ret);
/* Prefetches a prefix that matchers_changed_prefix() will return soon. Returns that prefix, or
 * NULL. The pointer is valid until the iteration continues. */
const struct cidr *matchers_prefetch_prefix(const struct matchers *ms, size_t at);
/* Forgets what this update has changed, and frees the matchers that nothing needs. */
void matchers_end_update(struct matchers *ms);

/* Frees the matcher if no rule and no class needs it. */
void matchers_collect(struct matchers *ms, struct matcher *m);

void matchers_add_pass(struct matchers_passes *to, struct matchers_pass pass);
/* These two append the matchers that a pod or a prefix passes to `ret`, some more than once. `pod`
 * may also be a Node. */
void matchers_try_pod(const struct matchers *ms, const struct store *s,
		      const struct netpol_item *pod, struct work *work,
		      struct matchers_passes *ret);
void matchers_try_prefix(struct matchers *ms, const struct cidr *prefix, struct work *work,
			 struct matchers_passes *ret);
/* Returns whether the index has exactly this prefix. */
bool matchers_has_prefix(const struct matchers *ms, const struct cidr *prefix);

#endif
