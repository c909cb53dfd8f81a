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
	bool reservation; /* has no TTL */
	int64_t etcd_lease_id;
};

struct subnets_input {
	const struct netconf *net;
	const struct subnets_entry *entries; /* all, also of other backends */
	size_t n_entries;
	struct ip public_ip[IPV__COUNT]; /* IPv6 unset: choose no IPv6 subnet */
	/* The subnets that running pods use. If one is set, no other subnet can be chosen. */
	struct cidr held[IPV__COUNT];
	struct cidr previous[IPV__COUNT]; /* preferred if free, from subnet.env; unset = none */
	int64_t previous_etcd_lease_id;	  /* that this node held before; 0 = unknown */
	uint64_t seed;			  /* for the random choice; a new one for each try */
};

enum subnets_verdict {
	SUBNETS_REUSE,	/* entry `index` is ours: write it again */
	SUBNETS_CREATE, /* create a key for `subnet`, if nobody else has done so */
	SUBNETS_TAKEN,	/* pods use `held`, but entry `index` of another node has it: wait */
	SUBNETS_FULL,	/* no subnet is free */
	/* Pods use `held`, which is not in Network, and no node has leased it. This may be another
	 * cluster's etcd: write nothing. */
	SUBNETS_FOREIGN,
	SUBNETS__COUNT,
};

extern const char *const subnets_verdict_names[SUBNETS__COUNT];

struct subnets_choice {
	enum subnets_verdict verdict;
	size_t index;
	/* IPv6 unset: none is needed, or none is free (see `why`). */
	struct cidr subnet[IPV__COUNT];
	bool reservation; /* SUBNETS_REUSE: write it without TTL */
	bool drop_stale;  /* first delete entry `stale`: it is ours, but no longer fits */
	size_t stale;
	char why[240]; /* the reason, for log and status */
};

void subnets_choose(const struct subnets_input *in, struct subnets_choice *ret);

#endif
