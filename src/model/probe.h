/* SPDX-License-Identifier: Apache-2.0 */
#ifndef MODEL_PROBE_H
#define MODEL_PROBE_H
/* The probes of `loden why`. diag/core/why chooses them, and diag/os/why sends and captures
 * them. */

#include "model/ip.h"

#define PROBES_MAX	  8	 /* for one path; the first is the one that the user requested */
#define PROBE_PACKETS_MAX 32	 /* of one probe */
#define PROBE_PORT_MIN	  0xf000 /* the lowest source port; ephemeral ports are lower */

/* The packet numbers of the follow-up pairs. The first packets may pass where later or larger ones
 * do not, so the first probe sends these pairs after its first answer. The first two pairs are
 * segments of TCP connections whose SYN was answered. They repeat bytes from before the connection
 * began, so the other kernel answers, and no program receives data (RFC 9293 3.10.7.4). */
enum {
	PROBE_LATER = 24,
	PROBE_LATER_FULL = 26, /* as large as both ends allow */
	PROBE_PING_FULL = 28,
	PROBE_PING_SMALL = 30, /* sent right after the full ones, to reveal a limit on pings */
};

#define PROBE_PAIR(number) (3u << (number))
/* A bit for each packet number whose checksum is offloaded to the NIC, as an application's is. This
 * applies to packets from our own interface, and to UDP. The bits form a pattern that no other
 * cause of loss would produce. */
#define PROBE_BY_CARD	   0x860460u
#define PROBE_SEGMENTS	   (PROBE_PAIR(PROBE_LATER) | PROBE_PAIR(PROBE_LATER_FULL))
#define PROBE_PINGS	   (PROBE_PAIR(PROBE_PING_FULL) | PROBE_PAIR(PROBE_PING_SMALL))

struct probe {
	const char *name; /* of the fact about it: "probe/node" */
	struct ip to;
	struct ip from;	     /* unset = the kernel chooses it */
	uint8_t protocol;    /* IPPROTO_TCP or IPPROTO_UDP; 0 = an ICMP echo request */
	uint16_t port;	     /* only for TCP and UDP */
	uint32_t size_bytes; /* of the whole packet, which is not fragmented; 0 = small */
	unsigned n_packets;
	/* A bit for each packet number; size_bytes then applies to the full pairs. */
	uint32_t pairs;
	bool inside; /* sent on the sending pod's path; else this node sends it */
	bool beside; /* sent by the default route's interface, whatever other routes exist */
	bool bare;   /* sent directly on the interface, so that no NAT changes its source */
	bool mute;   /* no answer is expected, even if the path works */
};

/* What all packets on one path have in common. The nodes at both ends can compute it. */
struct probe_path {
	struct ip from, to;
	uint8_t protocol; /* as in struct probe */
	uint16_t port;

	/* The overlay's encapsulation; bytes 0 = there is none, or the inner packet is
	 * unreadable. */
	struct {
		uint8_t protocol, bytes;
		uint16_t port;
	} wrap;
};

#endif
