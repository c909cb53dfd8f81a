/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_NET_H2_H
#define OS_NET_H2_H
/* One HTTP/2 connection as a client (RFC 9113): nghttp2 over a bufferevent of libevent.
 *
 * h2_open ─▶ (TCP, TLS, preface, the server's SETTINGS) ─▶ up ─▶ … ─▶ down ─▶ h2_close
 *
 * The connection uses TLS, or plain text with prior knowledge, as gRPC does: HTTP/1.1 is never
 * tried. Several requests can run at once, each as a stream.
 *
 * Memory use is bounded. Received data is passed on at once, in pieces of at most a frame, and each
 * request has only a small body. A PING finds out whether a silent server still answers. It is sent
 * only if a request is under way and nothing has come for `ping_after_ms`, because gRPC servers
 * close connections with needless PINGs.
 *
 * After a GOAWAY, the server answers the requests under way, however long that takes. The callers
 * set their own time limits. The connection ends after the last answer.
 *
 * Callbacks may call any function here, h2_close() too. After h2_close() or h2_cancel() no further
 * callback comes. */

#include "model/ip.h"
#include "os/loop.h"
#include "os/net/tls.h"

struct h2;
struct h2_stream;

struct h2_conf {
	struct loop *loop;
	struct ip ip;
	const char *zone; /* the zone of a link-local `ip` (os/net/zone.h); NULL or "" = none */
	uint16_t port;
	/* The header ":authority", such as "etcd-1:2379"; h2_open() copies it. */
	const char *authority;
	/* NULL = plain text. *tls and its strings must stay valid until h2_close(). */
	const struct tls_conf *tls;
	/* The name or address that the server's certificate must have. h2_open() copies it. */
	const char *host;
	uint32_t connect_timeout_ms; /* the longest time from h2_open() until `up` is called */
	uint32_t ping_after_ms;
	uint32_t ping_timeout_ms;
	void (*up)(void *arg);
	/* Called once, from the loop, when the connection has ended. All streams have ended too,
	 * but their `end` callbacks are not called. `problem` is a one-line message. The same cause
	 * always gives the same text. */
	void (*down)(void *arg, const char *problem);
	void *arg;
};

struct h2_header {
	const char *name, *value;
};

struct h2_request {
	const char *method;
	const char *path;
	const struct h2_header *headers;
	size_t n_headers; /* at most H2_HEADERS_MAX */
	const void *body; /* h2_send() copies the body and all strings */
	size_t n_body;
	bool keep_open; /* our side of the stream stays open after the body, until h2_cancel() */
	/* True for a request that never ends, such as a watch. After a GOAWAY, the connection
	 * closes without waiting for this request. */
	bool endless;
	/* Called for ":status", each header, and each trailer. Both strings are valid only during
	 * the call. */
	void (*header)(void *arg, const char *name, const char *value);
	void (*data)(void *arg, const void *bytes, size_t n);
	/* Called when the stream has ended while the connection is still open. `problem` is NULL if
	 * the response is complete. */
	void (*end)(void *arg, const char *problem);
	void *arg;
};

#define H2_HEADERS_MAX 8

/* Begins to connect, and never returns NULL. If the server cannot be reached, `down` is called. */
struct h2 *h2_open(const struct h2_conf *conf);
void h2_close(struct h2 *c);

/* Returns the time since the last frame from the server. */
uint64_t h2_silence_ms(const struct h2 *c);

/* Sends a request, and never returns NULL. Call it only between `up` and `down`. Callbacks come
 * from the loop, never during this call. */
struct h2_stream *h2_send(struct h2 *c, const struct h2_request *req);
/* Cancels a stream, and sends RST_STREAM to the server. */
void h2_cancel(struct h2_stream *s);

#endif
