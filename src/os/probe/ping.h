/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_PROBE_PING_H
#define OS_PROBE_PING_H
/* Sends echo requests, and receives the replies and the requests of other Loden agents.
 *
 * Only opening the sockets needs CAP_NET_RAW. Received packets wait in the socket with a timestamp
 * of their arrival, so the agent need not wake up for each. */

#include "base/err.h"
#include "model/ip.h"

struct ping {
	int fd[IPV__COUNT]; /* -1 = closed */
	uint16_t id;
	const char *payload; /* NULL = ICMP_PAYLOAD */
};

#define PING_CLOSED ((struct ping){.fd = {-1, -1}})

/* Opens the sockets. Returns 0 if that works for at least one IP family. */
int ping_open(struct ping *ret, struct err *err);
/* Opens sockets with another payload of the same length. They receive only the replies with that
 * payload, and the sockets of ping_open() receive none of those. */
int ping_open_apart(const char *payload, struct ping *ret);
void ping_close(struct ping *p);

/* Sends an unfragmented echo request of `n` bytes, IP header included. Returns 0 or -errno. */
int ping_send(const struct ping *p, const struct ip *to, uint16_t number, size_t n);
/* Sends an echo request by the best route through the given interface. */
struct change_ask;
int ping_send_by(const struct ping *p, const struct change_ask *ask);

struct ping_echo {
	struct ip from;
	bool request;	     /* a request of another Loden agent; otherwise a reply to ours */
	uint16_t number;     /* of the request */
	uint32_t size_bytes; /* with the IP header */
	uint64_t at_us;	     /* when it came, by ping_now_us() */
};

/* Returns the wall-clock time, which the kernel also uses to timestamp packets. */
uint64_t ping_now_us(void);

typedef void ping_fn(void *arg, const struct ping_echo *e);
/* Calls `fn` for the packets that are waiting. */
void ping_read(const struct ping *p, ping_fn *fn, void *arg);

#endif
