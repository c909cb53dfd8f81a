/* SPDX-License-Identifier: Apache-2.0 */
#ifndef MODEL_REACH_H
#define MODEL_REACH_H
/* What the agent has measured about the path to another node, and back. */

#include "base/arena.h"
#include "base/text.h"
#include "model/link.h"
#include "model/route_lookup.h"

#define REACH_PEERS		 10 /* paths that one node probes; each IP family has its own */
#define REACH_LOST		 3  /* rounds without an answer that make a peer silent */
#define REACH_OFFLOAD_LOST	 4  /* rounds that prove that offload corrupts checksums */
#define REACH_OFFLOAD_STILL_LOST 6  /* the same, although the overlay's offload is off by then */

#define REACH_PORT 33434 /* traceroute's first port; no program listens there */

#define REACH_VERSION_SIZE 16 /* of Loden, "0.2.0" */
#define REACH_NAME_SIZE	   64 /* as a host's name; a longer one is cut */

/* core/reach/reach.h describes these states. */
enum reach_state {
	REACH_UNKNOWN, /* it has never answered; it may ignore echo requests */
	REACH_ANSWERS,
	REACH_SMALL,  /* only small packets get there and back */
	REACH_SILENT, /* it has answered before, or `is_blocked` */
	REACH__COUNT,
};

extern const char *const reach_state_names[REACH__COUNT];

/* Why packets do not arrive, as far as this node can measure. `loden why` can find out more. */
enum reach_cause {
	REACH_FINE,
	REACH_NARROW,	 /* packets larger than mtu_bytes get lost; its route has that MTU */
	REACH_LARGE,	 /* large packets get lost, and no size was found that arrives */
	REACH_CHECKSUM,	 /* packets whose checksums are left to the NIC get lost */
	REACH_NIC,	 /* the same, and no setting of our interfaces can help */
	REACH_PINGS,	 /* echo requests arrive, UDP for its pods no longer does */
	REACH_ONE_WAY,	 /* its packets arrive here, ours do not arrive there */
	REACH_OVERLAY,	 /* the node answers, but not the pods' network on it */
	REACH_BLOCKED,	 /* the same from the start, and UDP for its pods is lost, too */
	REACH_NODE,	 /* the node itself does not answer, either */
	REACH_NEVER,	 /* no answer yet */
	REACH_NOT_LINUX, /* it gets no probes */
	REACH_CAUSE__COUNT,
};

/* The Ready condition of a silent peer's Node. */
enum reach_readiness {
	REACH_READINESS_UNKNOWN, /* also if it is True, but older than the silence */
	REACH_READY,
	REACH_NOT_READY,
};

/* The last WireGuard handshake with a peer. */
struct reach_handshake {
	enum _packed_ {
		REACH_HANDSHAKE_UNKNOWN, /* also with other backends */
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
	struct ip node; /* its public address */
	uint64_t id;	/* its lease.node */
	struct ip to;	/* the address that answers through the overlay */
	bool not_linux; /* it is listed, but gets no probes */
	enum reach_state state;
	uint64_t since_ms;   /* of this state; 0 = since the start */
	uint64_t request_ms; /* when its last echo request arrived; 0 = never */
	uint64_t lost_ms;    /* when the first answer was missing */
	uint32_t took_us;    /* the last round trip of a small packet; 0 = unknown */
	uint32_t fits_bytes; /* the largest packet that gets there and back; 0 = unknown */
	/* The peer's Loden version; "" = unknown, as with flannel. It needs no escaping. */
	char version[REACH_VERSION_SIZE];
	char name[REACH_NAME_SIZE]; /* of its Node, to be escaped; "" = unknown, as with etcd */
	struct reach_handshake handshake;
	struct route_lookup node_route, pod_route; /* to `node` and `to`, while probes get lost */
	/* The path MTU, if it is lower than the interface MTU; else 0. */
	uint32_t mtu_bytes;
	/* The range of an MTU search: the largest packet that has arrived, and the smallest that
	 * was lost. 0 = there is no search. */
	uint32_t passed_bytes, lost_bytes;
	/* Rounds in a row without any answer, and without an answer to large probes. */
	uint8_t n_lost, n_large_lost;
	uint8_t n_offload_lost; /* rounds in a row in which only software checksums passed */
	bool offload_passed;	/* the last probe with an offloaded checksum was answered */
	bool node_answers;	/* at `node`, which is probed only while `to` does not answer */
	bool answers_only_udp;	/* it answers UDP probes, but no echo requests */
	bool answers_ttl;	/* it has answered a TTL probe */
	uint8_t n_ttl_lost;	/* TTL probes lost in a row, although other probes pass */
	bool is_blocked;	/* it has only ever answered at `node`, and loses TTL probes */
	/* In this round. */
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

/* Write the table's head, and a peer's line. With now_ms 0, all was measured right now, so there is
 * no column SINCE. */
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
		REACH_SEEN_IPSEC,	 /* it has no port */
		REACH_SEEN_SOLICITATION, /* an ARP request or neighbour solicitation for `to` */
	} kind;

	struct reach_syn syn;
	uint32_t link;
	bool leaves, on_bridge; /* the node sends it; the interface is the pod bridge */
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
	char link[IPV__COUNT][LINK_NAME_SIZE]; /* to the other nodes */
};

/* Echo requests of a change of backend (core/change/change.h) have numbers from this one on. */
#define CHANGE_NUMBERS 0xf000
#define CHANGE_SMALL   0x800 /* in the number: the probe is not of full size */
#define CHANGE_RECEIPT 0x400 /* in the number: it confirms that the receiver's probe arrived */

/* An echo request that is to be sent for a change of backend. */
struct change_ask {
	struct ip to;
	uint32_t ifindex; /* 0 = the route decides */
	uint32_t size_bytes;
	uint16_t number;
	struct ip from; /* only with `ifindex`, in IPv4; unset = the kernel chooses */
};

/* The answer to a struct change_ask, or another node's request of that kind. */
struct change_echo {
	struct ip from;
	uint16_t number;
	bool request;
};

/* What the measurements require of the routes and of the overlay interface. */
struct reach_needs {
	bool measured;			     /* false = keep the results of an earlier run */
	uint32_t link_mtu_bytes[IPV__COUNT]; /* of the transport that was measured; 0 = any */

	struct {
		struct cidr subnet;
		uint32_t mtu_bytes;
	} narrow[REACH_PEERS];

	size_t n;
	/* The MTU of a family's other routes: the largest measured. 0 = the interface's. */
	uint32_t rest_mtu_bytes[IPV__COUNT];
	enum link_sums sums; /* of the overlay interface */
};

bool reach_needs_eq(const struct reach_needs *a, const struct reach_needs *b);
/* Returns the MTU of the route to a subnet, by an interface whose MTU is `link_bytes`; 0 = the
 * interface's. */
uint32_t reach_mtu(const struct reach_needs *n, const struct cidr *subnet, uint32_t link_bytes);

#endif
