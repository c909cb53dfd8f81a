/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_PROBE_SOCKET_ROUND_H
#define OS_PROBE_SOCKET_ROUND_H
/* Sends a round of probes with ordinary sockets, all at once. It needs no capability, and nothing
 * blocks. A connection is reset before its handshake completes, so the server's process does not
 * see the connection. The probes have the TTL of Loden's own traffic
 * (model/firewall/own_traffic.h). */

#include "model/health/round.h"

struct socket_round {
	int fd; /* readable when socket_round_read() has work */
	/* The remaining fields are private. */
	struct round *round; /* the round in progress; NULL = none */
	int sockets[ROUND__COUNT];
	uint16_t query_id;
};

/* Sends the probes. The results are stored in `round`, which must stay valid until
 * socket_round_end(). Returns 0 or -errno. */
int socket_round_begin(struct socket_round *s, struct round *round);
/* Reads the replies that have arrived, and returns whether all probes have ended. */
bool socket_round_read(struct socket_round *s);
/* Counts the remaining probes as unanswered, and closes all sockets. `s` may be all zero. */
void socket_round_end(struct socket_round *s);

#endif
