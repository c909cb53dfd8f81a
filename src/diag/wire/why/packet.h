/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_WIRE_WHY_PACKET_H
#define DIAG_WIRE_WHY_PACKET_H
/* The packets of `loden why`: an echo request, a TCP SYN, a DNS query.
 *
 * Each has a tag in a place that NAT does not change, and that its answer repeats: the payload, the
 * sequence number, the query's id. The tag says which way, which probe and which packet it is. A
 * *sign* describes such packets by bytes at fixed places, so that a socket filter, a rule of
 * nf_tables and the decoder all recognise the same ones. */

#include "model/probe.h"

#define PACKET_HEAD_BYTES 256 /* have all that is decoded */
#define PACKET_RUNS	  32

enum packet_kind {
	PACKET_REQUEST,
	PACKET_ANSWER,
	PACKET_RESET,	  /* TCP refuses the request */
	PACKET_REACTION,  /* the sender's kernel refuses the answer that it has not asked for */
	PACKET_ERROR,	  /* ICMP, about a request */
	PACKET_HANDSHAKE, /* the SYN that a later segment needs, or its answer */
	PACKET_NEIGHBOUR, /* a question or an answer of neighbour discovery */
};

struct packet {
	enum packet_kind kind;
	uint8_t probe, number;
	/* Tells runs apart: TCP repeats its answers for half a minute. PACKET_RUNS = not known. */
	uint8_t run;
	bool wrapped; /* then addresses, protocol and ports are the overlay's */
	struct ip from, to;
	uint8_t protocol;
	uint16_t from_port, to_port;
	int error;	   /* of PACKET_ERROR, as errno; `wrapped` is about its request */
	uint8_t dns_error; /* RCODE of an answer */
	/* Of the answer to a SYN, and so of the segments that follow it. mss 0 = it is none. */
	uint32_t sequence;
	uint16_t mss_bytes;
	uint16_t mtu; /* of the error EMSGSIZE */
};

/* Writes request p->number of probe p->probe, with its IP header. `size_bytes`: of an echo request
 * or a later segment; 0 = small. PACKET_RESET ends the connection of such a segment.
 * Returns the length. `buf` has room for 65535 bytes. */
size_t packet_write(const struct probe_path *path, const struct packet *p, size_t size_bytes,
		    uint8_t *buf);
/* Puts only the sum of the pseudo header into a TCP or UDP packet of `n` bytes. Returns where that
 * is, behind the IP header. */
size_t packet_leave_sum(const struct packet *p, size_t n, uint8_t *buf);
/* Is it one of PROBE_SEGMENTS? */
bool packet_is_later(const struct packet *p);

#define PACKET_TESTS_MAX 8
#define PACKET_SIGNS_MAX 24

struct packet_sign {
	struct packet_test {
		uint8_t at; /* of four bytes, from the start of the IP header */
		uint32_t mask, value;
	} tests[PACKET_TESTS_MAX];

	size_t n;
	enum packet_kind kind;
	bool wrapped, has_run;
	bool stops; /* drop it: it would end a probe's connection, or change the path MTU */
	uint8_t number_at, number_mask;
	uint8_t header_at; /* of the innermost header that it describes */
};

/* `few`: no errors, and of wrapped packets only those of the first probe. Returns how many. */
size_t packet_signs(const struct probe_path *path, bool v6, bool few,
		    struct packet_sign ret[PACKET_SIGNS_MAX]);

/* Of the ICMP errors that call a probe too big. The sender's kernel must not see them: it would
 * cache the path MTU, which hides the fault from this one pod. Returns how many. */
size_t packet_too_big_signs(const struct probe_path *path,
			    struct packet_sign ret[PACKET_SIGNS_MAX]);

#define PACKET_NEIGHBOUR_SIGNS 12

/* Of IPv6's neighbour discovery by the two ends, and about them. Returns how many. */
size_t packet_neighbour_signs(const struct probe_path *path,
			      struct packet_sign ret[PACKET_NEIGHBOUR_SIGNS]);

/* False: it is none of this way. Then *ret has what the headers say, if they are there. */
bool packet_read(const struct probe_path *path, const uint8_t *bytes, size_t n, struct packet *ret);

#endif
