/* SPDX-License-Identifier: Apache-2.0 */
#ifndef MODEL_LEASE_H
#define MODEL_LEASE_H
/* A lease: which node has which subnet for its pods, and how to reach it.
 *
 * It is the same for etcd and for Kubernetes, and has a half for each family. Other nodes control
 * every field, so lease_check() must accept a lease before it has any effect in the kernel.
 */

#include "base/err.h"
#include "model/ip.h"
#include "model/netconf.h"
#include "model/offer.h"

/* One IP family's part of a lease. If all fields are unset, the lease does not have that family. */
struct lease_half {
	struct cidr subnet;  /* the node's pod subnet, without host bits */
	struct ip public_ip; /* the address to which other nodes send packets for `subnet` */
	struct mac mac;	     /* the MAC address of the node's overlay interface; unset = none */
	/* An operator has set the public address (public-ip-overwrite), so it is not known which
	 * address the node sends from. */
	bool overwritten : 1;
	/* lease_vni_mark() of the node's VNI; 0 = unknown. lease_eq() ignores it. */
	uint8_t vni_mark : 7;
};

/* A node's progress in turning on the key LodenIPv6FromIPv4 (core/change/derived.h). */
enum lease_ipv6_key {
	LEASE_KEY_UNKNOWN, /* the node runs flanneld, or Loden before 0.4.0 */
	LEASE_KEY_OFF,	   /* the key is off in the configuration of the node's agent */
	/* The key is on, but the node still waits, or its podCIDR already equals the derived
	 * subnet. */
	LEASE_KEY_READ,
	LEASE_KEY_USED, /* the node uses a derived IPv6 subnet that is not a podCIDR */
};

struct lease {
	struct lease_half half[IPV__COUNT];
	/* A hash of the Node's UID. It is 0 for a lease from etcd, which is identified by its
	 * subnets. */
	uint64_t node;
	/* Orders the leases by creation; 0 = unknown. The lease table may increase this number.
	 * lease_eq() ignores the field. */
	uint64_t since : 41;
	/* The lease has the relay's IPv4 address, and the Node object has that address, too. */
	uint64_t relay_confirmed : 1;
	uint64_t windows : 1;  /* the Node is labelled as Windows; see lease_is_of_linux() */
	uint64_t ipv6_key : 2; /* enum lease_ipv6_key */
	/* The node's backend, a BACKEND_… of backend/backend.h; 0 = unknown to this build. Nodes
	 * with a different backend than this node's keep their subnets, but are not peers. */
	uint64_t backend : 4;
	/* During a backend change (core/change/change.h): a second backend that the node accepts,
	 * and the mark of that backend's VNI; 0 = none. The second backend's MAC addresses and keys
	 * are stored in the same fields as those of `backend`. */
	uint64_t also : 4;
	uint64_t also_mark : 7;
	uint64_t drained : 1; /* the node no longer sends by its second backend, `also` */
	/* The node's agent publishes the fields for a backend change. flannel and Loden 0.2.0 do
	 * not. */
	uint64_t changes : 1;
	/* This node already sends to the lease's node by the main transport. The flag exists only
	 * in the lease table and the saved state. lease_eq() ignores the flag. */
	uint64_t moved : 1;
	/* The peer keeps the path from before DirectRouting was switched (core/change/change.h).
	 * The flag exists only in the lease table and the saved state. lease_eq() ignores the
	 * flag. */
	uint64_t held : 1;
};

static_assert(sizeof(struct lease) == 96, "a cluster has thousands");

/* Returns a 7-bit mark of the VNI, because the whole VNI does not fit into a lease. Different marks
 * mean different VNIs. */
static inline uint8_t lease_vni_mark(uint32_t vni)
{
	return (uint8_t)(1 + vni % 127);
}

/* Returns the VNI mark of a whole lease; 0 = unknown. */
static inline uint8_t lease_vni_of(const struct lease *l)
{
	return l->half[IPV4].vni_mark ? l->half[IPV4].vni_mark : l->half[IPV6].vni_mark;
}

/* A claim is all that this node publishes about itself: its lease and its offer. */
struct claim {
	/* The lease source fills in the subnets, except a derived IPv6 subnet. */
	struct lease lease;
	struct offer offer;
	uint32_t vni, also_vni; /* the VNIs of the backends lease.backend and lease.also */
};

bool claim_eq(const struct claim *a, const struct claim *b);

#define LEASE_STRLEN 200

/* Compares leases by their key: IPv4 subnet, IPv6 subnet and node. */
int lease_cmp(const struct lease *a, const struct lease *b);
bool lease_eq(const struct lease *a, const struct lease *b);

/* Returns false for a Windows node, or for a device such as a load balancer. Linux gives VXLAN
 * interfaces locally administered MAC addresses, so a vendor's MAC address also means "not
 * Linux". */
bool lease_is_of_linux(const struct lease *l);

/* Checks one half of a lease against the network `c`, for any backend. Returns 0, or -EINVAL with a
 * reason that has the field and the value. The other half may still be valid. */
int lease_check(const struct lease *l, bool v6, const struct netconf *c, struct err *err);

/* Formats a lease as "10.244.1.0/24 via 192.168.0.2 mac 02:…" */
const char *lease_format(const struct lease *l, char buf[LEASE_STRLEN]);

/* What core/planner/leases.c has decided about one half of a lease. */
enum _packed_ peer_state {
	PEER_OK,
	PEER_OURS,  /* the lease belongs to this node */
	PEER_OTHER, /* no transport of this node can reach the lease's node */
	/* The half is invalid or conflicts with another lease, as the status reports. */
	PEER_REFUSED,
	PEER_ABSENT, /* there is no such half, the family is not enabled, or the lease is new */
	PEER__COUNT,
};

extern const char *const peer_state_names[PEER__COUNT];

struct peer {
	struct lease lease;
	enum peer_state state[IPV__COUNT];
	uint16_t listed : 1; /* the lease was received since the last list began */
	uint16_t is_new : 1; /* the lease was added since the last leases_take_new() */
	/* The following flags are used during a backend change (core/change/change.h). */
	uint16_t needs_second : 1; /* the main transport may not reach the peer yet */
	uint16_t second : 1;	   /* packets to the peer take the second transport */
	uint16_t both : 1;	   /* the peer's kernel objects exist for both transports */
	uint16_t withheld : 1;	   /* no transport is used until our lease allows it */
	uint16_t answered : 2; /* a probe by the main transport was answered; a bit per family */
	uint16_t alive : 1;    /* the peer has answered in the current probe round */
	uint16_t n_silent : 7; /* how long the peer has not answered, in units of CHANGE_TICK_MS */
	uint32_t small : 1;    /* the main transport has carried only a small packet */
	uint32_t
		probed : 2; /* the peer's probe has arrived and needs a receipt; a bit per family */
	/* A bit for each IP family in which the node's public address lies in a peer's pod
	 * subnet. */
	uint32_t in_pods : 2;
	/* Of the peers that have the relay's address, this one was chosen as the relay. */
	uint32_t is_relay : 1;
	uint32_t offer : 26; /* the position of the peer's offer, for offers_at(); 0 = none */
};

static_assert(sizeof(struct peer) == 104, "a cluster has thousands");

/* Returns whether packets go to this half by the transport of this configuration. */
static inline bool peer_goes_by(const struct peer *p, bool v6, const struct netconf *net)
{
	return p->state[v6] == PEER_OK && p->second == net->second;
}

/* Returns whether the half needs the kernel objects of this transport. */
static inline bool peer_is_on(const struct peer *p, bool v6, const struct netconf *net)
{
	return p->state[v6] == PEER_OK && (p->both || p->second == net->second);
}

#endif
