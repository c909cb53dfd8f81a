/* SPDX-License-Identifier: Apache-2.0 */
#ifndef MODEL_REACH_H
#define MODEL_REACH_H
/* What the agent has measured about the path to another node, and back. */

#include "base/arena.h"
#include "base/text.h"
#include "model/link.h"
#include "model/route_lookup.h"

#define REACH_PEERS		 10 /* the most peers that a node probes, counting each IP family */
#define REACH_LOST		 3  /* a peer is silent after this many unanswered probe rounds */
/* Checksum offload counts as broken after this many rounds in which only probes with software
 * checksums arrive. */
#define REACH_OFFLOAD_LOST	 4
/* The NIC is at fault (REACH_NIC) after this many rounds in which only probes with software
 * checksums arrive. By then, the overlay interface's offload has been turned off. */
#define REACH_OFFLOAD_STILL_LOST 6

#define REACH_PORT 33434 /* traceroute's first port; no program listens there */

#define REACH_VERSION_SIZE 16 /* bytes for a Loden version such as "0.2.0" */
/* Bytes for a node's name, as for a host name; longer names are cut. */
#define REACH_NAME_SIZE	   64

/* core/reach/reach.h describes these states. */
enum reach_state {
	REACH_UNKNOWN, /* the peer has never answered, and may ignore echo requests */
	REACH_ANSWERS,
	REACH_SMALL,  /* only small packets get there and back */
	REACH_SILENT, /* the peer has stopped answering, or reach_peer.is_blocked is set */
	REACH__COUNT,
};

extern const char *const reach_state_names[REACH__COUNT];

/* Why packets do not arrive, as far as this node can measure. `loden why` can find out more. */
enum reach_cause {
	REACH_FINE,
	REACH_NARROW,	 /* packets above mtu_bytes get lost, so the peer's route has that MTU */
	REACH_LARGE,	 /* large packets get lost, and no size was found that arrives */
	REACH_CHECKSUM,	 /* packets whose checksums are left to the NIC get lost */
	REACH_NIC,	 /* offloaded checksums are corrupted, and no Loden setting can help */
	REACH_PINGS,	 /* echo requests arrive, but UDP to the peer's pods no longer does */
	REACH_ONE_WAY,	 /* the peer's packets arrive here, but this node's do not arrive there */
	REACH_OVERLAY,	 /* the peer answers at its node address, but not in the pod network */
	REACH_BLOCKED,	 /* like REACH_OVERLAY, but since the start, and UDP to pods is lost */
	REACH_NODE,	 /* the peer answers neither in the pod network nor at its node address */
	REACH_NEVER,	 /* the peer has not answered yet */
	REACH_NOT_LINUX, /* the peer does not run Linux, so it gets no probes */
	REACH_CAUSE__COUNT,
};

/* The Ready condition of a silent peer's Node. */
enum reach_readiness {
	REACH_READINESS_UNKNOWN, /* unknown, or True but last updated before the silence began */
	REACH_READY,
	REACH_NOT_READY,
};

/* The last WireGuard handshake with a peer. */
struct reach_handshake {
	enum _packed_ {
		REACH_HANDSHAKE_UNKNOWN, /* also the value if the backend is not WireGuard */
		REACH_HANDSHAKE_NEVER,
		REACH_HANDSHAKE_MADE,
	} state;

	bool relayed; /* packets go through the relay */
	uint32_t age_s;
};

#define REACH_ARP_REPLIES 32

struct reach_arp_reply {
	struct mac mac;
	struct ip ip;
};

struct reach_peer {
	struct cidr subnet;
	struct ip node; /* the peer's public address */
	uint64_t id;	/* lease.node of the peer's lease */
	struct ip to;	/* the address that answers through the overlay */
	bool not_linux; /* the peer does not run Linux, so it is listed but gets no probes */
	enum reach_state state;
	uint64_t since_ms;   /* when `state` began; 0 = at the agent's start */
	uint64_t request_ms; /* when the peer's last echo request arrived; 0 = never */
	uint64_t lost_ms;    /* when the current series of unanswered rounds began */
	uint32_t took_us;    /* the last round trip of a small packet; 0 = unknown */
	uint32_t fits_bytes; /* the largest packet that gets there and back; 0 = unknown */
	/* The peer's Loden version; "" = unknown, as with flannel. The text needs no escaping. */
	char version[REACH_VERSION_SIZE];
	char name[REACH_NAME_SIZE]; /* the Node's name, not escaped; "" = unknown, as with etcd */
	struct reach_handshake handshake;
	/* The kernel's routes to `node` and to `to`. They are looked up only while probes get
	 * lost. */
	struct route_lookup node_route, pod_route;
	/* The path MTU, if it is lower than the interface MTU; else 0. */
	uint32_t mtu_bytes;
	/* The range of an MTU search: the largest packet that has arrived, and the smallest that
	 * was lost. 0 = there is no search. */
	uint32_t passed_bytes, lost_bytes;
	/* The number of consecutive rounds with no answer, and with no answer to large probes. */
	uint8_t n_lost, n_large_lost;
	uint8_t n_offload_lost; /* rounds in a row in which only software checksums passed */
	bool offload_passed;	/* the last probe with an offloaded checksum was answered */
	bool node_answers; /* the address `node` answers; it is probed only while `to` is silent */
	bool answers_only_udp; /* the peer answers UDP probes, but no echo requests */
	bool answers_ttl;      /* the peer has answered a TTL probe */
	uint8_t n_ttl_lost;    /* TTL probes lost in a row, although other probes pass */
	bool is_blocked; /* the peer has only ever answered at `node`, and TTL probes get lost */
	/* The remaining fields describe the current probe round. */
	bool sent_ttl, got_ttl;
	uint32_t got_bytes; /* the largest packet with an answer; 0 = none */
	bool got_node, got_echo, got_offloaded, got_software;
};

/* Returns whether a recent echo request of the peer has arrived after its answers stopped. */
bool reach_requests_arrive(const struct reach_peer *p, uint64_t now_ms);
enum reach_cause reach_cause(const struct reach_peer *p, uint64_t now_ms);
/* Returns whether pod packets to the peer are known to get lost. */
bool reach_is_lossy(const struct reach_peer *p, uint64_t now_ms);
/* Returns whether `loden why` to the peer's address `to` could find out more. */
bool reach_needs_trace(const struct reach_peer *p, uint64_t now_ms);
/* Writes the cause in words, with what to do; nothing for REACH_FINE. */
void reach_explain(const struct reach_peer *p, uint64_t now_ms, struct text *t);

enum {
	REACH_WITH_HANDSHAKE = 1, /* adds the column HANDSHAKE */
	REACH_FOR_STATUS = 2,	  /* names the nodes, and leaves the next command to the status */
};

/* Write the header of the peer table, and the line for one peer. If now_ms is 0, everything was
 * measured just now, so the column SINCE is omitted. */
void reach_format_head(uint64_t now_ms, unsigned flags, struct text *t);
void reach_format(const struct reach_peer *p, uint64_t now_ms, unsigned flags, struct text *t);
/* Writes "12 s ago", "never", or "-". */
void reach_format_handshake(const struct reach_handshake *h, struct text *t);

struct reach_handshakes {
	struct reach_handshake_of {
		struct cidr subnet;
		struct reach_handshake last;
	} *of;

	size_t n, room;
};

void reach_handshakes_add(struct reach_handshakes *all, const struct cidr *subnet,
			  struct reach_handshake last, struct arena *a);
/* Gives each peer the handshake of its subnet. Sorts `all`. */
void reach_handshakes_give(struct reach_handshakes *all, struct reach_peer *peers, size_t n);

/* A packet that takes a pod's path (core/reach/forward_probe.h). */
struct reach_syn {
	struct ip from, to;
	uint16_t port;
};

/* A packet that was seen on an interface. */
struct reach_seen {
	enum {
		REACH_SEEN_SYN,
		REACH_SEEN_IPSEC,	 /* an IPsec packet, for which syn.port is not set */
		REACH_SEEN_SOLICITATION, /* an ARP request or neighbour solicitation for syn.to */
	} kind;

	struct reach_syn syn;
	uint32_t link;
	/* `leaves`: the node sends the packet. `on_bridge`: the interface is the pod bridge. */
	bool leaves, on_bridge;
};

enum reach_forward_probe {
	REACH_FORWARD_PROBE_UNKNOWN,
	REACH_FORWARD_PROBE_PASSES,
	REACH_FORWARD_PROBE_NO_PATH_OUT,
	REACH_FORWARD_PROBE_NO_PATH_IN,
};

static inline bool reach_is_cut_off(enum reach_forward_probe is)
{
	return is >= REACH_FORWARD_PROBE_NO_PATH_OUT;
}

/* What the forward probes have shown, for each IP family. */
struct reach_pods {
	enum reach_forward_probe forward_probe[IPV__COUNT];
	char link[IPV__COUNT][LINK_NAME_SIZE]; /* the interface that leads to other nodes */
};

/* The first number of the echo requests that a backend change sends (core/change/change.h). */
#define CHANGE_NUMBERS 0xf000
#define CHANGE_SMALL   0x800 /* a flag in an echo's number: the probe is not of full size */
#define CHANGE_RECEIPT 0x400 /* a flag in an echo's number: the receiver's own probe has arrived */

/* An echo request that is to be sent for a change of backend. */
struct change_ask {
	struct ip to;
	uint32_t ifindex; /* 0 = the route decides */
	uint32_t size_bytes;
	uint16_t number;
	struct ip from; /* the IPv4 source, used only with `ifindex`; unset = the kernel chooses */
};

/* An echo packet received during a backend change: the reply to a struct change_ask, or another
 * node's request. */
struct change_echo {
	struct ip from;
	uint16_t number;
	bool request;
};

/* What the measurements require of the routes and of the overlay interface. */
struct reach_needs {
	bool measured; /* false = keep the results of an earlier run */
	/* The interface MTU of the transport that was measured; 0 = the results apply to any
	 * MTU. */
	uint32_t link_mtu_bytes[IPV__COUNT];

	struct {
		struct cidr subnet;
		uint32_t mtu_bytes;
	} narrow[REACH_PEERS];

	size_t n;
	/* The MTU for routes to peers that are not in `narrow`. It is the largest MTU that was
	 * measured; 0 = the interface's MTU. */
	uint32_t rest_mtu_bytes[IPV__COUNT];
	enum link_sums sums; /* where the overlay interface must compute checksums */
};

bool reach_needs_eq(const struct reach_needs *a, const struct reach_needs *b);
/* Returns the MTU of the route to a subnet, by an interface whose MTU is `link_bytes`; 0 = the
 * interface's MTU applies. */
uint32_t reach_mtu(const struct reach_needs *n, const struct cidr *subnet, uint32_t link_bytes);

#endif
