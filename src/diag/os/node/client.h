/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_OS_NODE_CLIENT_H
#define DIAG_OS_NODE_CLIENT_H
/* Sends short requests to servers, with timeouts, for collectors. A lost packet is sent again, so a
 * timeout means that more than one was lost. A timeout starts when the request is sent, so an
 * earlier delay of this process does not count against the server. */

#include "base/text.h"
#include "model/ip.h"

/* Connects by TCP or UDP. Returns a non-blocking descriptor, or -errno. -ETIMEDOUT means that the
 * server did not answer. A UDP socket is connected at once. */
int client_tcp(const struct ip *to, uint16_t port, unsigned wait_ms);
/* Connects like client_tcp(), but tries only once, and does not wait longer on a busy node. */
int client_tcp_once(const struct ip *to, uint16_t port, unsigned wait_ms);
int client_udp(const struct ip *to, uint16_t port);

/* Returns the timeout for a server that usually answers within `ms`. The timeout is up to four
 * times `ms` if the load average exceeds the number of CPUs, because the server may run on this
 * same busy node. */
unsigned client_patience(unsigned ms);
/* Waits for poll() events on `fd`. Returns false if the time `end_ms` (os/clock.h) comes first. */
bool client_wait(int fd, short events, uint64_t end_ms);

/* Sends a GET request to this node, and writes the result into a fact: the status and the first
 * line of the body, "refused", or "silent for 500 ms". */
void client_http(struct text *facts, const char *name, uint16_t port, const char *path,
		 unsigned wait_ms);

/* Writes why a connection failed as a fact: "refused", "silent for 500 ms", or "unreachable: No
 * route to host". `r` is the error from client_tcp(). */
void client_failed(struct text *facts, const char *name, int r, unsigned wait_ms);

struct ssl_st;
/* Waits until the socket is ready for the OpenSSL call that has returned `r`. Returns false if that
 * call has failed, or at the time `end_ms`. */
bool client_tls_waits(struct ssl_st *ssl, int r, uint64_t end_ms);

/* The state of a TCP connection on which no response arrives. */
enum client_stall {
	CLIENT_STALL_IDLE,
	/* Only later segments have arrived. In TLS the missing first segments are the larger
	 * ones. */
	CLIENT_STALL_GAP,
	CLIENT_STALL_UNACKED, /* the server's kernel has not acknowledged the request */
};

enum client_stall client_stall(int fd);
/* Returns the result of client_stall() as text to append to a fact. */
const char *client_silence(int fd);

#endif
