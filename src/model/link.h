/* SPDX-License-Identifier: Apache-2.0 */
#ifndef MODEL_LINK_H
#define MODEL_LINK_H
/* Links and their roles.
 *
 * The planner does not know interface indexes. It names links by their role (enum dev), and
 * struct devmap says which link has which role now. Decoders turn indexes into roles, and ignore
 * objects on links without a role. Encoders turn roles into indexes. So a plan cannot change a
 * foreign link.
 */

#include "base/text.h"
#include "model/offer.h"

#define LINK_MTU_MIN6_BYTES 1280 /* RFC 8200 5; the kernel disables IPv6 on a link with less */

#define LINK_NAME_SIZE	16 /* IFNAMSIZ */
#define LINK_ALIAS_SIZE 64

enum _packed_ dev {
	DEV_NONE,
	DEV_UPLINK,   /* carries packets between nodes; we never change it */
	DEV_OVERLAY,  /* flannel.<VNI>, flannel-wg, …; it may carry both families */
	DEV_OVERLAY6, /* flannel-v6.<VNI>, flannel-wg-v6 */
	/* The overlay interfaces of the second transport (core/change/change.h), for IPv4 and IPv6.
	 * Without a second transport, these roles name leftover interfaces of an earlier one. */
	DEV_SECOND,
	DEV_SECOND6,
	DEV_BRIDGE, /* cni0 */
	DEV_SPARE,  /* our earlier bridge, after the CNI configuration has named another one */
	DEV_LOOP,   /* lo, which keeps the address of a removed overlay interface */
	DEV__COUNT,
};

extern const char *const dev_names[DEV__COUNT]; /* "none", "uplink", "overlay", "overlay6", … */

/* Returns the role of the overlay interface for IPv4 or IPv6. */
static inline enum dev dev_overlay(bool v6)
{
	return v6 ? DEV_OVERLAY6 : DEV_OVERLAY;
}

static inline enum dev dev_second(bool v6)
{
	return v6 ? DEV_SECOND6 : DEV_SECOND;
}

/* Returns whether the role is an overlay of either transport. The range check relies on the order
 * of enum dev. */
static inline bool dev_is_overlay(enum dev dev)
{
	return dev >= DEV_OVERLAY && dev <= DEV_SECOND6;
}

static inline bool dev_is_second(enum dev dev)
{
	return dev == DEV_SECOND || dev == DEV_SECOND6;
}

static inline bool dev_is_ipv6(enum dev dev)
{
	return dev == DEV_OVERLAY6 || dev == DEV_SECOND6;
}

struct devmap {
	struct {
		uint32_t ifindex; /* 0 = the link does not exist */
		char name[LINK_NAME_SIZE];
	} dev[DEV__COUNT];
};
/* Returns the role of the link with this index; DEV_NONE = it has none. */
enum dev devmap_find(const struct devmap *m, uint32_t ifindex);
/* Returns the link's name. If it has none, or `m` is NULL, returns the name of the role. */
const char *devmap_name(const struct devmap *m, enum dev dev);

enum link_kind {
	LINK_OTHER, /* any other kind; such a link is recreated if it has one of Loden's names */
	LINK_VXLAN,
	LINK_BRIDGE,
	LINK_WIREGUARD,
	LINK_IPIP,
	LINK_TUN,
	LINK__COUNT,
};

extern const char *const link_kind_names[LINK__COUNT];

/* Returns whether some backend uses links of this kind. */
static inline bool link_is_overlay(enum link_kind kind)
{
	return kind != LINK_OTHER && kind != LINK_BRIDGE;
}

#define LINK_SOURCE_PORTS_MAX 8192

struct link_ports {
	uint16_t first, n;
};

/* Chooses `n` source ports inside the host's ephemeral range, which external firewalls allow
 * already. If possible, they begin at IANA's first dynamic port. Returns no ports if the ephemeral
 * range has at most `n`. */
struct link_ports link_source_ports(uint16_t n, struct link_ports ephemeral);

/* The settings of a VXLAN interface. Most of them cannot be changed after its creation. */
struct link_vxlan {
	uint32_t vni;
	uint16_t port; /* never 0 */
	/* The UDP source ports. An empty range means all of net.ipv4.ip_local_port_range. This
	 * field is not compared, so it never causes an interface to be recreated. */
	struct link_ports source_ports;
	struct ip local;
	/* The interface that carries the outer packets; DEV_NONE = it has no role. */
	enum dev lower;
	bool learning; /* can be changed without recreating the interface */
	bool gbp;
	bool l2miss, l3miss, proxy, rsc, external, group; /* all false in the desired state */
};

struct link_ipip {
	struct ip local;
	struct ip remote; /* unset in the desired state, which allows any remote address */
	bool external;	  /* false in the desired state */
};

/* The settings of a tun link, whose packets a process forwards. */
struct link_tunnel {
	struct ip local; /* unset = unknown, because the forwarding process is not Loden's */
	uint16_t port;
};

struct link_wireguard {
	uint16_t port;
	bool keyed; /* the interface has the node's private key; true in the desired state */
	struct wg_key public_key; /* only in links read from the kernel */
};

/* Where the checksums of the packets that a link sends are computed. */
enum link_sums {
	LINK_SUMS_ANY, /* in the desired state: keep the interface's current setting */
	LINK_SUMS_SOFTWARE,
	LINK_SUMS_CARD, /* offloaded to the NIC */
};

struct link {
	enum dev dev; /* the link's role, which identifies it */
	enum link_kind kind;
	char name[LINK_NAME_SIZE];
	struct mac mac;
	uint32_t mtu_bytes;
	bool up; /* IFF_UP */
	enum link_sums sums;
	bool has_ports;		     /* the bridge has ports; set only for DEV_SPARE */
	char alias[LINK_ALIAS_SIZE]; /* our mark, "loden:<instance>" */
	struct link_vxlan vxlan;     /* if kind is LINK_VXLAN */
	struct link_ipip ipip;	     /* if kind is LINK_IPIP */
	struct link_tunnel tunnel;   /* if kind is LINK_TUN */
	struct link_wireguard wireguard;
};

/* The smallest change that turns `have` into `want`. */
enum link_change {
	LINK_SAME,
	/* Change in place: name, MTU, MAC address, up, alias, checksum offload, learning, or
	 * WireGuard's key or port. */
	LINK_SET,
	/* Delete and create the link, because its kind, VNI, port, local address, lower link or a
	 * flag differs. */
	LINK_RECREATE,
};
/* Compares two links. An unset MAC address or an MTU of 0 in `want` matches any value. If `why` is
 * not NULL, the differences are appended to it: "vni 2 -> 1, mtu 1500 -> 1450". */
enum link_change link_compare(const struct link *want, const struct link *have, struct text *why);

#endif
