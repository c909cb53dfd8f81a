/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_NETPOL_QUOTA_H
#define CORE_NETPOL_QUOTA_H
/* Limits what one namespace can put into the store, and the size of the whole store.
 *
 * If a namespace exceeds a limit, its policies or its Pods are evicted, and further ones are
 * ignored. A deny-all policy replaces evicted policies. Evicted Pods match no selector. Those that
 * run on this node stay, but lose their labels if these exceed 4 KiB. Only a new list brings the
 * objects back, and a retry lists only their resource type.
 *
 * The cluster-wide watch leaves such a namespace out by a field selector, and the namespace gets a
 * separate watch. Up to four namespaces get one, and the first lists after the agent's start cover
 * all namespaces. Each watch keeps running until its new list begins.
 *
 * Namespaces, Nodes and ClusterNetworkPolicies cannot be evicted. Beyond half of the store's budget
 * they lose large labels. Beyond three quarters their kind overflows: it counts as incomplete until
 * a list fits. A kind also overflows if it needs an eviction while there are too many already.
 */

#include "core/netpol/store.h"
#include "model/netpol/netpol_news.h"

/* The name of the deny-all policy that replaces evicted policies. No Kubernetes object can have
 * this name. */
#define QUOTA_POLICY_NAME "-"

struct quota_eviction {
	struct quota_key {
		struct store_key namespace;
		bool policies; /* true = the policies are evicted; false = the Pods */
	} key;

	enum netpol_limit over;
	/* The namespace's items are accepted again. The eviction ends when they have been
	 * listed. */
	bool retried;
};

/* The state of evictions and overflows. A zeroed struct has none. */
struct quota {
	struct map evictions;
	uint64_t n_evicted; /* the number of evictions so far */
	bool too_small;	    /* the budget was exceeded, but not because of one large namespace */
	/* The store has local Pods of evicted namespaces that are not running yet. */
	bool has_guests;
	/* The kinds of items that have exceeded the budget, and the kinds whose running list fits
	 * into it so far. */
	unsigned overflowed, fitting;
};

struct quota_budget {
	size_t bytes;
	/* The budget for now. It is less than `bytes` while the engine exceeds its share of
	 * memory. */
	size_t now_bytes;
};

enum quota_answer {
	QUOTA_REFUSED,
	QUOTA_CUT, /* store the item without labels and named ports (store_cut()) */
	QUOTA_WHOLE,
};

/* Decides whether the item may be stored. If storing it would exceed a limit, this function evicts
 * a namespace's policies or Pods. */
enum quota_answer quota_admit(struct quota *q, struct store *s, const struct netpol_item *item,
			      struct quota_budget budget);
/* Returns whether storing the item would exceed the budget, or whether it is a remote pod whose
 * labels would exceed its namespace's limit. */
bool quota_lacks_room(const struct store *s, const struct netpol_item *item,
		      struct quota_budget budget);
/* Lets the store accept evicted items again. Returns the kinds to list again, as NETPOL_BIT()s. */
unsigned quota_retry(struct quota *q);
/* Adds the namespaces that are over a limit to `ret`, so that each gets a watch of its own. */
void quota_watches(const struct quota *q, struct netpol_watches *ret);
/* These two functions record the start and the end of a list from the API server. Call them for
 * every list. */
void quota_begin_list(struct quota *q, const struct netpol_news *news);
void quota_listed(struct quota *q, const struct netpol_news *news);

#endif
