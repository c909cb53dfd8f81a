/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_PLANNER_WG_HEALTH_H
#define CORE_PLANNER_WG_HEALTH_H
/* Finds WireGuard peers that need an action although their settings are correct. It compares their
 * counters from one dump to the next.
 *
 *	its lease has another address	it gets that endpoint, and a handshake
 *	the link was down		a handshake: the peer does not know that its session is gone
 *	it does not answer		it is recreated, and gets the endpoint and a handshake
 *	it is idle			it is recreated, once
 *	it is new, and does not answer	it is recreated with its next path (model/wg_peer.h)
 *	it is relayed, and idle		it is recreated with its first path, now and then
 *
 * The kernel stores the timestamp of a peer's last handshake request, and ignores requests with
 * earlier ones. So a node whose clock went back is ignored, and seems idle. Recreating the peer
 * clears the timestamp.
 */

#include "model/netstate.h"

/* A peer that has not answered for this long is recreated. The kernel itself starts a handshake
 * after 15 s. */
#define WG_HEALTH_UNANSWERED_MS 20000
/* A peer that is idle for this long is recreated. Its session has expired by then, so no packet is
 * lost. */
#define WG_HEALTH_IDLE_MS	180000
/* How long to wait for a handshake on one path. A recreated peer starts the handshake at once. */
#define WG_HEALTH_PATH_MS	3000u
/* How long to wait for a handshake on the first path. The kernel repeats its request after 5 s. */
#define WG_HEALTH_FIRST_PATH_MS 6000u
/* How long a peer stays on its last path before the others are retried. The wait doubles up to 16
 * minutes. */
#define WG_HEALTH_REST_MS	60000u
/* The most peers that are recreated after one dump, because removing a peer takes milliseconds. */
#define WG_HEALTH_RESETS_MAX	64

struct wg_health_peer;

struct wg_health {
	struct arena arena;
	struct wg_health_peer *peers; /* one entry for each wanted peer, in the same order */
	size_t n;
	size_t n_resets; /* how many peers need to be recreated in the current dump */
};

/* Updates the list of peers. Call it for each new wanted state. */
void wg_health_follow(struct wg_health *s, struct netstate *want);
void wg_health_link_down(struct wg_health *s, enum dev dev);
/* Sets `need` of the wanted peer that matches `have`. Returns the time at which to dump the peers
 * again, or UINT64_MAX if the next resync is soon enough. Set s->n_resets to 0 before each dump. */
uint64_t wg_health_see(struct wg_health *s, struct netstate *want, const struct wg_peer *have,
		       uint64_t now_ms);

struct wg_health_count {
	size_t n_greeted;    /* peers that have had a handshake */
	size_t n_unanswered; /* peers that have not answered our packets, and are still silent */
	size_t first;	     /* the index of the first unanswered peer in the wanted state */
};

struct wg_health_count wg_health_count(const struct wg_health *s);
/* Returns whether the peer with this subnet does not answer, and has never had a handshake. */
bool wg_health_has_no_path(const struct wg_health *s, const struct netstate *want,
			   const struct cidr *subnet);

#endif
