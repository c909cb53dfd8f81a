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
	BACKEND_NONE, /* a backend that this build does not have */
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

/* The default backend. The configurations that ship with Loden name it, and a new cluster uses it
 * if its configuration has no Backend (core/planner/default_backend.h). */
#define BACKEND_USUAL BACKEND_VXLAN

#define TRANSPORT_IPIP 4
#define TRANSPORT_UDP  17

/* What other modules need to know about the path between nodes. All zero: plain routes. */
struct transport {
	/* The kind of the overlay interfaces, which also names their kernel module. LINK_OTHER =
	 * the backend has no interface. */
	enum link_kind kind;
	/* The interface that carries each IP family; "" = none. Both families may share one. */
	char link[IPV__COUNT][LINK_NAME_SIZE];
	enum dev dev[IPV__COUNT];	     /* each link's role, set by backend_transport() */
	uint32_t overhead_bytes[IPV__COUNT]; /* what the overlay adds to a packet */
	uint32_t mtu_bytes; /* the configured MTU between nodes; 0 = the uplink's MTU */
	uint32_t vni;
	bool gbp;		   /* VXLAN links can share a port only if their GBP is the same */
	uint8_t protocol;	   /* the IP protocol of the outer packets; 0 = no encapsulation */
	uint16_t port[IPV__COUNT]; /* UDP port that other nodes send to; 0 = none */
	/* WireGuard's pre-shared key, borrowed from the configuration; NULL = none. */
	const struct wg_key *psk;
	struct ip relay; /* the public address of the relay node; unset = there is no relay */
	bool encrypted;	 /* pod traffic between nodes must never bypass the encrypted transport */
	/* The transport needs the port guard, because anybody who can send to its port reaches
	 * pods. */
	bool guarded;
	/* The transport needs uplink.segment, to find the nodes that a plain route reaches. */
	bool by_routes;
	bool may_be_direct; /* the backend has the key DirectRouting, which sets `by_routes` */
	bool unrouted;	    /* other programs route to peers, by means unknown to Loden */
	bool own_address;   /* the uplink's address is published, not --public-ip */
};

/* The input from which a backend builds its desired kernel objects. Pointers are borrowed. */
struct backend_input {
	/* The network's configuration. Each enabled IP family has an uplink and a subnet. */
	const struct netconf *net;
	const struct transport *transport;
	const struct uplink *uplink;
	const struct lease *own; /* this node's lease; NULL = none yet, so only links are wanted */
	struct ip published;	 /* the IPv4 address that other nodes send to */
	/* The whole lease table. peer_is_on() selects the halves that need kernel objects. */
	const struct peer *peers;
	size_t n_peers;
	const struct offers *offers; /* the peers' offers */
	/* The MAC address, MTU and alias of the overlay interfaces. The alias marks them as
	 * Loden's. */
	struct mac mac[IPV__COUNT];
	uint32_t mtu_bytes[IPV__COUNT];
	const char *alias;
	/* The MTUs and checksum setting that probes have found necessary. */
	struct reach_needs needs;
	struct link_ports source_ports; /* the UDP source ports for a new VXLAN interface */
	/* There are many peers, so their routes are spread over several route scopes for speed. */
	bool spread;
	bool key_is_taken; /* another node published our WireGuard key first */
	bool changes;	   /* a backend change is running, so another transport exists */
};

/* One member of the JSON object BackendData. That object has the values that other nodes need in
 * addition to a node's public address. */
struct backend_member {
	const char *name;

	enum {
		BACKEND_DATA_MAC, /* stored in lease_half.mac */
		/* The configured VNI; a peer's is stored in lease_half.vni_mark. */
		BACKEND_DATA_VNI,
		BACKEND_DATA_KEY,   /* stored in offer_half.key */
		BACKEND_DATA_PORT,  /* stored in offer_half.port */
		BACKEND_DATA_LOCAL, /* stored in offer_half.local; not published if unset */
	} type;

	size_t offset; /* of the configured value in netconf.backend_conf, in bytes */
};

struct backend {
	const char *name; /* the value of Backend.Type and of a lease's BackendType */
	const char *help; /* a description for the man page, without a full stop */
	/* The keys that this backend accepts in Backend. Their values are in
	 * netconf.backend_conf. */
	const struct netconf_key *keys;
	size_t n_keys;
	const struct backend_member *data;
	size_t n_data;
	bool untyped; /* this backend's leases have no BackendType */
	bool ipv4_only;
	/* The backend's keys are shell commands (enum command_kind). Its BackendData is the free
	 * text in offer.text. */
	bool commands;
	void (*transport)(const struct netconf *net, struct transport *ret);
	/* Checks the backend's keys, and returns the number of bad values. For each it adds a line
	 * "Backend.<key>: <what is wrong>: <value>\n". NULL = all values are valid. */
	int (*check_conf)(const struct netconf *net, struct text *complaints);
	/* Checks that this node can reach a peer by this half of the peer's lease. The half has
	 * passed lease_check(). Returns 0, or -EINVAL with the reason. NULL = any half with
	 * complete BackendData is accepted. */
	int (*check_peer)(const struct uplink *uplink, const struct lease_half *half, bool v6,
			  struct err *err);
	/* Appends the desired kernel objects to `ret`, in any order, and allocates from `a`. NULL =
	 * the backend needs no objects. */
	void (*want)(const struct backend_input *in, struct arena *a, struct netstate *ret);
	/* Adds the backend's warnings for the status to `ret`. NULL = the backend has no
	 * warnings. */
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
/* These return the text of a backend's command ("" = none), and the name of the key that configures
 * the command. The backend must have commands. */
const char *backend_command(const struct netconf *net, enum command_kind kind);
const char *backend_command_key(const struct netconf *net, enum command_kind kind);
/* Sets the backend of a configuration, with the defaults of its keys. */
void backend_choose(struct netconf *net, uint8_t number);
/* Sets a key of the configuration's backend to a number or a boolean. */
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
/* Returns whether the lease names the backend of `net`, and does not have a different VNI. */
bool backend_is_named(const struct netconf *net, const struct lease *l);
/* Returns whether the lease's node accepts traffic on the backend of `net`: as its main backend, or
 * as its second one during a backend change. */
bool backend_is_heard(const struct netconf *net, const struct lease *l);
/* Returns the backend and backend_vni_mark() as one number of 11 bits. */
uint16_t backend_path(const struct netconf *net);
/* Returns whether a node can run both transports at once, and can decide from a peer's lease which
 * one reaches that peer. */
bool backend_runs_beside(const struct netconf *net, const struct netconf *second);
/* Returns whether a running node can migrate between the two transports, peer by peer. */
bool backend_moves(const struct netconf *net, const struct netconf *second);
/* Checks that this transport can reach this half of a lease. Returns 0, or -EINVAL with the
 * reason. */
int backend_check_peer(const struct netconf *net, const struct uplink *uplink,
		       const struct lease_half *half, const struct offer_half *offer, bool v6,
		       struct err *err);

/* Returns whether a lease half has all members of the backend's BackendData. Only a complete half
 * can be published. */
bool backend_is_complete(const struct backend *b, const struct lease_half *half,
			 const struct offer_half *offer);

/* Returns whether this node publishes an IPv4 address that it does not have. `own` may be NULL. */
bool backend_is_translated(const struct uplink *uplink, const struct lease *own);

/* Returns the largest packet that pods can send to pods of other nodes. */
uint32_t backend_mtu(const struct netconf *net, const struct uplink *uplink, bool v6);

/* ---- for backends ---- */

extern const struct backend backend_vxlan, backend_host_gw, backend_ipip, backend_udp,
	backend_alloc, backend_extension, backend_wireguard;

/* Checks that transport.mtu_bytes leaves room for pod packets. Adds a line to `complaints` if not,
 * and returns the number of lines added. */
int backend_check_mtu(const struct netconf *net, struct text *complaints);
/* Adds the overlay interface of an IP family to `ret`, and returns the interface. The caller sets
 * the attributes that depend on its kind, such as the VNI. */
struct link *backend_link(const struct backend_input *in, bool v6, struct arena *a,
			  struct netstate *ret);
/* Adds the overlay interface's address, which is the first address of this node's subnet. */
void backend_addr(const struct backend_input *in, bool v6, struct arena *a, struct netstate *ret);
/* Returns the route to the pods of a peer on the uplink's segment, via its public address. */
struct route backend_route(const struct backend_input *in, const struct peer *p, bool v6);

/* How a backend with DirectRouting reaches a peer. */
struct backend_paths {
	bool direct;  /* packets to the peer take a plain route, not the overlay */
	bool standby; /* a second route lets probes test the path that is not in use */
};

struct backend_paths backend_paths(const struct backend_input *in, const struct peer *p, bool v6);
/* Adds the routes to all peers, as backend_paths() decides. The callback `tunnel` turns a plain
 * route into a route through the overlay. */
void backend_routes(const struct backend_input *in, bool v6,
		    void (*tunnel)(const struct lease_half *half, struct route *route),
		    struct arena *a, struct netstate *ret);

#endif
