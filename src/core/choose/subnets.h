/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_CHOOSE_SUBNETS_H
#define CORE_CHOOSE_SUBNETS_H
/* Chooses the subnet to lease in etcd, as flannel does (docs/design/flannel.md).
 *
 * There are three differences. A reservation, which is a key without TTL, is never deleted and
 * stays a reservation. A subnet that pods use is never exchanged for another one. A subnet never
 * contains the address of a node. If another node takes the chosen subnet first, the caller tries
 * again.
 *
 * A key has an IPv4 subnet, and an IPv6 subnet only if the node has an IPv6 address: flannel cannot
 * read a key with an IPv6 subnet and without PublicIPv6. When the node gets an IPv6 address, it
 * exchanges its key for one with both. The IPv4 subnet stays the same.
 */

#include "base/err.h"
#include "model/lease.h"

/* A lease in etcd. */
struct subnets_entry {
	struct lease lease;
	bool reservation; /* the lease's etcd key has no TTL */
	int64_t etcd_lease_id;
};

struct subnets_input {
	const struct netconf *net;
	const struct subnets_entry *entries; /* all leases in etcd, of any backend */
	size_t n_entries;
	/* This node's; without an IPv6 address, no IPv6 subnet is chosen. */
	struct ip public_ip[IPV__COUNT];
	/* The subnets that running pods use. If one is set, no other subnet can be chosen. */
	struct cidr held[IPV__COUNT];
	/* The subnets in subnet.env, preferred if free; unset = none. */
	struct cidr previous[IPV__COUNT];
	int64_t previous_etcd_lease_id; /* the etcd lease that this node held before; 0 = unknown */
	uint64_t seed; /* for the random choice of a subnet; must differ in each attempt */
};

enum subnets_verdict {
	SUBNETS_REUSE,	/* entry `index` is this node's lease, and must be written again */
	SUBNETS_CREATE, /* create a key for `subnet`, if nobody else has done so */
	/* Local pods use the subnet `held`, but another node's entry `index` has it. The caller
	 * must wait. */
	SUBNETS_TAKEN,
	SUBNETS_FULL, /* no subnet is free */
	/* Local pods use the subnet `held`, which is outside Network, and which no node has leased.
	 * The etcd may belong to another cluster, so the caller must write nothing. */
	SUBNETS_FOREIGN,
	SUBNETS__COUNT,
};

extern const char *const subnets_verdict_names[SUBNETS__COUNT];

struct subnets_choice {
	enum subnets_verdict verdict;
	size_t index;
	/* The chosen subnets. The IPv6 subnet is unset if none is needed, or if none is free. */
	struct cidr subnet[IPV__COUNT];
	bool reservation; /* with SUBNETS_REUSE: write the key without a TTL */
	/* The caller must first delete entry `stale`. That is a lease of this node that no longer
	 * fits the configuration, or whose IPv6 subnet must change. */
	bool drop_stale;
	size_t stale;
	char why[240]; /* the reason, for log and status */
};

void subnets_choose(const struct subnets_input *in, struct subnets_choice *ret);

#endif
