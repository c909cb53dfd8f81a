/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_NET_DIAL_H
#define OS_NET_DIAL_H
/* Keeps up an HTTP/2 connection to one of several servers, called places.
 *
 * The places are tried in order, each at all addresses that its name resolves to at that time.
 * After a round without success, `failed` is called, and the next round begins after 0.5 to 30 s.
 *
 * A server that accepts connections may still be unusable. So the owner calls dial_well() when the
 * server answers properly, and dial_leave() when it does not. If a connection breaks after it has
 * worked for DIAL_WELL_MS, a new one is opened at once, without a call of `failed`.
 *
 * Load balancers close connections that were idle for a fixed time: 20 s in kubeadm's example for
 * HAProxy. If three connections in a row end after the same idle time, later ones send a PING
 * before that time. Other connections need no such wake-ups.
 *
 *	        ┌──────────── dial_leave(), connection lost ────────────────┐
 *	        ▼                                                           │
 *	CONNECTING(i) ─▶ connected ─▶ … ─▶ dial_well() ─▶ … ────────────────┘ ─▶ broken
 *	   │ no address, refused, timed out
 *	   ▼
 *	CONNECTING(i + 1) … ─▶ failed ─▶ wait ─▶ CONNECTING
 */

#include "os/net/h2.h"

/* A connection that has worked for this long counts as a success, so its end is not a failure. */
#define DIAL_WELL_MS 10000

/* A server to connect to. All pointers are borrowed. */
struct dial_place {
	const char *name;      /* for messages: "etcd-1:2379" */
	const char *authority; /* h2_conf.authority */
	const char *host;      /* looked up if `ip` is unset */
	struct ip ip;
	const char *zone; /* of a link-local address (os/net/zone.h); NULL or "" = none */
	uint16_t port;
	const struct tls_conf *tls; /* NULL = plain text */
	const char *proves;	    /* the name or address that its certificate must have */
};

/* All pointers must stay valid until dial_free(); `places` only until dial_set_places(). */
struct dial_conf {
	struct loop *loop;
	const struct dial_place *places;
	size_t n_places; /* > 0 */
	uint64_t seed;
	uint32_t ping_after_ms, ping_timeout_ms;
	void (*connected)(void *arg);
	/* The connection was lost, and all its streams with it: they get no callback. */
	void (*broken)(void *arg, const char *problem);
	/* Called after a round without success. `problem` names each place with its error. The
	 * callback may call dial_set_places(). */
	void (*failed)(void *arg, const char *problem);
	void *arg;
};

struct dial_unreached {
	struct ip ip;
	uint16_t port; /* 0 = there is none */
};

struct dial;

/* Creates a dialer, and never returns NULL. It begins to connect when the loop runs. */
struct dial *dial_new(const struct dial_conf *conf);
/* Closes the connection without calling `broken`. Accepts NULL. */
void dial_free(struct dial *d);

/* Sets the places of the next round. Only to be called from `failed`. */
void dial_set_places(struct dial *d, const struct dial_place *places, size_t n);

/* Returns the connection; NULL = not connected. */
struct h2 *dial_conn(const struct dial *d);
/* The place of the connection, or of the next try. */
const struct dial_place *dial_place(const struct dial *d);
/* Returns the first server of the failed round that could not be connected to. Call it from
 * `failed`. */
struct dial_unreached dial_unreached(const struct dial *d);
/* Records that the server answers properly. */
void dial_well(struct dial *d);
/* Closes the connection to an unusable server, calls `broken`, and tries the next one. Does nothing
 * if there is no connection. */
void dial_leave(struct dial *d, const char *problem);

#endif
