/* SPDX-License-Identifier: Apache-2.0 */
#ifndef MODEL_PROBE_H
#define MODEL_PROBE_H
/* Packets that ask for an answer: core/why says which ones to send, os/why sends and watches
 * them. */

#include "model/ip.h"

#define PROBES_MAX	  8  /* of one way; the first is the one that was asked about */
#define PROBE_PACKETS_MAX 32 /* of one probe */

struct probe {
	const char *name; /* of the fact about it: "probe/node" */
	struct ip to;
	struct ip from;	     /* unset = the kernel chooses it */
	uint8_t protocol;    /* IPPROTO_TCP or IPPROTO_UDP; 0 = an ICMP echo request */
	uint16_t port;	     /* of these two */
	uint32_t size_bytes; /* of the whole packet, which may not be cut; 0 = a small one */
	unsigned n_packets;
	bool inside; /* on the sender's way; else this node sends it */
	bool mute;   /* silence is what it gets if all is well */
};

/* What all packets of one way have in common. Both ends of the way can work it out. */
struct probe_way {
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
