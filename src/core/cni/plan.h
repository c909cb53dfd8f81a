/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_CNI_PLAN_H
#define CORE_CNI_PLAN_H
/* Plans how to attach a pod, and the result for the runtime.
 *
 * The address must be reserved already. The plan is a list of ops in their order, first on the
 * host, then in the pod. If an op fails, the caller deletes the pod's link, which removes all that
 * depends on the link, and frees the address.
 *
 *	cni_plan_begin(&plan, a, &ipam, 1, sandbox);
 *	cni_plan_add(&plan, …);
 *	cni_plan_pod(&plan, &(struct cni_plan_pod){.ifname = "eth0"});
 */

#include "base/arena.h"
#include "base/err.h"
#include "base/text.h"
#include "model/cni.h"

#define CNI_PLAN_ALIAS_SIZE 256 /* IFALIASZ */

/* The interfaces of an attachment, in the order of the CNI result. Some plugins have no bridge, or
 * no interface on the host. */
enum cni_plan_link {
	CNI_PLAN_BRIDGE,
	CNI_PLAN_HOST, /* the veth's end on the host */
	CNI_PLAN_POD,  /* the veth's end in the pod */
	/* With a VLAN, the bridge plugin has a second veth pair, on the host. */
	CNI_PLAN_GATEWAY,      /* the end with the gateway's address */
	CNI_PLAN_GATEWAY_PORT, /* the end on the bridge */
	CNI_PLAN_LINK__COUNT,
};

/* The names that identify a pod's veth pair. DEL may get no other information. */
struct cni_plan_owner {
	const char *network, *container_id, *ifname;
};

/* Derives the name of the veth's host end from a hash. If that name is in use, call again with a
 * different `attempt`. */
void cni_plan_veth_name(const struct cni_plan_owner *o, unsigned attempt, char ret[LINK_NAME_SIZE]);
/* Writes the alias of the veth's host end: "loden:network/container/interface", cut if it is too
 * long. The port's mark is appended later (model/port.h). */
void cni_plan_alias(const struct cni_plan_owner *o, char ret[CNI_PLAN_ALIAS_SIZE]);
/* Returns whether a link with the alias `have` belongs to the owner whose alias is `alias`. */
bool cni_plan_owns(const char *alias, const char *have);
/* Returns whether a link with this alias belongs to the network. */
bool cni_plan_is_of(const char *network, const char *have);
/* Returns `mac` with its last bytes replaced by a hash of the network and the link's name. This
 * marks the host's end, because the kernel cannot create a link with an alias, and ADD may be
 * killed before it sets one. A link has the mark if this function leaves its address unchanged. */
struct mac cni_plan_mark_mac(const char *network, const char *name, struct mac mac);

enum cni_op_type {
	CNI_OP_BRIDGE_ADD, /* creates the bridge with mac, mtu_bytes and filter_vlans */
	CNI_OP_BRIDGE_SET, /* sets the bridge up, and applies promisc and mac if they are set */
	CNI_OP_ADDR_DEL,   /* deletes the address `cidr` from the bridge */
	CNI_OP_ADDR_ADD,   /* adds the address `cidr` to `link`, with no_prefix_route and dad */
	CNI_OP_SYSCTL,	   /* writes `value` to `path`, in the namespace of `link`; see `must` */
	CNI_OP_VETH,	   /* creates the pod's veth pair with mac, peer_mac and mtu_bytes */
	CNI_OP_PORT,	   /* sets the host end's alias, and hairpin, isolated, routed, has_vlans */
	/* Creates or reattaches the gateway's veth pair, with mac, peer_mac and mtu_bytes. */
	CNI_OP_GATEWAY,
	CNI_OP_VLAN_DEL,   /* removes the port `link` from `vlans` */
	CNI_OP_VLAN_ADD,   /* adds the port `link` to `vlans` */
	CNI_OP_MAC_CHECK,  /* drops the pod's packets whose source MAC address is not `mac` */
	CNI_OP_ARP_NOTIFY, /* turns on arp_notify for the pod's interface */
	CNI_OP_UP,	   /* sets `link` up: the pod's interface, or the gateway's */
	CNI_OP_ROUTE,	   /* adds `route` through `link`, in the pod or on the host */
	CNI_OP__COUNT,
};

extern const char *const cni_op_names[CNI_OP__COUNT];

/* What to do if a sysctl cannot be written. */
enum cni_op_must {
	CNI_OP_TRY,	    /* ignore the failure */
	CNI_OP_IF_READABLE, /* fail, unless the sysctl already has the value or is unreadable */
	CNI_OP_MUST,	    /* fail, unless the sysctl already has the value */
};

struct cni_op {
	enum cni_op_type type;
	enum cni_plan_link link;
	bool promisc, hairpin, isolated, routed;
	bool filter_vlans, has_vlans;
	struct port_vlans vlans;
	bool no_prefix_route; /* the kernel adds no route to the subnet of the new address */
	bool dad;	      /* run duplicate address detection for the new IPv6 address */
	enum cni_op_must must;
	uint32_t mtu_bytes;
	struct mac mac, peer_mac;
	struct cidr cidr;
	struct cni_route route; /* `gw` is already resolved; unset = the route is on-link */
	char path[64];		/* the sysctl's path below /proc/sys */
	const char *value;
};

struct cni_plan {
	struct arena *a;
	struct cni_op *ops;
	size_t n, room;
	struct cni_result result; /* the caller fills in the interface names and MAC addresses */
	bool v4, v6;		  /* whether the pod has IPv4 and IPv6 addresses */
};

/* Begins a plan. Its result gets the addresses, routes and DNS settings of `ipam` (NULL = none),
 * and `n_ifaces` links, of which the last is the pod's. The result has room for two more routes and
 * one more link. The plan is allocated in `a`, and borrows the strings. */
void cni_plan_begin(struct cni_plan *p, struct arena *a, const struct cni_result *ipam,
		    size_t n_ifaces, const char *sandbox);
/* Appends an op to the plan, and returns it. Fill it in before adding the next op. */
struct cni_op *cni_plan_add(struct cni_plan *p, enum cni_op_type type, enum cni_plan_link link);
/* Returns the first op of this type, or NULL. */
const struct cni_op *cni_plan_find(const struct cni_plan *p, enum cni_op_type type);
/* Adds an op that writes `value` to a sysctl. `path` is a printf format, relative to /proc/sys. */
void cni_plan_sysctl(struct cni_plan *p, enum cni_plan_link link, enum cni_op_must must,
		     const char *value, const char *path, ...) _printf_(5, 6);

/* Adds the sysctls that turn on IP forwarding on the host, for the pod's IP families. `link` must
 * be an interface of the host. */
void cni_plan_forwarding(struct cni_plan *p, enum cni_plan_link link);

/* Returns whether a route's next hop is in the pod's subnet, but is not the gateway. */
bool cni_plan_needs_neighbour(const struct cni_result *r);

/* How to configure the pod's link. */
struct cni_plan_pod {
	const char *ifname;
	bool no_dad; /* turn off duplicate address detection (DAD), also for link-local addresses */
	bool dad;    /* run DAD for the IPv6 addresses of the CNI result */
	bool no_redirects; /* ignore ICMP redirects */
	bool arp_notify;   /* announce IPv4 addresses when the link goes up */
	bool ndisc_notify; /* announce IPv6 addresses when the link goes up */
	bool via_gateway;  /* route the pod's own subnet through the gateway */
};

/* Adds the ops for the addresses and routes of the result, and sets the link up. */
void cni_plan_pod(struct cni_plan *p, const struct cni_plan_pod *how);

/* Describes an op, for example as "veth.add mtu 1450". */
void cni_op_format(const struct cni_op *op, struct text *t);

#endif
