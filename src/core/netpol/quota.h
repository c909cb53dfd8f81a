/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_NETPOL_QUOTA_H
#define CORE_NETPOL_QUOTA_H
/* Bounds what one namespace can put into the store, and the store as a whole.
 *
 * The policies or the pods of a namespace that is over a limit are evicted, and further ones are
 * ignored. Evicted policies are replaced by one that isolates all pods of the namespace. Evicted
 * pods match no selector; those that run on this node stay. Only a new list brings them back.
 */

#include "core/netpol/store.h"

#define QUOTA_POLICY_NAME "-" /* no object of Kubernetes has it */

struct quota_eviction {
	struct quota_key {
		struct store_key namespace;
		bool policies; /* else pods */
	} key;

	enum netpol_limit over;
	bool retried; /* it accepts items again, and ends with their list */
};

/* All zero = none. */
struct quota {
	struct map evictions;
	uint64_t n_evicted; /* ever */
	bool too_small;	    /* the budget was exceeded, although no namespace stands out */
};

/* May the item be put into the store? Evicts what is over a limit with it. */
bool quota_admits(struct quota *q, struct store *s, const struct netpol_item *item,
		  size_t budget_bytes);
/* True if storing the item would exceed the budget, or if it is a remote pod whose labels would
 * exceed its namespace's limit. */
bool quota_lacks_room(const struct store *s, const struct netpol_item *item, size_t budget_bytes);
/* Accepts evicted items again. Returns the kinds to relist, as NETPOL_BIT(). */
unsigned quota_retry(struct quota *q);
/* Call it at the end of each list. */
void quota_listed(struct quota *q, enum netpol_kind kind);

#endif
