/* SPDX-License-Identifier: Apache-2.0 */
#ifndef BACKEND_BACKEND_H
#define BACKEND_BACKEND_H
/* A backend is a method of getting packets to the pods of other nodes.
 *
 * Each backend is one row (struct backend). core decides by the row, wire reads and writes by it,
 * and neither of them refers to a particular backend. To add one: write a file that ends with its
 * row, give it a number and a declaration here, and add it to the table in backend.c. Then write
 * test scenarios in tests/quick/trace, and run docs/reference/make.py for its keys.
 */

#include "base/arena.h"
#include "base/err.h"
#include "model/command.h"
#include "model/health/condition.h"
#include "model/lease.h"
#include "model/netstate.h"
#include "model/reach.h"
#include "model/uplink.h"

/* Numbers of backends, in struct lease and in the saved state. Never reuse one. */
enum {
	BACKEND_NONE, /* one that this build does not have */
	BACKEND_VXLAN,
	BACKEND_HOST_GW,
	BACKEND_IPIP,
	BACKEND_UDP,
	BACKEND_ALLOC,
	BACKEND_EXTENSION,
	BACKEND_WIREGUARD,
	BACKEND__COUNT,
};

static_assert(BACKEND__COUNT <= 16, "lease.backend has four bits");

/* The backend of the configurations that ship with Loden, and of a new cluster whose configuration
 * has no Backend (core/planner/default_backend.h). */
#define BACKEND_USUAL BACKEND_VXLAN

#define TRANSPORT_IPIP 4
#define TRANSPORT_UDP  17

/* What other modules need to know about the path between nodes. All zero: plain routes. */
struct transport {
	/* The kind of the overlay's links, and the name of their module; LINK_OTHER = none. */
	enum link_kind kind;
	/* The link that carries each family; "" = none. Both may have the same. */
	char link[IPV__COUNT][LINK_NAME_SIZE];
	enum dev dev[IPV__COUNT];	     /* its role; backend_transport() sets it */
	uint32_t overhead_bytes[IPV__COUNT]; /* what the overlay adds to a packet */
	uint32_t mtu_bytes;		     /* between nodes, as configured; 0 = the uplink's */
	uint32_t vni;
	bool gbp;		   /* VXLAN links can share a port only if their GBP is the same */
	uint8_t protocol;	   /* the IP protocol of the outer packets; 0 = there are none */
	uint16_t port[IPV__COUNT]; /* UDP port that other nodes send to; 0 = none */
	const struct wg_key *psk;  /* in the configuration; NULL = none */
	struct ip relay;    /* the public address of the node that relays; unset = none does */
	bool encrypted;	    /* pod traffic between nodes may take no other path */
	bool guarded;	    /* needs the port guard: any sender to the port reaches pods */
	bool by_routes;	    /* needs uplink.segment, to know which nodes have plain routes */
	bool may_be_direct; /* it has the key DirectRouting, which sets `by_routes` */
	bool unrouted;	    /* other programs route to peers, by means unknown to Loden */
	bool own_address;   /* the interface's address is published, whatever --public-ip says */
};

/* What a backend builds the wanted objects from. Borrowed. */
struct backend_input {
	/* The families that are enabled have an uplink and a subnet. */
	const struct netconf *net;
	const struct transport *transport;
	const struct uplink *uplink;
	const struct lease *own; /* NULL = none yet: only links are wanted then */
	struct ip published;	 /* the IPv4 address that other nodes send to */
	/* The whole lease table. peer_is_on() says which halves are wanted. */
	const struct peer *peers;
	size_t n_peers;
	const struct offers *offers; /* of the peers */
	/* Of the overlay's links; the alias marks them as ours. */
	struct mac mac[IPV__COUNT];
	uint32_t mtu_bytes[IPV__COUNT];
	const char *alias;
	struct reach_needs needs;	/* what probes have shown */
	struct link_ports source_ports; /* of a new VXLAN link */
	bool spread;			/* there are many peers: spread their routes over scopes */
	bool key_is_taken;		/* another node published our WireGuard key first */
	bool changes; /* a backend change is running, so another transport exists */
};

/* One member of BackendData: what other nodes need beside the public address. */
struct backend_member {
	const char *name;

	enum {
		BACKEND_DATA_MAC,   /* lease_half.mac */
		BACKEND_DATA_VNI,   /* uint32_t of the configuration; lease_half.vni_mark */
		BACKEND_DATA_KEY,   /* offer_half.key */
		BACKEND_DATA_PORT,  /* offer_half.port */
		BACKEND_DATA_LOCAL, /* offer_half.local; left out if it is unset */
	} type;

	size_t offset; /* in netconf.backend_conf */
};

struct backend {
	const char *name; /* Backend.Type and BackendType */
	const char *help; /* for the man page; without full stop */
	/* Keys of Backend, as members of the configuration in netconf.backend_conf. */
	const struct netconf_key *keys;
	size_t n_keys;
	const struct backend_member *data;
	size_t n_data;
	bool untyped; /* its leases have no BackendType */
	bool ipv4_only;
	/* Its keys are the commands of enum command_kind, and its data is a text: offer.text. */
	bool commands;
	void (*transport)(const struct netconf *net, struct transport *ret);
	/* Adds a line for each bad value, "Backend.<key>: <what is wrong>: <value>\n"; returns how
	 * many. NULL: all values are good. */
	int (*check_conf)(const struct netconf *net, struct text *complaints);
	/* Checks that this node can reach another by this half of its lease, which has passed
	 * lease_check(). Returns 0, or -EINVAL with the reason. NULL: complete data is enough. */
	int (*check_peer)(const struct uplink *uplink, const struct lease_half *half, bool v6,
			  struct err *err);
	/* Appends the wanted objects to `ret`, in any order; arrays from `a`. NULL: none. */
	void (*want)(const struct backend_input *in, struct arena *a, struct netstate *ret);
	/* Adds a condition for each thing that an operator should know. NULL: there are none. */
	void (*conditions)(const struct netconf *net, const struct uplink *uplink,
			   struct conditions *ret);
};

/* Returns the backend with this number; NULL for BACKEND_NONE and for unknown numbers. */
const struct backend *backend_find(uint8_t number);
/* Returns the number of the backend with this name, or BACKEND_NONE. `any_case` ignores case. */
uint8_t backend_named(const char *name, bool any_case);
/* Returns the BackendType of a backend's leases; "" = they have none. */
const char *backend_type(uint8_t number);
/* Returns the backend of a lease with this BackendType, which may be NULL. Leases without a type
 * cannot be distinguished, so they get the first backend that is `untyped`. */
uint8_t backend_of_type(const char *type);
/* Returns whether the leases of two backends have the same BackendType. */
bool backend_is_alike(uint8_t a, uint8_t b);
/* Returns what to use instead of a flannel backend that Loden does not have, or else NULL. */
const char *backend_instead(const char *name);
/* For a backend with commands, these return a command's text ("" = none), and its key. */
const char *backend_command(const struct netconf *net, enum command_kind kind);
const char *backend_command_key(const struct netconf *net, enum command_kind kind);
/* Sets the backend of a configuration, with the defaults of its keys. */
void backend_choose(struct netconf *net, uint8_t number);
/* Sets one of its keys to a number, or to a boolean. */
void backend_configure(struct netconf *net, const struct netconf_key *key, uint32_t value);
/* Calls check_conf() of the backend, which must exist. It also refuses IPv6 for a backend that has
 * only IPv4. */
int backend_check_conf(const struct netconf *net, struct text *complaints);
/* Returns the backend's name; "none" for an unknown number. */
const char *backend_name(uint8_t number);
/* Returns the kind of a backend's links; LINK_OTHER = it has none. */
enum link_kind backend_kind(uint8_t number);
/* Returns the transport of a configuration; all zero without a backend. */
struct transport backend_transport(const struct netconf *net);
/* Returns lease_vni_mark() of the configured VNI; 0 = the backend has none. */
uint8_t backend_vni_mark(const struct netconf *net);
/* Returns whether the lease has this backend, and no other VNI. */
bool backend_is_named(const struct netconf *net, const struct lease *l);
/* Returns whether the lease has this backend, or its node also accepts traffic on it. */
bool backend_is_heard(const struct netconf *net, const struct lease *l);
/* Returns the backend and backend_vni_mark() as one number of 11 bits. */
uint16_t backend_path(const struct netconf *net);
/* Returns whether a node can run both transports at once, and can decide from a peer's lease which
 * one reaches that peer. */
bool backend_runs_beside(const struct netconf *net, const struct netconf *second);
/* Returns whether a running node can also migrate from one to the other, peer by peer. */
bool backend_moves(const struct netconf *net, const struct netconf *second);
/* Checks that this transport can reach this half of a lease. Returns 0, or -EINVAL with the
 * reason. */
int backend_check_peer(const struct netconf *net, const struct uplink *uplink,
		       const struct lease_half *half, const struct offer_half *offer, bool v6,
		       struct err *err);

/* Returns whether a half has all members of the backend's data, which it needs to be published. */
bool backend_is_complete(const struct backend *b, const struct lease_half *half,
			 const struct offer_half *offer);

/* Returns whether this node publishes an IPv4 address that it does not have. `own` may be NULL. */
bool backend_is_translated(const struct uplink *uplink, const struct lease *own);

/* Returns the largest packet that pods can send to pods of other nodes. */
uint32_t backend_mtu(const struct netconf *net, const struct uplink *uplink, bool v6);

/* ---- for backends ---- */

extern const struct backend backend_vxlan, backend_host_gw, backend_ipip, backend_udp,
	backend_alloc, backend_extension, backend_wireguard;

/* Checks that transport.mtu_bytes leaves room for pod packets. Returns as check_conf() does. */
int backend_check_mtu(const struct netconf *net, struct text *complaints);
/* Adds the link that carries a family, and returns it. The caller sets the attributes of its
 * kind. */
struct link *backend_link(const struct backend_input *in, bool v6, struct arena *a,
			  struct netstate *ret);
/* Adds that link's address, the first one of this node's subnet. */
void backend_addr(const struct backend_input *in, bool v6, struct arena *a, struct netstate *ret);
/* Returns the route to the pods of a peer on the uplink's segment, via its public address. */
struct route backend_route(const struct backend_input *in, const struct peer *p, bool v6);

/* How a backend with DirectRouting reaches a peer. */
struct backend_paths {
	bool direct;  /* its packets take a plain route */
	bool standby; /* probes try the other path, by a second route */
};

struct backend_paths backend_paths(const struct backend_input *in, const struct peer *p, bool v6);
/* Adds the routes for these paths of all peers. `tunnel` turns a plain route into the overlay's. */
void backend_routes(const struct backend_input *in, bool v6,
		    void (*tunnel)(const struct lease_half *half, struct route *route),
		    struct arena *a, struct netstate *ret);

#endif
