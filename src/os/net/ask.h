/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_NET_ASK_H
#define OS_NET_ASK_H
/* The client for a unix socket that is served by os/net/serve.h. */

/* Connects, and sends a request, which must include its newline. Returns the socket, from which the
 * caller reads the response, or -errno. A read fails with EAGAIN after `patience_s` seconds. If
 * `patience_s` is 0, the socket is non-blocking. */
int ask_socket(const char *path, const char *request, unsigned patience_s);

#endif
