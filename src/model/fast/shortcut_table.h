/* SPDX-License-Identifier: Apache-2.0 */
#ifndef MODEL_FAST_SHORTCUT_TABLE_H
#define MODEL_FAST_SHORTCUT_TABLE_H
/* The shortcut's part of the memory that the agent shares with the programs
 * (model/fast/fast_table.h). It is compiled for BPF, too. */

#include <stdbool.h>
#include <stdint.h>

#define SHORTCUT_PEERS	   512 /* each IP family of a node counts */
#define SHORTCUT_PLACES	   4096
#define SHORTCUT_OUTER_IDS 256

/* The source ports of a peer with flannel: the default of net.ipv4.ip_local_port_range. */
#define SHORTCUT_FLANNEL_FIRST_PORT 32768u
#define SHORTCUT_FLANNEL_N_PORTS    (60999u - SHORTCUT_FLANNEL_FIRST_PORT + 1)

/* The step between outer IPv4 identifications. It is odd, so that all values occur. It is large, so
 * that the values never follow the kernel's own counter. */
#define SHORTCUT_OUTER_ID_STEP 40503u

/* The first bytes of a probe's data. They differ from those of other probes (wire/packet/icmp.h),
 * so that no agent confuses the two kinds. */
#define SHORTCUT_PROBE "Loden"

/* Says that the normal path has carried such a packet less than a second ago. */
struct shortcut_permit {
	uint64_t until_ns;
	uint32_t epoch;
};

/* The probes that have taken the shortcut. */
struct shortcut_passed {
	bool request, datagram, reply;
};

/* Another node's VXLAN interface. */
struct shortcut_peer {
	/* The agent writes these. */
	uint32_t macs_out[3], macs_in[3]; /* of the inner frame */
	uint32_t addresses_be[8];	  /* of the outer header that comes in */
	uint64_t proven_until_ns;	  /* until then all packets may take the shortcut */
	uint64_t due_ns;		  /* from then on, the peer is reported when it is busy */
	uint16_t number;		  /* its index in peers[] */
	bool v6;
	bool on_trial; /* probes take the shortcut */

	/* The programs write these. */
	struct shortcut_passed passed;
	/* The outer TTLs that the incoming permit covers: that of the packet that has earned it, and
	 * the last other one that has passed the normal path. A peer's packets may differ in it,
	 * because of their path or a rule, and its probe replies need the permit, too. */
	uint8_t first_ttl_in, other_ttl_in;
	struct shortcut_permit in, out;
	uint32_t longest_bytes; /* of packets that go out */
	uint32_t serial;	/* counts the outgoing permits */
	uint32_t outer[18];	/* the outer headers that the kernel added to a packet */
};

/* An entry of the peers' hash table. MAC addresses with the same hash share it. */
struct shortcut_place {
	uint16_t peer;	    /* 1 + its number; 0 = none */
	uint16_t second, n; /* counts packets while a proof is due */
};

/* The VXLAN interface of one IP family. All zero = no packet may skip it. */
struct shortcut_family {
	uint32_t overlay;
	uint32_t first_port, n_ports; /* its source ports */
};

struct shortcut_table {
	/* The deadlines after the agent's last check that found no packet capture. After check_ns,
	 * the programs request a new check. After until_ns, all packets take the normal path. */
	uint64_t check_ns, until_ns;
	uint32_t uplink;
	bool omits_last_port; /* the kernel never uses the last source port, as in older versions */
	bool knows_last_port; /* the programs have determined omits_last_port */
	struct shortcut_family families[2];
	uint32_t n_unchecked; /* packets after check_ns, since the agent was last woken */
	/* The last outer IPv4 identification, by the destination's last byte. */
	uint16_t outer_ids[SHORTCUT_OUTER_IDS];
	struct shortcut_place places[SHORTCUT_PLACES];
	struct shortcut_peer peers[SHORTCUT_PEERS];
};

/* One for each CPU. Only the programs use it. */
struct shortcut_cpu {
	uint32_t hash; /* of the last packet that was sent to earn an outgoing permit */
	/* Not 0 while a packet waits in a VXLAN interface. Until then, none may overtake it. */
	uint64_t follow_until_ns;
	/* For each peer, the serial of the outgoing permit that this CPU's normal path agrees with.
	 * Linux caches the outer route for each CPU, so with ECMP their next hops differ. */
	uint32_t confirmed[SHORTCUT_PEERS];
};

/* Returns an index of places[]. `last` is the last four bytes of the MAC address. */
static inline uint32_t shortcut_place_of(uint32_t last, bool v6)
{
	return (uint32_t)((last + v6) * 0x9e3779b1u) >> 20;
}

#endif
