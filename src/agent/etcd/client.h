/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_ETCD_CLIENT_H
#define AGENT_ETCD_CLIENT_H
/* Sends gRPC requests to etcd. The client stays connected to one of several endpoints
 * (os/net/dial.h).
 *
 *	connected ─▶ [log in] ─▶ up ─▶ requests … ─▶ etcd_client_confirm() ─▶ requests … ─▶ lost
 *
 * With user and password, each connection begins with Authenticate, and each request carries the
 * token. A token is valid for some minutes after its last use. If etcd rejects the token as no
 * longer valid, the request waits for a new token and is sent again, once. The caller does not
 * notice. */

#include "agent/etcd/access.h"
#include "os/loop.h"
#include "os/net/dial.h"
#include "wire/etcd/etcd.h"
#include "wire/etcd/grpc.h"

/* The deadline for a complete answer, except for watches. It is longer than etcd's own timeout of 7
 * s without a leader, because etcd's error message is more helpful than ours. */
#define ETCD_CLIENT_DEADLINE_S 10
/* The most bytes that are read of a key and its value together. The rest is cut off
 * (pb_field.cut). */
#define LIMIT_ETCD_KV_BYTES    16384

struct etcd_client;
struct etcd_request;

/* All pointers are borrowed for the life of the client. */
struct etcd_client_conf {
	struct loop *loop;
	const struct etcd_access *access;
	uint64_t seed;
	void (*up)(void *arg);
	/* Called when the connection is lost, after all requests have ended. */
	void (*lost)(void *arg);
	/* Called when no endpoint works. `problem` lists each endpoint with its error. */
	void (*failed)(void *arg, const char *problem);
	void *arg;
};

/* Creates a client, and never returns NULL. The event loop then opens the connection. */
struct etcd_client *etcd_client_new(const struct etcd_client_conf *conf);
/* Cancels all requests, and frees the client. */
void etcd_client_free(struct etcd_client *c);

bool etcd_client_is_up(const struct etcd_client *c);
/* Returns the endpoint that is connected or will be tried next, such as "etcd-1:2379". */
const char *etcd_client_name(const struct etcd_client *c);
struct dial_unreached etcd_client_unreached(const struct etcd_client *c);
/* Returns the address of the connected server; unset = there is none. */
struct ip etcd_client_address(const struct etcd_client *c);
/* Records that the current endpoint works. */
void etcd_client_confirm(struct etcd_client *c);
/* Disconnects from an endpoint that is connected but does not work, and tries the next one. Calls
 * `lost`. Among the callbacks of a request, only `done` may call this. */
void etcd_client_fail(struct etcd_client *c, const char *problem);

struct etcd_request_conf {
	const char *method;	     /* ETCD_METHOD_… */
	const struct pb_out *body;   /* the request message, which is copied */
	const struct pb_want *wants; /* the fields to decode from the reply */
	/* Receives the fields in `wants`. It is zeroed at the start of each message. */
	void *reply;
	size_t reply_size;
	/* The number of the protobuf field that is passed to `item`; 0 = none. */
	uint32_t repeated;
	/* The request is a watch: it has no deadline, and our side of the stream stays open. */
	bool watch;
	/* The method is a stream, but only its first message is read as the answer. Our side stays
	 * open until then, because etcd's grpc-proxy cancels LeaseKeepAlive if the client closes
	 * earlier. */
	bool stream;
	/* Called for each occurrence of the field `repeated`. `f` is borrowed during the call. */
	void (*item)(void *arg, const struct pb_field *f);
	/* Called when a message is complete and `reply` is filled. NULL for requests with one
	 * answer. */
	void (*message)(void *arg);
	/* Called once, unless the request is cancelled. The request is freed afterwards. With
	 * GRPC_OK, `problem` is "", and `reply` is filled if there is no `message` callback. */
	void (*done)(void *arg, enum grpc_code code, const char *problem);
	void *arg;
};

/* Sends a request. The client must be up. Never returns NULL, and never calls `done` before it
 * returns. */
struct etcd_request *etcd_client_send(struct etcd_client *c, const struct etcd_request_conf *conf);
/* Cancels a request, which may be NULL. May be called from any callback. */
void etcd_client_cancel(struct etcd_request *request);

#endif
