/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_NET_CALL_H
#define OS_NET_CALL_H
/* Tracks a request to etcd or the Kubernetes API server. The clients of both servers use this
 * module.
 *
 * A client's own struct for a request begins with a struct call_request. A request may end, or be
 * cancelled, in any of its own callbacks. The request is freed when the last callback has
 * returned. */

#include "os/net/h2.h"

struct call_request {
	/* The links of the request list. `at` is the address of the pointer that points to this
	 * request. It is NULL once the request has ended. */
	struct call_request *next, **at;
	struct h2_stream *stream; /* NULL once the HTTP/2 stream has ended */
	unsigned depth;		  /* how many callbacks of this request are running */
	void (*free)(struct call_request *call);
};

/* Adds the request to a list. */
void call_begin(struct call_request *call, struct call_request **list,
		void (*free)(struct call_request *call));
/* Takes the request out of the list and cancels its stream. The last call_leave() frees the
 * request. */
void call_over(struct call_request *call);
/* Call call_enter() before each callback of the request, and call_leave() after the callback. */
void call_enter(struct call_request *call);
void call_leave(struct call_request *call);
/* Ends the request without a callback. Accepts NULL. */
void call_cancel(struct call_request *call);

/* Clears the stream pointers of all requests, after the connection was lost. Call it before any
 * callback, because a callback may cancel other requests. */
void call_all_broken(struct call_request *list);

#endif
