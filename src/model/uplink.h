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

#define UPLINK_ADVERTISED_MAX 4 /* a host with more such links is a router itself */
/* kube-proxy in IPVS mode adds an address for each Service. */
#define LIMIT_IFACES	      16384
#define LIMIT_IFACE_ADDRS     131072

/* An address of an interface. */
struct iface_addr {
	struct cidr cidr;
	bool permanent, temporary, deprecated;
};

/* An interface of the host. They are sorted by index. */
struct iface {
	uint32_t ifindex;
	char name[LINK_NAME_SIZE];
	uint32_t mtu_bytes;
	bool up;	 /* IFF_UP */
	bool running;	 /* has carrier */
	uint32_t master; /* the bridge, bond or VRF that it belongs to; 0 = none */
	bool port;	 /* of a bridge or bond, which has the addresses */
	bool isolated;	 /* as a port */
	bool routed;	 /* the agent keeps `isolated` up to date (model/port.h) */
	bool overlay;	 /* a link of our overlay or flannel's, so it cannot be the uplink */
	bool inward;	 /* loopback or dummy: it has addresses, but no packet leaves by it */
	bool by_address; /* WireGuard or tun: the destination decides who gets a packet */
	bool advertised; /* it has an IPv6 default route from a router advertisement */
	bool bridge, veth;
	uint64_t container; /* of a link with the mark of a pod (model/port.h); 0 = none */
	size_t n_addrs;
	const struct iface_addr *addrs; /* in the kernel's order */
};

/* A route. One with several gateways has an entry for each. */
struct host_route {
	struct cidr dst;
	struct ip src; /* preferred source; unset = none */
	uint32_t metric;
	uint32_t mtu_bytes; /* 0 = that of its link */
	uint32_t ifindex;   /* 0 = it has none */
	bool unicast;
	bool one_of_several;
	bool ours;
	bool on_link; /* without a gateway: its destinations are neighbours */
	/* IPv6 default route from a router advertisement, made by the kernel or by a daemon such
	 * as networkd. */
	bool advertised;
};

#define LIMIT_HOST_ROUTES 16384

struct ifaces {
	const struct iface *ifaces;
	size_t n_ifaces;
	uint32_t reach_ifindex; /* the kernel's answer to --iface-can-reach; 0 = it has no route */
	struct ip reach_src;
	/* Source addresses of flannel.1 and flannel-v6.1; unset = there is no such link. */
	struct ip tunnel[2];
	const struct host_route *routes; /* of table main; not those through the overlay */
	size_t n_routes;
	/* Only if the backend needs the segment: the routes of other tables, and the destinations
	 * of routing rules, as routes without a link. */
	const struct host_route *others;
	size_t n_others;
	/* Ports of our bridge whose pods bypass the firewall: they are not isolated, and
	 * br_netfilter is off. */
	uint32_t n_unfiltered_ports;
	/* Ports of our plugin that are isolated although br_netfilter is on. It bridges packets
	 * after DNAT, so those for Services on this node are dropped. */
	uint32_t n_blocked_ports;
	bool routes_cut; /* there are more than LIMIT_HOST_ROUTES */
};

#define SEGMENT_ROUTES_MAX 256

/* The destinations that the uplink reaches without a router (core/choose/segment.h): its on-link
 * routes, and the more specific routes inside them that are not on-link. */
struct segment {
	bool of_pods;	/* look up the address of the pods, not that of their node */
	bool any_route; /* a route on the link is enough, also if the host prefers another one */

	struct {
		struct cidr dst;
		bool on_link;
		bool has_near;	      /* some table has a route to it without a router */
	} routes[SEGMENT_ROUTES_MAX]; /* longest prefix first: the first match decides */

	uint16_t n;
	bool cut; /* there were too many routes, so there are none here */
};

/* Returns whether the node at `ip`, with pods in `subnet`, needs no router. It takes O(s->n). */
bool segment_holds(const struct segment *s, const struct ip *ip, const struct cidr *subnet);

/* Advances *ip to the next address for which route `i` is the first match. An unset *ip starts at
 * the beginning. Returns false if there is no such address. */
bool segment_sample(const struct segment *s, size_t i, struct ip *ip);

struct uplink {
	uint32_t ifindex; /* 0 = none */
	char name[LINK_NAME_SIZE];
	uint32_t mtu_bytes; /* of packets to other nodes, core/choose/mtu.h */
	bool wider_path;    /* those packets leave by another link with a larger MTU */
	bool up;
	bool no_carrier;
	struct ip ip[IPV__COUNT];	 /* on the interface; unset = none of that family */
	uint8_t len[IPV__COUNT];	 /* prefix lengths of these addresses */
	struct ip public_ip[IPV__COUNT]; /* published: peers send to it */
	bool has_public[IPV__COUNT];	 /* the host has the public address; false behind NAT */
	/* The link with the Node's InternalIP, if the default route chose another one; else "". */
	char internal[LINK_NAME_SIZE];
	/* The link that the routes prefer, if the agent stays on this one instead; else "". */
	char routed[LINK_NAME_SIZE];
	struct segment segment; /* only if the backend needs it */
	/* The host's links with an advertised IPv6 default route; "" = no more. All links matter,
	 * because forwarding can only be switched on for all of them. */
	char advertised[UPLINK_ADVERTISED_MAX][LINK_NAME_SIZE];
};

/* This node's addresses according to etcd or Kubernetes; unset = unknown. */
struct uplink_hints {
	/* The address by which peers know the node: Loden or flannel has published it. */
	struct ip published[IPV__COUNT];
	struct ip internal[IPV__COUNT]; /* the Node's InternalIP */
	struct ip given[IPV__COUNT];	/* set by the operator, in place of --public-ip */
	struct cidr pod_cidr[IPV__COUNT];
};

/* Returns the source address of packets to peers. */
const struct ip *uplink_source(const struct uplink *u, bool v6);
bool uplink_eq(const struct uplink *a, const struct uplink *b);

#endif
