/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_WIRE_WHY_PACKET_H
#define DIAG_WIRE_WHY_PACKET_H
/* Writes and recognizes the packets of `loden why`: echo requests, TCP SYNs and DNS queries.
 *
 * Each packet has a tag in a field that NAT does not change, and that its answer repeats: the
 * payload, the sequence number or the query id. The tag identifies the path, the probe and the
 * packet. A *sign* describes such packets by bytes at fixed offsets, so that a socket filter, an
 * nftables rule and the decoder all recognize the same packets. */

#include "model/probe.h"

#define PACKET_HEAD_BYTES 256 /* only this many bytes at the start of a packet are decoded */
#define PACKET_RUNS	  32

enum packet_kind {
	PACKET_REQUEST,
	PACKET_ANSWER,
	PACKET_RESET,	  /* a TCP RST that refuses the request */
	PACKET_REACTION,  /* the sender's kernel rejects an answer that it did not expect */
	PACKET_ERROR,	  /* an ICMP error about a request */
	PACKET_HANDSHAKE, /* the SYN or SYN-ACK that opens the connection for a later segment */
	PACKET_NEIGHBOUR, /* a neighbour solicitation or advertisement */
};

struct packet {
	enum packet_kind kind;
	uint8_t probe, number;
	/* Identifies the run of `loden why`, because TCP retransmits its answers for half a minute.
	 * PACKET_RUNS = unknown. */
	uint8_t run;
	/* The packet is encapsulated. The addresses, protocol and ports are then those of the outer
	 * headers. */
	bool wrapped;
	struct ip from, to;
	uint8_t protocol;
	uint16_t from_port, to_port;
	/* For PACKET_ERROR, the ICMP error as an errno. `wrapped` then describes the request that
	 * the ICMP error quotes. */
	int error;
	uint8_t dns_error; /* the RCODE of a DNS answer */
	/* The sequence number and MSS from a SYN-ACK, which are needed to send later segments on
	 * that connection. mss_bytes is 0 in all other decoded packets. */
	uint32_t sequence;
	uint16_t mss_bytes;
	uint16_t mtu; /* the MTU that the ICMP error reports, if `error` is EMSGSIZE */
};

/* Writes request p->number of probe p->probe, with its IP header, and returns its length.
 * `size_bytes` is the size of an echo request or a later segment; 0 selects a small packet. If
 * p->kind is PACKET_RESET, writes the RST that ends a later segment's connection. `buf` must have
 * room for 65535 bytes. */
size_t packet_write(const struct probe_path *path, const struct packet *p, size_t size_bytes,
		    uint8_t *buf);
/* Prepares a TCP or UDP packet of `n` bytes for checksum offload: its checksum field gets only the
 * sum of the pseudo header. Returns the offset of that field from the end of the IP header. */
size_t packet_leave_sum(const struct packet *p, size_t n, uint8_t *buf);
/* Returns whether the packet is a "later segment": a TCP segment that the first probe sends after a
 * handshake (PROBE_SEGMENTS). */
bool packet_is_later(const struct packet *p);

#define PACKET_TESTS_MAX 8
#define PACKET_SIGNS_MAX 24

struct packet_sign {
	struct packet_test {
		uint8_t at; /* the offset of a 32-bit word from the start of the IP header */
		uint32_t mask, value;
	} tests[PACKET_TESTS_MAX];

	size_t n;
	enum packet_kind kind;
	bool wrapped, has_run;
	/* Drop matching packets, because they would end a probe's connection or change the path
	 * MTU. */
	bool stops;
	uint8_t number_at, number_mask;
	uint8_t header_at; /* the offset of the innermost header that the sign describes */
};

/* Lists the signs (byte patterns) of the path's packets, and returns their number. With `few`,
 * omits ICMP errors, and lists encapsulated packets only for the first probe. */
size_t packet_signs(const struct probe_path *path, bool v6, bool few,
		    struct packet_sign ret[PACKET_SIGNS_MAX]);

/* Lists the signs (byte patterns) of ICMP "too big" errors about a probe, and returns their number.
 * The sender's kernel must not see these errors: the kernel would cache the path MTU, and the fault
 * would then be hidden in the sending pod only. */
size_t packet_too_big_signs(const struct probe_path *path,
			    struct packet_sign ret[PACKET_SIGNS_MAX]);

#define PACKET_NEIGHBOUR_SIGNS 12

/* Lists the signs (byte patterns) of IPv6 neighbour discovery from, to or about either end of the
 * path. Returns their number. */
size_t packet_neighbour_signs(const struct probe_path *path,
			      struct packet_sign ret[PACKET_NEIGHBOUR_SIGNS]);

/* Decodes a packet. Returns false if the packet does not belong to `path`. Even then, *ret has the
 * addresses and ports if the headers are complete. */
bool packet_read(const struct probe_path *path, const uint8_t *bytes, size_t n, struct packet *ret);

#endif
