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

/* A connection that has worked for this long counts as a success. Losing it later is not reported
 * as a failure. */
#define DIAL_WELL_MS 10000

/* A server to connect to. All pointers are borrowed. */
struct dial_place {
	const char *name;      /* the server's name in messages, such as "etcd-1:2379" */
	const char *authority; /* the HTTP/2 header ":authority" (h2_conf.authority) */
	const char *host;      /* the host name, which is resolved if `ip` is unset */
	struct ip ip;
	const char *zone; /* the zone of a link-local `ip` (os/net/zone.h); NULL or "" = none */
	uint16_t port;
	const struct tls_conf *tls; /* NULL = plain text */
	const char *proves; /* the name or address that the server's certificate must have */
};

/* The settings of a dialer. All pointers must stay valid until dial_free(). Only `places` may be
 * freed earlier, after dial_set_places() has replaced it. */
struct dial_conf {
	struct loop *loop;
	const struct dial_place *places;
	size_t n_places; /* at least 1 */
	uint64_t seed;
	uint32_t ping_after_ms, ping_timeout_ms;
	void (*connected)(void *arg);
	/* Called when the connection was lost. Its streams have ended too, and get no callback of
	 * their own. */
	void (*broken)(void *arg, const char *problem);
	/* Called after all servers were tried without success. `problem` names each server with its
	 * error. The callback may call dial_set_places(). */
	void (*failed)(void *arg, const char *problem);
	void *arg;
};

struct dial_unreached {
	struct ip ip;
	uint16_t port; /* 0 = no server was unreachable */
};

struct dial;

/* Creates a dialer, and never returns NULL. The dialer begins to connect when the loop runs. */
struct dial *dial_new(const struct dial_conf *conf);
/* Closes the connection without calling `broken`. Accepts NULL. */
void dial_free(struct dial *d);

/* Replaces the list of servers for the next round of attempts. Call it only from the callback
 * `failed`. */
void dial_set_places(struct dial *d, const struct dial_place *places, size_t n);

/* Returns the connection, or NULL while there is none. */
struct h2 *dial_conn(const struct dial *d);
/* Returns the server that the dialer is connected to, or will try next. */
const struct dial_place *dial_place(const struct dial *d);
/* Returns the address of the server that the dialer is connected to; unset = there is none. */
struct ip dial_address(const struct dial *d);
/* Returns the first server that could not be connected to in the last round of attempts. Call it
 * from the callback `failed`. */
struct dial_unreached dial_unreached(const struct dial *d);
/* Records that the server answers properly. */
void dial_well(struct dial *d);
/* Closes the connection to an unusable server, calls `broken`, and tries the next server. Does
 * nothing if there is no connection. */
void dial_leave(struct dial *d, const char *problem);

#endif
