/* SPDX-License-Identifier: Apache-2.0 */
#ifndef MODEL_PROBE_H
#define MODEL_PROBE_H
/* The probes of `loden why`. diag/core/why chooses them, and diag/os/why sends and captures
 * them. */

#include "model/ip.h"

#define PROBES_MAX	  8	 /* the most probes for one path; the first is the user's own */
#define PROBE_PACKETS_MAX 32	 /* the most packets in one probe */
#define PROBE_PORT_MIN	  0xf000 /* the lowest source port; ephemeral ports are lower */

/* The packet numbers of the follow-up pairs. The first packets may pass where later or larger ones
 * do not, so the first probe sends these pairs after its first answer. The first two pairs are
 * segments of TCP connections whose SYN was answered. They repeat bytes from before the connection
 * began, so the other kernel answers, and no program receives data (RFC 9293 3.10.7.4). */
enum {
	PROBE_LATER = 24,
	PROBE_LATER_FULL = 26, /* as large as both ends allow */
	PROBE_PING_FULL = 28,
	PROBE_PING_SMALL = 30, /* sent right after the full-size pings, to reveal a rate limit */
};

#define PROBE_PAIR(number) (3u << (number))
/* A bit for each packet number whose checksum is offloaded to the NIC, as an application's is. This
 * applies to packets from our own interface, and to UDP. The bits form a pattern that no other
 * cause of loss would produce. */
#define PROBE_BY_CARD	   0x860460u
#define PROBE_SEGMENTS	   (PROBE_PAIR(PROBE_LATER) | PROBE_PAIR(PROBE_LATER_FULL))
#define PROBE_PINGS	   (PROBE_PAIR(PROBE_PING_FULL) | PROBE_PAIR(PROBE_PING_SMALL))

struct probe {
	const char *name; /* the name of the fact with the probe's result, such as "probe/node" */
	struct ip to;
	struct ip from;	  /* unset = the kernel chooses the source */
	uint8_t protocol; /* IPPROTO_TCP or IPPROTO_UDP; 0 = an ICMP echo request */
	uint16_t port;	  /* only for TCP and UDP */
	/* The size of the whole packet, which is never fragmented; 0 = small. */
	uint32_t size_bytes;
	unsigned n_packets;
	/* The follow-up pairs to send, with a bit for each packet number (PROBE_PAIR()). If any is
	 * set, size_bytes applies to the full-size pairs. */
	uint32_t pairs;
	bool inside; /* the probe takes the sending pod's path; if false, the node sends it */
	bool beside; /* the probe leaves by the default route's interface, ignoring other routes */
	bool bare;   /* the probe is sent directly on the interface, so no NAT changes its source */
	bool mute;   /* no answer is expected, even if the path works */
};

/* What all packets on one path have in common. The nodes at both ends can compute these values. */
struct probe_path {
	struct ip from, to;
	uint8_t protocol; /* as in struct probe */
	uint16_t port;

	/* The overlay's encapsulation. `bytes` is 0 if there is no encapsulation, or if the inner
	 * packet cannot be read. */
	struct {
		uint8_t protocol, bytes;
		uint16_t port;
	} wrap;
};

#endif
