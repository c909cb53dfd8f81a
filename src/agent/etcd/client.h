/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_ETCD_CLIENT_H
#define AGENT_ETCD_CLIENT_H
/* Requests to etcd (gRPC), over a connection to one of several endpoints that is always kept up
 * (os/net/dial.h).
 *
 *	connected ─▶ [log in] ─▶ up ─▶ requests … ─▶ etcd_client_confirm() ─▶ requests … ─▶ lost
 *
 * With user and password, each connection begins with Authenticate, and each request carries the
 * token. A token is valid for some minutes after its last use. If etcd says that it is no longer
 * valid, the request waits for a new token and is sent again, once. The caller does not notice.
 */

#include "agent/etcd/access.h"
#include "os/loop.h"
#include "os/net/dial.h"
#include "wire/etcd/etcd.h"
#include "wire/etcd/grpc.h"

/* Limit for a complete answer to anything but a watch. etcd itself gives up after 7 s without a
 * leader, and its message then says more than ours. */
#define ETCD_CLIENT_DEADLINE_S 10
/* Key and value together are read up to this size; the rest is cut off (pb_field.cut). */
#define LIMIT_ETCD_KV_BYTES    16384

struct etcd_client;
struct etcd_request;

/* All borrowed for the life of the client. */
struct etcd_client_conf {
	struct loop *loop;
	const struct etcd_access *access;
	uint64_t seed;
	void (*up)(void *arg);
	/* All requests have ended before. */
	void (*lost)(void *arg);
	/* No endpoint works. `problem` names each of them with its cause. */
	void (*failed)(void *arg, const char *problem);
	void *arg;
};

/* Never returns NULL. The event loop then opens the connection. */
struct etcd_client *etcd_client_new(const struct etcd_client_conf *conf);
/* Cancels all requests. */
void etcd_client_free(struct etcd_client *c);

bool etcd_client_is_up(const struct etcd_client *c);
/* "etcd-1:2379": the endpoint that is connected, or tried next. */
const char *etcd_client_name(const struct etcd_client *c);
struct dial_unreached etcd_client_unreached(const struct etcd_client *c);
/* This endpoint works. */
void etcd_client_confirm(struct etcd_client *c);
/* This endpoint is connected, but does not work: go on to the next one. `lost` is called. From the
 * callbacks of a request, only `done` may call this. */
void etcd_client_fail(struct etcd_client *c, const char *problem);

struct etcd_request_conf {
	const char *method;	     /* ETCD_METHOD_… */
	const struct pb_out *body;   /* copied */
	const struct pb_want *wants; /* fields of the reply */
	void *reply;		     /* is filled; set to zero at the start of each message */
	size_t reply_size;
	uint32_t repeated; /* number of the field that goes to `item`; 0 = none */
	bool watch;	   /* no deadline; our side of the stream stays open */
	/* The first message is the answer, and our side of the stream stays open until it has come:
	 * etcd's grpc-proxy cancels LeaseKeepAlive if the client closes its side earlier. */
	bool stream;
	/* `f` is borrowed for the duration of the callback. */
	void (*item)(void *arg, const struct pb_field *f);
	/* A message is complete, and `reply` is filled. NULL for requests with one answer. */
	void (*message)(void *arg);
	/* Called once, unless the request is cancelled; the request is freed then. With GRPC_OK,
	 * `problem` is "", and without `message`, `reply` is filled. */
	void (*done)(void *arg, enum grpc_code code, const char *problem);
	void *arg;
};

/* The client must be up. Never NULL; never calls `done` itself. */
struct etcd_request *etcd_client_send(struct etcd_client *c, const struct etcd_request_conf *conf);
/* May be called from any callback. NULL is fine. */
void etcd_client_cancel(struct etcd_request *request);

#endif
