/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_KUBE_CLIENT_H
#define AGENT_KUBE_CLIENT_H
/* Sends requests to the Kubernetes API server, over a persistent connection (os/net/dial.h).
 *
 * An answer is read while it arrives (wire/kube/read.h), and passed on object by object. Each
 * request fetches the current token, so that a new token is used at once.
 *
 * If a server does not answer, the connection ends and the next endpoint is tried. A request waits
 * for KUBE_CLIENT_SILENCE_S. A list of all Nodes waits as long as the API server allows. A watch
 * may be silent until its end, because bookmarks are optional; an HTTP/2 PING detects a dead
 * connection.
 *
 * Status 429 is not a failure. The caller waits for kube_busy_wait_ms(), and sends the request
 * again over the same connection. A request also ends with that status if its object does not fit
 * into memory together with the objects that older requests are reading. */

#include "agent/kube/access.h"
#include "base/backoff.h"
#include "model/health/status.h"
#include "os/loop.h"
#include "os/net/dial.h"
#include "wire/kube/read.h"

#define KUBE_CLIENT_SILENCE_S 30
#define KUBE_LIST_SILENCE_S   65 /* above kube-apiserver's --request-timeout of 1 min */
/* The server ends a watch after its timeoutSeconds, which is at most KUBE_WATCH_MAX_S. The client
 * waits 60 s longer, to detect a server that fails to end the watch. */
#define KUBE_WATCH_MAX_S      600
#define KUBE_WATCH_SILENCE_S  (KUBE_WATCH_MAX_S + 60)
#define KUBE_PATH_SIZE	      1024 /* the longest path has a namespace and two names */

#define KUBE_ACCEPT	 "application/vnd.kubernetes.protobuf"
#define KUBE_ACCEPT_JSON "application/json" /* for custom resources */
#define KUBE_ACCEPT_META KUBE_ACCEPT ";as=PartialObjectMetadata;g=meta.k8s.io;v=v1"

struct kube_client;
struct kube_request;

/* All pointers are borrowed for the life of the client. */
struct kube_client_conf {
	struct loop *loop;
	struct kube_access *access;
	struct status_requests *requests; /* counts requests by status code; may be NULL */
	const char *prefix;		  /* the annotation prefix, from kube_prefix_parse() */
	uint64_t seed;
	void (*up)(void *arg);
	/* Called when the connection is lost, after all requests have ended. */
	void (*lost)(void *arg);
	/* Called when no endpoint works. `problem` lists each endpoint with its error. */
	void (*failed)(void *arg, const char *problem);
	void *arg;
};

/* Creates a client, and never returns NULL. The event loop then opens the connection. */
struct kube_client *kube_client_new(const struct kube_client_conf *conf);
/* Cancels all requests, and frees the client. `c` may be NULL. */
void kube_client_free(struct kube_client *c);

bool kube_client_is_up(const struct kube_client *c);
/* Returns the name of the endpoint that is connected, or tried next. */
const char *kube_client_name(const struct kube_client *c);
struct dial_unreached kube_client_unreached(const struct kube_client *c);
/* Returns the address of the connected server; unset = there is none. */
struct ip kube_client_address(const struct kube_client *c);
/* Marks the current endpoint as working. */
void kube_client_confirm(struct kube_client *c);
/* Disconnects from an endpoint that is connected but does not work, and tries the next one. This
 * calls `lost`. May be called from any callback. */
void kube_client_fail(struct kube_client *c, const char *problem);

/* How a request ended. All strings are borrowed. */
struct kube_answer {
	/* The answer is complete and has status 2xx. For a watch: the server ended it normally. */
	bool ok;
	struct kube_status status; /* valid unless `ok`; code 0 = no answer from the server */
	const char *problem;	   /* one line; "" if ok */
};

struct kube_request_conf {
	const char *method; /* "GET", "PATCH" */
	const char *path;   /* copied */
	const char *accept; /* KUBE_ACCEPT… */
	const char *body;   /* copied; NULL = none */
	const char *type;   /* the content type of `body`; NULL = KUBE_PATCH_TYPE */
	/* The kind of object that is passed to kube_read_whole(), borrowed; NULL = none. */
	const char *whole;
	bool watch;
	/* The request is for a custom resource. Status 429 may then mean that the CRD is not ready,
	 * so the server does not count as busy. */
	bool is_custom;
	/* How long the server may send nothing; 0 = KUBE_CLIENT_SILENCE_S. */
	unsigned silence_s;
	/* Called when the server begins an answer with status 2xx. May be NULL. */
	void (*begun)(void *arg);
	/* Called for each object in the answer. `err` says what is wrong with a KUBE_READ_BAD. May
	 * be NULL. */
	void (*item)(void *arg, enum kube_read_type type, const struct kube_read *r,
		     const struct err *err);
	/* If set, receives the raw bytes of a 2xx answer, and `item` is not called. May be NULL. */
	void (*data)(void *arg, const void *bytes, size_t n);
	/* Called once, unless the request is cancelled; the request is freed then. */
	void (*done)(void *arg, const struct kube_answer *answer);
	void *arg;
};

#define KUBE_BUSY 429

/* Returns whether the server has rejected the credentials, or has denied them the permission. */
static inline bool kube_is_denied(const struct kube_status *s)
{
	return s->code == 401 || s->code == 403;
}

/* Returns how long to wait after a 429: as long as the server asks for, plus a random and growing
 * time, so that not all agents come back at once. When a request succeeds, the caller resets
 * `b`. */
static inline uint64_t kube_busy_wait_ms(const struct kube_status *s, struct backoff *b,
					 uint64_t *random)
{
	return s->retry_after_s * 1000ull + backoff_next_ms(b, backoff_random(random));
}

#define KUBE_BUSY_SHORT_MS 4000

/* Like kube_busy_wait_ms(), for a request of one object. It waits at most KUBE_BUSY_SHORT_MS longer
 * than the server demands. Such a request is cheap, and a client that waits much longer than others
 * would starve. */
static inline uint64_t kube_busy_short_wait_ms(const struct kube_status *s, struct backoff *b,
					       uint64_t *random)
{
	const uint64_t ms = kube_busy_wait_ms(s, b, random);
	const uint64_t most_ms = s->retry_after_s * 1000ull + KUBE_BUSY_SHORT_MS;

	return ms < most_ms ? ms : most_ms - backoff_random(random) % KUBE_BUSY_SHORT_MS;
}

/* Returns the time of the last 429, by loop_now_ms(); 0 = never. */
uint64_t kube_client_busy_ms(const struct kube_client *c);

/* Sends a request. The client must be up. Never returns NULL, and never calls `done` itself. */
struct kube_request *kube_client_send(struct kube_client *c, const struct kube_request_conf *conf);
/* Cancels a request, which may be NULL. May be called from any callback. */
void kube_client_cancel(struct kube_request *request);

#endif
