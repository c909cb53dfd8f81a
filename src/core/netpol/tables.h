/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_NETPOL_TABLES_H
#define CORE_NETPOL_TABLES_H
/* The tables for policies: one for each family, one on the bridge, and one for ptp pods. Their
 * rules are fixed. Pods and policies are only elements (core/netpol/elements.h).
 * docs/design/policy.md shows the rules. */

#include "core/netpol/blocks.h"
#include "model/netpol_status.h"
#include "model/netstate.h"

#define TABLES_PEER_MAPS (128 / BLOCKS_STEP)

/* The sets of the source address check. */
struct tables_sources {
	struct nft_set own[IPV__COUNT]; /* a pod interface and its address */
	struct nft_set ports;		/* the interfaces that may use only these */
	struct nft_set link_local;	/* those that may send link-local UDP */
};

struct tables {
	struct tables_ip {
		bool used;
		/* A pod's address and a class; then also a protocol; then also a piece of ports. */
		struct nft_set all[NETPOL_DIRECTION__COUNT];
		struct nft_set protocols[NETPOL_DIRECTION__COUNT];
		struct nft_set others[NETPOL_DIRECTION__COUNT]; /* all but TCP, UDP and SCTP */
		struct nft_set ports[NETPOL_DIRECTION__COUNT][BLOCKS_PORT_SIZES];
		/* A pod's address and a class lead to the number of a shared port set. Its elements
		 * have that number in place of the two. */
		struct nft_set portsets[NETPOL_DIRECTION__COUNT];
		struct nft_set shared_protocols, shared_others, shared_ports[BLOCKS_PORT_SIZES];
		struct nft_set peers[TABLES_PEER_MAPS]; /* prefix to class, the shortest first */
		struct nft_set selected[NETPOL_DIRECTION__COUNT]; /* isolated pods */
		struct nft_set logged;
	} ip[IPV__COUNT];

	/* Ports are keyed by name: nft refuses to load a saved ruleset that has the index of a
	 * missing interface. A set whose type changes needs a new name, or an upgrade would flush
	 * the table's rules (wire/nft/ops.c:put_set). 0.3.0 has own4, own6, ports and unicast. */
	struct tables_bridge {
		struct nft_set isolated[IPV__COUNT]; /* addresses, in either direction */
		struct tables_sources sources;
		struct nft_set unicast; /* ports whose ingress is restricted */
		struct nft_set logged;	/* senders and groups of multicast */
	} bridge;

	struct tables_sources ptp;
};

struct tables_conf {
	char name[FW_NAME_SIZE];
	struct cidr subnet[IPV__COUNT]; /* unset = the family is not used */
	struct mac bridge_mac;		/* unset = there is no bridge */
	bool audit;
	char bridge[LINK_NAME_SIZE];
	bool ptp;			 /* the node has had a ptp pod */
	struct cidr network[IPV__COUNT]; /* of all pods; no rule depends on it */
};

/* The names of the sets are in `a`. */
void tables_init(struct tables *t, const struct tables_conf *conf, struct arena *a);
/* Adds tables, sets and chains to `ret`, which has no chains yet. */
void tables_want(const struct tables *t, const struct tables_conf *conf, struct arena *a,
		 struct netstate *ret);

#define TABLES_SETS_MAX 122
static_assert(sizeof(struct tables) <= TABLES_SETS_MAX * sizeof(struct nft_set), "");

/* The sets that the agent fills; returns their number. A plan adds elements in this order, and
 * deletes them in reverse. So a pod is isolated only while all that it may do is in place. */
size_t tables_filled_sets(const struct tables *t, const struct tables_conf *conf,
			  const struct nft_set **ret);
/* Does it hold cells or classes? Without such an element, less is allowed. */
bool tables_set_allows(const struct nft_set *set);
/* Is it one of the maps `peers`? */
bool tables_set_has_members(const struct nft_set *set);
/* False: the element is not in one of the maps `peers`. */
bool tables_prefix(const struct tables *t, const struct nft_element *e, struct cidr *ret);

/* Do the rules of this family ask liveness routes (model/liveness_route.h)? */
bool tables_has_liveness_routes(const struct tables_conf *conf, bool v6);

/* The reason for which this chain counts drops; NETPOL_DROP__COUNT = it counts none. */
enum netpol_drop tables_counts(const struct nft_chain *c);

#endif
