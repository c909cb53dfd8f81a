/* SPDX-License-Identifier: Apache-2.0 */
#ifndef MODEL_FAST_FAST_TABLE_H
#define MODEL_FAST_FAST_TABLE_H
/* The memory that the agent shares with the programs of the fast path (docs/design/fast-path.md).
 * Both read and write it directly. This header is also compiled for BPF, so it must not need a
 * library. */

#include <stdbool.h>
#include <stdint.h>

#include "model/fast/shortcut_table.h"

#define FAST_FLOWS	4096
#define FAST_DIRECTIONS (2 * FAST_FLOWS)
#define FAST_TALLIES	4096
#define FAST_BUCKETS	8192
#define FAST_BUCKET	4	     /* directions in one */
#define FAST_WAKE_BYTES (256u << 20) /* a direction wakes the agent after this many bytes */
#define FAST_PERMIT_NS	1000000000ull
#define FAST_RING_BYTES (64u << 10) /* 1,365 flows; a multiple of each size of pages */

#define FAST_UDP_NAT_PERMIT_NS (FAST_PERMIT_NS / 10) /* bpf/depart.h has the reason */

/* A program loads the address of a map as this number plus an enum fast_map. The loader replaces
 * that constant with the map. */
#define FAST_MAP_MARK 0x6c6f64656e000000ull

enum fast_map {
	FAST_MAP_TABLE, /* one struct fast_table */
	FAST_MAP_CPU,	/* one struct fast_cpu for each CPU */
	FAST_MAP_RING,	/* for the agent: tuples of busy flows, and enum fast_news */
	FAST_MAP__COUNT,
};

/* Messages to the agent. In the ring buffer, they take the place of a tuple's protocol. */
enum fast_news {
	FAST_NEWS_VISIT,       /* the agent must check all flows now */
	FAST_NEWS_CHECK = 256, /* the shortcut needs a check for captures */
	FAST_NEWS_PEER,	       /* a busy peer needs a proof; from_be begins with its MAC address */
};

/* Addresses are stored as in struct ip, so an IPv4 address is in the last word. */
struct fast_tuple {
	uint32_t from_be[4], to_be[4];
	uint16_t from_port_be, to_port_be;
	uint16_t protocol, v6;
};

/* How a packet came to the node. */
struct fast_arrival {
	uint32_t ifindex, macs[3];
	uint16_t dscp, hop_limit;
};

/* How a packet left the node. */
struct fast_exit {
	uint32_t ifindex, mark, priority;
};

/* The TCP numbers of the last lookahead ACK that conntrack has accepted (bpf/window.h). */
struct fast_window {
	uint32_t seq, ack;
	uint32_t edge, offered_edge; /* of the window: in that ACK, and as its sender offered it */
	uint16_t widest;	     /* the largest window field so far; 0 = nothing is known */
	uint8_t scale;		     /* the agent writes it with the grant */
	uint64_t progress; /* the time and packet count at the last request for such an ACK */
};

/* One direction of a flow. Those of flow n have the numbers 2n and 2n + 1. */
struct fast_direction {
	/* The grant, which the agent writes. Without a permit, it makes no packet fast. */
	struct fast_tuple key, to; /* before and after NAT */
	uint16_t number;
	uint16_t address_sum; /* what NAT adds to the sum of both addresses (RFC 1624) */
	bool translated;      /* `key` and `to` differ */
	bool strict;	      /* conntrack checks its sequence numbers */

	bool closed; /* a SYN, FIN or RST was seen in either direction */
	bool reset;  /* only of the first direction: the last packet of the flow was an RST */
	bool asking; /* a packet is on the normal path, and none may overtake it */
	uint64_t n_packets, n_bytes; /* that were fast */

	/* The permit: what the normal path has done to a packet. */
	uint64_t until_ns;
	uint32_t epoch, longest_bytes;
	struct fast_arrival in;
	struct fast_exit out;
	uint32_t macs[3], hops;

	struct fast_window window; /* if it is strict */
};

struct fast_family {
	uint32_t network_be[4], mask_be[4]; /* of pods */
	uint32_t vni_be;		    /* as in the header */
	uint16_t port_be, enabled;
	uint32_t uplink, overlay; /* any other exit is a pod's veth */
};

struct fast_table {
	uint64_t alive_until_ns; /* flows get no permits after this, in case the agent hangs */
	uint32_t epoch;		 /* changing it ends all permits */
	uint32_t busy;		 /* packets in a second that make a flow or a peer busy */
	/* Always 0, for use as a map key. A key on the stack is slow without CAP_PERFMON. */
	uint32_t zero;
	uint32_t caches;      /* the flow cache is on */
	uint32_t external;    /* flows with one end outside the pod network may be fast */
	uint32_t ports_queue; /* the veth of some pod has a qdisc */
	struct fast_family families[2];
	struct shortcut_table shortcut;

	/* The rest exists only with the flow cache. */
	/* A bit for each bucket that is not empty. It spares most other packets a cache miss. */
	uint64_t used_buckets[FAST_BUCKETS / 64];
	/* fast_tag() in the upper half, the number of a direction in the lower; 0 = free. */
	_Alignas(64) uint32_t buckets[FAST_BUCKETS][FAST_BUCKET];
	struct fast_direction directions[FAST_DIRECTIONS];

	/* Packet counters for uncached flows, indexed by hash. If two flows share a counter, it
	 * counts the one that sends first in each second. */
	struct fast_tally {
		uint32_t tag;
		uint16_t second, n;
	} tallies[2 * FAST_TALLIES]; /* the second half is for external flows */
};

/* Only the programs use it. */
struct fast_cpu {
	struct shortcut_cpu shortcut; /* the rest exists only with the flow cache */

	/* The last packet that took the normal path to earn a permit. */
	struct fast_note {
		uint64_t at_ns;
		uint32_t token; /* the packet has it in its tc_index */
		uint32_t direction, epoch, bytes;
		struct fast_arrival in;
		bool left;
	} note;
};

#define FAST_MIX 0x9e3779b97f4a7c15ull /* 2^64 divided by the golden ratio */

static inline uint32_t fast_fold_ip6(const volatile uint32_t *ip)
{
	return ip[0] ^ ip[1] * 0x9e3779b1u ^ ip[2] * 0x85ebca6bu ^ ip[3];
}

/* Hashes a tuple. `from` and `to` are IPv4 addresses, or folded IPv6 ones. An attacker who causes
 * collisions only keeps flows on the normal path. */
static inline uint64_t fast_hash(uint32_t from, uint32_t to, uint32_t ports, uint32_t protocol)
{
	const uint64_t h = ((uint64_t)from << 32 | to) * FAST_MIX;

	return ((h ^ h >> 32) + ((uint64_t)ports << 8) + protocol) * FAST_MIX;
}

static inline uint32_t fast_bucket(uint64_t hash)
{
	return (uint32_t)(hash >> 51);
}

/* Returns the 16 bits that identify a hash within its bucket; never 0. */
static inline uint32_t fast_tag(uint64_t hash)
{
	return (uint16_t)(hash >> 35) | 1u;
}

#endif
