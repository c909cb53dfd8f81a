/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_NETPOL_TABLES_H
#define CORE_NETPOL_TABLES_H
/* Builds the nftables tables for policies: one for each IP family, one on the bridge, and one for
 * ptp pods. Their rules are fixed, and pods and policies are only elements of their sets
 * (core/netpol/elements.h). core/netpol/overview.h shows a listing.
 *
 * The table of an IP family hooks into postrouting and input, and judges a packet in this order:
 *
 * 1. It accepts replies, and the segments after a TCP connection's SYN, unless the agent has marked
 *    the connection as ended. It also accepts packets with no address in the node's subnet, which
 *    spares the overlay's own packets all lookups, and IPv6 neighbour discovery.
 * 2. If the source is isolated for egress, it looks for a cell for the destination's class.
 * 3. If the destination is isolated for ingress, it looks for a cell for the source's class.
 *    Packets from the node's own addresses pass both steps.
 * 4. Without a cell, it logs, counts and drops the packet, unless a liveness route shows that the
 *    isolated pod is gone. An audit accepts the packet instead. Loden's own probes
 *    (model/firewall/own_traffic.h) are neither logged nor counted.
 *
 * Steps 2 and 3 make up to three attempts. The first is for the class of the peer's own address, or
 * else for CLASSES_ANY, because that takes one lookup and decides most packets. The second is for
 * the remaining class: CLASSES_ANY, or that of the peer's longest prefix. The third looks for a
 * shared port set (core/netpol/cells.h). Meanwhile the packet's priority holds the class, because
 * other programs use all bits of the mark.
 *
 * A liveness route (model/liveness_route.h) is two routes in the table `local`, for a shadow of the
 * pod's address. The first disappears with the pod's interface, and the second is the marker:
 *
 *     anycast 0.244.1.2 dev veth1a2b3c4d proto 102 scope host metric 1
 *     multicast 0.244.1.2 dev lo proto 102 scope host metric 1000007
 *
 * A route lookup takes its address from the packet. So step 4 writes the shadow into the header,
 * looks up the route type, and restores the address. If it finds the marker, the packet passes.
 *
 * Without a policy, the table of an IP family has its sets, but no chains.
 *
 * The bridge table binds each pod interface to its addresses (core/netpol/packets.h). Without
 * br_netfilter, bridged packets bypass the IP tables. So it also redirects the packets of isolated
 * pods to the node, which routes them. br_netfilter gives each packet that it handles a dummy
 * route, and such packets are not redirected. In an audit, this table changes no packet.
 *
 * The table for ptp pods, `inet loden_policy`, binds each veth to its addresses. It is added with
 * the first such pod, which waits for it, and stays until the agent starts without one. It checks
 * IPv6 also in an IPv4 cluster, because a pod could reach its node from a link-local address.
 */

#include "core/netpol/blocks.h"
#include "model/netpol/netpol_status.h"
#include "model/netstate.h"

#define TABLES_PEER_MAPS (128 / BLOCKS_STEP)

/* The sets of the source address check. */
struct tables_sources {
	struct nft_set own[IPV__COUNT]; /* pairs of a pod interface and one of its addresses */
	struct nft_set ports;	   /* the interfaces that are limited to their addresses in `own` */
	struct nft_set link_local; /* the interfaces that may send link-local UDP */
	struct nft_set logged;	   /* the interfaces whose denied packet was logged recently */
};

struct tables {
	struct tables_ip {
		bool used;
		/* The sets of cells. Each key begins with a pod address and a class. In `protocols`
		 * a protocol follows, and in `ports` a protocol and a port. */
		struct nft_set all[NETPOL_DIRECTION__COUNT];
		struct nft_set protocols[NETPOL_DIRECTION__COUNT];
		/* Cells for all protocols except TCP, UDP and SCTP. */
		struct nft_set others[NETPOL_DIRECTION__COUNT];
		struct nft_set ports[NETPOL_DIRECTION__COUNT][BLOCKS_PORT_SIZES];
		/* Maps a pod address and a class to the number of a shared port set. The keys of
		 * the shared sets begin with that number. */
		struct nft_set portsets[NETPOL_DIRECTION__COUNT];
		struct nft_set shared_protocols, shared_others, shared_ports[BLOCKS_PORT_SIZES];
		/* Maps from a peer's prefix to its class. There is one map per prefix length, the
		 * shortest first. */
		struct nft_set peers[TABLES_PEER_MAPS];
		struct nft_set selected[NETPOL_DIRECTION__COUNT]; /* isolated pods */
		struct nft_set logged;
	} ip[IPV__COUNT];

	/* Bridge ports are keyed by name: nft refuses to load a saved ruleset that has the index of
	 * a missing interface. A set whose type changes needs a new name, or an upgrade would flush
	 * the table's rules (wire/nft/ops.c:put_set). Do not reuse the names own4, own6, ports and
	 * unicast, which a released version has. */
	struct tables_bridge {
		/* Pods that are isolated in either direction. */
		struct nft_set isolated[IPV__COUNT];
		struct tables_sources sources;
		struct nft_set unicast; /* the bridge ports of pods whose ingress is restricted */
		/* The recently logged pairs of a sender and a multicast group. */
		struct nft_set logged;
	} bridge;

	struct tables_sources ptp;
};

struct tables_conf {
	char name[FW_NAME_SIZE];
	struct cidr subnet[IPV__COUNT]; /* unset = the family is not used */
	struct mac bridge_mac;		/* unset = there is no bridge */
	bool audit;
	bool judges; /* a pod may be isolated; if not, only addresses are checked */
	char bridge[LINK_NAME_SIZE];
	bool has_realms;		 /* the kernel can match NFT_FIELD_REALM */
	bool ptp;			 /* the node has had a ptp pod */
	struct cidr network[IPV__COUNT]; /* the pod network; no nftables rule depends on it */
};

/* The name of each direction's chain, and the prefix of its sets. */
extern const char *const tables_sides[NETPOL_DIRECTION__COUNT];

/* Returns how many of tables_ip.peers this IP family has. */
size_t tables_n_peer_maps(bool v6);

/* Fills in `t` with the definitions of all sets. The sets' names are allocated in `a`. */
void tables_init(struct tables *t, const struct tables_conf *conf, struct arena *a);
/* Adds the policy tables with their sets and chains to `ret`, which must not have chains yet. */
void tables_want(const struct tables *t, const struct tables_conf *conf, struct arena *a,
		 struct netstate *ret);

#define TABLES_SETS_MAX 124
static_assert(sizeof(struct tables) <= TABLES_SETS_MAX * sizeof(struct nft_set), "");

/* Writes to `ret` the sets whose elements the agent maintains, and returns their number. Their
 * order is the order in which elements are added: cells, then members, then isolated pods. Elements
 * are deleted in reverse. So a pod is isolated only while all of its cells are in place. */
size_t tables_filled_sets(const struct tables *t, const struct tables_conf *conf,
			  const struct nft_set **ret);

/* Returns whether the set is one of tables_ip.peers, the maps from prefixes to classes. */
static inline bool tables_set_has_members(const struct nft_set *set)
{
	return set->data[0] == NFT_TYPE_CLASS && !set->key[1];
}

/* Returns whether the set holds cells or members, as opposed to isolated pods or interfaces. */
static inline bool tables_set_allows(const struct nft_set *set)
{
	return set->key[0] == NFT_TYPE_CLASS || set->key[1] == NFT_TYPE_CLASS ||
	       tables_set_has_members(set);
}

/* If the element belongs to a map from prefixes to classes, stores its prefix in `ret` and returns
 * true. Otherwise returns false. */
bool tables_prefix(const struct tables *t, const struct nft_element *e, struct cidr *ret);

/* Returns whether the rules of this IP family look up liveness routes. */
bool tables_has_liveness_routes(const struct tables_conf *conf, bool v6);

/* Returns the kind of drop that this chain counts, or NETPOL_DROP__COUNT if it counts none. */
enum netpol_drop tables_counts(const struct nft_chain *c);

#endif
