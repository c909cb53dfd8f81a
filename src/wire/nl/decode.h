/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_NL_DECODE_H
#define WIRE_NL_DECODE_H
/* The shared decoders of rtnetlink messages, one for each type. They identify links by index. The
 * other files of this folder map indexes to roles, and decide who owns an object.
 *
 * Decoders take RTM_NEW… and RTM_DEL…. They return 0, 1 for any other message, or -EBADMSG. */

#include "model/link.h"
#include "model/route_lookup.h"
#include "wire/nl/nl.h"

#define NL_LINK_ALIAS_SIZE 256 /* IFALIASZ */

enum nl_link_kind {
	NL_LINK_OTHER,
	NL_LINK_BRIDGE,
	NL_LINK_VETH,
	NL_LINK_DUMMY,
	NL_LINK_MACVLAN,
	NL_LINK_IPVLAN,
	NL_LINK_VLAN,
	NL_LINK_TUN, /* also a tap */
	NL_LINK_VRF,
	NL_LINK_VXLAN,
	NL_LINK_WIREGUARD,
	NL_LINK_IPIP,
	NL_LINK_KIND__COUNT,
};

/* The kernel's names: "bridge", "veth" …; "" for others. */
extern const char *const nl_link_kind_names[NL_LINK_KIND__COUNT];
/* For each kind, the attribute that holds nl_link.mode; size 0 = none. */
extern const struct nl_field nl_link_modes[NL_LINK_KIND__COUNT];

/* Copies of IFLA_IPTUN_…, because linux/if_tunnel.h clashes with net/if.h. */
enum {
	NL_IPTUN_LOCAL = 2,
	NL_IPTUN_REMOTE = 3,
	NL_IPTUN_PMTUDISC = 10,
	NL_IPTUN_COLLECT_METADATA = 19,
};

#define NL_IFLA_GSO_IPV4_MAX_SIZE 63 /* IFLA_GSO_IPV4_MAX_SIZE, added in Linux 6.3 */

/* The largest GSO packets that an interface takes; 0 = not given. */
struct nl_gso_sizes {
	uint32_t ipv4_bytes, ipv6_bytes;
};

struct nl_link {
	uint32_t ifindex, master;
	uint32_t peer;	     /* ifindex of a veth's other end, in that end's namespace */
	bool peer_elsewhere; /* the veth's other end is in another network namespace */
	uint32_t peer_nsid;  /* netns id of the veth's other end */
	uint32_t mtu_bytes, txqlen;
	struct nl_gso_sizes gso;
	uint16_t type; /* ARPHRD_… */
	/* The IFF_… flags as configured. A capture program such as tcpdump does not set them. */
	bool up, promisc, allmulti;
	bool running;	  /* has carrier, and is not dormant */
	bool is_virtual;  /* the kernel reports a kind, even if `kind` is NL_LINK_OTHER */
	bool operational; /* operstate is UP */
	uint8_t operstate;
	enum nl_link_kind kind, master_kind;
	/* Depends on the kind: the mode of a macvlan or ipvlan (linux/if_link.h), the ID of a VLAN,
	 * or the routing table of a VRF. */
	uint32_t mode;
	bool hairpin, isolated;	 /* the link's flags as a bridge port */
	struct link_vxlan vxlan; /* vxlan.lower is not set; see vxlan_lower */
	uint32_t vxlan_lower;
	struct link_ipip ipip;
	struct mac mac, permanent_mac; /* permanent_mac is the hardware's own address */
	char name[LINK_NAME_SIZE], alias[NL_LINK_ALIAS_SIZE];
};

/* Decodes a link. Returns 0, -EBADMSG, or 1 for any other message. An AF_BRIDGE message about a
 * bridge port counts as another message. */
int nl_link_decode(const struct nl_msg *m, struct nl_link *ret);
/* Returns whether the link is a tunnel. Most tunnels have no link layer, but tap and VXLAN carry
 * Ethernet frames. */
bool nl_link_is_tunnel(const struct nl_link *l);

struct nl_addr {
	uint32_t ifindex;
	struct cidr cidr;
	bool global; /* the scope is wider than link or host */
	bool permanent, temporary, deprecated, no_prefix_route;
	bool tentative, duplicate; /* duplicate address detection is running, or has failed */
};

int nl_addr_decode(const struct nl_msg *m, struct nl_addr *ret);

struct nl_route {
	struct nl_bytes body; /* the body of the route's message, borrowed */
	struct nl_bytes hops; /* the next hops of a multipath route, borrowed; else empty */
	struct cidr dst;      /* a default route has length 0; ::/0 looks like "unset" */
	struct ip via, src;   /* gateway and preferred source; unset = none */
	uint32_t oif, table, metric, nhid;
	uint32_t mtu_bytes; /* the route's configured MTU; 0 = the link's MTU applies */
	uint32_t locked;    /* the locked metrics, as bits 1 << RTAX_… */
	uint8_t type, protocol, scope, tos; /* RTN_…, RTPROT_…, RT_SCOPE_… */
	bool v6, onlink;
	bool cloned;	    /* a cached exception, or the answer to a lookup */
	bool indirect;	    /* the route has a gateway of the other IP family, or encapsulates */
	bool selective;	    /* the route has a source prefix or a realm */
	bool other_metrics; /* the route has metrics other than the MTU */
};

/* Decodes a route. Returns 0, -EBADMSG, or 1 for any other message or a family other than IPv4 and
 * IPv6. */
int nl_route_decode(const struct nl_msg *m, struct nl_route *ret);
/* Decodes and removes the next hop from `hops`. Returns false at the end. */
bool nl_route_hop(struct nl_bytes *hops, uint32_t *ret_oif, struct ip *ret_via);

enum nl_neigh_what {
	NL_NEIGH_PLAIN,
	NL_NEIGH_FDB, /* the link's own FDB entry; for VXLAN, `ip` is the remote endpoint */
	NL_NEIGH_PROXY,
	/* An entry that the kernel generates, as for multicast, or an FDB entry that belongs to the
	 * link's bridge. */
	NL_NEIGH_OTHER,
};

struct nl_neigh {
	enum nl_neigh_what what;
	uint32_t ifindex;
	struct ip ip;
	struct mac mac;
	uint8_t protocol; /* identifies the program that added the entry; 0 = unspecified */
	/* The entry is NUD_PERMANENT, and has no port, VNI, link or nexthop of its own. */
	bool permanent;
	bool stale; /* the kernel has learned `mac`, but not confirmed it lately */
};

int nl_neigh_decode(const struct nl_msg *m, struct nl_neigh *ret);

/* A routing rule. */
struct nl_rule {
	uint32_t priority, table;
	uint8_t action;	      /* FR_ACT_TO_TBL, FR_ACT_UNREACHABLE … */
	struct cidr from, to; /* length 0 = any */
	char iif[LINK_NAME_SIZE];
	uint32_t mark; /* 0 = none */
	bool more;     /* the rule has selectors other than addresses and iif, such as `mark` */
};

int nl_rule_decode(const struct nl_msg *m, struct nl_rule *ret);
struct routing_rule nl_rule_to_model(const struct nl_rule *r);

#endif
