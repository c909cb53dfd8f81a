/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_NET_CALL_H
#define OS_NET_CALL_H
/* Tracks a request to etcd or the Kubernetes API server. Both clients use this module.
 *
 * The owner's struct begins with a struct call_request. A request may end, or be cancelled, in any
 * of its own callbacks; it is freed when the last of them has returned. */

#include "os/net/h2.h"

struct call_request {
	/* `at` is the list's pointer to this request; NULL = it has ended. */
	struct call_request *next, **at;
	struct h2_stream *stream; /* NULL = ended */
	unsigned depth;		  /* how many of its callbacks are on the stack */
	void (*free)(struct call_request *call);
};

/* Adds the request to a list. */
void call_begin(struct call_request *call, struct call_request **list,
		void (*free)(struct call_request *call));
/* Takes the request out of the list and cancels its stream. The last call_leave() frees it. */
void call_over(struct call_request *call);
/* To be called around each callback. */
void call_enter(struct call_request *call);
void call_leave(struct call_request *call);
/* Ends the request without a callback. Accepts NULL. */
void call_cancel(struct call_request *call);

/* Forgets the streams of all requests, after the connection was lost. Call it before any callback,
 * because a callback may cancel other requests. */
void call_all_broken(struct call_request *list);

#endif
