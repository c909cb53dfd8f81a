/* SPDX-License-Identifier: Apache-2.0 */
#ifndef MODEL_NETSTATE_H
#define MODEL_NETSTATE_H
/* All kinds of kernel objects that Loden keeps, and a state made of them.
 *
 * The wanted state (`want`) is a struct netstate, made from leases. The kernel's objects (`have`)
 * are compared with it one by one. Both name links by their role (enum dev). Objects are plain
 * values. Only those of model/firewall/nft.h have pointers: object_copy() copies them.
 *
 * These objects are ours, by their place or a mark: links with our names; all addresses,
 * neighbours, FDB entries, WireGuard peers and routes on our links; routes with ROUTE_PROTO_LODEN;
 * the slot of each wanted route; the nf_tables tables of our instance; accept rules with our
 * comment. Decoders return only these objects, and also foreign routes inside Network, because
 * those may occupy the slot of a wanted route (docs/design/planner.md).
 */

#include "base/arena.h"
#include "base/text.h"
#include "model/firewall/fw.h"
#include "model/firewall/nft.h"
#include "model/ip.h"
#include "model/link.h"
#include "model/liveness_route.h"
#include "model/port.h"
#include "model/wg_peer.h"

#define ROUTE_PROTO_LODEN   102	 /* marks Loden's routes; unused in iproute2's rt_protos */
#define ROUTE_PROTO_FLANNEL 77	 /* marks flannel's routes, since flannel 0.29 */
#define NEIGH_PROTO_PROXY   103	 /* marks the agent's proxy entries; the CNI plugin's have 102 */
#define ROUTE_METRIC6	    1024 /* IP6_RT_PRIO_USER, linux/ipv6_route.h */

struct addr {
	enum dev dev;	  /* `dev` and `cidr` together identify the address */
	struct cidr cidr; /* the address, with the prefix length that it has on the interface */
};

/* Permanent neighbour entry (ARP or ND). On DEV_BRIDGE it is a proxy entry, without a MAC address:
 * the node answers for `ip` there (core/want/proxies.h). */
struct neigh {
	enum dev dev; /* `dev` and `ip` together identify the entry */
	struct ip ip;
	struct mac mac;
	bool permanent; /* always true in the desired state */
	bool ours;	/* the kernel's proxy entry has NEIGH_PROTO_PROXY; not compared */
};

/* FDB entry of a VXLAN link: inner MAC → outer address. */
struct fdb {
	enum dev dev; /* `dev` and `mac` together identify the entry */
	struct mac mac;
	struct ip dst;
	/* The entry is permanent, and sets no port, VNI or interface of its own. Always true in the
	 * desired state. */
	bool permanent;
};

enum _packed_ route_type {
	ROUTE_UNICAST,
	ROUTE_BLACKHOLE,
	ROUTE_UNREACHABLE,
	ROUTE_OTHER,
	ROUTE__COUNT,
};

extern const char *const route_type_names[ROUTE__COUNT];

/* The metric of the route through a peer's other transport (core/change/change.h). Only probes use
 * that route. */
#define ROUTE_METRIC_STANDBY 4000

/* A route in the main table. Its slot, that is `dst` and `metric`, identifies it. The kernel can
 * hold several routes in one slot, and uses the first. Only the desired route may stay. */
struct route {
	struct cidr dst;
	enum route_type type;
	uint8_t proto;
	bool onlink;
	enum dev dev;	 /* DEV_NONE if the route has no interface, or has `nhid` */
	uint8_t rtn;	 /* the kernel's RTN_… type, read only to delete the route; not compared */
	uint8_t scope;	 /* used only for an IPv4 route with a gateway, else 0 */
	uint32_t metric; /* the default is 0 for IPv4, and ROUTE_METRIC6 for IPv6 */
	uint32_t nhid;	 /* only from the kernel: a nexthop object that replaces `via` and `dev` */
	uint32_t mtu_bytes; /* 0 = the interface's MTU applies */
	bool any_mtu;	    /* only in the desired state: keep the MTU that the route has */
	struct ip via;
	/* The index of the route's first interface, if that interface has no role. It is read from
	 * the kernel, to delete the route. */
	uint32_t oif;
};

/* A file under /proc/sys. Sorted by the last part of the path: accept_ra must be written before
 * forwarding, or the kernel removes routes that routers have advertised. */
struct sysctl {
	char path[48];	/* identifies the sysctl, such as "net/ipv4/ip_forward" */
	char value[12]; /* without a newline; "" = the file cannot be read */
};

/* Returns whether the sysctl is accept_ra = 2. With that value, a link keeps its advertised routes
 * when the host becomes a router. */
bool sysctl_guards(const struct sysctl *want);
/* Returns whether the sysctl is a link's rp_filter. A dump shows its effective value, which may
 * come from conf/all. */
bool sysctl_is_rp_filter(const struct sysctl *s);

/* Our lines of subnet.env, which CNI plugins read. */
struct envfile {
	char text[512]; /* "" = the file is absent */
};

/* The kinds of kernel objects, in the order of creation. Objects are deleted in the reverse order
 * (core/reconcile/order.h). */
enum object_kind {
	OBJECT_LINK,
	OBJECT_SYSCTL,
	OBJECT_ADDR,
	OBJECT_PORT, /* never in the desired state; ports are restored to their last settings */
	/* Created before the sets, because a stale marker route would exempt a new pod from
	 * policies. */
	OBJECT_LIVENESS_ROUTE,
	OBJECT_NFT_TABLE,
	OBJECT_NFT_SET,
	OBJECT_NFT_ELEMENT, /* before routes, so that the port guard accepts a new peer's replies */
	OBJECT_NFT_CHAIN, /* after elements, because rules may drop what a set does not list yet */
	OBJECT_NEIGH,
	OBJECT_FDB,
	OBJECT_WG_PEER,
	OBJECT_ROUTE,
	OBJECT_FW_CHAIN, /* a foreign chain, and our accept rules in it */
	OBJECT_ENVFILE,
	OBJECT__COUNT,
};

#define OBJECT_BIT(kind) (1u << (kind))
#define OBJECT_ALL	 ((1u << OBJECT__COUNT) - 1)
#define OBJECT_NFT_KINDS                                             \
	(OBJECT_BIT(OBJECT_NFT_TABLE) | OBJECT_BIT(OBJECT_NFT_SET) | \
	 OBJECT_BIT(OBJECT_NFT_ELEMENT) | OBJECT_BIT(OBJECT_NFT_CHAIN))
/* Kinds that have objects for each peer. */
#define OBJECT_PEER_KINDS                                                                     \
	(OBJECT_BIT(OBJECT_NFT_ELEMENT) | OBJECT_BIT(OBJECT_NEIGH) | OBJECT_BIT(OBJECT_FDB) | \
	 OBJECT_BIT(OBJECT_WG_PEER) | OBJECT_BIT(OBJECT_ROUTE))

/* A borrowed pointer to one kernel object of any kind. */
struct object {
	enum object_kind kind;

	union {
		const void *any;
		const struct link *link;
		const struct sysctl *sysctl;
		const struct addr *addr;
		const struct port *port;
		const struct liveness_route *liveness_route;
		const struct neigh *neigh;
		const struct fdb *fdb;
		const struct wg_peer *wg_peer;
		const struct route *route;
		const struct nft_table *nft_table;
		const struct nft_set *nft_set;
		const struct nft_element *nft_element;
		const struct nft_chain *nft_chain;
		const struct fw_chain *fw_chain;
		const struct envfile *envfile;
	};
};

/* The family whose packets need an object. A fault in one family never affects the other. */
enum ip_family {
	FAMILY_BOTH, /* IPv4 and IPv6 need the object, such as the bridge or subnet.env */
	FAMILY_V4,
	FAMILY_V6,
	FAMILY__COUNT,
};

enum ip_family object_family(const struct object *o);

/* Returns the kind's name, such as "link" or "route". */
const char *object_kind_name(enum object_kind kind);
/* These return the kind's `several` and `may_be_absent` (model/object/row.h). */
bool object_can_be_several(enum object_kind kind);
bool object_may_be_absent(enum object_kind kind);

/* Metrics and JSON count repairs by these values of the label "kind". Users rely on them. */
#define OBJECT_LABELS 16
extern const char *const object_labels[OBJECT_LABELS];
/* Returns the index of the object's label. */
size_t object_label(const struct object *o);

/* Returns the size of the value that object.any points to. */
size_t object_size(enum object_kind kind);
/* Returns the role of the link that the object is, or belongs to; DEV_NONE = none. */
enum dev object_dev(const struct object *o);
/* Returns the table that the object is, or belongs to; NULL = it is not of OBJECT_NFT_KINDS. */
const struct nft_table *object_nft_table(const struct object *o);
/* Returns whether the object is of OBJECT_PEER_KINDS. A set element counts only if it is in the
 * port guard's table. */
bool object_is_for_peer(const struct object *o);
/* Returns a deep copy of the object's value. */
void *object_copy(const struct object *o, struct arena *a);
/* Compares the keys of two objects of one kind. */
int object_cmp(const struct object *a, const struct object *b);
/* Returns whether both objects have the same key and value. `a` is the wanted one. */
bool object_eq(const struct object *a, const struct object *b);
/* Returns whether the existing object `have` needs no change to match the desired object `want`.
 * The two must have the same key. */
bool object_is_satisfied(const struct object *want, const struct object *have);
/* One line with kind, key and value, as in plans, logs and tests:
 *	route 10.244.1.0/24 via 10.244.1.0 dev flannel.1 onlink
 * `m` has the names of links. Text that others control is escaped. */
void object_format(const struct object *o, const struct devmap *m, struct text *t);
void object_format_key(const struct object *o, const struct devmap *m, struct text *t);
void object_format_value(const struct object *o, const struct devmap *m, struct text *t);
/* Writes the old value as "was …". For kinds with long values, it writes only what differs. */
void object_format_change(const struct object *want, const struct object *have,
			  const struct devmap *m, struct text *t);

/* Returns a hash of the object's kind and key. The hash is the same in every run of the agent. */
uint64_t object_key_hash(const struct object *o);

/* A complete set of kernel objects, by kind. The arrays are allocated in an arena. */
struct netstate {
	struct {
		void *items; /* n values of object_size(kind), sorted by key, each key once */
		size_t n;
	} of[OBJECT__COUNT];
};

/* Returns the i-th object of a kind. */
struct object netstate_at(const struct netstate *s, enum object_kind kind, size_t i);
/* Returns the index of the object with the same key as `o`, or -1. The cost is O(log n). */
ptrdiff_t netstate_find(const struct netstate *s, const struct object *o);
/* Appends n zeroed objects of `kind`, and returns the first. The existing objects are copied to a
 * new array. */
void *netstate_append(struct netstate *s, enum object_kind kind, size_t n, struct arena *a);
/* Sorts the objects of one kind, and removes duplicates, because several leases may need the same
 * object. Aborts if two objects have the same key and different values. */
void netstate_sort(struct netstate *s, enum object_kind kind);

#endif
