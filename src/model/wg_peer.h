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
#define WG_RELAY_BYTE	 241u

enum _packed_ wg_psk {
	WG_PSK_NONE,
	WG_PSK_OURS, /* that of the configuration */
	WG_PSK_OTHER,
};

/* What a peer needs although its values are right (core/planner/wg_health.h). */
enum _packed_ wg_need {
	WG_NEED_NOTHING,
	WG_NEED_HANDSHAKE,
	WG_NEED_ENDPOINT, /* that of its lease, and a handshake */
	WG_NEED_RESET,	  /* to be made anew; its endpoint stays */
	WG_NEED_ALL,	  /* to be made anew, with the endpoint of its lease and a handshake */
};

/* Where packets to a peer can go, in the order in which that is tried. */
enum _packed_ wg_path {
	WG_PATH_HOUSE, /* its own address, behind the NAT that this node is behind, too */
	WG_PATH_PUBLISHED,
	WG_PATH_RELAY, /* its relay address: into the tunnel to the relay, which forwards them */
	WG_PATH__COUNT,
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
	struct cidr relays;		 /* the first allowed relay addresses; unset = none */
	bool more_allowed;		 /* have only */
	enum wg_path path;		 /* want only */
	uint32_t house, relay;		 /* want only: the endpoints of these ways; 0 = none */
	bool greet;			 /* want only: a handshake starts when it is added */
	bool was_heard;			 /* want only: it had sent packets before its reset */
	bool seeks_direct;		 /* want only: why it has `need` */
	enum wg_need need;		 /* want only */
	/* Have only. The counters wrap, but not to 0. */
	uint32_t rx_bytes, tx_bytes;
	uint32_t handshake_s; /* Unix time of the last one; 0 = never */
};

/* Relay addresses are those of the pods with another first byte. Nobody else has addresses of
 * 241.0.0.0/8 (RFC 1112); Istio has some of 240.0.0.0/8. That of a node stands for its gateway. */
struct cidr wg_peer_relay_network(const struct cidr *network);
struct ip wg_peer_relay_address(const struct cidr *subnet);

/* Inline, because all backends ask it, and the code for WireGuard is cold (static/cold.ld). */
static inline bool wg_peer_is_relay_address(const struct ip *ip)
{
	return ip_is_v4(ip) && ip_to_v4(ip) >> 24 == WG_RELAY_BYTE;
}

bool wg_peer_has_path(const struct wg_peer *p, enum wg_path path);
/* That of p->way; the published one if it has no such way. */
struct ip wg_peer_endpoint(const struct wg_peer *p);
/* Is the endpoint of `have` neither the wanted one, nor learnt from a packet? */
bool wg_peer_is_astray(const struct wg_peer *want, const struct wg_peer *have);
bool wg_peer_same_endpoint(const struct wg_peer *a, const struct wg_peer *b);
/* Seconds since its last handshake; INT64_MAX = it had none. The kernel notes handshakes by the
 * wall clock, which may have gone back since. */
int64_t wg_peer_age_s(const struct wg_peer *p, int64_t now_s);
int wg_peer_cmp(const void *a, const void *b);

#endif
