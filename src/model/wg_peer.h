/* SPDX-License-Identifier: Apache-2.0 */
#ifndef MODEL_WG_PEER_H
#define MODEL_WG_PEER_H
/* A peer of a WireGuard link. It holds no secret, so no plan or log can show one. */

#include "model/link.h"

/* A handshake is started with each new peer, unless more than this number are new at once. More
 * handshakes would slow down the start of a large cluster. */
#define WG_GREET_MAX	 1000
/* The size of a handshake initiation. A handshake response and a keepalive together are smaller. */
#define WG_REQUEST_BYTES 148
#define WG_RELAY_BYTE	 241u

enum _packed_ wg_psk {
	WG_PSK_NONE,
	WG_PSK_OURS, /* that of the configuration */
	WG_PSK_OTHER,
};

/* The repair that a peer needs although its settings are right (core/planner/wg_health.h). */
enum _packed_ wg_need {
	WG_NEED_NOTHING,
	WG_NEED_HANDSHAKE,
	WG_NEED_ENDPOINT, /* set the endpoint of its lease, and start a handshake */
	WG_NEED_RESET,	  /* recreate the peer, and keep its endpoint */
	WG_NEED_ALL,	  /* recreate it with the endpoint of its lease, and start a handshake */
};

/* The paths to a peer, in the order in which they are tried. */
enum _packed_ wg_path {
	WG_PATH_HOUSE, /* its local address, if both nodes are behind the same NAT */
	WG_PATH_PUBLISHED,
	WG_PATH_RELAY, /* its relay address, through the tunnel to the relay */
	WG_PATH__COUNT,
};

struct wg_peer {
	enum dev dev; /* key with `key` */
	struct wg_key key;
	/* The kernel updates the endpoint and port when the peer's packets come from another
	 * address. So once a packet has arrived from the peer, they are no longer compared. */
	struct ip endpoint;
	uint16_t port;
	uint16_t keepalive_s; /* 0 = none */
	enum wg_psk psk;
	struct cidr allowed[IPV__COUNT]; /* the first one inside Network; unset = none */
	struct cidr relays;		 /* the first allowed relay addresses; unset = none */
	bool more_allowed;		 /* have only */
	enum wg_path path;		 /* want only */
	uint32_t house, relay;		 /* want only: endpoints of these paths; 0 = none */
	bool greet;			 /* want only: a handshake starts when it is added */
	bool was_heard;			 /* want only: it had sent packets before its reset */
	bool seeks_direct;		 /* want only: `need` is to retry the direct path */
	enum wg_need need;		 /* want only */
	/* Have only. The counters wrap, but not to 0. */
	uint32_t rx_bytes, tx_bytes;
	uint32_t handshake_s; /* Unix time of the last one; 0 = never */
};

/* Return the relay addresses of a pod network, and the relay address of a node. A relay address is
 * a pod address with the first byte 241; a node uses that of its gateway. No other software uses
 * 241.0.0.0/8 (RFC 1112), whereas Istio uses parts of 240.0.0.0/8. */
struct cidr wg_peer_relay_network(const struct cidr *network);
struct ip wg_peer_relay_address(const struct cidr *subnet);

/* This is inline because all backends call it, and the code for WireGuard is cold
 * (static/cold.ld). */
static inline bool wg_peer_is_relay_address(const struct ip *ip)
{
	return ip_is_v4(ip) && ip_to_v4(ip) >> 24 == WG_RELAY_BYTE;
}

bool wg_peer_has_path(const struct wg_peer *p, enum wg_path path);
/* Returns the endpoint of p->path, or the published endpoint if the peer has no such path. */
struct ip wg_peer_endpoint(const struct wg_peer *p);
/* Returns whether the endpoint of `have` is neither the wanted one, nor learned from a packet. */
bool wg_peer_is_astray(const struct wg_peer *want, const struct wg_peer *have);
bool wg_peer_same_endpoint(const struct wg_peer *a, const struct wg_peer *b);
/* Returns the seconds since the peer's last handshake; INT64_MAX = it had none. The result is never
 * negative, although the kernel uses the wall clock, which may have been set back. */
int64_t wg_peer_age_s(const struct wg_peer *p, int64_t now_s);
int wg_peer_cmp(const void *a, const void *b);

#endif
