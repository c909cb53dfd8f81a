/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_PROBE_UDP_PROBE_H
#define OS_PROBE_UDP_PROBE_H
/* Sends UDP packets to a closed port. The receiver's kernel answers with ICMP port unreachable. An
 * answer causes no wake-up; it waits in the socket. This needs no privileges. */

#include "model/ip.h"

struct udp_probe {
	int fd[IPV__COUNT]; /* -1 = closed */
	const char *name;   /* five letters that begin the data; the owner may change them */
};

#define UDP_PROBE_CLOSED ((struct udp_probe){.fd = {-1, -1}})

struct udp_probe_packet {
	struct ip to;
	uint16_t number;
	uint32_t size_bytes; /* with the IP header; the packet is never fragmented */
	/* Compute the checksum in software. Otherwise the kernel offloads it to the NIC, if the
	 * interface offers that. */
	bool software;
	bool expires;	/* TTL 1: the answer is the first router's "time exceeded" */
	struct ip from; /* only with `expires`: an address of this node */
};

void udp_probe_open(struct udp_probe *ret);
void udp_probe_close(struct udp_probe *k);
/* Returns 0 or -errno. */
int udp_probe_send(const struct udp_probe *k, const struct udp_probe_packet *p);

/* Called for each probe `p` that was answered. */
typedef void udp_probe_fn(void *arg, const struct udp_probe_packet *p);
void udp_probe_read(const struct udp_probe *k, udp_probe_fn *fn, void *arg);

#endif
