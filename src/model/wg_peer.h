/* SPDX-License-Identifier: Apache-2.0 */
#ifndef MODEL_WG_PEER_H
#define MODEL_WG_PEER_H
/* A peer of a WireGuard link. It holds no secret, so no plan or log can show one. */

#include "model/link.h"

/* A new peer gets a handshake, unless more than so many are new at once. That would slow down
 * the start of a large cluster. */
#define WG_GREET_MAX	 1000
/* A request for a handshake. Its answer and a keepalive together are smaller. */
#define WG_REQUEST_BYTES 148

enum _packed_ wg_psk {
	WG_PSK_NONE,
	WG_PSK_OURS, /* that of the configuration */
	WG_PSK_OTHER,
};

/* What a peer needs although its values are right (core/silence.h). */
enum _packed_ wg_need {
	WG_NEED_NOTHING,
	WG_NEED_HANDSHAKE,
	WG_NEED_ENDPOINT, /* that of its lease, and a handshake */
	WG_NEED_RESET,	  /* to be made anew; its endpoint stays */
	WG_NEED_ALL,	  /* to be made anew, with the endpoint of its lease and a handshake */
};

struct wg_peer {
	enum dev dev; /* key with `key` */
	struct wg_key key;
	/* The kernel changes these two when packets come from elsewhere. Once the peer was heard,
	 * they are no difference. */
	struct ip endpoint;
	uint16_t port;
	uint16_t keepalive_s; /* 0 = none */
	enum wg_psk psk;
	struct cidr allowed[IPV__COUNT]; /* the first one inside Network; unset = none */
	bool more_allowed;		 /* have only */
	bool greet;			 /* want only: a handshake starts when it is added */
	bool was_heard;			 /* want only: before it was made anew */
	enum wg_need need;		 /* want only */
	/* Have only. The counters wrap, but not to 0. */
	uint32_t rx_bytes, tx_bytes;
	uint32_t handshake_s; /* Unix time of the last one; 0 = never */
};

/* Is the endpoint of `have` neither the wanted one, nor learnt from a packet? */
bool wg_peer_is_astray(const struct wg_peer *want, const struct wg_peer *have);
bool wg_peer_same_endpoint(const struct wg_peer *a, const struct wg_peer *b);
/* Seconds since its last handshake; INT64_MAX = it had none. The kernel notes handshakes by the
 * wall clock, which may have gone back since. */
int64_t wg_peer_age_s(const struct wg_peer *p, int64_t now_s);
int wg_peer_cmp(const void *a, const void *b);

#endif
