/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_ETCD_MALFORMED_H
#define AGENT_ETCD_MALFORMED_H
/* Remembers the leases in etcd that cannot be read, until they are corrected or deleted. `loden
 * status` shows these leases. */

#include "base/text.h"
#include "model/health/condition.h"
#include "wire/pb.h"

#define ETCD_MALFORMED_MAX 4 /* the most leases that are shown; further ones are only counted */

/* A zeroed struct is an empty set. */
struct etcd_malformed {
	struct {
		uint64_t hash;	   /* hash of the lease's key */
		char key[120];	   /* the escaped key; "" = too long to be shown */
		char problem[300]; /* what is wrong; the text includes the key */
	} of[ETCD_MALFORMED_MAX];

	size_t n;
	/* The number of leases that did not fit into `of` since the last list began. */
	size_t n_more;
};

/* Records a malformed lease. `key` is without the prefix that all leases share. */
void etcd_malformed_put(struct etcd_malformed *m, struct pb_bytes key, const char *problem);
/* Forgets a lease that was corrected or deleted. */
void etcd_malformed_gone(struct etcd_malformed *m, struct pb_bytes key);
/* Adds a condition with the fix for each lease that is shown. */
void etcd_malformed_conditions(const struct etcd_malformed *m, const char *prefix,
			       struct conditions *ret);

#endif
