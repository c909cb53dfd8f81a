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
	WG_PSK_OURS, /* the pre-shared key is the configured one */
	WG_PSK_OTHER,
};

/* The repair that a peer needs although its settings are right (core/planner/wg_health.h). */
enum _packed_ wg_need {
	WG_NEED_NOTHING,
	WG_NEED_HANDSHAKE,
	WG_NEED_ENDPOINT, /* set the endpoint from the peer's lease, and start a handshake */
	WG_NEED_RESET,	  /* recreate the peer, and keep its endpoint */
	WG_NEED_ALL,	  /* recreate the peer with its lease's endpoint, and start a handshake */
};

/* The paths to a peer, in the order in which they are tried. */
enum _packed_ wg_path {
	WG_PATH_HOUSE, /* the peer's local address, if both nodes are behind the same NAT */
	WG_PATH_PUBLISHED,
	WG_PATH_RELAY, /* the peer's relay address, through the tunnel to the relay */
	WG_PATH__COUNT,
};

struct wg_peer {
	enum dev dev; /* `dev` and `key` together identify the peer */
	struct wg_key key;
	/* The kernel updates the endpoint and port when the peer's packets come from another
	 * address. So once a packet has arrived from the peer, these two fields are no longer
	 * compared. */
	struct ip endpoint;
	uint16_t port;
	uint16_t keepalive_s; /* 0 = none */
	enum wg_psk psk;
	struct cidr allowed[IPV__COUNT]; /* the first allowed range inside Network; unset = none */
	struct cidr relays; /* the first allowed range of relay addresses; unset = none */
	bool more_allowed;  /* the kernel has further allowed ranges for the peer */
	enum wg_path path;  /* only in the desired state */
	/* Only in the desired state: the IPv4 endpoints for WG_PATH_HOUSE and WG_PATH_RELAY; 0 =
	 * none. */
	uint32_t house, relay;
	bool greet;	/* only in the desired state: start a handshake when adding the peer */
	bool was_heard; /* only in the desired state: the peer had sent packets before its reset */
	bool seeks_direct; /* only in the desired state: `need` retries the direct path */
	enum wg_need need; /* only in the desired state */
	/* The remaining fields are read from the kernel. The byte counters wrap around, but skip
	 * 0. */
	uint32_t rx_bytes, tx_bytes;
	uint32_t handshake_s; /* the Unix time of the last handshake; 0 = never */
};

/* Return the relay addresses of a pod network, and the relay address of a node. A relay address is
 * a pod address with the first byte 241; a node uses the relay address of its gateway. No other
 * software uses 241.0.0.0/8 (RFC 1112), whereas Istio uses parts of 240.0.0.0/8. */
struct cidr wg_peer_relay_network(const struct cidr *network);
struct ip wg_peer_relay_address(const struct cidr *subnet);

/* Returns whether `ip` is a relay address. The function is inline because all backends call it, and
 * the other WireGuard code is in the cold section (static/cold.ld). */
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
