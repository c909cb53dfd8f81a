/* SPDX-License-Identifier: Apache-2.0 */
#ifndef MODEL_UPLINK_H
#define MODEL_UPLINK_H
/* The host's interfaces and routes, and the uplink: the interface that carries packets
 * between nodes.
 *
 * os/kernel/ifaces.c reads them from the kernel, core/choose/uplink.h chooses.
 */

#include "model/ip.h"
#include "model/link.h"

/* The most interfaces with an advertised IPv6 default route that are recorded. A host with more is
 * a router itself. */
#define UPLINK_ADVERTISED_MAX 4
/* The most interfaces and addresses that are read. The limits are high, because kube-proxy in IPVS
 * mode adds an address for each Service. */
#define LIMIT_IFACES	      16384
#define LIMIT_IFACE_ADDRS     131072

/* An address of an interface. */
struct iface_addr {
	struct cidr cidr;
	bool permanent, temporary, deprecated;
};

/* An interface of the host. Arrays of interfaces are sorted by index. */
struct iface {
	uint32_t ifindex;
	char name[LINK_NAME_SIZE];
	uint32_t mtu_bytes;
	bool up;	 /* IFF_UP */
	bool running;	 /* has carrier */
	uint32_t master; /* the interface's bridge, bond or VRF; 0 = none */
	bool port;	 /* the interface is a port of a bridge or bond, which has the addresses */
	bool isolated;	 /* the interface is an isolated bridge port */
	bool routed;	 /* the agent keeps `isolated` up to date (model/port.h) */
	bool overlay;	 /* a link of our overlay or flannel's, so it cannot be the uplink */
	bool inward;	 /* loopback or dummy: it has addresses, but no packet leaves by it */
	bool by_address; /* WireGuard or tun: the destination address selects the receiver */
	bool advertised; /* the interface has an IPv6 default route from a router advertisement */
	bool bridge, veth;
	/* The container id's hash, for a marked pod interface (model/port.h); else 0. */
	uint64_t container;
	size_t n_addrs;
	const struct iface_addr *addrs; /* in the kernel's order */
};

/* A route of the host. A route with several gateways has one entry for each gateway. */
struct host_route {
	struct cidr dst;
	struct ip src; /* preferred source; unset = none */
	uint32_t metric;
	uint32_t mtu_bytes; /* 0 = the interface's MTU applies */
	uint32_t ifindex;   /* 0 = the route has no interface */
	bool unicast;
	bool one_of_several;
	bool ours;
	bool on_link; /* the route has no gateway, so its destinations are neighbours */
	/* IPv6 default route from a router advertisement, made by the kernel or by a daemon such
	 * as networkd. */
	bool advertised;
};

#define LIMIT_HOST_ROUTES 16384

struct ifaces {
	const struct iface *ifaces;
	size_t n_ifaces;
	/* The interface of the kernel's route to --iface-can-reach; 0 = there is no route. */
	uint32_t reach_ifindex;
	struct ip reach_src;
	/* Source addresses of flannel.1 and flannel-v6.1; unset = there is no such link. */
	struct ip tunnel[2];
	/* The main table's routes, except those through the overlay. */
	const struct host_route *routes;
	size_t n_routes;
	/* The routes of other tables, and the destinations of routing rules as routes without an
	 * interface. They are read only if the backend needs the segment. */
	const struct host_route *others;
	size_t n_others;
	/* Ports of our bridge whose pods bypass the firewall: they are not isolated, and
	 * br_netfilter is off. */
	uint32_t n_unfiltered_ports;
	/* The number of ports that Loden's plugin has isolated, although br_netfilter is now on.
	 * br_netfilter bridges packets after DNAT, so these ports drop packets for Service
	 * endpoints on this node. */
	uint32_t n_blocked_ports;
	bool routes_cut; /* there are more than LIMIT_HOST_ROUTES */
};

#define SEGMENT_ROUTES_MAX 256

/* The destinations that the uplink reaches without a router (core/choose/segment.h): its on-link
 * routes, and the more specific routes inside them that are not on-link. */
struct segment {
	bool of_pods;	/* decide by a peer's pod subnet, not by its node address */
	bool any_route; /* any route on the uplink counts, even if the host prefers another route */

	struct {
		struct cidr dst;
		bool on_link;
		bool has_near;	      /* some routing table has a route to `dst` without a router */
	} routes[SEGMENT_ROUTES_MAX]; /* longest prefix first: the first match decides */

	uint16_t n;
	bool cut; /* the host has too many routes, so `routes` is empty */
};

/* Returns whether the uplink reaches a node without a router. The node has the address `ip` and the
 * pod subnet `subnet`. The cost is O(s->n). */
bool segment_holds(const struct segment *s, const struct ip *ip, const struct cidr *subnet);

/* Advances *ip to the next address for which route `i` is the first match. An unset *ip starts at
 * the beginning. Returns false if there is no such address. */
bool segment_sample(const struct segment *s, size_t i, struct ip *ip);

struct uplink {
	uint32_t ifindex; /* 0 = none */
	char name[LINK_NAME_SIZE];
	uint32_t mtu_bytes; /* the MTU for packets to other nodes (core/choose/mtu.h) */
	bool wider_path; /* packets to other nodes leave by another interface with a larger MTU */
	bool up;
	bool no_carrier;
	struct ip ip[IPV__COUNT]; /* the interface's addresses; unset = none of that family */
	uint8_t len[IPV__COUNT];  /* the prefix lengths of `ip` */
	struct ip public_ip[IPV__COUNT]; /* the published addresses, to which peers send */
	bool has_public[IPV__COUNT];	 /* the host has the public address; false behind NAT */
	/* The interface with the Node's InternalIP, if the default route chose a different
	 * interface as the uplink; else "". */
	char internal[LINK_NAME_SIZE];
	/* The interface that the routes now prefer, if the agent keeps the current uplink anyway;
	 * else "". */
	char routed[LINK_NAME_SIZE];
	struct segment segment; /* set only if the backend uses direct routes */
	/* The host's links with an advertised IPv6 default route; "" ends the list. All links
	 * matter, because forwarding can only be switched on for all links at once. */
	char advertised[UPLINK_ADVERTISED_MAX][LINK_NAME_SIZE];
};

/* This node's addresses according to etcd or Kubernetes; unset = unknown. */
struct uplink_hints {
	/* The address that Loden or flannel has published for this node, and that peers use. */
	struct ip published[IPV__COUNT];
	struct ip internal[IPV__COUNT]; /* the Node's InternalIP */
	struct ip given[IPV__COUNT];	/* set by the operator, in place of --public-ip */
	struct cidr pod_cidr[IPV__COUNT];
};

/* Returns the source address of packets to peers. */
const struct ip *uplink_source(const struct uplink *u, bool v6);
bool uplink_eq(const struct uplink *a, const struct uplink *b);

#endif
