/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_PLANNER_LEASES_H
#define CORE_PLANNER_LEASES_H
/* The lease table: all leases of the source, sorted by subnet, and which of them are peers.
 *
 * Single changes are collected in a short tail, and merged when it is full or somebody reads the
 * table. So n changes to m leases cost O(n log n + n / LEASES_TAIL * m), not O(n * m).
 *
 * A complete list comes as single changes, too, between leases_list_begin() and leases_list_end().
 * At its end, leases that were not in it are removed. So there is never a second table.
 *
 * A node can publish any MAC address or key. If two leases have the same one, the lease in which
 * the table saw it later counts as the younger, even if that lease was created first. The saved
 * state keeps that order.
 */

#include "base/arena.h"
#include "base/text.h"
#include "model/health/condition.h"
#include "model/lease.h"
#include "model/uplink.h"

#define LEASES_TAIL 128

struct leases_change {
	struct peer peer;
	bool gone;
};

struct leases {
	struct arena arena; /* owns peers[] and tail[] */
	struct peer *peers; /* sorted by lease_cmp(), each key once */
	size_t n, room;
	struct leases_change *tail; /* changes that are not merged yet, the newest last */
	size_t n_tail;
	struct arena offer_arena;
	struct offers offers;
	size_t tidy_bytes; /* the size of `offers` after unused offers were last freed */
	size_t n_before;   /* the number of leases when the last list began */
	/* Leases that were known before the running list have a `since` below this value. Only
	 * these leases can win a conflict over a MAC address or key by having had it first, because
	 * a list does not show the order of its new leases. */
	uint64_t known_below;
	uint64_t n_judgments; /* counts the calls of leases_judge() */
	bool any_gone;	      /* a lease was removed since the last leases_take_new() */
};

void leases_init(struct leases *t);
void leases_fini(struct leases *t);

/* These two functions begin and end a complete list, in O(n). If a list begins again before it
 * ends, only the second list counts. leases_list_end() returns the number of leases before the
 * list. */
void leases_list_begin(struct leases *t);
size_t leases_list_end(struct leases *t);
/* Replaces the table with a complete list. If leases have equal keys, the last one is used.
 * `offers` may be NULL. */
void leases_replace(struct leases *t, const struct lease *leases, const struct offer *const *offers,
		    size_t n);
/* leases_put() adds or changes a lease, and leases_gone() removes one. Both return whether the
 * table has changed, which a mere renewal does not. They take O(log n + LEASES_TAIL), but O(n) for
 * a change after the first list. */
bool leases_put(struct leases *t, const struct lease *l, const struct offer *offer);
bool leases_gone(struct leases *t, const struct lease *key);
/* Keeps the known version of a lease that is in the running list, but cannot be read. */
void leases_same(struct leases *t, const struct lease *key);
/* Merges the pending changes in t->tail into t->peers. Call it before you read t->peers or t->n. */
void leases_settle(struct leases *t);

/* The properties of this node that decide which leases are peers. */
struct leases_self {
	const struct netconf *net;
	/* The previous configuration during a backend change (core/change/change.h); else NULL. */
	const struct netconf *second;
	const struct lease *own; /* NULL = this node has no lease yet */
	const struct uplink *uplink;
	struct mac mac[IPV__COUNT]; /* the MAC addresses of our overlay links */
	const struct offer *offer;  /* this node's offer; NULL = none */
	/* IPv6 is the leading family: netconf_leads6() of the configuration as it was read. */
	bool leads6;
	/* The lease source's address, which no peer's route may cover; unset = unknown. */
	struct ip source;
};

/* The result of leases_judge(). The numbers count whole leases, unless they say otherwise. */
struct leases_verdict {
	size_t n_ok, n_refused;
	/* The number of leases refused in the leading family. It is 0 if any lease is accepted
	 * there. */
	size_t n_all_refused;
	/* The number of peers with public-ip-overwrite, per family. */
	size_t n_overwritten[IPV__COUNT];
	/* The address of another node that published our key before we did; unset = none. */
	struct ip key_twin;
	/* This node's public IPv4 address, if an operator has overwritten it. */
	struct ip overwritten;
};

/* Sets the state of each lease, separately for each family. All nodes must reach the same result:
 *
 * - PEER_OURS: the lease has our subnet or our public address, in the leading family.
 * - The main transport is used for a node that publishes or also accepts it, and for a flannel
 *   node with another VNI. During a change, the caller sets peer.second (core/change/change.h).
 * - PEER_OTHER: no transport leads there.
 * - PEER_REFUSED: lease_check() or the backend refuses it; its subnet overlaps ours, or contains
 *   our address; it has our MAC address, or our public IPv6 address; its public address lies in a
 *   subnet of pods.
 * - If subnets overlap, the one of the usual length is accepted. That length is SubnetLen, or that
 *   of our own subnet if Kubernetes assigns subnets. Otherwise the first in sort order is accepted,
 *   and the oldest if the subnets are equal.
 * - If leases have the same WireGuard key, the oldest is accepted. But in etcd, leases with the
 *   same public address belong to one node, so the newest of those is accepted.
 * - If leases have the same MAC address and different public addresses, only one is accepted,
 *   because an FDB entry has one destination. That is the oldest, or in a tie the first in order.
 * - If several leases have the relay's address, one whose Node has that address is the relay.
 *
 * Adds a condition for each of the first few refused leases, and one that counts the rest.
 * O(n log n); takes 12 bytes of `scratch` for each lease, 36 with IPv6. */
void leases_judge(struct leases *t, const struct leases_self *self, struct arena *scratch,
		  struct conditions *conditions, struct leases_verdict *ret_verdict);

/* Writes why the lease of `p` gets no route in this IP family, or nothing if the reason is unknown.
 * It checks the lease against each peer in O(n), and does not change the table. */
void leases_explain(const struct leases *t, const struct leases_self *self, const struct peer *p,
		    bool v6, struct text *note);

/* Copies the peers that are new since the last call, and returns their number. It copies none if
 * there are more than LEASES_TAIL. It also copies none if a peer was removed, because a new peer
 * may have that peer's subnet. O(n). */
size_t leases_take_new(struct leases *t, struct arena *a, struct peer **ret);

/* Returns this node's lease from an earlier run, whose MAC address can be reused, or NULL. Leases
 * that belong to Nodes are found by `node`, because public-ip-overwrite may have changed the
 * address. Other leases are found by `public_ip`. O(n). */
const struct lease *leases_find_earlier(struct leases *t, uint64_t node,
					const struct ip *public_ip);

#endif
