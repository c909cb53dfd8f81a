/* SPDX-License-Identifier: Apache-2.0 */
#ifndef MODEL_PROBE_H
#define MODEL_PROBE_H
/* Packets that ask for an answer: diag/core/why says which ones to send, diag/os/why sends and
 * watches them. */

#include "model/ip.h"

#define PROBES_MAX	  8	 /* of one way; the first is the one that was asked about */
#define PROBE_PACKETS_MAX 32	 /* of one probe */
#define PROBE_PORT_MIN	  0xf000 /* the lowest source port: the kernel chooses lower ones */

/* The first packets may pass where later or larger ones do not. So after its first answer, the
 * first probe sends pairs of others. They have these numbers. The first two pairs are segments of
 * TCP connections whose SYN was answered. They repeat bytes from before the connection began, so
 * the other kernel answers, and no program gets anything (RFC 9293 3.10.7.4). */
enum {
	PROBE_LATER = 24,
	PROBE_LATER_FULL = 26, /* as large as both ends allow */
	PROBE_PING_FULL = 28,
	PROBE_PING_SMALL = 30, /* right after these: a limit on pings would hit them, too */
};

#define PROBE_PAIR(number) (3u << (number))
/* From a link of our own, and with UDP, the checksums of these are left to the network card, as a
 * program's are.
 * They follow no pattern that another loss would have. */
#define PROBE_BY_CARD	   0x860460u
#define PROBE_SEGMENTS	   (PROBE_PAIR(PROBE_LATER) | PROBE_PAIR(PROBE_LATER_FULL))
#define PROBE_PINGS	   (PROBE_PAIR(PROBE_PING_FULL) | PROBE_PAIR(PROBE_PING_SMALL))

struct probe {
	const char *name; /* of the fact about it: "probe/node" */
	struct ip to;
	struct ip from;	     /* unset = the kernel chooses it */
	uint8_t protocol;    /* IPPROTO_TCP or IPPROTO_UDP; 0 = an ICMP echo request */
	uint16_t port;	     /* of these two */
	uint32_t size_bytes; /* of the whole packet, which may not be cut; 0 = a small one */
	unsigned n_packets;
	uint32_t pairs; /* a bit for each number; then size_bytes is about the full ones */
	bool inside;	/* on the sender's way; else this node sends it */
	bool beside;	/* by the link of the default route, whatever other routes say */
	bool bare;	/* straight onto the link, so that no NAT changes its source */
	bool mute;	/* silence is what it gets if all is well */
};

/* What all packets of one way have in common. Both ends of the way can work it out. */
struct probe_path {
	struct ip from, to;
	uint8_t protocol; /* as in struct probe */
	uint16_t port;

	/* How the overlay wraps them; bytes 0 = it does not, or nobody can look inside. */
	struct {
		uint8_t protocol, bytes;
		uint16_t port;
	} wrap;
};

#endif
