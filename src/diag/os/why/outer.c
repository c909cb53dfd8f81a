/* SPDX-License-Identifier: Apache-2.0 */
/* Counts the packets of an encrypted overlay to and from the other node. These packets carry the
 * traffic of all pods, so they are neither traced nor decoded. */
#include <net/ethernet.h>
#include <netinet/in.h>
#include <netpacket/packet.h>
#include <sys/socket.h>

#include "diag/os/why/impl.h"
#include "os/file.h"
#include "os/kernel/bpf.h"
#include "wire/packet/packets.h"

/* Opens a packet socket that counts the overlay packets in one direction. Matching the last four
 * bytes of the address is enough. Only the local port is matched, because NAT may change the other
 * node's port. */
static int open_counter(const struct ip *node, uint16_t port, bool leaves)
{
	const bool v6 = !ip_is_v4(node);
	const size_t port_at = leaves ? offsetof(struct transport_ports, source_be)
				      : offsetof(struct transport_ports, destination_be);
	struct sock_filter code[] = {
		LOAD(BPF_H, (uint32_t)(SKF_AD_OFF + SKF_AD_PROTOCOL)),
		JUMP_EQ(v6 ? ETH_P_IPV6 : ETH_P_IP, 0, 7),
		LOAD(BPF_B, IP_PROTOCOL_AT(v6)),
		JUMP_EQ(IPPROTO_UDP, 0, 5),
		LOAD(BPF_W, leaves ? IP_TAIL_AT(v6, destination) : IP_TAIL_AT(v6, source)),
		JUMP_EQ(IP_TAIL(node), 0, 3),
		LOAD(BPF_H, IP_HEADER_BYTES(v6) + port_at),
		JUMP_EQ(port, 0, 1),
		RETURN(1),
		RETURN(0),
	};

	return watch_open_links(&(struct sock_fprog){ARRAY_SIZE(code), code});
}

void outer_begin(struct watch *w)
{
	for (int leaves = 0; leaves < 2; leaves++)
		w->outer_fds[leaves] =
			w->ask.outer_port ? open_counter(&w->ask.outer, w->ask.outer_port, leaves)
					  : -1;
}

void outer_end(struct watch *w, struct text *facts)
{
	for (int leaves = 0; leaves < 2; leaves++) {
		/* A struct tpacket_stats; counts[0] includes the dropped packets. */
		unsigned counts[2];

		if (getsockopt(w->outer_fds[leaves], SOL_PACKET, PACKET_STATISTICS, counts,
			       &(socklen_t){sizeof(counts)}) == 0)
			facts_add(facts, leaves ? "outer/out" : "outer/in", "%u", counts[0]);
		file_close(&w->outer_fds[leaves]);
	}
}
