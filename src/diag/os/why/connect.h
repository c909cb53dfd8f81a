/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_OS_WHY_CONNECT_H
#define DIAG_OS_WHY_CONNECT_H
/* Opens TCP connections, waits up to CONNECT_MS for each, and writes the results as facts:
 *
 *	connect/whole answer 312
 *	connect/whole refused
 *	tls/node stuck for 1000 ms, large packets are missing
 *
 * The number after "answer" is the time in µs. */

#include "model/health/facts.h"
#include "model/ip.h"

#define CONNECT_MS 1000

/* Opens a connection from the network namespace `pod_fd` (-1 = this node), and writes the fact
 * "connect/whole". If the connection fails, retries with the source address `from`, and writes
 * "connect/bound".
 *
 * Only a real response tests large packets, and shows that the server works. So the function sends
 * "GET /" on the usual HTTP ports, and makes a handshake on the usual TLS ports:
 *
 *	connect/talk answer status 200
 *	connect/talk tls small 536	only a connection with this MSS gets the answer
 *	connect/talk tls plain		the answer is not TLS
 *	connect/talk tls answer expired	the certificate has expired; "misnamed": wrong address
 *	connect/talk closed		closed before any answer; "unasked" if nothing was sent
 *	connect/talk unconfirmed	the server's kernel does not acknowledge the request
 *	connect/talk stuck */
void connect_whole(const struct ip *from, const struct ip *to, uint16_t port, int pod_fd,
		   struct text *facts);

/* Connects to a pod of this node, with a short timeout, and sends no data. */
void connect_near(const char *name, const struct ip *to, uint16_t port, struct text *facts);
/* Makes a complete TLS handshake and closes the connection cleanly, because servers log aborted
 * handshakes. The fact says "stuck" if the connection opens, but the handshake gets no answer. */
void connect_tls(const char *name, const struct ip *to, uint16_t port, struct text *facts);

#endif
