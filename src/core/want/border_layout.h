/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_WANT_BORDER_LAYOUT_H
#define CORE_WANT_BORDER_LAYOUT_H
/* Where the pod network ends: which parts of Network belong to pods, which belong to other hosts,
 * and which interfaces lead to such hosts. The border (core/want/border.h) and the leak guard
 * (core/want/leak_guard.h) build their rules from this. */

#include "core/planner/host.h"
#include "model/netstate.h"

struct want_input;

#define LIMIT_BORDER_GAPS  32
#define LIMIT_BORDER_LINKS 64

#define BORDER_LENGTHS 129 /* the number of possible prefix lengths, 0 to 128 */

/* The most addresses of servers that the node depends on: one of the lease source, and six name
 * servers. */
#define BORDER_SERVERS 7

struct border_links {
	char names[LIMIT_BORDER_LINKS][LINK_NAME_SIZE];
	uint32_t n;
};

/* All that the rules depend on. A change of a lease that leaves this struct unchanged affects only
 * set elements. */
struct border_layout {
	/* Gaps are parts of Network that belong to the host's networks. The rules exempt them, also
	 * for pods. */
	struct cidr gaps[LIMIT_BORDER_GAPS];
	uint32_t n_gaps, n_left_out;
	/* The prefix lengths of the pod subnets. Each length has its own nftables set. */
	bool lengths[IPV__COUNT][BORDER_LENGTHS];
	bool has_nodes[IPV__COUNT]; /* another node's address is in Network */
	/* A network of the host contains all of Network, so any address in it may be a host. */
	bool is_on_link[IPV__COUNT];
	bool is_direct; /* other nodes may send pod traffic without encapsulation */
	/* The interfaces on which a host that is no node can send packets with any source. */
	struct border_links outside;
	/* The interfaces by which a packet leaves if no route leads to its pod subnet. */
	struct border_links exits;
};

/* Updates `layout`, and returns whether it has changed. A route of the host into the pod network
 * becomes a gap if it is directly connected, or if it overlaps no pod subnet. `source` is the
 * address at which the lease source was unreachable, or unset. It becomes a gap, too, and so does
 * each of `servers` that is in no pod subnet. */
bool border_layout_update(const struct want_input *in, const struct host *host,
			  const struct ip *source, const struct ip servers[BORDER_SERVERS],
			  struct border_layout *layout);

/* Returns whether the peer's subnet counts as a pod subnet. A peer that gets no route may still
 * have pods, so its subnet counts, too, but only if it is plausible. Otherwise a bad lease could
 * cut this node off. */
bool border_layout_has_subnet(const struct want_input *in, const struct peer *p, bool v6);

/* The sets of one table. */
struct border_sets {
	/* The sets of the peers' subnets, by prefix length; NULL = no subnet has this length. */
	const struct nft_set *subnets[BORDER_LENGTHS];
	/* The set of node addresses that lie in the pod network; NULL = there are none. */
	const struct nft_set *nodes;
};

/* Appends the sets and their elements to `ret`, and describes them in `ret_sets`. */
void border_layout_want_sets(const struct want_input *in, const struct nft_table *table,
			     bool with_subnets, struct arena *a, struct netstate *ret,
			     struct border_sets *ret_sets);

/* Matches packets whose source or destination is in `net`. */
struct nft_match border_layout_match(bool source, const struct cidr *net);
/* Matches packets whose source or destination, cut to its first `len` bits, is in the set. */
struct nft_match border_layout_match_set(bool source, const struct cidr *network,
					 const struct nft_set *set, unsigned len);

#endif
