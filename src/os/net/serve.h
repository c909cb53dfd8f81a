/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_NET_SERVE_H
#define OS_NET_SERVE_H
/* A small server for the status socket and the health endpoints: a client sends one request, gets
 * one answer, and is disconnected.
 *
 * Three things are limited: the number of clients, the size of a request, and the time without
 * progress. If there are too many clients, the oldest is dropped. libevent's own HTTP server (2.1)
 * can limit only the time, so idle clients could take all descriptors of the agent.
 *
 * With `is_long`, a client that sends SERVE_ASK_FRAME right after its request gets a NUL before and
 * after the answer, and so can tell whether the answer was truncated. Releases up to 0.5.0 send no
 * NUL. */

#include <stdio.h>

#include "base/err.h"
#include "model/ip.h"
#include "os/loop.h"

#define SERVE_CLIENTS_MAX 8
#define SERVE_REQUEST_MAX 4096
#define SERVE_TIMEOUT_MS  2000
#define SERVE_READER_MS	  300000 /* the timeout while a client is not reading its answer */
#define SERVE_ASK_FRAME	  "+"

struct serve;

struct serve_request {
	/* The bytes that the client has sent, up to the end mark (serve_conf.end). They are not
	 * validated. */
	const char *text;
	bool too_long; /* `text` is only the beginning of the request */
	int fd;	       /* the connection, for serve_is_from_root() */
};

/* Returns whether the request came by TCP over the loopback interface, from a socket of root or of
 * this process's user. The container runtime opens such a socket for `kubectl port-forward`. Call
 * it only for a request that is not answered in a child. */
bool serve_is_from_root(const struct serve_request *request);

/* Handles a request, and writes the answer to `ret_answer`. */
typedef void serve_fn(void *arg, const struct serve_request *request, FILE *ret_answer);

struct serve_conf {
	struct loop *loop;
	const char *end; /* the end mark of a request: "\n", "\r\n\r\n" */
	/* The size limit of a request. For a longer request, `fn` is called with `too_long` set. If
	 * limit_bytes is 0, the limit is SERVE_REQUEST_MAX, and a client that sends more is
	 * disconnected. */
	size_t limit_bytes;
	serve_fn *fn;
	void *arg;
	/* Returns whether the answer may be long. `fn` then runs in a child (os/child.h), and
	 * writes straight to the client. If SERVE_CLIENTS_MAX children are already running, the
	 * client is dropped. `is_long` may be NULL. */
	bool (*is_long)(const char *request);
};

/* These functions open a listening socket. serve_listen_unix() replaces an old socket of the same
 * name. That is safe because the caller holds the agent's lock, so no other agent runs. For
 * serve_listen_tcp(), 0.0.0.0 means all IPv4 and IPv6 addresses, as in Go. Kubelets that use only
 * IPv6 need this. */
int serve_listen_unix(const char *path, unsigned mode, int *ret_fd, struct err *err);
int serve_listen_tcp(const struct ip *ip, uint16_t port, int *ret_fd, struct err *err);

/* Starts a server, which takes ownership of `listen_fd`. Never returns NULL. */
struct serve *serve_open(const struct serve_conf *conf, int listen_fd);
/* Stops the server. Accepts NULL. */
void serve_close(struct serve *s);

#endif
