/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_NET_DIAL_H
#define OS_NET_DIAL_H
/* Keeps up an HTTP/2 connection to one of several places.
 *
 * The places are tried in order, each at all addresses that its name has at that time. After a
 * round without success the owner is told (`failed`), and the next round begins after 0.5 to 30 s.
 *
 * A server that accepts connections may still be useless. So the owner says which is which: it
 * calls dial_well() when the place serves, and dial_leave() when it does not. If a connection
 * breaks that has served for DIAL_WELL_MS, a new one is opened at once, without `failed`.
 *
 * Load balancers end connections that were silent for a fixed time: 20 s in kubeadm's example for
 * HAProxy. After three equal silences in a row, a PING is sent before that time. Other connections
 * need no such wake-ups.
 *
 *	        ┌──────────── dial_leave(), connection lost ────────────────┐
 *	        ▼                                                           │
 *	CONNECTING(i) ─▶ connected ─▶ … ─▶ dial_well() ─▶ … ────────────────┘ ─▶ broken
 *	   │ no address, refused, timed out
 *	   ▼
 *	CONNECTING(i + 1) … ─▶ failed ─▶ wait ─▶ CONNECTING
 */

#include "os/net/h2.h"

/* A connection that served for this long was a success: its end is not one more failure. */
#define DIAL_WELL_MS 10000

/* All borrowed. */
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

/* All borrowed until dial_free(); the places until dial_set_places(). */
struct dial_conf {
	struct loop *loop;
	const struct dial_place *places;
	size_t n_places; /* > 0 */
	uint64_t seed;
	uint32_t ping_after_ms, ping_timeout_ms;
	void (*connected)(void *arg);
	/* The connection was lost, and all its streams with it: they get no callback. */
	void (*broken)(void *arg, const char *problem);
	/* `problem` names each place with its problem. dial_set_places() may be called here. */
	void (*failed)(void *arg, const char *problem);
	void *arg;
};

struct dial_unreached {
	struct ip ip;
	uint16_t port; /* 0 = there is none */
};

struct dial;

/* Never NULL. Connecting begins in the loop. */
struct dial *dial_new(const struct dial_conf *conf);
/* NULL is fine. `broken` is not called. */
void dial_free(struct dial *d);

/* Sets the places of the next round. Only to be called from `failed`. */
void dial_set_places(struct dial *d, const struct dial_place *places, size_t n);

/* NULL = not connected. */
struct h2 *dial_conn(const struct dial *d);
/* The place of the connection, or of the next try. */
const struct dial_place *dial_place(const struct dial *d);
/* In `failed`: the first server of that round to which no connection came about. */
struct dial_unreached dial_unreached(const struct dial *d);
/* The place serves. */
void dial_well(struct dial *d);
/* The place does not serve: `broken` is called, then the next is tried. Only if connected. */
void dial_leave(struct dial *d, const char *problem);

#endif
