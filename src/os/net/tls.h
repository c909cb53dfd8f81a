/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_NET_TLS_H
#define OS_NET_TLS_H
/* TLS for one connection as a client: OpenSSL over a connected socket, as a bufferevent of
 * libevent.
 *
 *	tls_new ─▶ tls_transport ─▶ BEV_EVENT_CONNECTED ─▶ tls_settled ─▶ …
 *	                └─▶ BEV_EVENT_ERROR, BEV_EVENT_EOF ─▶ tls_problem
 *	… ─▶ bufferevent_free ─▶ tls_destroy
 *
 * The files with certificates are read for each connection, so they can be replaced while the
 * program runs. The connection uses TLS 1.2 or newer, and offers "h2" by ALPN.
 *
 * Certificates are checked as in Go. The server's must name the host in its subject alternative
 * names; the CN is ignored. Each certificate in the CA file is trusted, also an intermediate one or
 * that of the server itself.
 *
 * If the handshake fails, tls_problem() explains it in one line: whose certificate it is, who
 * signed it, for which names and until when it is valid, and from which file it comes.
 */

#include "base/err.h"
#include "base/text.h"

struct bufferevent;
struct event_base;
struct tls;

/* The content of a PEM file. If `bytes` is NULL, the file is read from disk. */
struct tls_pem {
	const void *bytes;
	size_t n;
};

/* The TLS settings of a client. All pointers are borrowed. An empty string means "not set". */
struct tls_conf {
	const char *ca_file; /* a PEM file; "" = use the system's CAs */
	/* Trust the system's CAs in addition to `ca_file`, which may then be missing. */
	bool system_too;
	/* The PEM files of the client certificate and its key; set both or neither. */
	const char *cert_file, *key_file;
	/* Phrases for error messages. `cert_flags` names the flags that set the client certificate,
	 * such as "--etcd-certfile and --etcd-keyfile". `port_words` names the expected port, such
	 * as "etcd's client port". */
	const char *cert_flags, *port_words;
	/* If set, these are used instead of reading ca_file, cert_file and key_file. The file names
	 * then appear only in messages. */
	struct tls_pem ca_pem, cert_pem, key_pem;
	bool insecure; /* do not check the server's certificate */
};

/* Prepares a connection. `host` is the name or address that the server's certificate must have. An
 * error message names the file that is wrong. */
int tls_new(const struct tls_conf *conf, const char *host, struct tls **ret, struct err *err);
/* Frees `t`. Free the bufferevent from tls_transport() first. Accepts NULL. */
void tls_destroy(struct tls *t);

/* Creates the transport, which takes ownership of the connected socket `fd`. Call it only once.
 * Never returns NULL. */
struct bufferevent *tls_transport(struct tls *t, struct event_base *base, int fd);
/* Frees the memory that only the handshake needs. Call it after the handshake. */
void tls_settled(struct tls *t);
/* Returns whether the server has agreed to HTTP/2. Call it after the handshake, and before the
 * transport ends. */
bool tls_is_for_h2(const struct tls *t);
/* Appends the reason for a TLS failure to `ret`, or returns false if TLS is not the cause. Call it
 * when the transport has ended with an error, or before the server has sent anything. */
bool tls_problem(struct tls *t, struct bufferevent *transport, struct text *ret);

#endif
