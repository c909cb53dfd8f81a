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

/* The links of an attachment, in the order of the result. Not all plugins have the first two. */
enum cni_plan_link {
	CNI_PLAN_BRIDGE,
	CNI_PLAN_HOST, /* the veth's end on the host */
	CNI_PLAN_POD,  /* its end in the pod */
	/* With a VLAN, the bridge plugin has a second veth pair, on the host. */
	CNI_PLAN_GATEWAY,      /* the end with the gateway's address */
	CNI_PLAN_GATEWAY_PORT, /* the end on the bridge */
	CNI_PLAN_LINK__COUNT,
};

/* These identify a veth pair. They may be all that a DEL is given. */
struct cni_plan_owner {
	const char *network, *container_id, *ifname;
};

/* Derives the name of the host's end from a hash. If that name is in use, another `attempt` gives
 * another one. */
void cni_plan_veth_name(const struct cni_plan_owner *o, unsigned attempt, char ret[LINK_NAME_SIZE]);
/* Writes the alias of the host's end: "loden:network/container/interface", cut if it is too long.
 * The mark of a port follows it (model/port.h). */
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
	CNI_OP_BRIDGE_ADD, /* mac, mtu_bytes, filter_vlans */
	CNI_OP_BRIDGE_SET, /* up; promisc if true, mac if set */
	CNI_OP_ADDR_DEL,   /* cidr, on the bridge */
	CNI_OP_ADDR_ADD,   /* cidr, no_prefix_route, dad, on `link` */
	CNI_OP_SYSCTL,	   /* path, value, must; in the namespace of `link` */
	CNI_OP_VETH,	   /* mac, peer_mac, mtu_bytes */
	CNI_OP_PORT,	   /* hairpin, isolated, routed, has_vlans; and the alias */
	CNI_OP_GATEWAY,	   /* mac, peer_mac, mtu_bytes: creates or reattaches its veth pair */
	CNI_OP_VLAN_DEL,   /* vlans, of the port `link` */
	CNI_OP_VLAN_ADD,   /* vlans, of the port `link` */
	CNI_OP_MAC_CHECK,  /* mac: drops packets of the pod with another one */
	CNI_OP_ARP_NOTIFY, /* of the pod's link */
	CNI_OP_UP,	   /* of the pod's link, or the gateway */
	CNI_OP_ROUTE,	   /* route, in the pod */
	CNI_OP__COUNT,
};

extern const char *const cni_op_names[CNI_OP__COUNT];

/* What to do if a sysctl cannot be written. */
enum cni_op_must {
	CNI_OP_TRY,	    /* ignore it */
	CNI_OP_IF_READABLE, /* an error, unless it has its value already or cannot even be read */
	CNI_OP_MUST,	    /* an error, unless it has its value already */
};

struct cni_op {
	enum cni_op_type type;
	enum cni_plan_link link;
	bool promisc, hairpin, isolated, routed;
	bool filter_vlans, has_vlans;
	struct port_vlans vlans;
	bool no_prefix_route; /* of an address: the kernel adds no route to its subnet */
	bool dad;	      /* of an IPv6 address: the kernel looks for a duplicate first */
	enum cni_op_must must;
	uint32_t mtu_bytes;
	struct mac mac, peer_mac;
	struct cidr cidr;
	struct cni_route route; /* gw filled in; unset = on the link */
	char path[64];		/* below /proc/sys */
	const char *value;
};

struct cni_plan {
	struct arena *a;
	struct cni_op *ops;
	size_t n, room;
	struct cni_result result; /* names and MACs of links are for the caller to fill in */
	bool v4, v6;		  /* families of the pod's addresses */
};

/* Begins a plan. Its result gets the addresses, routes and DNS settings of `ipam` (NULL = none),
 * and `n_ifaces` links, of which the last is the pod's. It has room for two more routes and one
 * more link. The plan is in `a`, and borrows the strings. */
void cni_plan_begin(struct cni_plan *p, struct arena *a, const struct cni_result *ipam,
		    size_t n_ifaces, const char *sandbox);
/* Adds an op. The caller fills it in before it adds another one. */
struct cni_op *cni_plan_add(struct cni_plan *p, enum cni_op_type type, enum cni_plan_link link);
/* Returns the first op of this type, or NULL. */
const struct cni_op *cni_plan_find(const struct cni_plan *p, enum cni_op_type type);
/* Adds a sysctl: its value, and the format of its path below /proc/sys. */
void cni_plan_sysctl(struct cni_plan *p, enum cni_plan_link link, enum cni_op_must must,
		     const char *value, const char *path, ...) _printf_(5, 6);

/* Lets the host forward packets of the pod's families. `link` is one of the host's. */
void cni_plan_forwarding(struct cni_plan *p, enum cni_plan_link link);

/* Returns whether a route's next hop is in the pod's subnet, but is not the gateway. */
bool cni_plan_needs_neighbour(const struct cni_result *r);

/* How to configure the pod's link. */
struct cni_plan_pod {
	const char *ifname;
	bool no_dad;	   /* no duplicate address detection (DAD), not even for link-local */
	bool dad;	   /* DAD also for the IPv6 addresses of the result */
	bool no_redirects; /* ignore ICMP redirects */
	bool arp_notify;   /* announce IPv4 addresses when the link goes up */
	bool ndisc_notify; /* the same for IPv6 */
	bool via_gateway;  /* route the pod's own subnet through the gateway */
};

/* Adds the ops for the addresses and routes of the result, and sets the link up. */
void cni_plan_pod(struct cni_plan *p, const struct cni_plan_pod *how);

/* Describes an op, for example as "veth.add mtu 1450". */
void cni_op_format(const struct cni_op *op, struct text *t);

#endif
