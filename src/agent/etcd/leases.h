/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_ETCD_LEASES_H
#define AGENT_ETCD_LEASES_H
/* A table of all leases in etcd, from which a subnet is chosen (core/choose/subnets.h).
 *
 * A lease is included even if its value cannot be read, because its key contains the subnet. */

#include "core/choose/subnets.h"
#include "wire/etcd/etcd.h"

/* The most leases in the table. The limit exceeds the number of usefully sized subnets in flannel's
 * largest Network. */
#define LIMIT_ETCD_LEASES 65536

struct etcd_key_version {
	int64_t mod_revision;
	int64_t lease_id; /* the key's etcd lease; 0 = none, so the key is a reservation */
};

/* A zeroed struct is an empty table. */
struct etcd_leases {
	struct subnets_entry *entries;	   /* owned */
	struct etcd_key_version *versions; /* owned; one for each entry */
	size_t n, size;
};

/* Adds a lease. `key` is kv's key without the prefix that all leases share. A key that is not a
 * lease key is skipped. `broken` means that the entry is too long or is not protobuf. */
void etcd_leases_add(struct etcd_leases *l, struct pb_bytes key, const struct etcd_kv *kv,
		     bool broken);
void etcd_leases_clear(struct etcd_leases *l);

#endif
